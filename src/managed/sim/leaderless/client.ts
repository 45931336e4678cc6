/**
 * A client of a leaderless group. It sends one request at a time to any member, at the run's level, and never retries a
 * write.
 *
 * A session's position records the writes that it has observed. A member that cannot serve a request at that position
 * rejects it as `unmet`. An `Intent` describes a write for the checker: the value that it adds, the values that it
 * `saw` and replaces, and whether it removes unread ones (`isBlind`). `cluster.call` schedules a callback in virtual
 * time.
 */
import { utf8Encode, type Random } from '#core/base'
import { SessionPositions } from '../../core/machine'
import type { LeaderlessOperation } from '../../core/replication/keys'
import { decodeReply, encodeQuery, type Query, type Reply } from '../../core/statemachine'
import type { ProposalOutcome, ReadOutcome } from '../../runtime/driver'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { SimulatedNode } from '../node'
import { exponential, oneOf, pick, quantise, streamOf } from '../streams'
import { ClientSession } from '../workload/session'
import { queryOf, valuesOf, type Intent, type LeaderlessHistory } from './history'

/** Share of the requests after which a client turns to another member. */
const MOVE_SHARE = 0.5
/** Share of the reads of a register that are scans. */
const SCAN_SHARE = 0.15
/** Share of the failures after which a client gives up its session: its position may name writes that are lost. */
const GIVE_UP_SHARE = 0.2

const ONE_WAY_MS = 0.5

type Outcome = ProposalOutcome | ReadOutcome

export class LeaderlessClient {
  isWaiting = false
  readonly #index: number
  readonly #cluster: Cluster
  readonly #history: LeaderlessHistory
  readonly #random: Random
  readonly #commands: ClientSession
  /** The last read of each key that gave a context. */
  readonly #seen = new Map<string, { readonly context: string; readonly values: readonly string[] }>()
  #positions = new SessionPositions()
  #session = 0
  #written = 0
  #member: string | null = null

  constructor(index: number, cluster: Cluster, history: LeaderlessHistory) {
    this.#index = index
    this.#cluster = cluster
    this.#history = history
    this.#random = streamOf(cluster.plan.seed, `client ${index}`)
    this.#commands = new ClientSession(index)
  }

  begin(): void {
    const cluster = this.#cluster
    const { clients, operationsPerSecond } = cluster.plan.workload
    cluster.call(cluster.nowMs + exponential(this.#random, (clients * 1000) / operationsPerSecond), () => {
      if (!this.#history.isStopped) this.#next()
    })
  }

  /** The first letter of a key: r for registers, d for those that are often deleted, c for counters, s for sets. */
  #generateKey(): string {
    const { mix, keys } = this.#cluster.plan.workload
    const weights = Object.entries({ r: mix.register, d: mix.kv, c: mix.counter, s: mix.queue })
    let draw = this.#random.next() * weights.reduce((sum, [, weight]) => sum + weight, 0)
    const [letter] = weights.find(([, weight]) => (draw -= weight) < 0) ?? ['r']
    // Use more `d` keys, so that a tombstone lasts until it is collected.
    return `${letter}${this.#random.integer(0, letter === 'd' ? 3 * keys : keys)}`
  }

