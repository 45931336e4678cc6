/**
 * The participant's replicated state in two-phase and three-phase commit: it votes, holds locks while prepared, and
 * applies the decision. It also executes saga steps.
 *
 * A `part` is the share of a transaction whose keys this group owns. The reply `transacted` is a yes vote; `unmet` (a
 * failed precondition or limit), `moved` and `locked` are no votes. Each id holds a serial from its coordinator. A
 * participant replies `too-late` to one that it may already have resolved, with the lowest serial that it accepts
 * (`floor`). A forced recovery restarts a group from a survivor after quorum loss, and may lose writes. The ledger is a
 * group's replicated state of transactions and sagas.
 */
import type { ShardTable } from '#core/observation'
import { keysOf, type TransactionResult, type Reply, type Transaction } from '../../statemachine'
import { slotOf } from '#core/observation/slots'
import { fields, FLAG, NUMBER, TRANSACTION } from './codec'
import { KeyLocks } from './key-locks'
import type { LedgerLimits } from './limits'
import { Records } from './records'
import { coordinatorOf, GROUPS, OUTCOME, REPLY, serialOf, type LedgerReply, type Outcome, type Stage } from './requests'

/** The ledger's access to its group's data. */
export interface LedgerHost {
  readonly commit: ShardTable['commit']
  dryRun(transaction: Transaction): TransactionResult
  /** Executes without checking ownership or locks. */
  transact(transaction: Transaction): TransactionResult
  /** Returns `moved` if the group does not own one of the keys, or null. */
  refusal(keys: readonly string[]): Reply | null
  /** True while a move waits for this slot's prepared transactions to end. */
  isClosing(slot: number): boolean
}

export interface Prepared {
  readonly groups: readonly number[]
  readonly part: Transaction
  /** Both flags are for three-phase commit. Sealed means that the termination protocol has begun. */
  readonly isPreCommitted: boolean
  readonly isSealed: boolean
}

const vote = (reply: Reply): LedgerReply => ({ kind: 'vote', reply })

