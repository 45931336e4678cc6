/** One run of a scenario with one seed, judged. */
import { present, seededRandom } from '#core/base'
import { scriptedPlan, type FaultEvent, type SimulationPlan } from '../sim'
import { judgeHiddenFault } from './anomalies/checks'
import { runHiddenFault, type HiddenFaultRecord, type HiddenFaultSetup } from './anomalies/hidden-fault'
import { invariantsOf, judgeRun, type Check } from './checks'
import { judgeEdge } from './edge/checks'
import { runSite, type EdgeRecord, type EdgeSetup } from './edge/site'
import type { Finding, Outcome } from './finding'
import { judgeMesh } from './mesh/checks'
import { runMesh, type MeshRecord, type MeshSetup } from './mesh/traffic'
import type { RealSide } from './processes/record'
import { judgeQuantum } from './quantum/checks'
import { experiment, type QuantumRecord, type QuantumSetup } from './quantum/experiments'
import type { Scenario, Search, Settings, ShardRuns, Side } from './scenario'
import { tuned } from './settings'
import { judgeFilm } from './shards/checks'
import { filmOf } from './shards/film'
import type { ShardFilm, ShardFork, ShardStory } from './shards/types'
import { runBurst, type BurstRecord, type BurstSetup } from './serverless/burst'
import { judgeNoisyDay } from './adaptive/checks'
import { runNoisyDay, type NoisyDayRecord, type NoisyDaySetup } from './adaptive/noisy-day'
import { judgeBurst } from './serverless/checks'
import type { Text } from './text'

export interface TrialSide {
  readonly title: Text
  /** What a run of that kind has recorded. */
  readonly shards?: ShardFilm
  readonly anomalies?: HiddenFaultRecord
  readonly mesh?: MeshRecord
  readonly burst?: BurstRecord
  readonly noisyDay?: NoisyDayRecord
  readonly quantum?: QuantumRecord
  readonly edge?: EdgeRecord
  /**
   * `new Simulation(plan)` gives the same run again, to step through, fork and draw. Absent if the simulator did not
   * run it.
   */
  readonly plan?: SimulationPlan
  /** Of a side without a plan that can be played all the same. A step goes to the next stop. */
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
  /** Of the statement, which need not be that of each finding. */
  readonly outcome: Outcome
  readonly sides: readonly TrialSide[]
  readonly findings: readonly Finding[]
}

/** The outcome of a statement that needs every finding to be kept. */
export const outcomeOf = (findings: readonly Finding[]): Outcome =>
  findings.some(({ outcome }) => outcome === 'broken')
    ? 'broken'
    : findings.length > 0 && findings.every(({ outcome }) => outcome === 'kept')
      ? 'kept'
      : 'undecided'

export const isNeverAll = ({ runs }: Scenario): boolean => 'claim' in runs

/** The outcome of the statement, from the findings of each side. */
export function outcomeOfSides(scenario: Scenario, bySide: readonly (readonly Finding[])[]): Outcome {
  const outcomes = bySide.map(outcomeOf)
  if (!isNeverAll(scenario)) return outcomeOf(bySide.flat())
  return outcomes.includes('kept') ? 'broken' : outcomes.includes('undecided') ? 'undecided' : 'kept'
}

export const checksOf = ({ runs }: Scenario, settings: Settings): readonly Check[] =>
  runs.kind === 'simulation' ? tuned<readonly Check[]>(runs.checks, settings) : []

/** Returns the plans of a scenario on the simulator, without running them. */
export function plansOf(
  scenario: Scenario,
  settings: Settings,
  seed: number,
  sides = scenario.runs.kind === 'simulation' ? scenario.runs.sides : [],
): readonly PlannedSide[] {
  const invariants = invariantsOf(checksOf(scenario, settings))
  return tuned<readonly Side[]>(sides, settings).map(({ title, story }) => ({
    title,
    plan: scriptedPlan(story, seed, invariants),
  }))
}

/** Runs these plans and judges them by the scenario's checks. A fork is judged so, too. */
export function judgePlans(scenario: Scenario, settings: Settings, sides: readonly PlannedSide[]): Trial {
  const checks = checksOf(scenario, settings)
  const bySide = sides.map(({ plan }, side) => judgeRun(plan, checks, side))
  return {
    seed: present(sides[0], 'a scenario has a side').plan.seed,
    outcome: outcomeOfSides(scenario, bySide),
    sides,
    findings: bySide.flat(),
  }
}

export const alone = (seed: number, side: TrialSide, findings: readonly Finding[]): Trial => ({
  seed,
  outcome: outcomeOf(findings),
  sides: [side],
  findings,
})

/** One run with shards. Up to the first of the `forks`, it is the same as without them. */
export function shardTrial(runs: ShardRuns, settings: Settings, seed: number, forks: readonly ShardFork[] = []): Trial {
  const story = tuned<ShardStory>(runs.story, settings)
  const shards = filmOf({ ...story, faults: [...(story.faults ?? []), ...forks] }, seed)
  const stopsMs = [...shards.steps.map(({ atMs }) => atMs), ...shards.requests.map(({ answeredAtMs }) => answeredAtMs)]
  return alone(
    seed,
    { title: runs.title, shards, timeline: { durationMs: shards.durationMs, stopsMs } },
    judgeFilm(shards, runs.checks),
  )
}

/** One run of a scenario that needs no real process. */
export function runTrial(scenario: Scenario, settings: Settings, seed: number): Trial {
  const { runs } = scenario
  switch (runs.kind) {
    case 'shards':
      return shardTrial(runs, settings, seed)
    case 'anomalies': {
      const anomalies = runHiddenFault(tuned<HiddenFaultSetup>(runs.setup, settings), seed)
      return alone(seed, { title: runs.title, anomalies }, judgeHiddenFault(anomalies))
    }
    case 'mesh': {
      const mesh = runMesh(tuned<MeshSetup>(runs.setup, settings), seed)
      return alone(seed, { title: runs.title, mesh }, judgeMesh(mesh))
    }
    case 'noisy-day': {
      const noisyDay = runNoisyDay(tuned<NoisyDaySetup>(runs.setup, settings), seed)
      return alone(seed, { title: runs.title, noisyDay }, judgeNoisyDay(noisyDay))
    }
    case 'burst': {
      const burst = runBurst(tuned<BurstSetup>(runs.setup, settings), seed)
      return alone(seed, { title: runs.title, burst }, judgeBurst(burst))
    }
    case 'quantum': {
      const quantum = experiment(tuned<QuantumSetup>(runs.setup, settings), seed)
      return alone(seed, { title: runs.title, quantum }, judgeQuantum(quantum))
    }
    case 'edge': {
      const edge = runSite(tuned<EdgeSetup>(runs.setup, settings), seed)
      return alone(seed, { title: runs.title, edge }, judgeEdge(edge))
    }
    case 'processes':
      throw new Error(`The scenario ${scenario.id} needs real processes.`)
    case 'simulation':
      return judgePlans(scenario, settings, plansOf(scenario, settings, seed))
  }
}

/** One run of a search: the seed chooses the side and the switches. */
export function searchTrial(scenario: Scenario, { among, draws }: Search, usual: Settings, seed: number): Trial {
  const random = seededRandom(seed)
  const settings = { ...usual, ...Object.fromEntries(draws.map((id) => [id, random.next() < 0.5])) }
  const place = seed % among.length
  return judgePlans(scenario, settings, plansOf(scenario, settings, seed, among.slice(place, place + 1)))
}
