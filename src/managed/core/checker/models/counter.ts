/**
 * The sequential model of a counter that starts at 0: add (any integer), increment, decrement and read.
 *
 * States and operations are small integers. `pure` marks read-only operations, `redundant` ignorable ones of unknown
 * outcome, and `classes` those with equal effects. `possible` describes the legal response for an error message. The
 * closure tells which operations must go together when a counterexample is shrunk.
 */
import type { Value } from '../values'
import type { Operation } from '../history'
import { classify, ILLEGAL, type Closure, type Machine, type Model } from './model'

const SIGNS: Readonly<Record<string, number>> = { add: 1, increment: 1, decrement: -1 }
const FUNCTIONS = ['read', ...Object.keys(SIGNS)]

/** Null for a read. */
function deltaOf({ f, input }: Operation): bigint | null {
  const sign = SIGNS[f]
  if (sign === undefined) return null
  return (
    BigInt(sign) *
    (typeof input === 'bigint' ? input : typeof input === 'number' && Number.isInteger(input) ? BigInt(input) : 1n)
  )
}

const asInteger = (value: Value): bigint | null =>
  typeof value === 'bigint' ? value : typeof value === 'number' && Number.isInteger(value) ? BigInt(value) : null

class CounterMachine implements Machine {
  readonly initial = 0
  readonly bytes = 0
  readonly looksAhead = false
  readonly pure: Uint8Array
  readonly redundant: Uint8Array
  readonly classes: Int32Array
  readonly #deltas: readonly (bigint | null)[]
  readonly #seen: readonly (bigint | null)[]
  readonly #sums: bigint[] = [0n]
  readonly #states = new Map<bigint, number>([[0n, 0]])

  constructor(operations: readonly Operation[]) {
    this.#deltas = operations.map(deltaOf)
    this.#seen = operations.map(({ output }) => asInteger(output))
    this.pure = Uint8Array.from(this.#deltas, (delta) => Number(delta === null || delta === 0n))
    this.redundant = Uint8Array.from(operations, ({ outcome }, i) =>
      Number(outcome === 'unknown' && this.pure[i] === 1),
    )
    this.classes = classify(
      this.#deltas.map((delta, i) => (delta === null ? `read ${String(this.#seen[i])}` : `add ${String(delta)}`)),
    )
  }

  step(state: number, operation: number): number {
    const delta = this.#deltas[operation]
    const sum = this.#sums[state] as bigint
    if (delta === null || delta === undefined) return this.#seen[operation] === sum ? state : ILLEGAL
    const next = sum + delta
    const known = this.#states.get(next)
    if (known !== undefined) return known
    this.#states.set(next, this.#sums.length)
    return this.#sums.push(next) - 1
  }

  possible(state: number): string {
    return String(this.#sums[state])
  }
}

/** A read can always be removed. Removing an addition also removes every read that completed after it was invoked. */
class CounterClosure implements Closure {
  readonly #operations: readonly Operation[]

  constructor(operations: readonly Operation[]) {
    this.#operations = operations
  }

  close(retained: Uint8Array): void {
    const missing = this.#operations.find((operation, i) => retained[i] === 0 && (deltaOf(operation) ?? 0n) !== 0n)
    if (missing === undefined) return
    this.#operations.forEach((operation, i) => {
      if (deltaOf(operation) === null && operation.completed > missing.invoked) retained[i] = 0
    })
  }
}

export const counter: Model = {
  name: 'counter',
  functions: FUNCTIONS,
  expects: ({ f, input, output, outcome }) => {
    if (!FUNCTIONS.includes(f)) return `one of ${FUNCTIONS.join(', ')}`
    if (f === 'read') return outcome === 'ok' && asInteger(output) === null ? 'a whole number that was read' : null
    return input !== null && asInteger(input) === null
      ? 'a whole number'
      : f === 'add' && input === null
        ? 'a whole number to add'
        : null
  },
  compile: (operations) => new CounterMachine(operations),
  closure: (operations) => new CounterClosure(operations),
  fastPath: () => null,
}
