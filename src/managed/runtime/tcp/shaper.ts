/**
 * Injects link faults into outgoing frames: cuts, loss, latency, jitter, duplication and rate limits. As in TCP, order
 * is preserved, so a delayed frame holds up the next.
 */
import type { OutgoingRule } from './types'

interface DelayedFrame {
  readonly dueMs: number
  readonly bytes: number
  readonly release: () => void
}

export interface ShaperOptions {
  readonly nowMs: () => number
  readonly random: () => number
  readonly heldBytesMax: number
}

export class Shaper {
  private readonly options: ShaperOptions
  private rule: OutgoingRule | null = null
  private held: DelayedFrame[] = []
  private heldBytes = 0
  /** When the rate-limited link will have sent its backlog. */
  private freeAtMs = 0
  private timer: NodeJS.Timeout | null = null

  constructor(options: ShaperOptions) {
    this.options = options
  }

  /** Frames in flight keep their delay, unless the link is cut, which loses them. */
  setRule(rule: OutgoingRule | null): void {
    this.rule = rule
    this.freeAtMs = 0
    if (rule?.cut) this.clear()
  }

  /** Null if the link is not limited. */
  get bytesPerSecondMax(): number | null {
    return this.rule?.bytesPerSecondMax ?? null
  }

  /** How long a rate-limited link needs for its backlog. */
  get backlogMs(): number {
    return this.freeAtMs === 0 ? 0 : Math.max(0, this.freeAtMs - this.options.nowMs())
  }

  /** Calls `release` now, later, twice or never. Returns false if the frame is lost. */
  pass(bytes: number, release: () => void): boolean {
    const { rule } = this
    if (rule === null && this.held.length === 0) {
      release()
      return true
    }
    const now = this.options.nowMs()
    let dueMs = now
    if (rule !== null) {
      if (rule.cut || (rule.loss > 0 && this.options.random() < rule.loss)) return false
      if (this.heldBytes + bytes > this.options.heldBytesMax) return false
      if (rule.bytesPerSecondMax !== null) {
        this.freeAtMs = Math.max(this.freeAtMs, now) + (bytes * 1000) / rule.bytesPerSecondMax
        dueMs = this.freeAtMs
      }
      dueMs += rule.latencyMs + (rule.jitterMs > 0 ? this.options.random() * rule.jitterMs : 0)
    }
    const held = { dueMs: Math.max(dueMs, this.held.at(-1)?.dueMs ?? 0), bytes, release }
    const duplication = rule?.duplication ?? 0
    const copies = duplication > 0 && this.options.random() < duplication ? [held, held] : [held]
    this.held.push(...copies)
    this.heldBytes += bytes * copies.length
    this.arm()
    return true
  }

  clear(): void {
    if (this.timer) clearTimeout(this.timer)
    this.timer = null
    this.held = []
    this.heldBytes = 0
  }

  private arm(): void {
    const first = this.held[0]
    if (this.timer !== null || first === undefined) return
    this.timer = setTimeout(
      () => {
        this.releaseDue()
      },
      Math.max(0, first.dueMs - this.options.nowMs()),
    )
  }

  private releaseDue(): void {
    this.timer = null
    const now = this.options.nowMs()
    let count = 0
    for (const each of this.held) {
      if (each.dueMs > now) break
      count += 1
      this.heldBytes -= each.bytes
      each.release()
    }
    this.held.splice(0, count)
    this.arm()
  }
}
