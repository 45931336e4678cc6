/** Limits on the time and memory that handshakes and partial frames may use. */

export const HANDSHAKE_LIMITS = {
  /** The largest frame before authentication. */
  proofBytesMax: 2 * 1024,
  /** The time to authenticate and send the hello, after which the connection is closed. */
  proofTimeoutMs: 3_000,
  /** Beyond this many, the oldest unauthenticated connection is closed. A legitimate one authenticates quickly. */
  unauthenticatedMax: 64,
  /** The rate and burst of TLS handshakes per address. Each costs about half a millisecond of CPU. */
  handshakesPerSecond: 100,
  handshakeBurst: 200,
  addressesMax: 1_024,
  /** Total memory of partially received frames. Beyond it, the connection with the oldest one is closed. */
  unfinishedBytesMax: 64 * 1024 * 1024,
  /** A partially received frame must be complete within this time. */
  frameTimeoutMs: 20_000,
  sweepIntervalMs: 1_000,
} as const
