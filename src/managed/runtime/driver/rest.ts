/**
 * Lets the members of an idle cluster slow their ticks down together (ADR 27). The protocols know nothing of it: their
 * heartbeats and timeouts stretch alike. Members tell each other their stage with every pulse, and at once when it
 * changes. Pure, so the simulator runs it too.
 */
import type { Effects, ProtocolMachine, Timing } from '../../core/machine'

export const REST_LIMITS = {
  /** A member is idle after this long without work. */
  idleAfterMs: 3_000,
  /** The length of a tick in the rest. */
  pulseMs: 240,
} as const

/**
 * `ready`: this member is idle, and hears from all others that they are. So nobody rests while one member is deaf to
 * another.
 */
const STAGE = { busy: 0, idle: 1, ready: 2 } as const

export interface RestOptions {
  readonly timing: Timing
  /** Monotonic. */
  readonly nowMs: () => number
  /** The other members of all groups of this process. */
  readonly peerIds: () => readonly string[]
  readonly send: (to: string, frame: Uint8Array) => void
  /** The rest has begun or ended: the next tick is due in `tickMs`. */
  readonly onChange: () => void
  /** A peer has fallen silent in the rest, for longer than any election timeout. */
  readonly onGone: (peerId: string) => void
}

/** True if a turn has brought nothing but heartbeats, in a group that has a leader and nothing left to apply. */
export function isIdle(machine: ProtocolMachine, { persist, apply, events }: Effects): boolean {
  if (machine.mayRest !== true || (persist?.records.length ?? 0) + apply.length + events.length > 0) return false
  const { leaderId, appliedIndex, lastIndex } = machine.status()
  return leaderId !== null && appliedIndex === lastIndex
}

export class Rest {
  readonly #options: RestOptions
  /** Peers that are not busy, by their last word. */
  readonly #peers = new Map<string, { readonly stage: number; readonly atMs: number }>()
  #stage: number = STAGE.busy
  #isResting = false
  /** The owner's time at the last tick, and this member's own. */
  #tickedAtMs: number
  #ranMs = 0
  #busyAtMs = 0
  #stageAtMs = 0
  /** Infinite until the first word: a member that is never idle says nothing. */
  #toldAtMs = Infinity

  constructor(options: RestOptions) {
    this.#options = options
    this.#tickedAtMs = options.nowMs()
  }

  get isResting(): boolean {
    return this.#isResting
  }

  get tickMs(): number {
    return Math.max(this.#options.timing.tickMs, this.#isResting ? REST_LIMITS.pulseMs : 0)
  }

  /** Called before the groups tick. */
  tick(): void {
    const {
      timing: { tickMs, heartbeatTicks, electionTicks },
      onGone,
    } = this.#options
    const nowMs = this.#advance()
    for (const [id, { stage, atMs }] of this.#peers) {
      if (nowMs - atMs <= REST_LIMITS.pulseMs + 2 * electionTicks * tickMs) continue
      this.forget(id)
      if (stage === STAGE.ready) onGone(id)
    }
    // The others may rest already, and this member's timeouts still run fast.
    if (this.#stage === STAGE.ready && !this.#isResting && nowMs - this.#stageAtMs > heartbeatTicks * tickMs)
      this.wake()
    this.#settle()
    const mayAnyRest = [...this.#peers.values()].some(({ stage }) => stage === STAGE.ready)
    if (mayAnyRest || nowMs - this.#toldAtMs >= REST_LIMITS.pulseMs) this.#tell()
  }

  /** There is work, or a reason to look sharp. */
  wake(): void {
    this.#busyAtMs = this.#ranMs
    if (this.#stage !== STAGE.busy) this.#settle()
  }

  /** The process of a peer has ended. Its next process is silent until it is idle, and must not be taken for gone. */
  forget(peerId: string): void {
    this.#peers.delete(peerId)
    this.wake()
  }

  /** Returns false if the frame is no word of a stage. */
  receive(from: string, frame: Uint8Array): boolean {
    const [stage] = frame
    if (stage === undefined || stage > STAGE.ready || frame.length > 1) return false
    if (stage === STAGE.busy) this.#peers.delete(from)
    else this.#peers.set(from, { stage, atMs: this.#nowMs() })
    this.#settle()
    return true
  }

  /** Time counts for at most one tick between two ticks: a stall of this member is not held against the others. */
  #nowMs(): number {
    return this.#ranMs + Math.min(this.#options.nowMs() - this.#tickedAtMs, this.tickMs)
  }

  #advance(): number {
    this.#ranMs = this.#nowMs()
    this.#tickedAtMs = this.#options.nowMs()
    return this.#ranMs
  }

  #settle(): void {
    const isIdle = this.#ranMs - this.#busyAtMs >= REST_LIMITS.idleAfterMs
    const lowest = isIdle
      ? Math.min(...this.#options.peerIds().map((id) => this.#peers.get(id)?.stage ?? STAGE.busy))
      : STAGE.busy
    const stage = isIdle ? Math.min(lowest + 1, STAGE.ready) : STAGE.busy
    if (stage !== this.#stage) {
      this.#stage = stage
      this.#stageAtMs = this.#ranMs
      this.#tell()
    }
    if (this.#isResting === lowest >= STAGE.ready) return
    this.#advance()
    this.#isResting = !this.#isResting
    this.#options.onChange()
  }

  #tell(): void {
    this.#toldAtMs = this.#ranMs
    for (const id of this.#options.peerIds()) this.#options.send(id, Uint8Array.of(this.#stage))
  }
}
