/**
 * Anomalies of one series. Each detector is a record test: it reports a statistic that leaves the range it has had, by
 * a margin. That assumes no distribution, since the nth of any exchangeable samples is a record with probability 1/n
 * (Rényi, 1962). The statistics are the sample itself, its running median (Tukey, 1977), and the sample among those of
 * the same hour on earlier days (seasonal subseries: Cleveland, 1993).
 */
import { DailyEnvelope, Envelope, type Range } from './envelope'
import type { Point } from './statistics'

export type AnomalyKind = 'spike' | 'level-shift' | 'broken-rhythm'

export interface Anomaly {
  readonly kind: AnomalyKind
  /** The time of the sample at which the detector knew. */
  readonly noticedAtMs: number
  /** When the deviation began. */
  readonly sinceMs: number
  /** The sample, or for a level shift the running median. */
  readonly value: number
  /** The range that `value` left. */
  readonly usual: Range
}

/** The samples of the running median. */
export const LEVEL_SAMPLES = 12
export const LEARNING_SAMPLES = 100
/** How far beyond its range a statistic must be, as a share of that range. */
const MARGINS: Readonly<Record<AnomalyKind, number>> = { spike: 0.05, 'level-shift': 0.5, 'broken-rhythm': 0.5 }
/** An hour that is nearly constant still gets this share of the whole series' range. */
const RHYTHM_FLOOR = 0.1
/** The least margin, in mean absolute differences of successive samples: noise alone sets small records. */
const NOISE_MARGIN = 0.75
/** A sample this many such differences from the centre is not noise. */
const OUTLIER_STEPS = 4
/** Fewer samples have not shown the tails of their noise, so a record is a spike only if it is far from the mean. */
const TAIL_SAMPLES = 500
/** After a finding, this many samples belong to the same episode. */
const EPISODE_SAMPLES = 120
/** Within an episode, only a deviation this much stronger is reported. */
const ESCALATION = 1.5
/** A pause of this many usual intervals is a gap, across which nothing is compared. */
const GAP_INTERVALS = 100

/** A deviation in units of its margin: more than 1 is an anomaly. */
type Candidate = Anomaly & { readonly strength: number }

/** Sees each sample once. Its findings depend only on the samples so far. */
export class AnomalyDetector {
  /** Changes up to this size are never reported. */
  private readonly changeMin: number
  private readonly samples = new Envelope()
  private readonly levels = new Envelope()
  private readonly steps = new Envelope()
  private readonly intervals = new Envelope()
  private readonly hours = new DailyEnvelope()
  private readonly recent: Point[] = []
  /** The values of `recent`, ascending. */
  private readonly sorted: number[] = []
  /** Running medians join `levels` late, so that a shift is compared with the time before it. */
  private readonly recentLevels: number[] = []
  private episode: { readonly start: number; readonly kind: AnomalyKind; strength: number } | null = null

  constructor(changeMin = 0) {
    this.changeMin = changeMin
  }

  add(point: Point): Anomaly | null {
    const { atMs, value } = point
    if (!Number.isFinite(value) || !Number.isFinite(atMs)) return null
    const previous = this.recent.at(-1)
    const intervalMs = atMs - (previous?.atMs ?? atMs)
    const isGap = this.intervals.count > 0 && intervalMs > GAP_INTERVALS * this.intervals.mean
    if (isGap) this.recent.length = this.sorted.length = 0
    this.hours.add(atMs, value)
    const level = this.slide(point)
    const isSettled = this.recent.length === LEVEL_SAMPLES
    const found = isSettled && this.samples.count >= LEARNING_SAMPLES ? this.report(this.test(point, level)) : null

    this.samples.add(value)
    if (previous !== undefined && !isGap) this.steps.add(Math.abs(value - previous.value))
    if (intervalMs > 0) this.intervals.add(intervalMs)
    this.recentLevels.push(level)
    if (this.recentLevels.length >= LEVEL_SAMPLES || !isSettled)
      for (const each of this.recentLevels.splice(0, isSettled ? 1 : Infinity))
        if (isSettled || this.samples.count > LEVEL_SAMPLES) this.levels.add(each)
    return found
  }

