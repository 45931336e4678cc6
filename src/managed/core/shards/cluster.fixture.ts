/** A sharded cluster in memory: one real state machine for each group, and virtual time. */
import { present, seededRandom } from '#core/base'
import type { MoveProgress, ShardTable } from '#core/observation'
import { decodeReply, encodeCommand, encodeQuery, type Query, type Reply, type SingleOperation } from '../statemachine'
import { ConfigurationMachine } from './configuration'
import { executePlan, type MoveHost, type MoveLimits } from './moves'
import type { ShardNode } from './placement'
import {
  CONFIGURATION_GROUP,
  run,
  type GroupResponse,
  type GroupRequest,
  type Procedure,
  type Environment,
} from './procedure'
import { ShardMachine } from './shard'
import { slotOf } from '#core/observation/slots'
import { firstTable, ownerOf } from './table'
import type { TableChange } from './table-changes'
import { decodeChanged, encodeTableChange } from './table-codec'

export const NODES: readonly ShardNode[] = ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => ({ id, zone: null }))
const TIMEOUT_MS = 600_000

export class MemoryCluster {
  readonly first: ShardTable
  readonly configuration: ConfigurationMachine
  /** Groups that do not respond. */
  readonly down = new Set<number>()
  /** Groups whose disks are full. */
  readonly full = new Set<number>()
  /** The requests that reached a group, in order. */
  readonly requests: GroupRequest[] = []
  /** Runs after a group has handled a request, and before the response arrives. */
  onRequest: (request: GroupRequest) => void = () => undefined
  progress: MoveProgress | null = null
  nowMs = 0
  readonly #shards = new Map<number, ShardMachine>()
  readonly #timers: { readonly atMs: number; readonly fire: () => void }[] = []
  #clients = 0

  /** A request and its response each take 1 ms. */
  readonly env: Environment = {
    sendRequest: (request, withinMs, done) => {
      this.#deliver(request, this.nowMs + withinMs, done)
    },
    after: (ms, fire) => {
      const atMs = this.nowMs + ms
      this.#timers.splice(this.#timers.findLastIndex((timer) => timer.atMs <= atMs) + 1, 0, { atMs, fire })
    },
    nowMs: () => this.nowMs,
    random: seededRandom(1),
  }

  constructor(groupCount: number, commit: ShardTable['commit'] = 'two-phase') {
    const first = firstTable(groupCount, NODES, commit)
    this.first = present(first.ok ? first.value : null, 'the number of groups is valid')
    this.configuration = new ConfigurationMachine(this.first)
  }

  get table(): ShardTable {
    return this.configuration.table
  }

  shard(group: number): ShardMachine {
    const machine = this.#shards.get(group) ?? new ShardMachine(group, this.first)
    this.#shards.set(group, machine)
    return machine
  }

  machine(group: number): ShardMachine | ConfigurationMachine {
    return group === CONFIGURATION_GROUP ? this.configuration : this.shard(group)
  }

  #deliver(request: GroupRequest, untilMs: number, done: (execute: GroupResponse) => void): void {
    this.env.after(this.down.has(request.group) ? 50 : 1, () => {
      if (this.down.has(request.group)) {
        if (this.nowMs < untilMs) this.#deliver(request, untilMs, done)
        else done({ kind: 'unknown', message: `Group ${request.group} did not answer.` })
        return
      }
      const reply = this.execute(request)
      this.requests.push(request)
      this.onRequest(request)
      this.env.after(1, () => {
        done({ kind: 'answered', reply, repeated: false, by: 'n1' })
      })
    })
  }

  /** Executes the request at its group synchronously. */
  execute({ group, kind, payload }: GroupRequest): Uint8Array {
    return kind === 'propose' ? this.machine(group).apply(payload) : this.machine(group).query(payload)
  }

  change(change: TableChange): ReturnType<typeof decodeChanged> {
    return decodeChanged(this.configuration.apply(encodeTableChange(change)))
  }

  /** Executes one operation synchronously, without a session. The client id is new unless given. */
  operate(
    group: number,
    operation: SingleOperation,
    clientId = (++this.#clients).toString(16).padStart(16, '0'),
  ): Reply {
    const place = this.query(group, { kind: 'place' })
    const command = encodeCommand({
      kind: 'once',
      clientId,
      after: place.kind === 'number' ? place.value : 0,
      operation,
    })
    return present(decodeReply(this.machine(group).apply(command)), 'a reply can be read')
  }

  query(group: number, query: Query): Reply {
    return present(decodeReply(this.machine(group).query(encodeQuery(query))), 'a reply can be read')
  }

  /** Returns the owner according to the table. */
  groupOfKey(key: string): number {
    return ownerOf(this.table, slotOf(key))
  }

  /** Returns the procedure that the leader of the configuration group runs. */
  plan(limits: Partial<MoveLimits> = {}): Procedure<void> {
    const { full } = this
    const host: MoveHost = {
      limits,
      table: () => this.table,
      report: (progress) => {
        this.progress = progress
      },
      *hasSpace(group) {
        yield* []
        return !full.has(group)
      },
    }
    return executePlan(host)
  }

  /** Starts a procedure. Its result is appended to the returned array when it finishes. */
  start<Value>(procedure: Procedure<Value>, env = this.env): readonly Value[] {
    const values: Value[] = []
    run(procedure, env, (value) => values.push(value))
    return values
  }

  finish<Value>(procedure: Procedure<Value>, env = this.env): Value {
    const values = this.start(procedure, env)
    this.advance(TIMEOUT_MS, () => values.length > 0)
    if (values.length === 0) throw new Error('the procedure did not end')
    return values[0] as Value
  }

  /** Advances virtual time by `ms`, or until `isReached` is true. */
  advance(ms: number, isReached: () => boolean = () => false): void {
    const untilMs = this.nowMs + ms
    while (!isReached()) {
      const [timer] = this.#timers
      this.nowMs = Math.min(timer?.atMs ?? untilMs, untilMs)
      if (timer === undefined || timer.atMs > untilMs) return
      this.#timers.shift()
      timer.fire()
    }
  }
}
