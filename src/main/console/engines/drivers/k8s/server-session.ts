/**
 * One API server. When it is cut off from its storage, readiness takes seconds to fail and reads hang, so both run in
 * the background, and only the version decides whether it responds.
 */
import { t, textOf, type Text } from '#core/base'
import type { MemberLocation } from '#core/observation'
import type { ApiClient, Login } from '#main/kubernetes'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { certificateChainExpiryMs } from '../../connection/http-client'
import type { MemberConnection } from '../../connection/member-connection'
import type { MemberResponse } from '../../engine'
import { BackgroundFetch } from '../../polling/background-fetch'
import { Backoff } from '../../polling/backoff'
import { endpointId, type KnownMember } from '../../polling/membership'
import { clockOffsetMs, timed } from '../../polling/observation-builders'
import type { Session } from '../../polling/session'
import { contextOf, loginOf, openClient, readVersion } from './api'
import { LeaseTracker, listLeases } from './leases'
import { observationOf, readinessFailure, type Readiness } from './observation'
import { readPriorityLevels } from './priority-levels'
import { ANNOUNCED_SERVERS, announcedServers, locateServer } from './servers'

const WAIT_MS = 400
const READINESS_TIMEOUT_MS = 4_000
const LEASES_EVERY_MS = 1_500
const SERVERS_EVERY_MS = 20_000
const PRIORITY_LEVELS_EVERY_MS = 10_000
/** The privilege is optional, and each refusal is an entry in the audit log. */
const REFUSED_RETRY_MS = 3_600_000
const READYZ = t`get the URL /readyz`

const trackers = new WeakMap<Login, LeaseTracker>()

interface LeasesRead {
  readonly outcome: 'current' | 'stale' | 'unread'
  readonly tookMs: number
  readonly missingPrivilege: Text | null
}

interface Surroundings {
  readonly announced: readonly string[]
  readonly location: MemberLocation | undefined
  readonly missingPrivilege: Text | null
}

