/** Who leads a cluster and how its other members are, without words, so that a summary can carry it. */
import {
  controlsIsr,
  isLeaderless,
  isWritableKind,
  leaderOf,
  memberConditionOf,
  watcherIdsOf,
  type ClusterDerivation,
  type TopologyNode,
} from '#core/observe'

export interface Tally {
  readonly up: number
  /** The other members, by the `key` of their state in field-labels.ts. `name` is that of the first. */
  readonly others: readonly {
    readonly key: string
    readonly n: number
    readonly name: string
    readonly isPlanned: boolean
  }[]
}

export interface Leader {
  /** Null if none is known. Without a quorum, there is none. */
  readonly name: string | null
  readonly lacksQuorum: boolean
}

export const MEMBER_LABELS = ['standby', 'replica', 'follower', 'others', 'all'] as const

export interface Roster {
  /** Null for a cluster that has no leader by design, or one for each of several groups. */
  readonly leader: (Leader & { readonly role: string }) | null
  /** The leaders of the groups that control in-sync replicas, by the kind of group. */
  readonly controllers: readonly (Leader & { readonly kind: string })[]
  /** Without `leader` and the watchers. */
  readonly members: Tally & { readonly label: (typeof MEMBER_LABELS)[number] }
  readonly groups: readonly { readonly kind: string; readonly total: number }[]
  readonly watchers: Tally | null
}

export const faultKeyOf = ({ isStalled, reason }: NonNullable<TopologyNode['fault']>): string =>
  `drawing.faults.${isStalled && reason !== 'replay-stopped' ? `stalled-${reason}` : reason}`

export const OUT_OF_REACH_KEY = 'state.members.outOfReach'

/** `unreached` names further replicas, which have no nodes. */
function tallyOf(nodes: readonly TopologyNode[], now: ClusterDerivation, unreached: readonly string[] = []): Tally {
  const others = new Map<string, Tally['others'][number]>()
  const count = (key: string, name: string, isPlanned = false): void => {
    const id = `${key} ${isPlanned}`
    const alike = others.get(id) ?? { key, n: 0, name, isPlanned }
    others.set(id, { ...alike, n: alike.n + 1 })
  }
  let up = 0
  for (const node of nodes) {
    const condition = memberConditionOf(node, now)
    if (condition === 'healthy') {
      if (node.joining) count('state.members.joining', node.name, true)
      else up++
      continue
    }
    const key = node.fault ? faultKeyOf(node.fault) : `state.members.${condition}`
    count(node.isOutOfReach ? OUT_OF_REACH_KEY : key, node.name, Boolean(node.plannedStop))
  }
  for (const name of unreached) count(OUT_OF_REACH_KEY, name)
  return { up, others: [...others.values()] }
}

function withOneLeader(members: readonly TopologyNode[], now: ClusterDerivation): Pick<Roster, 'leader' | 'members'> {
  const leader = members.find(({ id }) => id === leaderOf(now))
  const others = members.filter((each) => each !== leader)
  const hasPrimary = now.rule === 'primary' || (now.isr !== undefined && now.groups[0]?.kind === 'shard')
  const followers = hasPrimary ? 'standby' : now.configuration ? 'replica' : 'follower'
  const unreached = members.flatMap(({ unreachedPeers = [] }) => unreachedPeers)
  const isMixed = others.some(({ role }) => role === 'primary' || role === 'witness')
  return {
    leader: {
      role: leader?.place ?? (hasPrimary ? 'primary' : 'leader'),
      name: leader?.name ?? null,
      lacksQuorum: now.state === 'no-quorum',
    },
    members: { ...tallyOf(others, now, unreached), label: !leader ? 'all' : isMixed ? 'others' : followers },
  }
}

export function rosterOf(now: ClusterDerivation): Roster {
  const watcherIds = watcherIdsOf(now)
  const members = now.topology.nodes.filter(({ id }) => !watcherIds.has(id))
  const watching = now.topology.nodes.filter(({ id }) => watcherIds.has(id))
  const watchers = watching.length > 0 ? tallyOf(watching, now) : null
  const kinds = now.totals?.kinds.filter(({ kind }) => isWritableKind(kind))
  const hasOneGroup = kinds === undefined || (kinds.length === 1 && kinds[0]?.kind === 'data' && kinds[0].total === 1)
  if (hasOneGroup && !isLeaderless(now))
    return { ...withOneLeader(members, now), controllers: [], groups: [], watchers }
  return {
    leader: null,
    members: { ...tallyOf(members, now), label: 'all' },
    controllers: now.groups
      .filter(({ kind }) => controlsIsr(kind))
      .map((group) => ({
        kind: group.kind,
        name: members.find(({ id }) => id === leaderOf(group))?.name ?? null,
        lacksQuorum: group.state === 'no-quorum',
      })),
    groups: (kinds ?? []).map(({ kind, total }) => ({ kind, total })),
    watchers,
  }
}