export class Participant {
  readonly prepared = new Records(
    fields<Prepared>({ groups: GROUPS, part: TRANSACTION, isPreCommitted: FLAG, isSealed: FLAG }),
  )
  /**
   * The final results of saga step attempts. They stay here, even if the slot moves, until the coordinator has logged
   * them.
   */
  readonly receipts = new Records(REPLY)
  /** Recent decisions, to reject late duplicates. */
  readonly #resolved = new Records(OUTCOME)
  /**
   * By coordinator: the lowest serial accepted. It is above every commit evicted from `#resolved`, so none can repeat.
   */
  readonly #floors = new Records(NUMBER)
  /** The state that is included in snapshots and in the state hash. */
  readonly parts = [this.prepared, this.receipts, this.#resolved, this.#floors]
  readonly locks = new KeyLocks()
  readonly #host: LedgerHost
  readonly #limits: LedgerLimits

  constructor(host: LedgerHost, limits: LedgerLimits) {
    this.#host = host
    this.#limits = limits
  }

  prepare(id: string, groups: readonly number[], part: Transaction): LedgerReply {
    const record = this.prepared.get(id)
    if (record) return vote(this.#host.dryRun(record.part))
    if (this.#isResolved(id)) return this.#tooLate(id)
    const keys = keysOf(part)
    const reply = this.#host.refusal(keys) ?? this.#locked(part) ?? this.#host.dryRun(part)
    if (reply.kind !== 'transacted') return vote(reply)
    const isFull =
      this.prepared.size >= this.#limits.preparedMax || this.prepared.bytes >= this.#limits.preparedBytesMax
    if (isFull || keys.some((key) => this.#host.isClosing(slotOf(key)))) return { kind: 'busy' }
    this.prepared.set(id, { groups, part, isPreCommitted: false, isSealed: false })
    this.locks.lock(id, part)
    return vote(reply)
  }

  /** Applies a decision: commits or discards the prepared writes and unlocks, or drops a saga step's receipt. */
  resolve(id: string, outcome: Outcome): void {
    const record = this.prepared.get(id)
    if (record) {
      this.prepared.delete(id)
      this.locks.unlock(id, record.part)
      // Only a forced recovery can remove a slot while a transaction is prepared on it.
      const write = record.part.write.filter(({ key }) => this.#host.refusal([key]) === null)
      if (outcome === 'commit') this.#host.transact({ expect: [], read: [], write })
      this.#remember(id, outcome)
    } else if (this.receipts.delete(id)) this.#remember(id, 'commit')
    // An abort may overtake its prepare. A commit cannot.
    else if (outcome === 'abort' && !this.#isResolved(id)) this.#remember(id, outcome)
  }

  /** `isForwarded`: it comes from the termination protocol, not the client, so it applies even when sealed. */
  preCommit(id: string, isForwarded: boolean): Stage {
    const record = this.prepared.get(id)
    if (record && (isForwarded || !record.isSealed)) this.prepared.set(id, { ...record, isPreCommitted: true })
    return this.stageOf(id)
  }

  /**
   * Reports the stage to the termination protocol, and blocks the client's pre-commit. A group that has not voted
   * aborts.
   */
  seal(id: string): Stage {
    const record = this.prepared.get(id)
    if (record) this.prepared.set(id, { ...record, isSealed: true })
    else if (!this.#isResolved(id)) this.#remember(id, 'abort')
    return this.stageOf(id)
  }

  /** What this group knows of a transaction. `open`: prepared. `forgotten`: the id is unknown. */
  stageOf(id: string): Stage {
    const record = this.prepared.get(id)
    if (record) return record.isPreCommitted ? 'pre-committed' : 'open'
    return this.#resolved.get(id) ?? 'forgotten'
  }

  /**
   * Executes an attempt of a saga step at most once. A result that is not final gets no receipt, and the attempt is
   * sent again.
   */
  step(attempt: string, transaction: Transaction, isUndo: boolean): LedgerReply {
    const receipt = this.receipts.get(attempt)
    if (receipt) return vote(receipt)
    if (this.#isResolved(attempt)) return this.#tooLate(attempt)
    if (this.receipts.size >= this.#limits.receiptsMax) return { kind: 'busy' }
    const reply =
      this.#host.refusal(keysOf(transaction)) ??
      this.#locked(transaction) ??
      this.#host.transact({ ...transaction, read: [] })
    // A lock is temporary, and a compensation must be retried until it succeeds.
    const isFinal = reply.kind !== 'locked' && !(isUndo && reply.kind === 'unmet')
    if (isFinal) this.receipts.set(attempt, reply)
    return vote(reply)
  }

  #locked(transaction: Transaction): Reply | null {
    const holder = this.locks.holderOfTransaction(transaction)
    return holder === null ? null : { kind: 'locked', transaction: holder }
  }

  #floorOf(id: string): number {
    return this.#floors.get(String(coordinatorOf(id))) ?? 0
  }

  #isResolved(id: string): boolean {
    return this.#resolved.get(id) !== undefined || serialOf(id) < this.#floorOf(id)
  }

  #tooLate(id: string): LedgerReply {
    return { kind: 'too-late', floor: this.#floorOf(id) }
  }

  #remember(id: string, outcome: Outcome): void {
    this.#resolved.set(id, outcome)
    for (const [evictedId, evictedOutcome] of this.#resolved.trim(this.#limits.outcomesMax)) {
      // A late prepare of an aborted transaction cannot commit: the leader queries the coordinator, and aborts it.
      if (evictedOutcome === 'abort') continue
      const [coordinator, floor] = [
        String(coordinatorOf(evictedId)),
        Math.max(this.#floorOf(evictedId), serialOf(evictedId) + 1),
      ]
      this.#floors.delete(coordinator)
      this.#floors.set(coordinator, floor)
      this.#floors.trim(this.#limits.floorsMax)
    }
  }
}
