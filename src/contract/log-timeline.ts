/** What log files show of each member over time, and the errors that belong to no incident. All lines are redacted. */
import type { LocalizedMessage } from '#core/observe'
import type { LogSeverity } from './logs'

/** `grave` events are failures. `minor` ones are the first to be left out of a long timeline. */
export const EVENT_WEIGHTS = {
  started: 'major',
  ready: 'plain',
  running: 'plain',
  'start-failed': 'grave',
  'stop-requested': 'plain',
  stopped: 'major',
  crashed: 'grave',
  killed: 'grave',
  exited: 'grave',
  promoted: 'major',
  leads: 'plain',
  follows: 'plain',
  replicates: 'minor',
  'replication-stopped': 'plain',
  demoted: 'major',
  handover: 'major',
  election: 'minor',
  'leader-known': 'minor',
  'leader-lost': 'minor',
  'no-leader': 'plain',
  'no-candidate': 'grave',
  'lock-taken': 'plain',
  'lock-released': 'plain',
  'store-lost': 'grave',
  'quorum-lost': 'grave',
  bootstrapped: 'major',
  view: 'plain',
  'minority-view': 'plain',
  state: 'minor',
  'peer-lost': 'minor',
  'peer-left': 'minor',
  'peer-back': 'minor',
  'primary-down': 'grave',
  'failover-started': 'plain',
  'failover-aborted': 'grave',
  switched: 'major',
  'transfer-started': 'plain',
  'transfer-sending': 'minor',
  'transfer-receiving': 'plain',
  'transfer-received': 'plain',
  'transfer-done': 'plain',
  'transfer-failed': 'grave',
  'no-donor': 'plain',
  rewind: 'plain',
} as const
export type EventKind = keyof typeof EVENT_WEIGHTS

/** Each is as the line states it, except `role` and `after`. */
export type EventParameters = Readonly<
  Partial<
    Record<'term' | 'timeline' | 'leader' | 'peer' | 'from' | 'to' | 'size' | 'donor' | 'joiner' | 'method', string>
  > & {
    role?: Role
    /** How the previous process ended, for a start that follows no logged end. */
    after?: 'crash' | 'stop' | 'unknown'
  }
>

export type Role = 'primary' | 'replica' | 'leader' | 'follower'
/** `running`: in no known role. `flapping`: the state changed too often to list. `unknown`: the logs do not show it. */
export type LaneState =
  | Role
  | 'running'
  | 'syncing'
  | 'cut-off'
  | 'starting'
  | 'stopping'
  | 'down'
  | 'flapping'
  | 'unknown'

/** A message and its repetitions. In a log without timestamps, its times are `UNDATED_MS`. */
export interface Repeated {
  readonly member: string
  readonly atMs: number
  readonly lastAtMs: number
  readonly count: number
  /** The first occurrence. */
  readonly line: string
  /** What the line means, if that is known. */
  readonly cause: { readonly kind: string; readonly sentence: LocalizedMessage } | null
}

export interface LoggedEvent extends Repeated {
  readonly kind: EventKind
  readonly parameters: EventParameters
}

export interface OtherError extends Repeated {
  readonly severity: LogSeverity | null
  readonly step: LocalizedMessage | null
}

export interface Stay {
  readonly state: LaneState
  readonly fromMs: number
  readonly toMs: number
}

export interface Lane {
  readonly member: string
  readonly engine: string
  /** They cover the timeline's period without a gap. */
  readonly stays: readonly Stay[]
}

export interface Timeline {
  /** Oldest first. */
  readonly events: readonly LoggedEvent[]
  readonly omittedEvents: number
  /** Only of the members whose lines have times. */
  readonly lanes: readonly Lane[]
}

export interface LogTimeline {
  readonly timeline: Timeline
  /** By first occurrence. */
  readonly otherErrors: readonly OtherError[]
  readonly omittedErrors: number
}

/** Keeps the order. Of equal ranks, it keeps the latest. */
function highest<Each>(all: readonly Each[], countMax: number, rankOf: (each: Each) => number): Each[] {
  const ranked = all.toReversed().sort((one, other) => rankOf(other) - rankOf(one))
  const kept = new Set(ranked.slice(0, countMax))
  return all.filter((each) => kept.has(each))
}

const EVENT_RANKS = { minor: 0, plain: 1, major: 2, grave: 2 }

export const weightiestEvents = (events: readonly LoggedEvent[], countMax: number): LoggedEvent[] =>
  highest(events, countMax, ({ kind }) => EVENT_RANKS[EVENT_WEIGHTS[kind]])

export const weightiestErrors = (errors: readonly OtherError[], countMax: number): OtherError[] =>
  highest(errors, countMax, ({ cause, severity, count }) => {
    const level = cause ? 3 : ['error', 'fatal'].indexOf(severity ?? '') + 1
    return level + 1 - 1 / count
  })
