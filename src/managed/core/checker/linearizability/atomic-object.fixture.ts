/**
 * Test oracles for the linearizability checker: naive reference implementations of the models, a brute-force checker,
 * and a generator of random histories.
 */
import type { Random } from '#core/base'
import { HistoryRecorder, type History, type Operation } from '../history'
import type { ModelName } from '../models'
import { canonical, type Value } from '../values'

/** The operation cannot be carried out in the present state. */
export const REFUSED = Symbol('refused')

/** A sequential object. `apply` mutates it, and returns the response. */
export interface AtomicObject {
  apply(operation: Pick<Operation, 'f' | 'input' | 'process'>): Value | typeof REFUSED
  copy(): AtomicObject
}

class PlainRegister implements AtomicObject {
  value: Value
  constructor(value: Value) {
    this.value = value
  }
  copy(): AtomicObject {
    return new PlainRegister(this.value)
  }
  apply({ f, input }: { f: string; input: Value }): Value | typeof REFUSED {
    if (f === 'read' || f === 'get') return this.value
    if (f === 'cas') {
      const [from, to] = input as [Value, Value]
      if (canonical(from) !== canonical(this.value)) return REFUSED
      this.value = to
    } else if (f === 'append') this.value = `${this.value as string}${input as string}`
    else this.value = input
    return null
  }
}

class PlainQueue implements AtomicObject {
  items: Value[] = []
  copy(): AtomicObject {
    return Object.assign(new PlainQueue(), { items: this.items.slice() })
  }
  apply({ f, input }: { f: string; input: Value }): Value {
    if (f === 'dequeue') return this.items.shift() ?? null
    this.items.push(input)
    return null
  }
}

class PlainLock implements AtomicObject {
  holder: number | string | null = null
  copy(): AtomicObject {
    return Object.assign(new PlainLock(), { holder: this.holder })
  }
  apply({ f, process }: { f: string; process: number | string }): Value | typeof REFUSED {
    if (f === 'acquire' ? this.holder !== null : this.holder !== process) return REFUSED
    this.holder = f === 'acquire' ? process : null
    return null
  }
}

class PlainCounter implements AtomicObject {
  sum = 0
  copy(): AtomicObject {
    return Object.assign(new PlainCounter(), { sum: this.sum })
  }
  apply({ f, input }: { f: string; input: Value }): Value {
    if (f === 'read') return this.sum
    this.sum += input as number
    return null
  }
}

export const REFERENCE: Readonly<Record<ModelName, () => AtomicObject>> = {
  register: () => new PlainRegister(null),
  kv: () => new PlainRegister(''),
  queue: () => new PlainQueue(),
  lock: () => new PlainLock(),
  counter: () => new PlainCounter(),
}

const RETURNS_VALUE = ['read', 'get', 'dequeue']

/**
 * Tries every order of one object's operations that real time allows, with and without each one of unknown outcome.
 * Feasible up to about eight operations.
 */
export function isLinearizableByBruteForce(operations: readonly Operation[], object: AtomicObject): boolean {
  const rest = operations.filter(({ outcome }) => outcome !== 'fail')
  if (rest.every(({ outcome }) => outcome === 'unknown')) return true
  const firstEnd = Math.min(...rest.map(({ completed }) => completed))
  return rest.some((operation) => {
    if (operation.invoked > firstEnd) return false
    const next = object.copy()
    const response = next.apply(operation)
    if (response === REFUSED) return false
    const fits =
      operation.outcome === 'unknown' ||
      !RETURNS_VALUE.includes(operation.f) ||
      canonical(response) === canonical(operation.output)
    return (
      fits &&
      isLinearizableByBruteForce(
        rest.filter((each) => each !== operation),
        next,
      )
    )
  })
}

export interface HistoryOptions {
  readonly operations: number
  readonly processes: number
  /** The number of distinct values to write; 0 makes every value unique. */
  readonly values: number
  /** Fractions of all operations. */
  readonly unknown: number
  readonly failed: number
  /** The probability that a response is replaced by a random one. */
  readonly corrupted: number
  readonly functions?: readonly string[]
}

const FUNCTIONS: Readonly<Record<ModelName, readonly string[]>> = {
  register: ['read', 'read', 'write', 'cas'],
  kv: ['get', 'get', 'put', 'append', 'cas'],
  queue: ['enqueue', 'dequeue'],
  lock: ['acquire', 'release'],
  counter: ['read', 'add'],
}

interface PendingOperation {
  readonly id: number
  readonly operation: { f: string; input: Value; process: number }
  /** Undefined until the operation took effect. */
  response: Value | typeof REFUSED | undefined
}

/** Randomly interleaves clients of one atomic object. The history is linearizable unless responses are corrupted. */
export function randomHistory(random: Random, model: ModelName, options: HistoryOptions): History {
  const recorder = new HistoryRecorder()
  const object = REFERENCE[model]()
  const inFlight = new Map<number, PendingOperation>()
  const late: PendingOperation[] = []
  const functions = options.functions ?? FUNCTIONS[model]
  let fresh = 0
  const value = (): Value => {
    const number = options.values === 0 ? ++fresh : random.integer(0, options.values)
    return model === 'kv'
      ? String.fromCharCode(97 + (number % 26)) + (number >= 26 ? String(number) : '')
      : model === 'counter'
        ? number + 1
        : number
  }
  const input = (f: string): Value =>
    f === 'cas' ? [value(), value()] : RETURNS_VALUE.includes(f) || model === 'lock' ? null : value()
  const effect = (pending: PendingOperation): void => {
    if (pending.response === undefined) pending.response = object.apply(pending.operation)
  }
  let name = 0
  const names = Array.from({ length: options.processes }, () => name++)
  const wrongResponse = (f: string): Value =>
    model === 'lock' || !RETURNS_VALUE.includes(f)
      ? null
      : random.integer(0, 6) === 0
        ? model === 'kv'
          ? ''
          : null
        : value()
  while (recorder.size < options.operations || inFlight.size > 0) {
    const client = random.integer(0, options.processes)
    const pending = inFlight.get(client)
    if (late.length > 0 && random.integer(0, 8) === 0)
      effect(late.splice(random.integer(0, late.length), 1)[0] as PendingOperation)
    if (pending === undefined) {
      if (recorder.size >= options.operations) continue
      const f = functions[random.integer(0, functions.length)] as string
      const operation = { f, input: input(f), process: names[client] as number }
      inFlight.set(client, {
        id: recorder.invoke(operation.process, f, null, operation.input),
        operation,
        response: undefined,
      })
    } else if (pending.response === undefined && random.next() < 0.6) effect(pending)
    else finish(client, pending)
  }
  return recorder.history()

  function finish(client: number, pending: PendingOperation): void {
    const roll = random.next()
    inFlight.delete(client)
    if (roll < options.unknown) {
      if (pending.response === undefined) late.push(pending)
      names[client] = name++
      if (random.next() < 0.5) recorder.complete(pending.id, 'info')
      return
    }
    if (roll < options.unknown + options.failed && pending.response === undefined) {
      recorder.complete(pending.id, 'fail')
      return
    }
    effect(pending)
    const isCorrupted = random.next() < options.corrupted
    if (pending.response === REFUSED && !isCorrupted) recorder.complete(pending.id, 'fail')
    else
      recorder.complete(
        pending.id,
        'ok',
        isCorrupted || pending.response === REFUSED ? wrongResponse(pending.operation.f) : (pending.response ?? null),
      )
  }
}
