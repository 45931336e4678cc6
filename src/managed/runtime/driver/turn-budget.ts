/**
 * Limits the bytes and time that a driver spends on replies in one turn, so that messages and ticks are not starved.
 * One reply always fits.
 *
 * A turn is one batch of a node's inputs, whose effects are handled together.
 */
import type { DriverLimits } from './limits'

export class TurnBudget {
  readonly #limits: DriverLimits
  readonly #nowMs: () => number
  #bytes = 0
  #startMs = 0
  #isOutOfTime = false

  constructor(limits: DriverLimits, nowMs: () => number = () => 0) {
    this.#limits = limits
    this.#nowMs = nowMs
  }

  get isSpent(): boolean {
    return this.#isOutOfTime || this.#bytes >= this.#limits.replyBytesMax
  }

  begin(): void {
    this.#bytes = 0
    this.#startMs = this.#nowMs()
    this.#isOutOfTime = false
  }

  /** Counts bytes and time: a small reply may have taken much work. */
  chargeRead(reply: Uint8Array): void {
    this.#bytes += reply.length
    this.#isOutOfTime = this.#nowMs() - this.#startMs >= this.#limits.replyMsMax
  }

  /**
   * Only commands with large replies are timed. Writes are not: the machine emits more each turn, and they would pile
   * up.
   */
  chargeCommand(reply: Uint8Array): void {
    if (reply.length >= this.#limits.timedReplyBytesMin) this.chargeRead(reply)
    else this.#bytes += reply.length
  }
}
