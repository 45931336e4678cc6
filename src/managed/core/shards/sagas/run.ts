/**
 * The client's side of a saga: it starts the saga once, and polls until it finishes. The saga does not depend on the
 * client.
 *
 * The group that owns the first key coordinates. The client reads that group's next saga serial (`saga-place`), and
 * dates its `saga-begin` with it, so that a late duplicate is rejected (`too-late`). `silent` means no response. A
 * `Procedure` is a coroutine that yields to wait for replies and timers.
 */
import { keysOf } from '../../statemachine'
import { nextBackoff } from '#core/base'
import { currentEnvironment, pause, type Procedure } from '../procedure'
import { ownerOf } from '../table'
import { randomNonce, send, type StepFailure } from '../transactions/requests'
import { retry, handleFailure, withRetries, type Retry, type Failed, type Routes } from '../transactions/routes'
import { describeSaga, type SagaProgress } from '../transactions/watch'
import type { Saga } from './saga'

export type SagaOutcome =
  | { readonly kind: 'done'; readonly id: string }
  /** `step` failed, counted from 0, and all steps before it were undone. */
  | ({ readonly kind: 'undone'; readonly id: string; readonly step: number } & StepFailure)
  /** The saga started, and had not finished at the last poll. */
  | { readonly kind: 'running'; readonly id: string }
  | { readonly kind: 'unknown'; readonly id: string; readonly message: string }
  | Failed

type OnProgress = (progress: SagaProgress) => void

/**
 * `untilMs` is the deadline on the environment's clock. `onProgress` is called for the first status and for each
 * observed change.
 */
export const runSaga = (saga: Saga, routes: Routes, untilMs: number, onProgress?: OnProgress): Procedure<SagaOutcome> =>
  withRetries(() => attempt(saga, routes, untilMs, onProgress), routes.times, untilMs)

function* attempt(
  saga: Saga,
  routes: Routes,
  untilMs: number,
  onProgress?: OnProgress,
): Procedure<SagaOutcome | Retry<SagaOutcome>> {
  const env = yield* currentEnvironment()
  const { times } = routes
  const leftMs = (): number => Math.max(untilMs - env.nowMs(), times.graceMs)
  const [key = ''] = saga.steps.flatMap((step) => keysOf(step.do))
  const group = routes.groupOf(key)
  const serial = yield* send(group, { kind: 'saga-place' }, Math.min(leftMs(), times.askMs))
  if (serial.kind !== 'place') return retry(yield* handleFailure(serial, group, key, routes))
  const id = `saga-${[randomNonce(env.random), randomNonce(env.random)].map((nonce) => nonce.toString(16).padStart(8, '0')).join('')}`
  const beginResponse = yield* send(group, { kind: 'saga-begin', id, after: serial.place, saga }, leftMs())
  if (beginResponse.kind === 'done') return yield* awaitOutcome(id, group, routes, untilMs, onProgress)
  // An unanswered copy of the request may have started the saga, so a retry could run it twice.
  const isInDoubt = beginResponse.mayHaveActed && (beginResponse.kind === 'silent' || beginResponse.kind === 'too-late')
  return isInDoubt
    ? { kind: 'unknown', id, message: `Group ${group} has not said whether it began ${id}.` }
    : retry(yield* handleFailure(beginResponse, group, key, routes))
}

function* awaitOutcome(
  id: string,
  group: number,
  routes: Routes,
  untilMs: number,
  onProgress?: OnProgress,
): Procedure<SagaOutcome> {
  const env = yield* currentEnvironment()
  let lastReported = ''
  const { times } = routes
  for (let pauseMs = times.pauseMinMs; env.nowMs() < untilMs; pauseMs = nextBackoff(pauseMs, times.roundMs)) {
    yield* pause(pauseMs)
    const response = yield* send(group, { kind: 'saga', id }, Math.max(untilMs - env.nowMs(), times.graceMs))
    if (response.kind !== 'saga') continue
    const { saga } = response
    if (saga === null) return { kind: 'unknown', id, message: `Group ${group} no longer remembers how ${id} ended.` }
    const progress = describeSaga(saga, (slot) => ownerOf(routes.table(), slot))
    const { state } = progress
    if (lastReported !== `${state} ${saga.done}`) onProgress?.(progress)
    lastReported = `${state} ${saga.done}`
    if (state === 'done' || state === 'undone')
      return saga.failure === null ? { kind: 'done', id } : { kind: 'undone', id, ...saga.failure }
  }
  return { kind: 'running', id }
}
