/** Who replicates from whom, and which replica can be promoted. Pure. */
import { remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import type { ClusterSnapshot } from '#console/operations/verb'
import { splitEndpoint } from '#console/engines/connection/transport'
import { isIoRunning } from '../channels'
import { REPLICATION_FILTERS, resolveReportedEndpoint, serverDisplayName } from '../responses'
import { innodbReadOnlyOption } from '../write-availability'
import type { Address, ReplicationDialect } from './dialect'
import type { Channel, Member, Replica, Server, State } from './state'

export const noCandidate = (message: Translations, advice: Translations): Refusal => ({
  code: 'no-candidate',
  message,
  advice,
})

export const membersOf = ({ moment }: ClusterSnapshot): Member[] =>
  moment.expected.filter(({ endpoint }) => endpoint !== '').map(({ id, name, endpoint }) => ({ id, name, endpoint }))

/** The additional source of a multi-source replica is not among them. */
export const primariesOf = (cluster: ClusterSnapshot): Member[] =>
  membersOf(cluster).filter(({ id }) =>
    cluster.moment.observations.some(
      ({ nodeId, groups: [group] }) =>
        nodeId === id &&
        group?.role === 'primary' &&
        !group.ineligible?.some(({ reason }) => reason === 'other-source'),
    ),
  )

export const isGalera = ({ moment }: ClusterSnapshot): boolean =>
  moment.observations.some(({ groups }) => groups.some(({ rule }) => rule === 'last-view'))

/** Master_Server_Id is that of the last server reached: 0 after a restart, and stale after CHANGE MASTER. */
function leadsTo(channel: Channel, from: Member, to: Member, members: readonly Member[]): boolean {
  const { Master_Host: host, Master_Port: port, Master_Server_Id: id } = channel
  if (isIoRunning(channel)) return id === to.id
  const address = resolveReportedEndpoint(host, port, splitEndpoint(from.endpoint).host)
  const named = members.find(({ endpoint, name }) => endpoint === address || name === serverDisplayName(host, port))
  return (named?.id ?? id) === to.id
}

/** Returns the direct replicas of `primary`. */
export function replicasOf(primary: Member, servers: readonly Server[], members: readonly Member[]): Replica[] {
  return servers.flatMap((server) => {
    const channel = server.sources.find((each) => leadsTo(each, server, primary, members))
    return channel === undefined || server.id === primary.id ? [] : [{ ...server, channel }]
  })
}

/** Of two that have received the same, the one with further transactions has written them itself. */
export function bestFirst(dialect: ReplicationDialect, replicas: readonly Replica[]): Replica[] {
  const { gtids } = dialect
  const countOnlyOn = (one: Replica, other: Replica): number =>
    gtids.countMissing(gtids.received(other), gtids.received(one))
  return replicas.toSorted(
    (a, b) =>
      Number(whyIneligible(dialect, a, a) !== null) - Number(whyIneligible(dialect, b, b) !== null) ||
      gtids.countLacking(a, b) - gtids.countLacking(b, a) ||
      countOnlyOn(a, b) - countOnlyOn(b, a),
  )
}

/** Returns the setting that keeps a replica from becoming the primary, or null. */
export function whyIneligible(
  { keywords }: ReplicationDialect,
  { name }: Member,
  { server, sources }: State,
): Explanation | null {
  const delay = sources.find(({ SQL_Delay }) => SQL_Delay > 0)?.SQL_Delay
  const filter = REPLICATION_FILTERS.find((column) => sources.some((source) => source[column]))
  const because = (why: Translations): Explanation => ({
    message: t`${name} ${why}.`,
    advice: t`Reconfigure this replica, or choose another replica with ${remedy.flag('--to')}.`,
  })
  if (delay !== undefined) return because(t`is delayed on purpose (${keywords.source}_DELAY=${delay})`)
  if (filter !== undefined) return because(t`has only part of the data (${filter})`)
  if (sources.length > 1) return because(t`has several sources`)
  const off = (['log_bin', 'log_slave_updates', 'log_replica_updates'] as const).find((each) => server[each] === false)
  if (off !== undefined) return because(t`runs without ${off}, so others could not catch up from it`)
  const readOnly =
    innodbReadOnlyOption(server) ??
    (['transaction_read_only', 'tx_read_only', 'offline_mode'] as const).find((each) => server[each])
  return readOnly === undefined ? null : because(t`would reject writes (${readOnly})`)
}

const isLoopback = (host: string): boolean => host === 'localhost' || host === '::1' || host.startsWith('127.')

/**
 * Returns where other servers reach a replica. The console's own address of it may be a forwarded port. `seenAs` is its
 * host as the primary lists it.
 */
export function addressOf({ endpoint, server, channel }: Replica, seenAs = ''): Address {
  if (server.report_host) return { host: server.report_host, port: server.report_port || server.port }
  const attached = splitEndpoint(endpoint)
  return isLoopback(attached.host) && !isLoopback(channel.Master_Host)
    ? { host: seenAs || server.hostname, port: server.port }
    : attached
}
