/**
 * The clients of a sharded simulation: the random workload, and the operator, which also preloads keys and runs the
 * script.
 *
 * A `Caller` is one client process, and the oracle is the checker that replays all logs. A `Procedure` is a generator
 * that yields its requests and pauses to a runner. `filled` means preloaded keys, and `patienceMs` is the request
 * timeout.
 */
import { assert, utf8Encode } from '#core/base'
import { all, ownerOf, parseSaga, parseTransaction, pause, type Procedure } from '../../core/shards'
import { slotOf } from '#core/observation/slots'
import { realSessions, shardEnvironment, type RealSession } from '../sessions'
import { exponential, streamOf } from '../streams'
import { Caller } from './caller'
import { OPERATOR, type ShardCluster } from './cluster'
import { Histories } from './histories'
import { operate } from './operator'
import { textOf } from './oracle/contents'
import type { Oracle } from './oracle/replay'
import { REQUEST_KINDS, type Scripted } from './plan'
import { preloadedValue, Requests, type WorkloadClient, type World } from './requests'
import type { ScriptResult } from './types'

const PRELOAD_BATCH_KEYS = 500
/** A pausing client checks this often whether a slot move has begun. */
const WAKE_EVERY_MS = 30

export class Clients implements World {
  readonly cluster: ShardCluster
  readonly oracle: Oracle
  readonly histories: Histories
  readonly filled: string[] = []
  readonly answers: ScriptResult[] = []
  writeMsMax = 0
  #operator: Caller
  readonly #clients: WorkloadClient[]
  readonly #sessions: readonly RealSession[]
  #incarnation = 0
  #crashes = 0
  /** One entry for each in-flight procedure. */
  #busy: Caller[] = []

  constructor(cluster: ShardCluster, oracle: Oracle) {
    this.cluster = cluster
    this.oracle = oracle
    this.histories = new Histories(cluster)
    const { workload, changes } = cluster.plan
    this.#operator = new Caller(cluster, OPERATOR)
    this.#clients = Array.from({ length: workload.clients }, (_, i) =>
      this.#newClient(i + 1, new Caller(cluster, `c${i + 1}`)),
    )
    for (const client of this.#clients) this.#begin(client.caller, this.#work(client))
    this.#sessions = realSessions(shardEnvironment(cluster), workload.realSessions)
    for (const session of this.#sessions) session.begin()
    this.#begin(this.#operator, this.#preload())
    for (const change of changes)
      cluster.steps.schedule(change, () => {
        this.#begin(
          this.#operator,
          operate(change, cluster, () => oracle.table),
        )
      })
    for (const [at, request] of workload.script.entries())
      cluster.steps.schedule(request, () => {
        this.#begin(this.#operator, this.#scripted(request, at))
      })
  }

  get isBusy(): boolean {
    return this.#busy.length > 0 || this.#sessions.some(({ isWaiting }) => isWaiting)
  }

