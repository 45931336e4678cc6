/** The interface of a model: the sequential specification against which a history is checked. */
import type { Operation } from '../history'

export type ModelName = 'register' | 'kv' | 'queue' | 'lock' | 'counter'

/** Returned by `step` if the operation cannot produce its recorded result in the given state. */
export const ILLEGAL = -1

/** A model compiled for one history, with states and operations as small integers. Failed operations are excluded. */
export interface Machine {
  readonly initial: number
  /** Returns the next state, or ILLEGAL. `operation` is an index into the compiled list. */
  step(state: number, operation: number): number
  /** 1 for an operation that never changes the state: a read, or a dequeue from an empty queue. */
  readonly pure: Uint8Array
  /** 1 for an operation of unknown outcome that can be ignored: if any linearization exists, one exists without it. */
  readonly redundant: Uint8Array
  /** Equivalence classes: operations of one class have the same effect in every state. */
  readonly classes: Int32Array
  /** Whether it prunes by later responses. If so, a search may fail before the first real violation. */
  readonly looksAhead: boolean
  /** The approximate memory of the states created so far. */
  readonly bytes: number
  /** Describes the legal response to the operation in this state, or why it cannot take effect. */
  possible(state: number, operation: number): string
}

/**
 * Defines which operations can be removed from a linearizable history so that it stays linearizable. Used by
 * linearizability/counterexample.ts.
 */
export interface Closure {
  /** `retained` has 1 for each operation that stays. Clears more of them, until none depends on a removed one. */
  close(retained: Uint8Array): void
}

/**
 * An exact polynomial test of linearizability for special histories of one object. Returns null if it does not apply.
 */
export type FastPath = (operations: readonly Operation[]) => boolean | null

export interface Model {
  readonly name: ModelName
  /** The names of all supported operations, including aliases: `read`, `write`, ... */
  readonly functions: readonly string[]
  /** Validates an operation's form. Returns what was expected instead, or null if it is valid. */
  expects(operation: Operation): string | null
  /**
   * `operations` are in invocation order, without failed ones. With `lookAhead` (the default), a machine may reject
   * early what later responses rule out. That changes where a search fails, but never the verdict.
   */
  compile(operations: readonly Operation[], lookAhead?: boolean): Machine
  closure(operations: readonly Operation[]): Closure
  readonly fastPath: FastPath
}

/** Assigns equivalence classes. Each text fully describes one operation's effect, and equal texts share a class. */
export function classify(texts: Iterable<string>): Int32Array {
  const known = new Map<string, number>()
  const classes: number[] = []
  for (const text of texts) {
    const id = known.get(text) ?? known.size
    known.set(text, id)
    classes.push(id)
  }
  return Int32Array.from(classes)
}
