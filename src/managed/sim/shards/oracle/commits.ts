/**
 * Checks atomic commit (2PC and 3PC) by following each cross-group transaction through the logs of all its groups.
 *
 * A ledger request is a log entry of the commit protocol. A `part` is one group's share of a transaction, and the reply
 * `transacted` is a yes vote. `resolve` applies the decision at a participant, and `seal` and `pass-on` belong to 3PC's
 * termination protocol. A `Name` is an object's type and key.
 */
import { decodeLedgerReply, type LedgerReply, type LedgerRequest, type ShardMachine } from '#managed/core/shards'
import { decodeReply, encodeQuery, type Transaction, type TransactionWrite } from '#managed/core/statemachine'
import type { ShardCluster } from '../cluster'
import type { Step } from '../plan'
import type { ShardEvent, ShardRunMetrics } from '../types'
import { keyIn, nameOf, SOURCE, textOf, writtenBy, type Change, type Name } from './contents'

type Outcome = 'commit' | 'abort'

interface TrackedTransaction {
  readonly id: string
  readonly coordinator: number
  readonly groups: readonly number[]
  readonly yesVotes: Set<number>
  decided: Outcome | null
  /** For each outcome, a description of who first acted on it. Having both violates atomicity. */
  readonly outcomes: Partial<Record<Outcome, string>>
}

/** The locks that a prepared transaction holds in one group. */
interface Locks {
  readonly transaction: TrackedTransaction
  readonly group: number
  readonly part: Transaction
  readonly sinceMs: number
}

/** A transaction that holds keys for this long counts as in doubt. */
const IN_DOUBT_MS = 1_000
const usedBy = (part: Transaction): readonly Name[] => [
  ...writtenBy(part),
  ...[...part.read, ...part.expect.map(({ key }) => key)].map((key): Name => `key ${key}`),
]

function afterWrite(write: TransactionWrite, before: string | null): string | null {
  if (write.kind === 'add') return Number(before) + write.delta === 0 ? null : String(Number(before) + write.delta)
  return write.kind === 'delete' ? null : `${(write.kind === 'append' ? before : null) ?? ''}${textOf(write.value)}`
}

