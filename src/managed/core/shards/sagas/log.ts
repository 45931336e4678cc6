/**
 * The replicated log of the sagas that a group coordinates.
 *
 * Each step has a transaction (`do`) and a compensation (`undo`). `done` counts the steps in effect: it rises until a
 * step fails, and then falls as they are compensated. Sagas get consecutive serials.
 */
import { REPORTED_TRANSACTION_LIMITS } from '#core/observation'
import type { Transaction } from '../../statemachine'
import { checked, fields, NUMBER, orNull, TEXT } from '../transactions/codec'
import type { LedgerLimits } from '../transactions/limits'
import { HighWaterMark, Records } from '../transactions/records'
import { FAILURE, SAGA, SUMMARY, type LedgerReply, type SagaSummary, type StepFailure } from '../transactions/requests'
import { SAGA_STEPS_MAX, slotOfStep, type Saga } from './saga'

export interface RunningSaga extends Pick<SagaSummary, 'done' | 'failure'> {
  readonly serial: number
  readonly saga: Saga
  /** The current attempt of a `do` or `undo`, whose result is not logged yet. Null between attempts. */
  readonly attempt: { readonly id: string; readonly group: number } | null
}

/** Returns the next `do` or `undo`, or null if the saga has ended. */
export function nextTransaction({ saga: { steps }, done, failure }: RunningSaga): Transaction | null {
  return (failure === null ? steps[done]?.do : steps[done - 1]?.undo) ?? null
}

/** Truncates a key without splitting a surrogate pair. */
export const truncateKey = (key: string, charactersMax: number): string =>
  key.slice(0, charactersMax).replace(/[\ud800-\udbff]$/, '')

/** Limits the number and length of keys for an observation. */
export const reportedKeys = (keys: readonly string[]): string[] =>
  keys
    .slice(0, REPORTED_TRANSACTION_LIMITS.keysMax)
    .map((key) => truncateKey(key, REPORTED_TRANSACTION_LIMITS.keyCharactersMax))

/** The more steps a saga has, the fewer keys it names of each, so that observations stay small. */
export function summaryOf(id: string, { saga: { steps }, done, failure }: RunningSaga): SagaSummary {
  const keysMax = Math.floor(SAGA_STEPS_MAX / steps.length)
  return {
    id,
    done,
    failure,
    steps: steps.map((step) => ({
      slot: slotOfStep(step.do),
      keys: reportedKeys(step.do.write.slice(0, keysMax).map(({ key }) => key)),
    })),
  }
}

const RUNNING = fields<RunningSaga>({
  serial: NUMBER,
  saga: SAGA,
  done: NUMBER,
  failure: FAILURE,
  attempt: orNull(fields({ id: TEXT, group: NUMBER })),
})

export class SagaLog {
  readonly running = new Records(checked(RUNNING, (running) => nextTransaction(running) !== null))
  readonly finished = new Records(
    fields<{ serial: number; summary: SagaSummary }>({ serial: NUMBER, summary: SUMMARY }),
  )
  readonly #nextSerial = new HighWaterMark()
  /**
   * A `saga-begin` whose `after` is below this serial may duplicate one that was rejected, or whose saga was evicted.
   */
  readonly #floor = new HighWaterMark()
  /** The state that is included in snapshots and in the state hash. */
  readonly parts = [this.running, this.finished, this.#nextSerial, this.#floor]
  readonly #limits: LedgerLimits

  constructor(limits: LedgerLimits) {
    this.#limits = limits
  }

  /** The next serial. A client reads it first and passes it to `begin` as `after`, which dates its request. */
  get place(): number {
    return this.#nextSerial.value
  }

  summary(id: string): SagaSummary | null {
    const running = this.running.get(id)
    return running ? summaryOf(id, running) : (this.finished.get(id)?.summary ?? null)
  }

  /**
   * Starts a saga, unless the caller passes a `refusal`. A rejection also applies to all later duplicates, so the
   * client can safely retry under a new id.
   */
  begin(id: string, after: number, saga: Saga, refusal: LedgerReply | null): LedgerReply {
    if (this.summary(id) !== null) return { kind: 'done' }
    if (after < this.#floor.value || after > this.place) return { kind: 'too-late', floor: this.#floor.value }
    const serial = this.place
    this.#nextSerial.raiseTo(serial + 1)
    const isFull = this.running.size >= this.#limits.sagasMax || this.running.bytes >= this.#limits.sagaBytesMax
    if (refusal !== null || isFull) {
      this.#floor.raiseTo(after + 1)
      return refusal ?? { kind: 'busy' }
    }
    this.running.set(id, { serial, saga, done: 0, failure: null, attempt: null })
    return { kind: 'done' }
  }

  /** Logs an attempt's result. Returns false, and changes nothing, unless it is the current attempt. */
  recordResult(id: string, attempt: string, isDone: boolean, failure: StepFailure | null): boolean {
    const before = this.running.get(id)
    if (before?.attempt?.id !== attempt) return false
    const direction = before.failure === null ? 1 : -1
    const after: RunningSaga = {
      ...before,
      attempt: null,
      done: before.done + (isDone ? direction : 0),
      failure: before.failure ?? (failure && !isDone ? { ...failure, step: before.done } : null),
    }
    if (nextTransaction(after) === null) this.#finish(id, after)
    else this.running.set(id, after)
    return true
  }

  #finish(id: string, ended: RunningSaga): void {
    this.running.delete(id)
    this.finished.set(id, { serial: ended.serial, summary: summaryOf(id, ended) })
    for (const [, { serial }] of this.finished.trim(this.#limits.finishedSagasMax, this.#limits.finishedSagaBytesMax))
      this.#floor.raiseTo(serial + 1)
  }
}
