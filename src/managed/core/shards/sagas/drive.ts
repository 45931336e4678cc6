/**
 * Drives a saga, on the leader of its coordinating group. For each step or compensation it logs an attempt, sends it
 * until the result is known, and logs the result.
 *
 * These are the commands `saga-try`, `saga-step` and `saga-note`. The executing group stores each result as a receipt,
 * so a resent attempt applies once. The ledger is a group's replicated state of transactions and sagas. A group's
 * `vote` is `transacted` (success), `unmet` (a failed precondition or limit), `moved` (it does not own a key) or
 * `locked`. `silent` means no response, and `askMs` is the request timeout. Each id holds a serial from its
 * coordinator. A participant replies `too-late` to one that it may already have resolved, with the lowest serial that
 * it accepts (`floor`). A `Procedure` is a coroutine that yields to wait for replies and timers.
 */
import type { SagaSummary } from '#core/observation'
import type { Transaction } from '../../statemachine'
import { backoff } from '#core/base'
import { currentEnvironment, pause, type Procedure } from '../procedure'
import { ownerOf } from '../table'
import { isGroupRemoved, type LedgerLeader } from '../transactions/leader'
import { randomNonce, send, type LedgerResponse, type StepFailure } from '../transactions/requests'
import { nextTransaction, reportedKeys, type RunningSaga } from './log'
import { slotOfStep } from './saga'

/**
 * The result of an attempt. If it had no effect, `movedTo` and `floor` are the group and the minimum serial for the
 * next one, or 0 if unknown.
 */
interface AttemptResult {
  readonly isDone: boolean
  readonly failure: StepFailure | null
  readonly movedTo: number
  readonly floor: number
}

const NO_EFFECT: AttemptResult = { isDone: false, failure: null, movedTo: 0, floor: 0 }

/** Runs until the saga has finished. A failing compensation (`undo`) is retried forever. */
export function* driveSaga(id: string, leader: LedgerLeader): Procedure<void> {
  const { random } = yield* currentEnvironment()
  const { times, group: coordinator } = leader.watch
  const currentRecord = (): RunningSaga | undefined => leader.ledger().sagas.running.get(id)
  let lastResult = NO_EFFECT
  let retries = 0
  for (let running = currentRecord(); running !== undefined; running = currentRecord()) {
    const { attempt } = running
    const transaction = nextTransaction(running) as Transaction
    if (attempt === null) {
      const group = lastResult.movedTo || ownerOf(leader.table(), slotOfStep(transaction))
      yield* send(
        coordinator,
        { kind: 'saga-try', id, group, nonce: randomNonce(random), floor: lastResult.floor },
        times.askMs,
      )
      // Records are immutable, so a different object means that the command was applied.
      if (currentRecord() !== running) continue
    } else {
      const response = yield* send(
        attempt.group,
        { kind: 'saga-step', attempt: attempt.id, transaction, isUndo: running.failure !== null },
        times.askMs,
      )
      // A group that was removed held no receipt, so the attempt had no effect there.
      const result =
        response.kind === 'silent' && (yield* isGroupRemoved(attempt.group, leader))
          ? NO_EFFECT
          : resultOf(response, running.failure !== null)
      if (currentRecord() !== undefined)
        leader.watch.waits.set(id, result === null ? blockerIn(response, attempt.group) : null)
      if (result !== null) {
        lastResult = result
        yield* send(
          coordinator,
          { kind: 'saga-note', id, attempt: attempt.id, isDone: result.isDone, failure: result.failure },
          times.askMs,
        )
        if (currentRecord() !== running && (result.isDone || result.failure !== null)) {
          retries = 0
          continue
        }
      }
    }
    yield* pause(backoff(times.pauseMinMs, retries++, times.againMs))
  }
}

/** Returns null while the attempt is unresolved: it may have taken effect, or still may. */
function resultOf(response: LedgerResponse, isUndo: boolean): AttemptResult | null {
  if (response.kind === 'silent') return null
  if (response.kind === 'too-late') return { ...NO_EFFECT, floor: response.floor }
  if (response.kind !== 'vote') return null
  const { reply } = response
  if (reply.kind === 'transacted') return { ...NO_EFFECT, isDone: true }
  if (reply.kind === 'moved') return { ...NO_EFFECT, movedTo: reply.group }
  return reply.kind === 'unmet' && !isUndo ? { ...NO_EFFECT, failure: { why: reply.why, key: reply.key } } : null
}

/** What an unresolved attempt waits for, for display: a transaction's lock, a key's precondition, or a group. */
function blockerIn(response: LedgerResponse, group: number): SagaSummary['waitsFor'] {
  const reply = response.kind === 'vote' ? response.reply : null
  if (reply?.kind === 'locked') return { transaction: reply.transaction }
  return reply?.kind === 'unmet' ? { key: reportedKeys([reply.key]).join('') } : { group }
}
