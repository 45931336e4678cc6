/**
 * Clients that measure. Each writer writes new keys, one after the other. Each reader asks for the key that was
 * acknowledged last: an answer without it is stale. All ask at the strongest level that the kind offers, reach every
 * member, and stay with one until it fails them.
 */
import { decodeReply, encodeQuery, encodeReply, type Reply } from '../../core/statemachine'
import type { Driver, ProposalOutcome, ReadOutcome } from '../../runtime/driver'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { SimulatedNode } from '../node'
import type { MeterPlan } from '../plan'
import { ClientSession } from '../workload/session'

/** The cluster has so long to elect its first leader. */
export const METERED_FROM_MS = 1_000
export const BUCKET_MS = 200
/** A longer time between two acknowledgements counts as time without writes. */
const PAUSE_MS = 150
const PATIENCE_MS = 300
const RETRY_MS = 10
const AWAY_MS = 1_000
const READ_EVERY_MS = 50
/** Client numbers from here on are of these writers. */
const FIRST_CLIENT = 2_000

export interface Figures {
  readonly writesPerSecond: number
  /** Acknowledged writes in each `BUCKET_MS` from `METERED_FROM_MS` on. */
  readonly buckets: readonly number[]
  /** From the first attempt to the acknowledgement; null without any. */
  readonly medianMs: number | null
  readonly p99Ms: number | null
  readonly pauses: readonly { readonly atMs: number; readonly untilMs: number }[]
  readonly withoutWritesMs: number
  /** Acknowledged, and held by no member that runs in the end. */
  readonly lost: number
  readonly reads: number
  readonly staleReads: number
  /** Where to look: the first lost write, the first stale read. */
  readonly lostAtMs: number | null
  readonly staleAtMs: number | null
  /** For each acknowledged write, until the first fault: afterwards the work passes from member to member. */
  readonly busiestBytes: number | null
}

type Request = (driver: Driver, done: (outcome: ProposalOutcome | ReadOutcome) => void) => void
/** The member that a client asks next. */
interface Seat {
  at: number
  /** In a store it goes back to its own member in time: else all would gather at the one that never failed. */
  readonly home: number
  leftAtMs: number
}

export class Meter {
  /** Null until the time of the faults is over. */
  figures: Figures | null = null
  readonly #cluster: Cluster
  readonly #value: Uint8Array
  readonly #demand
  readonly #written: { readonly key: string; readonly atMs: number; readonly tookMs: number }[] = []
  readonly #staleAtMs: number[] = []
  #keys = 0
  #reads = 0
  #busiestBytes: number | null = null

  constructor(cluster: Cluster, { writers, readers, valueBytes }: MeterPlan) {
    const { durationMs, faults, store } = cluster.plan
    this.#cluster = cluster
    this.#value = new Uint8Array(valueBytes).fill(0x78)
    this.#demand = store && { level: store.level, after: null }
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
      this.figures = this.#sum()
    })
  }

  #write(seat: Seat, session: ClientSession, sinceMs: number): void {
    const cluster = this.#cluster
    const key = `m${this.#keys++}`
    const put = { kind: 'put', key, value: this.#value } as const
    const isOpening = !cluster.plan.store && !session.isOpen
    const { bytes: command, sequence } = session.isOpen
      ? session.operate(put)
      : { bytes: isOpening ? session.open() : session.operateOnce(put, 0), sequence: 0 }
    cluster.adapted.issued(command)
    cluster.ledger.asked(command)
    this.#ask(
      seat,
      (driver, done) => {
        driver.propose(command, done, undefined, this.#demand)
      },
      (reply) => {
        session.settled(session.number, sequence)
        if (isOpening && reply !== null) session.answered(encodeReply(reply))
        const isDone = !isOpening && reply?.kind === 'done'
        if (isDone) this.#written.push({ key, atMs: cluster.nowMs, tookMs: cluster.nowMs - sinceMs })
        this.#write(seat, session, isDone ? cluster.nowMs : sinceMs)
      },
    )
  }

  #read(seat: Seat): void {
    const cluster = this.#cluster
    cluster.call(cluster.nowMs + READ_EVERY_MS, () => {
      const key = this.#written.at(-1)?.key
      if (key === undefined) return this.#read(seat)
      this.#ask(
        seat,
        (driver, done) => {
          driver.read(encodeQuery({ kind: 'get', key }), done, undefined, this.#demand)
        },
        (reply) => {
          if (reply !== null) this.#reads++
          if (reply?.kind === 'not-found') this.#staleAtMs.push(cluster.nowMs)
          this.#read(seat)
        },
      )
    })
  }

  /**
   * Asks one member, or all where no single one is believed. `then` gets null if there was no answer, and is not called
   * after the end.
   */
  #ask(seat: Seat, request: Request, then: (reply: Reply | null) => void): void {
    const cluster = this.#cluster
    const {
      ids,
      plan: {
        network: { delay },
      },
    } = cluster
    if (cluster.plan.store && (seat.at === seat.home || cluster.nowMs > seat.leftAtMs + AWAY_MS))
      Object.assign(seat, { at: seat.home, leftAtMs: cluster.nowMs })
    let needed = cluster.adapter.repliesNeeded(ids.length)
    const asked = needed > 1 ? ids : [ids[seat.at % ids.length] as string]
    let isEnded = false
    const end = (afterMs: number, reply: Reply | null, leaderId: string | null = null): void =>
      cluster.call(cluster.nowMs + afterMs, () => {
        if (isEnded || this.figures !== null) return
        isEnded = true
        if (reply === null) seat.at = leaderId === null ? seat.at + 1 : ids.indexOf(leaderId)
        then(reply)
      })
    const done: Parameters<Request>[1] = (outcome) => {
      if ('reply' in outcome && --needed === 0) end(delay.minMs, decodeReply(outcome.reply))
      else if (asked.length === 1) end(RETRY_MS, null, outcome.kind === 'not-leader' ? outcome.leaderId : null)
    }
    for (const node of asked.map((id) => cluster.node(id))) {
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
    end(PATIENCE_MS, null)
  }

  #sum(): Figures {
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
    const took = written.map(({ tookMs }) => tookMs).sort((a, b) => a - b)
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
      medianMs: took[took.length >> 1] ?? null,
      p99Ms: took[Math.floor(took.length * 0.99)] ?? null,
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
