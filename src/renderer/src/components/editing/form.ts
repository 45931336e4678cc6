/** The form of a resource: a tree of fields, built from the JSON Schema of its kind and the spec of one entry. */
import { hasFields, type Mark } from '#contract/marks'
import { stemOf, STORED, type Spec } from '#contract/resources'

export interface Schema {
  readonly type?: string
  readonly description?: string
  readonly const?: unknown
  readonly enum?: readonly unknown[]
  readonly anyOf?: readonly Schema[]
  readonly oneOf?: readonly Schema[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: Schema | boolean
  readonly items?: Schema
  readonly 'x-marks'?: readonly Mark[]
}

/** Whether the user may set a field with these marks. */
export type MaySet = (marks: readonly Mark[]) => boolean

export interface FormField {
  /** Unique in the window. */
  readonly id: number
  /** In a record, the user edits it. Empty in a list. */
  key: string
  /** `lines` is a list of texts, and `toggle` a mapping for which `true` may stand. */
  readonly shape: 'text' | 'secret' | 'flag' | 'lines' | 'mapping' | 'toggle' | 'record' | 'list'
  readonly schema: Schema
  readonly marks: readonly Mark[]
  readonly isRequired: boolean
  readonly isReadOnly: boolean
  readonly isRow?: true
  /** The value in the spec. */
  readonly saved: unknown
  /** The key that gives the value instead, such as `passwordFile`, and what it names. */
  readonly source?: { readonly key: string; readonly name: string }
  text: string
  /** Of a secret: the file that the user has chosen to read it from. */
  file?: string | undefined
  /** Of a flag or a toggle, its state. Of a secret or a source: the saved one is kept. */
  isOn: boolean
  children: FormField[]
}

interface Context {
  readonly maySet: MaySet
  /** Of the fields above. */
  readonly marks: readonly Mark[]
  readonly isRequired?: boolean
}

let lastId = 0

const entriesOf = (value: unknown): Spec => (hasFields(value) ? value : {})
const alternativesOf = (schema: Schema): Schema[] => (schema.anyOf ?? schema.oneOf)?.flatMap(alternativesOf) ?? [schema]
const marksOf = (schema: Schema | undefined, { marks }: Context): Mark[] => [...marks, ...(schema?.['x-marks'] ?? [])]

/** A default that is one word, as the description gives it. */
export const defaultOf = ({ description = '' }: Schema): string | undefined =>
  /Default: (\S+)\.$/.exec(description)?.[1]

export const savedTextOf = ({ saved, shape }: Pick<FormField, 'saved' | 'shape'>): string =>
  shape === 'text' || shape === 'lines' ? [saved ?? []].flat().map(String).join('\n') : ''

export const wasOn = ({ saved, schema, source }: Pick<FormField, 'saved' | 'schema' | 'source'>): boolean =>
  Boolean(source ?? saved ?? defaultOf(schema) === 'true')

/** Picks the alternative that describes the value. */
function variantOf(schema: Schema, value: unknown): Schema {
  const all = alternativesOf(schema)
  const mapping = all.find(
    ({ type, properties = {} }) =>
      type === 'object' &&
      Object.entries(entriesOf(value)).every(([key, each]) => (properties[key]?.const ?? each) === each),
  )
  const [list, text] = ['array', 'string'].map((wanted) => all.find(({ type }) => type === wanted))
  // A new value goes where it is kept as a secret.
  const prefersMapping = hasFields(value) || (value === undefined && mapping?.properties?.['value'] !== undefined)
  return { ...schema, ...(list ?? (prefersMapping ? mapping : undefined) ?? text ?? mapping ?? all[0]) }
}

function shapeOf(schema: Schema, saved: unknown, marks: readonly Mark[]): FormField['shape'] {
  if (schema.type === 'array')
    return schema.items?.properties || [saved].flat().some((each) => each === '') ? 'list' : 'lines'
  if (schema.properties)
    return !schema.anyOf?.some(({ type }) => type === 'string') && schema.anyOf?.some(({ type }) => type === 'boolean')
      ? 'toggle'
      : 'mapping'
  if (schema.type === 'object') return 'record'
  if (schema.type === 'boolean') return 'flag'
  return saved === STORED || (saved === undefined && marks.includes('secret')) ? 'secret' : 'text'
}

/** One field for each value, in however many ways it can be given. */
function propertiesOf({ properties = {}, required = [] }: Schema, spec: Spec, context: Context): FormField[] {
  const keys = Object.keys(properties)
  return [...new Set(keys.map(stemOf))].map((stem) => {
    const ways = [stem, `${stem}File`, `${stem}Env`].filter((key) => keys.includes(key))
    const given = ways.find((key) => spec[key] !== undefined)
    const key =
      given && context.maySet(marksOf(properties[given], context))
        ? given
        : ways.includes(stem)
          ? stem
          : (given ?? ways[0] ?? stem)
    const field = fieldOf(key, properties[key] ?? {}, spec[key], { ...context, isRequired: required.includes(key) })
    return given && given !== key ? { ...field, source: { key: given, name: String(spec[given]) }, isOn: true } : field
  })
}

function fieldOf(key: string, given: Schema, saved: unknown, above: Context): FormField {
  const schema = variantOf(given, saved)
  const [{ maySet, isRequired = false }, marks] = [above, marksOf(schema, above)]
  const shape = shapeOf(schema, saved, marks)
  const field = { id: ++lastId, key, shape, schema, marks, saved, isRequired }
  const children =
    shape === 'record' || shape === 'list'
      ? Object.entries(entriesOf(saved)).map(([name, each]) => rowOf(field, maySet, shape === 'list' ? '' : name, each))
      : propertiesOf(schema, entriesOf(saved), { maySet, marks })
  const lacksRequired = saved === undefined && children.some((each) => each.isRequired && each.isReadOnly)
  const isReadOnly = 'const' in schema || !maySet(marks) || lacksRequired
  return { ...field, isReadOnly, text: savedTextOf(field), isOn: wasOn(field), children }
}

/** An entry of a list or a record. */
export function rowOf(
  { schema, marks }: Pick<FormField, 'schema' | 'marks'>,
  maySet: MaySet,
  key = '',
  saved?: unknown,
): FormField {
  const row = schema.items ?? schema.additionalProperties
  return { ...fieldOf(key, typeof row === 'object' ? row : {}, saved, { maySet, marks }), isRow: true }
}

export const formOf = (schema: Schema, spec: Spec, maySet: MaySet): FormField =>
  fieldOf('', schema, spec, { maySet, marks: [] })

/** Returns every field below this one, by its path as the console writes it in a mistake. */
export const pathsOf = ({ shape, children }: FormField, above = ''): (readonly [path: string, field: FormField])[] =>
  children.flatMap((each, index) => {
    const path = `${above}${shape === 'list' ? index : each.key}`
    return [[path, each] as const, ...pathsOf(each, `${path}.`)]
  })
