/** How the procedures of a move speak to groups. Each call is one attempt, and gives null if the group stays silent. */
import type { Move, ShardTable } from '#core/observation'
import { ask, CONFIGURATION_GROUP, type Ask, type Procedure } from '../procedure'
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
const ANSWER_WITHIN_MS = 2_000

export type Route = Pick<Move, 'id' | 'slots' | 'from' | 'to'>

export class Calls {
  readonly #onAnswer: (group: number, isSilent: boolean) => void

  constructor(onAnswer: (group: number, isSilent: boolean) => void = () => undefined) {
    this.#onAnswer = onAnswer
  }

  *#ask(group: number, kind: Ask['kind'], payload: Uint8Array): Procedure<Uint8Array | null> {
    const answer = yield* ask({ group, kind, payload }, ANSWER_WITHIN_MS)
    this.#onAnswer(group, answer.kind !== 'answered')
    return answer.kind === 'answered' ? answer.reply : null
  }

  /** The caller learns the outcome from the table. */
  *change(change: TableChange): Procedure<void> {
    yield* this.#ask(CONFIGURATION_GROUP, 'propose', encodeTableChange(change))
  }

  *step(group: number, step: Step): Procedure<ShardStatus | null> {
    const reply = yield* this.#ask(group, 'propose', encodeStep(step))
    return reply && decodeStatus(reply)
  }

  *status(group: number): Procedure<ShardStatus | null> {
    const reply = yield* this.#ask(group, 'read', STATUS_QUERY)
    return reply && decodeStatus(reply)
  }

  /** Also gives null if the group does not send that move. */
  *page(group: number, request: PageRequest): Procedure<Page | null> {
    const reply = yield* this.#ask(group, 'read', encodePageRequest(request))
    return reply && decodePage(reply)
  }

  /** Returns the status of the group after it has taken up what the table says of it. */
  *settle(group: number, table: ShardTable): Procedure<ShardStatus | null> {
    const entry = groupOf(table, group)
    const status = yield* this.status(group)
    return status && entry && status.version < entry.version
      ? yield* this.step(group, { kind: 'settle', version: entry.version, slots: entry.slots })
      : status
  }

  /** Makes the group forget its leftovers, piece by piece. */
  *forget(group: number, known: ShardStatus | null): Procedure<ShardStatus | null> {
    let status = known
    while (status?.hasLeftovers === true) status = yield* this.step(group, { kind: 'forget' })
    return status
  }

  /** Reports a group that is ahead of the table. Returns whether it is. */
  *reportIfAhead(group: number, { version, slots, lastMoveId }: ShardStatus, table: ShardTable): Procedure<boolean> {
    if (version <= (groupOf(table, group)?.version ?? Infinity)) return false
    yield* this.change({ kind: 'ahead', group, groupVersion: version, slots, lastMoveId })
    return true
  }

  /**
   * The target refuses first: a source that thawed before could find that the target owns the slots too. Null while the
   * outcome is open.
   */
  *takeBack({ id, slots, from, to }: Route): Procedure<'arrived' | 'taken-back' | null> {
    const target = yield* this.step(to, { kind: 'refuse', id })
    if (target && covers(target.slots, slots)) return 'arrived'
    const source = yield* this.step(from, { kind: 'thaw', id, isRefused: target !== null })
    yield* this.forget(to, target)
    // A silent target cannot own what its source has never frozen, and now never will.
    return target !== null || (source !== null && covers(source.slots, slots)) ? 'taken-back' : null
  }
}
