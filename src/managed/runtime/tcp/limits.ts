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
   * Groups that share a link take turns with pieces of at most this size, or of what a limited link carries in
   * `pieceMs`.
   */
  pieceBytesMax: 32 * 1024,
  pieceBytesMin: 256,
  pieceMs: 10,
  /**
   * They fill the connection only up to this backlog, in bytes and on a limited link in time: what they have sent
   * cannot be overtaken.
   */
  backlogBytesMax: 512 * 1024,
  backlogMsMax: 40,
  backlogLookMs: 2,
  /** The frames of at most this many groups are on their way in pieces at once. */
  piecedGroupsMax: 64,
  /**
   * Bytes queued to one client. With more it is disconnected; reads are not answered before, but wait until it has read
   * enough.
   */
  clientQueueBytesMax: 32 * 1024 * 1024,
  clientReadsBytesMax: 4 * 1024 * 1024,
  /** Bytes queued to all clients together. With more, the one that holds the most is disconnected. */
  unreadBytesMax: 128 * 1024 * 1024,
  /** A client that has not read all its answers, and moves no byte for so long, is disconnected. */
  unreadTimeoutMs: 20_000,
  clientsMax: 1024,
  probeIntervalMs: 200,
  restingProbeIntervalMs: 2_000,
  /** A link counts as not connected this long after the first probe without an answer. */
  probeTimeoutMs: 800,
  /**
   * A connection on which nothing is answered for this long is given up and dialled anew. Long, since a link rule may
   * delay answers by seconds; a peer that restarted resets the old connection by itself.
   */
  deadAfterMs: 30_000,
} as const
