/** Who replicates from whom, and which replica can be promoted. Pure. */
import type { Translations } from '../../../../../../contract/engines'
import type { Refusal } from '../../../../../../contract/operations'
import type { Explanation } from '../../../../../../contract/plans'
import { text, type ClusterSnapshot } from '../../../../operations/verb'
import { splitEndpoint } from '../../../connection/transport'
import { isIoRunning } from '../channels'
import { REPLICATION_FILTERS, resolveReportedEndpoint, serverDisplayName } from '../responses'
import { innodbReadOnlyOption } from '../write-availability'
import {
  countMissing,
  receivedBy,
  type CommonChannel,
  type Member,
  type Replica,
  type Server,
  type State,
} from './state'

export interface Address {
  readonly host: string
  readonly port: number
}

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

/** Returns why the primary of this cluster cannot be replaced, or null. */
export function whyNoPromotion(cluster: ClusterSnapshot): Explanation | null {
  const { observations, expected } = cluster.moment
  if (isGalera(cluster))
    return {
      message: text('Galera has no primary: every node accepts writes.', 'Galera 没有主节点：每个节点都接受写入。'),
      advice: text('Send the clients to another node that is Synced.', '请将客户端指向另一个状态为 Synced 的节点。'),
    }
  if (observations.some(({ readings = [] }) => readings.some(({ rule }) => rule === 'mariadb.galera-node')))
    return {
      message: text(
        'A member is a Galera node, and read_only would not stop the other nodes from writing.',
        '有成员是 Galera 节点，而 read_only 无法阻止其他节点写入。',
      ),
      advice: text('Stop the writes on all nodes, and promote by hand.', '请停止所有节点上的写入，然后手动提升。'),
    }
  return expected.length > 1
    ? null
    : {
        message: text('No replica is known.', '没有已知的副本。'),
        advice: text('Add one, or attach its address too.', '请添加副本，或同时接入其地址。'),
      }
}

/** Master_Server_Id is that of the last server reached: 0 after a restart, and stale after CHANGE MASTER. */
export function leadsTo(channel: CommonChannel, from: Member, to: Member, members: readonly Member[]): boolean {
  const { Master_Host: host, Master_Port: port, Master_Server_Id: id } = channel
  if (isIoRunning(channel)) return id === to.id
  const address = resolveReportedEndpoint(host, port, splitEndpoint(from.endpoint).host)
  const named = members.find(({ endpoint, name }) => endpoint === address || name === serverDisplayName(host, port))
  return (named?.id ?? id) === to.id
}

/** Returns the direct replicas of `primary`, best candidate first. */
export function replicasOf(primary: Member, servers: readonly Server[], members: readonly Member[]): Replica[] {
  const replicas = servers.flatMap((server) => {
    const channel = server.sources.find((each) => leadsTo(each, server, primary, members))
    return channel === undefined || server.id === primary.id ? [] : [{ ...server, channel }]
  })
  return replicas.toSorted(
    (a, b) =>
      Number(whyIneligible(a, a) !== null) - Number(whyIneligible(b, b) !== null) ||
      countMissing(receivedBy(a), receivedBy(b)) - countMissing(receivedBy(b), receivedBy(a)),
  )
}

/** Returns the setting that keeps a replica from becoming the primary, or null. */
export function whyIneligible({ name }: Member, { server, sources }: State): Explanation | null {
  const delay = sources.find(({ SQL_Delay }) => SQL_Delay > 0)?.SQL_Delay
  const filter = REPLICATION_FILTERS.find((column) => sources.some((source) => source[column]))
  const because = (en: string, chinese: string): Explanation => ({
    message: text(`${name} ${en}.`, `${name} ${chinese}。`),
    advice: text('Change that, or choose another replica with --to.', '请更改该设置，或用 --to 选择其他副本。'),
  })
  if (delay !== undefined)
    return because(`is delayed on purpose (MASTER_DELAY=${delay})`, `被有意延迟（MASTER_DELAY=${delay}）`)
  if (filter !== undefined) return because(`has only part of the data (${filter})`, `只有部分数据（${filter}）`)
  if (sources.length > 1) return because('has several sources', '有多个复制源')
  const off = (['log_bin', 'log_slave_updates'] as const).find((each) => !server[each])
  if (off !== undefined)
    return because(`runs without ${off}, so others could not catch up from it`, `未开启 ${off}，其他成员无法从它追赶`)
  const readOnly =
    innodbReadOnlyOption(server) ?? (['transaction_read_only', 'tx_read_only'] as const).find((each) => server[each])
  return readOnly === undefined ? null : because(`would reject writes (${readOnly})`, `会拒绝写入（${readOnly}）`)
}

const isLoopback = (host: string): boolean => host === 'localhost' || host === '::1' || host.startsWith('127.')

/**
 * Returns where other servers reach a replica. The console's own address of it may be a forwarded port. `seenAs` is its
 * host as the primary lists it.
 */
export function addressOf(
  {
    endpoint,
    server,
    channel,
  }: Member & {
    readonly server: Pick<Server['server'], 'report_host' | 'report_port' | 'hostname' | 'port'>
    readonly channel: CommonChannel
  },
  seenAs = '',
): Address {
  if (server.report_host) return { host: server.report_host, port: server.report_port || server.port }
  const attached = splitEndpoint(endpoint)
  return isLoopback(attached.host) && !isLoopback(channel.Master_Host)
    ? { host: seenAs || server.hostname, port: server.port }
    : attached
}
