/** Tuning advice, and the automatic rebalancing of sharded managed clusters. */
import * as v from 'valibot'
import type { TimeoutRange } from '#core/foresight'
import { call } from './define'
import type { Translations } from '#core/base'
import { clusterId } from './fields'
import { marked } from './marks'

/** What an engine's manual says about its election timeout. */
export interface TimeoutGuidance extends TimeoutRange {
  readonly defaultMs: number
  /** The entry of `extras` with the timeout in force. The guidance then applies only where a member reports it. */
  readonly reportedAs?: string
  /** The lines that set a timeout, in the engine's own syntax. */
  readonly settings: (timeoutMs: number) => readonly string[]
  readonly text: Translations
  readonly source: string
}

/** The change that follows a piece of advice. */
export type TuningAction =
  | { readonly kind: 'election-timeout'; readonly timeoutMs: number }
  | { readonly kind: 'switchover'; readonly to: string; readonly group?: string }
  | { readonly kind: 'move'; readonly slots: string; readonly to: number }

/** What the simulator found for one election timeout. */
export interface Trial {
  readonly timeoutMs: number
  readonly elections: number
  /** Null if no failover completed. */
  readonly failoverMs: number | null
}

export interface TuningAdvice {
  readonly topic: 'election-timeout' | 'leader' | 'spread'
  /** `unknown`: more history would not help, because what it needs is not measured. */
  readonly verdict: 'change' | 'fine' | 'too-early' | 'unknown'
  readonly text: Translations
  /** `currentMs` is null if the engine does not report it. */
  readonly timeout?: { readonly currentMs: number | null; readonly advisedMs: number }
  readonly replay?: { readonly durationMs: number; readonly current: Trial; readonly advised: Trial }
  readonly settings?: readonly string[]
  readonly guidance?: Pick<TimeoutGuidance, 'text' | 'source'>
  readonly action?: TuningAction
}

export const REBALANCE_EVERY_MS = { min: 5_000, default: 60_000, max: 86_400_000 } as const
export const rebalanceEveryMs = marked(
  v.pipe(v.number(), v.integer(), v.minValue(REBALANCE_EVERY_MS.min), v.maxValue(REBALANCE_EVERY_MS.max)),
  'audited',
)

export interface Rebalancing {
  /** The shortest time between two steps. Null while it is off. */
  readonly everyMs: number | null
  readonly text: Translations
}

export interface Tuning {
  readonly advice: readonly TuningAdvice[]
  /** Null unless the cluster is managed and sharded. */
  readonly rebalancing: Rebalancing | null
}

export const TUNING_TIMEOUT_MS = 120_000

export const tuningContract = {
  'tuning.advise': call<Tuning>('read')(v.object({ clusterId }), [], TUNING_TIMEOUT_MS),
  /** Null turns it off. */
  'tuning.setRebalancing': call<Rebalancing>('admin')(v.object({ clusterId, everyMs: v.nullable(rebalanceEveryMs) }), [
    'not-sharded',
  ]),
} as const
