/** How much a driver answers in one turn before messages and ticks are looked at again. One reply always fits. */
import type { DriverLimits } from './limits'

export class Pace {
  readonly #limits: DriverLimits
  readonly #nowMs: () => number
  #bytes = 0
  #startMs = 0
  #isLate = false

  constructor(limits: DriverLimits, nowMs: () => number = () => 0) {
    this.#limits = limits
    this.#nowMs = nowMs
  }

  get isOver(): boolean {
    return this.#isLate || this.#bytes >= this.#limits.replyBytesMax
  }

  begin(): void {
    this.#bytes = 0
    this.#startMs = this.#nowMs()
    this.#isLate = false
  }

  /** Counts bytes and time: a small reply may have taken much work. */
  answered(reply: Uint8Array): void {
    this.#bytes += reply.length
    this.#isLate = this.#nowMs() - this.#startMs >= this.#limits.replyMsMax
  }

  /**
   * Only a command that reads much is timed. Writes are not: the machine hands out more in each turn, and they would
   * pile up.
   */
  applied(reply: Uint8Array): void {
    if (reply.length >= this.#limits.timedReplyBytesMin) this.answered(reply)
    else this.#bytes += reply.length
  }
}
