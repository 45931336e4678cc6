/** Turns the outcomes of one entry point's probes into its report. Pure. */
import { isEntryFault, type EntryOutcome, type EntryReport } from '#core/observation'

/** A fault that comes back within this time only hits some connections, and then counts for as long. */
export const RELAPSE_MS = 10_000
/** A fault that no probe has escaped for this long hits all connections, whatever came before it. */
const UNBROKEN_MS = 2 * RELAPSE_MS
/** Each change of a report is recorded, so a latency is replaced only if it differs by both. */
const LATENCY_STEP = { ms: 5, factor: 2 } as const

function steadyLatency(before: number | undefined, latencyMs: number): number {
  const [low, high] = [Math.min(before ?? 0, latencyMs), Math.max(before ?? Infinity, latencyMs)]
  return high - low > LATENCY_STEP.ms && high > LATENCY_STEP.factor * low ? latencyMs : (before ?? latencyMs)
}

export interface ProbeOutcome extends EntryOutcome {
  /** The result is unknown because of the console's own side, and not by any word of the entry point. */
  readonly isUnanswered?: true
}

/** True if it does not show that a fault is over. The probe has a pool of its own, so it meets no other's queue. */
const isInconclusive = ({ result, arePoolsRead, isUnanswered }: ProbeOutcome, before: EntryReport): boolean =>
  isUnanswered ? isEntryFault(before.result) : result === 'right' && !!before.queue && !arePoolsRead

export class EntryRecord {
  report: EntryReport
  faultAtMs = -Infinity
  #rightAtMs: number | undefined
  /** When the latest series of right probes began. */
  #rightSinceMs: number | undefined
  /** When a recent fault last came back after a right probe. */
  #relapsedAtMs = -Infinity
  /** When the latest series of inconclusive probes began. A fault outlasts it for a while. */
  #doubtSinceMs: number | undefined

  /** `rightAtMs`: when an earlier console last saw it work. */
  constructor({ name, address, to }: Pick<EntryReport, 'name' | 'address' | 'to'>, atMs: number, rightAtMs?: number) {
    this.#rightAtMs = rightAtMs
    this.report = { name, address, to, result: 'unchecked', sinceMs: atMs, ...(rightAtMs && { rightAtMs }) }
  }

  /** `atMs` is when the probe began, or when its queue did. */
  add(probed: ProbeOutcome, atMs: number): void {
    this.#doubtSinceMs = isInconclusive(probed, this.report) ? (this.#doubtSinceMs ?? atMs) : undefined
    if (atMs - (this.#doubtSinceMs ?? -Infinity) < RELAPSE_MS) return
    const { isUnanswered: _isUnanswered, ...outcome } = probed
    const { name, address, to, ...before } = this.report
    const [isRight, isFault] = [outcome.result === 'right', isEntryFault(outcome.result)]
    const isRecent = atMs - this.faultAtMs < RELAPSE_MS
    if (isRecent && isFault && this.#rightSinceMs !== undefined) this.#relapsedAtMs = atMs
    this.#rightSinceMs = isRight ? (this.#rightSinceMs ?? atMs) : undefined
    if (isFault) this.faultAtMs = atMs
    if (isRight && isRecent && atMs - this.#relapsedAtMs < UNBROKEN_MS) return
    if (isRight) this.#rightAtMs = atMs
    const continues = isFault ? isEntryFault(before.result) : outcome.result === before.result
    this.report = {
      name,
      address,
      to,
      ...outcome,
      ...(outcome.latencyMs && { latencyMs: steadyLatency(before.latencyMs, outcome.latencyMs) }),
      sinceMs: continues ? before.sinceMs : (this.#rightSinceMs ?? atMs),
      ...(!isRight && this.#rightAtMs !== undefined && { rightAtMs: this.#rightAtMs }),
    }
  }
}
