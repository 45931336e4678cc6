/**
 * The remote calls of a slot move. Each makes one attempt, and returns null if the group does not respond.
 *
 * A move copies hash slots from a source group to a target in batches (pages). The source then freezes (stops serving
 * them), and the target takes over. To roll back, the target refuses the slots and the source thaws. A step is a
 * command in one group's log, and replies with that group's status. A group's version rises with each change of its
 * slots; the higher of its own and the shard table's wins. A `Procedure` is a coroutine that yields to wait for replies
 * and timers.
 */
import type { Move, ShardTable } from '#core/observation'
import { sendRequest, CONFIGURATION_GROUP, type GroupRequest, type Procedure } from '../procedure'
import { covers } from '#core/observation/slots'
import { groupOf } from '../table'
import type { TableChange } from '../table-changes'
import { encodeTableChange } from '../table-codec'
import {
  decodePage,
  decodeStatus,
  encodePageRequest,
  encodeStep,
  STATUS_QUERY,
  type Page,
  type PageRequest,
  type ShardStatus,
  type Step,
} from './steps'

/** Long enough for an election. */
const CALL_TIMEOUT_MS = 2_000

export type Route = Pick<Move, 'id' | 'slots' | 'from' | 'to'>

export class MoveCalls {
  readonly #onResponse: (group: number, isUnresponsive: boolean) => void

  constructor(onResponse: (group: number, isUnresponsive: boolean) => void = () => undefined) {
    this.#onResponse = onResponse
  }

  *#call(group: number, kind: GroupRequest['kind'], payload: Uint8Array): Procedure<Uint8Array | null> {
    const response = yield* sendRequest({ group, kind, payload }, CALL_TIMEOUT_MS)
    this.#onResponse(group, response.kind !== 'answered')
    return response.kind === 'answered' ? response.reply : null
  }

  /** Proposes a change of the shard table. The caller learns the outcome from the table. */
  *change(change: TableChange): Procedure<void> {
    yield* this.#call(CONFIGURATION_GROUP, 'propose', encodeTableChange(change))
  }

  *step(group: number, step: Step): Procedure<ShardStatus | null> {
    const reply = yield* this.#call(group, 'propose', encodeStep(step))
    return reply && decodeStatus(reply)
  }

  *status(group: number): Procedure<ShardStatus | null> {
    const reply = yield* this.#call(group, 'read', STATUS_QUERY)
    return reply && decodeStatus(reply)
  }

  /** Reads the next batch of entries from the source. Also null if the group is not the source of that move. */
  *page(group: number, request: PageRequest): Procedure<Page | null> {
    const reply = yield* this.#call(group, 'read', encodePageRequest(request))
    return reply && decodePage(reply)
  }

  /** Makes the group adopt the table's slot assignment if that is newer, and returns its status. */
  *settle(group: number, table: ShardTable): Procedure<ShardStatus | null> {
    const entry = groupOf(table, group)
    const status = yield* this.status(group)
    return status && entry && status.version < entry.version
      ? yield* this.step(group, { kind: 'settle', version: entry.version, slots: entry.slots })
      : status
  }

  /** Makes the group delete, in batches, the entries of slots that it does not own. */
  *deleteLeftovers(group: number, lastStatus: ShardStatus | null): Procedure<ShardStatus | null> {
    let status = lastStatus
    while (status?.hasLeftovers === true) status = yield* this.step(group, { kind: 'forget' })
    return status
  }

  /** Notifies the configuration group if this group's version is ahead of the table. Returns whether it is. */
  *reportIfAhead(group: number, { version, slots, lastMoveId }: ShardStatus, table: ShardTable): Procedure<boolean> {
    if (version <= (groupOf(table, group)?.version ?? Infinity)) return false
    yield* this.change({ kind: 'ahead', group, groupVersion: version, slots, lastMoveId })
    return true
  }

  /**
   * Rolls a move back. The target must refuse the slots before the source thaws, or both could own them. Returns
   * `arrived` if the target owns them already, `taken-back` after a rollback, and null if undecided.
   */
  *rollBack({ id, slots, from, to }: Route): Procedure<'arrived' | 'taken-back' | null> {
    const target = yield* this.step(to, { kind: 'refuse', id })
    if (target && covers(target.slots, slots)) return 'arrived'
    const source = yield* this.step(from, { kind: 'thaw', id, isRefused: target !== null })
    yield* this.deleteLeftovers(to, target)
    // An unreachable target cannot own slots that the source never froze, and now never will.
    return target !== null || (source !== null && covers(source.slots, slots)) ? 'taken-back' : null
  }
}
