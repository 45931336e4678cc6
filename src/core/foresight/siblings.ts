/**
 * A member unlike its siblings, by peer comparison (Kasick and others, 2010): members that do the same work are
 * compared at the same time, so load, which moves all of them, cancels out. The reference is the siblings' median,
 * which assumes that only a minority deviates. A deviation must persist, as counted by a cumulative sum (Page, 1954).
 */
import type { Range } from './envelope'

export interface Outlier {
  readonly kind: 'unlike-siblings'
  readonly nodeId: string
  readonly noticedAtMs: number
  readonly sinceMs: number
  readonly value: number
  /** The range of the siblings that do not deviate themselves. */
  readonly usual: Range
}

/**
 * How many times the siblings' median a value must be. A reported member is reported again at this multiple of itself.
 */
const FACTOR = 3
/** A single sibling cannot tell which of the two deviates. */
const SIBLINGS_MIN = 2
/** The sum rises by one with each deviating sample, and falls by one with any other. */
const SUM = { reported: 3, max: 6 } as const

interface Episode {
  readonly sinceMs: number
  sum: number
  reportedValue: number | null
}

/** Watches one metric for which high values are bad. It keeps three numbers for each member that deviates. */
export class SiblingDetector {
  /** Differences up to this size are never reported. */
  private readonly changeMin: number
  private readonly episodes = new Map<string, Episode>()

  constructor(changeMin = 0) {
    this.changeMin = changeMin
  }

  /** Each of `groups` holds the values of comparable members at `atMs`, by member id. */
  add(atMs: number, groups: Iterable<ReadonlyMap<string, number>>): Outlier[] {
    const found: Outlier[] = []
    const deviating = new Set<string>()
    for (const group of groups) {
      if (group.size <= SIBLINGS_MIN) continue
      const sorted = [...group.values()].sort((one, other) => one - other)
      // For a value above it, this is the upper median of the others.
      const reference = sorted[(sorted.length - 1) >> 1] ?? NaN
      const limit = Math.max(FACTOR * reference, reference + this.changeMin)
      for (const [nodeId, value] of group) {
        const episode = this.episodes.get(nodeId) ?? { sinceMs: atMs, sum: 0, reportedValue: null }
        // A member near the limit must not end its episode and begin the next.
        if (!(value > (episode.reportedValue === null ? limit : (reference + limit) / 2))) continue
        deviating.add(nodeId)
        this.episodes.set(nodeId, episode)
        episode.sum = Math.min(SUM.max, episode.sum + 1)
        if (episode.sum < SUM.reported || value <= FACTOR * (episode.reportedValue ?? 0)) continue
        const sinceMs = episode.reportedValue === null ? episode.sinceMs : atMs
        const usual = { low: sorted[0] ?? NaN, high: sorted.findLast((each) => each <= limit && each < value) ?? NaN }
        episode.reportedValue = value
        found.push({ kind: 'unlike-siblings', nodeId, noticedAtMs: atMs, sinceMs, value, usual })
      }
    }
    for (const [nodeId, episode] of this.episodes)
      if (!deviating.has(nodeId) && --episode.sum === 0) this.episodes.delete(nodeId)
    return found
  }

  /** Forgets deviations that have not been reported, so that none is counted across a gap. */
  interrupt(): void {
    for (const [nodeId, { reportedValue }] of this.episodes) if (reportedValue === null) this.episodes.delete(nodeId)
  }
}
