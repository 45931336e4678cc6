/**
 * Jepsen-style histories: clients' requests and responses in real-time order. An operation is an invocation and its
 * completion. If the completion is `info` or missing, the outcome is unknown: the operation may take effect at any
 * later time, or never.
 */
import { assert } from '#core/base'
import { canonical, formatValue, type Value } from './values'

export type ProcessId = number | string
export type EventType = 'invoke' | 'ok' | 'fail' | 'info'

export interface HistoryEvent {
  readonly process: ProcessId
  readonly type: EventType
  /** The operation's name, such as `read`. Null only in a completion that does not repeat it. */
  readonly f: string | null
  /** Null in a history of a single object. */
  readonly key: Value
  /** Undefined if the event has no value. */
  readonly value: Value | undefined
  /** As recorded; for display only, since the order of events is what counts. */
  readonly time: number | null
  /** Its line in the file, from 1; null if it did not come from a file. */
  readonly line: number | null
}

export type Outcome = 'ok' | 'fail' | 'unknown'

export interface Operation {
  /** Its index among the invocations, from 0. */
  readonly index: number
  readonly process: ProcessId
  readonly f: string
  readonly key: Value
  /** The request's argument. */
  readonly input: Value
  /** The response; null if there is none, or the outcome is not ok. */
  readonly output: Value
  readonly outcome: Outcome
  /** The position of the invocation among all events, from 0. */
  readonly invoked: number
  /** The position of the completion among all events; Infinity if the outcome is unknown. */
  readonly completed: number
  readonly invokedAt: number | null
  readonly completedAt: number | null
  readonly line: number | null
}

/** Operations in the order of their invocations. */
export interface History {
  readonly operations: readonly Operation[]
}

type Mutable<T> = { -readonly [Name in keyof T]: T[Name] }

/** Collects a history while it happens. Calls must come in the order of real time. */
export class HistoryRecorder {
  readonly #operations: Mutable<Operation>[] = []
  readonly #open = new Set<number>()
  #events = 0

  get size(): number {
    return this.#operations.length
  }

  /** Returns the id to pass to `complete`. */
  invoke(
    process: ProcessId,
    f: string,
    key: Value,
    value: Value,
    time: number | null = null,
    line: number | null = null,
  ): number {
    const index = this.#operations.length
    this.#open.add(index)
    this.#operations.push({
      index,
      process,
      f,
      key,
      input: value,
      output: null,
      outcome: 'unknown',
      invoked: this.#events++,
      completed: Infinity,
      invokedAt: time,
      completedAt: null,
      line,
    })
    return index
  }

  /** `info` leaves the outcome unknown, like a missing completion. */
  complete(id: number, type: 'ok' | 'fail' | 'info', value: Value = null, time: number | null = null): void {
    const operation = this.#operations[id]
    assert(operation !== undefined && this.#open.delete(id), 'an operation that is open completes, once')
    const position = this.#events++
    operation.completedAt = time
    if (type === 'info') return
    operation.outcome = type
    operation.completed = position
    operation.output = type === 'ok' ? value : null
  }

  /** Returns a snapshot, in which operations in flight have an unknown outcome. */
  history(): History {
    return { operations: this.#operations.map((operation) => ({ ...operation })) }
  }
}

export interface Mismatch {
  /** The index of the offending event. */
  readonly at: number
  readonly expected: string
}

/**
 * Pairs invocations with completions. A completion belongs to the last open invocation of its process; a second
 * invocation before it leaves the first open forever. Returns a Mismatch for a completion that matches no invocation.
 */
export function pairEvents(events: readonly HistoryEvent[]): History | Mismatch {
  const recorder = new HistoryRecorder()
  const open = new Map<ProcessId, { id: number; f: string; key: Value }>()
  for (const [at, event] of events.entries()) {
    if (event.type === 'invoke') {
      const id = recorder.invoke(event.process, event.f ?? '', event.key, event.value ?? null, event.time, event.line)
      open.set(event.process, { id, f: event.f ?? '', key: event.key })
      continue
    }
    const invocation = open.get(event.process)
    // An `info` event without an invocation carries no information.
    if (invocation === undefined && event.type === 'info') continue
    if (invocation === undefined)
      return { at, expected: `an invocation of process ${String(event.process)} before its completion` }
    if (event.f !== null && invocation.f !== event.f) {
      return {
        at,
        expected: `the completion of ${invocation.f}, which process ${String(event.process)} invoked last, not of ${event.f}`,
      }
    }
    if (
      event.type === 'ok' &&
      event.key !== null &&
      event.key !== invocation.key &&
      canonical(event.key) !== canonical(invocation.key)
    ) {
      return {
        at,
        expected: `the completion of what process ${String(event.process)} invoked last, of key ${formatValue(invocation.key)}, not ${formatValue(event.key)}`,
      }
    }
    open.delete(event.process)
    recorder.complete(invocation.id, event.type, event.value ?? null, event.time)
  }
  return recorder.history()
}
