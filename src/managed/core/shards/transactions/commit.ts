/**
 * The client's side of a transaction. If one group owns all keys, it is one log entry. Otherwise the client drives
 * two-phase or three-phase commit: begin at the coordinator group, prepare at all participants, then log the decision
 * at the coordinator. See docs/internals/protocols/transactions.md.
 *
 * Requests go to a group's ledger: its replicated record of transactions. A participant votes yes with `transacted`,
 * and no with `unmet` (a failed precondition or limit), `moved` (it does not own a key) or `locked`. A group is
 * `silent` if it does not respond within the timeout, usually `askMs`. A `Procedure` is a coroutine that yields to wait
 * for replies and timers.
 */
import { keysOf, type Reply, type Transaction } from '../../statemachine'
import { all, currentEnvironment, type Procedure, type Environment } from '../procedure'
import type { CommitTimes } from './limits'
import { randomNonce, send, stageIn, type LedgerResponse, type Outcome } from './requests'
import { retry, busy, handleFailure, withRetries, type Retry, type Failed, type Routes } from './routes'

export type TransactionOutcome =
  /** `values` are those of `read`. The id is null if the transaction was one log entry. */
  | {
      readonly kind: 'committed'
      readonly id: string | null
      readonly values: readonly (Uint8Array | null)[]
      readonly groups: readonly number[]
    }
  | Extract<Reply, { kind: 'unmet' }>
  /** Transaction `id` held one of the keys until the deadline. Nothing was changed. */
  | { readonly kind: 'locked'; readonly id: string }
  | Failed
  | { readonly kind: 'unknown'; readonly id: string | null; readonly message: string }

type Attempt = Procedure<TransactionOutcome | Retry<TransactionOutcome>>

/** The share of a transaction whose keys one group owns. */
interface Part {
  readonly group: number
  readonly transaction: Transaction
  readonly keys: readonly [string, ...string[]]
}

/** `untilMs` is the deadline on the environment's clock. */
export function* transactAcross(
  transaction: Transaction,
  routes: Routes,
  untilMs: number,
): Procedure<TransactionOutcome> {
  const commit = new Commit(transaction, routes, untilMs, yield* currentEnvironment())
  return yield* withRetries(() => commit.attempt(), routes.times, untilMs)
}

/** Splits a transaction by owning group. The first part has the first written key, and its group coordinates. */
function split(whole: Transaction, routes: Routes): Part[] {
  const owners = new Map(keysOf(whole).map((key) => [key, routes.groupOf(key)]))
  return [...new Set(owners.values())].map((group) => {
    const isOwn = (key: string): boolean => owners.get(key) === group
    const transaction = {
      expect: whole.expect.filter(({ key }) => isOwn(key)),
      read: whole.read.filter(isOwn),
      write: whole.write.filter(({ key }) => isOwn(key)),
    }
    return { group, transaction, keys: keysOf(transaction) as [string, ...string[]] }
  })
}

const replyIn = (response: LedgerResponse): Reply | null => (response.kind === 'vote' ? response.reply : null)
const isYes = (response: LedgerResponse): boolean => replyIn(response)?.kind === 'transacted'

class Commit {
  readonly #transaction: Transaction
  readonly #routes: Routes
  readonly #untilMs: number
  readonly #env: Environment
  readonly #times: CommitTimes
  /**
   * By coordinator: the lowest transaction serial that all participants accept. A coordinator numbers its transactions,
   * and its counter can go back when it is restarted from a survivor after quorum loss. A participant replies
   * `too-late` to a serial that it may already have resolved, with the lowest that it accepts (`floor`).
   */
  readonly #minimumSerials = new Map<number, number>()

  constructor(transaction: Transaction, routes: Routes, untilMs: number, env: Environment) {
    this.#transaction = transaction
    this.#routes = routes
    this.#untilMs = untilMs
    this.#env = env
    this.#times = routes.times
  }

