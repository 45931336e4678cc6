/** Timeouts, retry intervals and size limits of the client. */

export const CLIENT_LIMITS = {
  frameBytesMax: 1024 * 1024,
  dialTimeoutMs: 1_000,
  redialMs: 25,
  /** How often the deadlines of pending operations are checked. */
  sweepIntervalMs: 25,
  /** How often all members are polled while no leader is known. */
  searchIntervalMs: 15,
  /** A member with outstanding requests is suspected after this much silence, and the others are tried. */
  silenceMs: 300,
  /** After `busy` an operation waits this long. */
  busyPauseMs: 5,
  /** PBFT: the retransmission timeout for members that have not replied. It doubles up to the maximum. */
  retryMsMin: 250,
  retryMsMax: 2_000,
  /** How long a closing client waits for its transaction's keys to be unlocked. After that, the groups unlock them. */
  settleMsMax: 2_000,
  /** Pending operations per client; more are rejected as `busy`. */
  operationsMax: 65_536,
  /** The leader expires a session that has been unused for this long. */
  sessionTimeToLiveMs: 30_000,
  /** Renewals of an idle session per time to live, so that it survives a lost one. */
  sessionRenewalsPerTtl: 3,
} as const
