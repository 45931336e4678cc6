/**
 * Clients that measure a protocol for the side-by-side comparison. Each writer writes new keys sequentially. Each
 * reader reads the most recently acknowledged key, and a miss counts as a stale read. All use the protocol's strongest
 * level, can reach every member, and stay with one until a request fails.
 *
 * `plan.store` is set only for a leaderless group. `cluster.call` schedules a callback in virtual time.
 */
import { decodeReply, encodeQuery, encodeReply, type Reply } from '../../core/statemachine'
import type { Driver, ProposalOutcome, ReadOutcome } from '../../runtime/driver'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { SimulatedNode } from '../node'
import type { MeterPlan } from '../plan'
import { ClientSession } from '../workload/session'

/** Measuring starts here, which leaves time for the first election. */
export const METERED_FROM_MS = 1_000
export const BUCKET_MS = 200
/** A longer time between two acknowledgements counts as time without writes. */
const PAUSE_MS = 150
const TIMEOUT_MS = 300
const RETRY_MS = 10
const RETURN_HOME_MS = 1_000
const READ_EVERY_MS = 50
/** The writers' client numbers start here. */
const FIRST_CLIENT = 2_000

export interface ComparisonMetrics {
  readonly writesPerSecond: number
  /** Acknowledged writes in each `BUCKET_MS` from `METERED_FROM_MS` on. */
  readonly buckets: readonly number[]
  /** Latency from the first attempt to the acknowledgement; null if no write was acknowledged. */
  readonly medianMs: number | null
  readonly p99Ms: number | null
  readonly pauses: readonly { readonly atMs: number; readonly untilMs: number }[]
  readonly withoutWritesMs: number
  /** Acknowledged writes that no running member holds at the end. */
  readonly lost: number
  readonly reads: number
  readonly staleReads: number
  /** The times of the first lost write and the first stale read. */
  readonly lostAtMs: number | null
  readonly staleAtMs: number | null
  /** Bytes sent by the busiest member per acknowledged write, up to the first fault, after which roles change. */
  readonly busiestBytes: number | null
}

type Request = (driver: Driver, done: (outcome: ProposalOutcome | ReadOutcome) => void) => void
/** The member that a client contacts next: `at` is its index. */
interface Target {
  at: number
  /** A leaderless group's client returns to this member after a while, or all would end up at one that never failed. */
  readonly home: number
  leftAtMs: number
}

export class Meter {
  /** Null until the safety phase ends. */
  metrics: ComparisonMetrics | null = null
  readonly #cluster: Cluster
  readonly #value: Uint8Array
  /** The consistency level sent with each request to a leaderless group. `after: null` requires no earlier write. */
  readonly #requirement
  readonly #written: { readonly key: string; readonly atMs: number; readonly tookMs: number }[] = []
  readonly #staleAtMs: number[] = []
  #keys = 0
  #reads = 0
  #busiestBytes: number | null = null

  constructor(cluster: Cluster, { writers, readers, valueBytes }: MeterPlan) {
    const { durationMs, faults, store } = cluster.plan
    this.#cluster = cluster
    this.#value = new Uint8Array(valueBytes).fill(0x78)
    this.#requirement = store && { level: store.level, after: null }
    cluster.call(METERED_FROM_MS, () => {
      for (let at = 0; at < writers; at++)
        this.#write({ at, home: at, leftAtMs: 0 }, new ClientSession(FIRST_CLIENT + at), cluster.nowMs)
      for (let at = 0; at < readers; at++) this.#read({ at, home: at, leftAtMs: 0 })
    })
    cluster.call((faults[0]?.atMs ?? durationMs) - 2, () => {
      const sent = cluster.nodes.map(({ driver }) =>
        Object.values(driver?.statistics().peers ?? {}).reduce((sum, { bytesSent }) => sum + bytesSent, 0),
      )
      if (this.#written.length > 0) this.#busiestBytes = Math.max(...sent) / this.#written.length
    })
    cluster.call(durationMs - 1, () => {
      this.metrics = this.#summarise()
    })
  }

  #write(target: Target, session: ClientSession, sinceMs: number): void {
    const cluster = this.#cluster
    const key = `m${this.#keys++}`
    const put = { kind: 'put', key, value: this.#value } as const
    const isOpening = !cluster.isLeaderless && !session.isOpen
    const { bytes: command, sequence } = session.isOpen
      ? session.operate(put)
      : { bytes: isOpening ? session.open() : session.operateOnce(put, 0), sequence: 0 }
    cluster.protocolUnderTest.issued(command)
    cluster.appliedLog.proposed(command)
    this.#send(
      target,
      (driver, done) => {
        driver.propose(command, done, undefined, this.#requirement)
      },
      (reply) => {
        session.settled(session.number, sequence)
        if (isOpening && reply !== null) session.handleOpenReply(encodeReply(reply))
        const isDone = !isOpening && reply?.kind === 'done'
        if (isDone) this.#written.push({ key, atMs: cluster.nowMs, tookMs: cluster.nowMs - sinceMs })
        this.#write(target, session, isDone ? cluster.nowMs : sinceMs)
      },
    )
  }

  #read(target: Target): void {
    const cluster = this.#cluster
    cluster.call(cluster.nowMs + READ_EVERY_MS, () => {
      const key = this.#written.at(-1)?.key
      if (key === undefined) return this.#read(target)
      this.#send(
        target,
        (driver, done) => {
          driver.read(encodeQuery({ kind: 'get', key }), done, undefined, this.#requirement)
        },
        (reply) => {
          if (reply !== null) this.#reads++
          if (reply?.kind === 'not-found') this.#staleAtMs.push(cluster.nowMs)
          this.#read(target)
        },
      )
    })
  }

