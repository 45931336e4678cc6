/** Limits on a group's state for transactions and sagas. They must be equal at all members of the group. */
export const LEDGER_LIMITS = {
  /** Transactions that the group coordinates and still has a record of. */
  coordinatedMax: 4_096,
  /** Transactions that hold keys of the group, and their bytes. */
  preparedMax: 1_024,
  preparedBytesMax: 32 * 1024 * 1024,
  /** Results of saga steps that their coordinator has yet to log. */
  receiptsMax: 4_096,
  /** How many recent outcomes the coordinator and the participant each remember. */
  outcomesMax: 2_048,
  /** Coordinators for which a participant remembers the lowest acceptable serial. At most 32 exist at a time. */
  floorsMax: 256,
  sagasMax: 256,
  sagaBytesMax: 16 * 1024 * 1024,
  /** Finished sagas retained for their clients and the console, and their bytes. */
  finishedSagasMax: 512,
  finishedSagaBytesMax: 1024 * 1024,
}

export type LedgerLimits = Readonly<typeof LEDGER_LIMITS>

/** Timeouts and intervals, each measured on the monotonic clock of one process. */
export const COMMIT_TIMES = {
  /**
   * The deadline of a transaction, from when the coordinator's leader first saw it. A participant's failover fits into
   * it.
   */
  abortAfterMs: 4_000,
  /** A transaction prepared for this long is in doubt: it is reported, and its coordinator is queried. */
  doubtAfterMs: 1_000,
  /** How often a leader with work looks for new sagas. */
  roundMs: 50,
  /**
   * Once in this many rounds the leader sweeps all transactions. It delivers decisions and drops finished records, with
   * one log entry per group.
   */
  roundsPerSweep: 5,
  /** The timeout of one request. */
  askMs: 2_000,
  /** The longest pause before a leader retries. */
  againMs: 500,
  /** After a conflict a client backs off for a random time, whose bound doubles from `pauseMinMs` to `pauseMaxMs`. */
  pauseMinMs: 4,
  pauseMaxMs: 200,
  /** How long a client delays a decision, to send it together with the prepare of its next transaction. */
  resolveHoldMs: 10,
  /** A client begins no further attempt this close to its deadline, and waits at least this long for a decision. */
  graceMs: 500,
}

export type CommitTimes = Readonly<typeof COMMIT_TIMES>
