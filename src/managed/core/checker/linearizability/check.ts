/**
 * The entry point of the linearizability checker. It partitions a history by key, since a history is linearizable if
 * and only if that of each object is (Herlihy and Wing, 1990).
 *
 * A model is an object's sequential specification. The culprit is the first operation without a linearization point.
 */
import type { History, Operation } from '../history'
import { MODELS, type Model, type ModelName } from '../models'
import { canonical, type Value } from '../values'
import { decide, type Method } from './decide'
import { explainFailure, type LinearizabilityFailure } from './counterexample'
import { describeFailure } from './describe'

export type LinearizabilityVerdict = 'linearizable' | 'not-linearizable' | 'inconclusive'

/** The default step budget of the search. */
export const BUDGET_STEPS_DEFAULT = 50_000_000
/** The default additional budget for minimising a counterexample. */
export const EXPLAIN_STEPS_DEFAULT = 20_000_000

export interface LinearizabilityOptions {
  /** Steps of the search; beyond them the verdict is inconclusive. */
  readonly budget?: number
  /** Steps for explaining a failure. With 0, only the key is reported. */
  readonly explainBudget?: number
  /** Polled every few thousand steps; true ends the check as inconclusive. Callers use it for deadlines. */
  readonly isCancelled?: () => boolean
}

export interface LinearizabilityReport {
  readonly verdict: LinearizabilityVerdict
  readonly model: ModelName
  readonly operations: number
  /** Operations of unknown outcome among them. */
  readonly unknown: number
  readonly failed: number
  readonly partitions: number
  /** Keys whose history was not decided. */
  readonly undecided: readonly Value[]
  readonly steps: number
  /** How the partitions were decided. */
  readonly methods: Readonly<Record<Method, number>>
  readonly failure: LinearizabilityFailure | null
}

export interface Progress {
  readonly steps: number
  readonly partitionsDone: number
  readonly partitions: number
  readonly phase: 'searching' | 'explaining'
  /** The verdict without its explanation. Given once, before the explanation begins. */
  readonly verdict?: LinearizabilityReport
}

export function partitionByKey(history: History): { key: Value; operations: Operation[] }[] {
  const parts = new Map<string, { key: Value; operations: Operation[] }>()
  for (const operation of history.operations) {
    const name = canonical(operation.key)
    const part = parts.get(name)
    if (part === undefined) parts.set(name, { key: operation.key, operations: [operation] })
    else part.operations.push(operation)
  }
  return [...parts.values()]
}

/** Yields its progress every few thousand steps. To cancel, stop iterating. */
export function* linearizabilityCheck(
  history: History,
  modelName: ModelName,
  options: LinearizabilityOptions = {},
): Generator<Progress, LinearizabilityReport> {
  const model: Model = MODELS[modelName]
  const { budget = BUDGET_STEPS_DEFAULT, explainBudget = EXPLAIN_STEPS_DEFAULT, isCancelled = () => false } = options
  // Smallest first, to decide as many keys as possible before the budget runs out.
  const parts = partitionByKey(history).sort((a, b) => a.operations.length - b.operations.length)
  const methods: Record<Method, number> = { shape: 0, 'depth-first': 0, 'breadth-first': 0 }
  const undecided: Value[] = []
  let steps = 0
  let failure: LinearizabilityFailure | null = null
  let partitionsDone = 0
  let stopped = false
  const count = (outcome: Operation['outcome']): number =>
    history.operations.reduce((sum, each) => sum + Number(each.outcome === outcome), 0)
  const report = (): LinearizabilityReport => ({
    verdict: failure !== null ? 'not-linearizable' : undecided.length > 0 ? 'inconclusive' : 'linearizable',
    model: modelName,
    operations: history.operations.length,
    unknown: count('unknown'),
    failed: count('fail'),
    partitions: parts.length,
    undecided: failure === null ? undecided : [],
    steps,
    methods,
    failure,
  })
  for (const { key, operations } of parts) {
    if (stopped) {
      undecided.push(key)
      continue
    }
    const deciding = decide(model, operations)
    let slice = deciding.next()
    for (; slice.done !== true; slice = deciding.next()) {
      steps += slice.value
      stopped = steps > budget || isCancelled()
      if (stopped) break
      yield { steps, partitionsDone, partitions: parts.length, phase: 'searching' }
    }
    if (slice.done !== true || slice.value.kind === 'undecided') undecided.push(key)
    else {
      partitionsDone++
      methods[slice.value.method]++
      if (slice.value.kind !== 'not-linearizable') continue
      const { culprit } = slice.value
      const sentence = describeFailure(model.name, key, null, [])
      failure = { key, prefix: null, culprit: null, smallest: [], isMinimal: false, possible: [], sentence }
      yield { steps, partitionsDone, partitions: parts.length, phase: 'explaining', verdict: report() }
      let explained = 0
      const explaining = explainFailure(
        model,
        key,
        operations,
        culprit,
        () => explained > explainBudget || isCancelled(),
      )
      let part = explaining.next()
      for (; part.done !== true; part = explaining.next()) {
        explained += part.value
        yield { steps: steps + explained, partitionsDone, partitions: parts.length, phase: 'explaining' }
      }
      failure = part.value
      break
    }
  }
  return report()
}

/** Checks a history synchronously. An exhausted budget gives `inconclusive`, never `linearizable`. */
export function checkLinearizable(
  history: History,
  model: ModelName,
  options: LinearizabilityOptions = {},
): LinearizabilityReport {
  const checking = linearizabilityCheck(history, model, options)
  let slice = checking.next()
  while (slice.done !== true) slice = checking.next()
  return slice.value
}
