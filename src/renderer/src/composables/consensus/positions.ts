/** Part of the logs that the position bars show. Positions are comparable only within one unit and lineage. */
import { isUnknown, type Measured, type Position } from '#core/observation'
import type { LogPositions } from '#core/observe/types'

export type Scope = 'tail' | 'whole'

export interface PositionBar {
  readonly nodeId: string
  readonly name: string
  /** Fractions of the scale, from 0 to 1; null if the member does not report the position or is on another lineage. */
  readonly first: number | null
  readonly applied: number | null
  readonly committed: number | null
  readonly persisted: number | null
  readonly last: number | null
  /** Number of entries in the leader's log that this log lacks; null if unknown. */
  readonly missing: bigint | null
  readonly foreignLineage: boolean
  readonly positions: LogPositions
}

export interface PositionScale extends Omit<Position, 'value'> {
  readonly from: bigint
  readonly to: bigint
  readonly bars: readonly PositionBar[]
}

const FIELDS = ['firstAvailable', 'applied', 'committed', 'persisted', 'last'] as const
/** Minimum length of the tail, so that a difference of one entry is visible while one of a million still fits. */
const TAIL_ENTRIES_MIN = 20n
const SHARE_PARTS = 100_000n

const known = (value: Measured<Position>): Position | null => (isUnknown(value) ? null : value)

/** Returns the last known position of a log. */
export const logEndOf = ({ last, committed, applied }: LogPositions): Measured<Position> =>
  known(last) ?? known(committed) ?? known(applied) ?? last

/** Members are polled at different times, so one may seem ahead of its leader. Nobody lags behind that. */
export function positionScale(
  positions: readonly LogPositions[],
  scope: Scope,
  leaderId: string | null = null,
): PositionScale | null {
  const base = majorityLineage(positions)
  if (!base) return null
  const comparableValue = (value: Measured<Position>): bigint | null => {
    const position = known(value)
    return position && position.unit === base.unit && position.lineage === base.lineage ? position.value : null
  }
  const all = positions
    .flatMap((one) => FIELDS.map((field) => comparableValue(one[field])))
    .filter((value) => value !== null)
  const tails = positions
    .flatMap((one) => [comparableValue(one.applied), comparableValue(one.committed), comparableValue(one.last)])
    .filter((value) => value !== null)
  // An empty log's first position is past its end, so first positions do not count towards the end of the scale.
  const to = positions
    .flatMap((one) => [comparableValue(one.persisted), ...tails])
    .reduce<bigint>((a, b) => (b === null || a > b ? a : b), 0n)
  const leader = positions.find(({ nodeId }) => nodeId === leaderId)
  const end = (leader && comparableValue(logEndOf(leader))) ?? to
  const lowest = (scope === 'whole' ? all : tails).reduce((a, b) => (a < b ? a : b), to)
  const pad = scope === 'whole' ? 0n : bigMax((to - lowest) / 3n, TAIL_ENTRIES_MIN - (to - lowest))
  const from = bigMax(0n, lowest - bigMax(0n, pad))
  const span = bigMax(1n, to - from)
  // A bar starts just before the log's first entry.
  const beforeFirst = (value: bigint | null): bigint | null =>
    value === null || base.unit === 'bytes' ? value : bigMax(0n, value - 1n)
  const share = (value: bigint | null): number | null => {
    if (value === null) return null
    const parts = ((value - from) * SHARE_PARTS) / span
    return Number(parts < 0n ? 0n : parts > SHARE_PARTS ? SHARE_PARTS : parts) / Number(SHARE_PARTS)
  }
  return {
    unit: base.unit,
    lineage: base.lineage,
    ...(base.notation && { notation: base.notation }),
    from,
    to,
    bars: positions.map((one) => {
      const last = comparableValue(logEndOf(one))
      return {
        nodeId: one.nodeId,
        name: one.name,
        first: share(beforeFirst(comparableValue(one.firstAvailable))),
        applied: share(comparableValue(one.applied)),
        committed: share(comparableValue(one.committed)),
        persisted: share(comparableValue(one.persisted)),
        last: share(last),
        missing: last === null ? null : bigMax(0n, end - last),
        positions: one,
        foreignLineage: FIELDS.some((field) => known(one[field]) !== null && comparableValue(one[field]) === null),
      }
    }),
  }
}

function majorityLineage(positions: readonly LogPositions[]): Position | null {
  const counts = new Map<string, Position & { members: number }>()
  for (const one of positions) {
    const position = known(logEndOf(one))
    if (!position) continue
    const key = `${position.unit}\n${position.lineage}`
    const entry = counts.get(key) ?? { ...position, members: 0 }
    entry.members += 1
    counts.set(key, entry)
  }
  return [...counts.values()].sort((a, b) => b.members - a.members)[0] ?? null
}

const bigMax = (a: bigint, b: bigint): bigint => (a > b ? a : b)
