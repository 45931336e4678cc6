/** This server's connection to etcd, its lease, and its bid for the election key. */
import * as v from 'valibot'
import type { HaRole, HaServer } from '#contract/ha'
import { errorText, mapText, type Text } from '#core/base'
import { sleep } from '../time/wait'
import { withTimeoutOr } from '../time/with-timeout'
import type { Comparison, Store } from './ports'
import type { Replica } from './replica'
import { decode, encode } from './values'

export const ELECTION_TIMING = {
  leaseSeconds: 6,
  /** The holder stops acting this long before its lease can expire. It covers clock drift and commands in transit. */
  marginMs: 1_500,
  renewEveryMs: 1_000,
  retryAfterMs: 250,
  /** Longer than etcd takes to elect a leader of its own. */
  isolatedAfterMs: 5_000,
  resignTimeoutMs: 1_000,
} as const

const ELECTION_KEY = 'election'
const SERVERS = 'servers/'
const PEERS_MAX = 32
const REASON_CHARACTERS_MAX = 300

const line = v.pipe(v.string(), v.maxLength(1_024), v.regex(/^\P{Cc}*$/u))
const serverSchema = v.object({ name: line, url: v.nullable(v.pipe(line, v.regex(/^https?:\/\//))), version: line })

/** When a successful renewal was sent, by both clocks: the monotonic one stops while a machine sleeps. */
interface Renewal {
  readonly monotonicMs: number
  readonly wallMs: number
  readonly validForMs: number
}

export interface ElectionPorts {
  readonly endpoints: readonly string[]
  readonly open: (endpoint: string) => Promise<Store>
  readonly replica: Replica
  readonly self: () => Omit<HaServer, 'isActive'>
  /** Called whenever the role or the peers may have changed. */
  readonly onChange: () => void
}

export class Election {
  readonly #ports: ElectionPorts
  readonly #closed = new AbortController()
  /** Ends the pause between two renewals. */
  #pause = new AbortController()
  #store: Store | null = null
  #lease: string | null = null
  #renewal: Renewal | null = null
  #lapse: NodeJS.Timeout | undefined
  /** The attempts that have failed in a row. */
  #failures: { readonly count: number; readonly sinceMs: number } | null = null
  #whyIsolated: Text | null = null

  constructor(ports: ElectionPorts) {
    this.#ports = ports
    const unsubscribe = ports.replica.changes.subscribe((keys) => {
      if (keys.includes(ELECTION_KEY) && this.#holder === null) this.#pause.abort()
    })
    this.#closed.signal.addEventListener('abort', unsubscribe)
    void this.#run()
  }

  /** Reads the clocks, so it is right even before the timers of a process that was frozen have fired. */
  get role(): HaRole {
    if (this.#whyIsolated !== null) return 'isolated'
    if (this.#holder === null || !this.#isLeaseValid) return 'electing'
    return this.#holder === this.#lease ? 'active' : 'standby'
  }

  get whyIsolated(): Text | null {
    return this.#whyIsolated
  }

  /** Holds only as long as this server's present term. Null unless it is active. */
  get fence(): (Comparison & { readonly revision: number }) | null {
    const revision = this.#ports.replica.get(ELECTION_KEY)?.revision
    return this.role === 'active' && revision !== undefined ? { key: ELECTION_KEY, revision } : null
  }

  get peers(): HaServer[] | null {
    if (this.#whyIsolated !== null || !this.#isLeaseValid) return null
    const servers = this.#ports.replica.under(SERVERS).flatMap(({ value, lease }) => {
      const parsed = v.safeParse(serverSchema, decode(value))
      return parsed.success && lease !== null && lease !== this.#lease
        ? [{ ...parsed.output, isActive: lease === this.#holder }]
        : []
    })
    return servers.slice(0, PEERS_MAX).sort((one, other) => one.name.localeCompare(other.name))
  }

  /** Publishes a change of `self` without waiting for the next renewal. */
  announce(): void {
    this.#pause.abort()
  }

  /** Revokes the lease, so that a successor need not wait for it to expire. */
  async close(): Promise<void> {
    const [store, lease] = [this.#store, this.#lease]
    this.#closed.abort()
    this.#pause.abort()
    clearTimeout(this.#lapse)
    this.#ports.replica.detach()
    ;[this.#renewal, this.#whyIsolated] = [null, null]
    const revoked = lease === null ? undefined : store?.revoke(lease).catch(() => undefined)
    await withTimeoutOr(Promise.resolve(revoked), ELECTION_TIMING.resignTimeoutMs, undefined)
    store?.close()
  }

  /** The lease of the election key. A key without one would never expire, so it counts as vacant. */
  get #holder(): string | null {
    return this.#ports.replica.get(ELECTION_KEY)?.lease ?? null
  }

  get #isLeaseValid(): boolean {
    if (this.#renewal === null) return false
    const { monotonicMs, wallMs, validForMs } = this.#renewal
    return Math.max(performance.now() - monotonicMs, Date.now() - wallMs) < validForMs
  }

  async #run(): Promise<void> {
    const [{ endpoints, open, replica }, { signal }] = [this.#ports, this.#closed]
    for (let attempt = 0; !signal.aborted; attempt++) {
      let store: Store | undefined
      try {
        store = await open(endpoints[attempt % endpoints.length] ?? '')
        if (signal.aborted) return store.close()
        await this.#participate((this.#store = store))
      } catch (error) {
        if (!signal.aborted) this.#onFailure(error)
      }
      // `close` still needs the connection.
      if (signal.aborted) return
      replica.detach()
      store?.close()
      this.#store = null
      const pauseMs = this.#whyIsolated === null ? ELECTION_TIMING.retryAfterMs : ELECTION_TIMING.renewEveryMs
      await sleep(pauseMs, signal)
    }
  }

  /** Throws when the connection fails, or the election is closed. */
  async #participate(store: Store): Promise<never> {
    const { replica, onChange } = this.#ports
    const failed = new AbortController()
    // Until the replica is read again, it may show a term that has ended.
    const renewal = await this.#renew(store)
    await replica.attach(store, (error) => {
      failed.abort(error)
      this.#pause.abort()
    })
    this.#accept(renewal)
    for (;;) {
      this.#pause = new AbortController()
      failed.signal.throwIfAborted()
      await this.#campaign()
      ;[this.#failures, this.#whyIsolated] = [null, null]
      onChange()
      await sleep(ELECTION_TIMING.renewEveryMs, this.#pause.signal)
      failed.signal.throwIfAborted()
      this.#closed.signal.throwIfAborted()
      this.#accept(await this.#renew(store))
    }
  }

  /** Renews the lease, or gets a new one if it has expired. */
  async #renew(store: Store): Promise<Renewal> {
    const sent = { monotonicMs: performance.now(), wallMs: Date.now() }
    const { leaseSeconds, marginMs } = ELECTION_TIMING
    const ttlSeconds = this.#lease === null ? 0 : await store.keepAlive(this.#lease)
    if (ttlSeconds === 0) {
      this.#renewal = null
      this.#ports.onChange()
      this.#lease = await store.grant(leaseSeconds)
    }
    this.#closed.signal.throwIfAborted()
    return { ...sent, validForMs: Math.min(ttlSeconds || leaseSeconds, leaseSeconds) * 1_000 - marginMs }
  }

  #accept(renewal: Renewal): void {
    this.#closed.signal.throwIfAborted()
    // Listeners learn of a lapse even if its timer has not fired yet.
    this.#ports.onChange()
    this.#renewal = renewal
    clearTimeout(this.#lapse)
    this.#lapse = setTimeout(this.#ports.onChange, renewal.monotonicMs + renewal.validForMs + 5 - performance.now())
  }

  /** Registers this server, and takes the election key if it is vacant. */
  async #campaign(): Promise<void> {
    const { replica, self } = this.#ports
    const [lease, value] = [this.#lease, encode(self())]
    if (lease === null || value === undefined) return
    const key = SERVERS + lease
    // A server that cannot write finds that out on each new connection.
    if (this.#failures !== null || !replica.get(key)?.value?.equals(value))
      await replica.transact({ when: [], writes: [{ key, value, lease }] })
    if (this.#holder !== null) return
    await replica.transact({
      when: [{ key: ELECTION_KEY, revision: replica.get(ELECTION_KEY)?.revision ?? 0 }],
      writes: [{ key: ELECTION_KEY, value, lease }],
    })
  }

  /** Attempts count as well as time, because a process that was frozen has failed only once. */
  #onFailure(error: unknown): void {
    const { count = 0, sinceMs = performance.now() } = this.#failures ?? {}
    this.#failures = { count: count + 1, sinceMs }
    if (count > this.#ports.endpoints.length && performance.now() - sinceMs >= ELECTION_TIMING.isolatedAfterMs)
      this.#whyIsolated ??= mapText(errorText(error), (wording) =>
        `etcd: ${wording}`
          .replace(/[\p{C}\s]+/gu, ' ')
          .trim()
          .slice(0, REASON_CHARACTERS_MAX),
      )
    this.#ports.onChange()
  }
}
