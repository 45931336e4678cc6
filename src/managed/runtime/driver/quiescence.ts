/**
 * Quiescence: the members of an idle cluster slow their ticks down together (ADR 27). The protocols are unaware of it,
 * since heartbeats and timeouts stretch alike. Each member broadcasts its stage with every slow tick, and immediately
 * on a change. Pure, so the simulator runs it too.
 *
 * A turn is one batch of a node's inputs, whose effects are handled together.
 */
import type { Effects, ProtocolMachine, Timing } from '../../core/machine'

export const QUIESCENCE_LIMITS = {
  /** A member is idle after this long without work. */
  idleAfterMs: 3_000,
  /** The length of a tick while quiesced. */
  slowTickMs: 240,
} as const

/**
 * `ready`: this member is idle, and all peers report that they are too. Members quiesce once all are ready, so none
 * does while a link is down in either direction.
 */
const STAGE = { busy: 0, idle: 1, ready: 2 } as const

export interface QuiescenceOptions {
  readonly timing: Timing
  /** Monotonic. */
  readonly nowMs: () => number
  /** The other members of all groups of this process. */
  readonly peerIds: () => readonly string[]
  readonly send: (to: string, frame: Uint8Array) => void
  /** Quiescence has begun or ended. The next tick is due in `tickMs`. */
  readonly onChange: () => void
  /** A ready peer has been silent for longer than any election timeout. */
  readonly onGone: (peerId: string) => void
}

/** True if a turn has brought nothing but heartbeats, in a group that has a leader and nothing left to apply. */
export function isIdle(machine: ProtocolMachine, { persist, apply, events }: Effects): boolean {
  if (machine.mayQuiesce !== true || (persist?.records.length ?? 0) + apply.length + events.length > 0) return false
  const { leaderId, appliedIndex, lastIndex } = machine.status()
  return leaderId !== null && appliedIndex === lastIndex
}

export class Quiescence {
  readonly #options: QuiescenceOptions
  /** The last reported stage of each peer that is not busy. */
  readonly #peers = new Map<string, { readonly stage: number; readonly atMs: number }>()
  #stage: number = STAGE.busy
  #isQuiesced = false
  /** The clock at the last tick. All other times are in `#runTimeMs`, which excludes this member's stalls. */
  #tickedAtMs: number
  #runTimeMs = 0
  #busyAtMs = 0
  #stageAtMs = 0
  /** Infinite until the first broadcast: a member that is never idle sends nothing. */
  #broadcastAtMs = Infinity

  constructor(options: QuiescenceOptions) {
    this.#options = options
    this.#tickedAtMs = options.nowMs()
  }

  get isQuiesced(): boolean {
    return this.#isQuiesced
  }

  get tickMs(): number {
    return Math.max(this.#options.timing.tickMs, this.#isQuiesced ? QUIESCENCE_LIMITS.slowTickMs : 0)
  }

  /** Called before the groups tick. */
  tick(): void {
    const {
      timing: { tickMs, heartbeatTicks, electionTicks },
      onGone,
    } = this.#options
    const nowMs = this.#advance()
    for (const [id, { stage, atMs }] of this.#peers) {
      if (nowMs - atMs <= QUIESCENCE_LIMITS.slowTickMs + 2 * electionTicks * tickMs) continue
      this.forget(id)
      if (stage === STAGE.ready) onGone(id)
    }
    // The others may have quiesced already, while this member's timeouts still run fast.
    if (this.#stage === STAGE.ready && !this.#isQuiesced && nowMs - this.#stageAtMs > heartbeatTicks * tickMs)
      this.wake()
    this.#updateStage()
    const isAnyPeerReady = [...this.#peers.values()].some(({ stage }) => stage === STAGE.ready)
    if (isAnyPeerReady || nowMs - this.#broadcastAtMs >= QUIESCENCE_LIMITS.slowTickMs) this.#broadcastStage()
  }

  /** Marks this member as busy, because of work or a suspected fault. */
  wake(): void {
    this.#busyAtMs = this.#runTimeMs
    if (this.#stage !== STAGE.busy) this.#updateStage()
  }

  /** A peer's process has exited. Its successor sends no stage until it is idle, and must not be suspected for that. */
  forget(peerId: string): void {
    this.#peers.delete(peerId)
    this.wake()
  }

  /** Returns false if the frame is not a valid stage. */
  receive(from: string, frame: Uint8Array): boolean {
    const [stage] = frame
    if (stage === undefined || stage > STAGE.ready || frame.length > 1) return false
    if (stage === STAGE.busy) this.#peers.delete(from)
    else this.#peers.set(from, { stage, atMs: this.#nowMs() })
    this.#updateStage()
    return true
  }

  /** At most one tick's length counts between two ticks, so that a local stall does not make peers look silent. */
  #nowMs(): number {
    return this.#runTimeMs + Math.min(this.#options.nowMs() - this.#tickedAtMs, this.tickMs)
  }

  #advance(): number {
    this.#runTimeMs = this.#nowMs()
    this.#tickedAtMs = this.#options.nowMs()
    return this.#runTimeMs
  }

  #updateStage(): void {
    const isIdle = this.#runTimeMs - this.#busyAtMs >= QUIESCENCE_LIMITS.idleAfterMs
    const lowest = isIdle
      ? Math.min(...this.#options.peerIds().map((id) => this.#peers.get(id)?.stage ?? STAGE.busy))
      : STAGE.busy
    const stage = isIdle ? Math.min(lowest + 1, STAGE.ready) : STAGE.busy
    if (stage !== this.#stage) {
      this.#stage = stage
      this.#stageAtMs = this.#runTimeMs
      this.#broadcastStage()
    }
    if (this.#isQuiesced === lowest >= STAGE.ready) return
    this.#advance()
    this.#isQuiesced = !this.#isQuiesced
    this.#options.onChange()
  }

  #broadcastStage(): void {
    this.#broadcastAtMs = this.#runTimeMs
    for (const id of this.#options.peerIds()) this.#options.send(id, Uint8Array.of(this.#stage))
  }
}
