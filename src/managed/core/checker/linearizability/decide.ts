/**
 * Decides whether one object's history is linearizable. It tries the model's polynomial fast path (the method `shape`),
 * then the depth-first search, which is fast on valid histories. If that takes long, it alternates with the
 * breadth-first search, which is fast on invalid histories and stores only the current frontier.
 *
 * A model is the object's sequential specification, and a `Problem` is a history compiled for it. Every generator here
 * yields the number of search steps since its last yield, so that its caller can enforce a budget.
 */
import type { Operation } from '../history'
import type { Model } from '../models'
import { searchFrontier, type DeadEnd } from './frontier'
import { problemOf, type Problem } from './problem'
import { searchLinearization } from './search'

export type Method = 'shape' | 'depth-first' | 'breadth-first'

export type Decision =
  | { readonly kind: 'linearizable'; readonly method: Method }
  /** `culprit` is the first operation to complete without a linearization point; null if the method cannot name it. */
  | { readonly kind: 'not-linearizable'; readonly method: Method; readonly culprit: Operation | null }
  /** Both searches ran out of memory. */
  | { readonly kind: 'undecided' }

/** The depth-first search runs alone for this many steps per operation, and for at least `HEAD_START_STEPS`. */
const HEAD_START_PER_OPERATION = 16
const HEAD_START_STEPS = 20_000

/** Failed operations had no effect, so they are ignored. */
export function* decide(model: Model, operations: readonly Operation[]): Generator<number, Decision> {
  const notFailed = operations.filter(({ outcome }) => outcome !== 'fail')
  // Null if the fast path does not apply to this history. It is charged one step for each operation.
  const isLinearizable = model.fastPath(notFailed)
  if (isLinearizable !== null) {
    yield notFailed.length
    return isLinearizable
      ? { kind: 'linearizable', method: 'shape' }
      : { kind: 'not-linearizable', method: 'shape', culprit: null }
  }
  return yield* searchBoth(problemOf(model, notFailed))
}

/** After the head start, gives both searches equal steps. If one runs out of memory, the other continues alone. */
export function* searchBoth(problem: Problem): Generator<number, Decision> {
  const depthFirst = searchLinearization(problem)
  let breadthFirst: ReturnType<typeof searchFrontier> | null = null
  let depthSteps = 0
  let breadthSteps = 0
  let isDepthOutOfMemory = false
  let isBreadthOutOfMemory = false
  const headStart = Math.max(HEAD_START_STEPS, problem.size * HEAD_START_PER_OPERATION)
  while (!isDepthOutOfMemory || !isBreadthOutOfMemory) {
    if (
      !isDepthOutOfMemory &&
      (depthSteps < headStart || isBreadthOutOfMemory || depthSteps - headStart <= breadthSteps)
    ) {
      // Its final value is whether a linearization exists, or null if it ran out of memory.
      const slice = depthFirst.next()
      if (slice.done !== true) {
        depthSteps += slice.value
        yield slice.value
      } else if (slice.value === null) isDepthOutOfMemory = true
      else if (slice.value) return { kind: 'linearizable', method: 'depth-first' }
      else return { kind: 'not-linearizable', method: 'depth-first', culprit: null }
      continue
    }
    breadthFirst ??= searchFrontier(problem)
    const slice = breadthFirst.next()
    if (slice.done !== true) {
      breadthSteps += slice.value
      yield slice.value
    } else if (slice.value.kind === 'too-large') isBreadthOutOfMemory = true
    else if (slice.value.kind === 'linearizable') return { kind: 'linearizable', method: 'breadth-first' }
    else
      return {
        kind: 'not-linearizable',
        method: 'breadth-first',
        culprit: problem.operations[slice.value.end.operation] ?? null,
      }
  }
  return { kind: 'undecided' }
}

/**
 * Returns the first completion that no linearization explains, with the object's possible states before it. Null if the
 * history is linearizable or memory ran out.
 */
export function* deadEndOf(problem: Problem): Generator<number, DeadEnd | null> {
  const outcome = yield* searchFrontier(problem)
  return outcome.kind === 'dead-end' ? outcome.end : null
}
