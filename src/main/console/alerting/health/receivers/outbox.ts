/**
 * The pending messages of one receiver: the difference between the alerts or incidents that notify and those already
 * delivered to it. Sends one message at a time.
 */
import { SEVERITIES, type Receiver, type Severity } from '../../../../../contract/receivers'
import { backoff } from '../../../../../core/base'
import type { Delivery } from './delivery'
import { toEntry, type Entry, type StoredEntry } from './entry'
import { fingerprintOf, severityOf, type Letter } from './message'
import type { SharedRecord } from './shared-record'

export const OUTBOX_LIMITS = {
  /** The backoff doubles with each consecutive failure. */
  retryFirstMs: 1_000,
  retryMsMax: 60_000,
  /** A repeat that has failed is made again after at most this long. */
  repeatRetryMs: 10_000,
  /** At the limit the oldest resolved entry is evicted. If there is none, further ones wait. */
  entriesMax: 1_000,
  /** Per letter. */
  keysMax: 50,
} as const

/** An open alert or incident. */
export interface Subject {
  readonly id: string
  /** `idle`: nothing in it fires that the receiver wants. */
  readonly state: 'firing' | 'silenced' | 'idle'
  readonly severity: Severity
  /** As in a letter. */
  readonly keys?: string[] | undefined
  readonly letter: () => Letter
}

/** One entry's part of a message. */
export type Outgoing = Pick<Entry, 'id' | 'letter' | 'heard' | 'resolvedAtMs'>

export interface OutboxPolicy {
  /** Nothing is sent, and only what was delivered is remembered. */
  readonly isDisabled?: boolean
  /** Per message. */
  readonly attemptsMax: number
  /** Whether a higher severity is sent for what was already delivered. */
  readonly sendsEscalation: boolean
  /** All that is open is sent again at this interval, in one message. */
  readonly repeatMs?: number
  /** Whether a repeat is due, given the time of the last. Default: if anything is open. */
  readonly shouldRepeat?: (lastAtMs: number) => boolean
}

export interface OutboxPorts {
  readonly nowMs: () => number
  readonly policy: () => OutboxPolicy
  /** Null unless several servers share this receiver. */
  readonly shared: () => SharedRecord | null
  /** Returns the open incident into which this one was merged, if there is one. */
  readonly mergedInto: (id: string) => string | null
  readonly send: (outgoing: readonly Outgoing[], stop: AbortSignal) => Promise<Delivery>
  /** Called after attempts. `isIdle`: everything is delivered, or the last attempt has failed. */
  readonly onProgress: (isIdle: boolean) => void
}

export class Outbox {
  private readonly ports: OutboxPorts
  private readonly entries: Map<string, Entry>
  private readonly stop = new AbortController()
  private retry: NodeJS.Timeout | undefined
  private isSending = false
  private testing: Promise<Delivery> | null = null
  private consecutiveFailures = 0
  private lastRepeat = { atMs: 0, pauseMs: 0 }
  private failure: Receiver['failure'] = null
  private deliveredAtMs: number | null = null
  private givenUp = 0
  private restarts = 0

  constructor(stored: readonly StoredEntry[], ports: OutboxPorts) {
    this.ports = ports
    this.entries = new Map(stored.map((each) => [each.id, toEntry(structuredClone(each))]))
  }

  toStored(): StoredEntry[] {
    return [...this.entries.values()]
      .filter((each) => each.heard !== null || !each.isQuiet)
      .map(({ id, letter, heard, resolvedAtMs }) => ({ id, letter, heard, resolvedAtMs }))
  }

  state(): Pick<Receiver, 'failure' | 'deliveredAtMs' | 'waiting' | 'givenUp'> {
    const waiting = [...this.entries.values()].filter((each) => this.isDue(each) && this.maySend(each)).length
    return {
      waiting,
      givenUp: this.givenUp,
      deliveredAtMs: this.deliveredAtMs,
      failure: this.failure && { ...this.failure, ...(waiting === 0 && { retryAtMs: null }) },
    }
  }

  /** Updates the outbox from the full list of what is open. */
  sync(open: readonly Subject[]): void {
    const ids = new Set(open.map(({ id }) => id))
    /** The incidents for which the entry of one of their parts stands. */
    const covered = new Set<string>()
    for (const entry of this.entries.values()) {
      if (ids.has(entry.id) || entry.resolvedAtMs !== null) continue
      const parentId = this.ports.mergedInto(entry.id)
      if (parentId === null) entry.resolvedAtMs = this.ports.nowMs()
      else if (entry.heard !== null || !entry.isQuiet) covered.add(parentId)
    }
    const { isDisabled } = this.ports.policy()
    for (const subject of open) {
      const entry = this.entries.get(subject.id)
      if (entry !== undefined) update(entry, subject)
      else if (!isDisabled && subject.state === 'firing' && !covered.has(subject.id) && this.makeRoom())
        this.add(subject)
    }
    this.advance()
  }

