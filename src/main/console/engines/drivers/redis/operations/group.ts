/** The primary and replicas that an operation is about, as the snapshot shows them. Pure. */
import { remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import { isUnknown, type GroupObservation } from '#core/observation'
import { namesOf } from '#console/operations/members'
import { memberName, type ClusterSnapshot, type VerbRequest } from '#console/operations/verb'
import { DATA_GROUP_ID } from '../sentinel'

export interface Member {
  readonly id: string
  readonly name: string
}

export interface Group {
  readonly id: string
  readonly mode: 'plain' | 'sentinel' | 'cluster'
  /** The servers that hold its data, whether or not they respond. */
  readonly servers: readonly Member[]
  /** Those of them that respond as primaries. */
  readonly primaries: readonly Member[]
  /** The sentinels, or the nodes of the other shards. */
  readonly others: readonly Member[]
  /** The sentinels' name for the primary. */
  readonly master: string
}

export const noCandidate = (message: Translations, advice: Translations): Refusal => ({
  code: 'no-candidate',
  message,
  advice,
})

const reportsOf = ({ moment }: ClusterSnapshot): (GroupObservation & { readonly nodeId: string })[] =>
  moment.observations.flatMap(({ nodeId, groups }) => groups.map((group) => ({ ...group, nodeId })))

export function groupsOf(cluster: ClusterSnapshot): Group[] {
  const reports = reportsOf(cluster)
  const all = cluster.moment.expected.map(({ id, name }) => ({ id, name }))
  const membersOf = (some: typeof reports): Member[] => {
    const ids = some.flatMap(({ nodeId, members }) => [
      nodeId,
      ...(isUnknown(members) ? [] : members.map(({ id }) => id)),
    ])
    return all.filter(({ id }) => ids.includes(id))
  }
  const describe = (id: string, mode: Group['mode'], servers: readonly Member[]): Group => ({
    id,
    mode,
    servers,
    primaries: servers.filter((server) =>
      reports.some(({ nodeId, role }) => nodeId === server.id && role === 'primary'),
    ),
    others: all.filter((each) => !servers.includes(each)),
    master: cluster.moment.observations.flatMap(({ extras }) => extras?.['master'] ?? [])[0]?.toString() ?? '',
  })
  const shardIds = new Set(reports.flatMap(({ kind, groupId }) => (kind === 'shard' ? [groupId] : [])))
  if (shardIds.size > 0)
    return [...shardIds]
      .sort()
      .map((id) => describe(id, 'cluster', membersOf(reports.filter(({ groupId }) => groupId === id))))
  const sentinels = membersOf(reports.filter(({ kind }) => kind === 'watchers'))
  const isMonitored = sentinels.length > 0 || reports.some(({ failover }) => failover === 'automatic')
  const servers = all.filter((each) => !sentinels.includes(each))
  return [describe(DATA_GROUP_ID, isMonitored ? 'sentinel' : 'plain', servers)]
}

/** Selects by `group` and `to`, or else the only group, or the only one that `isLikely` accepts. */
export function selectGroup(
  cluster: ClusterSnapshot,
  { group: named, to }: VerbRequest,
  isLikely: (group: Group) => boolean = () => true,
): Group | Refusal {
  const groups = groupsOf(cluster)
  const list = groups.map(({ id, master, servers }) => `${master || id} (${namesOf(servers)})`).join('; ')
  const chooseOne = t`Specify one of these with ${remedy.flag('--group')}: ${list}.`
  const matching = groups.filter(({ id, master }) => named === undefined || [id, master].includes(named))
  if (matching.length === 0)
    return {
      code: 'bad-argument',
      message: t`This cluster has no group ${String(named)}.`,
      advice:
        groups[0]?.mode === 'sentinel'
          ? t`This cluster covers only ${groups[0].master}. Attach each primary that the sentinels monitor as a separate cluster, with ?master=NAME in the address.`
          : chooseOne,
    }
  if (to !== undefined) {
    const name = memberName(cluster, to)
    return (
      matching.find(({ servers }) => servers.some(({ id }) => id === to)) ??
      noCandidate(t`${name} holds no data for ${named ?? t`this cluster`}.`, t`Choose a replica: ${list}.`)
    )
  }
  const [only, another] = matching.length > 1 ? matching.filter(isLikely) : matching
  return only !== undefined && another === undefined
    ? only
    : { code: 'bad-argument', message: t`The cluster has several shards.`, advice: chooseOne }
}
