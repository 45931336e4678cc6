/**
 * What can be said of writes without a login. Only the WAL position is current. A cached counter proves neither a
 * commit nor a stall, so these signs lead at most to "unknown". Pure.
 */
import type { WaitingWrites } from '#core/observation'
import type { MetricsSample } from './instance-metrics'

const LIMITS = {
  /** An idle server writes a record now and then. WAL that grows for this long is the work of clients. */
  busyMs: 2_000,
  /** A shorter standstill does not interrupt that. */
  gapMs: 1_500,
  /** After a standstill of this length, their writes are in doubt. */
  stillMs: 4_000,
  /** That ends after this long, if no metrics come to decide it. */
  undecidedMs: 90_000,
  /** A lock wait in one sample is more than chance if a statement has been active for this long. */
  activeMs: 10_000,
} as const

export class WriteSigns {
  #position: bigint | undefined
  #growth: { readonly sinceMs: number; readonly atMs: number; readonly count: number } | null = null
  #busyAtMs = -Infinity
  /** Metrics have shown since then that clients are merely idle. */
  #isIdle = true
  /** Some clients end each read with a rollback. */
  #areRollbacksUsual = false
  #sample: MetricsSample | undefined
  #previous: MetricsSample | undefined

  get sample(): MetricsSample | undefined {
    return this.#sample
  }

  /** True if clients have not been seen to write since the last sample was taken. */
  get isQuiet(): boolean {
    return (this.#sample?.atMs ?? -Infinity) > this.#busyAtMs + LIMITS.gapMs
  }

  onSample(sample: MetricsSample | undefined): void {
    if (sample?.stamp !== undefined && sample.stamp === this.#sample?.stamp) return
    // A failed scrape refutes no obstacle.
    if (!sample && this.isQuiet && (!this.#isIdle || this.waiting.length > 0 || this.#sample?.isReadOnly)) return
    ;[this.#previous, this.#sample] = [this.#sample, sample]
    const hasRollbacks = (sample?.rollbacks ?? 0) > (this.#previous?.rollbacks ?? Infinity)
    if (!this.isQuiet) this.#areRollbacksUsual = hasRollbacks
    else if (sample?.hasWaiters === false && (!hasRollbacks || this.#areRollbacksUsual)) this.#isIdle = true
  }

  onPosition(position: bigint, nowMs: number): void {
    const { sinceMs = nowMs, atMs = nowMs, count = 0 } = this.#growth ?? {}
    if (position > (this.#position ?? position)) {
      this.#growth = { sinceMs, atMs: nowMs, count: count + 1 }
      if (count >= 2 && nowMs - sinceMs >= LIMITS.busyMs) [this.#busyAtMs, this.#isIdle] = [nowMs, false]
    } else if (nowMs - atMs >= LIMITS.gapMs) this.#growth = null
    this.#position = position
  }

  /** True if clients have stopped writing, and no metrics show yet that they are merely idle. */
  isInDoubt(nowMs: number): boolean {
    const stillMs = nowMs - this.#busyAtMs
    if (this.#isIdle || stillMs < LIMITS.stillMs) return false
    return (this.isQuiet && this.#sample?.hasWaiters !== undefined) || stillMs < LIMITS.undecidedMs
  }

  /** The waiters may be readers. */
  get waiting(): WaitingWrites[] {
    const [sample, previous] = [this.#sample, this.#previous]
    if (!sample?.hasWaiters || !this.isQuiet) return []
    const isLasting =
      previous?.hasWaiters === true || sample.activeMs >= LIMITS.activeMs || this.#busyAtMs > (previous?.atMs ?? 0)
    return isLasting
      ? [{ on: 'commit', isUncertain: true, reason: { rule: 'postgres.cnpg-lock-waits', afterMs: 0 } }]
      : []
  }
}
