/**
 * A client's routing cache: the newest shard table that it has seen, and the redirects received since. Stale entries
 * are safe, because only a slot's owner serves it.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. `look` is a local, possibly stale read. A
 * `Procedure` is a coroutine that yields to wait for replies and timers.
 */
import type { ShardTable } from '#core/observation'
import { sendRequest, CONFIGURATION_GROUP, pause, type Procedure, type Environment } from '../procedure'
import { groupOf, ownerOf } from '../table'
import { decodeTable, TABLE_QUERY } from '../table-codec'
import { failed, UNEXPECTED_REPLY, ROUTER_LIMITS, type Failed } from './types'

export class RoutingCache {
  /** Null until the first successful fetch. */
  table: ShardTable | null = null
  readonly #env: Environment
  /** By slot: the group that the latest redirect named. */
  readonly #hints = new Map<number, number>()
  #fetchedMs = -Infinity

  constructor(env: Environment) {
    this.#env = env
  }

  /** Returns the table, and reads it first if it is missing or stale. */
  *current(untilMs: number): Procedure<ShardTable | Failed> {
    if (this.table !== null && this.#env.nowMs() - this.#fetchedMs > ROUTER_LIMITS.tableAgeMsMax) yield* this.refresh()
    while (this.table === null) {
      const failure = yield* this.#fetch(Math.min(ROUTER_LIMITS.tryMs, untilMs - this.#env.nowMs()))
      if (failure === null) continue
      if (failure.code === 'closed' || this.#env.nowMs() >= untilMs) return failure
      yield* pause(ROUTER_LIMITS.refreshMs)
    }
    return this.table
  }

  /** Reads from any member, so it works without a majority of the configuration group. */
  *refresh(withinMs: number = ROUTER_LIMITS.refreshMs): Procedure<void> {
    yield* this.#fetch(withinMs)
  }

  ownerOf(slot: number): number {
    return this.#hints.get(slot) ?? (this.table === null ? CONFIGURATION_GROUP : ownerOf(this.table, slot))
  }

  /**
   * Follows a redirect to the group `hint`. If there was no response (null), or that group cannot exist, it refreshes
   * the table and uses that instead.
   */
  *follow(slot: number, hint: number | null): Procedure<void> {
    const { table } = this
    if (hint !== null && table !== null && (hint >= table.nextGroupId || groupOf(table, hint) !== undefined)) {
      this.#hints.set(slot, hint)
      return
    }
    this.#hints.delete(slot)
    yield* this.refresh(hint === null ? ROUTER_LIMITS.pauseMsMax : ROUTER_LIMITS.refreshMs)
  }

  /** Fetches the table, and adopts it if it is newer. Returns null on success. */
  *#fetch(withinMs: number): Procedure<Failed | null> {
    this.#fetchedMs = this.#env.nowMs()
    const response = yield* sendRequest({ group: CONFIGURATION_GROUP, kind: 'look', payload: TABLE_QUERY }, withinMs)
    if (response.kind !== 'answered')
      return failed(response.kind === 'failed' && response.code === 'closed' ? 'closed' : 'no-leader', response.message)
    const table = decodeTable(response.reply)
    if (table === null) return UNEXPECTED_REPLY
    if (table.version > (this.table?.version ?? -1)) {
      this.table = table
      this.#hints.clear()
    }
    return null
  }
}
