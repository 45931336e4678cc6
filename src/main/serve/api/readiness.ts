import * as v from 'valibot'
import { publicParameters, publicReadiness } from '../../public-json/readiness'
import { clusterNamed } from './clusters'
import { described, route } from './route'

const objects = v.array(v.looseObject({}))
const flag = (meaning: string) => v.exactOptional(described(v.picklist(['true', 'false']), meaning))

export const READINESS_ROUTES = [
  route({
    id: 'getReadiness',
    method: 'GET',
    path: '/clusters/{name}/readiness',
    summary: 'What the next failover or restart would do, as `quorate readiness`',
    through: 'readiness.get',
    query: { fresh: flag('Read the members now. Default: the last check.') },
    response: { clusters: objects },
    handle: async ({ call, parameter, query }) => {
      const { id: clusterId, name } = await clusterNamed(call, parameter)
      return {
        clusters: [publicReadiness(name, await call('readiness.get', { clusterId, isFresh: query.fresh === 'true' }))],
      }
    },
  }),
  route({
    id: 'getParameters',
    method: 'GET',
    path: '/clusters/{name}/parameters',
    summary: "The members' parameters, as `quorate parameters`",
    through: 'readiness.parameters',
    query: { all: flag('Also those that are equal, or differ by design.') },
    response: { cluster: v.string(), members: objects, parameters: objects },
    handle: async ({ call, parameter, query }) => {
      const { id: clusterId, name } = await clusterNamed(call, parameter)
      return publicParameters(name, await call('readiness.parameters', { clusterId }), query.all === 'true')
    },
  }),
]
