/**
 * The position of a session in a sharded cluster: a vector with an index for each group, and a mark for each slot and
 * group in which the session wrote.
 *
 * A replica that has reached the session's index and owns a slot holds all that the session wrote to it in that group.
 * It may still lack what the session wrote in another group: it may not have heard yet that the slot left, or that it
 * left and came back. So a slot that the session wrote elsewhere is read as strong. This needs no table, so an old
 * table cannot mislead it.
 */
import type { Demand, Position, Standing } from '../../machine'
import { CONFIGURATION_GROUP } from '../procedure'

const LINEAGE = 'shards'
const GROUP = /^group (\d+) (.*)$/s
const MARK = /^slot (\d+) in (\d+)$/

const namesOf = (position: Position | null): ReadonlyMap<string, number> =>
  position !== null && 'vector' in position ? position.vector : new Map()
const markOf = (slot: number, group: number): [string, number] => [`slot ${slot} in ${group}`, 1]

/**
 * Returns the position in each group. Of two lineages it keeps the first, so that the group goes on refusing the
 * session.
 */
export function groupPositions(position: Position | null): ReadonlyMap<number, Position> {
  const positions = new Map<number, Position>()
  for (const [name, index] of namesOf(position)) {
    const [, group, lineage] = GROUP.exec(name) ?? []
    if (lineage !== undefined && !positions.has(Number(group))) positions.set(Number(group), { lineage, index })
  }
  return positions
}

/** Returns the slots that `group` must not answer for at the level of `demand`. */
export function writtenElsewhere(demand: Demand | undefined, group: number): ReadonlySet<number> {
  const slots = new Set<number>()
  if (demand?.level !== 'read-your-writes') return slots
  for (const name of namesOf(demand.after).keys()) {
    const [, slot, home] = MARK.exec(name) ?? []
    if (home !== undefined && Number(home) !== group) slots.add(Number(slot))
  }
  return slots
}

/**
 * Returns what to demand of one group. `causal` becomes `strong`: a position in one group says nothing about the
 * others.
 */
export function demandAt({ level, after }: Demand, group: number, isStrong: boolean): Demand {
  return { level: isStrong || level === 'causal' ? 'strong' : level, after: groupPositions(after).get(group) ?? null }
}

/** Joins what groups said of their states. `written`: the slot that the request wrote. */
export function standingOf(
  parts: readonly { readonly group: number; readonly standing?: Standing | undefined }[],
  written: number | null = null,
): Standing | undefined {
  const vector = new Map<string, number>()
  let ageMs = 0
  for (const { group, standing } of parts) {
    if (standing === undefined || !('index' in standing.position)) return undefined
    const name = `group ${group} ${standing.position.lineage}`
    vector.set(name, Math.max(standing.position.index, vector.get(name) ?? 0))
    if (written !== null) vector.set(...markOf(written, group))
    ageMs = Math.max(ageMs, standing.ageMs ?? Infinity)
  }
  return { position: { lineage: LINEAGE, vector }, ageMs: Number.isFinite(ageMs) ? ageMs : null }
}

/**
 * Returns the position after a transaction or a saga. Its writes are applied at indexes that the client never learns,
 * so its slots are read as strong.
 */
export const positionAfterWriting = (slots: readonly number[]): Position => ({
  lineage: LINEAGE,
  vector: new Map(slots.map((slot) => markOf(slot, CONFIGURATION_GROUP))),
})
