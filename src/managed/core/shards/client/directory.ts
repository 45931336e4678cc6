/**
 * Where a client takes the slots to be: the newest table that it has seen, and what groups have said since. Both may be
 * wrong; only the owner answers.
 */
import type { ShardTable } from '#core/observation'
import { ask, CONFIGURATION_GROUP, pause, type Procedure, type Reach } from '../procedure'
import { groupOf, ownerOf } from '../table'
import { decodeTable, TABLE_QUERY } from '../table-codec'
import { failed, NONSENSE, ROUTER_LIMITS, type Failed } from './types'

export class Directory {
  /** Null until a member has answered. */
  table: ShardTable | null = null
  readonly #reach: Reach
  readonly #hints = new Map<number, number>()
  #askedMs = -Infinity

  constructor(reach: Reach) {
    this.#reach = reach
  }

  /** Returns the table, and reads it first if it is missing or stale. */
  *current(untilMs: number): Procedure<ShardTable | Failed> {
    if (this.table !== null && this.#reach.nowMs() - this.#askedMs > ROUTER_LIMITS.tableAgeMsMax) yield* this.refresh()
    while (this.table === null) {
      const failure = yield* this.#look(Math.min(ROUTER_LIMITS.tryMs, untilMs - this.#reach.nowMs()))
      if (failure === null) continue
      if (failure.code === 'closed' || this.#reach.nowMs() >= untilMs) return failure
      yield* pause(ROUTER_LIMITS.refreshMs)
    }
    return this.table
  }

  /** Asks any member, so it needs no majority of the configuration group. */
  *refresh(withinMs: number = ROUTER_LIMITS.refreshMs): Procedure<void> {
    yield* this.#look(withinMs)
  }

  ownerOf(slot: number): number {
    return this.#hints.get(slot) ?? (this.table === null ? CONFIGURATION_GROUP : ownerOf(this.table, slot))
  }

  /**
   * Notes where a group sent the client. Null: the group was silent. The table decides unless the hint names a group
   * that may exist.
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

  *#look(withinMs: number): Procedure<Failed | null> {
    this.#askedMs = this.#reach.nowMs()
    const answer = yield* ask({ group: CONFIGURATION_GROUP, kind: 'look', payload: TABLE_QUERY }, withinMs)
    if (answer.kind !== 'answered')
      return failed(answer.kind === 'failed' && answer.code === 'closed' ? 'closed' : 'no-leader', answer.message)
    const table = decodeTable(answer.reply)
    if (table === null) return NONSENSE
    if (table.version > (this.table?.version ?? -1)) {
      this.table = table
      this.#hints.clear()
    }
    return null
  }
}
