/**
 * The pending messages of one receiver: the difference between the alerts that notify and those already delivered to
 * it. Sends one message at a time.
 */
import * as v from 'valibot'
import { isFiringUnsilenced, type AlertState } from '../../../../contract/health'
import type { Receiver } from '../../../../contract/receivers'
import type { Delivery } from './deliver'
import { dateMs, alertPayloadSchema, toWebhookMessage, testAlertPayload, type AlertPayload } from './message'

export const OUTBOX_LIMITS = {
  /** The backoff doubles with each consecutive failure. */
  retryFirstMs: 1_000,
  retryMsMax: 60_000,
  /** Per message; takes about an hour. */
  attemptsMax: 60,
  /** At the limit the oldest resolved alert is evicted. If there is none, further alerts wait. */
  alertsMax: 1_000,
} as const

/**
 * `letter` is the alert payload. `heard` is the severity last delivered to the receiver; null if the alert was never
 * delivered.
 */
export const entrySchema = v.object({
  id: v.string(),
  letter: alertPayloadSchema,
  heard: v.nullable(v.string()),
  resolvedAtMs: v.nullable(dateMs),
})
type StoredEntry = v.InferOutput<typeof entrySchema>
type Entry = StoredEntry & { attempts: number; isQuiet: boolean }

export interface OutboxPorts {
  readonly nowMs: () => number
  readonly payloadOf: (alert: AlertState) => AlertPayload
  readonly send: (message: string, stop: AbortSignal) => Promise<Delivery>
  /** Called when everything is delivered, or an attempt has failed. */
  readonly onIdle: () => void
}

const severityOf = ({ letter }: Entry): string => letter.labels['severity'] ?? ''
const needsFiringMessage = (entry: Entry): boolean => !entry.isQuiet && entry.heard !== severityOf(entry)
/**
 * A receiver that got the firing message also gets the resolved one, even during a silence. Otherwise its page would
 * stay open.
 */
const isDue = (entry: Entry): boolean =>
  entry.attempts < OUTBOX_LIMITS.attemptsMax &&
  (needsFiringMessage(entry) || (entry.resolvedAtMs !== null && entry.heard !== null))

export class Outbox {
  private readonly ports: OutboxPorts
  private readonly entries: Map<string, Entry>
  private readonly stop = new AbortController()
  private retry: NodeJS.Timeout | undefined
  private isSending = false
  private testing: Promise<Delivery> | null = null
  private consecutiveFailures = 0
  private failure: Receiver['failure'] = null
  private deliveredAtMs: number | null = null
  private givenUp = 0

  constructor(stored: readonly StoredEntry[], ports: OutboxPorts) {
    this.ports = ports
    this.entries = new Map(stored.map((each) => [each.id, { ...each, attempts: 0, isQuiet: false }]))
  }

  toStored(): StoredEntry[] {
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

  /** Updates the outbox from the full list of open alerts. */
  sync(open: readonly AlertState[]): void {
    const ids = new Set(open.map(({ id }) => id))
    for (const entry of this.entries.values()) if (!ids.has(entry.id)) entry.resolvedAtMs ??= this.ports.nowMs()
    for (const alert of open) {
      const entry = this.entries.get(alert.id)
      if (entry !== undefined) {
        entry.isQuiet = !isFiringUnsilenced(alert)
        if (alert.severity === 'critical') entry.letter.labels['severity'] = alert.severity
      } else if (isFiringUnsilenced(alert) && this.makeRoom()) {
        this.entries.set(alert.id, {
          id: alert.id,
          letter: this.ports.payloadOf(alert),
          heard: null,
          resolvedAtMs: null,
          attempts: 0,
          isQuiet: false,
        })
      }
    }
    if (this.retry === undefined) void this.drain()
  }

  /** Concurrent tests share one attempt. */
  test(): Promise<Delivery> {
    return (this.testing ??= this.attempt(toWebhookMessage(testAlertPayload(this.ports.nowMs()), null)).then(
      (delivery) => {
        this.testing = null
        if (delivery.ok) for (const entry of this.entries.values()) entry.attempts = 0
        this.reportIdle()
        return delivery
      },
    ))
  }

  /** Sends the pending messages now, without waiting for the next retry. */
  async drain(): Promise<void> {
    clearTimeout(this.retry)
    this.retry = undefined
    let entry = this.isSending ? undefined : this.next()
    if (entry === undefined) return
    this.isSending = true
    while (entry !== undefined && (await this.send(entry))) entry = this.next()
    this.isSending = false
    if (entry !== undefined) this.retryLater()
    this.reportIdle()
  }

  close(): void {
    clearTimeout(this.retry)
    this.stop.abort()
  }

  private reportIdle(): void {
    if (!this.stop.signal.aborted) this.ports.onIdle()
  }

  private retryLater(): void {
    if (this.stop.signal.aborted) return
    const waitMs = Math.min(OUTBOX_LIMITS.retryMsMax, OUTBOX_LIMITS.retryFirstMs * 2 ** (this.consecutiveFailures - 1))
    this.failure &&= { ...this.failure, retryAtMs: this.ports.nowMs() + waitMs }
    this.retry = setTimeout(() => void this.drain(), waitMs)
  }

  /**
   * Returns the entry with the fewest attempts, so that a message that is always rejected blocks no other. Alerts with
   * the same fingerprint stay in order.
   */
  private next(): Entry | undefined {
    if (this.stop.signal.aborted) return undefined
    const firstByFingerprint = new Map<string, Entry>()
    for (const entry of this.entries.values()) {
      if (isDue(entry))
        firstByFingerprint.set(entry.letter.fingerprint, firstByFingerprint.get(entry.letter.fingerprint) ?? entry)
      else if (entry.resolvedAtMs !== null) this.entries.delete(entry.id)
    }
    return [...firstByFingerprint.values()].sort((one, other) => one.attempts - other.attempts)[0]
  }

  private async send(entry: Entry): Promise<boolean> {
    const [resolvedAtMs, severity] = [needsFiringMessage(entry) ? null : entry.resolvedAtMs, severityOf(entry)]
    const { ok } = await this.attempt(toWebhookMessage(entry.letter, resolvedAtMs))
    entry.attempts = ok ? 0 : entry.attempts + 1
    if (entry.attempts === OUTBOX_LIMITS.attemptsMax && this.entries.has(entry.id)) this.givenUp += 1
    if (ok) entry.heard = severity
    if (ok && resolvedAtMs !== null) this.entries.delete(entry.id)
    return ok
  }

  private async attempt(message: string): Promise<Delivery> {
    const delivery = await this.ports.send(message, this.stop.signal)
    const atMs = this.ports.nowMs()
    this.consecutiveFailures = delivery.ok ? 0 : this.consecutiveFailures + 1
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
    // An entry without attempts left was counted when its last one failed.
    if (isDue(oldest)) this.givenUp += 1
    return this.entries.delete(oldest.id)
  }
}
