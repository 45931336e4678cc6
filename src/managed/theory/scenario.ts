/**
 * A scenario is an executable demonstration of one statement of distributed systems theory, such as CAP. It is plain
 * JSON data.
 *
 * - An assumption is a parameter that the user can change, and a setting is its value.
 * - A scenario has two halves. `holds` runs with all assumptions, and `breaks` removes one to show a violation.
 * - A side is one of the clusters that a scenario compares. Its `story` is the script of its clients and faults.
 */
import { t, type Translations } from '#core/base'
import type { ScriptedScenario } from '../sim'
import type { NoisyDaySetup } from './adaptive/noisy-day'
import type { HiddenFaultSetup } from './anomalies/hidden-fault'
import type { Check } from './checks'
import type { EdgeSetup } from './edge/site'
import type { MeshSetup } from './mesh/traffic'
import type { BurstSetup } from './serverless/burst'
import type { ProcessCheck, ProcessSide } from './processes/plan'
import type { QuantumSetup } from './quantum/experiments'
import type { ShardCheck, ShardScript } from './shards/types'

/** In reading order. */
export const CHAPTERS = {
  overview: t`What a distributed system is`,
  models: t`Models of time and faults`,
  consensus: t`Consensus`,
  consistency: t`Consistency`,
  replication: t`Consensus and replication engines`,
  running: t`Running a system`,
  applications: t`Applications`,
  trends: t`Future directions`,
} as const satisfies Record<string, Translations>
export type Chapter = keyof typeof CHAPTERS

export type Setting = boolean | number | string
/** By the id of the assumption. */
export type Settings = Readonly<Record<string, Setting>>

interface AssumptionBase {
  /** Its name in links: letters only, and none of `v`, `seed` and `half`. */
  readonly id: string
  /** If `breaks` removes the assumption, this must be a statement that the verdict can quote. */
  readonly label: Translations
  readonly hint?: Translations
}

/** `value` is the setting under which the statement holds. */
export type Assumption =
  | (AssumptionBase & { readonly kind: 'switch'; readonly value: boolean })
  /** `atMost` names an earlier slider that this one cannot exceed. */
  | (AssumptionBase & {
      readonly kind: 'slider'
      readonly value: number
      readonly min: number
      readonly max: number
      readonly step: number
      readonly unit?: 'ms' | '%'
      readonly atMost?: string
    })
  | (AssumptionBase & {
      readonly kind: 'choice'
      readonly value: string
      readonly options: readonly { readonly value: string; readonly label: Translations }[]
    })

/**
 * A placeholder for a value that depends on the assumption named by `$`. If no case matches the setting, the field or
 * list item is omitted.
 */
type Placeholder<Value> =
  | { readonly $: string; readonly on?: Tunable<Value>; readonly off?: Tunable<Value> }
  | { readonly $: string; readonly cases: Readonly<Record<string, Tunable<Value>>> }
  /** The setting itself; for a slider, `setting * times + plus`. */
  | { readonly $: string; readonly times?: number; readonly plus?: number }

type TunableParts<Value> = Value extends readonly (infer Item)[]
  ? readonly Tunable<Item>[]
  : Value extends object
    ? { readonly [Name in keyof Value]: Tunable<Value[Name]> }
    : Value

/** Data in which any part may be a placeholder. `applySettings` resolves them. */
export type Tunable<Value> = Placeholder<Value> | TunableParts<Value>

export interface Side {
  readonly title: Translations
  readonly story: ScriptedScenario
}

/** Plans of the simulator: one, or up to three side by side. */
export interface SimulationRuns {
  readonly kind: 'simulation'
  readonly sides: readonly Tunable<Side>[]
  /** Applied to every side. The first that fails supplies the verdict's evidence. */
  readonly checks: readonly Tunable<Check>[]
  /** By default the statement holds if every check passes. With `never-all`, it holds if no side passes them all. */
  readonly claim?: 'never-all'
}

/** Steps on real local clusters. */
export interface RealRuns {
  readonly sides: readonly Tunable<ProcessSide>[]
  readonly checks: readonly Tunable<ProcessCheck>[]
  /** Real processes can run it only with these settings. */
  readonly needs?: Settings
}

