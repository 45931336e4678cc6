import { HANDSHAKE_LIMITS } from './limits'

interface Bucket {
  tokens: number
  atMs: number
}

/**
 * Rate-limits TLS handshakes with a token bucket per address, so that a flood costs little CPU and does not lock out
 * other addresses.
 */
export class HandshakeBudget {
  readonly #nowMs: () => number
  readonly #buckets = new Map<string, Bucket>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Spends a token of the address. Returns false if it has none, and the handshake must be refused. */
  take(from: string | undefined): boolean {
    // All loopback addresses share one bucket.
    const address = from === undefined || /^(::ffff:)?127\.|^::1$/.test(from) ? 'loopback' : from
    const { handshakeBurst, handshakesPerSecond, addressesMax } = HANDSHAKE_LIMITS
    const atMs = this.#nowMs()
    const before = this.#buckets.get(address) ?? { tokens: handshakeBurst, atMs }
    const tokens = Math.min(handshakeBurst, before.tokens + ((atMs - before.atMs) * handshakesPerSecond) / 1000)
    // The map is in LRU order, and its first entry is evicted when it is full.
    this.#buckets.delete(address)
    this.#buckets.set(address, { tokens: tokens >= 1 ? tokens - 1 : tokens, atMs })
    const [oldest] = this.#buckets.size > addressesMax ? this.#buckets.keys() : []
    if (oldest !== undefined) this.#buckets.delete(oldest)
    return tokens >= 1
  }
}
