/** Timeouts and buffer limits of the TCP transport. */

export const TCP_LIMITS = {
  /** Between nodes. */
  frameBytesMax: 8 * 1024 * 1024,
  /** From a client. */
  clientFrameBytesMax: 1024 * 1024,
  dialTimeoutMs: 2_000,
  redialMsMin: 20,
  redialMsMax: 500,
  /** Bytes queued to one peer; the newest frame is dropped when it does not fit. The protocol sends again. */
  peerQueueBytesMax: 32 * 1024 * 1024,
  /**
   * The fragment size for groups that share a link: at most this, or what a rate-limited link carries in `fragmentMs`.
   */
  fragmentBytesMax: 32 * 1024,
  fragmentBytesMin: 256,
  fragmentMs: 10,
  /**
   * Those groups fill the connection only up to this backlog, because sent data cannot be overtaken. It is in bytes,
   * and on a rate-limited link also in time.
   */
  backlogBytesMax: 512 * 1024,
  backlogMsMax: 40,
  backlogPollMs: 2,
  /** How many groups may have a fragmented frame in flight at once. */
  fragmentedGroupsMax: 64,
  /** A client with more queued bytes is disconnected. Its reads already wait at `clientReadsBytesMax`. */
  clientQueueBytesMax: 32 * 1024 * 1024,
  clientReadsBytesMax: 4 * 1024 * 1024,
  /** Bytes queued to all clients together. With more, the one that holds the most is disconnected. */
  unreadBytesMax: 128 * 1024 * 1024,
  /** A client with unread replies is disconnected after this long without any traffic. */
  unreadTimeoutMs: 20_000,
  clientsMax: 1024,
  pingIntervalMs: 200,
  quiescedPingIntervalMs: 2_000,
  /** A link counts as disconnected this long after the first unanswered ping. */
  pingTimeoutMs: 800,
  /**
   * A connection without a pong for this long is redialled. It is long because a link rule may add seconds of delay; a
   * restarted peer resets the old connection anyway.
   */
  deadAfterMs: 30_000,
} as const