  /**
   * Sends the request to one member, or to all under BFT. `then` gets null if there is no reply, and is not called once
   * measuring has ended.
   */
  #send(target: Target, request: Request, then: (reply: Reply | null) => void): void {
    const cluster = this.#cluster
    const {
      ids,
      plan: {
        network: { delay },
      },
    } = cluster
    if (cluster.isLeaderless && (target.at === target.home || cluster.nowMs > target.leftAtMs + RETURN_HOME_MS))
      Object.assign(target, { at: target.home, leftAtMs: cluster.nowMs })
    let needed = cluster.adapter.repliesNeeded(ids.length)
    const recipients = needed > 1 ? ids : [ids[target.at % ids.length] as string]
    let isEnded = false
    const end = (afterMs: number, reply: Reply | null, leaderId: string | null = null): void =>
      cluster.call(cluster.nowMs + afterMs, () => {
        if (isEnded || this.metrics !== null) return
        isEnded = true
        if (reply === null) target.at = leaderId === null ? target.at + 1 : ids.indexOf(leaderId)
        then(reply)
      })
    const done: Parameters<Request>[1] = (outcome) => {
      if ('reply' in outcome && --needed === 0) end(delay.minMs, decodeReply(outcome.reply))
      else if (recipients.length === 1) end(RETRY_MS, null, outcome.kind === 'not-leader' ? outcome.leaderId : null)
    }
    for (const node of recipients.map((id) => cluster.node(id))) {
      if (node.isUp)
        cluster.queue.push(
          cluster.nowMs + delay.minMs,
          EVENTS.request,
          node,
          0,
          0,
          'meter',
          ({ driver }: SimulatedNode) => {
            if (driver !== null) request(driver, done)
          },
        )
      else done({ kind: 'busy' })
    }
    end(TIMEOUT_MS, null)
  }

  #summarise(): ComparisonMetrics {
    const {
      nodes,
      plan: { durationMs },
    } = this.#cluster
    const written = this.#written
    const buckets = Array.from({ length: Math.ceil((durationMs - METERED_FROM_MS) / BUCKET_MS) }, () => 0)
    for (const at of written.map(({ atMs }) => Math.floor((atMs - METERED_FROM_MS) / BUCKET_MS)))
      buckets[at] = (buckets[at] ?? 0) + 1
    const times = [METERED_FROM_MS, ...written.map(({ atMs }) => atMs)]
    const pauses = times
      .map((atMs, i) => ({ atMs, untilMs: times[i + 1] ?? durationMs }))
      .filter(({ atMs, untilMs }) => untilMs - atMs > PAUSE_MS)
    const latencies = written.map(({ tookMs }) => tookMs).sort((a, b) => a - b)
    const lost = written.filter(
      ({ key }) =>
        !nodes.some(
          ({ driver }) =>
            driver !== null && decodeReply(driver.state.query(encodeQuery({ kind: 'get', key })))?.kind === 'value',
        ),
    )
    return {
      writesPerSecond: (written.length * 1_000) / (durationMs - METERED_FROM_MS),
      buckets,
      medianMs: latencies[latencies.length >> 1] ?? null,
      p99Ms: latencies[Math.floor(latencies.length * 0.99)] ?? null,
      pauses,
      withoutWritesMs: pauses.reduce((sum, { atMs, untilMs }) => sum + untilMs - atMs, 0),
      lost: lost.length,
      lostAtMs: lost[0]?.atMs ?? null,
      reads: this.#reads,
      staleReads: this.#staleAtMs.length,
      staleAtMs: this.#staleAtMs[0] ?? null,
      busiestBytes: this.#busiestBytes,
    }
  }
}
