/** Follows each transaction over several groups through the logs of all of them. */
import { decodeLedgerReply, type LedgerReply, type LedgerRequest, type ShardMachine } from '#managed/core/shards'
import { decodeReply, encodeQuery, type Transaction, type TransactionWrite } from '#managed/core/statemachine'
import type { ShardCluster } from '../cluster'
import type { Step } from '../plan'
import type { ShardEvent, ShardFigures } from '../types'
import { keyIn, nameOf, SOURCE, textOf, writtenBy, type Change, type Name } from './contents'

type Outcome = 'commit' | 'abort'

interface Followed {
  readonly id: string
  readonly coordinator: number
  readonly groups: readonly number[]
  readonly yes: Set<number>
  decided: Outcome | null
  /** Who first acted on each outcome, in words. */
  readonly sides: Partial<Record<Outcome, string>>
}

interface Hold {
  readonly of: Followed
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
  readonly #followed = new Map<string, Followed>()
  #holds: Hold[] = []
  #blockedMsMax = 0

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
  }

  /** A transaction that still holds keys, in words; null if none does. */
  get unresolved(): string | null {
    const [hold] = this.#holds
    return hold ? `transaction ${hold.of.id} still holds keys of group ${hold.group}` : null
  }

  get figures(): Pick<ShardFigures, 'transactions' | 'blockedMsMax'> {
    const sides = [...this.#followed.values()].map((each) => each.sides)
    const count = (commits: boolean, aborts: boolean): number =>
      sides.filter((each) => 'commit' in each === commits && 'abort' in each === aborts).length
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

  toldCommitted(id: string, client: string): void {
    const followed = this.#followed.get(id)
    if (followed) this.#took(followed, 'commit', `${client} was told that it is committed`)
  }

  /** `seen` has every object that the entry could have changed. */
  applied(machine: ShardMachine, request: LedgerRequest | null, replyBytes: Uint8Array, seen: readonly Change[]): void {
    const { group } = machine
    const reply = request && decodeLedgerReply(replyBytes)
    if (request && reply) this.#take(group, request, reply, seen)
    for (const { of, part } of this.#holds.filter((hold) => hold.group === group)) {
      const changed = seen.find(({ name, before, after }) => before !== after && usedBy(part).includes(name))
      if (changed)
        this.#fail('Locked Until Resolved', `Group ${group} changes ${changed.name}, which transaction ${of.id} holds.`)
      for (const name of writtenBy(part)) {
        const answer = decodeReply(
          machine.query(encodeQuery({ kind: name.startsWith('counter') ? 'count' : 'get', key: keyIn(name) })),
        )?.kind
        if (answer !== 'locked')
          this.#fail(
            'Locked Until Resolved',
            `Group ${group} would answer a read of ${name} with ${answer}, and transaction ${of.id} holds it.`,
          )
      }
    }
  }

  #take(group: number, request: LedgerRequest, reply: LedgerReply, seen: readonly Change[]): void {
    const stage = reply.kind === 'stages' ? reply.stages[0] : undefined
    const followed = 'id' in request ? this.#followed.get(request.id) : undefined
    if (request.kind === 'begin' && reply.kind === 'begun') {
      const begun = {
        id: reply.id,
        coordinator: group,
        groups: request.groups,
        yes: new Set<number>(),
        decided: null,
        sides: {},
      }
      this.#followed.set(reply.id, begun)
      this.#step('begin', group, begun, `begins transaction ${reply.id} over the groups ${request.groups.join(', ')}`)
    } else if (request.kind === 'resolve')
      for (const { id, outcome } of request.resolutions) this.#resolve(group, id, outcome, seen)
    else if (request.kind === 'forget')
      for (const each of request.ids.flatMap((id) => this.#followed.get(id) ?? []))
        this.#step('end', group, each, `forgets ${each.id}`)
    else if (followed === undefined) return
    else if (request.kind === 'prepare')
      this.#prepare(group, followed, request.part, reply.kind === 'vote' ? reply.reply.kind : reply.kind)
    else if ((request.kind === 'pre-commit' || request.kind === 'pass-on') && stage === 'pre-committed')
      this.#step('pre-commit', group, followed, `pre-commits ${followed.id}`)
    else if (request.kind === 'seal')
      this.#cluster.tell('step', `Group ${group} is asked how far it is with ${followed.id}, and says ${stage}`, {
        group,
      })
    else if (request.kind === 'decide' && (stage === 'commit' || stage === 'abort')) {
      this.#decide(followed, stage)
      this.#resolve(group, followed.id, stage, seen)
    }
  }

  #prepare(group: number, of: Followed, part: Transaction, answer: string): void {
    const others = this.#holds.filter((hold) => hold.group === group)
    if (others.some((hold) => hold.of === of)) return
    if (answer !== 'transacted')
      return this.#cluster.tell('step', `Group ${group} says no to ${of.id}: ${answer}`, { group })
    const rival = others.find(
      (hold) =>
        writtenBy(hold.part).some((name) => usedBy(part).includes(name)) ||
        writtenBy(part).some((name) => usedBy(hold.part).includes(name)),
    )
    if (rival)
      this.#fail('Locked Until Resolved', `Group ${group} prepares ${of.id} on keys that ${rival.of.id} holds.`)
    this.#holds.push({ of, group, part, sinceMs: this.#cluster.nowMs })
    of.yes.add(group)
    const keys = [...new Set(usedBy(part).map(keyIn))]
    this.#step('prepare', group, of, `prepares ${of.id}: it locks ${keys.join(', ')} and says yes`, { keys })
    if (of.yes.size === of.groups.length) this.#cluster.steps.happened('prepared', {})
  }

  #decide(followed: Followed, outcome: Outcome): void {
    const { id, coordinator, decided } = followed
    if (decided === outcome) return
    this.#step('decide', coordinator, followed, `decides to ${outcome} ${id}`)
    if (decided !== null)
      this.#fail('Decided Once', `Group ${coordinator} decided to ${decided} ${id}, and now decides to ${outcome} it.`)
    followed.decided = outcome
    this.#cluster.trace.did(outcome === 'commit' ? 'committed' : 'aborted')
    this.#took(followed, outcome, `its coordinator, group ${coordinator}, decided to ${outcome}`)
  }

  #resolve(group: number, id: string, outcome: Outcome, seen: readonly Change[]): void {
    const hold = this.#holds.find((each) => each.group === group && each.of.id === id)
    if (hold === undefined) return
    this.#holds = this.#holds.filter((each) => each !== hold)
    const heldMs = this.#cluster.nowMs - hold.sinceMs
    this.#blockedMsMax = Math.max(this.#blockedMsMax, heldMs)
    if (heldMs > IN_DOUBT_MS) this.#cluster.trace.did('in-doubt')
    this.#step(
      group === hold.of.coordinator ? null : 'resolve',
      group,
      hold.of,
      `${outcome}s ${id}, and unlocks its keys`,
      { outcome },
    )
    this.#took(hold.of, outcome, `group ${group} has ${outcome === 'commit' ? 'committed' : 'aborted'} it`)
    if (outcome === 'commit' && hold.of.decided === null && this.#cluster.plan.commit === 'two-phase')
      this.#fail('Atomic', `Group ${group} commits ${id} before its coordinator has decided.`)
    for (const write of hold.part.write) {
      const { name, before = null, after = null } = seen.find((each) => each.name === nameOf(write)) ?? {}
      if (after !== (outcome === 'commit' ? afterWrite(write, before) : before))
        this.#fail('Atomic', `Group ${group} ${outcome}s ${id}, and ${name} goes from ${before} to ${after}.`)
    }
  }

  #took({ id, groups, yes, sides }: Followed, outcome: Outcome, who: string): void {
    sides[outcome] ??= who
    const silent = groups.find((group) => !yes.has(group))
    if (outcome === 'commit' && silent !== undefined)
      this.#fail('Every Yes', `Transaction ${id}: ${who}, and the log of group ${silent} has no yes.`)
    if (sides.commit !== undefined && sides.abort !== undefined)
      this.#fail('Atomic', `Transaction ${id}: ${sides.commit}, and ${sides.abort}.`)
  }

  #step(
    step: Step | null,
    group: number,
    { coordinator, groups }: Followed,
    text: string,
    about?: Pick<ShardEvent, 'keys' | 'outcome'>,
  ): void {
    this.#cluster.tell('step', `Group ${group} ${text}`, { group, ...about, ...(step && { step }) })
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