  /** Crashes the workload clients, or the script's client if there are none. Returns a function that restarts them. */
  crash(): () => void {
    const dead = this.#clients.length > 0 ? this.#clients.map(({ caller }) => caller) : [this.#operator]
    for (const caller of dead) caller.crash()
    this.#busy = this.#busy.filter((caller) => !dead.includes(caller))
    const incarnation = ++this.#incarnation
    if (this.#clients.length === 0) this.#operator = new Caller(this.cluster, OPERATOR, incarnation)
    this.#crashes++
    return () => {
      if (--this.#crashes > 0) return
      for (const [at, old] of this.#clients.entries()) {
        const client = { ...old, caller: new Caller(this.cluster, `c${old.number}`, this.#incarnation) }
        this.#clients[at] = client
        this.#begin(client.caller, this.#work(client))
      }
    }
  }

  /** Reads all keys through a new client with no cached routing table. */
  readAll(done: (allSucceeded: boolean) => void): void {
    const caller = new Caller(this.cluster, OPERATOR, ++this.#incarnation)
    const requests = new Requests(this, this.#newClient(0, caller))
    this.#begin(
      caller,
      (function* () {
        done(yield* requests.readAll())
      })(),
    )
  }

  #newClient(number: number, caller: Caller): WorkloadClient {
    return {
      number,
      caller,
      random: streamOf(this.cluster.plan.seed, `client ${number}`),
      memory: { seen: new Map(), tokens: new Map(), written: 0 },
    }
  }

  #begin(caller: Caller, procedure: Procedure<unknown>): void {
    this.#busy.push(caller)
    caller.begin(procedure, () => {
      this.#busy.splice(this.#busy.indexOf(caller), 1)
    })
  }

  *#work(client: WorkloadClient): Procedure<void> {
    const {
      durationMs,
      workload: { mix, thinkMs, rushMs },
    } = this.cluster.plan
    const requests = new Requests(this, client)
    const total = REQUEST_KINDS.reduce((sum, kind) => sum + (mix[kind] ?? 0), 0)
    for (;;) {
      // The pause is cut short within `rushMs` of a slot move's last step, so that requests race with the move.
      const untilMs = this.cluster.nowMs + exponential(client.random, thinkMs)
      do
        yield* pause(
          Math.min(
            untilMs - this.cluster.nowMs,
            this.cluster.nowMs < this.cluster.movedAtMs + rushMs ? 1 : WAKE_EVERY_MS,
          ),
        )
      while (this.cluster.nowMs < untilMs && this.cluster.nowMs >= this.cluster.movedAtMs + rushMs)
      let draw = client.random.next() * total
      const kind = REQUEST_KINDS.find((each) => (draw -= mix[each] ?? 0) < 0)
      if (kind === undefined || this.cluster.nowMs >= durationMs) return
      yield* requests.make(kind)
    }
  }

  *#preload(): Procedure<void> {
    const {
      firstTable,
      plan: {
        workload: { filled },
      },
    } = this.cluster
    const keys = Array.from({ length: filled.keys }, (_, at) => `${filled.prefix}${at}`)
    yield* all(
      firstTable.groups.map(({ id }) =>
        this.#preloadKeys(keys.filter((key) => ownerOf(firstTable, slotOf(key)) === id)),
      ),
    )
  }

  *#preloadKeys(keys: readonly string[]): Procedure<void> {
    const { cluster } = this
    for (let from = 0; from < keys.length && cluster.nowMs < cluster.plan.durationMs;) {
      const batch = keys.slice(from, from + PRELOAD_BATCH_KEYS)
      const write = batch.map((key) => ({ kind: 'put' as const, key, value: utf8Encode(preloadedValue(key)) }))
      const { kind } = yield* this.#operator.router.transact(
        { expect: [], read: [], write },
        cluster.nowMs + cluster.plan.workload.patienceMs,
      )
      if (kind !== 'committed') continue
      this.filled.push(...batch)
      from += batch.length
    }
  }

  *#scripted(request: Scripted, at: number): Procedure<void> {
    const { cluster } = this
    const askedAtMs = cluster.nowMs
    const what = 'key' in request ? `${request.kind} ${request.key}` : request.kind
    cluster.emit('request', `A client asks: ${what}`)
    const result = yield* this.#execute(request)
    this.answers.push({ at, askedAtMs, answeredAtMs: cluster.nowMs, ...result })
    cluster.emit(
      'answer',
      `The client of ${what} is told: ${[result.outcome, ...result.values.map((value) => value ?? 'nothing')].join(', ')}`,
    )
  }

  *#execute(request: Scripted): Procedure<Pick<ScriptResult, 'outcome' | 'values'>> {
    const { router } = this.#operator
    const untilMs = this.cluster.nowMs + this.cluster.plan.workload.patienceMs
    if (request.kind === 'transact' || request.kind === 'saga') {
      const parsed = request.kind === 'saga' ? parseSaga(request.text) : parseTransaction(request.text)
      assert(parsed.ok, 'a script holds valid requests')
      const outcome =
        'steps' in parsed.value
          ? yield* router.saga(parsed.value, untilMs)
          : yield* router.transact(parsed.value, untilMs)
      if (outcome.kind === 'committed' && outcome.id !== null)
        this.oracle.commits.acknowledgedCommit(outcome.id, 'its client')
      return {
        outcome: outcome.kind === 'failed' ? outcome.code : outcome.kind,
        values: outcome.kind === 'committed' ? outcome.values.map(textOf) : [],
      }
    }
    const { key } = request
    const routed = yield* request.kind === 'put'
      ? router.operate({ kind: 'put', key, value: utf8Encode(request.value) }, { untilMs })
      : router.query({ kind: request.kind, key }, { untilMs })
    if (routed.kind !== 'answered') return { outcome: routed.kind === 'failed' ? routed.code : routed.kind, values: [] }
    const { reply } = routed
    return {
      outcome: 'ok',
      values:
        request.kind === 'put'
          ? []
          : [reply.kind === 'number' ? String(reply.value) : reply.kind === 'value' ? textOf(reply.value) : null],
    }
  }
}
