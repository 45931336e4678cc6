/**
 * The pending messages of one receiver: the difference between the alerts or incidents that notify and those already
 * delivered to it. Sends one message at a time.
 */
import { UPDATE_MS } from '#contract/incident-groups'
import { SEVERITIES, type Receiver, type Severity } from '#contract/receivers'
import { backoff, localize, t, textOf } from '#core/base'
import { notDelivered, type Delivery, type DeliveryFailure } from './delivery'
import { toEntry, type Entry, type Outgoing, type StoredEntry } from './entry'
import { fingerprintOf, severityOf, type Letter } from './message'
import { Remainders } from './remainders'
import { SHARED_LIMITS, type SharedRecord } from './shared-record'

export const OUTBOX_LIMITS = {
  /** The backoff doubles with each consecutive failure. */
  retryFirstMs: 1_000,
  retryMsMax: 60_000,
  /** A repeat that has failed is made again after at most this long. */
  repeatRetryMs: 10_000,
  /** A failing receiver with nothing to retry is probed at growing intervals, and soon after a start or a change. */
  probeFirstMs: 30_000,
  probeMsMax: 5 * 60_000,
  probeSoonMs: 5_000,
  /** At the limit the oldest resolved entry is evicted. If there is none, further ones wait. */
  entriesMax: 1_000,
  /** Per letter. */
  keysMax: 50,
  /** Once its own network is back, a console reaches its clusters again within this time. */
  reconnectMs: 20_000,
} as const

const BLINDNESS = ['console-blind', 'not-observed']

const QUEUE_FULL = notDelivered(
  t`The receiver’s queue is full (${OUTBOX_LIMITS.entriesMax} open alerts), so further alerts are waiting.`,
  t`Raise the receiver’s minimum severity, or divide the clusters among several receivers.`,
)

/** An open alert or incident. */
export interface Subject {
  readonly id: string
  /** `idle`: nothing in it fires that the receiver wants. */
  readonly state: 'firing' | 'silenced' | 'idle'
  readonly severity: Severity
  /** As in an entry. */
  readonly cause?: Entry['cause']
  readonly news?: Entry['news']
  /** Only for an incident that spans clusters. */
  readonly accountIds?: readonly string[]
  /** As in a letter. */
  readonly keys?: string[] | undefined
  readonly letter: () => Letter
}

export interface OutboxPolicy {
  /** Nothing is sent, and only what was delivered is remembered. */
  readonly isDisabled?: boolean
  /** Per message. */
  readonly attemptsMax: number
  /** Whether any higher severity is sent for what was already delivered. Otherwise only `critical` is. */
  readonly sendsEscalation: boolean
  readonly pace?: { readonly count: number; readonly perMs: number } | undefined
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
  /** Whether the cause of a page from before the start may last, although its alert or incident is unknown. */
  readonly mayContinue?: (entry: StoredEntry) => boolean
  readonly send: (outgoing: readonly Outgoing[], stop: AbortSignal) => Promise<Delivery>
  /** Returns a message that pages nobody, to see whether a failure is over. Null if the repeats show that. */
  readonly probe?: (failure: { readonly atMs: number }) => readonly Outgoing[] | null
  /** Called after attempts. `isIdle`: everything is delivered, or the last attempt has failed. */
  readonly onProgress: (isIdle: boolean) => void
}

export class Outbox {
  /** Of attempts, since the console started. */
  readonly counts = { delivered: 0, failed: 0 }
  /** The last attempt reached nobody. */
  isDown: boolean
  private readonly remainders = new Remainders()
  private readonly ports: OutboxPorts
  private readonly entries: Map<string, Entry>
  /** The open pages from before the start whose alert or incident has not turned up, as after a loss of history. */
  private readonly orphans: Set<Entry>
  private readonly stop = new AbortController()
  private retry: NodeJS.Timeout | undefined
  private isSending = false
  private testing: Promise<Delivery> | null = null
  private consecutiveFailures = 0
  private lastRepeat = { atMs: 0, pauseMs: 0 }
  private failure: (Receiver['failure'] & DeliveryFailure) | null
  private deliveredAtMs: number | null = null
  private toldCauses: readonly string[] = []
  private givenUp = 0
  private restarts = 0
  private isFull = false
  private failedAtMs = 0
  /** When a delivery last ended a time in which nobody was reached. */
  private reconnectedAtMs = -Infinity
  /** These times are monotonic. */
  private recentSendsAtMs: number[] = []
  private probing = { count: 0, dueAtMs: performance.now() + OUTBOX_LIMITS.probeSoonMs }

