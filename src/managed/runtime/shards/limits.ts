/**
 * Timeouts, intervals and size limits of a sharded cluster's member.
 *
 * A call is an RPC from one member to a group. The table assigns hash slots to groups, and a move copies slots to
 * another group in pages.
 */

export const MEMBER_LIMITS = {
  /** Fits a slot move's page with the largest value, or a prepare with the largest transaction, including headers. */
  commandBytesMax: 384 * 1024,
  /** How often leaders check for work that no table change or event has triggered. */
  reconcileEveryMs: 100,
  /** The retry timeout of a call. It doubles, so that retries do not saturate a slow link. */
  callRetryMs: 400,
  callRetryMsMax: 3_200,
  /** The pause after a member refused a call and named no leader. */
  callPauseMs: 20,
  /** How long a member is avoided after a hint that it has failed. */
  goneForMs: 1_000,
  /** How long a leader tries to read or change the table before it starts over. */
  tableCallMs: 2_000,
  /**
   * A leader that took over from another waits this long before it hands over to the preferred one: an operator may
   * have chosen it.
   */
  transferHoldMs: 10_000,
  /**
   * A follower is in sync while it lags by at most this many entries. It may become leader after `inSyncForMs` of that.
   */
  inSyncLagMax: 1_000,
  inSyncForMs: 500,
  /** The retry interval for creating a log on a full disk. */
  createRetryMs: 2_000,
  /**
   * A move needs this much free disk on each member of its target, and `spaceFactor` times its own bytes: the log, and
   * two snapshots.
   */
  spaceReserveBytes: 64 * 1024 * 1024,
  spaceFactor: 3,
  /**
   * How long a move waits for a disk space report: briefly if the disk had room or is unknown, and longer if the move
   * would otherwise be rolled back.
   */
  spaceWaitMs: 50,
  lowSpaceWaitMs: 1_000,
  /** How long a disk space report is valid. */
  spaceReportTtlMs: 60_000,
  /** Writes are counted over at least this long. */
  rateWindowMs: 1_000,
} as const

export type MemberLimits = Readonly<Record<keyof typeof MEMBER_LIMITS, number>>
