/** Turns the outcomes of one entry point's probes into its report. Pure. */
import { isEntryFault, type EntryOutcome, type EntryReport } from '#core/observation'

/** A fault that comes back within this time only hits some connections, and then counts for as long. */
export const RELAPSE_MS = 10_000
/** Each change of a report is recorded, so a latency is replaced only if it differs by both. */
const LATENCY_STEP = { ms: 5, factor: 2 } as const

function steadyLatency(before: number | undefined, latencyMs: number): number {
  const [low, high] = [Math.min(before ?? 0, latencyMs), Math.max(before ?? Infinity, latencyMs)]
  return high - low > LATENCY_STEP.ms && high > LATENCY_STEP.factor * low ? latencyMs : (before ?? latencyMs)
}

export class EntryRecord {
  report: EntryReport
  faultAtMs = -Infinity
  #rightAtMs: number | undefined
  /** When the latest series of right probes began. */
  #rightSinceMs: number | undefined
  #hasRelapsed = false

  /** `rightAtMs`: when an earlier console last saw it work. */
  constructor({ name, address, to }: Pick<EntryReport, 'name' | 'address' | 'to'>, atMs: number, rightAtMs?: number) {
    this.#rightAtMs = rightAtMs
    this.report = { name, address, to, result: 'unchecked', sinceMs: atMs, ...(rightAtMs && { rightAtMs }) }
  }

  /** `atMs` is when the probe began, or when its queue did. */
  add(outcome: EntryOutcome, atMs: number): void {
    const { name, address, to, ...before } = this.report
    const [isRight, isFault] = [outcome.result === 'right', isEntryFault(outcome.result)]
    const isRecent = atMs - this.faultAtMs < RELAPSE_MS
    this.#hasRelapsed = isRecent && (this.#hasRelapsed || (isFault && this.#rightSinceMs !== undefined))
    this.#rightSinceMs = isRight ? (this.#rightSinceMs ?? atMs) : undefined
    if (isFault) this.faultAtMs = atMs
    if (isRight && this.#hasRelapsed) return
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
