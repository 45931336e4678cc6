/**
 * Drives the production client (core/client), alongside the workload's adversarial clients. It increments counters and
 * reads them at one consistency level, with several requests in flight. Sequence numbers, retries and the session's
 * position are left to the client under test.
 *
 * A position records how much of the log a session has observed. A `Counter` models one key, and supplies the check for
 * each reply.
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
import type { InvariantFailure } from '../applied-log'
import { exponential, oneOf, streamOf } from '../streams'
import { Counter, notExactlyOnce } from './counter'
import { simulatedPorts } from './ports'
import { SESSION_TAG, type SessionEnvironment } from './environment'

const CLIENTS = { leader: ClusterClient, quorum: QuorumClient, shards: ShardedClient }
const COUNTERS = 2
const BURST_MAX = 4
const IN_FLIGHT_MAX = 6
const READ_SHARE = 0.5
const DEADLINE_MS = 3_000

export class RealSession {
  readonly #environment: SessionEnvironment
  readonly #number: number
  readonly #random: Random
  readonly #ports: ClientPorts
  readonly #level: Level
  readonly #positions = new SessionPositions()
  readonly #counters: Counter[]
  #client: OperationClient | null = null
  #session: Session | null = null
  #inFlight = 0
  /** Makes keys and client ids unique. */
  #serial = 0

  /** `number` counts from 1. */
  constructor(environment: SessionEnvironment, number: number) {
    this.#environment = environment
    this.#number = number
    this.#random = streamOf(environment.cluster.plan.seed, `real session ${number}`)
    this.#ports = simulatedPorts(environment, this.#random)
    this.#level = number % 2 === 1 ? 'read-your-writes' : oneOf<Level>(this.#random, 'strong', 'causal')
    this.#counters = Array.from({ length: COUNTERS }, () => this.#newCounter())
  }

  get isWaiting(): boolean {
    return this.#inFlight > 0
  }

  begin(): void {
    this.#ports.after(exponential(this.#random, this.#environment.thinkMs), () => {
      const isStopped = this.#environment.isStopped()
      if (!this.isWaiting && (isStopped || this.#random.next() < this.#environment.restartShare)) this.#exit()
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
    const { kind, memberIds } = this.#environment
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
    this.#inFlight++
    openSession({ client, clientId, after: this.#ports.after }, client.nowMs() + DEADLINE_MS, (opened) => {
      this.#inFlight--
      if (!opened.ok) return
      this.#session = opened.value
      if (!this.#environment.isStopped()) this.#burst(client, opened.value)
    })
  }

  #burst(client: Sender, session: Session): void {
    for (let left = this.#random.integer(1, BURST_MAX + 1); left > 0 && this.#inFlight < IN_FLIGHT_MAX; left--) {
      const at = this.#random.integer(0, COUNTERS)
      const counter = present(this.#counters[at], 'a counter at each place')
      this.#inFlight++
      if (this.#random.next() < READ_SHARE) this.#read(client, counter)
      else this.#add(session, counter, at)
    }
  }

  #read(client: Sender, counter: Counter): void {
    const check = counter.beginRead(this.#level)
    client.run({
      kind: 'read',
      payload: encodeQuery({ kind: 'count', key: counter.key }),
      repeatable: true,
      deadlineMs: client.nowMs() + DEADLINE_MS,
      done: (outcome) => {
        this.#onOutcome(outcome.kind === 'ok' ? operationOutcome(decodeReply(outcome.reply), false) : outcome, check)
      },
    })
  }

  #add(session: Session, counter: Counter, at: number): void {
    const { cluster, kind } = this.#environment
    const check = counter.beginIncrement()
    const deadlineMs = cluster.nowMs + DEADLINE_MS
    session.operate({ kind: 'add', key: counter.key, delta: 1 }, deadlineMs, (outcome) => {
      if (outcome.kind === 'failed') counter.refused()
      // An addition in doubt would hide a later one that is applied twice.
      if (outcome.kind === 'unknown') this.#counters[at] = this.#newCounter()
      // An open session retains the reply for retries. With shards, its group may have been removed.
      const isGivenUp =
        outcome.kind === 'unknown' && cluster.nowMs < deadlineMs && session.state === 'open' && kind !== 'shards'
      if (isGivenUp || (outcome.kind === 'failed' && outcome.code === 'too-many-outstanding'))
        cluster.fail(
          notExactlyOnce(`An addition to ${counter.key} ended before its deadline: ${outcome.message}`),
          null,
        )
      this.#onOutcome(outcome, check)
    })
  }

  #onOutcome(outcome: OperationOutcome, check: (value: number) => InvariantFailure | null): void {
    const { cluster } = this.#environment
    const { counts, hash } = cluster.trace
    this.#inFlight--
    hash.text(outcome.kind)
    if (outcome.kind !== 'answered')
      return void counts[outcome.kind === 'failed' ? 'operationsFailed' : 'operationsUnknown']++
    counts.operationsOk++
    const { reply } = outcome
    const failure =
      reply.kind === 'number'
        ? check(reply.value)
        : notExactlyOnce(`A request for a counter was answered ${reply.kind}.`)
    if (failure !== null) cluster.fail(failure, null)
  }
}
