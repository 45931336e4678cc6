/**
 * Explains why a history is not linearizable. It finds the longest linearizable prefix, the operation whose completion
 * ends that prefix, and a minimal counterexample (delta debugging, Zeller and Hildebrandt, 2002). Only sub-histories
 * that are closed under the model's `Closure` are tried, so a violation in one proves a violation in the whole.
 *
 * Closed means that no retained operation depends on a removed one. The generators yield the search steps spent since
 * their last yield.
 */
import type { Operation } from '../history'
import type { Model } from '../models'
import type { Value } from '../values'
import { deadEndOf, decide } from './decide'
import { problemOf } from './problem'
import { describeFailure } from './describe'

export interface LinearizabilityFailure {
  readonly key: Value
  /** The longest linearizable prefix of this key's history; null if the budget ran out first. */
  readonly prefix: { readonly operations: number; readonly events: number } | null
  /** The operation without a linearization point. Its completion is the first event after the prefix. */
  readonly culprit: Operation | null
  /** The counterexample. Operations still in flight when the culprit completed have an unknown outcome. */
  readonly smallest: readonly Operation[]
  /** Whether every operation in `smallest` is needed; false if the budget ran out first. */
  readonly isMinimal: boolean
  /** Describes the legal responses to the culprit, or why it could not take effect. */
  readonly possible: readonly string[]
  readonly sentence: string
}

/** A sub-history that is undecided after this many steps counts as linearizable, and the result as not minimal. */
const STEPS_PER_TRIAL = 500_000
/** The steps charged for each operation when a trial is set up. */
const STEPS_PER_OPERATION = 4
const POSSIBLE_MAX = 8
const STEPS_FOR_FRONTIER = 10_000_000
const STEPS_FOR_POSSIBILITIES = 1_000_000

/** Returns the history up to and including the event at `position`. */
export function cutAfter(operations: readonly Operation[], position: number): Operation[] {
  return operations
    .filter(({ invoked }) => invoked <= position)
    .map((operation) =>
      operation.completed <= position
        ? operation
        : { ...operation, outcome: 'unknown', completed: Infinity, output: null, completedAt: null },
    )
}

/** Checks sub-histories, each within its own step budget. */
class Trials {
  readonly #model: Model
  readonly shouldStop: () => boolean
  /** Whether some sub-history was left undecided. */
  gaveUp = false

  constructor(model: Model, shouldStop: () => boolean) {
    this.#model = model
    this.shouldStop = shouldStop
  }

  *isViolated(operations: readonly Operation[]): Generator<number, boolean> {
    const deciding = decide(this.#model, operations)
    let steps = 0
    yield operations.length * STEPS_PER_OPERATION
    for (;;) {
      const slice = deciding.next()
      if (slice.done === true) {
        if (slice.value.kind === 'undecided') this.gaveUp = true
        return slice.value.kind === 'not-linearizable'
      }
      steps += slice.value
      if (steps > STEPS_PER_TRIAL + operations.length || this.shouldStop()) {
        this.gaveUp = true
        return false
      }
      yield slice.value
    }
  }
}

/**
 * Finds the first completion that makes the history non-linearizable. Binary search works because every prefix of a
 * linearizable history is linearizable.
 */
function* culpritByBisection(trials: Trials, operations: readonly Operation[]): Generator<number, Operation | null> {
  const byCompletion = operations.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.completed - b.completed)
  let low = 0
  let high = byCompletion.length - 1
  while (low < high) {
    if (trials.shouldStop()) return null
    const middle = (low + high) >> 1
    const violated = yield* trials.isViolated(cutAfter(operations, (byCompletion[middle] as Operation).completed))
    if (trials.gaveUp) return null
    if (violated) high = middle
    else low = middle + 1
  }
  return byCompletion[low] ?? null
}

/**
 * Finds the same completion in one breadth-first pass. Returns null if the model prunes by later responses (and so may
 * fail too early), or if the model's fast path applies, which makes the binary search quicker.
 */
function* culpritByFrontier(
  model: Model,
  operations: readonly Operation[],
  knownCulprit: Operation | null,
): Generator<number, Operation | null> {
  const problem = problemOf(model, operations)
  if (problem.machine.looksAhead) return null
  if (knownCulprit !== null) return knownCulprit
  if (model.fastPath(operations) !== null) return null
  const searching = deadEndOf(problem)
  let steps = 0
  for (let slice = searching.next(); steps < STEPS_FOR_FRONTIER; slice = searching.next()) {
    if (slice.done === true) return slice.value === null ? null : (problem.operations[slice.value.operation] ?? null)
    steps += slice.value
    yield slice.value
  }
  return null
}

