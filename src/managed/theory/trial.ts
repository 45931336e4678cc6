/**
 * A trial is one run of a theory scenario with one seed, and the results of its checks. It has one side for each
 * cluster that the scenario compares.
 *
 * A scenario demonstrates a statement, such as CAP; `runs` says what it executes, and settings are the values of its
 * assumptions. A finding is one check's result on one side: `kept` (passed), `broken` (failed) or `undecided`. A plan
 * is a simulation's whole input, built from a side's script (`story`).
 */
import { present, seededRandom, type Translations } from '#core/base'
import { scriptedPlan, type FaultEvent, type SimulationPlan } from '../sim'
import { checkHiddenFault } from './anomalies/checks'
import { runHiddenFault, type HiddenFaultRecord, type HiddenFaultSetup } from './anomalies/hidden-fault'
import { invariantsOf, checkRun, type Check } from './checks'
import { checkEdge } from './edge/checks'
import { runSite, type EdgeRecord, type EdgeSetup } from './edge/site'
import type { Finding, Outcome } from './finding'
import { checkMesh } from './mesh/checks'
import { runMesh, type MeshRecord, type MeshSetup } from './mesh/traffic'
import type { RealSide } from './processes/record'
import { checkQuantum } from './quantum/checks'
import { experiment, type QuantumRecord, type QuantumSetup } from './quantum/experiments'
import type { Scenario, CounterexampleSearch, Settings, ShardRuns, Side } from './scenario'
import { applySettings } from './settings'
import { checkRecording } from './shards/checks'
import { recordRun } from './shards/recording'
import type { ShardRecording, ShardFork, ShardScript } from './shards/types'
import { runBurst, type BurstRecord, type BurstSetup } from './serverless/burst'
import { checkNoisyDay } from './adaptive/checks'
import { runNoisyDay, type NoisyDayRecord, type NoisyDaySetup } from './adaptive/noisy-day'
import { checkBurst } from './serverless/checks'

export interface TrialSide {
  readonly title: Translations
  /** The record of the run. Only the field for the scenario's kind is set. */
  readonly shards?: ShardRecording
  readonly anomalies?: HiddenFaultRecord
  readonly mesh?: MeshRecord
  readonly burst?: BurstRecord
  readonly noisyDay?: NoisyDayRecord
  readonly quantum?: QuantumRecord
  readonly edge?: EdgeRecord
  /**
   * `new Simulation(plan)` replays the run, to step through, fork or display it. Absent if the simulator did not run
   * it.
   */
  readonly plan?: SimulationPlan
  /** Allows playback of a side that has no plan. Stepping advances to the next of `stopsMs`. */
  readonly timeline?: {
    readonly durationMs: number
    readonly stopsMs: readonly number[]
    readonly faults?: readonly FaultEvent[]
  }
  /** Absent unless real processes ran it. */
  readonly real?: RealSide
}

export type PlannedSide = Required<Pick<TrialSide, 'title' | 'plan'>>

export interface Trial {
  readonly seed: number
  /** The outcome of the statement as a whole, which may differ from those of the findings. */
  readonly outcome: Outcome
  readonly sides: readonly TrialSide[]
  readonly findings: readonly Finding[]
}

/** The outcome of a statement that requires every check to pass. */
export const outcomeOf = (findings: readonly Finding[]): Outcome =>
  findings.some(({ outcome }) => outcome === 'broken')
    ? 'broken'
    : findings.length > 0 && findings.every(({ outcome }) => outcome === 'kept')
      ? 'kept'
      : 'undecided'

/** Whether the statement is an impossibility result, such as CAP, which holds if no side passes every check. */
export const isNeverAll = ({ runs }: Scenario): boolean => 'claim' in runs

/** The outcome of the statement, from the findings of each side. */
export function outcomeOfSides(scenario: Scenario, bySide: readonly (readonly Finding[])[]): Outcome {
  const outcomes = bySide.map(outcomeOf)
  if (!isNeverAll(scenario)) return outcomeOf(bySide.flat())
  // A side that passes every check refutes the impossibility.
  return outcomes.includes('kept') ? 'broken' : outcomes.includes('undecided') ? 'undecided' : 'kept'
}

export const checksOf = ({ runs }: Scenario, settings: Settings): readonly Check[] =>
  runs.kind === 'simulation' ? applySettings<readonly Check[]>(runs.checks, settings) : []

