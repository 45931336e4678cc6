/** The routes that every kind of resource has. */
import * as v from 'valibot'
import { ANY_REQUEST } from '../../config/fields'
import type { Resource } from '#console/platform/resources'
import { RESOURCES } from '#console/resources'
import { publicResource } from '../../public-json/resources'
import { RESOURCES as RESPONSES } from './responses'
import { described, route, type Route } from './route'

const SAVED = {
  resource: RESPONSES.Resource,
  issued: v.exactOptional(described(v.string(), 'A new token. It is shown only now.')),
  notes: v.exactOptional(
    described(
      v.array(v.string()),
      'What else to know: a login that could not be verified, or limits that a rename affects.',
    ),
  ),
}

const revision = v.exactOptional(
  described(
    v.pipe(v.string(), v.minLength(1), v.maxLength(64)),
    'Refuses the request unless the entry still has this revision. The header If-Match does the same.',
  ),
)
const keepSecrets = v.exactOptional(described(v.boolean(), 'Lets stored secrets follow a changed address.'))

const expecting = (given: string | undefined) => (given === undefined ? {} : { revision: given })

function routesOf(resource: Resource): Route[] {
  const { kind, plural, access } = resource
  const title = kind.replace(/(?:^|\W)(\w)/g, (_all, letter: string) => letter.toUpperCase())
  const [all, one] = [`/resources/${plural}`, `/resources/${plural}/{name}`]
  const spec = (): v.GenericSchema => resource.schema(ANY_REQUEST)
  return [
    route({
      id: `list${title}Resources`,
      method: 'GET',
      path: all,
      summary: `How each ${kind} is set up`,
      through: 'resources.list',
      access: access.read,
      response: { resources: v.array(RESPONSES.Resource) },
      handle: async ({ call }) => ({
        resources: (await call('resources.list', { kind })).map((each) => publicResource(each).resource),
      }),
    }),
    route({
      id: `add${title}Resource`,
      method: 'POST',
      path: all,
      summary: `Add a ${kind}`,
      through: 'resources.add',
      access: access.write,
      spec,
      status: 201,
      response: SAVED,
      handle: async ({ call, body }) => publicResource(await call('resources.add', { kind, spec: body })),
    }),
    route({
      id: `get${title}Resource`,
      method: 'GET',
      path: one,
      summary: `One ${kind}, by name or id`,
      through: 'resources.get',
      access: access.read,
      response: { resource: RESPONSES.Resource },
      handle: async ({ call, parameter: name }) => publicResource(await call('resources.get', { kind, name })),
    }),
    route({
      id: `change${title}Resource`,
      method: 'PATCH',
      path: one,
      summary: `Change the given keys of a ${kind}; null removes one`,
      through: 'resources.change',
      access: access.write,
      body: { revision, keepSecrets },
      spec,
      response: SAVED,
      handle: async ({ call, parameter: name, ifMatch, body }) => {
        const { revision: given = ifMatch, keepSecrets: keeps = false, ...patch } = body
        const change = { kind, name, spec: patch, keepSecrets: keeps, ...expecting(given) }
        return publicResource(await call('resources.change', change))
      },
    }),
    route({
      id: `remove${title}Resource`,
      method: 'DELETE',
      path: one,
      summary: `Remove a ${kind}`,
      through: 'resources.remove',
      access: access.write,
      query: { revision },
      response: { resource: RESPONSES.Resource },
      handle: async ({ call, parameter: name, ifMatch, query }) =>
        publicResource(await call('resources.remove', { kind, name, ...expecting(query.revision ?? ifMatch) })),
    }),
  ]
}

export const RESOURCE_ROUTES = RESOURCES.flatMap(routesOf)
