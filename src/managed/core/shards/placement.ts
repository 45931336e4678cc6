/**
 * Replica placement: assigns groups to nodes. It prefers distinct zones, then even numbers of replicas and leaders per
 * node, and makes few changes.
 *
 * A group's `wanted` lists the nodes that should hold its replicas. A leaving group is being removed.
 */
import { fail, ok, t, type Result } from '#core/base'
import type { ShardEntry } from '#core/observation'

export const REPLICAS = 3
export const NODES_MAX = 128
export const NAME_CHARACTERS_MAX = 255

export interface ShardNode {
  readonly id: string
  /** Null counts as a zone of its own. */
  readonly zone: string | null
}

export function checkNodes(nodes: readonly ShardNode[]): Result<undefined, 'bad-nodes'> {
  if (nodes.length < REPLICAS || nodes.length > NODES_MAX) {
    return fail(
      'bad-nodes',
      t`A sharded cluster cannot have ${nodes.length} nodes.`,
      t`Give it ${REPLICAS} to ${NODES_MAX} nodes.`,
    )
  }
  const names = new Set(nodes.map(({ id }) => id).filter((id) => id !== '' && id.length <= NAME_CHARACTERS_MAX))
  return names.size === nodes.length
    ? ok()
    : fail('bad-nodes', t`The name of a node is empty, too long or given twice.`, t`Give each node a name of its own.`)
}

interface Placement {
  readonly members: string[]
  leader: string
  readonly mayChange: boolean
}

/** Sets `wanted` of the groups that may change, and `preferredLeader` of all. */
export function placeGroups(
  groups: readonly ShardEntry[],
  nodes: readonly ShardNode[],
  mayChange: (group: ShardEntry) => boolean,
): readonly ShardEntry[] {
  const ids = nodes.map(({ id }) => id)
  const staying = groups.filter((group) => !group.isLeaving || mayChange(group))
  const placements = staying.map((group): Placement => ({
    members: group.wanted.filter((id) => !mayChange(group) || ids.includes(id)),
    leader: group.preferredLeader,
    mayChange: mayChange(group),
  }))
  spreadReplicas(placements, nodes)
  spreadLeaders(placements, ids)
  return groups.map((group) => {
    const placed = placements[staying.indexOf(group)]
    return placed ? { ...group, wanted: placed.members, preferredLeader: placed.leader } : group
  })
}

/** Returns the first of the items with the lowest cost. */
export function cheapest<Item>(items: readonly Item[], costOf: (item: Item) => number): Item | undefined {
  const costs = items.map(costOf)
  return items[costs.indexOf(Math.min(...costs))]
}

function spreadReplicas(groups: readonly Placement[], nodes: readonly ShardNode[]): void {
  const zoneOf = new Map(nodes.map(({ id, zone }) => [id, zone === null ? `node ${id}` : `zone ${zone}`]))
  const loads = new Map(nodes.map(({ id }) => [id, groups.filter(({ members }) => members.includes(id)).length]))
  const addLoad = (id: string, delta: number): void => {
    loads.set(id, (loads.get(id) ?? 0) + delta)
  }
  // A shared zone weighs more than any load.
  const costGiven =
    (others: readonly string[]) =>
    (id: string): number =>
      (others.some((other) => zoneOf.get(other) === zoneOf.get(id)) ? groups.length + 1 : 0) + (loads.get(id) ?? 0)
  const bestGiven = (others: readonly string[]): string =>
    cheapest(
      [...loads.keys()].filter((id) => !others.includes(id)),
      costGiven(others),
    ) as string

  const changing = groups.filter(({ mayChange }) => mayChange)
  for (const { members } of changing) {
    while (members.length < REPLICAS) {
      const id = bestGiven(members)
      members.push(id)
      addLoad(id, 1)
    }
  }
  const swapAt = (members: string[], at: number): { gain: number; apply: () => void } => {
    const leaving = members[at] as string
    const others = members.filter((id) => id !== leaving)
    const joining = bestGiven(others)
    const apply = (): void => {
      members[at] = joining
      addLoad(leaving, -1)
      addLoad(joining, 1)
    }
    // The leaving node's load includes this replica, hence the 1.
    return { gain: costGiven(others)(leaving) - 1 - costGiven(others)(joining), apply }
  }
  // Each swap adds a zone to a group or lowers the sum of the squared loads, so the loop ends.
  for (;;) {
    const best = cheapest(
      changing.flatMap(({ members }) => members.map((_, at) => swapAt(members, at))),
      ({ gain }) => -gain,
    )
    if (best === undefined || best.gain <= 0) return
    best.apply()
  }
}

function spreadLeaders(groups: readonly Placement[], ids: readonly string[]): void {
  const ledBy = (id: string): readonly Placement[] => groups.filter(({ leader }) => leader === id)
  for (const group of groups) {
    if (!group.members.includes(group.leader))
      group.leader = cheapest(group.members, (id) => ledBy(id).length) as string
  }
  /**
   * Moves one leadership from `from` to a node that leads at most `most` groups, along a path of other leaders if
   * necessary.
   */
  const shiftLeader = (from: string, most: number, seen: Set<string>): boolean => {
    const transfers = ledBy(from).flatMap((group) =>
      group.members.filter((id) => ids.includes(id) && !seen.has(id)).map((id) => ({ group, id })),
    )
    for (const { id } of transfers) seen.add(id)
    const transfer =
      transfers.find(({ id }) => ledBy(id).length <= most) ?? transfers.find(({ id }) => shiftLeader(id, most, seen))
    if (transfer) transfer.group.leader = transfer.id
    return transfer !== undefined
  }
  // A shift improves the balance only if the receiver leads at least two groups fewer.
  for (let isChanging = true; isChanging;)
    isChanging = ids.some((id) => ledBy(id).length > 1 && shiftLeader(id, ledBy(id).length - 2, new Set([id])))
}
