/** Where the members of a chain or a star stand on the page, and the way of one write through them. Pure. */
import type { SeriesPoints } from '../../../../contract/history'
import type { Route } from '../../../../core/observation'

/** A disk sets the pace if it takes this many times as long as the next slowest, and at least this much longer. */
const PACE = { times: 3, longerMs: 2 } as const
const USUAL_WITHIN_MS = 60_000

export interface Seat {
  /** Values of `grid-area`, for the member and for the link that leads to it. */
  readonly member: string
  readonly link: string
  readonly pointsLeft: boolean
}

/** A chain runs from left to right, after a column for the writes. A star has its first member in the middle. */
export function seatOf(route: Route, at: number, count: number): Seat {
  if (route === 'line') return { member: `1 / ${2 * at + 2}`, link: `1 / ${2 * at + 1}`, pointsLeft: false }
  if (at === 0) return { member: `1 / 3 / span ${Math.max(1, Math.floor(count / 2))}`, link: '', pointsLeft: false }
  const [row, pointsLeft] = [Math.ceil(at / 2), at % 2 === 1 && at < count - 1]
  return { member: `${row} / ${pointsLeft ? 1 : 5}`, link: `${row} / ${pointsLeft ? 2 : 4}`, pointsLeft }
}

/**
 * The median over the last minute that has values, up to `atMs`, and when that minute ended; null if nothing was
 * measured by then.
 */
export function usualOf(
  series: SeriesPoints | undefined,
  atMs: number,
): { readonly value: number; readonly atMs: number } | null {
  const endMs = series?.atMs.findLast((each) => each <= atMs)
  if (series === undefined || endMs === undefined) return null
  const values = series.atMs
    .flatMap((each, i) => (each <= endMs && each > endMs - USUAL_WITHIN_MS ? (series.last[i] ?? []) : []))
    .sort((one, other) => one - other)
  return { value: values[values.length >> 1] ?? 0, atMs: endMs }
}

export interface Hop {
  readonly id: string
  readonly name: string
  /** Null if not measured. The round trip is that from its sender: 0 for the first member. */
  readonly flushMs: number | null
  readonly rttMs: number | null
}

export interface Leg extends Pick<Hop, 'id' | 'name'> {
  readonly sentAtMs: number
  readonly wayMs: number
  readonly flushMs: number
}

/**
 * In a chain each member begins when the one before it is done; in a star all begin at once. Empty if a part is not
 * measured.
 */
export function legsOf(route: Route, hops: readonly Hop[]): readonly Leg[] {
  const legs: Leg[] = []
  let sentAtMs = 0
  for (const { id, name, flushMs, rttMs } of hops) {
    if (flushMs === null || rttMs === null) return []
    legs.push({ id, name, sentAtMs, wayMs: rttMs / 2, flushMs })
    if (route === 'line') sentAtMs += rttMs / 2 + flushMs
  }
  return legs
}

/** The member whose disk every write waits for; null if none stands out. */
export function pacerOf(legs: readonly Leg[]): (Leg & { readonly othersMs: number }) | null {
  const [slowest, next] = legs.toSorted((one, other) => other.flushMs - one.flushMs)
  return slowest && next && slowest.flushMs >= Math.max(next.flushMs * PACE.times, next.flushMs + PACE.longerMs)
    ? { ...slowest, othersMs: next.flushMs }
    : null
}
