/**
 * The random requests of a sharded workload: single-key operations, scans, Jepsen's list-append and bank transactions,
 * and sagas. Each records its invocation and outcome. Written values contain a "mark", a unique token by which the
 * oracle detects lost and repeated writes.
 *
 * A `Procedure` is a generator that yields its requests and pauses to a runner. A history entry ends as `ok`, `fail`,
 * `info` (unknown) or `void` (omitted). Boolean results say whether the request was answered. A session's position
 * records the writes that it has observed. A member that cannot serve a request at that position rejects it as `unmet`.
 */
import { utf8Encode, type Random } from '#core/base'
import type { Value } from '../../core/checker'
import { SessionPositions } from '../../core/machine'
import {
  groupOf,
  ownerOf,
  type KeyOperation,
  type Procedure,
  type RoutedResult,
  type TransactionOutcome,
  type RequestOptions,
} from '../../core/shards'
import { slotOf } from '#core/observation/slots'
import { encodeReply, type Query, type Transaction, type TransactionWrite } from '../../core/statemachine'
import { SOURCES } from '../applied-log'
import { oneOf, pick, shuffled } from '../streams'
import { generateRequest, interpretReply, type WorkloadRequest, type ClientMemory } from '../workload/requests'
import type { Caller } from './caller'
import type { ShardCluster } from './cluster'
import { FIRST_BALANCE, type Histories } from './histories'
import { marksIn, SOURCE, textOf } from './oracle/contents'
import type { Oracle } from './oracle/replay'
import { sagaMark } from './oracle/sagas'
import type { RequestKind, ShardWorkload } from './plan'

/** The first letter of the keys of each kind. Sagas write to the lists, so that they meet the locks of transactions. */
const LETTERS = {
  register: 'r',
  kv: 'k',
  queue: 'q',
  counter: 'c',
  level: 'v',
  'list-append': 't',
  bank: 'b',
  saga: 't',
} as const
const NO_MODELS = { register: 0, kv: 0, queue: 0, lock: 0, counter: 0 }
const SCAN_LIMIT = 1_000

const keysWith = (letter: string, { keys }: ShardWorkload): readonly string[] =>
  Array.from({ length: keys }, (_, at) => `${letter}${at}`)
export const keysOf = (workload: ShardWorkload): readonly string[] =>
  Object.entries(LETTERS).flatMap(([kind, letter]) =>
    workload.mix[kind as RequestKind] ? keysWith(letter, workload) : [],
  )
export const preloadedValue = (key: string): string => `of ${key}`
const append = (key: string, mark: string): TransactionWrite => ({ kind: 'append', key, value: utf8Encode(mark) })
const balanceIn = (value: Uint8Array | null | undefined): number =>
  value ? parseInt(textOf(value) ?? '') : FIRST_BALANCE
const completionOf = ({ kind }: TransactionOutcome): 'ok' | 'info' | 'fail' =>
  kind === 'committed' ? 'ok' : kind === 'unknown' ? 'info' : 'fail'

export interface World {
  readonly cluster: ShardCluster
  readonly oracle: Oracle
  readonly histories: Histories
  /** The preloaded keys whose write was acknowledged, and that no client has begun to delete. */
  readonly filled: string[]
  writeMsMax: number
}

/** One workload client. `number` and `memory` keep its marks unique across restarts. */
export interface WorkloadClient {
  readonly caller: Caller
  readonly random: Random
  readonly number: number
  readonly memory: ClientMemory
}

export class Requests {
  readonly #world: World
  readonly #client: WorkloadClient
  readonly #workload: ShardWorkload
  #session = { incarnation: 0, causal: new SessionPositions(), 'read-your-writes': new SessionPositions() }

  constructor(world: World, client: WorkloadClient) {
    this.#world = world
    this.#client = client
    this.#workload = world.cluster.plan.workload
  }

  make(kind: RequestKind): Procedure<unknown> {
    const { random, number, memory } = this.#client
    switch (kind) {
      case 'level':
        return this.#atLevel()
      case 'filled':
        return this.#readPreloaded()
      case 'thinning':
        return this.#deletePreloaded()
      case 'scan':
        return this.#scan()
      case 'list-append':
        return this.#lists(this.#pickKeys('t', random.integer(0, 3)), this.#pickKeys('t', random.integer(0, 3)))
      case 'bank':
        return random.next() < 0.3 ? this.#readAccounts() : this.#transfer()
      case 'saga':
        return this.#saga()
      default: {
        const shares = { readShare: 0.3, deleteShare: 0.25, waitShare: 0, valueBytes: 7 }
        return this.#onObject(
          generateRequest(
            random,
            { ...shares, keys: this.#workload.keys, mix: { ...NO_MODELS, [kind]: 1 } },
            number,
            memory,
          ),
        )
      }
    }
  }

