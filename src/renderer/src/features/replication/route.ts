/** Lays out the members of a chain or a star, and traces one write through them. Pure. */
import type { SeriesPoints } from '#contract/history'
import type { ReplicationRoute } from '#core/observation'

/** A disk is the bottleneck if it takes `times` as long as the next slowest, and at least `longerMs` longer. */
const BOTTLENECK = { times: 3, longerMs: 2 } as const
const MEDIAN_WINDOW_MS = 60_000

export interface GridPlacement {
  /** `grid-area` values for the member and for its incoming link. */
  readonly member: string
  readonly link: string
  readonly pointsLeft: boolean
}

/**
 * Places a member in the grid. A chain runs from left to right, after a column for the writes. A star has its first
 * member in the middle.
 */
export function gridPlacementOf(route: ReplicationRoute, at: number, count: number): GridPlacement {
  if (route === 'line') return { member: `1 / ${2 * at + 2}`, link: `1 / ${2 * at + 1}`, pointsLeft: false }
  if (at === 0) return { member: `1 / 3 / span ${Math.max(1, Math.floor(count / 2))}`, link: '', pointsLeft: false }
  const [row, pointsLeft] = [Math.ceil(at / 2), at % 2 === 1 && at < count - 1]
  return { member: `${row} / ${pointsLeft ? 1 : 5}`, link: `${row} / ${pointsLeft ? 2 : 4}`, pointsLeft }
}

/**
 * Returns the median of the last minute with data up to `atMs`, and the end of that minute; null if nothing was
 * measured by then.
 */
export function recentMedianOf(
  series: SeriesPoints | undefined,
  atMs: number,
): { readonly value: number; readonly atMs: number } | null {
  const endMs = series?.atMs.findLast((each) => each <= atMs)
  if (series === undefined || endMs === undefined) return null
  const values = series.atMs
    .flatMap((each, i) => (each <= endMs && each > endMs - MEDIAN_WINDOW_MS ? (series.last[i] ?? []) : []))
    .sort((one, other) => one - other)
  return { value: values[values.length >> 1] ?? 0, atMs: endMs }
}

export interface Hop {
  readonly id: string
  readonly name: string
  /** Null if not measured. The RTT is measured from the member's sender, and is 0 for the first member. */
  readonly flushMs: number | null
  readonly rttMs: number | null
}

export interface WriteSegment extends Pick<Hop, 'id' | 'name'> {
  readonly sentAtMs: number
  readonly wayMs: number
  readonly flushMs: number
}

/**
 * Returns each member's part of a write: sequential in a chain, concurrent in a star. Empty if any part is not
 * measured.
 */
export function writeSegmentsOf(route: ReplicationRoute, hops: readonly Hop[]): readonly WriteSegment[] {
  const segments: WriteSegment[] = []
  let sentAtMs = 0
  for (const { id, name, flushMs, rttMs } of hops) {
    if (flushMs === null || rttMs === null) return []
    segments.push({ id, name, sentAtMs, wayMs: rttMs / 2, flushMs })
    if (route === 'line') sentAtMs += rttMs / 2 + flushMs
  }
  return segments
}

/** Returns the member whose disk limits every write; null if none stands out. */
export function bottleneckOf(segments: readonly WriteSegment[]): (WriteSegment & { readonly othersMs: number }) | null {
  const [slowest, next] = segments.toSorted((one, other) => other.flushMs - one.flushMs)
  return slowest &&
    next &&
    slowest.flushMs >= Math.max(next.flushMs * BOTTLENECK.times, next.flushMs + BOTTLENECK.longerMs)
    ? { ...slowest, othersMs: next.flushMs }
    : null
}
