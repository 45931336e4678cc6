/**
 * High availability: servers with the same configuration elect through etcd which one notifies and runs operations,
 * and share their state there. Without the section `ha`, this server acts alone.
 */
import { hostname } from 'node:os'
import { isDeepStrictEqual } from 'node:util'
import type { ClusterInfo } from '#contract/clusters'
import type { HaRole, HaStatus, OpenSharedList } from '#contract/ha'
import { localize, textOf, type Text } from '#core/base'
import { createTopic } from '#wire/topic'
import { waitUntil } from '../time/wait'
import { withTimeoutOr } from '../time/with-timeout'
import { Election } from './election'
import { SharedLists, type ListsPorts } from './lists'
import type { OpenStore, StoreSettings } from './ports'
import { Replica } from './replica'
import { decode, encode } from './values'

export { haStateSchema } from './lists'
export type { StoreSettings as HaSettings } from './ports'

const NOTICE = 'notice.ha-isolated'
const JOIN_TIMEOUT_MS = 2_000
const FLUSH_TIMEOUT_MS = 500
const WRITE_RETRY = { timeoutMs: 5_000, intervalMs: 50 }

export interface HaPorts extends Omit<ListsPorts, 'replica' | 'clusters' | 'serverName' | 'onConflict'> {
  readonly registry: { list(): readonly ClusterInfo[]; get(id: string): ClusterInfo | null }
  readonly dataDirectory: string
  readonly version: string
  readonly notices: {
    raise(id: string, severity: 'warning', key: string, parameters: Record<string, Text>, dismissible: boolean): void
    withdraw(id: string): void
  }
  readonly openStore: OpenStore
}

export class Ha {
  readonly openList: OpenSharedList
  readonly #ports: HaPorts
  readonly #name: string
  readonly #replica = new Replica()
  readonly #lists: SharedLists
  readonly #changes = createTopic<void>()
  #url: string | null = null
  #settings: StoreSettings | null = null
  #election: Election | null = null
  #published: { readonly status: HaStatus | null; readonly term: number | null } = { status: null, term: null }

