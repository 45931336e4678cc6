/**
 * What one receiver has yet to hear: the difference between the alerts that ring and those that it knows. Sends one
 * message at a time.
 */
import * as v from 'valibot'
import { isRinging, type AlertState } from '../../../../contract/health'
import type { Receiver } from '../../../../contract/receivers'
import type { Delivery } from './deliver'
import { dateMs, letterSchema, messageOf, testLetter, type Letter } from './message'

export const OUTBOX_LIMITS = {
  /** The wait doubles with each failure in a row. */
  retryFirstMs: 1_000,
  retryMsMax: 60_000,
  /** Of each message: about an hour. */
  attemptsMax: 60,
  /** The oldest resolved alert gives way; without one, further alerts wait. */
  alertsMax: 1_000,
} as const

/** `heard`: the severity that the receiver knows; null if it does not know the alert. */
export const entrySchema = v.object({
  id: v.string(),
  letter: letterSchema,
  heard: v.nullable(v.string()),
  resolvedAtMs: v.nullable(dateMs),
})
type KeptEntry = v.InferOutput<typeof entrySchema>
type Entry = KeptEntry & { attempts: number; isQuiet: boolean }

export interface OutboxPorts {
  readonly nowMs: () => number
  readonly letterOf: (alert: AlertState) => Letter
  readonly send: (message: string, stop: AbortSignal) => Promise<Delivery>
  /** All is delivered, or an attempt has failed. */
  readonly onRest: () => void
}

const severityOf = ({ letter }: Entry): string => letter.labels['severity'] ?? ''
const isNews = (entry: Entry): boolean => !entry.isQuiet && entry.heard !== severityOf(entry)
/** Who has heard an alert begin hears it end, also in a silence: a pager would stay open otherwise. */
const isDue = (entry: Entry): boolean =>
  entry.attempts < OUTBOX_LIMITS.attemptsMax && (isNews(entry) || (entry.resolvedAtMs !== null && entry.heard !== null))

export class Outbox {
  private readonly ports: OutboxPorts
  private readonly entries: Map<string, Entry>
  private readonly stop = new AbortController()
  private retry: NodeJS.Timeout | undefined
  private isSending = false
  private testing: Promise<Delivery> | null = null
  private failuresInRow = 0
  private failure: Receiver['failure'] = null
  private deliveredAtMs: number | null = null
  private givenUp = 0

  constructor(kept: readonly KeptEntry[], ports: OutboxPorts) {
    this.ports = ports
    this.entries = new Map(kept.map((each) => [each.id, { ...each, attempts: 0, isQuiet: false }]))
  }

  kept(): KeptEntry[] {
    return [...this.entries.values()]
      .filter((each) => each.heard !== null || !each.isQuiet)
      .map(({ id, letter, heard, resolvedAtMs }) => ({ id, letter, heard, resolvedAtMs }))
  }

  state(): Pick<Receiver, 'failure' | 'deliveredAtMs' | 'waiting' | 'givenUp'> {
    const waiting = [...this.entries.values()].filter(isDue).length
    return {
      waiting,
      givenUp: this.givenUp,
      deliveredAtMs: this.deliveredAtMs,
      failure: this.failure && { ...this.failure, ...(waiting === 0 && { retryAtMs: null }) },
    }
  }

  /** Takes all alerts that are open now. */
  follow(open: readonly AlertState[]): void {
    const ids = new Set(open.map(({ id }) => id))
    for (const entry of this.entries.values()) if (!ids.has(entry.id)) entry.resolvedAtMs ??= this.ports.nowMs()
    for (const alert of open) {
      const entry = this.entries.get(alert.id)
      if (entry !== undefined) {
        entry.isQuiet = !isRinging(alert)
        if (alert.severity === 'critical') entry.letter.labels['severity'] = alert.severity
      } else if (isRinging(alert) && this.makeRoom()) {
        this.entries.set(alert.id, {
          id: alert.id,
          letter: this.ports.letterOf(alert),
          heard: null,
          resolvedAtMs: null,
          attempts: 0,
          isQuiet: false,
        })
      }
    }
    if (this.retry === undefined) void this.drain()
  }

  /** Tests that overlap share one attempt. */
  test(): Promise<Delivery> {
    return (this.testing ??= this.attempt(messageOf(testLetter(this.ports.nowMs()), null)).then((delivery) => {
      this.testing = null
      if (delivery.ok) for (const entry of this.entries.values()) entry.attempts = 0
      this.rest()
      return delivery
    }))
  }

  /** Sends what waits, without waiting for the next retry. */
  async drain(): Promise<void> {
    clearTimeout(this.retry)
    this.retry = undefined
    let entry = this.isSending ? undefined : this.next()
    if (entry === undefined) return
    this.isSending = true
    while (entry !== undefined && (await this.send(entry))) entry = this.next()
    this.isSending = false
    if (entry !== undefined) this.retryLater()
    this.rest()
  }

  close(): void {
    clearTimeout(this.retry)
    this.stop.abort()
  }

  private rest(): void {
    if (!this.stop.signal.aborted) this.ports.onRest()
  }

  private retryLater(): void {
    if (this.stop.signal.aborted) return
    const waitMs = Math.min(OUTBOX_LIMITS.retryMsMax, OUTBOX_LIMITS.retryFirstMs * 2 ** (this.failuresInRow - 1))
    this.failure &&= { ...this.failure, retryAtMs: this.ports.nowMs() + waitMs }
    this.retry = setTimeout(() => void this.drain(), waitMs)
  }

  /**
   * The least tried, so that a message that is always refused holds up no other. Alerts of one condition stay in order.
   */
  private next(): Entry | undefined {
    if (this.stop.signal.aborted) return undefined
    const firsts = new Map<string, Entry>()
    for (const entry of this.entries.values()) {
      if (isDue(entry)) firsts.set(entry.letter.fingerprint, firsts.get(entry.letter.fingerprint) ?? entry)
      else if (entry.resolvedAtMs !== null) this.entries.delete(entry.id)
    }
    return [...firsts.values()].sort((one, other) => one.attempts - other.attempts)[0]
  }

  private async send(entry: Entry): Promise<boolean> {
    const [resolvedAtMs, severity] = [isNews(entry) ? null : entry.resolvedAtMs, severityOf(entry)]
    const { ok } = await this.attempt(messageOf(entry.letter, resolvedAtMs))
    entry.attempts = ok ? 0 : entry.attempts + 1
    if (entry.attempts === OUTBOX_LIMITS.attemptsMax) this.givenUp += 1
    if (ok) entry.heard = severity
    if (ok && resolvedAtMs !== null) this.entries.delete(entry.id)
    return ok
  }

  private async attempt(message: string): Promise<Delivery> {
    const delivery = await this.ports.send(message, this.stop.signal)
    const atMs = this.ports.nowMs()
    this.failuresInRow = delivery.ok ? 0 : this.failuresInRow + 1
    this.failure = delivery.ok
      ? null
      : { atMs, reason: delivery.error.message, retryAtMs: this.failure?.retryAtMs ?? null }
    if (delivery.ok) this.deliveredAtMs = atMs
    return delivery
  }

  private makeRoom(): boolean {
    if (this.entries.size < OUTBOX_LIMITS.alertsMax) return true
    const oldest = [...this.entries.values()].find(({ resolvedAtMs }) => resolvedAtMs !== null)
    if (oldest === undefined) return false
    this.givenUp += 1
    return this.entries.delete(oldest.id)
  }
}