export class Commits {
  readonly #cluster: ShardCluster
  readonly #transactions = new Map<string, TrackedTransaction>()
  #locks: Locks[] = []
  #blockedMsMax = 0

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
  }

  /** Describes a transaction that still holds locks; null if none does. */
  get unresolved(): string | null {
    const [locks] = this.#locks
    return locks ? `transaction ${locks.transaction.id} still holds keys of group ${locks.group}` : null
  }

  get metrics(): Pick<ShardRunMetrics, 'transactions' | 'blockedMsMax'> {
    const outcomes = [...this.#transactions.values()].map((each) => each.outcomes)
    const count = (commits: boolean, aborts: boolean): number =>
      outcomes.filter((each) => 'commit' in each === commits && 'abort' in each === aborts).length
    const blockedMsMax = Math.max(
      this.#blockedMsMax,
      ...this.#locks.map(({ sinceMs }) => this.#cluster.nowMs - sinceMs),
    )
    return {
      transactions: { committed: count(true, false), aborted: count(false, true), mixed: count(true, true) },
      blockedMsMax,
    }
  }

  /** Returns the objects that prepared transactions would write in this group. */
  pendingIn(group: number): readonly Name[] {
    return this.#locks.flatMap((locks) => (locks.group === group ? writtenBy(locks.part) : []))
  }

  acknowledgedCommit(id: string, client: string): void {
    const tracked = this.#transactions.get(id)
    if (tracked) this.#recordOutcome(tracked, 'commit', `${client} was told that it is committed`)
  }

  /** Checks one applied log entry. `changes` has every object that the entry could have changed. */
  applied(
    machine: ShardMachine,
    request: LedgerRequest | null,
    replyBytes: Uint8Array,
    changes: readonly Change[],
  ): void {
    const { group } = machine
    const reply = request && decodeLedgerReply(replyBytes)
    if (request && reply) this.#handle(group, request, reply, changes)
    for (const { transaction, part } of this.#locks.filter((locks) => locks.group === group)) {
      const changed = changes.find(({ name, before, after }) => before !== after && usedBy(part).includes(name))
      if (changed)
        this.#fail(
          'Locked Until Resolved',
          `Group ${group} changes ${changed.name}, which transaction ${transaction.id} holds.`,
        )
      for (const name of writtenBy(part)) {
        const replyKind = decodeReply(
          machine.query(encodeQuery({ kind: name.startsWith('counter') ? 'count' : 'get', key: keyIn(name) })),
        )?.kind
        if (replyKind !== 'locked')
          this.#fail(
            'Locked Until Resolved',
            `Group ${group} would answer a read of ${name} with ${replyKind}, and transaction ${transaction.id} holds it.`,
          )
      }
    }
  }

  #handle(group: number, request: LedgerRequest, reply: LedgerReply, changes: readonly Change[]): void {
    const stage = reply.kind === 'stages' ? reply.stages[0] : undefined
    const tracked = 'id' in request ? this.#transactions.get(request.id) : undefined
    if (request.kind === 'begin' && reply.kind === 'begun') {
      const begun = {
        id: reply.id,
        coordinator: group,
        groups: request.groups,
        yesVotes: new Set<number>(),
        decided: null,
        outcomes: {},
      }
      this.#transactions.set(reply.id, begun)
      this.#step('begin', group, begun, `begins transaction ${reply.id} over the groups ${request.groups.join(', ')}`)
    } else if (request.kind === 'resolve')
      for (const { id, outcome } of request.resolutions) this.#resolve(group, id, outcome, changes)
    else if (request.kind === 'forget')
      for (const each of request.ids.flatMap((id) => this.#transactions.get(id) ?? []))
        this.#step('end', group, each, `forgets ${each.id}`)
    else if (tracked === undefined) return
    else if (request.kind === 'prepare')
      this.#prepare(group, tracked, request.part, reply.kind === 'vote' ? reply.reply.kind : reply.kind)
    else if ((request.kind === 'pre-commit' || request.kind === 'pass-on') && stage === 'pre-committed')
      this.#step('pre-commit', group, tracked, `pre-commits ${tracked.id}`)
    else if (request.kind === 'seal')
      this.#cluster.emit('step', `Group ${group} is asked how far it is with ${tracked.id}, and says ${stage}`, {
        group,
      })
    else if (request.kind === 'decide' && (stage === 'commit' || stage === 'abort')) {
      this.#decide(tracked, stage)
      this.#resolve(group, tracked.id, stage, changes)
    }
  }

  #prepare(group: number, transaction: TrackedTransaction, part: Transaction, replyKind: string): void {
    const others = this.#locks.filter((locks) => locks.group === group)
    if (others.some((locks) => locks.transaction === transaction)) return
    if (replyKind !== 'transacted')
      return this.#cluster.emit('step', `Group ${group} says no to ${transaction.id}: ${replyKind}`, { group })
    const conflicting = others.find(
      (locks) =>
        writtenBy(locks.part).some((name) => usedBy(part).includes(name)) ||
        writtenBy(part).some((name) => usedBy(locks.part).includes(name)),
    )
    if (conflicting)
      this.#fail(
        'Locked Until Resolved',
        `Group ${group} prepares ${transaction.id} on keys that ${conflicting.transaction.id} holds.`,
      )
    this.#locks.push({ transaction, group, part, sinceMs: this.#cluster.nowMs })
    transaction.yesVotes.add(group)
    const keys = [...new Set(usedBy(part).map(keyIn))]
    this.#step('prepare', group, transaction, `prepares ${transaction.id}: it locks ${keys.join(', ')} and says yes`, {
      keys,
    })
    if (transaction.yesVotes.size === transaction.groups.length) this.#cluster.steps.happened('prepared', {})
  }

  #decide(tracked: TrackedTransaction, outcome: Outcome): void {
    const { id, coordinator, decided } = tracked
    if (decided === outcome) return
    this.#step('decide', coordinator, tracked, `decides to ${outcome} ${id}`)
    if (decided !== null)
      this.#fail('Decided Once', `Group ${coordinator} decided to ${decided} ${id}, and now decides to ${outcome} it.`)
    tracked.decided = outcome
    this.#cluster.trace.cover(outcome === 'commit' ? 'committed' : 'aborted')
    this.#recordOutcome(tracked, outcome, `its coordinator, group ${coordinator}, decided to ${outcome}`)
  }

  #resolve(group: number, id: string, outcome: Outcome, changes: readonly Change[]): void {
    const locks = this.#locks.find((each) => each.group === group && each.transaction.id === id)
    if (locks === undefined) return
    this.#locks = this.#locks.filter((each) => each !== locks)
    const heldMs = this.#cluster.nowMs - locks.sinceMs
    this.#blockedMsMax = Math.max(this.#blockedMsMax, heldMs)
    if (heldMs > IN_DOUBT_MS) this.#cluster.trace.cover('in-doubt')
    this.#step(
      group === locks.transaction.coordinator ? null : 'resolve',
      group,
      locks.transaction,
      `${outcome}s ${id}, and unlocks its keys`,
      { outcome },
    )
    this.#recordOutcome(
      locks.transaction,
      outcome,
      `group ${group} has ${outcome === 'commit' ? 'committed' : 'aborted'} it`,
    )
    if (outcome === 'commit' && locks.transaction.decided === null && this.#cluster.plan.commit === 'two-phase')
      this.#fail('Atomic', `Group ${group} commits ${id} before its coordinator has decided.`)
    for (const write of locks.part.write) {
      const { name, before = null, after = null } = changes.find((each) => each.name === nameOf(write)) ?? {}
      if (after !== (outcome === 'commit' ? afterWrite(write, before) : before))
        this.#fail('Atomic', `Group ${group} ${outcome}s ${id}, and ${name} goes from ${before} to ${after}.`)
    }
  }

  #recordOutcome({ id, groups, yesVotes, outcomes }: TrackedTransaction, outcome: Outcome, description: string): void {
    outcomes[outcome] ??= description
    const missingVote = groups.find((group) => !yesVotes.has(group))
    if (outcome === 'commit' && missingVote !== undefined)
      this.#fail('Every Yes', `Transaction ${id}: ${description}, and the log of group ${missingVote} has no yes.`)
    if (outcomes.commit !== undefined && outcomes.abort !== undefined)
      this.#fail('Atomic', `Transaction ${id}: ${outcomes.commit}, and ${outcomes.abort}.`)
  }

  /** Adds a line to the transcript and, unless `step` is null, fires the faults that wait for that step. */
  #step(
    step: Step | null,
    group: number,
    { coordinator, groups }: TrackedTransaction,
    text: string,
    details?: Pick<ShardEvent, 'keys' | 'outcome'>,
  ): void {
    this.#cluster.emit('step', `Group ${group} ${text}`, { group, ...details, ...(step && { step }) })
    if (step)
      this.#cluster.steps.happened(step, {
        stepping: group,
        coordinator,
        participant: groups.find((each) => each !== coordinator) ?? coordinator,
      })
  }

  #fail(invariant: string, message: string): void {
    this.#cluster.fail({ invariant, source: SOURCE, message })
  }
}
