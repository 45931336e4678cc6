/**
 * A user of the real client (core/client), beside the hostile clients of the workload. It adds to counters and reads
 * them at one level, with several requests open. Numbering, resending and the session's position are the client's own.
 */
import { present, type Random } from '#core/base'
import {
  ClusterClient,
  openSession,
  operationOutcome,
  QuorumClient,
  ShardedClient,
  withLevel,
  type ClientPorts,
  type OperationClient,
  type OperationOutcome,
  type Sender,
  type Session,
} from '../../core/client'
import { SessionPositions, type Level } from '../../core/machine'
import { decodeReply, encodeQuery } from '../../core/statemachine'
import type { Broken } from '../ledger'
import { exponential, one, streamOf } from '../streams'
import { Counter, notExactlyOnce } from './counter'
import { simulatedPorts } from './ports'
import { SESSION_TAG, type Stage } from './stage'

const CLIENTS = { leader: ClusterClient, quorum: QuorumClient, shards: ShardedClient }
const COUNTERS = 2
const BURST_MAX = 4
const OPEN_MAX = 6
const READ_SHARE = 0.5
const DEADLINE_MS = 3_000

export class RealSession {
  readonly #stage: Stage
  readonly #number: number
  readonly #random: Random
  readonly #ports: ClientPorts
  readonly #level: Level
  readonly #positions = new SessionPositions()
  readonly #counters: Counter[]
  #client: OperationClient | null = null
  #session: Session | null = null
  #open = 0
  /** Makes keys and client ids unique. */
  #serial = 0

  /** `number` counts from 1. */
  constructor(stage: Stage, number: number) {
    this.#stage = stage
    this.#number = number
    this.#random = streamOf(stage.cluster.plan.seed, `real session ${number}`)
    this.#ports = simulatedPorts(stage, this.#random)
    this.#level = number % 2 === 1 ? 'read-your-writes' : one<Level>(this.#random, 'strong', 'causal')
    this.#counters = Array.from({ length: COUNTERS }, () => this.#newCounter())
  }

  get isWaiting(): boolean {
    return this.#open > 0
  }

  begin(): void {
    this.#ports.after(exponential(this.#random, this.#stage.thinkMs), () => {
      const isStopped = this.#stage.isStopped()
      if (!this.isWaiting && (isStopped || this.#random.next() < this.#stage.restartShare)) this.#exit()
      if (!isStopped) this.#work()
      if (!isStopped || this.isWaiting) this.begin()
    })
  }

  #newCounter(): Counter {
    return new Counter(`{${SESSION_TAG}}session${this.#number}.${++this.#serial}`)
  }

  #exit(): void {
    this.#session?.leave()
    this.#client?.close()
    this.#session = null
    this.#client = null
  }

  #work(): void {
    const { kind, memberIds } = this.#stage
    const client: OperationClient = (this.#client ??= new CLIENTS[kind]({
      members: memberIds.map((nodeId) => ({ nodeId })),
      ports: this.#ports,
    }))
    const options = { level: this.#level, positions: this.#positions }
    const sender: Sender = {
      nowMs: client.nowMs,
      shards: client.shards,
      run: (operation) => {
        client.run(withLevel(operation, options))
      },
    }
    if (this.#session?.state === 'open') this.#burst(sender, this.#session)
    else if (!this.isWaiting) this.#openSession(sender)
  }

  #openSession(client: Sender): void {
    const clientId = `5e55${this.#number.toString(16).padStart(4, '0')}${(++this.#serial).toString(16).padStart(8, '0')}`
    this.#open++
    openSession({ client, clientId, after: this.#ports.after }, client.nowMs() + DEADLINE_MS, (opened) => {
      this.#open--
      if (!opened.ok) return
      this.#session = opened.value
      if (!this.#stage.isStopped()) this.#burst(client, opened.value)
    })
  }

  #burst(client: Sender, session: Session): void {
    for (let left = this.#random.integer(1, BURST_MAX + 1); left > 0 && this.#open < OPEN_MAX; left--) {
      const at = this.#random.integer(0, COUNTERS)
      const counter = present(this.#counters[at], 'a counter at each place')
      this.#open++
      if (this.#random.next() < READ_SHARE) this.#read(client, counter)
      else this.#add(session, counter, at)
    }
  }

  #read(client: Sender, counter: Counter): void {
    const judge = counter.reading(this.#level)
    client.run({
      kind: 'read',
      payload: encodeQuery({ kind: 'count', key: counter.key }),
      repeatable: true,
      deadlineMs: client.nowMs() + DEADLINE_MS,
      done: (outcome) => {
        this.#ended(outcome.kind === 'ok' ? operationOutcome(decodeReply(outcome.reply), false) : outcome, judge)
      },
    })
  }

  #add(session: Session, counter: Counter, at: number): void {
    const { cluster, kind } = this.#stage
    const judge = counter.adding()
    const deadlineMs = cluster.nowMs + DEADLINE_MS
    session.operate({ kind: 'add', key: counter.key, delta: 1 }, deadlineMs, (outcome) => {
      if (outcome.kind === 'failed') counter.refused()
      // An addition in doubt would hide a later one that is applied twice.
      if (outcome.kind === 'unknown') this.#counters[at] = this.#newCounter()
      // An open session keeps the answer for whoever resends. With shards, its group may have ended.
      const isGivenUp =
        outcome.kind === 'unknown' && cluster.nowMs < deadlineMs && session.state === 'open' && kind !== 'shards'
      if (isGivenUp || (outcome.kind === 'failed' && outcome.code === 'too-many-outstanding'))
        cluster.fail(
          notExactlyOnce(`An addition to ${counter.key} ended before its deadline: ${outcome.message}`),
          null,
        )
      this.#ended(outcome, judge)
    })
  }

  #ended(outcome: OperationOutcome, judge: (value: number) => Broken | null): void {
    const { cluster } = this.#stage
    const { counts, hash } = cluster.trace
    this.#open--
    hash.text(outcome.kind)
    if (outcome.kind !== 'answered')
      return void counts[outcome.kind === 'failed' ? 'operationsFailed' : 'operationsUnknown']++
    counts.operationsOk++
    const { reply } = outcome
    const broken =
      reply.kind === 'number'
        ? judge(reply.value)
        : notExactlyOnce(`A request for a counter was answered ${reply.kind}.`)
    if (broken !== null) cluster.fail(broken, null)
  }
}
