/** Generates the OpenAPI document from the table of routes. */
import { toJsonSchema, toJsonSchemaDefs, type JsonSchema } from '@valibot/to-json-schema'
import * as v from 'valibot'
import { roleOf } from '#contract/access'
import { jsonSchemaOf as specSchemaOf } from '../../config/json-schema'
import { JSON_VERSION } from '../../public-json/version'
import { RESOURCES } from './responses'
import type { Route } from './route'
import { accessOfRoute, ROUTES } from './routes'

const CONVERSION = {
  target: 'draft-2020-12',
  // JSON Schema cannot express actions such as trimming.
  errorMode: 'ignore',
  overrideRef: ({ referenceId }: { readonly referenceId: string }) => `#/components/schemas/${referenceId}`,
} as const

function jsonSchemaOf(schema: v.GenericSchema): JsonSchema {
  const {
    $schema: _dialect,
    $defs: _resources,
    ...rest
  } = toJsonSchema(schema, { ...CONVERSION, definitions: RESOURCES })
  return rest
}

const asJson = (schema: object): object => ({ content: { 'application/json': { schema } } })

export const responseSchemaOf = ({ response, list }: Route): v.GenericSchema =>
  list ? v.array(list) : v.looseObject({ version: v.literal(JSON_VERSION), ...response })

/** In a merge patch, every key is optional, may be null, and has no default. The POST route describes the keys. */
function asPatch(schema: JsonSchema | boolean): JsonSchema | boolean {
  if (typeof schema === 'boolean') return schema
  const {
    required: _required,
    description: _description,
    default: _default,
    properties,
    additionalProperties: others,
    oneOf,
    anyOf = oneOf,
    ...rest
  } = schema
  const orNull = (each: JsonSchema | boolean): JsonSchema => ({ anyOf: [asPatch(each), { type: 'null' }] })
  const keys = Object.entries(properties ?? {}).map(([key, each]) => [key, orNull(each)] as const)
  return {
    ...rest,
    ...(anyOf && { anyOf: anyOf.map(asPatch) }),
    ...(properties && { properties: Object.fromEntries(keys) }),
    ...(others && { additionalProperties: orNull(others) }),
  }
}

function bodySchemaOf({ method, body, spec }: Route): JsonSchema | undefined {
  if (spec === undefined) return body && jsonSchemaOf(v.strictObject(body))
  const { $schema: _dialect, ...keys } = specSchemaOf(spec()) as JsonSchema
  return method === 'PATCH' ? { allOf: [asPatch(keys), jsonSchemaOf(v.object(body ?? {}))] } : keys
}

function operationOf(route: Route): object {
  const { id, path, summary, query = {}, status = 200 } = route
  const name = /\{(\w+)\}/.exec(path)?.[1]
  const bodySchema = bodySchemaOf(route)
  return {
    operationId: id,
    summary,
    description: `Needs the role ${roleOf(accessOfRoute(route))}.`,
    tags: [path.split('/')[1]],
    parameters: [
      ...(name === undefined ? [] : [{ name, in: 'path', required: true, schema: { type: 'string' } }]),
      ...Object.entries(query).map(([key, schema]) => ({ name: key, in: 'query', schema: jsonSchemaOf(schema) })),
    ],
    ...(bodySchema && { requestBody: { required: (bodySchema.required ?? []).length > 0, ...asJson(bodySchema) } }),
    responses: {
      [status]: { description: 'Success.', ...asJson(jsonSchemaOf(responseSchemaOf(route))) },
      default: { $ref: '#/components/responses/Error' },
    },
  }
}

/** `serverUrl` ends with /api/v1. */
export function openApiDocument(serverUrl: string): object {
  const paths: Record<string, Record<string, object>> = {}
  for (const route of ROUTES) (paths[route.path] ??= {})[route.method.toLowerCase()] = operationOf(route)
  return {
    openapi: '3.1.0',
    info: { title: 'Quorate', version: String(JSON_VERSION), description: 'Fields may be added within a version.' },
    servers: [{ url: serverUrl }],
    security: [{ token: [] }],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      responses: { Error: { description: 'A failure or refusal.', ...asJson({ $ref: '#/components/schemas/Error' }) } },
      schemas: toJsonSchemaDefs(RESOURCES, CONVERSION),
    },
  }
}
