/**
 * The real state machine, wrapped to count applied commands and report each one to the simulator. The count is part of
 * its snapshots. A tentatively executed command (PBFT) is counted and reported only once it is confirmed.
 */
import { fail, t, type Result } from '#core/base'
import { ReplicatedMachine, Revocable, type StateMachine, type TentativeExecution } from '../core/statemachine'

const COUNT_BYTES = 6
/** How many ended sessions are remembered. Very low, so that every run sees late commands of forgotten sessions. */
const ENDED_MAX = 2

/** `order` counts commands from 1. `hash` returns the state hash after this command. */
type OnApplied = (order: number, command: Uint8Array, reply: Uint8Array, hash: () => string) => void

interface CountedOptions {
  readonly sessionsMax: number
  /** How many ended sessions and single operations are remembered; absent: very few. */
  readonly endedMax?: number
  /** Called when tentative commands are rolled back. Null disables tentative execution. */
  readonly onUndone: (() => void) | null
}

interface TentativeCommand {
  readonly command: Uint8Array
  readonly reply: Uint8Array
  readonly hash: string
}

export class CountedMachine implements StateMachine {
  readonly tentative: TentativeExecution | null
  readonly #machine: ReplicatedMachine
  /** `#machine` itself, or the wrapper that can roll it back. */
  readonly #inner: StateMachine
  readonly #onApplied: OnApplied
  readonly #onRestored: (order: number) => void
  readonly #onSnapshot: () => void
  /** The number of commands applied so far. */
  order = 0
  /** The lowest bit of the next command flips before it is applied. */
  isFlippingNext = false

  constructor(
    options: CountedOptions,
    onApplied: OnApplied,
    onRestored: (order: number) => void,
    onSnapshot: () => void,
  ) {
    this.#onSnapshot = onSnapshot
    this.#machine = new ReplicatedMachine({ sessionsMax: options.sessionsMax, endedMax: options.endedMax ?? ENDED_MAX })
    const { onUndone } = options
    const revocable = onUndone === null ? null : new Revocable(this.#machine)
    this.#inner = revocable ?? this.#machine
    this.tentative = revocable === null || onUndone === null ? null : this.#counted(revocable.tentative, onUndone)
    this.#onApplied = onApplied
    this.#onRestored = onRestored
  }

  #counted(execution: TentativeExecution, onUndone: () => void): TentativeExecution {
    let unconfirmed: TentativeCommand[] = []
    return {
      apply: (command) => {
        const reply = execution.apply(command)
        unconfirmed.push({ command, reply, hash: this.#machine.hash() })
        return reply
      },
      confirm: () => {
        const confirmed = unconfirmed
        unconfirmed = []
        execution.confirm()
        for (const { command, reply, hash } of confirmed) this.#onApplied(++this.order, command, reply, () => hash)
      },
      undo: () => {
        unconfirmed = []
        execution.undo()
        onUndone()
      },
    }
  }

  apply(command: Uint8Array): Uint8Array {
    const reply = this.#inner.apply(
      this.isFlippingNext ? command.map((byte, i) => (i === command.length - 1 ? byte ^ 1 : byte)) : command,
    )
    this.isFlippingNext = false
    this.order++
    this.#onApplied(this.order, command, reply, () => this.hash())
    return reply
  }

  query(query: Uint8Array): Uint8Array {
    return this.#inner.query(query)
  }

  snapshot(): Uint8Array {
    this.#onSnapshot()
    const state = this.#inner.snapshot()
    const bytes = new Uint8Array(COUNT_BYTES + state.length)
    for (let i = 0, rest = this.order; i < COUNT_BYTES; i++, rest = Math.floor(rest / 256)) bytes[i] = rest % 256
    bytes.set(state, COUNT_BYTES)
    return bytes
  }

  restore(snapshot: Uint8Array): Result<undefined, 'corrupt'> {
    if (snapshot.length < COUNT_BYTES) return fail('corrupt', t`The snapshot is too short.`)
    const restored = this.#inner.restore(snapshot.subarray(COUNT_BYTES))
    if (!restored.ok) return restored
    this.order = 0
    for (let i = COUNT_BYTES - 1; i >= 0; i--) this.order = this.order * 256 + (snapshot[i] as number)
    this.#onRestored(this.order)
    return restored
  }

  hash(): string {
    return this.#inner.hash()
  }
}
