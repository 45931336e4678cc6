/** What a cluster's clients did in a period, and what differed from the time before. */
import * as v from 'valibot'
import type { Slowness } from '#core/activity'
import { UNIT_MS, type Translations } from '#core/base'
import type { ClientName, LongRead, Stage, Wait, Work } from '#core/observation'
import type { Span } from './availability'
import { call, READS_USER_DATA } from './define'
import type { EngineMetric } from './engines'
import { clusterId, nodeId, timeMs } from './fields'

/** One value for each step. Null: not known. */
type Points = readonly (number | null)[]

export interface LagSeries {
  readonly nodeId: string
  /** Seconds wherever Quorate can tell. */
  readonly unit: 'seconds' | 'bytes' | 'entries'
  /** The peak of each step. */
  readonly points: Points
  /** The indexes of the points that come from Quorate's polls, and are shown as "about". */
  readonly estimated?: readonly number[]
}

/** Point `n` is for the step that starts at `fromMs + n * stepMs`. */
export interface ActivitySeries extends Span {
  readonly stepMs: number
  readonly writesPerSecond: Points
  readonly latencyMs: Points
  /** The highest 10 s of each step, whose mean would hide them. Only where a step is longer. */
  readonly peaks?: { readonly writesPerSecond: Points; readonly latencyMs: Points }
  readonly lag: readonly LagSeries[]
  /** The mean number of active sessions. Null if no member's sessions are known. */
  readonly active: Readonly<Record<Wait, Points>> | null
}

/** Null: not known. */
export interface Compared {
  readonly now: number | null
  readonly before: number | null
}

/** The names of clients, and all `Work`, are only in the report for those who may read sessions. */
export type ActivityFinding =
  | ({ readonly kind: 'slow' } & Omit<Slowness, 'bucketsMs' | 'isIsolated'> & Span)
  | ({
      /** A replica's peak of lag. */
      readonly kind: 'lag'
      readonly nodeId: string
      readonly atMs: number
      readonly value: number
      readonly unit: LagSeries['unit']
      /** The replica's highest lag in seconds in the period, which a backlog reaches only later. */
      readonly longest?: { readonly seconds: number; readonly isEstimate: boolean }
      /** The stage that most of the lag had yet to pass. Omitted if unknown. */
      readonly stage?: Stage
      /** What the engine's rules found of the replica's replication then, other than the lag. */
      readonly issue?: { readonly code: string; readonly title: Translations }
      /** Who wrote at the time, the busiest first. That is no proof of a cause. */
      readonly writers?: readonly ClientName[]
    } & Work)
  | {
      /** What became of a client that had written to `formerId`: a former leader, or a follower that never led. */
      readonly kind: 'follow'
      readonly client?: ClientName
      readonly formerId: string
      readonly leaderId: string
      /** `stayed`: it still writes to that member. `connected`: no more is known than that it is still there. */
      readonly outcome: 'followed' | 'stayed' | 'connected' | 'unseen'
      /** From the change of leader to its first write on the new one. */
      readonly afterMs?: number
    }
  /** The console found errors in place of writes. */
  | { readonly kind: 'failing'; readonly nodeId: string; readonly sinceMs: number; readonly errorsPerSecond: number }
  /** A client's long read, which began at `atMs`. It may have run for longer than polls saw. */
  | ({ readonly kind: 'read'; readonly nodeId: string; readonly client?: ClientName; readonly atMs: number } & LongRead)
  | { readonly kind: 'began' | 'ended'; readonly client?: ClientName; readonly atMs: number }
  | {
      /** A recorded metric that differed from the time before. */
      readonly kind: 'metric'
      readonly metric: string
      readonly title: Translations
      readonly unit: EngineMetric['unit']
      /** For a metric of a host, a member that runs there. */
      readonly nodeId: string
      readonly now: number
      readonly before: number
    }

export interface ClientRow extends ClientName {
  readonly addresses: readonly string[]
  readonly nodeId: string
  /** The most at one time. */
  readonly connections: number
  /** The mean number of sessions. */
  readonly active: Readonly<Partial<Record<Wait, number>>>
  /** How many writes were caught waiting for its locks. */
  readonly blocks: number
  /** `rejected`: at a member that takes no writes. `unseen`: brief sessions are missed, so it may have written. */
  readonly writing: 'yes' | 'slowly' | 'rejected' | 'unseen'
  /** Omitted unless it wrote for only a part of the period. */
  readonly wrote?: Span
}

export interface ActivityReport {
  readonly period: Span
  /** What the period is compared with. */
  readonly before: Span
  /** For how much of the period anything is known of its writes. */
  readonly observedMs: number
  readonly members: readonly { readonly id: string; readonly name: string }[]
  readonly writesPerSecond: Compared
  /** With `statements`, `now` is the age of the few that polls caught, and says nothing of other writes. */
  readonly latencyMs: Compared & Pick<Slowness, 'basis' | 'statements'>
  /** `usual` needs evidence: the engine's own times, or polls of the sessions while writes flowed. */
  readonly verdict: 'slow' | 'usual' | 'no-writes' | 'unknown'
  /** The most telling first. */
  readonly findings: readonly ActivityFinding[]
  /** Null in a viewer's report, and where no sessions are known. */
  readonly clients: readonly ClientRow[] | null
  /** The optional grants and settings that would show more. */
  readonly lacks: readonly string[]
  /** Only if it was asked for. */
  readonly series?: ActivitySeries
}

/** The longest period. Of a longer range, the series cover only this much at its end. */
export const PERIOD_MS_MAX = 31 * UNIT_MS.d

const span = { fromMs: timeMs, toMs: timeMs }

const querySchema = v.object({
  clusterId,
  ...span,
  /** Of the series. Default: the period and the time before. */
  range: v.exactOptional(v.object(span)),
  /** Only this member's clients, lag and metrics. */
  nodeId: v.exactOptional(nodeId),
  series: v.exactOptional(v.boolean()),
})
export type ActivityQuery = v.InferOutput<typeof querySchema>

export const activityContract = {
  /** Without the names of clients, their tables and their statements. */
  'activity.read': call<ActivityReport>('read')(querySchema, ['unavailable']),
  'activity.readNamed': call<ActivityReport>('operate', READS_USER_DATA)(querySchema, ['unavailable']),
} as const
