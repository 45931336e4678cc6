/** Every true state of a cluster of three, for each way of choosing a primary, as its members would report it. */
import { unknown, type GroupObservation, type NodeObservation } from '../../observation'
import { peer, responding, unreachable } from '../cluster.fixture'

export const IDS = ['a', 'b', 'c']
export const SENTINELS = ['s1', 's2', 's3']

/** By member: `dead`, `idle`, its own id if it claims the role, or the id of its configured source. */
export type Sources = Readonly<Record<string, string>>

export interface World {
  readonly sources: Sources
  /** Whom each sentinel or reader of the lock names. */
  readonly named: Readonly<Record<string, string>>
  readonly observations: readonly NodeObservation[]
}

/** Returns every way to give each id one of the values. */
export const assignments = <Value>(ids: readonly string[], values: readonly Value[]): Record<string, Value>[] =>
  ids.reduce<Record<string, Value>[]>(
    (all, id) => all.flatMap((each) => values.map((value) => ({ ...each, [id]: value }))),
    [{}],
  )

const attached = (observation: NodeObservation, group: Partial<GroupObservation> = {}): NodeObservation => ({
  ...observation,
  source: { ...observation.source, path: 'direct' },
  clientAddress: `${observation.nodeId}:1`,
  groups: observation.groups.map((each) => ({ ...each, ...group })),
})

export const hidden = (id: string, how: 'timeout' | 'refused'): NodeObservation => attached(unreachable(id, how))

/** Returns the member at the head of its chain of sources; undefined if that is no claimant. */
export function rootOf(sources: Sources, id: string): string | undefined {
  const root = sources[sources[id] ?? ''] ?? ''
  return sources[root] === root ? root : undefined
}

/** `a` led first, then `b`, then `c`. */
export const epochOfLeader = (id: string | undefined): number => Math.max(0, IDS.indexOf(id ?? '')) + 1

/** Replicas in a cycle have no primary, and are left out. */
const ALL_SOURCES = assignments(IDS, [...IDS, 'dead', 'idle']).filter((sources) =>
  IDS.every(
    (id) => rootOf(sources, id) !== undefined || !IDS.includes(sources[sources[sources[id] ?? ''] ?? ''] ?? ''),
  ),
)
const WITHOUT_CASCADES = ALL_SOURCES.filter((sources) =>
  Object.values(sources).every((source) => [source, 'dead', undefined].includes(sources[source])),
)

export function server(sources: Sources, id: string, group: Partial<GroupObservation> = {}): NodeObservation {
  const source = sources[id] ?? 'dead'
  if (source === 'dead') return hidden(id, 'refused')
  const isLost = sources[source] === 'dead'
  const replicas = IDS.filter((each) => each !== id && sources[each] === id)
  const own = responding(id, {
    rule: 'primary',
    role: source === id ? 'primary' : 'standby',
    leader: source === 'idle' || isLost ? null : source,
    fence: { kind: 'pg-timeline', value: BigInt(epochOfLeader(rootOf(sources, id))) },
    peers: replicas.map((each) => peer(each, 0)),
  })
  return {
    ...attached(own, { members: unknown('not-reported'), ...group }),
    peerStatus: {
      ...Object.fromEntries(replicas.map((each) => [each, 'up'] as const)),
      ...(isLost && { [source]: 'down' }),
    },
  }
}

export const plainWorlds = (more: Partial<NodeObservation> = {}): World[] =>
  ALL_SOURCES.map((sources) => ({
    sources,
    named: {},
    observations: IDS.map((id) => ({ ...server(sources, id), ...more })),
  }))

function sentinel(sources: Sources, id: string, leader: string): NodeObservation {
  if (leader === '-') return hidden(id, 'timeout')
  const fence = { kind: 'redis-epoch', value: BigInt(epochOfLeader(leader)) } as const
  return {
    ...attached(responding(id, { groupId: 'sentinels', role: 'watcher', leader, voters: SENTINELS, fence }), {
      kind: 'watchers',
    }),
    peerStatus: Object.fromEntries(IDS.map((each) => [each, sources[each] === 'dead' ? 'down' : 'up'])),
  }
}

/** Sentinels are interchangeable, so their order is not varied. `-` is one that does not respond. */
export const sentinelWorlds = (): World[] =>
  WITHOUT_CASCADES.flatMap((sources) => {
    const members = IDS.map((id) => ({ id, name: id, address: `${id}:1`, voter: true }))
    const servers = IDS.map((id) =>
      server(sources, id, { kind: 'data', failover: 'automatic', members, fence: unknown('not-reported') }),
    )
    return assignments(SENTINELS, ['a', 'b', '-'])
      .filter((named) => Object.values(named).join() === Object.values(named).sort().join())
      .map((named) => ({
        sources,
        named,
        observations: [...servers, ...SENTINELS.map((id) => sentinel(sources, id, named[id] ?? '-'))],
      }))
  })

/** The lock is free or has a holder. One member may still have the reading from when `a` held it. */
export const lockWorlds = (): World[] =>
  WITHOUT_CASCADES.flatMap((sources) =>
    ['aaa', 'bbb', 'abb', 'bba', 'a--', '-bb', '---'].map((readings) => {
      const named = Object.fromEntries(IDS.map((id, at) => [id, sources[id] === 'dead' ? '-' : readings.charAt(at)]))
      const observations = Object.entries(named).map(([id, holder]) => ({
        ...server(sources, id),
        ...(holder !== '-' && { lockHolderId: holder }),
      }))
      return { sources, named, observations }
    }),
  )

/** A follower may still name a leader that has died or stepped down. */
export const electedWorlds = (): World[] =>
  ALL_SOURCES.map((sources) => ({
    sources,
    named: sources,
    observations: Object.entries(sources).map(([id, source]) => {
      if (source === 'dead') return hidden(id, 'refused')
      const role = source === id ? 'leader' : source === 'idle' ? 'candidate' : 'follower'
      return attached(
        responding(id, { voters: IDS, role, leader: source === 'idle' ? null : source, term: epochOfLeader(source) }),
      )
    }),
  }))