  /** Sends what is due, unless a retry is awaited. Call it each second, and when another server's state changes. */
  advance(): void {
    if (!this.isSending) this.ports.shared()?.reconcile(this.entries)
    if (this.ports.policy().isDisabled) return this.dropBacklog()
    if (this.retry !== undefined) return
    void this.drain()
    void this.repeat()
  }

  /** Concurrent tests share one attempt. */
  test(outgoing: readonly Outgoing[]): Promise<Delivery> {
    return (this.testing ??= this.attempt(outgoing).then((failure) => {
      this.testing = null
      if (failure === null) this.forgetAttempts()
      this.report(true)
      return failure
    }))
  }

  /** Makes what was refused or given up due again. */
  forgetAttempts(): void {
    for (const entry of this.entries.values()) entry.attempts = 0
  }

  /** Call it when the settings have changed. The next `advance` then waits for no retry and no interval. */
  restart(): void {
    this.restarts += 1
    clearTimeout(this.retry)
    this.retry = undefined
    this.lastRepeat.pauseMs = this.consecutiveFailures = 0
    this.forgetAttempts()
    if (this.ports.policy().isDisabled) this.dropBacklog()
  }

  /** Sends the pending messages now, without waiting for the next retry. */
  async drain(): Promise<void> {
    clearTimeout(this.retry)
    this.retry = undefined
    let entry = this.isSending ? undefined : this.next()
    if (entry === undefined) return
    this.isSending = true
    while (entry !== undefined) {
      const failure = await this.send(entry)
      if (failure !== null && !failure.isRefusal) {
        this.retryLater(failure.retryAfterMs)
        break
      }
      entry = this.next()
      if (entry !== undefined) this.report(false)
    }
    this.isSending = false
    this.report(true)
  }

  close(): void {
    clearTimeout(this.retry)
    this.stop.abort()
  }

  private add({ id, letter: write, keys }: Subject): void {
    const letter = { ...write(), ...(keys && { keys: keys.slice(0, OUTBOX_LIMITS.keysMax) }) }
    // The end of one incident must not end the page of another with the same cause.
    for (const other of this.entries.values())
      if (other.resolvedAtMs === null && other.letter.fingerprint === letter.fingerprint)
        letter.fingerprint = fingerprintOf(id)
    this.entries.set(id, toEntry({ id, letter, heard: null, resolvedAtMs: null }))
  }

  /** Leaves the pages that the receiver has, as it has them. A message that is on its way may yet become one. */
  private dropBacklog(): void {
    if (this.isSending) return
    for (const { id, heard, letter } of this.entries.values())
      if (heard === null) this.entries.delete(id)
      else letter.labels['severity'] = heard
  }

  private needsFiringMessage({ isQuiet, heard, letter }: Entry): boolean {
    return !isQuiet && (heard === null || (heard !== severityOf(letter) && this.ports.policy().sendsEscalation))
  }

  /**
   * A receiver that got the firing message also gets the resolved one, even during a silence. Otherwise its page would
   * stay open.
   */
  private isDue(entry: Entry): boolean {
    return (
      entry.attempts < this.ports.policy().attemptsMax &&
      (this.needsFiringMessage(entry) || (entry.resolvedAtMs !== null && entry.heard !== null))
    )
  }

  private maySend(entry: Entry): boolean {
    if (this.ports.policy().isDisabled) return false
    return entry.heldUntilMs <= this.ports.nowMs() && this.ports.shared()?.maySend(entry) !== false
  }

  private report(isIdle: boolean): void {
    if (!this.stop.signal.aborted) this.ports.onProgress(isIdle)
  }

  private retryLater(retryAfterMs = 0): void {
    if (this.stop.signal.aborted) return
    const { retryFirstMs, retryMsMax } = OUTBOX_LIMITS
    const waitMs = Math.max(retryAfterMs, backoff(retryFirstMs, this.consecutiveFailures - 1, retryMsMax))
    this.failure &&= { ...this.failure, retryAtMs: this.ports.nowMs() + waitMs }
    this.retry = setTimeout(() => void this.drain(), waitMs)
  }

