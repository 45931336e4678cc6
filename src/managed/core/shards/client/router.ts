/**
 * The client of a sharded cluster. It routes each request to the group that owns the key's slot, follows redirects, and
 * retries with backoff. Any number of its procedures may run concurrently.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. A group replies `moved` for a key that it does
 * not own, and `locked` for one that a prepared transaction holds. A `Procedure` is a coroutine that yields to wait for
 * replies and timers.
 */
import type { ShardTable } from '#core/observation'
import { encodeQuery, keysOf, type Query, type SingleOperation, type Transaction } from '../../statemachine'
import { backoff } from '#core/base'
import { sendRequest, CONFIGURATION_GROUP, pause, type Procedure, type Environment } from '../procedure'
import { runSaga, type Saga, type SagaOutcome } from '../sagas'
import { slotOf, slotsIn } from '#core/observation/slots'
import { groupOf } from '../table'
import {
  COMMIT_TIMES,
  ResolutionQueue,
  transactAcross,
  type CommitTimes,
  type Routes,
  type SagaProgress,
  type TransactionOutcome,
} from '../transactions'
import { RoutingCache } from './routing-cache'
import { combinedFreshness, writtenElsewhere } from './positions'
import { scanAll } from './scan'
import {
  failed,
  isFinal,
  locked,
  pauseMs,
  ROUTER_LIMITS,
  type Failed,
  type RoutedResult,
  type RequestOptions,
} from './types'
import { requestOf, attemptOf, readOutcome, checkHasReplica, Writes, type Attempt } from './writes'

/** An operation on one key. */
export type KeyOperation = Exclude<SingleOperation, { kind: 'transact' }>

export class Router {
  readonly #env: Environment
  readonly #cache: RoutingCache
  readonly #writes: Writes
  readonly #times: CommitTimes
  /** Commit and abort decisions that are yet to be sent. They go out before other requests, to release locks. */
  readonly #unsentDecisions: ResolutionQueue
  /** The groups that left a prepare unanswered, and have not responded since. */
  readonly #silent = new Set<number>()

  constructor(env: Environment, times: Partial<CommitTimes> = {}) {
    this.#times = { ...COMMIT_TIMES, ...times }
    this.#unsentDecisions = new ResolutionQueue(env, this.#times)
    this.#env = env
    this.#cache = new RoutingCache(env)
    this.#writes = new Writes(env)
  }

  /** The newest table that the router has seen; null before the first. */
  get knownTable(): ShardTable | null {
    return this.#cache.table
  }

  /** Returns the shard table, or a failure. Only the failure has a `kind`. */
  table(untilMs: number): Procedure<ShardTable | Failed> {
    return this.#cache.current(untilMs)
  }

  /** Refetches the table, with a short timeout. */
  refresh(): Procedure<void> {
    return this.#cache.refresh()
  }

  /** Applies the operation exactly once, in a session of the key's group. */
  operate(operation: KeyOperation, options: RequestOptions): Procedure<RoutedResult> {
    return this.#route(slotOf(operation.key), true, options, (attempt) => this.#writes.inSession(operation, attempt))
  }

  /** Applies the operation exactly once without a session, as one log entry. It suits clients that rarely write. */
  once(operation: KeyOperation, options: RequestOptions): Procedure<RoutedResult> {
    return this.#route(slotOf(operation.key), true, options, (attempt) => this.#writes.once(operation, attempt))
  }

  query(query: Query, options: RequestOptions): Procedure<RoutedResult> {
    if (query.kind === 'scan' || query.kind === 'list')
      return scanAll({ prefix: '', to: null, ...query, kind: 'scan' }, options, this.#cache, this.#env)
    const payload = encodeQuery(query)
    return this.#route(
      'key' in query && query.kind !== 'lock' ? slotOf(query.key) : null,
      false,
      options,
      function* (attempt) {
        return readOutcome(yield* sendRequest(requestOf(attempt, 'read', payload), attempt.withinMs), attempt.group)
      },
    )
  }

