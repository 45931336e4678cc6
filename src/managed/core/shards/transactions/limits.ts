/** How much a group keeps of transactions and sagas. All members of a group must have the same limits. */
export const LEDGER_LIMITS = {
  /** Transactions that the group coordinates and has not forgotten. */
  coordinatedMax: 4_096,
  /** Transactions that hold keys of the group, and their bytes. */
  preparedMax: 1_024,
  preparedBytesMax: 32 * 1024 * 1024,
  /** Answers to steps of sagas that their coordinator has yet to log. */
  receiptsMax: 4_096,
  /** How many of the latest outcomes a coordinator remembers, and as many a participant. */
  outcomesMax: 2_048,
  /** Coordinators whose floor a participant remembers. At most 32 exist at a time. */
  floorsMax: 256,
  sagasMax: 256,
  sagaBytesMax: 16 * 1024 * 1024,
  /** Finished sagas that are kept for their clients and for the page, and their bytes. */
  finishedSagasMax: 512,
  finishedSagaBytesMax: 1024 * 1024,
}

export type LedgerLimits = Readonly<typeof LEDGER_LIMITS>

/** Each is measured by the steady clock of one process. */
export const COMMIT_TIMES = {
  /**
   * The deadline of a transaction, from when the coordinator's leader first saw it. A participant's failover fits into
   * it.
   */
  abortAfterMs: 4_000,
  /** A transaction that has been prepared for this long is in doubt: it is shown, and its coordinator is asked. */
  doubtAfterMs: 1_000,
  /** How often a leader with work looks for new sagas. */
  roundMs: 50,
  /**
   * In one of this many rounds the leader goes through all transactions. It passes outcomes on and forgets them, in one
   * log entry for each group.
   */
  roundsPerSweep: 5,
  /** How long one question waits for its answer. */
  askMs: 2_000,
  /** The longest pause before a leader asks again. */
  againMs: 500,
  /** A client's pause after a conflict is drawn below a bound that doubles from the first to the second. */
  pauseMinMs: 4,
  pauseMaxMs: 200,
  /** How long a client keeps an outcome back, to send it with the prepare of a transaction that it has begun. */
  resolveHoldMs: 10,
  /** A client begins no further attempt this close to its deadline, and waits at least this long for a decision. */
  graceMs: 500,
}

export type CommitTimes = Readonly<typeof COMMIT_TIMES>
