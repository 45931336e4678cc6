/** The record of a theory scenario's run on real processes, which its checks read. Times are on the console's clock. */
import type { Failure, Translations } from '#core/base'
import type { Operation } from '../../core/checker'
import type { ClusterMoment } from '#core/observation'
import type { ClusterDerivation, Thresholds } from '#core/observe'
import type { AlterStep, WaitCondition, ClusterShape, LinkEnds, ProcessStep } from './plan'

/** A process as listed by the supervisor, the part of the console that starts members and injects faults. */
export interface SupervisedProcess {
  readonly nodeId: string
  readonly state: string
  readonly reason?: string
}

export interface InjectedLinkFault extends LinkEnds {
  readonly latencyMs: number
  readonly loss: number
}

/** The console's view of the cluster at one time. */
export interface ConsoleSnapshot {
  /** The members' raw responses to one poll. */
  readonly moment: ClusterMoment
  /** What the console computed from them: topology, lag and health issues. */
  readonly derivation: ClusterDerivation
  readonly thresholds: Thresholds
  /** These four fields come from the supervisor, not from polling the members. */
  readonly processes: readonly SupervisedProcess[]
  readonly linkFaults: readonly InjectedLinkFault[]
  readonly protocol: string
  readonly hasLoad: boolean
  /** The keys of the issues that have an open alert. */
  readonly alerts: readonly string[]
}

/** The snapshot that a `look` step recorded after waiting for the conditions `until`. */
export interface Checkpoint extends ConsoleSnapshot {
  readonly name: string
  readonly until: readonly WaitCondition[]
  /**
   * How long the first condition took to hold, counted in polling rounds so that a stall adds nothing. Null if it never
   * held.
   */
  readonly afterMs: number | null
}

export interface ExecutedStep {
  readonly step: ProcessStep
  /** The member that the step acted on. */
  readonly nodeId: string | null
  readonly atMs: number
  /** The id of the last event before it began. */
  readonly afterEvent: number
  /** The error with which the console rejected the step; null if it did not. */
  readonly refusal: Failure | null
}

export interface RecordedEvent {
  readonly id: number
  readonly atMs: number
  readonly nodeId: string | null
  readonly kind: string
  /** The i18n key of its message. */
  readonly key: string
}

/** The members that a client was given for each role. */
export interface Lookup {
  readonly atMs: number
  readonly primary: readonly string[]
  readonly replica: readonly string[]
  /** The members whose processes were not running. */
  readonly dead: readonly string[]
}

export interface RealOperation extends Operation {
  /**
   * The member that responded, or else the one contacted. The operation's times are in ms since the start of the run.
   */
  readonly node: string
}

export interface RunRecord {
  readonly cluster: ClusterShape
  /** The healthy cluster, before the first step. */
  readonly first: ConsoleSnapshot
  readonly last: ConsoleSnapshot
  readonly looks: readonly Checkpoint[]
  readonly executedSteps: readonly ExecutedStep[]
  readonly lookups?: readonly Lookup[]
  /** Oldest first. */
  readonly events: readonly RecordedEvent[]
  /** The supervisor's list, after each of its changes. */
  readonly lists: readonly { readonly atMs: number; readonly processes: readonly SupervisedProcess[] }[]
  readonly operations: readonly RealOperation[]
}

export interface Row {
  readonly cells: readonly (string | Translations)[]
  /** The members that it is about: one, or the two ends of a link. */
  readonly nodeIds: readonly string[]
  readonly isWrong: boolean
}

/** What a checker compared. */
export interface Table {
  readonly columns: readonly Translations[]
  readonly rows: readonly Row[]
}

/** What the window displays for one of a scenario's clusters. */
export interface RealSide {
  /** From the last named checkpoint, or else the end of the run. */
  readonly moment: ClusterMoment
  readonly operations: readonly RealOperation[]
  /** The tables of all checks. */
  readonly sheet: readonly Table[]
}

/**
 * Copies `data` with `value` at the path. In a path, a string selects a field, and an object the list items that match
 * it. Without a value, those items are removed.
 */
function replaceAt(data: unknown, [next, ...rest]: AlterStep['path'], value: AlterStep['value']): unknown {
  if (next === undefined) return value
  const fields = data as Readonly<Record<string, unknown>>
  if (typeof next === 'string') return { ...fields, [next]: replaceAt(fields[next], rest, value) }
  const isChosen = (item: Readonly<Record<string, unknown>>): boolean =>
    Object.entries(next).every(([name, wanted]) => item[name] === wanted)
  return (data as readonly (typeof fields)[]).flatMap((item) =>
    isChosen(item) ? (replaceAt(item, rest, value) ?? []) : [item],
  )
}

/** Returns a falsified copy of the record, to show that a check notices. */
export const altered = (record: RunRecord, { path, value }: Pick<AlterStep, 'path' | 'value'>): RunRecord =>
  replaceAt(record, path, value) as RunRecord
