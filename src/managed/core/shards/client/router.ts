/**
 * The client of a sharded cluster. It routes each request to the group that owns the key's slot, follows redirects, and
 * retries with backoff. Any number of its procedures may run concurrently.
 */
import type { ShardTable } from '#core/observation'
import { encodeQuery, keysOf, type Query, type SingleOperation, type Transaction } from '../../statemachine'
import { backoff } from '#core/base'
import { ask, CONFIGURATION_GROUP, pause, type Procedure, type Reach } from '../procedure'
import { runSaga, type Saga, type SagaOutcome } from '../sagas'
import { slotOf, slotsIn } from '#core/observation/slots'
import { groupOf } from '../table'
import {
  COMMIT_TIMES,
  Resolves,
  transactAcross,
  type CommitTimes,
  type Routes,
  type SagaProgress,
  type TransactionOutcome,
} from '../transactions'
import { Directory } from './directory'
import { standingOf, writtenElsewhere } from './positions'
import { scanAll } from './scan'
import { failed, isFinal, locked, pauseMs, ROUTER_LIMITS, type Failed, type Routed, type Wish } from './types'
import { askOf, attemptOf, harmless, notHeld, Writes, type Attempt } from './writes'

/** An operation on one key. */
export type KeyOperation = Exclude<SingleOperation, { kind: 'transact' }>

export class Router {
  readonly #reach: Reach
  readonly #directory: Directory
  readonly #writes: Writes
  readonly #times: CommitTimes
  readonly #resolves: Resolves
  readonly #silent = new Set<number>()

  constructor(reach: Reach, times: Partial<CommitTimes> = {}) {
    this.#times = { ...COMMIT_TIMES, ...times }
    this.#resolves = new Resolves(reach, this.#times)
    this.#reach = reach
    this.#directory = new Directory(reach)
    this.#writes = new Writes(reach)
  }

  /** The newest table that the router has seen; null before the first. */
  get knownTable(): ShardTable | null {
    return this.#directory.table
  }

  table(untilMs: number): Procedure<ShardTable | Failed> {
    return this.#directory.current(untilMs)
  }

  /** Refetches the table, with a short timeout. */
  refresh(): Procedure<void> {
    return this.#directory.refresh()
  }

  /** Applies the operation exactly once, in a session of the key's group. */
  operate(operation: KeyOperation, wish: Wish): Procedure<Routed> {
    return this.#route(slotOf(operation.key), true, wish, (attempt) => this.#writes.inSession(operation, attempt))
  }

  /** Applies the operation exactly once without a session, as one log entry. It suits clients that rarely write. */
  once(operation: KeyOperation, wish: Wish): Procedure<Routed> {
    return this.#route(slotOf(operation.key), true, wish, (attempt) => this.#writes.once(operation, attempt))
  }

  query(query: Query, wish: Wish): Procedure<Routed> {
    if (query.kind === 'scan' || query.kind === 'list')
      return scanAll({ prefix: '', to: null, ...query, kind: 'scan' }, wish, this.#directory, this.#reach)
    const payload = encodeQuery(query)
    return this.#route(
      'key' in query && query.kind !== 'lock' ? slotOf(query.key) : null,
      false,
      wish,
      function* (attempt) {
        return harmless(yield* ask(askOf(attempt, 'read', payload), attempt.withinMs), attempt.group)
      },
    )
  }

