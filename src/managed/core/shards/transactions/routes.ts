/**
 * The router interface that a client's transactions and sagas use, and their retry loop.
 *
 * A group replies `moved` for a key that it does not own, and `locked` for one that a prepared transaction holds.
 * `silent` means no response, and `vote` wraps a state machine's reply. A `Procedure` is a coroutine that yields to
 * wait for replies and timers.
 */
import type { ShardTable } from '#core/observation'
import type { Reply, SingleOperation } from '../../statemachine'
import { nextBackoff } from '#core/base'
import { currentEnvironment, pause, type Procedure } from '../procedure'
import type { CommitTimes } from './limits'
import type { LedgerResponse } from './requests'
import type { ResolutionQueue } from './resolution-queue'

export interface Failed {
  /** It certainly had no effect. */
  readonly kind: 'failed'
  readonly code: string
  readonly message: string
}

export interface Routes {
  table(): ShardTable
  groupOf(key: string): number
  /** Updates the route of a key to the group that the reply names. */
  followRedirect(key: string, reply: Extract<Reply, { kind: 'moved' }>): Procedure<unknown>
  /** Looks up the owner of a key again after its group did not respond, since the table may be stale. */
  refreshRoute(key: string): Procedure<unknown>
  /** One exactly-once attempt at that group. `moved` and `locked` come back as replies. */
  operate(
    operation: SingleOperation,
    group: number,
    untilMs: number,
  ): Procedure<
    | { readonly kind: 'answered'; readonly reply: Reply }
    | Failed
    | { readonly kind: 'unknown'; readonly message: string }
  >
  /** The groups that left a `prepare` of this client unanswered, and have not answered since. */
  readonly silent: Set<number>
  /** Commit and abort decisions that are yet to be sent to participants. */
  readonly unsentDecisions: ResolutionQueue
  readonly times: CommitTimes
}

/** An attempt had no effect and can be retried. `outcome` is returned if no time is left for that. */
export interface Retry<Outcome> {
  readonly kind: 'again'
  readonly outcome: Outcome
}

export const retry = <Outcome>(outcome: Outcome): Retry<Outcome> => ({ kind: 'again', outcome })

/**
 * Retries with randomized backoff. At the deadline, a lock conflict in the previous attempt is reported in preference
 * to the last attempt's timeout.
 */
export function* withRetries<Outcome extends { readonly kind: string }>(
  attempt: () => Procedure<Outcome | Retry<Outcome>>,
  times: CommitTimes,
  untilMs: number,
): Procedure<Outcome> {
  const env = yield* currentEnvironment()
  const lastStartMs = untilMs - Math.min(times.graceMs, (untilMs - env.nowMs()) / 2)
  let locked: Outcome | null = null
  for (let boundMs = times.pauseMinMs; ; boundMs = nextBackoff(boundMs, times.pauseMaxMs)) {
    const result = yield* attempt()
    if (result.kind !== 'again') return result as Outcome
    const { outcome } = result as Retry<Outcome>
    const pauseMs = env.random.integer(1, boundMs + 1)
    if (env.nowMs() + pauseMs >= lastStartMs) return outcome.kind === 'locked' ? outcome : (locked ?? outcome)
    locked = outcome.kind === 'locked' ? outcome : null
    yield* pause(pauseMs)
  }
}

export const busy = (group: number): Failed => ({
  kind: 'failed',
  code: 'busy',
  message: `Group ${group} is moving these keys, or has too many transactions.`,
})

/** Turns a rejection or a missing response into a failure, and updates the routes if they may be the cause. */
export function* handleFailure(
  response: LedgerResponse,
  group: number,
  key: string,
  routes: Routes,
): Procedure<Failed> {
  if (response.kind === 'silent') {
    yield* routes.refreshRoute(key)
    return { kind: 'failed', code: response.code, message: `Group ${group} does not answer. ${response.message}` }
  }
  if (response.kind === 'vote' && response.reply.kind === 'moved') yield* routes.followRedirect(key, response.reply)
  return busy(group)
}
