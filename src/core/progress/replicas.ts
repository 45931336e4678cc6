/** Judges whether a replica, or the delivery to consumers, moves while it has work. */
import type { ProgressFinding, ReplicaFacts, StepFacts } from '../observation'
import { findingOf, PATIENCE_MS, type Sample } from './sample'

/** A patience is a whole number of polls, so one that comes this early would otherwise cost a further poll. */
const JITTER_MS = 100

export class StepWatch {
  readonly #kind: 'received' | 'applied' | 'delivered'
  #still: { readonly mark: string; readonly sinceMs: number } | null = null
  #lastMark: string | undefined
  #firstAtMs: number | undefined

  constructor(kind: 'received' | 'applied' | 'delivered') {
    this.#kind = kind
  }

  /** `goal` is the position of the step before it. */
  judge(step: StepFacts | undefined, goal: bigint | undefined, sample: Sample): ProgressFinding | null {
    const { atMs, restMs, askAgain, suspect } = sample
    if (step === undefined || (step.isBehind ?? goal) === undefined) return null
    const { position, activity, stillForMs = 0, reason, isBehind = position < (goal ?? position) } = step
    const mark = `${position} ${activity ?? ''}`
    this.#firstAtMs ??= atMs
    // The goal may be of the previous round, so that the last sample could not tell that it was behind.
    const sinceMs = step.isBehind === undefined && mark === this.#lastMark ? atMs - restMs : atMs
    this.#lastMark = mark
    this.#still = !isBehind ? null : this.#still?.mark === mark ? this.#still : { mark, sinceMs }
    if (this.#still === null) return null
    const [seenMs, patienceMs] = [atMs - this.#still.sinceMs, reason?.afterMs ?? PATIENCE_MS.member]
    // Under load, one sample always finds work in flight.
    if (seenMs > 0) suspect()
    // The engine's age counts only for the time before the first sample: since then, any movement was seen.
    const isFromStart = this.#still.sinceMs === this.#firstAtMs
    const forMs = Math.max(seenMs, isFromStart ? stillForMs : 0)
    if (forMs >= patienceMs - JITTER_MS && seenMs >= PATIENCE_MS.confirmation)
      return findingOf(this.#kind, atMs - forMs, reason)
    if (isFromStart && patienceMs - forMs <= PATIENCE_MS.firstLook - seenMs) askAgain()
    return null
  }
}

/** A second copy may follow a failover; a third is a loop. */
export const COPY_ATTEMPTS_MIN = 3
/** Attempts belong together if less than this lies between them. */
const COPY_GAP_MS = 30_000

export class ReplicaWatch {
  readonly #received = new StepWatch('received')
  readonly #applied = new StepWatch('applied')
  #copies: (ReplicaFacts['copy'] & { count: number; sinceMs: number; seenAtMs: number }) | null = null

  judge({ received, applied, copy }: ReplicaFacts, logEnd: bigint | undefined, sample: Sample): ProgressFinding | null {
    const looping = this.#loop(copy, sample.atMs)
    // A copy holds the positions still, however well it goes.
    const during = (step: StepFacts | undefined): StepFacts | undefined =>
      step && copy && step.isBehind === undefined ? { ...step, isBehind: false } : step
    const notStoring = this.#received.judge(during(received), logEnd, sample)
    const notApplying = this.#applied.judge(during(applied), received?.position ?? logEnd, sample)
    return looping ?? notStoring ?? notApplying
  }

  #loop(copy: ReplicaFacts['copy'], atMs: number): ProgressFinding | null {
    if (copy !== undefined) {
      const { attempt, count = 0, sinceMs = atMs } = this.#copies ?? {}
      this.#copies = { ...copy, count: count + Number(attempt !== copy.attempt), sinceMs, seenAtMs: atMs }
    }
    if (this.#copies === null || atMs - this.#copies.seenAtMs > COPY_GAP_MS) return (this.#copies = null)
    const { count, sinceMs, seenAtMs, reason } = this.#copies
    return count >= COPY_ATTEMPTS_MIN || (count > 1 && seenAtMs - sinceMs >= PATIENCE_MS.member)
      ? findingOf('copy', sinceMs, reason, count)
      : null
  }
}
