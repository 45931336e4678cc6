/** What a member counts of its clients' writes and errors, and what the console concludes from that. */

/**
 * - `write`: a write has failed.
 * - `ineffective`: a write that had to change a row has changed none here. One to a foreign table looks the same.
 * - `conflict`: a duplicate key or a deadlock, which healthy applications cause too.
 * - `disconnect`: a session has broken off.
 * - `rollback`: the client may have asked for it. `requested`: readers are seen to ask for such rollbacks.
 * - `other`: the engine does not say what the client wanted.
 */
export type ClientErrorKind =
  | 'write'
  | 'ineffective'
  | 'login'
  | 'conflict'
  | 'disconnect'
  | 'rollback'
  | 'requested'
  | 'other'

/**
 * Only the rise of a counter matters, and one that falls was reset. A follower counts the writes that it rejects, and
 * never those that it replays.
 */
export interface ClientCounters {
  /** Completed writes, in the engine's own unit: transactions, requests or documents. */
  readonly writes: number
  /** It passes writes on to the leader, so it takes them in any role. */
  readonly forwardsWrites?: true
  /** Writes can fail without moving a counter, and then show only in its log. */
  readonly missesFailedWrites?: true
  /** The engine's metric under which the console charts their rate. */
  readonly chart?: `${string}.${string}`
  /** By error code or counter name. Viewers and receivers see these, so none may be a text that a client chose. */
  readonly errors: Readonly<Record<string, number>>
  /** By error code. Default: `other`. */
  readonly kinds?: Readonly<Record<string, ClientErrorKind>>
  /** The errors of any code that provably hit a write, where the codes do not show that. */
  readonly failedWrites?: number
  /** Errors that came beside write statements. A reader may have caused them, so they count only if commits fall. */
  readonly suspectedWrites?: number
  /** Roughly how many writes the member has completed in its life. Default: `writes`. */
  readonly lifetimeWrites?: number
}

/** Errors have replaced a member's writes. */
export interface ClientFailure {
  readonly sinceMs: number
  /** Omitted if the engine gives the error no code. */
  readonly code?: string
  readonly errorsPerSecond: number
  readonly writesPerSecond: number
  /** The rate of writes before the errors. Omitted unless the console saw steady writes then. */
  readonly earlierPerSecond?: number
  /**
   * The errors began before a rate of writes was learnt. Commits were seen just before them, or the log dates them and
   * the counters show earlier ones.
   */
  readonly hadCommits?: true
  /** The errors are rejected logins. */
  readonly isOfLogins?: true
  /** The errors are those of a client that was writing. */
  readonly isOfWriter?: true
  /** The member is a follower, which rejects every write. */
  readonly isMisdirected?: true
}

/** Writes keep taking longer than they did. It names no client, since viewers see it. */
export interface SlowWrites {
  /** What they wait for: the commits ahead of them, a standby, another client's lock, or only their own work. */
  readonly holdup: 'queue' | 'standby' | 'lock' | 'own'
  readonly sinceMs: number
  /** An estimate. */
  readonly latencyMs: number
  readonly usualMs?: number
  /** Only this many statements are slow, or only this share of the member's writes. */
  readonly statements?: number
  readonly share?: number
  readonly standbyIds?: readonly string[]
  /** They have been this slow since the first poll, and no earlier speed is known. */
  readonly isUncompared?: true
}

/** True if the slow writes stand for those of the member. */
export const areMost = ({ statements, share }: Pick<SlowWrites, 'statements' | 'share'>): boolean =>
  (statements ?? share) === undefined

export interface ClientWrites {
  readonly failure?: ClientFailure
  /**
   * Errors rose as writes fell, and nothing shows that the clients which were writing get them. Without
   * `earlierPerSecond`: the log keeps showing failed writes, which are few or not known to be new.
   */
  readonly coincidence?: ClientFailure
  readonly slow?: SlowWrites
  /** The last poll caught a write that was unusually old, so the next ones should come soon. */
  readonly hasOldWrite?: true
  /** Writes have failed since the first poll and hardly any has succeeded, but it is too early for a `failure`. */
  readonly isInDoubt?: true
  /** The watch has just begun, and has too few samples to tell an idle member from one whose writes all fail. */
  readonly isTooEarly?: true
  /** Only beside a canary, whose commits would pass for theirs: no client writes to any member. */
  readonly isIdle?: true
  /** Steady writes have ended. */
  readonly silence?: { readonly sinceMs: number; readonly earlierPerSecond: number }
  /** Logins keep failing while nothing is written. */
  readonly failingLogins?: Pick<ClientFailure, 'code' | 'errorsPerSecond'>
}