  /** A request's timeout: the time to the deadline, but at least `graceMs`, capped at `atMostMs`. */
  #timeoutMs(atMostMs = Infinity): number {
    return Math.min(atMostMs, Math.max(this.#untilMs - this.#env.nowMs(), this.#times.graceMs))
  }

  *attempt(): Attempt {
    const parts = split(this.#transaction, this.#routes)
    const [first] = parts
    if (first === undefined) return { kind: 'committed', id: null, values: [], groups: [] }
    if (parts.length === 1) return yield* this.#inOneEntry(first)
    const failure = yield* this.#probeSilentGroups(parts)
    if (failure !== null) return retry(failure)
    const {
      group: coordinator,
      keys: [key],
    } = first
    const groups = parts.map(({ group }) => group)
    const begin = {
      kind: 'begin',
      key,
      groups,
      nonce: randomNonce(this.#env.random),
      floor: this.#minimumSerials.get(coordinator) ?? 0,
    } as const
    // Earlier transactions' decisions release locks. Send the coordinator's now, and the others with the prepares.
    this.#routes.unsentDecisions.send(coordinator)
    const beginResponse = yield* this.#routes.unsentDecisions.holdDuring(
      groups,
      send(coordinator, begin, this.#timeoutMs(this.#times.askMs)),
    )
    if (beginResponse.kind !== 'begun')
      return retry(yield* handleFailure(beginResponse, coordinator, key, this.#routes))
    const { id } = beginResponse
    const votes = yield* all(
      parts.map(({ group, transaction: part }) =>
        send(group, { kind: 'prepare', id, groups, part }, this.#timeoutMs(this.#times.abortAfterMs)),
      ),
    )
    for (const [at, vote] of votes.entries()) {
      if (vote.kind === 'too-late')
        this.#minimumSerials.set(coordinator, Math.max(vote.floor, this.#minimumSerials.get(coordinator) ?? 0))
      if (vote.kind === 'silent') this.#routes.silent.add(groups[at] as number)
    }
    if (!votes.every(isYes)) return yield* this.#abort(id, coordinator, parts, votes)
    const committed = { kind: 'committed', id, values: this.#valuesIn(parts, votes), groups } as const
    if (this.#routes.table().commit === 'three-phase') return yield* this.#inThreePhases(committed, coordinator)
    const outcome = yield* this.#decide(id, coordinator, groups, 'commit')
    if (outcome === null) return inDoubt(id, coordinator)
    return outcome === 'commit'
      ? committed
      : retry({ kind: 'failed', code: 'busy', message: `Transaction ${id} took too long, and was aborted.` })
  }

  /**
   * Probes the groups that left an earlier prepare unanswered, and returns null if all respond. Without this, each
   * attempt would lock the other groups' keys until its deadline.
   */
  *#probeSilentGroups(parts: readonly Part[]): Procedure<Failed | null> {
    for (const {
      group,
      keys: [key],
    } of parts) {
      if (!this.#routes.silent.has(group)) continue
      // A query for the owners of no keys serves as a ping.
      const response = yield* send(group, { kind: 'owners', keys: [] }, this.#timeoutMs(this.#times.askMs))
      if (response.kind === 'silent') return yield* handleFailure(response, group, key, this.#routes)
      this.#routes.silent.delete(group)
    }
    return null
  }

  *#inOneEntry(part: Part): Attempt {
    const response = yield* this.#routes.operate(
      { kind: 'transact', transaction: part.transaction },
      part.group,
      this.#untilMs,
    )
    if (response.kind === 'unknown') return { ...response, id: null }
    if (response.kind === 'failed') {
      // `operate` has already retried at this group, so another attempt helps only if the key has a new owner.
      yield* this.#routes.refreshRoute(part.keys[0])
      return this.#routes.groupOf(part.keys[0]) === part.group ? response : retry(response)
    }
    const { reply } = response
    if (reply.kind === 'transacted') return { kind: 'committed', id: null, values: reply.values, groups: [part.group] }
    if (reply.kind === 'unmet') return reply
    if (reply.kind === 'locked' || reply.kind === 'moved')
      return retry(yield* this.#handleRejection(part, { kind: 'vote', reply, mayHaveActed: false }))
    return { kind: 'failed', code: 'refused', message: `Group ${part.group} answered ${reply.kind}.` }
  }

  /** Proposes a decision. Returns the one that the coordinator logged first, or null if that is unknown. */
  *#decide(id: string, coordinator: number, groups: readonly number[], wanted: Outcome): Procedure<Outcome | null> {
    const outcome = stageIn(yield* send(coordinator, { kind: 'decide', id, outcome: wanted }, this.#timeoutMs()))
    // Only this client can commit, so if it wants to abort and the coordinator has no record, the outcome was abort.
    if (outcome === 'forgotten' && wanted === 'abort') return wanted
    if (outcome !== 'commit' && outcome !== 'abort') return null
    for (const group of groups) if (group !== coordinator) this.#routes.unsentDecisions.add(group, { id, outcome })
    return outcome
  }

  /** Aborts after a missing or negative vote. A failed precondition is final; other causes allow a retry. */
  *#abort(id: string, coordinator: number, parts: readonly Part[], votes: readonly LedgerResponse[]): Attempt {
    const outcome = yield* this.#decide(
      id,
      coordinator,
      parts.map(({ group }) => group),
      'abort',
    )
    const unmet = votes.map(replyIn).filter((reply) => reply?.kind === 'unmet')
    const finalRejection = unmet.find(({ why }) => why === 'mismatch') ?? unmet[0]
    if (finalRejection) return finalRejection
    const refusals: TransactionOutcome[] = []
    for (const [at, vote] of votes.entries())
      if (!isYes(vote)) refusals.push(yield* this.#handleRejection(parts[at] as Part, vote))
    const locked = refusals.find(({ kind }) => kind === 'locked')
    // The abort is unconfirmed, so this attempt may still hold locks: do not retry.
    if (outcome === null) return locked ?? inDoubt(id, coordinator)
    return retry(locked ?? (refusals[0] as TransactionOutcome))
  }

  /** Converts a rejection to an outcome. `moved` does not say which key moved, so it asks for all their owners. */
  *#handleRejection({ group, keys }: Part, response: LedgerResponse): Procedure<TransactionOutcome> {
    const reply = replyIn(response)
    if (reply?.kind === 'locked') return { kind: 'locked', id: reply.transaction }
    if (reply?.kind !== 'moved' || keys.length === 1)
      return yield* handleFailure(response, group, keys[0], this.#routes)
    const owners = yield* send(group, { kind: 'owners', keys }, this.#timeoutMs(this.#times.askMs))
    for (const [at, key] of keys.entries()) {
      const owner = owners.kind === 'owners' ? (owners.groups[at] ?? group) : group
      if (owner !== group && this.#routes.groupOf(key) === group)
        yield* this.#routes.followRedirect(key, { ...reply, group: owner })
    }
    return busy(group)
  }

  /** Once every group has pre-committed, each commits even if the coordinator is gone. */
  *#inThreePhases(
    committed: Extract<TransactionOutcome, { kind: 'committed' }> & { readonly id: string },
    coordinator: number,
  ): Attempt {
    const { id, groups } = committed
    const stages = (yield* all(
      groups.map((group) => send(group, { kind: 'pre-commit', id }, this.#timeoutMs(this.#times.askMs))),
    )).map(stageIn)
    if (!stages.every((stage) => stage === 'pre-committed' || stage === 'commit')) {
      return {
        kind: 'unknown',
        id,
        message: `Not every group has pre-committed transaction ${id}. The groups end it by themselves.`,
      }
    }
    yield* this.#decide(id, coordinator, groups, 'commit')
    return committed
  }

  /** Collects the values that the participants read, in the order of the transaction's `read`. */
  #valuesIn(parts: readonly Part[], votes: readonly LedgerResponse[]): (Uint8Array | null)[] {
    const values = new Map<string, Uint8Array | null>()
    for (const [at, reply] of votes.map(replyIn).entries()) {
      if (reply?.kind === 'transacted')
        parts[at]?.transaction.read.forEach((key, index) => values.set(key, reply.values[index] ?? null))
    }
    return this.#transaction.read.map((key) => values.get(key) ?? null)
  }
}

const inDoubt = (id: string, coordinator: number): TransactionOutcome => ({
  kind: 'unknown',
  id,
  message: `Transaction ${id} is in doubt: its coordinator, group ${coordinator}, has not told the outcome.`,
})
