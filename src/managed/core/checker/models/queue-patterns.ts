/**
 * An O(n log n) linearizability test for queues whose values are each enqueued at most once (Henzinger, Sezgin and
 * Vafeiadis, "Aspect-Oriented Linearizability Proofs", CONCUR 2013). A history is linearizable if and only if it has
 * none of four patterns:
 *
 * - A value is dequeued without, or before, its enqueue.
 * - A value is dequeued twice.
 * - Two values are dequeued out of order.
 * - A dequeue finds the queue empty, although it certainly held some value throughout.
 *
 * Dequeues of unknown outcome are matched with the values that must have been removed.
 */
import type { Operation } from '../history'
import { canonical, type Value } from '../values'

export interface QueueAccess {
  readonly effect: 'enqueue' | 'dequeue'
  /** Null for a dequeue that found the queue empty; undefined for one of unknown outcome, which may remove any head. */
  readonly value: Value | undefined
}

/** One value, with the event positions of its enqueue (`inFrom` to `inUntil`) and dequeue (`outFrom` to `outUntil`). */
interface Item {
  inFrom: number
  inUntil: number
  /** Its enqueue was acknowledged. */
  certain: boolean
  /** Infinity if no dequeue returned it. */
  outFrom: number
  outUntil: number
  taken: boolean
}

interface Span {
  readonly from: number
  readonly until: number
}

/** Returns null if a value is enqueued twice, and in rare cases where unknown dequeues overlap an empty dequeue. */
export function checkUniqueQueue(accesses: readonly QueueAccess[], operations: readonly Operation[]): boolean | null {
  const items = new Map<string, Item>()
  const empties: Span[] = []
  const unknownDequeues: number[] = []
  for (const [i, { effect, value }] of accesses.entries()) {
    const { invoked, completed, outcome } = operations[i] as Operation
    if (effect === 'enqueue') {
      const key = canonical(value ?? null)
      if (items.has(key)) return null
      items.set(key, {
        inFrom: invoked,
        inUntil: completed,
        certain: outcome === 'ok',
        outFrom: Infinity,
        outUntil: Infinity,
        taken: false,
      })
    } else if (value === undefined) unknownDequeues.push(invoked)
    else if (value === null) empties.push({ from: invoked, until: completed })
  }
  for (const [i, { effect, value }] of accesses.entries()) {
    if (effect !== 'dequeue' || value === undefined || value === null) continue
    const item = items.get(canonical(value))
    const { invoked, completed } = operations[i] as Operation
    if (item === undefined || item.taken || completed < item.inFrom) return false
    Object.assign(item, { outFrom: invoked, outUntil: completed, taken: true })
  }
  const present = [...items.values()].filter(({ certain, taken }) => certain || taken)
  const deadlines = deadlinesOf(present)
  if (deadlines === null) return false
  unknownDequeues.sort((a, b) => a - b)
  if (
    !areMet(
      deadlines.map(({ byOrder }) => byOrder),
      unknownDequeues,
    )
  )
    return false
  if (empties.length === 0) return true
  const moments = emptyMoments(
    present,
    deadlines.map(({ inUntil }) => inUntil),
    empties,
    unknownDequeues,
  )
  if (moments === null) return false
  // The earliest moments require the fewest removals. If they do not fit, later ones still might, so it is undecided.
  const all = deadlines.map(({ inUntil, byOrder }) =>
    Math.min(byOrder, moments[firstAbove(moments, inUntil)] ?? Infinity),
  )
  return areMet(all, unknownDequeues) ? true : null
}

interface Unreturned {
  readonly inUntil: number
  /**
   * FIFO order requires an unknown dequeue of this value to be invoked before this position; Infinity if it may stay.
   */
  readonly byOrder: number
}

/**
 * Computes when each value that no dequeue returned must have been removed, given that values enqueued after it were
 * dequeued. Returns null if two dequeued values are out of order.
 */
function deadlinesOf(items: readonly Item[]): Unreturned[] | null {
  const byEnd = items.slice().sort((a, b) => b.inUntil - a.inUntil)
  const taken = items.filter((each) => each.taken).sort((a, b) => b.inFrom - a.inFrom)
  /** The earliest completion of a dequeue among the values enqueued strictly after the current one. */
  let deadline = Infinity
  let next = 0
  const unreturned: Unreturned[] = []
  for (const item of byEnd) {
    for (let later = taken[next]; later !== undefined && later.inFrom > item.inUntil; later = taken[++next])
      deadline = Math.min(deadline, later.outUntil)
    if (item.taken && deadline < item.outFrom) return null
    if (!item.taken) unreturned.push({ inUntil: item.inUntil, byOrder: deadline })
  }
  return unreturned
}

/** An unknown dequeue can meet any one deadline after its invocation, so k of them must precede the k-th deadline. */
function areMet(deadlines: readonly number[], unknownDequeues: readonly number[]): boolean {
  return deadlines
    .filter((each) => each < Infinity)
    .sort((a, b) => a - b)
    .every((each, i) => (unknownDequeues[i] ?? Infinity) < each)
}

/**
 * For each empty dequeue, finds the earliest moment between two events at which the queue can be empty, allowing for
 * what unknown dequeues may have removed. Returns null if some empty dequeue has no such moment.
 */
function emptyMoments(
  items: readonly Item[],
  unreturnedEnds: readonly number[],
  empties: readonly Span[],
  unknownDequeues: readonly number[],
): number[] | null {
  const length = empties.reduce((most, { until }) => Math.max(most, until), 0) + 1
  const bump = (counts: Int32Array, at: number, by: number): void => {
    counts[Math.min(at, length)] = (counts[Math.min(at, length)] as number) + by
  }
  /** The change at event i in the number of values that are certainly queued, among those that a dequeue returned. */
  const change = new Int32Array(length + 1)
  const taken = items.filter((each) => each.taken && each.inUntil < each.outFrom)
  for (const { inUntil, outFrom } of taken) {
    bump(change, inUntil, 1)
    bump(change, outFrom, -1)
  }
  /** The same for values that no dequeue returned, minus the unknown dequeues that may have removed them. */
  const unreturnedChange = new Int32Array(length + 1)
  for (const inUntil of unreturnedEnds) bump(unreturnedChange, inUntil, 1)
  for (const invocation of unknownDequeues) bump(unreturnedChange, invocation, -1)
  const canBeEmpty = new Uint8Array(length)
  for (let i = 0, queued = 0, surplus = 0; i < length; i++) {
    queued += change[i] as number
    surplus += unreturnedChange[i] as number
    canBeEmpty[i] = Number(queued === 0 && surplus <= 0)
  }
  const moments: number[] = []
  for (const { from, until } of empties) {
    const at = canBeEmpty.subarray(from, until).indexOf(1)
    if (at < 0) return null
    moments.push(from + at + 0.5)
  }
  return moments.sort((a, b) => a - b)
}

/** Returns the index of the first number above `limit` in an ascending list. */
function firstAbove(numbers: readonly number[], limit: number): number {
  let low = 0
  let high = numbers.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((numbers[middle] as number) > limit) high = middle
    else low = middle + 1
  }
  return low
}
