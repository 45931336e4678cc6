/**
 * Tracks how long a group's transactions and sagas have been pending, on one member's monotonic clock, and reports them
 * in its observation. None of this is replicated.
 *
 * The ledger is a group's replicated state of transactions and sagas. An observation is a member's status report to the
 * console. A saga's `done` counts the steps in effect; after a failure it is `turning-back` (compensating).
 */
import {
  REPORTED_TRANSACTION_LIMITS,
  type SagaSummary as SagaBrief,
  type SagaStepSummary,
  type ShardObservation,
} from '#core/observation'
import { summaryOf, reportedKeys } from '../sagas/log'
import { preparedKeysOf, type Ledger } from './ledger'
import { COMMIT_TIMES, type CommitTimes } from './limits'
import type { SagaSummary } from './requests'
import { fitSummaries } from './summaries'

const FINISHED_SAGAS_REPORTED = 8

/** When each id was first seen. */
export class Ages {
  #since = new Map<string, number>()

  /** Updates the set of current ids, and returns the final ages of those that disappeared. */
  update(ids: readonly string[], nowMs: number): Map<string, number> {
    const before = this.#since
    this.#since = new Map(ids.map((id) => [id, before.get(id) ?? nowMs]))
    return new Map([...before].filter(([id]) => !this.#since.has(id)).map(([id, since]) => [id, nowMs - since]))
  }

  ageMs(id: string, nowMs: number): number {
    return nowMs - (this.#since.get(id) ?? nowMs)
  }
}

function sagaStateOf({ steps, done, failure }: SagaSummary): SagaBrief['state'] {
  if (failure === null) return done < steps.length ? 'running' : 'done'
  return done > 0 ? 'turning-back' : 'undone'
}

function stepStateOf({ done, failure }: SagaSummary, at: number): SagaStepSummary['state'] {
  if (at < done) return failure !== null && at === done - 1 ? 'undoing' : 'done'
  if (failure === null) return at === done ? 'doing' : 'waiting'
  if (at === failure.step) return 'failed'
  return at < failure.step ? 'undone' : 'waiting'
}

export type SagaProgress = Omit<SagaBrief, 'waitsFor' | 'forMs'>

export const describeSaga = (saga: SagaSummary, groupOfSlot: (slot: number) => number): SagaProgress => ({
  id: saga.id,
  state: sagaStateOf(saga),
  failure: saga.failure?.why ?? null,
  steps: saga.steps.map(({ slot, keys }, at) => ({ keys, group: groupOfSlot(slot), state: stepStateOf(saga, at) })),
})

export class TransactionWatch {
  readonly group: number
  readonly times: CommitTimes
  /** By saga: what blocks its current step. `finishWork` maintains it, so only the leader has it. */
  readonly waits = new Map<string, SagaBrief['waitsFor']>()
  readonly #prepared = new Ages()
  readonly #sagas = new Ages()
  /** How long each finished saga ran. */
  #ranMs = new Map<string, number>()
  /** The ids that the last observation counted as in doubt. */
  #inDoubt: readonly string[] = []
  /** How long the last resolved in-doubt transaction was prepared; null before the first. */
  #lastWaitedMs: number | null = null

  constructor(group: number, times: Partial<CommitTimes> = {}) {
    this.group = group
    this.times = { ...COMMIT_TIMES, ...times }
  }

  /** Records what has started and ended. More frequent calls give more exact durations. */
  note({ participant, sagas }: Ledger, nowMs: number): void {
    const prepared = participant.prepared.ids()
    const preparedDurations = this.#prepared.update(prepared, nowMs)
    for (const id of this.#inDoubt) this.#lastWaitedMs = preparedDurations.get(id) ?? this.#lastWaitedMs
    this.#inDoubt = prepared.filter((id) => this.#prepared.ageMs(id, nowMs) >= this.times.doubtAfterMs)
    const sagaDurations = this.#sagas.update(sagas.running.ids(), nowMs)
    for (const id of sagaDurations.keys()) this.waits.delete(id)
    if (sagaDurations.size > 0)
      this.#ranMs = new Map([...this.#ranMs, ...sagaDurations].filter(([id]) => sagas.finished.get(id) !== undefined))
  }

  observe(
    ledger: Ledger,
    nowMs: number,
    groupOfSlot: (slot: number) => number,
  ): Pick<ShardObservation, 'prepared' | 'preparedCount' | 'lastWaitedMs' | 'sagas' | 'sagasLeftOut'> {
    this.note(ledger, nowMs)
    const { countMax } = REPORTED_TRANSACTION_LIMITS
    const oldest = new Set(this.#inDoubt.slice(0, countMax))
    const prepared = ledger.participant.prepared
      .all()
      .filter(([id]) => oldest.has(id))
      .map(([id, record]) => {
        const { keys, ...rest } = preparedKeysOf(id, record)
        return {
          ...rest,
          keys: reportedKeys(keys),
          keyCount: keys.length,
          forMs: Math.round(this.#prepared.ageMs(id, nowMs)),
        }
      })
    const running = ledger.sagas.running
      .all()
      .slice(0, countMax)
      .map(([id, each]) => ({
        ...describeSaga(summaryOf(id, each), groupOfSlot),
        waitsFor: this.waits.get(id) ?? null,
        forMs: Math.round(this.#sagas.ageMs(id, nowMs)),
      }))
    const finished = ledger.sagas.finished
      .all()
      .slice(-FINISHED_SAGAS_REPORTED)
      .reverse()
      .map(([id, { summary }]) => ({
        ...describeSaga(summary, groupOfSlot),
        waitsFor: null,
        forMs: Math.round(this.#ranMs.get(id) ?? 0),
      }))
    const lastWaitedMs = this.#lastWaitedMs === null ? null : Math.round(this.#lastWaitedMs)
    const reported = fitSummaries(prepared, running, finished)
    const runningReported = Math.min(reported.sagas.length, running.length)
    const sagasLeftOut = {
      unfinished: ledger.sagas.running.size - runningReported,
      finished: finished.length - (reported.sagas.length - runningReported),
    }
    return {
      ...reported,
      preparedCount: this.#inDoubt.length,
      lastWaitedMs,
      ...(sagasLeftOut.unfinished + sagasLeftOut.finished > 0 && { sagasLeftOut }),
    }
  }
}