/** Minimises a non-linearizable history. */
class Shrinker {
  readonly #model: Model
  readonly #operations: readonly Operation[]
  readonly #trials: Trials
  /** 1 for each operation of the current counterexample. */
  retained: Uint8Array

  constructor(model: Model, operations: readonly Operation[], trials: Trials) {
    this.#model = model
    this.#operations = operations
    this.#trials = trials
    this.retained = new Uint8Array(operations.length).fill(1)
  }

  get members(): number[] {
    return Array.from(this.retained.keys()).filter((i) => this.retained[i] === 1)
  }

  /** Closes `retained`, and adopts it if that sub-history is still not linearizable. */
  *try(retained: Uint8Array): Generator<number, boolean> {
    this.#model.closure(this.#operations).close(retained)
    const part = this.#operations.filter((_, i) => retained[i] === 1)
    if (!(yield* this.#trials.isViolated(part))) return false
    this.retained = retained
    return true
  }

  /** Tries suffixes first, since most violations involve only the latest operations. */
  *trySuffixes(): Generator<number, void> {
    const size = this.#operations.length
    for (let tail = 16; tail < size && !this.#trials.shouldStop(); tail *= 4) {
      const retained = new Uint8Array(size)
      retained.fill(1, size - tail)
      if (yield* this.try(retained)) return
    }
  }

  /** Delta debugging: removes ever smaller chunks while the violation remains. */
  *remove(): Generator<number, void> {
    let chunks = 2
    for (let members = this.members; members.length > 1 && !this.#trials.shouldStop();) {
      const length = Math.ceil(members.length / chunks)
      let smaller = false
      for (let from = 0; from < members.length && !smaller && !this.#trials.shouldStop(); from += length) {
        const retained = this.retained.slice()
        for (const i of members.slice(from, from + length)) retained[i] = 0
        smaller = yield* this.try(retained)
      }
      if (smaller) {
        members = this.members
        chunks = Math.max(2, Math.min(chunks - 1, members.length))
      } else if (length === 1) return
      else chunks = Math.min(members.length, chunks * 2)
    }
  }
}

/** `knownCulprit` is null unless the search that found the violation has named it. */
export function* explainFailure(
  model: Model,
  key: Value,
  all: readonly Operation[],
  knownCulprit: Operation | null,
  shouldStop: () => boolean,
): Generator<number, LinearizabilityFailure> {
  const operations = all.filter(({ outcome }) => outcome !== 'fail')
  const trials = new Trials(model, shouldStop)
  const culprit =
    (yield* culpritByFrontier(model, operations, knownCulprit)) ?? (yield* culpritByBisection(trials, operations))
  const upTo = culprit === null ? operations : cutAfter(operations, culprit.completed)
  const shrinker = new Shrinker(model, upTo, trials)
  trials.gaveUp = false
  yield* shrinker.trySuffixes()
  yield* shrinker.remove()
  const smallest = upTo.filter((_, i) => shrinker.retained[i] === 1)
  // Prefer the whole history if the budget allows: the counterexample alone may permit more responses.
  const whole = shouldStop() ? [] : yield* possibilities(model, upTo, culprit)
  const possible = whole.length > 0 || shouldStop() ? whole : yield* possibilities(model, smallest, culprit)
  const before = culprit === null ? null : operations.filter(({ completed }) => completed < culprit.completed)
  const prefix =
    before === null || culprit === null
      ? null
      : {
          operations: before.length,
          events: operations.reduce(
            (sum, each) => sum + Number(each.invoked < culprit.completed) + Number(each.completed < culprit.completed),
            0,
          ),
        }
  return {
    key,
    prefix,
    culprit,
    smallest,
    isMinimal: !trials.gaveUp && !shouldStop(),
    possible,
    sentence: describeFailure(model.name, key, culprit, possible),
  }
}

/** Describes the responses that the culprit could legally have had. Empty if they cannot be determined. */
function* possibilities(
  model: Model,
  part: readonly Operation[],
  culprit: Operation | null,
): Generator<number, string[]> {
  // Without look-ahead, so that the search fails exactly at the culprit.
  const problem = problemOf(model, part, false)
  const searching = deadEndOf(problem)
  let slice = searching.next()
  for (let steps = 0; slice.done !== true && steps < STEPS_FOR_POSSIBILITIES; slice = searching.next()) {
    steps += slice.value
    yield slice.value
  }
  const end = slice.done === true ? slice.value : null
  if (end === null || culprit === null || problem.operations[end.operation]?.index !== culprit.index) return []
  return [...new Set(end.states.map((state) => problem.machine.possible(state, end.operation)))].slice(0, POSSIBLE_MAX)
}