/** Returns the plans of a scenario on the simulator, without running them. */
export function plansOf(
  scenario: Scenario,
  settings: Settings,
  seed: number,
  sides = scenario.runs.kind === 'simulation' ? scenario.runs.sides : [],
): readonly PlannedSide[] {
  const invariants = invariantsOf(checksOf(scenario, settings))
  return applySettings<readonly Side[]>(sides, settings).map(({ title, story }) => ({
    title,
    plan: scriptedPlan(story, seed, invariants),
  }))
}

/** Runs these plans, which may be forks of an earlier run, and applies the scenario's checks. */
export function checkPlans(scenario: Scenario, settings: Settings, sides: readonly PlannedSide[]): Trial {
  const checks = checksOf(scenario, settings)
  const bySide = sides.map(({ plan }, side) => checkRun(plan, checks, side))
  return {
    seed: present(sides[0], 'a scenario has a side').plan.seed,
    outcome: outcomeOfSides(scenario, bySide),
    sides,
    findings: bySide.flat(),
  }
}

export const singleSideTrial = (seed: number, side: TrialSide, findings: readonly Finding[]): Trial => ({
  seed,
  outcome: outcomeOf(findings),
  sides: [side],
  findings,
})

/** One sharded run. `forks` are faults that the user added; the run is unchanged up to the first of them. */
export function shardTrial(runs: ShardRuns, settings: Settings, seed: number, forks: readonly ShardFork[] = []): Trial {
  const script = applySettings<ShardScript>(runs.story, settings)
  const shards = recordRun({ ...script, faults: [...(script.faults ?? []), ...forks] }, seed)
  const stopsMs = [...shards.steps.map(({ atMs }) => atMs), ...shards.requests.map(({ answeredAtMs }) => answeredAtMs)]
  return singleSideTrial(
    seed,
    { title: runs.title, shards, timeline: { durationMs: shards.durationMs, stopsMs } },
    checkRecording(shards, runs.checks),
  )
}

/** One run of a scenario that needs no real process. */
export function runTrial(scenario: Scenario, settings: Settings, seed: number): Trial {
  const { runs } = scenario
  switch (runs.kind) {
    case 'shards':
      return shardTrial(runs, settings, seed)
    case 'anomalies': {
      const anomalies = runHiddenFault(applySettings<HiddenFaultSetup>(runs.setup, settings), seed)
      return singleSideTrial(seed, { title: runs.title, anomalies }, checkHiddenFault(anomalies))
    }
    case 'mesh': {
      const mesh = runMesh(applySettings<MeshSetup>(runs.setup, settings), seed)
      return singleSideTrial(seed, { title: runs.title, mesh }, checkMesh(mesh))
    }
    case 'noisy-day': {
      const noisyDay = runNoisyDay(applySettings<NoisyDaySetup>(runs.setup, settings), seed)
      return singleSideTrial(seed, { title: runs.title, noisyDay }, checkNoisyDay(noisyDay))
    }
    case 'burst': {
      const burst = runBurst(applySettings<BurstSetup>(runs.setup, settings), seed)
      return singleSideTrial(seed, { title: runs.title, burst }, checkBurst(burst))
    }
    case 'quantum': {
      const quantum = experiment(applySettings<QuantumSetup>(runs.setup, settings), seed)
      return singleSideTrial(seed, { title: runs.title, quantum }, checkQuantum(quantum))
    }
    case 'edge': {
      const edge = runSite(applySettings<EdgeSetup>(runs.setup, settings), seed)
      return singleSideTrial(seed, { title: runs.title, edge }, checkEdge(edge))
    }
    case 'processes':
      throw new Error(`The scenario ${scenario.id} needs real processes.`)
    case 'simulation':
      return checkPlans(scenario, settings, plansOf(scenario, settings, seed))
  }
}

/** One run of a counterexample search. The seed picks a side from `among`, and sets the switches listed in `draws`. */
export function searchTrial(
  scenario: Scenario,
  { among, draws }: CounterexampleSearch,
  defaults: Settings,
  seed: number,
): Trial {
  const random = seededRandom(seed)
  const settings = { ...defaults, ...Object.fromEntries(draws.map((id) => [id, random.next() < 0.5])) }
  const index = seed % among.length
  return checkPlans(scenario, settings, plansOf(scenario, settings, seed, among.slice(index, index + 1)))
}