  /** Reads every key that the plan has used. Returns whether all reads succeeded. */
  *readAll(): Procedure<boolean> {
    const { mix } = this.#workload
    const succeeded: boolean[] = []
    for (const [model, f, kind] of [
      ['register', 'read', 'get'],
      ['kv', 'get', 'get'],
      ['counter', 'count', 'count'],
    ] as const) {
      for (const key of mix[model] ? keysWith(LETTERS[model], this.#workload) : [])
        succeeded.push(yield* this.#onObject({ model, f, key, value: null, operation: null, query: { kind, key } }))
    }
    if (mix['list-append']) succeeded.push(yield* this.#lists(keysWith('t', this.#workload), []))
    if (mix.bank) succeeded.push(yield* this.#readAccounts())
    succeeded.push(yield* this.#scan())
    return succeeded.every(Boolean)
  }

  get #untilMs(): number {
    return this.#world.cluster.nowMs + this.#workload.patienceMs
  }

  #mark(): string {
    return `${this.#client.number}.${++this.#client.memory.written}-`
  }

  #pickKeys(letter: string, count: number): readonly string[] {
    return shuffled(this.#client.random, keysWith(letter, this.#workload)).slice(0, count)
  }

  #query(query: Query, options: Partial<RequestOptions> = {}): Procedure<RoutedResult> {
    return this.#client.caller.router.query(query, { untilMs: this.#untilMs, ...options })
  }

  *#write(operation: KeyOperation, options: Partial<RequestOptions> = {}): Procedure<RoutedResult> {
    const {
      caller: { router },
      random,
    } = this.#client
    const [world, sinceMs] = [this.#world, this.#world.cluster.nowMs]
    const routed = yield* router[random.next() < 0.2 ? 'once' : 'operate'](operation, {
      untilMs: this.#untilMs,
      ...options,
    })
    world.writeMsMax = Math.max(world.writeMsMax, world.cluster.nowMs - sinceMs)
    return routed
  }

  *#transact(parts: Partial<Transaction>): Procedure<TransactionOutcome> {
    const { router, name } = this.#client.caller
    const outcome = yield* router.transact({ expect: [], read: [], write: [], ...parts }, this.#untilMs)
    if (outcome.kind === 'committed' && outcome.id !== null)
      this.#world.oracle.commits.acknowledgedCommit(outcome.id, name)
    return outcome
  }

  *#onObject(request: WorkloadRequest): Procedure<boolean> {
    const {
      caller: { name },
      memory,
    } = this.#client
    const end = this.#world.histories.invoke('objects', name, request.f, request.key, request.value)
    const routed = yield* request.query ? this.#query(request.query) : this.#write(request.operation as KeyOperation)
    if (routed.kind !== 'answered') {
      end(routed.kind === 'unknown' ? 'info' : 'void')
      return false
    }
    const result = interpretReply(request, encodeReply(routed.reply), memory)
    if (result.kind === 'ok') end('ok', result.value)
    else if (result.kind === 'fail') end('fail')
    else
      this.#world.cluster.fail({
        invariant: 'Exactly-Once',
        source: SOURCES.exactlyOnce,
        message: `${name} asked for ${request.f} ${request.key}, and was told ${routed.reply.kind}.`,
      })
    return true
  }

