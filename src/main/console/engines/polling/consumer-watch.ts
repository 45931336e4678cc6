/** Tells a queue that has lost its consumers from one that never had any, or whose consumer comes and goes. Pure. */
import { listFirstNames } from '#core/base'
import type { EngineRuleCode, Reading } from '#core/observation'

const ABSENCE = { msMin: 60_000, timesUsual: 2 } as const
/** A batch leaves once the queue is empty. After a long stay, earlier absences no longer show what is usual. */
const STAY_MS = { afterEmpty: 15_000, long: 600_000 } as const

export interface QueueSample {
  readonly id: string
  readonly hasConsumers: boolean
  /** The messages that wait for a consumer. */
  readonly ready: number
  /**
   * Set if messages keep arriving, and the last consumer has left deliveries unacknowledged: about how long ago it
   * left. That is all the evidence that a console has if it was attached later.
   */
  readonly abandonedForMs?: number | undefined
}

interface Stay {
  readonly sinceMs: number
  emptyAtMs?: number
}

interface Absence {
  /** Undefined until the queue has been seen with a backlog. */
  backlog?: { readonly first: number; last: number; readonly sinceMs: number }
  /** It began before the first sample. */
  readonly isFromStart: boolean
  isLoss: boolean
}

class QueueWatch {
  #stay: Stay | undefined
  #absence: Absence | undefined
  #isResident = false
  #longestAbsenceMs = 0

  isLost(sample: QueueSample, atMs: number): boolean {
    if (!sample.hasConsumers) return this.#judgeAbsence(sample, atMs)
    if (this.#absence?.backlog) {
      this.#longestAbsenceMs = Math.max(this.#longestAbsenceMs, atMs - this.#absence.backlog.sinceMs)
      this.#stay = undefined
    }
    this.#absence = undefined
    const stay = (this.#stay ??= { sinceMs: atMs })
    if (sample.ready === 0) stay.emptyAtMs ??= atMs
    const isLong = atMs - stay.sinceMs >= STAY_MS.long
    if (isLong) this.#longestAbsenceMs = 0
    this.#isResident = isLong || atMs - (stay.emptyAtMs ?? atMs) >= STAY_MS.afterEmpty
    return false
  }

  #judgeAbsence({ ready, abandonedForMs }: QueueSample, atMs: number): boolean {
    // Somebody fetches its messages without subscribing, or has purged it.
    if (ready < (this.#absence?.backlog?.last ?? 0)) this.#absence = { isFromStart: false, isLoss: false }
    const absence = (this.#absence ??= { isFromStart: this.#stay === undefined, isLoss: false })
    if (ready === 0) return false
    const backlog = (absence.backlog ??= { first: ready, last: ready, sinceMs: atMs })
    backlog.last = ready
    const forMs = Math.max(atMs - backlog.sinceMs, absence.isFromStart ? (abandonedForMs ?? 0) : 0)
    const hasEvidence = abandonedForMs !== undefined || (this.#isResident && ready > backlog.first)
    return (absence.isLoss ||=
      hasEvidence && forMs >= Math.max(ABSENCE.msMin, ABSENCE.timesUsual * this.#longestAbsenceMs))
  }
}

export class ConsumerWatch {
  readonly #rule: EngineRuleCode
  #queues = new Map<string, QueueWatch>()

  constructor(rule: EngineRuleCode) {
    this.#rule = rule
  }

  /** Takes all queues that the member leads, and forgets any other. */
  readings(samples: readonly QueueSample[], atMs: number): Reading[] {
    this.#queues = new Map(samples.map(({ id }) => [id, this.#queues.get(id) ?? new QueueWatch()]))
    const lost = samples.filter((each) => this.#queues.get(each.id)?.isLost(each, atMs)).map(({ id }) => id)
    return lost.length === 0 ? [] : [{ rule: this.#rule, value: lost.length, detail: listFirstNames(lost) }]
  }
}
