/**
 * A test scenario with two groups, and clients that write to slots moving from the first to the second. An unsharded
 * state machine gets the same writes, as the reference model.
 */
import { assert, seededRandom, utf8Encode } from '#core/base'
import {
  decodeReply,
  encodeCommand,
  encodeQuery,
  ReplicatedMachine,
  type Query,
  type SingleOperation,
} from '../../statemachine'
import { MemoryCluster } from '../cluster.fixture'
import type { GroupRequest } from '../procedure'
import { ShardMachine } from '../shard'
import { rangesOf, slotOf } from '#core/observation/slots'
import { decodeStep } from './steps'

export const SMALL = { pageBytesMin: 100, pageBytesMax: 200, fewBytes: 150 }
export const stepOf = ({ kind, payload }: GroupRequest): string | undefined =>
  kind === 'propose' ? decodeStep(payload)?.kind : undefined

function assertEqual(found: unknown, expected: unknown, what: string): void {
  assert(
    JSON.stringify(found) === JSON.stringify(expected),
    `${what}: expected ${JSON.stringify(expected)}, found ${JSON.stringify(found)}`,
  )
}

export class MoveScenario extends MemoryCluster {
  /** The first four move, and the fifth stays. */
  readonly keys = Array.from({ length: 40 }, (_, at) => `k${at}`)
    .filter((key) => this.groupOfKey(key) === 1)
    .slice(0, 5)
  readonly key = this.keys[0] as string
  readonly slots = rangesOf(this.keys.slice(0, 4).map(slotOf))
  readonly #model = new ReplicatedMachine()
  readonly #random
  #writes = 0

  constructor(seed = 1) {
    super(2)
    this.#random = seededRandom(seed)
    for (let count = 0; count < 30; count++) this.writeAny()
    this.change({ kind: 'move', after: 0, slots: this.slots, to: 2 })
  }

  get outcome(): string | undefined {
    const move = this.table.moves.at(-1)
    return move?.failure ?? move?.state
  }

  owners(key = this.key): number[] {
    return [1, 2].filter((group) => this.shard(group).owns(slotOf(key)))
  }

  /** Does nothing while the slot is frozen. */
  write(operation: SingleOperation & { key: string }): void {
    const [owner, second] = this.owners(operation.key)
    assert(second === undefined, 'a slot has at most one owner')
    if (owner === undefined) return
    const clientId = (++this.#writes).toString().padStart(16, 'f')
    assertEqual(
      this.operate(owner, operation, clientId),
      decodeReply(this.#model.apply(encodeCommand({ kind: 'once', clientId, after: 0, operation }))),
      operation.kind,
    )
  }

  writeAny(): void {
    const pick = (count: number): number => this.#random.integer(0, count)
    const key = this.keys[pick(5)] as string
    const kind =
      (
        ['put', 'append', 'delete', 'enqueue', 'enqueue', 'dequeue', 'dequeue', 'add', 'set-add', 'set-remove'] as const
      )[pick(10)] ?? 'put'
    const value = utf8Encode(
      kind.startsWith('set') ? String(pick(3)) : `${this.#writes} `.repeat(pick(8) === 0 ? 90 : 1),
    )
    this.write({ kind, key, value, delta: pick(3) - 1 })
  }

  /** Runs the plan until a group has applied a step of that kind, then kills the leader that drives the plan. */
  runUntil(step: string): void {
    this.runWhile(() => this.requests.every((request) => stepOf(request) !== step))
  }

  /** Returns whether the plan has ended. */
  runWhile(isAlive: () => boolean): boolean {
    let isDead = false
    const ended = this.start(this.plan(SMALL), {
      ...this.env,
      sendRequest: (request, withinMs, done) => {
        if (!isDead) this.env.sendRequest(request, withinMs, done)
      },
    })
    this.advance(60_000, () => ended.length > 0 || !isAlive())
    isDead = true
    return ended.length > 0
  }

  /** Restores every group from its own snapshot. */
  restart(): void {
    for (const machine of [this.configuration, this.shard(1), this.shard(2)]) {
      const [snapshot, hash] = [machine.snapshot(), machine.hash()]
      assertEqual([machine.restore(snapshot).ok, machine.hash()], [true, hash], 'the restored state')
    }
  }

  /** Asserts that each key is only at the owner that the table names, and matches the reference model. */
  expectConsistent(): void {
    for (const key of this.keys) {
      assertEqual(this.owners(key), [this.groupOfKey(key)], `the owners of ${key}`)
      const queries = (['get', 'peek', 'length', 'count', 'elements'] as const).map((kind): Query => ({ kind, key }))
      for (const query of queries)
        assertEqual(
          this.query(this.groupOfKey(key), query),
          decodeReply(this.#model.query(encodeQuery(query))),
          `${query.kind} ${key}`,
        )
    }
    for (const { id, slots } of this.table.groups) {
      const status = this.shard(id).status()
      assertEqual(status, { ...status, slots, move: null, hasLeftovers: false }, `group ${id}`)
      const copy = new ShardMachine(id, this.first)
      copy.restore(this.shard(id).snapshot())
      assertEqual(copy.describe(), this.shard(id).describe(), 'the sizes after a restore')
    }
  }
}
