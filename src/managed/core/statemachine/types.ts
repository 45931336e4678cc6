import type { Result } from '#core/base'

/** A deterministic state machine driven by a replicated log. */
export interface StateMachine {
  /**
   * Applies one committed command and returns its reply. Equal command sequences give equal states and replies on every
   * node. It never throws: malformed bytes get an error reply. It retains no view of `command`.
   */
  apply(command: Uint8Array): Uint8Array
  /** Evaluates a read-only query. It never throws. */
  query(query: Uint8Array): Uint8Array
  /** The whole state in bytes, sessions included: equal states give equal bytes. */
  snapshot(): Uint8Array
  /** Replaces the whole state. If the snapshot is invalid, it fails and changes nothing. */
  restore(snapshot: Uint8Array): Result<undefined, 'corrupt'>
  /** 16 hexadecimal digits, equal on nodes that applied the same commands. Tentative commands are excluded. */
  hash(): string
  /** For protocols that execute commands before they commit. Null or absent if rollback is not supported. */
  readonly tentative?: TentativeExecution | null
}

/** While commands are tentative, the caller must not apply committed ones, query, or take a snapshot. */
export interface TentativeExecution {
  /** Like `apply`, until `confirm` or `undo`. */
  apply(command: Uint8Array): Uint8Array
  /** Makes the tentative commands permanent. */
  confirm(): void
  /** Rolls back all tentative commands, including their effects on sessions. */
  undo(): void
}
