/** An in-memory sharded cluster for tests, with a client and with leaders that finish transactions and sagas. */
import { utf8Decode, utf8Encode } from '#core/base'
import type { ShardTable } from '#core/observation'
import type { Transaction, TransactionWrite } from '../../statemachine'
import { MemoryCluster } from '../cluster.fixture'
import { environmentWhile, run, waitFor, type GroupRequest, type Procedure } from '../procedure'
import { slotOf } from '#core/observation/slots'
import { ownerOf } from '../table'
import { transactAcross, type TransactionOutcome } from './commit'
import { finishWork } from './finish'
import { COMMIT_TIMES } from './limits'
import { decodeLedgerRequest } from './requests'
import { ResolutionQueue } from './resolution-queue'
import type { Routes } from './routes'
import { TransactionWatch } from './watch'

export const put = (key: string, value: string): TransactionWrite => ({ kind: 'put', key, value: utf8Encode(value) })
export const append = (key: string, value: string): TransactionWrite => ({
  kind: 'append',
  key,
  value: utf8Encode(value),
})
export const holds = (key: string, value: string): Transaction['expect'][number] => ({ key, value: utf8Encode(value) })
export const transaction = (parts: Partial<Transaction>): Transaction => ({ expect: [], read: [], write: [], ...parts })
export const stepOf = ({ payload }: GroupRequest): string => decodeLedgerRequest(payload)?.kind ?? 'other'

export class TransactionHarness extends MemoryCluster {
  /** Runs after a group has handled a request, before its leader looks for work. */
  afterStep: (request: GroupRequest) => void = () => undefined
  readonly #watches = new Map<number, TransactionWatch>()
  /** By group: the leader that runs `finishWork`. */
  readonly #leaders = new Map<number, object>()

  constructor(commit: ShardTable['commit'] = 'two-phase') {
    super(3, commit)
    this.onRequest = (request) => {
      this.afterStep(request)
      this.#lead(request.group)
    }
  }

  /** Returns the `at`th key that the group owns at first. */
  key(group: number, at = 0): string {
    for (let number = 0, left = at; ; number++)
      if (ownerOf(this.first, slotOf(`k${number}`)) === group && left-- === 0) return `k${number}`
  }

  /** Returns what the key holds, or else the kind of the reply. */
  get(key: string): string | null {
    const reply = this.query(this.groupOfKey(key), { kind: 'get', key })
    return reply.kind === 'value' ? utf8Decode(reply.value) : reply.kind
  }

  /** The routes of a new client, which knows the first table only. */
  routes(): Routes {
    const hints = new Map<number, number>()
    const learn = (key: string, hint = 0): unknown => hints.set(slotOf(key), hint === 0 ? this.groupOfKey(key) : hint)
    return {
      silent: new Set(),
      unsentDecisions: new ResolutionQueue(this.env, COMMIT_TIMES),
      times: COMMIT_TIMES,
      table: () => this.first,
      groupOf: (key) => hints.get(slotOf(key)) ?? ownerOf(this.first, slotOf(key)),
      followRedirect: (key, reply) => this.#soon(() => learn(key, reply.group)),
      refreshRoute: (key) => this.#soon(() => learn(key, undefined)),
      operate: (operation, group) =>
        this.#soon(() => ({ kind: 'answered', reply: this.operate(group, operation) }) as const),
    }
  }

  #soon<Value>(find: () => Value): Procedure<Value> {
    return waitFor((env, resume) => {
      env.after(1, () => {
        resume(find())
      })
    })
  }

  transacting(parts: Partial<Transaction>, withinMs = 10_000): Procedure<TransactionOutcome> {
    return transactAcross(transaction(parts), this.routes(), this.nowMs + withinMs)
  }

  transact(parts: Partial<Transaction>, withinMs?: number): TransactionOutcome {
    return this.finish(this.transacting(parts, withinMs))
  }

  #watch(group: number): TransactionWatch {
    const watch = this.#watches.get(group) ?? new TransactionWatch(group)
    this.#watches.set(group, watch)
    return watch
  }

  observe(group: number): ReturnType<TransactionWatch['observe']> {
    return this.#watch(group).observe(this.shard(group).ledger, this.nowMs, (slot) => ownerOf(this.table, slot))
  }

  #lead(group: number): void {
    if (group === 0 || this.down.has(group) || this.#leaders.has(group) || !this.shard(group).ledger.hasWork) return
    const leader = { ledger: () => this.shard(group).ledger, watch: this.#watch(group), table: () => this.table }
    this.#leaders.set(group, leader)
    run(
      finishWork(leader),
      environmentWhile(this.env, () => this.#leaders.get(group) === leader),
      () => this.#leaders.delete(group),
    )
  }

  /** The group loses its majority. */
  stop(group: number): void {
    this.down.add(group)
    this.#leaders.delete(group)
  }

  /** Simulates a new leader that has only a snapshot. */
  restart(group: number, snapshot = this.shard(group).snapshot()): void {
    if (!this.shard(group).restore(snapshot).ok) throw new Error('the snapshot was refused')
    this.down.delete(group)
    this.#leaders.delete(group)
    this.#lead(group)
  }

  /** Advances time until no group has work, and returns whether that happened. */
  settles(): boolean {
    const isIdle = (): boolean => this.table.groups.every(({ id }) => !this.shard(id).ledger.hasWork)
    this.advance(2)
    this.advance(60_000, isIdle)
    return isIdle()
  }

  /** Delivers duplicates of these requests, and discards the responses. */
  replay(requests: readonly GroupRequest[]): void {
    for (const request of requests) {
      this.execute(request)
      this.#lead(request.group)
    }
  }

  /** Starts a move of the slot of the key. */
  move(key: string, to: number): void {
    const changed = this.change({ kind: 'move', after: this.table.plan.id, slots: String(slotOf(key)), to })
    if (!changed.ok) throw new Error(changed.error.message)
    this.start(this.plan())
  }
}