  /** Adds a sample to `recent`, and returns their median. */
  private slide(point: Point): number {
    const { recent, sorted } = this
    const oldest = recent.push(point) > LEVEL_SAMPLES ? recent.shift() : undefined
    // The free place moves to where the new value belongs.
    let at = oldest === undefined ? sorted.length : sorted.indexOf(oldest.value)
    for (; at > 0 && (sorted[at - 1] ?? 0) > point.value; at--) sorted[at] = sorted[at - 1] ?? 0
    for (; at + 1 < sorted.length && (sorted[at + 1] ?? 0) < point.value; at++) sorted[at] = sorted[at + 1] ?? 0
    sorted[at] = point.value
    return sorted[(sorted.length - 1) >> 1] ?? NaN
  }

  /** Returns the deviations of this sample, strongest first. */
  private test({ atMs, value }: Point, level: number): Candidate[] {
    const { samples, levels, hours } = this
    const found: Candidate[] = []
    const isFarFrom = (seen: number, centre: number): boolean =>
      Math.abs(seen - centre) > OUTLIER_STEPS * this.steps.mean
    const compare = (kind: AnomalyKind, seen: number, { low, high }: Range, scale: number): void => {
      const margin = Math.max(
        MARGINS[kind] * scale,
        isFarFrom(seen, level) ? 0 : NOISE_MARGIN * this.steps.mean,
        this.changeMin,
      )
      const excess = Math.max(seen - high, low - seen)
      if (excess <= margin) return
      const isShifted = (each: Point): boolean => Math.abs(each.value - seen) < excess / 2
      const sinceMs = (kind === 'level-shift' ? this.recent.find(isShifted)?.atMs : undefined) ?? atMs
      found.push({ kind, noticedAtMs: atMs, sinceMs, value: seen, usual: { low, high }, strength: excess / margin })
    }
    // Each side has its own scale, so that one tall spike does not hide every dip.
    const side = (seen: number, { low, high, mean }: Envelope): number => (seen > mean ? high - mean : mean - low)
    if (samples.count >= TAIL_SAMPLES || isFarFrom(value, samples.mean))
      compare('spike', value, samples, side(value, samples))
    compare('level-shift', level, levels, side(level, levels))
    // A series that grows is above its earlier days without having a rhythm.
    if (hours.usual !== null && value <= samples.high && value >= samples.low) {
      const scale = hours.usual.high - hours.usual.low + RHYTHM_FLOOR * (samples.high - samples.low)
      compare('broken-rhythm', value, hours.usual, scale)
    }
    return found.sort((one, other) => other.strength - one.strength)
  }

  /** Reports one finding per episode, unless it grows worse or turns out to be a level shift. */
  private report(candidates: readonly Candidate[]): Anomaly | null {
    const [strongest] = candidates
    if (strongest === undefined) return null
    const { episode } = this
    const age = this.samples.count - (episode?.start ?? -Infinity)
    let reported: Candidate | undefined = strongest
    if (episode !== null && age <= LEVEL_SAMPLES) {
      episode.strength = Math.max(episode.strength, strongest.strength)
      reported = episode.kind === 'spike' ? candidates.find(({ kind }) => kind === 'level-shift') : undefined
    } else if (episode !== null && age <= EPISODE_SAMPLES && strongest.strength <= ESCALATION * episode.strength)
      reported = undefined
    if (reported === undefined) return null
    const { strength: _strength, ...anomaly } = reported
    const strength = Math.max(strongest.strength, age <= LEVEL_SAMPLES ? (episode?.strength ?? 0) : 0)
    this.episode = { start: this.samples.count, kind: anomaly.kind, strength }
    return anomaly
  }
}

export function findAnomalies(points: Iterable<Point>): Anomaly[] {
  const detector = new AnomalyDetector()
  const found: Anomaly[] = []
  for (const point of points) {
    const anomaly = detector.add(point)
    if (anomaly !== null) found.push(anomaly)
  }
  return found
}
