/** A run in words, and the shortest plan that still shows what a run found. */
import { minimise } from '../shrink/reduce'
import type { Violation } from '../types'
import { calmPlan } from './calm'
import type { ShardPlan } from './plan'
import { ShardSimulation } from './simulation'
import { lineAt } from './words'

/** The story of a shrunk plan is cut to its last lines. */
const STORY_LINES_MAX = 60

export interface ShrunkShards {
  readonly plan: ShardPlan
  readonly violation: Violation
  readonly runs: number
  readonly story: readonly string[]
}

export function storyOf(plan: ShardPlan): readonly string[] {
  const lines: string[] = []
  new ShardSimulation(plan, { onEvent: ({ atMs, text }) => lines.push(lineAt(atMs, text)) }).run()
  return lines
}

/** Returns null if the plan shows nothing. A mixed outcome of three-phase commit is shrunk like a violation. */
export function shrinkShards(whole: ShardPlan, runsMax: number): ShrunkShards | null {
  let runs = 0
  const findingOf = (plan: ShardPlan): Violation | null => {
    runs++
    const { violation, mixedOutcome } = new ShardSimulation(plan).run()
    return violation ?? mixedOutcome
  }
  const first = findingOf(whole)
  if (first === null) return null
  let [plan, violation] = [whole, first]
  const isSpent = (): boolean => runs >= runsMax
  const keeps = (change: Partial<ShardPlan>): boolean => {
    const found = isSpent() ? null : findingOf({ ...plan, ...change })
    if (found?.invariant !== first.invariant) return false
    ;[plan, violation] = [{ ...plan, ...change }, found]
    return true
  }
  const { network, disk, clocks, snapshotAfterEntries } = calmPlan(whole.profile, whole.seed)
  for (const change of [{ network }, { disk }, { clocks }, { snapshotAfterEntries }]) keeps(change)
  minimise(plan.faults, (faults) => keeps({ faults }), isSpent)
  minimise(plan.changes, (changes) => keeps({ changes }), isSpent)
  minimise(
    Object.entries(plan.workload.mix),
    (mix) => keeps({ workload: { ...plan.workload, mix: Object.fromEntries(mix) } }),
    isSpent,
  )
  for (let clients = 1; clients < plan.workload.clients; clients++) keeps({ workload: { ...plan.workload, clients } })
  return { plan, violation, runs, story: storyOf(plan).slice(-STORY_LINES_MAX) }
}
