/** Names the member from which a Galera cluster or a replication group can be formed again. Pure. */
import type { Reading } from '#core/observation'
import type { PollContext } from './server'

export interface Candidate<Position> {
  readonly name: string
  readonly isOutside: boolean
  readonly position: Position
}

/**
 * `members` are those that respond, and `seeds` is the number of configured members. One that is not seen may have
 * later transactions, or a group of its own. Returns null unless most members are known to be outside, and none inside.
 */
export function bootstrapReading<Position>(
  { engineId, known }: PollContext,
  members: readonly Candidate<Position>[],
  seeds: number,
  includes: (position: Position, other: Position) => boolean,
): Reading | null {
  const size = Math.max(known.length, seeds, 2)
  if (members.length <= size / 2 || !members.every(({ isOutside }) => isOutside)) return null
  const latest = members
    .toSorted((one, other) => one.name.localeCompare(other.name))
    .find(({ position }) => members.every((other) => includes(position, other.position)))
  return latest === undefined || members.length < size
    ? { rule: `${engineId}.no-group`, about: null }
    : { rule: `${engineId}.needs-bootstrap`, about: null, detail: latest.name }
}
