/**
 * The shard router's limits, request options and results.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. A group replies `moved` for a key that it does
 * not own, and `locked` for one that a prepared transaction holds.
 */
import type { ConsistencyRequirement, Freshness } from '../../machine'
import type { Reply } from '../../statemachine'
import { backoff } from '#core/base'

export const ROUTER_LIMITS = {
  /**
   * The timeout of one attempt, after which the table is refetched in case the group was removed. It doubles with each
   * retry.
   */
  tryMs: 1_000,
  /** A table of this age is read again before it is used. A request waits for that at most `refreshMs`. */
  tableAgeMsMax: 1_000,
  refreshMs: 50,
  /**
   * The retry backoff doubles from `pauseMsMin`. Its cap is lower after `moved`: a handover takes two commits, while a
   * lock may be held for long.
   */
  pauseMsMin: 2,
  movedPauseMsMax: 20,
  pauseMsMax: 200,
  /** How many tries use the short pauses during a hand-over. */
  quickTriesMax: 20,
  /** A session that was idle for longer is left to expire. Members end sessions after twice this time. */
  sessionIdleMsMax: 15_000,
  /** The maximum number of attempts to open a session when the group asks for a retry (`open-after`). */
  opensMax: 3,
} as const

/** The options of one routed request. */
export interface RequestOptions {
  /** The deadline, on the environment's clock. A retry after `moved` or `locked` may end up to `tryMs` later. */
  readonly untilMs: number
  /**
   * The consistency level, and a session position that the router returned. If omitted, the level is strong and the
   * response has no position.
   */
  readonly requirement?: ConsistencyRequirement | undefined
  /** Sends the request to this member only. */
  readonly member?: string | undefined
}

export interface Answered {
  readonly kind: 'answered'
  readonly reply: Reply
  /** The group that answered. Null for a scan. */
  readonly group: number | null
  /** The members that replied. */
  readonly by: readonly string[]
  /** The position and staleness of the state that replied, if the request named a consistency level. */
  readonly freshness?: Freshness | undefined
}

/** The request certainly had no effect. */
export interface Failed {
  readonly kind: 'failed'
  readonly code: string
  readonly message: string
  /** With the code `locked`: the transaction that holds the key. */
  readonly transaction?: string
  /** For a scan: the results of the groups that responded, and the groups that did not. */
  readonly partial?: { readonly page: Extract<Reply, { kind: 'pairs' }>; readonly silent: readonly number[] }
}

export type RoutedResult = Answered | Failed | { readonly kind: 'unknown'; readonly message: string }

export const failed = (code: string, message: string): Failed => ({ kind: 'failed', code, message })
export const UNEXPECTED_REPLY = failed('refused', 'The node gave an answer that makes no sense here.')
export const locked = (transaction: string): Failed => ({
  ...failed('locked', `Transaction ${transaction} holds the key, and has no outcome yet.`),
  transaction,
})

/** Errors that a retry would not fix. */
const FINAL = new Set(['too-large', 'closed', 'refused', 'malformed', 'other-lineage', 'level-refused'])
/** True if the request must not be retried. One pinned to a member cannot go elsewhere. */
export const isFinal = ({ code }: Failed, { member }: RequestOptions): boolean =>
  FINAL.has(code) || (member !== undefined && (code === 'not-leader' || code === 'no-data'))

export const pauseMs = (tries: number, max: number): number => backoff(ROUTER_LIMITS.pauseMsMin, tries, max)
