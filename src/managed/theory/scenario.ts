/** The shape of a scenario. A scenario is plain data: it survives JSON. */
import type { Story } from '../sim'
import type { NoisyDaySetup } from './adaptive/noisy-day'
import type { HiddenFaultSetup } from './anomalies/hidden-fault'
import type { Check } from './checks'
import type { EdgeSetup } from './edge/site'
import type { MeshSetup } from './mesh/traffic'
import type { BurstSetup } from './serverless/burst'
import type { ProcessCheck, ProcessSide } from './processes/plan'
import type { QuantumSetup } from './quantum/experiments'
import type { ShardCheck, ShardStory } from './shards/types'
import type { Text } from './text'

/** In the order of the seed. */
export const CHAPTERS = {
  overview: { en: 'What a distributed system is', zh: '概述' },
  models: { en: 'Models of time and faults', zh: '分布式系统模型' },
  consensus: { en: 'Consensus', zh: '共识算法' },
  consistency: { en: 'Consistency', zh: '分布式一致性' },
  replication: { en: 'Engines of consensus and replication', zh: '共识引擎与复制引擎' },
  running: { en: 'A system that runs', zh: '分布式系统框架' },
  applications: { en: 'Applications', zh: '行业应用' },
  trends: { en: 'What may come', zh: '发展趋势' },
} as const satisfies Record<string, Text>
export type Chapter = keyof typeof CHAPTERS

export type Setting = boolean | number | string
/** By the id of the assumption. */
export type Settings = Readonly<Record<string, Setting>>

interface Named {
  /** Its name in links: letters only, and none of `v`, `seed` and `half`. */
  readonly id: string
  /** If `breaks` takes the assumption away, this is a statement that the verdict can quote. */
  readonly label: Text
  readonly hint?: Text
}

/** `value` is the setting under which the statement holds. */
export type Assumption =
  | (Named & { readonly kind: 'switch'; readonly value: boolean })
  /** `atMost` names an earlier slider that this one cannot pass. */
  | (Named & {
      readonly kind: 'slider'
      readonly value: number
      readonly min: number
      readonly max: number
      readonly step: number
      readonly unit?: 'ms' | '%'
      readonly atMost?: string
    })
  | (Named & {
      readonly kind: 'choice'
      readonly value: string
      readonly options: readonly { readonly value: string; readonly label: Text }[]
    })

/**
 * Stands for a value that depends on the assumption named by `$`. If the setting has no case, the field or the item is
 * left out.
 */
type Depending<Value> =
  | { readonly $: string; readonly on?: Tunable<Value>; readonly off?: Tunable<Value> }
  | { readonly $: string; readonly cases: Readonly<Record<string, Tunable<Value>>> }
  /** The setting itself; of a slider, `setting * times + plus`. */
  | { readonly $: string; readonly times?: number; readonly plus?: number }

type TunableParts<Value> = Value extends readonly (infer Item)[]
  ? readonly Tunable<Item>[]
  : Value extends object
    ? { readonly [Name in keyof Value]: Tunable<Value[Name]> }
    : Value

/** Data in which any part may depend on an assumption. `tuned` puts the settings in. */
export type Tunable<Value> = Depending<Value> | TunableParts<Value>

export interface Side {
  readonly title: Text
  readonly story: Story
}

/** Plans of the simulator: one, or up to three side by side. */
export interface SimulationRuns {
  readonly kind: 'simulation'
  readonly sides: readonly Tunable<Side>[]
  /** They judge every side. The first that says no gives the verdict its reason. */
  readonly checks: readonly Tunable<Check>[]
  /** Absent: the statement holds if every check is kept. `never-all`: it holds if no side keeps them all. */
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
  readonly title: Text
  readonly story: Tunable<ShardStory>
  readonly checks: readonly ShardCheck[]
  /** Of the steps of its saga. */
  readonly names?: readonly Text[]
}

export interface QuantumRuns {
  readonly kind: 'quantum'
  readonly title: Text
  readonly setup: Tunable<QuantumSetup>
}

export interface NoisyDayRuns {
  readonly kind: 'noisy-day'
  readonly title: Text
  readonly setup: Tunable<NoisyDaySetup>
}

export interface BurstRuns {
  readonly kind: 'burst'
  readonly title: Text
  readonly setup: Tunable<BurstSetup>
}

export interface MeshRuns {
  readonly kind: 'mesh'
  readonly title: Text
  readonly setup: Tunable<MeshSetup>
}

export interface EdgeRuns {
  readonly kind: 'edge'
  readonly title: Text
  readonly setup: Tunable<EdgeSetup>
}

export interface AnomalyRuns {
  readonly kind: 'anomalies'
  readonly title: Text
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

export interface Breaks {
  /** What the reader will see. */
  readonly says: Text
  /** The id of the assumption that is taken away. */
  readonly without: string
  /** What the verdict calls it, if the label of its slider is no statement. */
  readonly called?: Text
  readonly settings: Settings
  /** If a run does not show the break, the following seeds are tried: this limits the number of runs. */
  readonly runsMax: number
}

/**
 * The second half of a statement that says that something cannot be: it looks for a counterexample, and must find none.
 */
export interface Search {
  readonly says: Text
  /** Each run takes one of these sides, in turn. */
  readonly among: readonly Tunable<Side>[]
  /** The switches that each run draws from its seed. */
  readonly draws: readonly string[]
  readonly runsMax: number
}

/** The runs with drawn faults that follow a story that holds. */
export interface FaultSearch {
  /** As many as fit, with the story, into the 2 s of a verdict. */
  readonly runs: number
  /**
   * Absent: busy clients write and read. `adding`: they add to counters. Else the story keeps its own clients, whose
   * last reads the checks need, and all faults end by this time.
   */
  readonly clients?: 'adding' | { readonly faultsUntilMs: number }
}

export interface Scenario {
  readonly id: string
  /** Its place among the 37 statements of the seed. */
  readonly number: number
  readonly chapter: Chapter
  readonly title: Text
  /** As the seed writes it, in Unicode. */
  readonly formula: string
  /** Each paragraph can be shown alone. */
  readonly explanation: readonly Text[]
  readonly source: string
  /** `answer` is the index of the option that is right with the scenario's own settings. */
  readonly guess: { readonly question: Text; readonly options: readonly Text[]; readonly answer: number }
  readonly runs: Runs
  /** The same story as steps on real processes, if a simulated scenario has one. */
  readonly real?: RealRuns
  readonly seed: number
  readonly picture: Picture
  readonly assumptions: readonly Assumption[]
  /** Runs with the `value` of each assumption. */
  readonly holds: { readonly says: Text; readonly search?: FaultSearch }
  readonly breaks: Breaks | Search
  /** About how long both halves take together. */
  readonly takesSeconds: number
}
