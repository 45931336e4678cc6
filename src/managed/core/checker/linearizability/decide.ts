/**
 * Decides whether one object's history is linearizable. It tries the model's polynomial fast path (the method `shape`),
 * then the depth-first search, which is fast on valid histories. If that takes long, it alternates with the
 * breadth-first search, which is fast on invalid histories and stores only the current frontier.
 */
import type { Operation } from '../history'
import type { Model } from '../models'
import { searchFrontier, type DeadEnd } from './frontier'
import { problemOf, type Problem } from './problem'
import { searchLinearization } from './search'

export type Method = 'shape' | 'depth-first' | 'breadth-first'

export type Decision =
  | { readonly kind: 'linearizable'; readonly method: Method }
  | { readonly kind: 'not-linearizable'; readonly method: Method; readonly culprit: Operation | null }
  /** Both searches ran out of memory. */
  | { readonly kind: 'undecided' }

/** The depth-first search runs alone for this many steps per operation, and for at least `HEAD_START_STEPS`. */
const HEAD_START_PER_OPERATION = 16
const HEAD_START_STEPS = 20_000

export function* decide(model: Model, operations: readonly Operation[]): Generator<number, Decision> {
  const notFailed = operations.filter(({ outcome }) => outcome !== 'fail')
  const isLinearizable = model.fastPath(notFailed)
  if (isLinearizable !== null) {
    yield notFailed.length
    return isLinearizable
      ? { kind: 'linearizable', method: 'shape' }
      : { kind: 'not-linearizable', method: 'shape', culprit: null }
  }
  return yield* searchBoth(problemOf(model, notFailed))
}

export function* searchBoth(problem: Problem): Generator<number, Decision> {
  const depthFirst = searchLinearization(problem)
  let breadthFirst: ReturnType<typeof searchFrontier> | null = null
  let depthSteps = 0
  let breadthSteps = 0
  let isDepthExhausted = false
  let isBreadthExhausted = false
  const headStart = Math.max(HEAD_START_STEPS, problem.size * HEAD_START_PER_OPERATION)
  while (!isDepthExhausted || !isBreadthExhausted) {
    if (!isDepthExhausted && (depthSteps < headStart || isBreadthExhausted || depthSteps - headStart <= breadthSteps)) {
      const turn = depthFirst.next()
      if (turn.done !== true) {
        depthSteps += turn.value
        yield turn.value
      } else if (turn.value === null) isDepthExhausted = true
      else if (turn.value) return { kind: 'linearizable', method: 'depth-first' }
      else return { kind: 'not-linearizable', method: 'depth-first', culprit: null }
      continue
    }
    breadthFirst ??= searchFrontier(problem)
    const turn = breadthFirst.next()
    if (turn.done !== true) {
      breadthSteps += turn.value
      yield turn.value
    } else if (turn.value.kind === 'too-large') isBreadthExhausted = true
    else if (turn.value.kind === 'linearizable') return { kind: 'linearizable', method: 'breadth-first' }
    else
      return {
        kind: 'not-linearizable',
        method: 'breadth-first',
        culprit: problem.operations[turn.value.end.operation] ?? null,
      }
  }
  return { kind: 'undecided' }
}

/** Returns the point at which no configuration survives; null if the history is linearizable or memory ran out. */
export function* deadEndOf(problem: Problem): Generator<number, DeadEnd | null> {
  const outcome = yield* searchFrontier(problem)
  return outcome.kind === 'dead-end' ? outcome.end : null
}
