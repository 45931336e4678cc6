/** The JSON Schema of the configuration file, for editors. It cannot express every rule that `config check` has. */
import { toJsonSchema } from '@valibot/to-json-schema'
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

export function configJsonSchema(): string {
  const schema = toJsonSchema(configSchema({ directory: '/', environment: {}, clusterNames: null }), {
    typeMode: 'input',
    errorMode: 'ignore',
    // A pipe is converted only up to its first transformation, which would lose the description after that.
    overrideSchema: ({ valibotSchema, jsonSchema }) => {
      for (const [key, entry] of Object.entries((valibotSchema as Described).entries ?? {})) {
        const [property, description] = [jsonSchema.properties?.[key], descriptionOf(entry)]
        if (typeof property === 'object' && description !== undefined) property.description = description
      }
      return jsonSchema
    },
  })
  return `${JSON.stringify({ title: 'quorate.yaml', ...schema }, withoutUnicodePatterns, 2)}\n`
}
