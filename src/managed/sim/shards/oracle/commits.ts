/** Checks atomic commit (2PC and 3PC) by following each cross-group transaction through the logs of all its groups. */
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
  #holds: Locks[] = []
  #blockedMsMax = 0

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
  }

  /** Describes a transaction that still holds locks; null if none does. */
  get unresolved(): string | null {
    const [hold] = this.#holds
    return hold ? `transaction ${hold.transaction.id} still holds keys of group ${hold.group}` : null
  }

  get metrics(): Pick<ShardRunMetrics, 'transactions' | 'blockedMsMax'> {
    const outcomes = [...this.#transactions.values()].map((each) => each.outcomes)
    const count = (commits: boolean, aborts: boolean): number =>
      outcomes.filter((each) => 'commit' in each === commits && 'abort' in each === aborts).length
    const blockedMsMax = Math.max(
      this.#blockedMsMax,
      ...this.#holds.map(({ sinceMs }) => this.#cluster.nowMs - sinceMs),
    )
    return {
      transactions: { committed: count(true, false), aborted: count(false, true), mixed: count(true, true) },
      blockedMsMax,
    }
  }

  /** Returns the objects that prepared transactions would write in this group. */
  pendingIn(group: number): readonly Name[] {
    return this.#holds.flatMap((hold) => (hold.group === group ? writtenBy(hold.part) : []))
  }

  acknowledgedCommit(id: string, client: string): void {
    const tracked = this.#transactions.get(id)
    if (tracked) this.#recordOutcome(tracked, 'commit', `${client} was told that it is committed`)
  }

  /** `seen` has every object that the entry could have changed. */
  applied(machine: ShardMachine, request: LedgerRequest | null, replyBytes: Uint8Array, seen: readonly Change[]): void {
    const { group } = machine
    const reply = request && decodeLedgerReply(replyBytes)
    if (request && reply) this.#handle(group, request, reply, seen)
    for (const { transaction, part } of this.#holds.filter((hold) => hold.group === group)) {
      const changed = seen.find(({ name, before, after }) => before !== after && usedBy(part).includes(name))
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

  #handle(group: number, request: LedgerRequest, reply: LedgerReply, seen: readonly Change[]): void {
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
      for (const { id, outcome } of request.resolutions) this.#resolve(group, id, outcome, seen)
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
      this.#resolve(group, tracked.id, stage, seen)
    }
  }

  #prepare(group: number, transaction: TrackedTransaction, part: Transaction, replyKind: string): void {
    const others = this.#holds.filter((hold) => hold.group === group)
    if (others.some((hold) => hold.transaction === transaction)) return
    if (replyKind !== 'transacted')
      return this.#cluster.emit('step', `Group ${group} says no to ${transaction.id}: ${replyKind}`, { group })
    const conflicting = others.find(
      (hold) =>
        writtenBy(hold.part).some((name) => usedBy(part).includes(name)) ||
        writtenBy(part).some((name) => usedBy(hold.part).includes(name)),
    )
    if (conflicting)
      this.#fail(
        'Locked Until Resolved',
        `Group ${group} prepares ${transaction.id} on keys that ${conflicting.transaction.id} holds.`,
      )
    this.#holds.push({ transaction, group, part, sinceMs: this.#cluster.nowMs })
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

  #resolve(group: number, id: string, outcome: Outcome, seen: readonly Change[]): void {
    const hold = this.#holds.find((each) => each.group === group && each.transaction.id === id)
    if (hold === undefined) return
    this.#holds = this.#holds.filter((each) => each !== hold)
    const heldMs = this.#cluster.nowMs - hold.sinceMs
    this.#blockedMsMax = Math.max(this.#blockedMsMax, heldMs)
    if (heldMs > IN_DOUBT_MS) this.#cluster.trace.cover('in-doubt')
    this.#step(
      group === hold.transaction.coordinator ? null : 'resolve',
      group,
      hold.transaction,
      `${outcome}s ${id}, and unlocks its keys`,
      { outcome },
    )
    this.#recordOutcome(
      hold.transaction,
      outcome,
      `group ${group} has ${outcome === 'commit' ? 'committed' : 'aborted'} it`,
    )
    if (outcome === 'commit' && hold.transaction.decided === null && this.#cluster.plan.commit === 'two-phase')
      this.#fail('Atomic', `Group ${group} commits ${id} before its coordinator has decided.`)
    for (const write of hold.part.write) {
      const { name, before = null, after = null } = seen.find((each) => each.name === nameOf(write)) ?? {}
      if (after !== (outcome === 'commit' ? afterWrite(write, before) : before))
        this.#fail('Atomic', `Group ${group} ${outcome}s ${id}, and ${name} goes from ${before} to ${after}.`)
    }
  }

  #recordOutcome({ id, groups, yesVotes, outcomes }: TrackedTransaction, outcome: Outcome, who: string): void {
    outcomes[outcome] ??= who
    const missingVote = groups.find((group) => !yesVotes.has(group))
    if (outcome === 'commit' && missingVote !== undefined)
      this.#fail('Every Yes', `Transaction ${id}: ${who}, and the log of group ${missingVote} has no yes.`)
    if (outcomes.commit !== undefined && outcomes.abort !== undefined)
      this.#fail('Atomic', `Transaction ${id}: ${outcomes.commit}, and ${outcomes.abort}.`)
  }

  #step(
    step: Step | null,
    group: number,
    { coordinator, groups }: TrackedTransaction,
    text: string,
    about?: Pick<ShardEvent, 'keys' | 'outcome'>,
  ): void {
    this.#cluster.emit('step', `Group ${group} ${text}`, { group, ...about, ...(step && { step }) })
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