  #next(): void {
    const key = this.#generateKey()
    if (this.#random.next() >= this.#cluster.plan.workload.readShare) {
      const [operation, intent] = this.#generateWrite(key)
      return this.#run(key, this.#commands.operateOnce(operation, 0), operation, intent)
    }
    const query = queryOf(key)
    const isScan = query.kind === 'versions' && !this.#history.hasSiblings && this.#random.next() < SCAN_SHARE
    const scan: Query = { kind: 'scan', prefix: key.charAt(0), from: key, to: null, limit: 2 }
    this.#run(key, encodeQuery(isScan ? scan : query), null, null)
  }

  #generateWrite(key: string): readonly [LeaderlessOperation, Intent] {
    const random = this.#random
    const adding = (value: string | number): Intent => ({ value, saw: [], isBlind: false })
    if (key.startsWith('c')) {
      const delta = random.integer(1, 10)
      return [{ kind: 'add', key, delta }, adding(delta)]
    }
    if (key.startsWith('s')) {
      const element = oneOf(random, 'x', 'y', 'z')
      const value = utf8Encode(element)
      return random.next() < 0.5
        ? [{ kind: 'set-add', key, value }, adding(element)]
        : [
            { kind: 'set-remove', key, value },
            { value: null, saw: [element], isBlind: true },
          ]
    }
    const text = `${this.#index}.${++this.#written}`.padEnd(this.#cluster.plan.workload.valueBytes, '-')
    const value = key.startsWith('d') && random.next() < 0.5 ? null : text
    const seen = this.#seen.get(key)
    if (seen && random.next() < (this.#history.hasSiblings ? 0.8 : 0.1)) {
      return [
        { kind: 'replace', key, value: value === null ? null : utf8Encode(value), context: seen.context },
        { value, saw: seen.values, isBlind: false },
      ]
    }
    return value === null
      ? [
          { kind: 'delete', key },
          { value, saw: [], isBlind: true },
        ]
      : [{ kind: 'put', key, value: utf8Encode(value) }, adding(value)]
  }

  #run(key: string, bytes: Uint8Array, operation: LeaderlessOperation | null, intent: Intent | null): void {
    const [cluster, history] = [this.#cluster, this.#history]
    if (this.#member === null || this.#random.next() < MOVE_SHARE)
      this.#member = pick(this.#random, cluster.founders)?.id ?? 'n1'
    const node = cluster.node(this.#member)
    const requirement = this.#positions.requirementFor(history.level)
    const complete = history.invoke(`c${this.#index + 1}.${this.#session}`, key, intent, node.id)
    let isEnded = false
    const end = (outcome: Outcome): void => {
      if (isEnded) return
      isEnded = true
      const reply = 'reply' in outcome ? decodeReply(outcome.reply) : null
      if (reply?.kind === 'needs-agreement' || (outcome.kind === 'unmet' && outcome.why === 'level-refused'))
        history.refused(requirement.level)
      complete(reply ?? (outcome.kind === 'unknown' && intent ? 'unknown' : 'fail'))
      this.#onOutcome(key, outcome, reply)
    }
    // A process that is down refuses the connection.
    if (!node.isUp) return end({ kind: 'busy' })
    this.isWaiting = true
    const done = (outcome: Outcome): void => {
      if (operation && outcome.kind === 'applied' && outcome.freshness)
        cluster.checks.afterAcknowledged(node, operation, outcome.freshness.position)
      cluster.call(cluster.nowMs + this.#oneWayMs(), () => {
        end(outcome)
      })
    }
    cluster.queue.push(
      quantise(cluster.nowMs + this.#oneWayMs()),
      EVENTS.request,
      node,
      0,
      0,
      `c${this.#index + 1}`,
      ({ driver }: SimulatedNode) => {
        if (operation) driver?.propose(bytes, done, undefined, requirement)
        else driver?.read(bytes, done, undefined, requirement)
      },
    )
    // Longer than two rounds between members take.
    const { workload, network } = cluster.plan
    cluster.call(cluster.nowMs + Math.max(workload.timeoutMs, 10 * network.delay.meanMs), () => {
      end({ kind: 'unknown', why: 'timed-out' })
    })
  }

  /** Clients are faster than the links between members, so they can reach a second member before replication does. */
  #oneWayMs(): number {
    return ONE_WAY_MS + exponential(this.#random, ONE_WAY_MS)
  }

  #onOutcome(key: string, outcome: Outcome, reply: Reply | null): void {
    if (reply?.kind === 'versions') this.#seen.set(key, { context: reply.context, values: valuesOf(key, reply) })
    if (outcome.kind === 'applied') this.#positions.wrote(outcome.freshness?.position ?? null)
    else if (outcome.kind === 'answered') this.#positions.read(outcome.freshness?.position ?? null)
    else {
      this.#member = null
      if (outcome.kind === 'unknown' || this.#random.next() < GIVE_UP_SHARE) {
        this.#session++
        this.#positions = new SessionPositions()
        this.#seen.delete(key)
      }
    }
    this.isWaiting = false
    this.begin()
  }
}
