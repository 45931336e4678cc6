import * as v from 'valibot'
import { nodeId } from '#contract/fields'
import { inEnglish } from '../../public-json/records'
import { sessionsOfMembers } from '../../public-json/sessions'
import { clusterNamed } from './clusters'
import { ApiError, resultOf, route } from './route'

export const SESSIONS_ROUTE = route({
  id: 'listSessions',
  method: 'GET',
  path: '/clusters/{name}/sessions',
  summary: 'The connections, transactions and blockers of each member',
  through: 'sessions.read',
  query: { member: v.exactOptional(nodeId) },
  response: {
    cluster: v.string(),
    members: v.array(v.looseObject({ nodeId: v.string(), name: v.string(), error: v.nullable(v.string()) })),
  },
  handle: async ({ call, parameter, query }) => {
    const { id: clusterId, name } = await clusterNamed(call, parameter)
    const members = await sessionsOfMembers(await call('clusters.view', { clusterId }), query.member, (id) =>
      resultOf(call('sessions.read', { clusterId, nodeId: id })),
    )
    if (!members.ok) throw new ApiError(members.error)
    return { cluster: name, members: inEnglish(members.value) }
  },
})
