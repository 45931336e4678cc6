import { TRUST_LIMITS } from './limits'

interface Account {
  left: number
  atMs: number
}

/**
 * How many TLS handshakes each address may still begin: whoever floods a member takes little of its time, and nothing
 * of other addresses.
 */
export class HandshakeBudget {
  readonly #nowMs: () => number
  readonly #accounts = new Map<string, Account>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  take(from: string | undefined): boolean {
    // This machine has many addresses of its own.
    const address = from === undefined || /^(::ffff:)?127\.|^::1$/.test(from) ? 'loopback' : from
    const { handshakesAtOnce, handshakesPerSecond, addressesMax } = TRUST_LIMITS
    const atMs = this.#nowMs()
    const before = this.#accounts.get(address) ?? { left: handshakesAtOnce, atMs }
    const left = Math.min(handshakesAtOnce, before.left + ((atMs - before.atMs) * handshakesPerSecond) / 1000)
    // The one used last stands last; the first is forgotten where there are too many.
    this.#accounts.delete(address)
    this.#accounts.set(address, { left: left >= 1 ? left - 1 : left, atMs })
    const [first] = this.#accounts.size > addressesMax ? this.#accounts.keys() : []
    if (first !== undefined) this.#accounts.delete(first)
    return left >= 1
  }
}
