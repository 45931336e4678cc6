/**
 * A session's position in a sharded cluster, for read-your-writes: a vector with a log index for each group, and a
 * marker for each slot and group that the session wrote to.
 *
 * A replica that has reached the session's index and owns a slot has all of the session's writes to it in that group.
 * It may still lack writes made in another group, if it has not yet learned that the slot moved away, or moved away and
 * back. So a slot that the session wrote elsewhere is read at the level `strong`. This does not use the shard table, so
 * a stale table cannot break it.
 *
 * A lineage names a group's history between forced recoveries; positions are comparable only within one. A forced
 * recovery restarts a group from a survivor after quorum loss, and may lose writes.
 */
import type { ConsistencyRequirement, Position, Freshness } from '../../machine'
import { CONFIGURATION_GROUP } from '../procedure'

const LINEAGE = 'shards'
/** A vector entry `group <id> <lineage>` holds a log index. */
const GROUP = /^group (\d+) (.*)$/s
/** A vector entry `slot <slot> in <group>` is a marker. Only its presence matters. */
const MARKER = /^slot (\d+) in (\d+)$/

const vectorOf = (position: Position | null): ReadonlyMap<string, number> =>
  position !== null && 'vector' in position ? position.vector : new Map()
const markerOf = (slot: number, group: number): [string, number] => [`slot ${slot} in ${group}`, 1]

/**
 * Returns the position in each group. If a group appears with two lineages (histories), the first wins, so that the
 * group keeps rejecting the session.
 */
export function groupPositions(position: Position | null): ReadonlyMap<number, Position> {
  const positions = new Map<number, Position>()
  for (const [name, index] of vectorOf(position)) {
    const [, group, lineage] = GROUP.exec(name) ?? []
    if (lineage !== undefined && !positions.has(Number(group))) positions.set(Number(group), { lineage, index })
  }
  return positions
}

/** Returns the slots that the session wrote in other groups, which `group` must not serve at read-your-writes. */
export function writtenElsewhere(requirement: ConsistencyRequirement | undefined, group: number): ReadonlySet<number> {
  const slots = new Set<number>()
  if (requirement?.level !== 'read-your-writes') return slots
  for (const name of vectorOf(requirement.after).keys()) {
    const [, slot, home] = MARKER.exec(name) ?? []
    if (home !== undefined && Number(home) !== group) slots.add(Number(slot))
  }
  return slots
}

/**
 * Returns the consistency requirement for one group. `causal` becomes `strong`, because a position in one group implies
 * nothing about the others.
 */
export function requirementAt(
  { level, after }: ConsistencyRequirement,
  group: number,
  isStrong: boolean,
): ConsistencyRequirement {
  return { level: isStrong || level === 'causal' ? 'strong' : level, after: groupPositions(after).get(group) ?? null }
}

/** Combines the positions and staleness that groups reported. `written` is the slot that the request wrote. */
export function combinedFreshness(
  parts: readonly { readonly group: number; readonly freshness?: Freshness | undefined }[],
  written: number | null = null,
): Freshness | undefined {
  const vector = new Map<string, number>()
  let ageMs = 0
  for (const { group, freshness } of parts) {
    if (freshness === undefined || !('index' in freshness.position)) return undefined
    const name = `group ${group} ${freshness.position.lineage}`
    vector.set(name, Math.max(freshness.position.index, vector.get(name) ?? 0))
    if (written !== null) vector.set(...markerOf(written, group))
    ageMs = Math.max(ageMs, freshness.ageMs ?? Infinity)
  }
  return { position: { lineage: LINEAGE, vector }, ageMs: Number.isFinite(ageMs) ? ageMs : null }
}

/**
 * Returns the position after a transaction or a saga. Its writes are applied at indexes that the client never learns,
 * so its slots are read as strong.
 */
export const positionAfterWriting = (slots: readonly number[]): Position => ({
  lineage: LINEAGE,
  // The configuration group owns no slots, so these count as written elsewhere for every data group.
  vector: new Map(slots.map((slot) => markerOf(slot, CONFIGURATION_GROUP))),
})