export class ServerSession implements Session {
  readonly #connection: MemberConnection
  readonly #client: ApiClient
  readonly #tracker: LeaseTracker
  /** Not a `BackgroundFetch`, which would slow down just when the checks fail. */
  #checking: Promise<void> | null = null
  /** Undefined until the first check has ended; null if the user may not check. */
  #readiness: Readiness | null | undefined
  readonly #leasesBackoff = new Backoff()
  #readingLeases: Promise<void> | null = null
  #leases: (LeasesRead & { readonly atMs: number }) | null = null
  readonly #surroundings = new BackgroundFetch(
    () => this.#readSurroundings(),
    () => SERVERS_EVERY_MS,
  )
  readonly #priorityLevels = new BackgroundFetch(
    () => readPriorityLevels(this.#client),
    () => PRIORITY_LEVELS_EVERY_MS,
  )

  constructor(connection: MemberConnection) {
    const login = loginOf(connection)
    this.#connection = connection
    this.#client = openClient(connection, connection.endpoint)
    this.#tracker = trackers.get(login) ?? new LeaseTracker()
    trackers.set(login, this.#tracker)
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const { endpoint, access } = this.#connection
    const context = await contextOf(this.#connection)
    const { version, dateMs, ...timing } = await readVersion(this.#client, endpoint)
    const certificateEndsAtMs = certificateChainExpiryMs(this.#client.lastSocket)
    const refreshed = this.#refresh(context.namespace)
    await withTimeoutOr(refreshed, WAIT_MS, undefined)
    const [id, leases, readiness] = [endpointId(endpoint), this.#leases, this.#readiness]
    const { announced = [], location, missingPrivilege = null } = this.#surroundings.latest?.value ?? {}
    const isNamed = access.options?.['servers'] !== undefined
    return {
      clusterId: context.endpoint,
      clusterName: context.name,
      memberId: id,
      members: [{ id, name: location?.host ?? endpoint, addresses: [endpoint], voter: true }],
      ...(announced.includes(endpoint) && context.isVerified && !isNamed && { hints: announced }),
      ...((readiness === undefined || leases === null || this.#surroundings.isNew) && { pendingUpdate: refreshed }),
      progress: {
        ...(leases?.outcome === 'current' && this.#tracker.progress()),
        limits: this.#priorityLevels.latest?.value ?? [],
      },
      report: observationOf({
        rttMs: timing.rttMs,
        version,
        clientAddress: endpoint,
        ...(location && { location }),
        vitals: {
          'clock-offset-ms': clockOffsetMs(timing, dateMs, 1_000),
          ...(Number.isFinite(certificateEndsAtMs) && { 'certificate-ends-at': certificateEndsAtMs }),
        },
        readiness: readiness ?? null,
        leases: leases?.outcome === 'current' ? { ...this.#tracker.report(), tookMs: leases.tookMs } : null,
        isStale: leases?.outcome === 'stale',
        missingPrivileges: [
          readiness === null && READYZ,
          leases?.missingPrivilege,
          !isNamed && missingPrivilege,
        ].flatMap((each) => each || []),
        polledServers: Math.max(1, known.length),
      }),
    }
  }

  async probe(fresh: MemberConnection): Promise<void> {
    const client = openClient(fresh, fresh.endpoint)
    await readVersion(client, fresh.endpoint).finally(() => client.close())
  }

  close(): void {
    this.#client.close()
  }

  async #refresh(namespace: string): Promise<void> {
    this.#checking ??= this.#checkReadiness().then((readiness) => {
      if (this.#readiness?.failure && !readiness?.failure) this.#leasesBackoff.reset()
      ;[this.#readiness, this.#checking] = [readiness, null]
    })
    if (performance.now() - (this.#leases?.atMs ?? -Infinity) >= LEASES_EVERY_MS && !this.#leasesBackoff.isWaiting)
      this.#readingLeases ??= this.#readLeases(namespace).then((leases) => {
        ;[this.#leases, this.#readingLeases] = [{ ...leases, atMs: performance.now() }, null]
      })
    void this.#surroundings.refresh()
    if (this.#priorityLevels.latestWithin(REFUSED_RETRY_MS)?.value !== null) void this.#priorityLevels.refresh()
    await Promise.all([this.#checking, this.#readingLeases, this.#surroundings.inFlight])
  }

  async #checkReadiness(): Promise<Readiness | null> {
    const what = { path: '/readyz?verbose', privilege: READYZ, timeoutMs: READINESS_TIMEOUT_MS }
    const { value: response, rttMs: tookMs } = await timed(() => this.#client.send(what))
    if (!response.ok) return { failure: t`/readyz is not responding`, tookMs }
    const { status, text } = response.value
    return status === 403 ? null : { failure: readinessFailure(status, text), tookMs }
  }

  async #readLeases(namespace: string): Promise<LeasesRead> {
    const requestedAtMs = performance.now()
    const { value: list, rttMs: tookMs } = await timed(() => listLeases(this.#client, namespace))
    // A server that is not ready has its own rule.
    if (list.ok || !this.#readiness?.failure)
      this.#connection.requests.record({ name: 'list leases', error: list.ok ? null : textOf(list.error, 'message') })
    if (!list.ok && tookMs >= LEASES_EVERY_MS) this.#leasesBackoff.recordTimeout(LEASES_EVERY_MS)
    if (list.ok) {
      this.#leasesBackoff.reset()
      const isCurrent = this.#tracker.accept(list.value, requestedAtMs, performance.now())
      return { outcome: isCurrent ? 'current' : 'stale', tookMs, missingPrivilege: list.value.missingPrivilege }
    }
    // The cached answer is never used. It only shows what the server's other clients get.
    const isStale = list.error.status !== 429 && (await listLeases(this.#client, namespace, true)).ok
    return { outcome: isStale ? 'stale' : 'unread', tookMs, missingPrivilege: null }
  }

  /** Keeps what it knew while the server cannot read. */
  async #readSurroundings(): Promise<Surroundings> {
    const [announced, location] = await Promise.all([
      announcedServers(this.#client),
      locateServer(this.#client, this.#connection.host),
    ])
    if (announced.ok || !this.#readiness?.failure)
      this.#connection.requests.record({
        name: 'get endpointslices',
        error: announced.ok ? null : textOf(announced.error, 'message'),
      })
    return {
      announced: announced.ok ? announced.value : [],
      location: location ?? this.#surroundings.latest?.value.location,
      missingPrivilege: !announced.ok && announced.error.status === 403 ? ANNOUNCED_SERVERS : null,
    }
  }
}
