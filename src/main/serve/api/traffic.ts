/** The HTTP API of routes, the ports that lead to members. */
import * as v from 'valibot'
import { ROUTE_STATES, routeFields, routeName } from '#contract/routes'
import type { NameOf } from '../../public-json/records'
import { publicRoute } from '../../public-json/routes'
import { clusterField, clusterNamed } from './clusters'
import { ApiError, described, route, type Call } from './route'

const ROUTE = v.looseObject({
  name: v.string(),
  listen: v.string(),
  state: v.picklist(ROUTE_STATES),
  targets: v.array(v.looseObject({ name: v.string(), address: v.string(), share: v.number() })),
})

async function clusterNames(call: Call): Promise<NameOf> {
  const clusters = await call('clusters.list', {})
  return (clusterId) => clusters.find(({ id }) => id === clusterId)?.name ?? clusterId
}

const { service, to, group, maxLag, fallback, split, http, check, host, copyKey, serveAs, callAs } = routeFields

export const TRAFFIC_ROUTES = [
  route({
    id: 'listRoutes',
    method: 'GET',
    path: '/routes',
    summary: 'Every route with its targets and traffic, as `quorate route list`',
    through: 'routes.list',
    response: { routes: v.array(ROUTE) },
    handle: async ({ call }) => {
      const nameOf = await clusterNames(call)
      return { routes: (await call('routes.list', {})).map((each) => publicRoute(each, nameOf)) }
    },
  }),
  route({
    id: 'createRoute',
    method: 'POST',
    path: '/routes',
    summary: 'Start a proxy for a `cluster` or a `service`',
    through: 'routes.add',
    body: {
      name: v.exactOptional(routeName),
      cluster: v.exactOptional(clusterField),
      listen: described(v.pipe(v.string(), v.maxLength(64)), 'A port, or IP:PORT. A port alone is on 127.0.0.1.'),
      to: v.exactOptional(described(to, 'Default for a cluster: primary.')),
      ...{ service, group, maxLag, fallback, split, http, check, host, copyKey, serveAs, callAs },
    },
    status: 201,
    response: { route: ROUTE },
    handle: async ({ call, body: { cluster, ...fields } }) => {
      const clusterId = cluster === undefined ? null : (await clusterNamed(call, cluster)).id
      const added = await call('routes.add', { clusterId, to: clusterId === null ? 'any' : 'primary', ...fields })
      return { route: publicRoute(added, await clusterNames(call)) }
    },
  }),
  route({
    id: 'removeRoute',
    method: 'DELETE',
    path: '/routes/{name}',
    summary: 'Stop a proxy, which closes its connections',
    through: 'routes.remove',
    response: { removed: v.string(), isStopped: described(v.boolean(), 'False: its host could not be reached yet.') },
    handle: async ({ call, parameter: name }) => {
      if (!v.is(routeName, name)) throw new ApiError({ code: 'not-found', message: 'There is no such route.' })
      return { removed: name, ...(await call('routes.remove', { name })) }
    },
  }),
]
