/** Judges from a cluster's latest buckets whether writes keep being slow. */
import { ACTIVITY_LIMITS, areMost, type ActivitySample, type ClientWrites, type SlowWrites } from '../observation'
import { ageScaleOf, BUCKET_MS, type ActivityBucket } from './bucket'
import { extentOf, isBaseline, slownessIn, type Slowness } from './slowness'

/** A slowdown begins once each of this many buckets shows it, and ends once none does. */
const WINDOW_BUCKETS = 3
/** Writes that are slow from the first poll on have been so for an unknown time already. */
const FIRST_BUCKETS = 2
/** A slowdown without a known wait is then taken for the new norm. */
const OWN_SLOWDOWN_MS_MAX = 1_800_000
/** A write is worth quicker polls from this multiple of the usual age on. */
const OLD_FACTOR = 3

/** Returns the age that a write reaches in at least one bucket of five. */
function usualAgeIn(buckets: readonly ActivityBucket[]): number {
  const oldest = buckets
    .filter(({ takesWrites }) => takesWrites)
    .map(({ clients }) => clients.flatMap(({ caught = {} }) => Object.values(caught)))
    .map((caught) => Math.max(0, ...caught.map(({ ageMs }) => ageMs)))
  return oldest.sort((one, other) => other - one)[Math.floor(oldest.length / 5)] ?? 0
}

export class SlowWatch {
  /** By member. */
  #verdicts: Map<string, SlowWrites> = new Map()
  /** The buckets from before the slowdown, which stay the baseline for as long as it lasts. */
  #frozen: readonly ActivityBucket[] | undefined
  /** The buckets of a slowdown that has ended never become the baseline. */
  #slowMs = new Set<number>()

  #slowdowns: readonly Slowness[] = []
  readonly #storedBefore: (toMs: number) => readonly ActivityBucket[]

  #usualAgeMs = 0
  /** The members whose last poll caught an old write. */
  readonly #withOldWrite = new Set<string>()

  /** `storedBefore` returns the last buckets of an earlier console. */
  constructor(storedBefore: (toMs: number) => readonly ActivityBucket[] = () => []) {
    this.#storedBefore = storedBefore
  }

  /** Returns the client's work behind the member's verdict. */
  slownessOn(nodeId: string): Slowness | undefined {
    const { holdup } = this.#verdicts.get(nodeId) ?? {}
    return this.#slowdowns.find((each) => each.nodeId === nodeId && each.holdup === holdup)
  }

  /** Call it with each poll of a member that takes writes. */
  note(nodeId: string, sample: ActivitySample | undefined): void {
    const oldMs = Math.max(ACTIVITY_LIMITS.slowWriteMs, OLD_FACTOR * this.#usualAgeMs)
    if (sample?.clients?.some((each) => each.writes?.some(({ ageMs }) => ageScaleOf(each) * ageMs >= oldMs)))
      this.#withOldWrite.add(nodeId)
    else this.#withOldWrite.delete(nodeId)
  }

  forget(nodeId: string): void {
    this.#verdicts.delete(nodeId)
    this.#withOldWrite.delete(nodeId)
  }

  verdictOn(nodeId: string): Pick<ClientWrites, 'slow' | 'hasOldWrite'> | undefined {
    const slow = this.#verdicts.get(nodeId)
    if (slow) return { slow }
    return this.#withOldWrite.has(nodeId) ? { hasOldWrite: true } : undefined
  }

  /** Call it with the closed buckets, whenever one of a member that takes writes has closed. */
  judge(buckets: readonly ActivityBucket[]): void {
    const toMs = (buckets.at(-1)?.fromMs ?? 0) + BUCKET_MS
    const fromMs = toMs - WINDOW_BUCKETS * BUCKET_MS
    const period = buckets.filter((each) => each.fromMs >= fromMs)
    const isFirstLook = period.length === buckets.length && slownessIn(period, []).length > 0
    const before =
      this.#frozen ??
      (isFirstLook
        ? this.#storedBefore(period[0]?.fromMs ?? fromMs)
        : buckets.filter((each) => each.fromMs < fromMs && !this.#slowMs.has(each.fromMs)))
    const verdicts = new Map<string, SlowWrites>()
    const slowdowns = slownessIn(period, before).filter(({ isIsolated }) => !isIsolated)
    for (const { nodeId, holdup, latencyMs, usualMs, standbyIds, bucketsMs } of slowdowns) {
      const open = this.#verdicts.get(nodeId)
      const { sinceMs = bucketsMs[0] ?? fromMs } = open ?? {}
      const extent = extentOf(slowdowns.filter((each) => each.nodeId === nodeId && each.holdup === holdup))
      const lacksBaseline = holdup === 'own' && !isBaseline(before)
      // After an idle time, long writes are a job that has begun.
      const isUncompared = lacksBaseline && (open?.isUncompared ?? isFirstLook) && areMost(extent)
      const isLasting = open?.holdup === holdup || bucketsMs.length >= (isUncompared ? FIRST_BUCKETS : WINDOW_BUCKETS)
      const isNorm = (holdup === 'own' && toMs - sinceMs > OWN_SLOWDOWN_MS_MAX) || (lacksBaseline && !isUncompared)
      if (isNorm) this.#slowMs.clear()
      if (verdicts.has(nodeId) || !isLasting || isNorm || latencyMs < ACTIVITY_LIMITS.slowWriteMs) continue
      verdicts.set(nodeId, {
        holdup,
        sinceMs,
        latencyMs,
        ...extent,
        ...(isUncompared && { isUncompared }),
        ...(usualMs && { usualMs }),
        ...(standbyIds && { standbyIds }),
      })
    }
    this.#verdicts = verdicts
    this.#slowdowns = slowdowns
    this.#usualAgeMs = usualAgeIn(before)
    this.#frozen = verdicts.size > 0 ? before : undefined
    if (verdicts.size === 0) return
    const kept = buckets.filter((each) => each.fromMs >= fromMs || this.#slowMs.has(each.fromMs))
    this.#slowMs = new Set(kept.map((each) => each.fromMs))
  }
}