  constructor(ports: HaPorts) {
    this.#ports = ports
    this.#name = `${hostname()}:${ports.dataDirectory}`
    this.#lists = new SharedLists({
      ...ports,
      replica: this.#replica,
      clusters: this,
      serverName: this.#name,
      onConflict: (list, entry) => {
        ports.log.warn(`Another server changed ${JSON.stringify(entry)} in ${list} first, so its change stands.`)
        ports.notices.raise(`ha-conflict-${list}-${entry}`, 'warning', 'notice.ha-conflict', { list, entry }, true)
      },
    })
    this.openList = this.#lists.open
    this.#replica.changes.subscribe((keys) => {
      // After all other listeners of the replica, so that a new active server has what its predecessor recorded.
      if (keys.some((key) => /^(election|servers\/)/.test(key))) queueMicrotask(() => this.#publish())
    })
  }

  /** Joins, leaves or changes the election, in the background. Call it after the clusters are declared. */
  async declare(settings: StoreSettings | null): Promise<void> {
    // The clusters may have changed.
    this.#lists.shareRenames()
    if (isDeepStrictEqual(settings, this.#settings)) return this.#changes.publish()
    this.#settings = settings
    const left = this.#election?.close()
    if (left !== undefined) await left
    if (settings !== this.#settings) return
    const { openStore, version } = this.#ports
    this.#election =
      settings &&
      new Election({
        endpoints: settings.endpoints,
        open: (endpoint) =>
          settings.unavailable === undefined
            ? openStore(endpoint, settings)
            : Promise.reject(new Error(settings.unavailable)),
        replica: this.#replica,
        self: () => ({ name: this.#name, url: this.#url, version }),
        onChange: () => this.#publish(),
      })
    this.#publish()
  }

  /** Waits briefly for etcd, so that a server that starts does not accept a token that was revoked meanwhile. */
  async joined(): Promise<void> {
    await waitUntil(() => this.role() !== 'electing', { timeoutMs: JOIN_TIMEOUT_MS, intervalMs: 20 })
  }

  /** Null unless other servers have the cluster: one that was attached by hand belongs to this server alone. */
  nameOf(clusterId: string): string | null {
    const info = this.#ports.registry.get(clusterId)
    return info?.isDeclared ? info.name : null
  }

  idOf(name: string): string | null {
    return this.#ports.registry.list().find((each) => each.name === name && each.isDeclared)?.id ?? null
  }

  /** Differs between servers, even those of one name, and outlasts a restart. Null until it first reaches etcd. */
  identity(): string | null {
    return this.#lists.identity
  }

  /** Tells the peers where this server listens. */
  advertise(url: string): void {
    this.#url = url
    this.#election?.announce()
  }

  /** Null without high availability. */
  role(): HaRole | null {
    return this.#election?.role ?? null
  }

  /** Identifies the time for which this server is active without a break in etcd. Null unless it is active. */
  term(): number | null {
    return this.#election?.fence?.revision ?? null
  }

  /** Ask it right before each message. Without etcd every server notifies: a duplicate is better than silence. */
  readonly mayNotify = (): boolean => [null, 'active', 'isolated'].includes(this.role())

  status(): HaStatus | null {
    const election = this.#election
    return (
      election && {
        name: this.#name,
        role: election.role,
        ...localize({ reason: election.whyIsolated }),
        peers: election.peers,
      }
    )
  }

  /** Subscribes to changes of the role and of the peers. Returns the unsubscribe function. */
  readonly onChange = (listener: () => void): (() => void) => this.#changes.subscribe(listener)

  has(key: string): boolean {
    return this.#replica.get(key) !== undefined
  }

  /** Returns the value of a key as it was last seen, unvalidated; undefined if there is none. */
  read(key: string): unknown {
    return decode(this.#replica.get(key)?.value)
  }

  /** Oldest change first. */
  keys(prefix: string): string[] {
    return this.#replica.under(prefix).map(({ key }) => key)
  }

  onKeys(listener: (keys: readonly string[]) => void): void {
    this.#replica.changes.subscribe(listener)
  }

  /**
   * Writes a key, or deletes it for null. With a term, the transaction is conditional on the election key, and is
   * retried while the term lasts. Returns false if the write failed, or its outcome is unknown.
   */
  async write(key: string, content: unknown, term: number | null = null): Promise<boolean> {
    const value = content === null ? null : encode(content)
    if (value === undefined) return false
    let isWritten = false
    await waitUntil(async () => {
      const fence = this.#election?.fence
      if (term !== null && fence?.revision !== term) return true
      // Comparing the key's own revision rejects an earlier attempt that arrives late.
      const own = { key, revision: this.#replica.get(key)?.revision ?? 0 }
      const when = term !== null && fence ? [fence, own] : [own]
      isWritten =
        (value === null && own.revision === 0) ||
        (await this.#replica.transact({ when, writes: [{ key, value }] }).catch(() => false))
      return isWritten || term === null
    }, WRITE_RETRY)
    return isWritten
  }

  /** Sends what is pending, and resigns. */
  async close(): Promise<void> {
    if (this.#election === null) return
    await withTimeoutOr(this.#lists.flush(), FLUSH_TIMEOUT_MS, undefined)
    this.#settings = null
    await this.#election.close()
  }

  #publish(): void {
    const [before, now] = [this.#published, { status: this.status(), term: this.term() }]
    if (isDeepStrictEqual(before, now)) return
    this.#published = now
    const { log, notices } = this.#ports
    const [role, reason] = [now.status?.role, now.status && textOf(now.status, 'reason')]
    if (role !== before.status?.role) {
      if (reason === null) notices.withdraw(NOTICE)
      else notices.raise(NOTICE, 'warning', NOTICE, { reason }, false)
      log.info(`High availability: ${role === undefined ? 'off' : `this server is ${role}`}.`)
    }
    this.#changes.publish()
  }
}
