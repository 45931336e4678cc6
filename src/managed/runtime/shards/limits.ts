export const MEMBER_LIMITS = {
  /** A page of a move holds the largest value, and a prepare the largest transaction, each with its wrapping. */
  commandBytesMax: 384 * 1024,
  /** Leaders look this often for work that no change of the table and no event announced. */
  reviewEveryMs: 100,
  /**
   * A call is sent again after this long without an answer. The time doubles, so that a slow link is not filled with
   * copies.
   */
  callRepeatMs: 400,
  callRepeatMsMax: 3_200,
  /** The pause after a member refused a call and named no leader. */
  callPauseMs: 20,
  /** A member that is said to be gone is not asked for this long. */
  goneForMs: 1_000,
  /** How long a leader tries to read or change the table before it starts over. */
  tableCallMs: 2_000,
  /**
   * A leader that took over from another waits this long before it hands over to the preferred one: an operator may
   * have chosen it.
   */
  leaderStaysMs: 10_000,
  /**
   * A member is in step while it lacks at most this many entries. It gets the leadership after it has been so for
   * `inStepForMs`.
   */
  inStepEntriesMax: 1_000,
  inStepForMs: 500,
  /** A log that found no room on the disk is created again after this long. */
  createAgainMs: 2_000,
  /**
   * A move needs this much free disk on each member of its target, and `spaceFactor` times its own bytes: the log, and
   * two snapshots.
   */
  spaceReserveBytes: 64 * 1024 * 1024,
  spaceFactor: 3,
  /**
   * How long a move waits for news of a disk: shortly if the disk had room or is unknown, longer before it is taken
   * back.
   */
  spaceWaitMs: 50,
  spaceDoubtMs: 1_000,
  /** What a member said of its disk counts for this long. */
  spaceKnownForMs: 60_000,
  /** Writes are counted over at least this long. */
  rateWindowMs: 1_000,
} as const

export type MemberLimits = Readonly<Record<keyof typeof MEMBER_LIMITS, number>>
