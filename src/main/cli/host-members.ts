/** `quorate hosts --members`: the members of all clusters, by host. */
import { isSameName } from '../../core/base'
import { publicHosts } from '../public-json/hosts'
import { tableOutcome } from './alerts/history-access'
import { withConsole } from './managed-clusters'
import { failed, type Outcome } from './outcome'

export const listHostMembers = (data: string, only: string | undefined): Promise<Outcome> =>
  withConsole(
    data,
    async (client) => {
      const [members, clusters] = await Promise.all([
        client.call('hosts.members', {}),
        client.call('clusters.list', {}),
      ])
      if (!members.ok) return failed(members.error)
      if (!clusters.ok) return failed(clusters.error)
      const hosts = publicHosts(members.value, clusters.value).filter(({ name }) => isSameName(name, only ?? name))
      if (only !== undefined && hosts.length === 0)
        return failed({ code: 'not-found', message: `No member runs on ${only}.` })
      const rows = hosts.flatMap((host) =>
        host.members.map(({ cluster, name, state, isLeader, hasAccess }) => [
          host.name,
          host.zone ?? '',
          cluster,
          name,
          isLeader ? 'leader' : state,
          hasAccess ? 'yes' : 'no',
        ]),
      )
      return tableOutcome(
        ['HOST', 'ZONE', 'CLUSTER', 'MEMBER', 'STATE', 'HOST ACCESS'],
        rows,
        'No member has a known host.',
        { hosts },
      )
    },
    { isReadOnly: true },
  )