  /** `failure`: the receiver was down when the last console stopped. */
  constructor(stored: readonly StoredEntry[], ports: OutboxPorts, failure: Receiver['failure'] = null) {
    this.failure = failure
    this.isDown = failure !== null
    this.ports = ports
    this.entries = new Map(stored.map((each) => [each.id, toEntry(structuredClone(each))]))
    this.orphans = new Set([...this.entries.values()].filter(({ resolvedAtMs }) => resolvedAtMs === null))
  }

  toStored(): StoredEntry[] {
    // After a restart, some recipients get these twice, rather than others never.
    const owed = new Set(this.remainders.list().map(({ outgoing }) => outgoing.id))
    return [...this.entries.values()]
      .filter((each) => each.heard !== null || !each.isQuiet)
      .map(({ id, letter, heard, resolvedAtMs }) => ({ id, letter, heard: owed.has(id) ? null : heard, resolvedAtMs }))
  }

  /** A notice also reaches the log and other receivers, so it quotes no output of a command. */
  state({ isForNotice = false } = {}): Pick<Receiver, 'failure' | 'deliveredAtMs' | 'waiting' | 'givenUp'> {
    const remainders = this.remainders.list()
    const waiting =
      [...this.entries.values()].filter((each) => this.isDue(each) && this.maySend(each)).length + remainders.length
    // That one message has arrived does not make up for another.
    const other = this.lost()[0]?.lostTo ?? remainders[0]?.failure ?? (this.isFull ? QUEUE_FULL : null)
    const failure = this.failure ?? (other && { ...other, atMs: this.failedAtMs, retryAtMs: null })
    return {
      waiting,
      givenUp: this.givenUp,
      deliveredAtMs: this.deliveredAtMs,
      failure: failure && {
        atMs: failure.atMs,
        ...localize({
          reason: (isForNotice && failure.reasonWithoutOutput) || textOf(failure, 'reason'),
          hint: textOf(failure, 'hint'),
        }),
        retryAtMs: waiting === 0 ? null : failure.retryAtMs,
      },
    }
  }

  /** Updates the outbox from the full list of what is open. */
  sync(open: readonly Subject[]): void {
    const ids = new Set(open.map(({ id }) => id))
    for (const subject of open) this.continuePage(subject)
    for (const entry of this.orphans)
      if (ids.has(entry.id) || this.ports.mergedInto(entry.id)) this.orphans.delete(entry)
    for (const entry of this.entries.values()) {
      if (ids.has(entry.id) || entry.resolvedAtMs !== null || this.orphans.has(entry)) continue
      if (this.ports.mergedInto(entry.id) !== null) continue
      entry.resolvedAtMs = this.ports.nowMs()
      entry.letter.labels['severity'] = this.severityOf(entry)
    }
    const { isDisabled } = this.ports.policy()
    this.isFull = false
    for (const subject of open) {
      const entry = this.entries.get(subject.id) ?? this.adoptOrphan(subject)
      if (entry !== undefined) update(entry, subject, this.ports.nowMs())
      else if (!isDisabled && subject.state === 'firing' && this.makeRoom()) this.add(subject)
    }
    this.advance()
  }

  /** Sends what is due, unless a retry is awaited. Call it each second, and when another server's state changes. */
  advance(): void {
    for (const entry of this.orphans)
      if (this.ports.mayContinue?.(entry) !== true && this.orphans.delete(entry))
        entry.resolvedAtMs = this.ports.nowMs()
    if (!this.isSending) this.ports.shared()?.reconcile(this.entries)
    if (this.ports.policy().isDisabled) return this.dropBacklog()
    if (this.retry !== undefined) return
    void this.drain()
    void this.repeat()
    void this.sendRemainder()
    void this.probe()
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
    this.probing = { count: 0, dueAtMs: performance.now() + OUTBOX_LIMITS.probeSoonMs }
  }