  /** Runs an atomic transaction across any number of groups. */
  *transact(transaction: Transaction, untilMs: number): Procedure<TransactionOutcome> {
    const table = yield* this.#directory.current(untilMs)
    return 'kind' in table ? table : yield* transactAcross(transaction, this.#routes(table), untilMs)
  }

  /** Starts the saga once, and waits until it finishes. */
  *saga(saga: Saga, untilMs: number, onProgress?: (progress: SagaProgress) => void): Procedure<SagaOutcome> {
    const table = yield* this.#directory.current(untilMs)
    return 'kind' in table ? table : yield* runSaga(saga, this.#routes(table), untilMs, onProgress)
  }

  /** Ends the sessions that are idle. The router can be used again afterwards. */
  close(withinMs: number): Procedure<void> {
    return this.#writes.close(withinMs)
  }

  #routes(first: ShardTable): Routes {
    const directory = this.#directory
    return {
      table: () => directory.table ?? first,
      groupOf: (key) => directory.ownerOf(slotOf(key)),
      moved: (key, reply) => directory.follow(slotOf(key), reply?.group ?? null),
      operate: (operation, group, untilMs) => this.#onceAt(group, operation, untilMs),
      silent: this.#silent,
      resolves: this.#resolves,
      times: this.#times,
    }
  }

  /** Retries at one group until it responds, or no longer owns the first key. */
  *#onceAt(group: number, operation: SingleOperation, untilMs: number): Procedure<Routed> {
    const [directory, reach] = [this.#directory, this.#reach]
    const slot = slotOf(operation.kind === 'transact' ? (keysOf(operation.transaction)[0] ?? '') : operation.key)
    this.#resolves.send(group)
    for (let silences = 0; ; silences++) {
      const outcome = yield* this.#writes.once(operation, {
        group,
        untilMs,
        withinMs: backoff(ROUTER_LIMITS.tryMs, silences, untilMs - reach.nowMs()),
      })
      if (outcome.kind !== 'failed' || isFinal(outcome, { untilMs })) return outcome
      yield* directory.follow(slot, null)
      yield* pause(pauseMs(silences, ROUTER_LIMITS.pauseMsMax))
      if (reach.nowMs() >= untilMs || directory.ownerOf(slot) !== group) return silence(directory.table, group, outcome)
    }
  }

  /**
   * Retries until the slot's owner responds, but only after attempts that certainly had no effect. A null slot
   * addresses the configuration group.
   */
  *#route(
    slot: number | null,
    isWrite: boolean,
    wish: Wish,
    send: (attempt: Attempt) => Procedure<Routed>,
  ): Procedure<Routed> {
    const [directory, reach] = [this.#directory, this.#reach]
    // Extended after `moved` or `locked`: a retry that the deadline cut short would have an unknown outcome.
    let { untilMs } = wish
    for (let tries = 0, silences = 0; ; tries++) {
      const table = yield* directory.current(untilMs)
      if ('kind' in table) return table
      const group = slot === null ? CONFIGURATION_GROUP : directory.ownerOf(slot)
      const withinMs = backoff(ROUTER_LIMITS.tryMs, silences, untilMs - reach.nowMs())
      this.#resolves.send(group)
      const isStrong = slot !== null && wish.demand !== undefined && writtenElsewhere(wish.demand, group).has(slot)
      const outcome =
        notHeld(table, group, wish) ?? (yield* send(attemptOf(wish, { group, withinMs, untilMs }, isStrong)))
      if (outcome.kind === 'unknown') return outcome
      if (outcome.kind === 'failed') {
        if (isFinal(outcome, wish)) return outcome
        if (slot !== null && outcome.code !== 'session-expired') yield* directory.follow(slot, null)
        yield* pause(pauseMs(silences++, ROUTER_LIMITS.pauseMsMax))
        if (reach.nowMs() >= untilMs) return silence(table, group, outcome)
        continue
      }
      const { reply, standing } = outcome
      const isOver = reach.nowMs() >= wish.untilMs
      if (reply.kind === 'locked') {
        if (isOver) return locked(reply.transaction)
        yield* pause(pauseMs(tries, ROUTER_LIMITS.pauseMsMax) * (0.5 + reach.random.next()))
      } else if (reply.kind === 'moved' && slot !== null) {
        if (isOver) return failed('no-leader', `No group took slot ${slot} in time: it is being handed over.`)
        yield* directory.follow(slot, reply.group)
        if (tries > 0)
          yield* pause(
            pauseMs(
              tries,
              tries < ROUTER_LIMITS.quickTriesMax ? ROUTER_LIMITS.movedPauseMsMax : ROUTER_LIMITS.pauseMsMax,
            ),
          )
      } else
        return standing === undefined
          ? outcome
          : { ...outcome, standing: standingOf([{ group, standing }], isWrite ? slot : null) }
      untilMs = Math.max(wish.untilMs, reach.nowMs() + ROUTER_LIMITS.tryMs)
    }
  }
}

function silence(table: ShardTable | null, group: number, { code, message }: Failed): Failed {
  const entry = table && groupOf(table, group)
  const name =
    group === CONFIGURATION_GROUP
      ? 'The configuration group'
      : `Group ${group}${entry ? ` (${slotsIn(entry.slots).length} of 1,024 slots)` : ''}`
  return failed(code, `${name} did not answer. ${message}`)
}
