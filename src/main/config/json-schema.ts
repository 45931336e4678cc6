/** The JSON Schema of the configuration file, for editors. It cannot express every rule that `config check` has. */
import { toJsonSchema } from '@valibot/to-json-schema'
import type { GenericSchema } from 'valibot'
import { fieldsOf } from '#contract/marks'
import type { Spec } from '#contract/resources'
import { configSchema } from './schema'

interface Described {
  readonly description?: string
  readonly pipe?: readonly Described[]
  readonly wrapped?: Described
  readonly entries?: Readonly<Record<string, Described>>
}

const descriptionOf = ({ pipe, wrapped }: Described): string | undefined =>
  pipe?.findLast(({ description }) => description !== undefined)?.description ?? (wrapped && descriptionOf(wrapped))

/** Many validators compile a pattern without Unicode properties, and would reject valid values. */
const withoutUnicodePatterns = (key: string, value: unknown): unknown =>
  key === 'pattern' && typeof value === 'string' && /\\p\{/i.test(value) ? undefined : value

/** Describes what a schema takes. `withMarks` adds each key's marks as `x-marks`. */
export function jsonSchemaOf(keys: GenericSchema, withMarks = false): Spec {
  const schema = toJsonSchema(keys, {
    typeMode: 'input',
    errorMode: 'ignore',
    // A pipe is converted only up to its first transformation, which would lose the description after that.
    overrideSchema: ({ valibotSchema, jsonSchema }) => {
      for (const [key, entry] of Object.entries((valibotSchema as Described).entries ?? {})) {
        const [property, description] = [jsonSchema.properties?.[key], descriptionOf(entry)]
        if (typeof property !== 'object') continue
        const marks = [...new Set(fieldsOf(entry as GenericSchema, '').flatMap((each) => each.marks))]
        Object.assign(property, description && { description }, withMarks && marks.length > 0 && { 'x-marks': marks })
      }
      return jsonSchema
    },
  })
  return JSON.parse(JSON.stringify(schema, withoutUnicodePatterns)) as Spec
}

export function configJsonSchema(): string {
  const schema = jsonSchemaOf(configSchema({ directory: '/', environment: {}, clusterNames: null }))
  return `${JSON.stringify({ title: 'quorate.yaml', ...schema, patternProperties: { '^x-': {} } }, null, 2)}\n`
}
