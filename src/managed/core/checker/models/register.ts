/**
 * The sequential models of a register (read, write, compare-and-set) and of one key of a key-value store, which adds
 * get, put, string append and delete.
 *
 * States and operations are small integers. `pure` marks read-only operations, `redundant` ignorable ones of unknown
 * outcome, and `classes` those with equal effects. `possible` describes the legal response for an error message. `seen`
 * is the value that a read returned or a cas expected.
 */
import type { Operation } from '../history'
import { isList, formatValue, ValueTable } from '../values'
import type { Access, Effect } from './access'
import { appendOnlyMachine, asText } from './append-only'
import { classify, ILLEGAL, type Machine, type Model } from './model'
import { registerClosure } from './register-closure'
import { checkZones } from './zones'

const REGISTER: Readonly<Record<string, Effect>> = { read: 'read', write: 'write', cas: 'cas' }
const KEY_VALUE: Readonly<Record<string, Effect>> = {
  ...REGISTER,
  get: 'read',
  put: 'write',
  append: 'append',
  delete: 'delete',
}

function accessOf(functions: Readonly<Record<string, Effect>>, { f, input, output, outcome }: Operation): Access {
  const effect = functions[f] ?? 'read'
  if (effect === 'cas') {
    const pair = isList(input) ? input : isList(output) ? output : []
    return { effect, seen: pair[0] ?? null, written: pair[1] ?? null }
  }
  if (effect === 'read') return { effect, seen: output, written: null }
  if (effect === 'delete') return { effect: 'write', seen: null, written: null }
  return { effect, seen: null, written: input === null && outcome === 'ok' ? output : input }
}

/** An upper bound on value ids, so that a pair of them packs into one number. */
const STATES_MAX = 2 ** 26
/** The memory overhead of a state, without its text. */
const STATE_BYTES = 400

class RegisterMachine implements Machine {
  readonly initial: number
  bytes = 0
  readonly looksAhead = false
  readonly pure: Uint8Array
  readonly redundant: Uint8Array
  readonly classes: Int32Array
  readonly #table = new ValueTable()
  readonly #accesses: readonly Access[]
  readonly #seen: Int32Array
  readonly #written: Int32Array
  /** By operation: 0 read, 1 write, 2 cas, 3 append. */
  readonly #effects: Uint8Array
  /** A key that was never written: reads find null or, for key-value, the empty string. */
  readonly #absent: number
  readonly #empty: number
  readonly #appended = new Map<number, number>()

  constructor(accesses: readonly Access[], isUnknown: (at: number) => boolean, isKeyValue: boolean) {
    const table = this.#table
    this.#accesses = accesses
    this.#absent = table.id(null)
    this.#empty = isKeyValue ? table.id('') : this.#absent
    this.initial = this.#absent
    this.#seen = Int32Array.from(accesses, ({ seen }) => table.id(seen))
    this.#written = Int32Array.from(accesses, ({ written }) => table.id(written))
    this.#effects = Uint8Array.from(accesses, ({ effect }) => ['read', 'write', 'cas', 'append'].indexOf(effect))
    this.pure = Uint8Array.from(accesses, ({ effect }) => Number(effect === 'read'))
    this.classes = classify(
      accesses.map(({ effect }, i) => `${effect} ${String(this.#seen[i])} ${String(this.#written[i])}`),
    )
    this.redundant = this.#findRedundant(isUnknown)
  }

  /**
   * A write of unknown outcome whose value was never observed can be ignored, unless the history has appends. Ignoring
   * a cas may leave more values unobserved, so this iterates to a fixed point.
   */
  #findRedundant(isUnknown: (at: number) => boolean): Uint8Array {
    const redundant = Uint8Array.from(this.#accesses, ({ effect }, i) => Number(effect === 'read' && isUnknown(i)))
    if (this.#accesses.some(({ effect }) => effect === 'append')) return redundant
    const observers = new Map<number, number>()
    this.#accesses.forEach(({ effect }, i) => {
      const seen = this.#seen[i] as number
      if (redundant[i] === 0 && (effect === 'read' || effect === 'cas'))
        observers.set(seen, (observers.get(seen) ?? 0) + 1)
    })
    // A read of the empty string also observes a deleted or unwritten key.
    const isObserved = (id: number): boolean =>
      (observers.get(id) ?? 0) > 0 || (id === this.#absent && (observers.get(this.#empty) ?? 0) > 0)
    for (let changed = true; changed;) {
      changed = false
      this.#accesses.forEach(({ effect }, i) => {
        if (redundant[i] === 1 || !isUnknown(i) || isObserved(this.#written[i] as number)) return
        redundant[i] = 1
        const seen = this.#seen[i] as number
        if (effect === 'cas') observers.set(seen, (observers.get(seen) ?? 1) - 1)
        changed = true
      })
    }
    return redundant
  }

  step(state: number, operation: number): number {
    const effect = this.#effects[operation]
    if (effect === 1) return this.#written[operation] as number
    if (effect === 3) return this.#append(state, this.#written[operation] as number)
    const seen = this.#seen[operation] as number
    if (seen !== state && !(state === this.#absent && seen === this.#empty)) return ILLEGAL
    return effect === 0 ? state : (this.#written[operation] as number)
  }

  #append(state: number, suffix: number): number {
    const pair = state * STATES_MAX + suffix
    const known = this.#appended.get(pair)
    if (known !== undefined) return known
    const next = this.#table.id(`${asText(this.#table.value(state))}${asText(this.#table.value(suffix))}`)
    this.#appended.set(pair, next)
    this.bytes += STATE_BYTES + 2 * asText(this.#table.value(next)).length
    return next
  }

  possible(state: number, operation: number): string {
    const value = formatValue(this.#table.value(state))
    const access = this.#accesses[operation]
    if (access?.effect === 'cas') return `the value is ${value}, not ${formatValue(access.seen)}`
    return access?.effect === 'read' ? value : `${value} is replaced`
  }
}

const expectsOf =
  (functions: Readonly<Record<string, Effect>>) =>
  ({ f, input, outcome, output }: Operation): string | null => {
    const effect = functions[f]
    if (effect === undefined) return `one of ${Object.keys(functions).join(', ')}`
    if (
      effect === 'cas' &&
      !(isList(input) && input.length === 2) &&
      !(outcome === 'ok' && isList(output) && output.length === 2)
    ) {
      return 'the value [from, to] of cas'
    }
    if (effect === 'append' && typeof input !== 'string') return 'a string to append'
    return null
  }

function registerModel(name: 'register' | 'kv', functions: Readonly<Record<string, Effect>>): Model {
  const isKeyValue = name === 'kv'
  const accesses = (operations: readonly Operation[]): Access[] =>
    operations.map((operation) => accessOf(functions, operation))
  return {
    name,
    functions: Object.keys(functions),
    expects: expectsOf(functions),
    compile: (operations, lookAhead = true) => {
      const all = accesses(operations)
      const isUnknown = (at: number): boolean => operations[at]?.outcome === 'unknown'
      return (lookAhead ? appendOnlyMachine(all, isUnknown) : null) ?? new RegisterMachine(all, isUnknown, isKeyValue)
    },
    closure: (operations) => registerClosure(accesses(operations), operations),
    fastPath: (operations) => checkZones(accesses(operations), operations, isKeyValue),
  }
}

export const register = registerModel('register', REGISTER)
export const keyValue = registerModel('kv', KEY_VALUE)
