export const TRUST_LIMITS = {
  /** The largest frame before both ends have proved who they are. */
  proofBytesMax: 2 * 1024,
  /** A connection whose other end has not proved who it is and said hello by then is closed. */
  proofTimeoutMs: 3_000,
  /** Connections without proof. One more, and the oldest is closed: whoever can prove it does so at once. */
  unprovenMax: 64,
  /**
   * TLS handshakes that one address may begin, each second and at once. Each takes about half a millisecond of this
   * process.
   */
  handshakesPerSecond: 100,
  handshakesAtOnce: 200,
  addressesMax: 1_024,
  /** Memory of all frames that have begun and not ended. With one more, the oldest loses its connection. */
  unfinishedBytesMax: 64 * 1024 * 1024,
  /** A frame that has begun has to end within so long. */
  frameTimeoutMs: 20_000,
  sweepIntervalMs: 1_000,
} as const
