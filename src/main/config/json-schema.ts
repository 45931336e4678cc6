/** The JSON Schema of the configuration file, for editors. It cannot express every rule that `config check` has. */
import { toJsonSchema } from '@valibot/to-json-schema'
import { configSchema } from './schema'

/** Valibot converts a pipe only up to its first transformation, which would lose the descriptions after it. */
const descriptionOf = (schema: object): string | undefined =>
  ('pipe' in schema ? (schema.pipe as readonly { readonly description?: string }[]) : []).findLast(
    ({ description }) => description !== undefined,
  )?.description

export function configJsonSchema(): string {
  const schema = toJsonSchema(configSchema({ directory: '/', environment: {}, clusterNames: null }), {
    typeMode: 'input',
    errorMode: 'ignore',
    overrideSchema: ({ valibotSchema, jsonSchema }) => {
      const description = descriptionOf(valibotSchema)
      return description === undefined ? undefined : { description, ...jsonSchema }
    },
  })
  return `${JSON.stringify({ title: 'quorate.yaml', ...schema }, null, 2)}\n`
}