/** One plan of the simulation of a sharded cluster. */
export interface ShardRuns {
  readonly kind: 'shards'
  readonly title: Translations
  readonly story: Tunable<ShardScript>
  readonly checks: readonly ShardCheck[]
  /** The names of its saga's steps. */
  readonly names?: readonly Translations[]
}

/** This kind and the following ones each run a dedicated model, with `setup` as its parameters. */
export interface QuantumRuns {
  readonly kind: 'quantum'
  readonly title: Translations
  readonly setup: Tunable<QuantumSetup>
}

export interface NoisyDayRuns {
  readonly kind: 'noisy-day'
  readonly title: Translations
  readonly setup: Tunable<NoisyDaySetup>
}

export interface BurstRuns {
  readonly kind: 'burst'
  readonly title: Translations
  readonly setup: Tunable<BurstSetup>
}

export interface MeshRuns {
  readonly kind: 'mesh'
  readonly title: Translations
  readonly setup: Tunable<MeshSetup>
}

export interface EdgeRuns {
  readonly kind: 'edge'
  readonly title: Translations
  readonly setup: Tunable<EdgeSetup>
}

export interface AnomalyRuns {
  readonly kind: 'anomalies'
  readonly title: Translations
  readonly setup: Tunable<HiddenFaultSetup>
}

/** What runs. A new kind is a member here and a case in `trial.ts`. */
export type Runs =
  | (RealRuns & { readonly kind: 'processes' })
  | SimulationRuns
  | ShardRuns
  | AnomalyRuns
  | MeshRuns
  | BurstRuns
  | NoisyDayRuns
  | QuantumRuns
  | EdgeRuns

/** The widget that shows the point best, beside the drawing of the cluster. */
export type Picture =
  | 'sheet'
  | 'topology'
  | 'history'
  | 'messages'
  | 'delays'
  | 'epochs'
  | 'logs'
  | 'ring'
  | 'commit'
  | 'saga'
  | 'anomalies'
  | 'mesh'
  | 'burst'
  | 'noisy-day'
  | 'quantum'
  | 'edge'

export type Half = 'holds' | 'breaks'

/** The half that removes an assumption, by applying `settings`. */
export interface Breaks {
  /** Describes the expected result to the user. */
  readonly says: Translations
  /** The id of the assumption that is removed. */
  readonly without: string
  /** The assumption's name in the verdict, if its slider's label is not a statement. */
  readonly called?: Translations
  readonly settings: Settings
  /** Consecutive seeds are tried until one shows the violation, up to this many. */
  readonly runsMax: number
}

/** The second half of an impossibility result: a search for a counterexample, which must find none. */
export interface CounterexampleSearch {
  readonly says: Translations
  /** Each run takes one of these sides, in turn. */
  readonly among: readonly Tunable<Side>[]
  /** The ids of the switches that each run sets at random. */
  readonly draws: readonly string[]
  readonly runsMax: number
}

/** Additional runs with random faults, made after the scripted run has held. */
export interface FaultSearch {
  /** As many as fit, with the scripted run, into the 2 s allowed for a verdict. */
  readonly runs: number
  /**
   * By default, busy clients write and read. With `adding`, they increment counters. With `faultsUntilMs`, the script's
   * own clients run, because the checks need their final reads, and all faults end by that time.
   */
  readonly clients?: 'adding' | { readonly faultsUntilMs: number }
}

export interface Scenario {
  readonly id: string
  /** Its number among the 37 statements in docs/internals/theory.md. */
  readonly number: number
  readonly chapter: Chapter
  readonly title: Translations
  /** The statement as a formula, in Unicode. */
  readonly formula: string
  /** Each paragraph can be shown alone. */
  readonly explanation: readonly Translations[]
  readonly source: string
  /** A quiz before the run. `answer` is the index of the option that is correct with the default settings. */
  readonly guess: {
    readonly question: Translations
    readonly options: readonly Translations[]
    readonly answer: number
  }
  readonly runs: Runs
  /** The equivalent steps on real processes, if a simulated scenario has them. */
  readonly real?: RealRuns
  readonly seed: number
  readonly picture: Picture
  readonly assumptions: readonly Assumption[]
  /** Runs with the `value` of each assumption. */
  readonly holds: { readonly says: Translations; readonly search?: FaultSearch }
  readonly breaks: Breaks | CounterexampleSearch
  /** About how long both halves take together. */
  readonly takesSeconds: number
}
