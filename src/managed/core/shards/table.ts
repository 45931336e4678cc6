/**
 * The shard table, which assigns slots and members to groups: lookups, and the construction of the initial table.
 *
 * Keys hash to slots. A group's `founders` are its initial members, `members` its current ones, and `wanted` those that
 * it should have. A plan is an operator's latest change, with its slot moves. A leaving group is being removed.
 */
import { fail, ok, t, utf8Encode, type Result } from '#core/base'
import type { Move, ShardEntry, ShardTable } from '#core/observation'
import { checkNodes, placeGroups, type ShardNode } from './placement'
import { boundOf, isUnfinished, murmur3, rangesOf, SLOTS, slotsIn } from '#core/observation/slots'

export const GROUPS_MAX = 32
const POINTS_PER_GROUP = 16

export const groupOf = (table: ShardTable, id: number): ShardEntry | undefined =>
  table.groups.find((group) => group.id === id)

/** Returns the nodes that run the group: its members, and those that are to join it. */
export const membersOf = ({ wanted, members }: ShardEntry): readonly string[] => [...new Set([...wanted, ...members])]

export const isPlanRunning = ({
  moves,
  groups,
}: {
  readonly moves: readonly Move[]
  readonly groups: readonly Pick<ShardEntry, 'isLeaving'>[]
}): boolean => moves.some(isUnfinished) || groups.some((group) => group.isLeaving)

/** Returns true if the latest plan removes a group that is still there. */
export const isRemovalOpen = ({ plan, groups }: ShardTable): boolean => groups.some(({ id }) => id === plan.removed)

const ownersByTable = new WeakMap<ShardTable, readonly number[]>()

export function ownerOf(table: ShardTable, slot: number): number {
  let owners = ownersByTable.get(table)
  if (owners === undefined) {
    const found = new Array<number>(SLOTS).fill(0)
    for (const { id, slots } of table.groups) for (const each of slotsIn(slots)) found[each] = id
    ownersByTable.set(table, (owners = found))
  }
  return owners[slot] ?? 0
}

/**
 * Returns the slots of the groups 1, 2, ... by consistent hashing with bounded loads (Mirrokni, Thorup and
 * Zadimoghaddam 2016).
 */
export function assignByRing(groupCount: number): readonly (readonly number[])[] {
  const capacity = boundOf(groupCount)
  const groups = Array.from({ length: groupCount }, (): number[] => [])
  const points = groups
    .flatMap((slots, at) =>
      Array.from({ length: POINTS_PER_GROUP }, (_, point) => ({
        slots,
        position: murmur3(utf8Encode(`${at + 1}/${point}`)) % SLOTS,
      })),
    )
    .sort((one, other) => one.position - other.position)
  for (let slot = 0; slot < SLOTS; slot++) {
    const open = points.filter(({ slots }) => slots.length < capacity)
    const next = open.find(({ position }) => position >= slot) ?? open[0]
    next?.slots.push(slot)
  }
  return groups
}

/** Returns a group without members. `placeNewGroups` assigns them. */
export const newGroup = (id: number, slots: readonly number[]): ShardEntry => ({
  id,
  slots: rangesOf(slots),
  version: 1,
  founders: [],
  members: [],
  wanted: [],
  preferredLeader: '',
  isLeaving: false,
})

/** Places the groups that have no members yet. The others keep their members. */
export function placeNewGroups(groups: readonly ShardEntry[], nodes: readonly ShardNode[]): readonly ShardEntry[] {
  const isNew = (group: ShardEntry): boolean => group.founders.length === 0
  return placeGroups(groups, nodes, isNew).map((group) =>
    isNew(group) ? { ...group, founders: group.wanted, members: group.wanted } : group,
  )
}

export function firstTable(
  groupCount: number,
  nodes: readonly ShardNode[],
  commit: ShardTable['commit'] = 'two-phase',
): Result<ShardTable, 'bad-group-count' | 'bad-nodes'> {
  if (!Number.isInteger(groupCount) || groupCount < 1 || groupCount > GROUPS_MAX) {
    return fail('bad-group-count', t`A cluster cannot have ${groupCount} shards.`, t`Choose 1 to ${GROUPS_MAX} shards.`)
  }
  const checked = checkNodes(nodes)
  if (!checked.ok) return checked
  const groups = placeNewGroups(
    assignByRing(groupCount).map((slots, at) => newGroup(at + 1, slots)),
    nodes,
  )
  return ok({
    version: 1,
    commit,
    nextGroupId: groupCount + 1,
    nextMoveId: 1,
    groups,
    plan: { id: 0, kind: 'create', added: null, removed: null },
    moves: [],
  })
}
