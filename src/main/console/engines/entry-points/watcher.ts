/** Decides when one entry point is probed, and when its pools are read. */
import { t, errorText } from '#core/base'
import { isEntryFault, type CanaryResult, type EntryOutcome, type EntryReport } from '#core/observation'
import { ownWritesOf, soleLeaderOf } from '#core/observe'
import type { EntryProbe } from '../connection/entry-probe'
import type { ConnectionConfig } from '../engine'
import { PROBE_LIMITS, probeEntry, readQueues, unknownBecause, type Probed } from './probe'
import { EntryRecord, RELAPSE_MS } from './record'
import type { StoredEntry } from './resource'
import type { View } from './verdict'

/** A tick may come a little early. */
const EVERY_MS = { calm: 4_900, troubled: 900, denied: 60_000, pair: 60_000 } as const
const RESULT_OF_WRITE = { confirmed: 'right', failed: 'right', refused: 'read-only', blocked: 'hangs' } as const

export interface WatchedEntry extends StoredEntry {
  /** Set for one of Quorate's own routes. Unless that serves, another program may have its port. */
  readonly route?: { readonly isServing: boolean }
}

export interface WatcherPorts {
  readonly nowMs: () => number
  readonly viewOf: () => View
  /** True while a timeout says nothing about the other side. */
  readonly isImpaired: () => boolean
  /** Throws if the entry point cannot be probed. The watcher closes the tunnel. */
  readonly open: () => Promise<{ readonly probe: EntryProbe; readonly access: ConnectionConfig }>
  /** Makes a canary write through it, which only this member may take. Null if the canary cannot write now. */
  readonly write: (memberId: string) => Promise<CanaryResult['outcome'] | null>
  readonly onChange: () => void
}

export class EntryWatcher {
  readonly entry: WatchedEntry
  readonly #ports: WatcherPorts
  readonly #record: EntryRecord
  #probing: Promise<void> | null = null
  #isPooled = false
  #leaderId: string | null | undefined
  /** These times are monotonic. */
  #probedAtMs = -Infinity
  #pairedAtMs = -Infinity
  #hurriesUntilMs = -Infinity
  #deniedAtMs = { login: -Infinity, pools: -Infinity, write: -Infinity }

  constructor(entry: WatchedEntry, ports: WatcherPorts, rightAtMs?: number) {
    this.entry = entry
    this.#ports = ports
    this.#record = new EntryRecord(entry, ports.nowMs(), rightAtMs)
  }

  get report(): EntryReport {
    return this.entry.route ? { ...this.#record.report, isRoute: true } : this.#record.report
  }

  /** Probes if that is due. It hurries around any trouble, so that the outage is measured closely. */
  step({ derivation }: View): void {
    const [nowMs, leaderId] = [performance.now(), soleLeaderOf(derivation)]
    const isTroubled = ownWritesOf(derivation) !== 'accepted' || leaderId !== (this.#leaderId ?? leaderId)
    if (isTroubled && this.#leaderId !== undefined) this.#hurry()
    this.#leaderId = leaderId
    const everyMs = nowMs < this.#hurriesUntilMs ? EVERY_MS.troubled : EVERY_MS.calm
    if (nowMs - this.#probedAtMs >= everyMs) void this.probe()
  }

  /** Joins a probe that is under way. */
  async probe(): Promise<void> {
    if (this.#probing === null && !this.#isDenied('login')) {
      this.#probedAtMs = performance.now()
      this.#probing = this.#run().finally(() => (this.#probing = null))
    }
    await this.#probing
  }

  #hurry(): void {
    this.#hurriesUntilMs = performance.now() + RELAPSE_MS
  }

  #isDenied(what: 'login' | 'pools' | 'write'): boolean {
    return performance.now() - this.#deniedAtMs[what] < EVERY_MS.denied
  }

  async #run(): Promise<void> {
    const { nowMs, viewOf, isImpaired, onChange } = this.#ports
    const [atMs, before] = [nowMs(), this.report.result]
    const { outcome: read, waitedMs = 0 } = await this.#read().catch((error: unknown) => ({
      outcome: unknownBecause(errorText(error)),
      waitedMs: 0,
    }))
    const outcome = await this.#withWrite(read)
    const isBlind = viewOf().moment.observations.every(({ reachability }) => reachability !== 'ok')
    const isInDoubt = isEntryFault(outcome.result) && (isBlind || (outcome.result === 'hangs' && isImpaired()))
    if (isEntryFault(outcome.result)) this.#hurry()
    // The pools are read last.
    const sinceMs = waitedMs > 0 ? nowMs() - waitedMs : atMs
    this.#record.add(isInDoubt ? unknownBecause(t`Quorate’s own network may be at fault.`) : outcome, sinceMs)
    if (this.report.result !== before) onChange()
  }

  /** A write that fails for want of a login or a grant says nothing about the applications. */
  async #withWrite(read: EntryOutcome): Promise<EntryOutcome> {
    if (read.result !== 'right' || read.memberId === undefined || this.entry.to !== 'primary') return read
    const canary = this.#isDenied('write') ? 'failed' : await this.#ports.write(read.memberId)
    if (canary === 'failed' && !this.#isDenied('write')) this.#deniedAtMs.write = performance.now()
    return canary === null ? read : { ...read, canary, result: RESULT_OF_WRITE[canary] }
  }

  /**
   * Behind a round robin, the connections for the pools and the canary can make every probe reach the same member. Two
   * probes in a row cannot both.
   */
  async #identify(probe: EntryProbe, access: ConnectionConfig): Promise<Probed> {
    const once = (): Promise<Probed> => probeEntry(probe, this.entry, access, this.#ports.viewOf)
    const [first, nowMs] = [await once(), performance.now()]
    const isDue = nowMs < this.#hurriesUntilMs || nowMs - this.#pairedAtMs >= EVERY_MS.pair
    if (first.outcome.result !== 'right' || this.entry.to === 'any' || !isDue) return first
    this.#pairedAtMs = nowMs
    return once()
  }

  async #read(): Promise<{ readonly outcome: EntryOutcome; readonly waitedMs?: number }> {
    const { probe, access } = await this.#ports.open()
    try {
      const { outcome, isPooled, isLoginRejected } = await this.#identify(probe, access)
      if (isLoginRejected) this.#deniedAtMs.login = performance.now()
      this.#isPooled = isPooled ?? this.#isPooled
      if (!this.#isPooled || (outcome.result !== 'right' && outcome.result !== 'hangs')) return { outcome }
      const queues = this.#isDenied('pools') ? null : await readQueues(probe, this.entry.address, access)
      if (queues === null && !this.#isDenied('pools')) this.#deniedAtMs.pools = performance.now()
      const [longest] = queues ?? []
      if (longest) this.#hurry()
      if (!longest || longest.waitedMs < PROBE_LIMITS.waitMs) return { outcome: { ...outcome, arePoolsRead: !!queues } }
      const { waitedMs, ...queue } = longest
      return { outcome: { result: 'hangs', arePoolsRead: true, queue }, waitedMs }
    } finally {
      access.tunnel?.close()
    }
  }
}
