/** Produces the transcript of a sharded run, and shrinks a failing plan while the same invariant stays violated. */
import { minimise } from '../shrink/reduce'
import type { Violation } from '../types'
import { calmPlan } from './calm'
import type { ShardPlan } from './plan'
import { ShardSimulation } from './simulation'
import { lineAt } from './describe'

/** The transcript of a shrunk plan is cut to its last lines. */
const TRANSCRIPT_LINES_MAX = 60

export interface ShrunkShards {
  readonly plan: ShardPlan
  readonly violation: Violation
  readonly runs: number
  /** The end of the shrunk run's transcript. */
  readonly story: readonly string[]
}

export function transcriptOf(plan: ShardPlan): readonly string[] {
  const lines: string[] = []
  new ShardSimulation(plan, { onEvent: ({ atMs, text }) => lines.push(lineAt(atMs, text)) }).run()
  return lines
}

/** Returns null if the plan violates nothing. A mixed outcome of three-phase commit is shrunk like a violation. */
export function shrinkShards(original: ShardPlan, runsMax: number): ShrunkShards | null {
  let runs = 0
  const findingOf = (plan: ShardPlan): Violation | null => {
    runs++
    const { violation, mixedOutcome } = new ShardSimulation(plan).run()
    return violation ?? mixedOutcome
  }
  const first = findingOf(original)
  if (first === null) return null
  let [plan, violation] = [original, first]
  const isOutOfBudget = (): boolean => runs >= runsMax
  const tryChange = (change: Partial<ShardPlan>): boolean => {
    const found = isOutOfBudget() ? null : findingOf({ ...plan, ...change })
    if (found?.invariant !== first.invariant) return false
    ;[plan, violation] = [{ ...plan, ...change }, found]
    return true
  }
  const { network, disk, clocks, snapshotAfterEntries } = calmPlan(original.profile, original.seed)
  for (const change of [{ network }, { disk }, { clocks }, { snapshotAfterEntries }]) tryChange(change)
  minimise(plan.faults, (faults) => tryChange({ faults }), isOutOfBudget)
  minimise(plan.changes, (changes) => tryChange({ changes }), isOutOfBudget)
  minimise(
    Object.entries(plan.workload.mix),
    (mix) => tryChange({ workload: { ...plan.workload, mix: Object.fromEntries(mix) } }),
    isOutOfBudget,
  )
  for (let clients = 1; clients < plan.workload.clients; clients++)
    tryChange({ workload: { ...plan.workload, clients } })
  return { plan, violation, runs, story: transcriptOf(plan).slice(-TRANSCRIPT_LINES_MAX) }
}
