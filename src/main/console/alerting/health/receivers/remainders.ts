/** The e-mails that some recipients have accepted and others have deferred. They hold up no other message. */
import { backoff } from '#core/base'
import type { Delivery, DeliveryFailure } from './delivery'
import type { Outgoing } from './entry'

interface Remainder {
  readonly outgoing: Outgoing
  readonly failure: DeliveryFailure
  readonly attempts: number
  /** Monotonic. */
  readonly dueAtMs: number
}

const LIMITS = { retryFirstMs: 1_000, retryMsMax: 60_000, attemptsMax: 24 * 60, count: 1_000 } as const

export class Remainders {
  /** By fingerprint: a later message about the same thing replaces an earlier one. */
  readonly #all = new Map<string, Remainder>()

  list(): readonly Remainder[] {
    return [...this.#all.values()]
  }

  due(): Outgoing | undefined {
    return this.list().find(({ dueAtMs }) => dueAtMs <= performance.now())?.outgoing
  }

  /** Call it after each attempt at a message that has reached somebody. */
  record(sent: Outgoing, failure: Delivery): void {
    const key = sent.letter.fingerprint
    const attempts = sent.to === undefined ? 0 : (this.#all.get(key)?.attempts ?? Infinity) + 1
    const to = failure?.missed ?? sent.to
    this.#all.delete(key)
    if (!failure || failure.isRefusal || !to || attempts >= LIMITS.attemptsMax || this.#all.size >= LIMITS.count) return
    const dueAtMs = performance.now() + backoff(LIMITS.retryFirstMs, attempts, LIMITS.retryMsMax)
    this.#all.set(key, { outgoing: { ...sent, to }, failure, attempts, dueAtMs })
  }

  clear(): void {
    this.#all.clear()
  }
}