  /** Reads or writes at a session level. Reads go to any member of the presumed owner group, even a lagging one. */
  *#atLevel(): Procedure<void> {
    const {
      caller: { name, router },
      random,
    } = this.#client
    const level = oneOf(random, 'read-your-writes', 'read-your-writes', 'causal')
    const key = `{${this.#pickKeys('v', 1).join()}}${level}`
    const positions = this.#session[level]
    const value = random.next() < 0.6 ? null : this.#mark()
    const end = this.#world.histories.invoke(
      level,
      `${name}/${this.#session.incarnation}`,
      value === null ? 'read' : 'write',
      key,
      value,
    )
    const table = router.knownTable
    const member = table ? pick(random, groupOf(table, ownerOf(table, slotOf(key)))?.members ?? []) : undefined
    const requirement = positions.requirementFor(level)
    const routed = yield* value === null
      ? this.#query({ kind: 'get', key }, { requirement, member, untilMs: this.#world.cluster.nowMs + 300 })
      : this.#write({ kind: 'put', key, value: utf8Encode(value) }, { requirement })
    if (routed.kind === 'unknown')
      this.#session = {
        incarnation: this.#session.incarnation + 1,
        causal: new SessionPositions(),
        'read-your-writes': new SessionPositions(),
      }
    if (routed.kind !== 'answered') return end(routed.kind === 'unknown' ? 'info' : 'void')
    positions[value === null ? 'read' : 'wrote'](routed.freshness?.position ?? null)
    end('ok', routed.reply.kind === 'value' ? textOf(routed.reply.value) : null)
  }

  *#readPreloaded(): Procedure<void> {
    const key = pick(this.#client.random, this.#world.filled)
    const routed = key === undefined ? null : yield* this.#query({ kind: 'get', key })
    if (routed?.kind !== 'answered' || key === undefined || !this.#isStillPreloaded(key)) return
    this.#world.cluster.trace.counts.operationsOk++
    if (routed.reply.kind !== 'value' || textOf(routed.reply.value) !== preloadedValue(key))
      this.#reportLost(`A read of ${key} misses what was written at the start.`)
  }

  /** Whether a preloaded key must still exist. The search is slow, so it is skipped unless `thinning` deletes keys. */
  #isStillPreloaded(key: string): boolean {
    return !this.#workload.mix.thinning || this.#world.filled.includes(key)
  }

  *#deletePreloaded(): Procedure<void> {
    const { filled } = this.#world
    for (const key of filled.splice(Math.floor(this.#client.random.next() * filled.length), 1))
      yield* this.#write({ kind: 'delete', key })
  }

  *#scan(): Procedure<boolean> {
    const expected = [...this.#world.filled]
    const routed = yield* this.#query({
      kind: 'scan',
      prefix: this.#workload.filled.prefix,
      from: '',
      to: null,
      limit: SCAN_LIMIT,
    })
    if (routed.kind !== 'answered' || routed.reply.kind !== 'pairs') return false
    const { pairs, more } = routed.reply
    const keys = new Set(pairs.map(({ key }) => key))
    const missed = expected.find(
      (key) => !keys.has(key) && (!more || key < (pairs.at(-1)?.key ?? '')) && this.#isStillPreloaded(key),
    )
    if (missed !== undefined) this.#reportLost(`A scan misses ${missed}, which was written at the start.`)
    if (keys.size < pairs.length)
      this.#world.cluster.fail({ invariant: 'One Owner', source: SOURCE, message: 'A scan shows a key twice.' })
    return true
  }

  #reportLost(message: string): void {
    this.#world.cluster.fail({ invariant: 'Nothing Lost', source: SOURCE, message })
  }

  /** With nothing to read or to append, it is a plain strong read of one list. */
  *#lists(readKeys: readonly string[], appended: readonly string[]): Procedure<boolean> {
    const isPlain = readKeys.length + appended.length === 0
    const read = isPlain ? this.#pickKeys('t', 1) : readKeys
    const appends = appended.map((key) => ['append', key, this.#mark()] as const)
    const steps = (values?: readonly (Uint8Array | null)[]): Value => [
      ...read.map((key, at) => [
        'r',
        key,
        values ? marksIn(textOf(values[at])).filter((mark) => !mark.startsWith('saga')) : null,
      ]),
      ...appends,
    ]
    const end = this.#world.histories.invoke('lists', this.#client.caller.name, 'txn', null, steps())
    if (isPlain) {
      const routed = yield* this.#query({ kind: 'get', key: read.join() })
      end(
        routed.kind === 'answered' ? 'ok' : 'void',
        steps([routed.kind === 'answered' && routed.reply.kind === 'value' ? routed.reply.value : null]),
      )
      return routed.kind === 'answered'
    }
    const outcome = yield* this.#transact({ read, write: appends.map(([, key, mark]) => append(key, mark)) })
    end(completionOf(outcome), outcome.kind === 'committed' ? steps(outcome.values) : null)
    return outcome.kind === 'committed'
  }

  *#readAccounts(): Procedure<boolean> {
    const end = this.#world.histories.invoke('bank', this.#client.caller.name, 'read', null, null)
    const outcome = yield* this.#transact({ read: keysWith('b', this.#workload) })
    end(completionOf(outcome), outcome.kind === 'committed' ? outcome.values.map(balanceIn) : null)
    return outcome.kind === 'committed'
  }

  /** Reads two balances separately, and writes both if neither has changed. */
  *#transfer(): Procedure<void> {
    const expect: Transaction['expect'][number][] = []
    for (const key of this.#pickKeys('b', 2)) {
      const routed = yield* this.#query({ kind: 'get', key })
      if (routed.kind !== 'answered') return
      expect.push({ key, value: routed.reply.kind === 'value' ? routed.reply.value : null })
    }
    const amount = expect.length < 2 ? 0 : Math.min(balanceIn(expect[0]?.value), this.#client.random.integer(1, 20))
    const puts = expect.map(({ key, value }, at) => ({
      kind: 'put' as const,
      key,
      value: utf8Encode(`${balanceIn(value) + (at === 0 ? -amount : amount)} ${this.#mark()}`),
    }))
    const end = this.#world.histories.invoke('bank', this.#client.caller.name, 'transfer', null, { amount })
    end(completionOf(yield* this.#transact({ expect, write: [...puts, { kind: 'add', key: 'transfers', delta: 1 }] })))
  }

  *#saga(): Procedure<void> {
    const {
      caller: { router },
      random,
    } = this.#client
    const { sagas } = this.#world.oracle
    const keys = this.#pickKeys('t', random.integer(2, 5))
    const failsAt = oneOf(random, keys.length, keys.length - 1, random.integer(0, keys.length))
    const number = sagas.register(keys.length, failsAt)
    const steps = keys.map((key, at) => ({
      do: {
        expect: at === failsAt ? [{ key, value: utf8Encode('never') }] : [],
        read: [],
        write: [append(key, sagaMark(number, at, 'do'))],
      },
      undo: { expect: [], read: [], write: [append(key, sagaMark(number, at, 'undo'))] },
    }))
    const { kind } = yield* router.saga({ steps }, this.#untilMs)
    if (kind === 'done' || kind === 'undone' || kind === 'failed') sagas.checkOutcome(number, kind)
  }
}
