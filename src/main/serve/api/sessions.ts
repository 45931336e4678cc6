import * as v from 'valibot'
import { nodeId } from '../../../contract/fields'
import { ok } from '../../../core/base'
import { inEnglish } from '../../public-json/records'
import { sessionsOfMembers } from '../../public-json/sessions'
import { clusterNamed } from './clusters'
import { ApiError, route } from './route'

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
      call('sessions.read', { clusterId, nodeId: id }).then(ok, ({ failure }: ApiError) => ({
        ok: false as const,
        error: failure,
      })),
    )
    if (!members.ok) throw new ApiError(members.error)
    return { cluster: name, members: inEnglish(members.value) }
  },
})
