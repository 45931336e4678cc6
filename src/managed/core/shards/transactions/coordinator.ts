/**
 * The coordinator's replicated state in two-phase commit: it allocates transaction ids and records decisions. Attempts
 * of saga steps use the same records.
 *
 * An id holds the group, a serial and a random nonce. `floor` is the lowest serial that the participants still accept.
 */
import { fields, FLAG, orNull } from './codec'
import type { LedgerLimits } from './limits'
import { HighWaterMark, Records } from './records'
import { GROUPS, idOf, OUTCOME, SERIALS, type Outcome, type Stage } from './requests'

export interface CoordinatorRecord {
  readonly groups: readonly number[]
  /** Null until it is decided. */
  readonly outcome: Outcome | null
  /** True for an attempt of a saga step. It has no deadline, and is decided when the saga's log has its result. */
  readonly isStep: boolean
}

/** How far one request may raise the serial, so that a wrong floor does not use them all up. */
const SERIAL_JUMP_MAX = 2 ** 24

export class Coordinator {
  readonly records = new Records(fields<CoordinatorRecord>({ groups: GROUPS, outcome: orNull(OUTCOME), isStep: FLAG }))
  /** Recent outcomes, for a client whose `decide` is handled after the record was dropped. */
  readonly #ended = new Records(OUTCOME)
  readonly #nextSerial = new HighWaterMark()
  /** The state that is included in snapshots and in the state hash. */
  readonly parts = [this.records, this.#ended, this.#nextSerial]
  readonly #group: number
  readonly #limits: LedgerLimits

  constructor(group: number, limits: LedgerLimits) {
    this.#group = group
    this.#limits = limits
  }

  /**
   * Returns a new id, or null at the limit. A duplicate request gets its own id, which is never prepared and is aborted
   * at its deadline.
   */
  begin(groups: readonly number[], nonce: number, floor: number, isStep: boolean): string | null {
    const next = this.#nextSerial.value
    const serial = Math.max(next, Math.min(floor, next + SERIAL_JUMP_MAX))
    if (this.records.size >= this.#limits.coordinatedMax || serial >= SERIALS) return null
    this.#nextSerial.raiseTo(serial + 1)
    const id = idOf(this.#group, serial, nonce)
    this.records.set(id, { groups, outcome: null, isStep })
    return id
  }

  /** The first decision is final. */
  decide(id: string, outcome: Outcome): void {
    const record = this.records.get(id)
    if (record !== undefined && record.outcome === null) this.records.set(id, { ...record, outcome })
  }

  /** Drops a decided record once no participant needs it, and retains only its outcome. */
  forget(id: string): void {
    const outcome = this.records.get(id)?.outcome ?? null
    if (outcome === null) return
    this.records.delete(id)
    this.#ended.set(id, outcome)
    this.#ended.trim(this.#limits.outcomesMax)
  }

  /** The decision, `open` if there is none yet, or `forgotten` for an unknown id. */
  stageOf(id: string): Stage {
    const record = this.records.get(id)
    return record ? (record.outcome ?? 'open') : (this.#ended.get(id) ?? 'forgotten')
  }
}