  /** Runs an atomic transaction across any number of groups. */
  *transact(transaction: Transaction, untilMs: number): Procedure<TransactionOutcome> {
    const table = yield* this.#cache.current(untilMs)
    return 'kind' in table ? table : yield* transactAcross(transaction, this.#routes(table), untilMs)
  }

  /** Starts the saga once, and waits until it finishes. */
  *saga(saga: Saga, untilMs: number, onProgress?: (progress: SagaProgress) => void): Procedure<SagaOutcome> {
    const table = yield* this.#cache.current(untilMs)
    return 'kind' in table ? table : yield* runSaga(saga, this.#routes(table), untilMs, onProgress)
  }

  /** Ends the sessions that are idle. The router can be used again afterwards. */
  close(withinMs: number): Procedure<void> {
    return this.#writes.close(withinMs)
  }

  /** The routing interface that transactions and sagas use. */
  #routes(first: ShardTable): Routes {
    const cache = this.#cache
    return {
      table: () => cache.table ?? first,
      groupOf: (key) => cache.ownerOf(slotOf(key)),
      followRedirect: (key, reply) => cache.follow(slotOf(key), reply.group),
      refreshRoute: (key) => cache.follow(slotOf(key), null),
      operate: (operation, group, untilMs) => this.#onceAt(group, operation, untilMs),
      silent: this.#silent,
      unsentDecisions: this.#unsentDecisions,
      times: this.#times,
    }
  }

  /** Retries at one group until it responds, or no longer owns the first key. */
  *#onceAt(group: number, operation: SingleOperation, untilMs: number): Procedure<RoutedResult> {
    const [cache, env] = [this.#cache, this.#env]
    const slot = slotOf(operation.kind === 'transact' ? (keysOf(operation.transaction)[0] ?? '') : operation.key)
    this.#unsentDecisions.send(group)
    for (let timeouts = 0; ; timeouts++) {
      const outcome = yield* this.#writes.once(operation, {
        group,
        untilMs,
        withinMs: backoff(ROUTER_LIMITS.tryMs, timeouts, untilMs - env.nowMs()),
      })
      if (outcome.kind !== 'failed' || isFinal(outcome, { untilMs })) return outcome
      yield* cache.follow(slot, null)
      yield* pause(pauseMs(timeouts, ROUTER_LIMITS.pauseMsMax))
      if (env.nowMs() >= untilMs || cache.ownerOf(slot) !== group) return noResponse(cache.table, group, outcome)
    }
  }

  /**
   * Retries until the slot's owner responds, but only after attempts that certainly had no effect. A null slot
   * addresses the configuration group.
   */
  *#route(
    slot: number | null,
    isWrite: boolean,
    options: RequestOptions,
    send: (attempt: Attempt) => Procedure<RoutedResult>,
  ): Procedure<RoutedResult> {
    const [cache, env] = [this.#cache, this.#env]
    // Extended after `moved` or `locked`: a retry that the deadline cut short would have an unknown outcome.
    let { untilMs } = options
    for (let tries = 0, timeouts = 0; ; tries++) {
      const table = yield* cache.current(untilMs)
      if ('kind' in table) return table
      const group = slot === null ? CONFIGURATION_GROUP : cache.ownerOf(slot)
      const withinMs = backoff(ROUTER_LIMITS.tryMs, timeouts, untilMs - env.nowMs())
      this.#unsentDecisions.send(group)
      // This group's log position says nothing about the session's writes to the slot in another group.
      const isStrong =
        slot !== null && options.requirement !== undefined && writtenElsewhere(options.requirement, group).has(slot)
      const outcome =
        checkHasReplica(table, group, options) ??
        (yield* send(attemptOf(options, { group, withinMs, untilMs }, isStrong)))
      if (outcome.kind === 'unknown') return outcome
      if (outcome.kind === 'failed') {
        if (isFinal(outcome, options)) return outcome
        if (slot !== null && outcome.code !== 'session-expired') yield* cache.follow(slot, null)
        yield* pause(pauseMs(timeouts++, ROUTER_LIMITS.pauseMsMax))
        if (env.nowMs() >= untilMs) return noResponse(table, group, outcome)
        continue
      }
      const { reply, freshness } = outcome
      const isPastDeadline = env.nowMs() >= options.untilMs
      if (reply.kind === 'locked') {
        if (isPastDeadline) return locked(reply.transaction)
        yield* pause(pauseMs(tries, ROUTER_LIMITS.pauseMsMax) * (0.5 + env.random.next()))
      } else if (reply.kind === 'moved' && slot !== null) {
        if (isPastDeadline) return failed('no-leader', `No group took slot ${slot} in time: it is being handed over.`)
        yield* cache.follow(slot, reply.group)
        if (tries > 0)
          yield* pause(
            pauseMs(
              tries,
              tries < ROUTER_LIMITS.quickTriesMax ? ROUTER_LIMITS.movedPauseMsMax : ROUTER_LIMITS.pauseMsMax,
            ),
          )
      } else
        return freshness === undefined
          ? outcome
          : { ...outcome, freshness: combinedFreshness([{ group, freshness }], isWrite ? slot : null) }
      untilMs = Math.max(options.untilMs, env.nowMs() + ROUTER_LIMITS.tryMs)
    }
  }
}

function noResponse(table: ShardTable | null, group: number, { code, message }: Failed): Failed {
  const entry = table && groupOf(table, group)
  const name =
    group === CONFIGURATION_GROUP
      ? 'The configuration group'
      : `Group ${group}${entry ? ` (${slotsIn(entry.slots).length} of 1,024 slots)` : ''}`
  return failed(code, `${name} did not answer. ${message}`)
}
