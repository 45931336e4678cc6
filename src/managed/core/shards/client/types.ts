import type { Demand, Standing } from '../../machine'
import type { Reply } from '../../statemachine'
import { backoff } from '#core/base'

export const ROUTER_LIMITS = {
  /**
   * How long a group may be silent before the table is read again: the group may have ended. It doubles with each try.
   */
  tryMs: 1_000,
  /** A table of this age is read again before it is used. A request waits for that at most `refreshMs`. */
  tableAgeMsMax: 1_000,
  refreshMs: 50,
  /**
   * The pause before a request is sent again doubles from the first of these. A hand-over takes two commits, a lock may
   * stay for long.
   */
  pauseMsMin: 2,
  movedPauseMsMax: 20,
  pauseMsMax: 200,
  /** How many tries use the short pauses during a hand-over. */
  quickTriesMax: 20,
  /** A session that was idle for longer is left to expire. Members end sessions after twice this time. */
  sessionIdleMsMax: 15_000,
  /** How often a session is opened again because the group named a later place to begin at. */
  opensMax: 3,
} as const

/** How a client wants one request to be carried out. */
export interface Wish {
  /** By the clock of the reach. A try that follows `moved` or `locked` may end up to `tryMs` later. */
  readonly untilMs: number
  /** Its position is one that the router gave out. Left out: strong, and the answer has no standing. */
  readonly demand?: Demand | undefined
  /** The only member to ask. */
  readonly member?: string | undefined
}

export interface Answered {
  readonly kind: 'answered'
  readonly reply: Reply
  /** The group that answered. Null for a scan. */
  readonly group: number | null
  readonly by: readonly string[]
  readonly standing?: Standing | undefined
}

/** The request certainly had no effect. */
export interface Failed {
  readonly kind: 'failed'
  readonly code: string
  readonly message: string
  /** With the code `locked`: the transaction that holds the key. */
  readonly transaction?: string
  /** Of a scan: what the other groups hold, and the groups that did not answer. */
  readonly partial?: { readonly page: Extract<Reply, { kind: 'pairs' }>; readonly silent: readonly number[] }
}

export type Routed = Answered | Failed | { readonly kind: 'unknown'; readonly message: string }

export const failed = (code: string, message: string): Failed => ({ kind: 'failed', code, message })
export const NONSENSE = failed('refused', 'The node gave an answer that makes no sense here.')
export const locked = (transaction: string): Failed => ({
  ...failed('locked', `Transaction ${transaction} holds the key, and has no outcome yet.`),
  transaction,
})

/** Refusals that another try would get again. */
const FINAL = new Set(['too-large', 'closed', 'refused', 'malformed', 'other-lineage', 'level-refused'])
export const isFinal = ({ code }: Failed, { member }: Wish): boolean =>
  FINAL.has(code) || (member !== undefined && (code === 'not-leader' || code === 'no-data'))

export const pauseMs = (tries: number, max: number): number => backoff(ROUTER_LIMITS.pauseMsMin, tries, max)
