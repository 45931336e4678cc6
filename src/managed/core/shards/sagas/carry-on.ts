/**
 * Drives a saga, on the leader of its coordinating group. For each step or compensation it logs an attempt, sends it
 * until the result is known, and logs the result.
 */
import type { SagaSummary } from '#core/observation'
import type { Transaction } from '../../statemachine'
import { backoff } from '#core/base'
import { currentReach, pause, type Procedure } from '../procedure'
import { ownerOf } from '../table'
import { isGone, type LedgerLeader } from '../transactions/leader'
import { drawNonce, send, type Heard, type StepFailure } from '../transactions/requests'
import { nextOf, toldKeys, type Running } from './log'
import { slotOfStep } from './saga'

/**
 * The result of an attempt. If it had no effect, `movedTo` and `floor` are the group and the minimum serial for the
 * next one, or 0 if unknown.
 */
interface Ending {
  readonly isDone: boolean
  readonly failure: StepFailure | null
  readonly movedTo: number
  readonly floor: number
}

const NO_EFFECT: Ending = { isDone: false, failure: null, movedTo: 0, floor: 0 }

/** Runs until the saga has finished. A failing compensation (`undo`) is retried forever. */
export function* carryOn(id: string, leader: LedgerLeader): Procedure<void> {
  const { random } = yield* currentReach()
  const { times, group: home } = leader.watch
  const logged = (): Running | undefined => leader.ledger().sagas.running.get(id)
  let last = NO_EFFECT
  let setbacks = 0
  for (let running = logged(); running !== undefined; running = logged()) {
    const { attempt } = running
    const transaction = nextOf(running) as Transaction
    if (attempt === null) {
      const group = last.movedTo || ownerOf(leader.table(), slotOfStep(transaction))
      yield* send(home, { kind: 'saga-try', id, group, nonce: drawNonce(random), floor: last.floor }, times.askMs)
      if (logged() !== running) continue
    } else {
      const heard = yield* send(
        attempt.group,
        { kind: 'saga-step', attempt: attempt.id, transaction, isUndo: running.failure !== null },
        times.askMs,
      )
      // A group that was removed held no receipt, so the attempt had no effect there.
      const ending =
        heard.kind === 'silent' && (yield* isGone(attempt.group, leader))
          ? NO_EFFECT
          : endingOf(heard, running.failure !== null)
      if (logged() !== undefined) leader.watch.waits.set(id, ending === null ? obstacleIn(heard, attempt.group) : null)
      if (ending !== null) {
        last = ending
        yield* send(
          home,
          { kind: 'saga-note', id, attempt: attempt.id, isDone: ending.isDone, failure: ending.failure },
          times.askMs,
        )
        if (logged() !== running && (ending.isDone || ending.failure !== null)) {
          setbacks = 0
          continue
        }
      }
    }
    yield* pause(backoff(times.pauseMinMs, setbacks++, times.againMs))
  }
}

/** Returns null while the attempt is unresolved: it may have taken effect, or still may. */
function endingOf(heard: Heard, isUndo: boolean): Ending | null {
  if (heard.kind === 'silent') return null
  if (heard.kind === 'too-late') return { ...NO_EFFECT, floor: heard.floor }
  if (heard.kind !== 'vote') return null
  const { reply } = heard
  if (reply.kind === 'transacted') return { ...NO_EFFECT, isDone: true }
  if (reply.kind === 'moved') return { ...NO_EFFECT, movedTo: reply.group }
  return reply.kind === 'unmet' && !isUndo ? { ...NO_EFFECT, failure: { why: reply.why, key: reply.key } } : null
}

function obstacleIn(heard: Heard, group: number): SagaSummary['waitsFor'] {
  const reply = heard.kind === 'vote' ? heard.reply : null
  if (reply?.kind === 'locked') return { transaction: reply.transaction }
  return reply?.kind === 'unmet' ? { key: toldKeys([reply.key]).join('') } : { group }
}