  /** Call it when the settings have changed. The next `advance` then waits for no retry and no interval. */
  restart(): void {
    this.restarts += 1
    clearTimeout(this.retry)
    this.retry = undefined
    this.lastRepeat.pauseMs = this.consecutiveFailures = 0
    this.forgetAttempts()
    // The recipients may have changed.
    for (const { outgoing } of this.remainders.list()) {
      const entry = this.entries.get(outgoing.id)
      if (entry && !this.ports.policy().isDisabled) entry.heard = outgoing.heard
    }
    this.remainders.clear()
    if (this.ports.policy().isDisabled) this.isDown = false
    if (!this.isDown) this.failure = null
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

  /** An incident that spans clusters continues the page that one of its accounts has had. */
  private continuePage({ id, accountIds = [] }: Subject): void {
    const pages = accountIds
      .flatMap((each) => this.entries.get(each) ?? [])
      .filter((each) => each.resolvedAtMs === null)
    const entry = pages.find(({ heard }) => heard !== null) ?? pages[0]
    if (entry !== undefined && !this.entries.has(id)) this.rename(entry, id)
    // The others are covered. Only a receiver that keeps pages open needs an end for each that it has had.
    const keepsPages = this.ports.policy().sendsEscalation
    for (const each of this.isSending ? [] : pages.filter((page) => page.id !== id)) {
      if (each.heard !== null && keepsPages) continue
      if (each.heard !== null) this.ports.shared()?.record(each, this.ports.nowMs())
      this.entries.delete(each.id)
    }
  }

  private rename(entry: Entry, id: string): void {
    this.orphans.delete(entry)
    this.entries.delete(entry.id)
    this.entries.set(id, Object.assign(entry, { id }))
  }

  /** The same cause under a new id continues its page. */
  private adoptOrphan({ id, state, letter }: Subject): Entry | undefined {
    if (this.orphans.size === 0 || state === 'idle') return undefined
    const { fingerprint } = letter()
    const entry = [...this.orphans].find((each) => each.letter.fingerprint === fingerprint)
    if (entry !== undefined) this.rename(entry, id)
    return entry
  }

  private add({ id, letter: write, keys, cause, news }: Subject): void {
    const letter = { ...write(), ...(keys && { keys: keys.slice(0, OUTBOX_LIMITS.keysMax) }) }
    // The end of one incident must not end the page of another with the same cause.
    for (const other of this.entries.values())
      if (other.resolvedAtMs === null && other.letter.fingerprint === letter.fingerprint)
        letter.fingerprint = fingerprintOf(id)
    this.entries.set(id, { ...toEntry({ id, letter, heard: null, resolvedAtMs: null }), cause, news })
  }

  /** Leaves the pages that the receiver has, as it has them. A message that is on its way may yet become one. */
  private dropBacklog(): void {
    if (this.isSending) return
    for (const { id, heard, letter } of this.entries.values())
      if (heard === null) this.entries.delete(id)
      else letter.labels['severity'] = heard
  }

  /** A console that has reached neither its clusters nor this receiver may have been cut off itself. Its polls tell. */
  private severityOf({ letter, heard }: Entry): Severity {
    const wasCutOff = this.isDown || Math.abs(this.ports.nowMs() - this.reconnectedAtMs) < OUTBOX_LIMITS.reconnectMs
    const isInDoubt = wasCutOff && heard !== 'critical' && BLINDNESS.includes(letter.labels['alertname'] ?? '')
    return isInDoubt && severityOf(letter) === 'critical' ? 'warning' : severityOf(letter)
  }

  private needsFiringMessage(entry: Entry): boolean {
    const { isQuiet, heard, resolvedAtMs, cause, hasSent, updateAtMs } = entry
    // No alert waits for its cause, which follows in a message of its own, unless an update is about to tell it.
    const hasNewCause = cause !== undefined && !this.toldCauses.includes(cause) && hasSent === true
    const hasUpdate =
      updateAtMs === undefined ? hasNewCause : Math.abs(updateAtMs - UPDATE_MS - this.ports.nowMs()) >= UPDATE_MS
    if (!isQuiet && resolvedAtMs === null && heard !== null && hasUpdate) return true
    const severity = this.severityOf(entry)
    if (isQuiet || heard === severity) return false
    return heard === null || severity === 'critical' || this.ports.policy().sendsEscalation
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
    // A longer hold can only come from a wrong clock.
    const heldMs = entry.heldUntilMs - this.ports.nowMs()
    const isHeld = heldMs > 0 && heldMs <= SHARED_LIMITS.apartMs + SHARED_LIMITS.skewMs
    return !isHeld && this.ports.shared()?.maySend(entry) !== false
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
   * same fingerprint stay in order. Where messages are paced, critical ones go first.
   */
  private next(): Entry | undefined {
    const { pace } = this.ports.policy()
    this.recentSendsAtMs = this.recentSendsAtMs.filter((atMs) => performance.now() - atMs < (pace?.perMs ?? 0))
    if (this.stop.signal.aborted || (pace && this.recentSendsAtMs.length >= pace.count)) return undefined
    const urgency = ({ resolvedAtMs, letter }: Entry): number =>
      Number(pace !== undefined && resolvedAtMs === null && severityOf(letter) === 'critical')
    const firstByFingerprint = new Map<string, Entry>()
    for (const entry of this.entries.values()) {
      if (this.isDue(entry))
        firstByFingerprint.set(entry.letter.fingerprint, firstByFingerprint.get(entry.letter.fingerprint) ?? entry)
      else if (entry.resolvedAtMs !== null && !(this.isDown && hasLostEnd(entry))) this.entries.delete(entry.id)
    }
    return [...firstByFingerprint.values()]
      .filter((entry) => this.maySend(entry))
      .sort((one, other) => one.attempts - other.attempts || urgency(other) - urgency(one))[0]
  }

  private async send(entry: Entry): Promise<Delivery> {
    const resolvedAtMs = this.needsFiringMessage(entry) ? null : entry.resolvedAtMs
    const severity = this.severityOf(entry)
    const { restarts } = this
    const outgoing = { ...entry, letter: structuredClone(entry.letter), resolvedAtMs }
    outgoing.letter.labels['severity'] = severity
    const failure = await this.attempt([outgoing])
    // A failure under the former settings neither counts nor delays the next attempt.
    if (failure !== null && restarts !== this.restarts) return null
    if (failure !== null && failure.missed === undefined) {
      const { attemptsMax } = this.ports.policy()
      entry.attempts = failure.isRefusal ? attemptsMax : entry.attempts + 1
      if (entry.attempts < attemptsMax) return failure
      if (entry.lostTo === undefined && this.entries.has(entry.id)) this.givenUp += 1
      entry.lostTo = failure
      return failure
    }
    this.remainders.record(outgoing, failure)
    if (entry.lostTo !== undefined) for (const each of this.lost()) each.attempts = 0
    entry.hasSent = true
    entry.told = [...new Set([...(entry.told ?? []), ...(outgoing.news ?? [])])]
    if (!hasNews(entry)) entry.updateAtMs = undefined
    if (outgoing.cause !== undefined)
      this.toldCauses = [...this.toldCauses, outgoing.cause].slice(-OUTBOX_LIMITS.entriesMax)
    Object.assign(entry, { attempts: 0, heard: severity, lostTo: undefined })
    this.ports.shared()?.record(entry, resolvedAtMs === null ? null : this.ports.nowMs())
    // An incident may have reopened while its end was on the way.
    if (resolvedAtMs !== null && entry.resolvedAtMs === null) entry.heard = null
    else if (resolvedAtMs !== null) this.entries.delete(entry.id)
    return null
  }

  /** Returns what is still open, and was refused or given up. */
  private lost(): Entry[] {
    return [...this.entries.values()].filter(
      (each) => each.lostTo && each.resolvedAtMs === null && this.needsFiringMessage(each) && this.maySend(each),
    )
  }

  /** Without it, a receiver that works again would count as failing until the next page. */
  private async probe(): Promise<void> {
    if (this.isSending || performance.now() < this.probing.dueAtMs) return
    const lost = this.lost()
    const entry = lost[this.probing.count % lost.length]
    const message = this.isDown && this.failure && this.ports.probe?.(this.failure)
    if (entry === undefined && !message) return
    this.probing.count += 1
    this.postponeProbe()
    if (entry !== undefined) entry.attempts = 0
    else if (message) await this.sendAside(message)
  }

  private postponeProbe(retryAfterMs = 0): void {
    const waitMs = backoff(OUTBOX_LIMITS.probeFirstMs, this.probing.count, OUTBOX_LIMITS.probeMsMax)
    this.probing.dueAtMs = performance.now() + Math.max(waitMs, retryAfterMs)
  }

  private async sendRemainder(): Promise<void> {
    const outgoing = this.isSending ? undefined : this.remainders.due()
    if (outgoing) await this.sendAside([outgoing], (failure) => this.remainders.record(outgoing, failure))
  }

  /** Sends a message that is not in the queue. */
  private async sendAside(outgoing: readonly Outgoing[], onResult?: (failure: Delivery) => void): Promise<void> {
    this.isSending = true
    const failure = await this.attempt(outgoing)
    this.isSending = false
    onResult?.(failure)
    this.report(true)
  }

  private async repeat(): Promise<void> {
    const { repeatMs, shouldRepeat } = this.ports.policy()
    const [atMs, last] = [this.ports.nowMs(), this.lastRepeat]
    // The clock was set back.
    if (atMs < last.atMs) last.atMs = atMs - last.pauseMs
    if (repeatMs === undefined || this.isSending || atMs - last.atMs < last.pauseMs) return
    const open = [...this.entries.values()].flatMap((entry) =>
      entry.heard !== null && entry.resolvedAtMs === null && this.maySend(entry)
        ? [{ ...entry, letter: { ...entry.letter, labels: { ...entry.letter.labels, severity: entry.heard } } }]
        : [],
    )
    if (shouldRepeat?.(last.atMs) === false) return
    this.lastRepeat = { atMs, pauseMs: repeatMs }
    if (shouldRepeat === undefined && open.length === 0) return
    await this.sendAside(open, (failure) => {
      if (failure !== null && !failure.isRefusal)
        this.lastRepeat.pauseMs = Math.max(failure.retryAfterMs ?? 0, Math.min(repeatMs, OUTBOX_LIMITS.repeatRetryMs))
    })
  }

  private async attempt(outgoing: readonly Outgoing[]): Promise<Delivery> {
    const failure = await this.ports.send(outgoing, this.stop.signal)
    const atMs = this.ports.nowMs()
    this.recentSendsAtMs.push(performance.now())
    this.counts[failure === null ? 'delivered' : 'failed'] += 1
    if (failure === null && this.isDown) {
      this.reconnectedAtMs = atMs
      this.retryLostEnds()
    }
    if (failure === null || outgoing[0]?.to === undefined) this.isDown = failure !== null && !failure.missed
    this.consecutiveFailures = !this.isDown || failure?.isRefusal ? 0 : this.consecutiveFailures + 1
    this.failure = failure && { ...failure, atMs, retryAtMs: this.failure?.retryAtMs ?? null }
    if (failure === null) {
      this.deliveredAtMs = atMs
      this.probing.count = 0
    } else {
      this.failedAtMs = atMs
      this.postponeProbe(failure.retryAfterMs)
    }
    return failure
  }

  /** Those pages would otherwise stay open. An old end must not close a newer page of the same cause. */
  private retryLostEnds(): void {
    const newest = new Map([...this.entries.values()].map((each) => [each.letter.fingerprint, each]))
    for (const entry of [...this.entries.values()].filter(hasLostEnd))
      if (newest.get(entry.letter.fingerprint) === entry) Object.assign(entry, { attempts: 0, isEndRetried: true })
      else this.entries.delete(entry.id)
  }

  private makeRoom(): boolean {
    if (this.entries.size < OUTBOX_LIMITS.entriesMax) return true
    const oldest = [...this.entries.values()].find(({ resolvedAtMs }) => resolvedAtMs !== null)
    if (oldest === undefined) {
      this.isFull = true
      this.failedAtMs = this.ports.nowMs()
      return false
    }
    // An entry without attempts left was counted when its last one failed.
    if (this.isDue(oldest)) this.givenUp += 1
    return this.entries.delete(oldest.id)
  }
}

const hasNews = ({ news = [], told = [] }: Entry): boolean => news.some((each) => !told.includes(each))

const hasLostEnd = ({ resolvedAtMs, heard, lostTo, isEndRetried }: Entry): boolean =>
  resolvedAtMs !== null && heard !== null && lostTo !== undefined && !isEndRetried

/** An entry's severity only rises, and its keys only grow. */
function update(entry: Entry, { state, severity, cause, news, accountIds, keys = [] }: Subject, nowMs: number): void {
  const { letter } = entry
  entry.resolvedAtMs = null
  entry.cause = cause
  entry.news = news
  // An earlier console has told what it knew.
  if (!entry.hasSent && entry.heard !== null) entry.told ??= news ?? []
  entry.updateAtMs = accountIds && hasNews(entry) ? (entry.updateAtMs ?? nowMs + UPDATE_MS) : undefined
  if (state !== 'idle') entry.isQuiet = state === 'silenced'
  if (SEVERITIES.indexOf(severity) > SEVERITIES.indexOf(severityOf(letter))) letter.labels['severity'] = severity
  if (letter.keys) letter.keys = [...new Set([...letter.keys, ...keys])].slice(0, OUTBOX_LIMITS.keysMax)
}
