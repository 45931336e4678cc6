/** The real client's connections and timers, in virtual time. */
import type { Random } from '#core/base'
import { CLIENT_LIMITS, type ClientPorts, type Connection, type Member, type OnReply } from '../../core/client'
import type { ConsistencyRequirement } from '../../core/machine'
import { exponential } from '../streams'
import type { Request, SessionEnvironment } from './environment'

/** Share of frames at which a connection hangs: the network's loss, kept within these bounds. */
const HANG_SHARE = { min: 0.005, max: 0.03 }
/** A hung connection times out within this time. */
const HANG_MS_MAX = 4 * CLIENT_LIMITS.silenceMs
/** A client that waits notices within this time that the member's process has ended. */
const RESET_MS = 50

export function simulatedPorts(environment: SessionEnvironment, random: Random): ClientPorts {
  const { cluster } = environment
  const timer = (ms: number, run: () => void, repeats: boolean): (() => void) => {
    let isCancelled = false
    const start = (): void => {
      cluster.call(cluster.nowMs + ms, () => {
        if (isCancelled) return
        if (repeats) start()
        run()
      })
    }
    start()
    return () => {
      isCancelled = true
    }
  }
  return {
    random,
    nowMs: () => cluster.nowMs,
    after: (ms, run) => timer(ms, run, false),
    every: (ms, run) => timer(ms, run, true),
    soon: (run) => void timer(0, run, false),
    dial: (member, _protocol, onEnd) => new SimulatedConnection(environment, random, member, onEnd),
  }
}

/** Partitions between members do not cut it, so a client also reaches a deposed leader or a replica that lags. */
class SimulatedConnection implements Connection {
  readonly member: Member
  readonly #environment: SessionEnvironment
  readonly #random: Random
  readonly #onEnd: (reason: string) => void
  readonly #incarnation: number | null
  readonly #pending = new Set<{ readonly onReply: OnReply }>()
  /** When the latest frame of each direction arrives. */
  readonly #arrivesMs = { there: 0, back: 0 }
  #state: 'dialling' | 'open' | 'ended' = 'dialling'
  #hangs = false
  #isWatching = false
  #lastReceivedMs: number

  constructor(environment: SessionEnvironment, random: Random, member: Member, onEnd: (reason: string) => void) {
    this.member = member
    this.#environment = environment
    this.#random = random
    this.#onEnd = onEnd
    this.#incarnation = environment.incarnationOf(member.nodeId)
    this.#lastReceivedMs = environment.cluster.nowMs
    this.#transmit('there', () => {
      if (!this.#isMemberUp) this.end('the connection was refused')
      else if (this.#state === 'dialling') this.#state = 'open'
    })
  }

  get isOpen(): boolean {
    return this.#state === 'open'
  }

  get isSilent(): boolean {
    return this.#pending.size > 0 && this.silentForMs() > CLIENT_LIMITS.silenceMs
  }

  silentForMs(): number {
    return this.#environment.cluster.nowMs - this.#lastReceivedMs
  }

  request(
    kind: Request['kind'],
    payload: Uint8Array,
    onReply: OnReply,
    requirement?: ConsistencyRequirement,
    group = 0,
  ): void {
    const { cluster } = this.#environment
    if (this.#state === 'ended')
      return cluster.call(cluster.nowMs, () => {
        onReply(null)
      })
    if (this.#pending.size === 0) this.#lastReceivedMs = cluster.nowMs
    const pending = { onReply }
    this.#pending.add(pending)
    this.#watch()
    // A sent frame arrives even if the client has closed the connection since.
    this.#transmit('there', () => {
      if (!this.#isMemberUp) return
      this.#environment.serve(
        this.member.nodeId,
        { kind, payload, group, ...(requirement && { requirement }) },
        (reply) => {
          this.#transmit('back', () => {
            if (!this.#pending.has(pending)) return
            if (reply.code !== 'tentative') this.#pending.delete(pending)
            this.#lastReceivedMs = cluster.nowMs
            onReply(reply)
          })
        },
      )
    })
  }

  end(reason: string): void {
    if (this.#state === 'ended') return
    this.#state = 'ended'
    const pending = [...this.#pending]
    this.#pending.clear()
    this.#onEnd(reason)
    for (const { onReply } of pending) onReply(null)
  }

  get #isMemberUp(): boolean {
    return this.#incarnation !== null && this.#environment.incarnationOf(this.member.nodeId) === this.#incarnation
  }

  #watch(): void {
    if (this.#isWatching || this.#pending.size === 0) return
    const { cluster } = this.#environment
    this.#isWatching = true
    cluster.call(cluster.nowMs + RESET_MS, () => {
      this.#isWatching = false
      if (this.#isMemberUp) this.#watch()
      else this.end('the connection was reset')
    })
  }

  /** Delivers one frame in FIFO order, to the member (`there`) or to the client (`back`). */
  #transmit(direction: 'there' | 'back', arrive: () => void): void {
    const { cluster } = this.#environment
    if (this.#hangs) return
    const hangShare = Math.min(HANG_SHARE.max, Math.max(HANG_SHARE.min, cluster.network.conditions.lossShare))
    if (this.#random.next() < hangShare) {
      this.#hangs = true
      return cluster.call(cluster.nowMs + HANG_MS_MAX * this.#random.next(), () => {
        this.end('the connection timed out')
      })
    }
    const { minMs, meanMs } = cluster.plan.network.delay
    const delayMs = minMs + exponential(this.#random, Math.max(0, meanMs - minMs))
    this.#arrivesMs[direction] = Math.max(this.#arrivesMs[direction], cluster.nowMs + delayMs)
    cluster.call(this.#arrivesMs[direction], arrive)
  }
}
