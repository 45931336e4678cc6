/** What a run on real processes leaves for the checkers. Times are on the console's clock. */
import type { Failure } from '#core/base'
import type { Operation } from '../../core/checker'
import type { ClusterMoment } from '#core/observation'
import type { ClusterDerivation, Thresholds } from '#core/observe'
import type { Text } from '../text'
import type { Alter, Awaited, ClusterShape, Ends, ProcessStep } from './plan'

/** A process in the supervisor's list. */
export interface Supervised {
  readonly nodeId: string
  readonly state: string
  readonly reason?: string
}

export interface LinkFaultSet extends Ends {
  readonly latencyMs: number
  readonly loss: number
}

/** What the console shows at one time. */
export interface Sight {
  readonly moment: ClusterMoment
  readonly derivation: ClusterDerivation
  readonly thresholds: Thresholds
  /** These four are the supervisor's word. */
  readonly processes: readonly Supervised[]
  readonly linkFaults: readonly LinkFaultSet[]
  readonly protocol: string
  readonly hasLoad: boolean
  /** The keys of the issues that have an open alert. */
  readonly alerts: readonly string[]
}

export interface Look extends Sight {
  readonly name: string
  readonly until: readonly Awaited[]
  /**
   * How long the first of the states took to appear, counted in rounds of answers, so that a stall adds nothing. Null:
   * it did not appear.
   */
  readonly afterMs: number | null
}

export interface Deed {
  readonly step: ProcessStep
  /** The member that it was about. */
  readonly nodeId: string | null
  readonly atMs: number
  /** The id of the last event before it began. */
  readonly afterEvent: number
  readonly refusal: Failure | null
}

export interface Noted {
  readonly id: number
  readonly atMs: number
  readonly nodeId: string | null
  readonly kind: string
  /** Of its sentence. */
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
  /** The member that answered, or else the one that was asked. Its times count from the start of the run, in ms. */
  readonly node: string
}

export interface RunRecord {
  readonly cluster: ClusterShape
  /** The whole cluster, before the first step. */
  readonly first: Sight
  readonly last: Sight
  readonly looks: readonly Look[]
  readonly deeds: readonly Deed[]
  readonly lookups?: readonly Lookup[]
  /** Oldest first. */
  readonly events: readonly Noted[]
  /** The supervisor's list, after each of its changes. */
  readonly lists: readonly { readonly atMs: number; readonly processes: readonly Supervised[] }[]
  readonly operations: readonly RealOperation[]
}

export interface Row {
  readonly cells: readonly (string | Text)[]
  /** The members that it is about: one, or the two ends of a link. */
  readonly nodeIds: readonly string[]
  readonly isWrong: boolean
}

/** What a checker compared. */
export interface Table {
  readonly columns: readonly Text[]
  readonly rows: readonly Row[]
}

/** What the page draws of a side. */
export interface RealSide {
  /** The last look, or else the end of the run. */
  readonly moment: ClusterMoment
  readonly operations: readonly RealOperation[]
  readonly sheet: readonly Table[]
}

function changed(data: unknown, [next, ...rest]: Alter['path'], value: Alter['value']): unknown {
  if (next === undefined) return value
  const fields = data as Readonly<Record<string, unknown>>
  if (typeof next === 'string') return { ...fields, [next]: changed(fields[next], rest, value) }
  const isChosen = (item: Readonly<Record<string, unknown>>): boolean =>
    Object.entries(next).every(([name, wanted]) => item[name] === wanted)
  return (data as readonly (typeof fields)[]).flatMap((item) =>
    isChosen(item) ? (changed(item, rest, value) ?? []) : [item],
  )
}

export const altered = (record: RunRecord, { path, value }: Pick<Alter, 'path' | 'value'>): RunRecord =>
  changed(record, path, value) as RunRecord
