/** Decides when one entry point is probed, and when its pools are read. */
import { t, errorText } from '#core/base'
import { isEntryFault, type EntryOutcome, type EntryReport } from '#core/observation'
import { ownWritesOf, soleLeaderOf } from '#core/observe'
import { TlsTrust } from '../connection/tls-trust'
import type { EntryProbe } from '../connection/entry-probe'
import type { ConnectionConfig } from '../engine'
import { PROBE_LIMITS, probeEntry, readQueues, unknownBecause } from './probe'
import { EntryRecord, RELAPSE_MS } from './record'
import type { StoredEntry } from './resource'
import type { View } from './verdict'

/** A tick may come a little early. */
const EVERY_MS = { calm: 4_900, troubled: 900, denied: 60_000 } as const

export interface WatcherPorts {
  readonly nowMs: () => number
  readonly viewOf: () => View
  /** True while a timeout says nothing about the other side. */
  readonly isImpaired: () => boolean
  /** Throws if the entry point cannot be probed. The watcher closes the tunnel. */
  readonly open: () => Promise<{ readonly probe: EntryProbe; readonly access: ConnectionConfig }>
  readonly onChange: () => void
}

export class EntryWatcher {
  readonly entry: StoredEntry
  readonly #ports: WatcherPorts
  readonly #record: EntryRecord
  /** A proxy shows the certificate of whichever member it reaches, so the members' own records do not apply. */
  readonly #trust = new TlsTrust()
  #isProbing = false
  #isPooled = false
  #leaderId: string | null | undefined
  /** These times are monotonic. */
  #probedAtMs = -Infinity
  #hurriesUntilMs = -Infinity
  #deniedAtMs = { login: -Infinity, pools: -Infinity }

  constructor(entry: StoredEntry, ports: WatcherPorts, rightAtMs?: number) {
    this.entry = entry
    this.#ports = ports
    this.#record = new EntryRecord(entry, ports.nowMs(), rightAtMs)
  }

  get report(): EntryReport {
    return this.#record.report
  }

  /** Probes if that is due. It hurries around any trouble, so that the outage is measured closely. */
  step({ derivation }: View): void {
    const [nowMs, leaderId] = [performance.now(), soleLeaderOf(derivation)]
    const isTroubled = ownWritesOf(derivation) !== 'accepted' || leaderId !== (this.#leaderId ?? leaderId)
    if (isTroubled && this.#leaderId !== undefined) this.#hurry()
    this.#leaderId = leaderId
    const everyMs = nowMs < this.#hurriesUntilMs ? EVERY_MS.troubled : EVERY_MS.calm
    if (this.#isProbing || nowMs - this.#probedAtMs < everyMs || this.#isDenied('login')) return
    ;[this.#isProbing, this.#probedAtMs] = [true, nowMs]
    void this.#run().finally(() => (this.#isProbing = false))
  }

  #hurry(): void {
    this.#hurriesUntilMs = performance.now() + RELAPSE_MS
  }

  #isDenied(what: 'login' | 'pools'): boolean {
    return performance.now() - this.#deniedAtMs[what] < EVERY_MS.denied
  }

  async #run(): Promise<void> {
    const { nowMs, viewOf, isImpaired, onChange } = this.#ports
    const [atMs, before] = [nowMs(), this.report.result]
    const { outcome, waitedMs = 0 } = await this.#probe().catch((error: unknown) => ({
      outcome: unknownBecause(errorText(error)),
      waitedMs: 0,
    }))
    const isBlind = viewOf().moment.observations.every(({ reachability }) => reachability !== 'ok')
    const isInDoubt = isEntryFault(outcome.result) && (isBlind || (outcome.result === 'hangs' && isImpaired()))
    if (isEntryFault(outcome.result)) this.#hurry()
    this.#record.add(isInDoubt ? unknownBecause(t`Quorate’s own network may be at fault.`) : outcome, atMs - waitedMs)
    if (this.report.result !== before) onChange()
  }

  async #probe(): Promise<{ readonly outcome: EntryOutcome; readonly waitedMs?: number }> {
    const { probe, access: given } = await this.#ports.open()
    const access = { ...given, trust: this.#trust }
    try {
      const { outcome, isPooled, isLoginRejected } = await probeEntry(probe, this.entry, access, this.#ports.viewOf)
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