  /**
   * Returns the entry with the fewest attempts, so that a message that always fails blocks no other. Entries with the
   * same fingerprint stay in order.
   */
  private next(): Entry | undefined {
    if (this.stop.signal.aborted) return undefined
    const firstByFingerprint = new Map<string, Entry>()
    for (const entry of this.entries.values()) {
      if (this.isDue(entry))
        firstByFingerprint.set(entry.letter.fingerprint, firstByFingerprint.get(entry.letter.fingerprint) ?? entry)
      else if (entry.resolvedAtMs !== null) this.entries.delete(entry.id)
    }
    return [...firstByFingerprint.values()]
      .filter((entry) => this.maySend(entry))
      .sort((one, other) => one.attempts - other.attempts)[0]
  }

  private async send(entry: Entry): Promise<Delivery> {
    const [resolvedAtMs, severity] = [
      this.needsFiringMessage(entry) ? null : entry.resolvedAtMs,
      severityOf(entry.letter),
    ]
    const { restarts } = this
    const failure = await this.attempt([{ ...entry, letter: structuredClone(entry.letter), resolvedAtMs }])
    // A failure under the former settings neither counts nor delays the next attempt.
    if (failure !== null && restarts !== this.restarts) return null
    if (failure !== null) {
      const { attemptsMax } = this.ports.policy()
      entry.attempts = failure.isRefusal ? attemptsMax : entry.attempts + 1
      if (entry.attempts === attemptsMax && this.entries.has(entry.id)) this.givenUp += 1
      return failure
    }
    Object.assign(entry, { attempts: 0, heard: severity })
    this.ports.shared()?.record(entry, resolvedAtMs === null ? null : this.ports.nowMs())
    // An incident may have reopened while its end was on the way.
    if (resolvedAtMs !== null && entry.resolvedAtMs === null) entry.heard = null
    else if (resolvedAtMs !== null) this.entries.delete(entry.id)
    return null
  }

  private async repeat(): Promise<void> {
    const { repeatMs, shouldRepeat } = this.ports.policy()
    const [atMs, last] = [this.ports.nowMs(), this.lastRepeat]
    if (repeatMs === undefined || this.isSending || Math.abs(atMs - last.atMs) < last.pauseMs) return
    const open = [...this.entries.values()].flatMap((entry) =>
      entry.heard !== null && entry.resolvedAtMs === null && this.maySend(entry)
        ? [{ ...entry, letter: { ...entry.letter, labels: { ...entry.letter.labels, severity: entry.heard } } }]
        : [],
    )
    if (shouldRepeat?.(last.atMs) === false) return
    this.lastRepeat = { atMs, pauseMs: repeatMs }
    if (shouldRepeat === undefined && open.length === 0) return
    this.isSending = true
    const failure = await this.attempt(open)
    this.isSending = false
    if (failure !== null && !failure.isRefusal)
      this.lastRepeat.pauseMs = Math.max(failure.retryAfterMs ?? 0, Math.min(repeatMs, OUTBOX_LIMITS.repeatRetryMs))
    this.report(true)
  }

  private async attempt(outgoing: readonly Outgoing[]): Promise<Delivery> {
    const failure = await this.ports.send(outgoing, this.stop.signal)
    const atMs = this.ports.nowMs()
    this.consecutiveFailures = failure === null || failure.isRefusal ? 0 : this.consecutiveFailures + 1
    this.failure = failure && {
      atMs,
      reason: failure.reason,
      hint: failure.hint,
      retryAtMs: this.failure?.retryAtMs ?? null,
    }
    if (failure === null) this.deliveredAtMs = atMs
    return failure
  }

  private makeRoom(): boolean {
    if (this.entries.size < OUTBOX_LIMITS.entriesMax) return true
    const oldest = [...this.entries.values()].find(({ resolvedAtMs }) => resolvedAtMs !== null)
    if (oldest === undefined) return false
    // An entry without attempts left was counted when its last one failed.
    if (this.isDue(oldest)) this.givenUp += 1
    return this.entries.delete(oldest.id)
  }
}

/** An entry's severity only rises, and its keys only grow. */
function update(entry: Entry, { state, severity, keys = [] }: Subject): void {
  const { letter } = entry
  entry.resolvedAtMs = null
  if (state !== 'idle') entry.isQuiet = state === 'silenced'
  if (SEVERITIES.indexOf(severity) > SEVERITIES.indexOf(severityOf(letter))) letter.labels['severity'] = severity
  if (letter.keys) letter.keys = [...new Set([...letter.keys, ...keys])].slice(0, OUTBOX_LIMITS.keysMax)
}
