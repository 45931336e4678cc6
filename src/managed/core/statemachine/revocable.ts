/**
 * Adds tentative execution, as in PBFT, to any state machine. It retains the last snapshot and the commands committed
 * since, and rolls back by restoring and replaying them. So a rollback rebuilds the whole state and should be rare. The
 * normal case costs a copy of each command, and one snapshot in memory.
 */
import { assert, type Result } from '#core/base'
import type { StateMachine, TentativeExecution } from './types'

/** A new base snapshot is taken once the commands since are as large as the snapshot, and at least this many bytes. */
const COMMAND_BYTES_MIN = 1024 * 1024

export class Revocable implements StateMachine {
  readonly tentative: TentativeExecution
  readonly #inner: StateMachine
  #base: Uint8Array
  /** The commands committed since `#base`. */
  #commands: Uint8Array[] = []
  #commandBytes = 0
  /** The tentative commands, executed ahead of their commit. */
  #ahead: Uint8Array[] = []
  /** The state hash before the tentative commands. Null if there are none. */
  #hash: string | null = null

  constructor(inner: StateMachine) {
    this.#inner = inner
    this.#base = inner.snapshot()
    this.tentative = {
      apply: (command) => this.#applyTentative(command),
      confirm: () => {
        this.#confirm()
      },
      undo: () => {
        this.#undo()
      },
    }
  }

  apply(command: Uint8Array): Uint8Array {
    assert(this.#hash === null, 'no command is applied while tentative ones are pending')
    if (this.#commandBytes >= Math.max(COMMAND_BYTES_MIN, this.#base.length)) this.snapshot()
    this.#retain(command.slice())
    return this.#inner.apply(command)
  }

  #retain(command: Uint8Array): void {
    this.#commands.push(command)
    this.#commandBytes += command.length
  }

  #applyTentative(command: Uint8Array): Uint8Array {
    this.#hash ??= this.#inner.hash()
    this.#ahead.push(command.slice())
    return this.#inner.apply(command)
  }

  #confirm(): void {
    for (const command of this.#ahead) this.#retain(command)
    this.#ahead = []
    this.#hash = null
  }

  #undo(): void {
    const hash = this.#hash
    if (hash === null) return
    this.#ahead = []
    this.#hash = null
    assert(this.#inner.restore(this.#base).ok, 'a state machine restores its own snapshot')
    for (const command of this.#commands) this.#inner.apply(command)
    assert(this.#inner.hash() === hash, 'equal commands make an equal state')
  }

  query(query: Uint8Array): Uint8Array {
    return this.#inner.query(query)
  }

  snapshot(): Uint8Array {
    assert(this.#hash === null, 'a snapshot contains no tentative commands')
    const snapshot = this.#inner.snapshot()
    this.#rebase(snapshot)
    return snapshot
  }

  restore(snapshot: Uint8Array): Result<undefined, 'corrupt'> {
    const restored = this.#inner.restore(snapshot)
    if (!restored.ok) return restored
    this.#ahead = []
    this.#hash = null
    this.#rebase(snapshot)
    return restored
  }

  #rebase(snapshot: Uint8Array): void {
    this.#base = snapshot
    this.#commands = []
    this.#commandBytes = 0
  }

  hash(): string {
    return this.#hash ?? this.#inner.hash()
  }
}
