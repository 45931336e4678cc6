/** The router interface that a client's transactions and sagas use, and their retry loop. */
import type { ShardTable } from '#core/observation'
import type { Reply, SingleOperation } from '../../statemachine'
import { nextBackoff } from '#core/base'
import { currentReach, pause, type Procedure } from '../procedure'
import type { CommitTimes } from './limits'
import type { Heard } from './requests'
import type { Resolves } from './resolves'

export interface Failed {
  /** It certainly had no effect. */
  readonly kind: 'failed'
  readonly code: string
  readonly message: string
}

export interface Routes {
  table(): ShardTable
  groupOf(key: string): number
  /**
   * Updates the route of a key after a redirect. A null reply means that its group did not respond, so the table may be
   * stale.
   */
  moved(key: string, reply: Extract<Reply, { kind: 'moved' }> | null): Procedure<unknown>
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
  readonly resolves: Resolves
  readonly times: CommitTimes
}

/** An attempt had no effect and can be retried. `outcome` is returned if no time is left for that. */
export interface Again<Outcome> {
  readonly kind: 'again'
  readonly outcome: Outcome
}

export const again = <Outcome>(outcome: Outcome): Again<Outcome> => ({ kind: 'again', outcome })

/**
 * Retries with randomized backoff. At the deadline, a lock conflict in the previous attempt is reported in preference
 * to the last attempt's timeout.
 */
export function* untilSettled<Outcome extends { readonly kind: string }>(
  attempt: () => Procedure<Outcome | Again<Outcome>>,
  times: CommitTimes,
  untilMs: number,
): Procedure<Outcome> {
  const reach = yield* currentReach()
  const lastStartMs = untilMs - Math.min(times.graceMs, (untilMs - reach.nowMs()) / 2)
  let locked: Outcome | null = null
  for (let boundMs = times.pauseMinMs; ; boundMs = nextBackoff(boundMs, times.pauseMaxMs)) {
    const result = yield* attempt()
    if (result.kind !== 'again') return result as Outcome
    const { outcome } = result as Again<Outcome>
    const pauseMs = reach.random.integer(1, boundMs + 1)
    if (reach.nowMs() + pauseMs >= lastStartMs) return outcome.kind === 'locked' ? outcome : (locked ?? outcome)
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
export function* setback(heard: Heard, group: number, key: string, routes: Routes): Procedure<Failed> {
  if (heard.kind === 'silent') {
    yield* routes.moved(key, null)
    return { kind: 'failed', code: heard.code, message: `Group ${group} does not answer. ${heard.message}` }
  }
  if (heard.kind === 'vote' && heard.reply.kind === 'moved') yield* routes.moved(key, heard.reply)
  return busy(group)
}
