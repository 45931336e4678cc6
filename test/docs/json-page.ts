/** The parts of the page on JSON that are generated from the OpenAPI document. */
import type { JsonSchema } from '@valibot/to-json-schema'
import { openApiDocument } from '#main/serve/api/openapi'
import { TIME_DESCRIPTION } from '#main/serve/api/responses'

interface Field {
  readonly name: string
  /** Its values, its own fields and its description. Empty if it has none. */
  readonly meaning: string
}

const code = (name: unknown): string => `\`${String(name)}\``
const inline = ({ name, meaning }: Field): string => (meaning ? `${name} (${meaning})` : name)

function fieldsOf({ properties = {} }: JsonSchema): Field[] {
  return Object.entries(properties as Record<string, JsonSchema>).map(([key, schema]) => {
    // A nullable value is the first of `anyOf`.
    const value = (schema.anyOf?.[0] ?? schema.items ?? schema) as JsonSchema
    const contents = value.enum?.map(code) ?? fieldsOf(value).map(inline)
    // The page explains times once.
    const description = schema.description?.replace(TIME_DESCRIPTION, '').replace(/\.$/, '')
    return {
      name: code(schema.items ? `${key}[]` : key),
      meaning: [contents.join(', '), description].filter(Boolean).join('. '),
    }
  })
}

function describe(name: string, schema: JsonSchema): string {
  const fields = fieldsOf(schema)
  const plain = fields.filter(({ meaning }) => !meaning).map(inline)
  const rows = fields.filter(({ meaning }) => meaning).map((field) => `| ${field.name} | ${field.meaning} |`)
  const sentence = `**${name}** has ${plain.join(', ')}`
  if (rows.length === 0) return `${sentence}.`
  return [`${sentence}, and:`, '', '| field | meaning |', '| --- | --- |', ...rows].join('\n')
}

/** Fills in each `<!-- schema NAME -->`. */
export function withSchemas(page: string): string {
  const { components } = openApiDocument('') as { components: { schemas: Record<string, JsonSchema> } }
  return page.replace(/(?<=<!-- schema (\w+) -->\n).*?(?=<!-- end -->)/gs, (_old, name: string) => {
    const schema = components.schemas[name]
    if (schema === undefined) throw new Error(`The OpenAPI document has no schema ${name}.`)
    return `\n${describe(name, schema)}\n\n`
  })
}
