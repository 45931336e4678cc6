/** What the user has changed in a form, and where the console's objections belong. */
import { hasFields } from '#contract/marks'
import { stemOf, type Spec } from '#contract/resources'
import { pathsOf, savedTextOf, wasOn, type FormField } from './form'

const isEmpty = (value: object): boolean => Object.keys(value).length === 0

function typedValueOf({ shape, text, schema, marks }: FormField): unknown {
  // Spaces count in a secret and in an argument.
  const trimmed = (line: string): string => (shape === 'secret' || marks.includes('local') ? line : line.trim())
  if (shape === 'lines') return text.trim() === '' ? undefined : text.split('\n').map(trimmed).filter(Boolean)
  if (trimmed(text) === '') return undefined
  // What is no number goes as text, so that the console says what is wrong with it.
  const isNumber = (schema.type === 'number' || schema.type === 'integer') && Number.isFinite(Number(text))
  return isNumber ? Number(text) : trimmed(text)
}

function entryOf(field: FormField): [string, unknown][] {
  if (field.file && field.text === '') return [[`${field.key}File`, field.file]]
  const value = valueOf(field)
  if (value !== undefined) return [[field.key.trim(), value]]
  return field.source && field.isOn ? [[field.source.key, field.source.name]] : []
}

/** Undefined: it is not set. A field that was left alone yields exactly what is saved. */
function valueOf(field: FormField): unknown {
  const { shape, saved, isOn, children } = field
  if (shape === 'flag') return isOn === wasOn(field) ? saved : isOn
  if (shape === 'secret') return typedValueOf(field) ?? (isOn ? saved : undefined)
  if (shape === 'text' || shape === 'lines') return field.text === savedTextOf(field) ? saved : typedValueOf(field)
  if (shape === 'toggle' && !isOn) return saved ? undefined : saved
  const value =
    shape === 'list'
      ? children.map((each) => valueOf(each) ?? (each.shape === 'mapping' ? {} : ''))
      : Object.fromEntries(children.flatMap(entryOf))
  if (!isEmpty(value)) return value
  return hasFields(saved) && isEmpty(saved) ? saved : shape === 'toggle' || undefined
}

/** Returns the merge patch from one value to the other, or undefined if they are equal. */
function patchBetween(before: unknown, after: unknown): unknown {
  if (!hasFields(before) || !hasFields(after)) return before === after ? undefined : (after ?? null)
  const changes = Object.keys({ ...before, ...after })
    .map((key) => [key, patchBetween(before[key], after[key])] as const)
    .filter(([, change]) => change !== undefined)
  return changes.length === 0 ? undefined : Array.isArray(after) ? after : Object.fromEntries(changes)
}

const savedEntryOf = ({ key, saved, source }: FormField): [string, unknown] =>
  source ? [source.key, source.name] : [key, saved]

/** Returns the merge patch for these fields of a mapping, or undefined if none has changed. */
export const patchOf = (fields: readonly FormField[]): Spec | undefined =>
  patchBetween(Object.fromEntries(fields.map(savedEntryOf)), Object.fromEntries(fields.flatMap(entryOf))) as
    | Spec
    | undefined

/** Repeats the user's changes in the form of a newer entry. Returns whether they override a newer value. */
export function carryOver(from: FormField, to: FormField): boolean {
  const isNewer = patchBetween(savedEntryOf(from), savedEntryOf(to)) !== undefined
  if (from.isOn !== wasOn(from)) to.isOn = from.isOn
  if (from.shape !== 'record' && !from.schema.properties) {
    Object.assign(to, { text: from.text, file: from.file, children: from.children })
    return isNewer
  }
  const before = hasFields(from.saved) ? from.saved : {}
  const isRecord = from.shape === 'record'
  if (isRecord)
    to.children = to.children.filter(({ key }) => !(key in before) || from.children.some((each) => each.key === key))
  const overrides = from.children
    .filter((each) => patchOf([each]) ?? (isRecord && !(each.key in before)))
    .map((each) => {
      const match = to.children.find(({ key }) => key === each.key)
      if (match?.shape === each.shape) return carryOver(each, match)
      to.children = [...to.children.filter((other) => other !== match), each]
      return match !== undefined || each.key in before
    })
  return overrides.includes(true)
}

/** Returns the entries of records that would be lost: those without a name or a value, or with another's name. */
export const incompleteRowsOf = (form: FormField): FormField[] =>
  pathsOf(form).flatMap(([, { shape, children }]) =>
    shape === 'record'
      ? children.filter((row) =>
          row.key.trim() === ''
            ? valueOf(row) !== undefined
            : (valueOf(row) ?? row.saved) === undefined ||
              children.find(({ key }) => key.trim() === row.key.trim()) !== row,
        )
      : [],
  )

/** Assigns each mistake to the closest field. */
export function placeMistakes(
  form: FormField,
  mistakes: readonly (readonly [path: string, message: string])[],
): { byField: Map<number, string>; others: string[] } {
  const [byField, others, fields] = [new Map<number, string>(), [] as string[], pathsOf(form)]
  for (const [at, message] of mistakes) {
    const field = fields.findLast(([path]) => at !== '' && `${stemOf(at)}.`.startsWith(`${stemOf(path)}.`))?.[1]
    if (field) byField.set(field.id, `${byField.get(field.id) ?? ''} ${message}`.trim())
    else others.push(at === '' ? message : `${at}: ${message}`)
  }
  return { byField, others }
}
