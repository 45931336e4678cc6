/**
 * The NATS driver. VARZ is the liveness check of a server. JSZ grows with the streams and consumers, so it is read in
 * the background.
 */
import { joinHostPort, t } from '#core/base'
import {
  unknown,
  type GroupObservation,
  type LimitFacts,
  type ProgressFacts,
  type Reading,
  type RequestOutcome,
} from '#core/observation'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { MemberResponse, Driver } from '../../engine'
import { parseWithSchema } from '../../polling/bounded-json'
import { GroupCache } from '../../polling/group-cache'
import { MEMBERS_MAX } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import { memberIdFromName, findMemberByAddress, type KnownMember } from '../../polling/membership'
import { BackgroundFetch } from '../../polling/background-fetch'
import { compactMetricValues } from '../../polling/broker-metrics'
import { ConsumerWatch } from '../../polling/consumer-watch'
import { createRates } from '../../polling/rates'
import {
  clockOffsetMs,
  NOT_REPORTED,
  buildObservation,
  locationFromTags,
  timed,
} from '../../polling/observation-builders'
import { createSessionDriver, type Session } from '../../polling/session'
import { splitEndpoint } from '../../connection/transport'
import { versionTooOldError, connectionError, DriverError } from '../../connection/errors'
import { isVersionAtLeast } from '../../versions'
import { jszSchema, varzSchema, type Jsz, type RaftNode, type Varz } from './responses'
import { NATS } from './description'
import { jetStreamStateOf, disabledGroups, type ServerContext, type JetStreamState } from './raft-groups'
import { jetStreamLimitsOf, storeUsage } from './limits'
import { openMonitoringSource, type MonitoringSource } from './monitoring-source'
import type { Health } from './health'
import { OptionalPages } from './optional-pages'
import { queueOf, StreamProgress } from './progress'
import { ProtocolClient } from './protocol-client'

/** The first version with JetStream. */
const MIN_VERSION = '2.2'
/** How long a poll waits for JSZ, so that a small cluster is reported with current data. */
const POLL_WAIT_MS = 900
const JSZ_MAX_AGE_MS = 90_000
/** An older JSZ is no evidence that the other servers are alive. */
const PEER_STATUS_MAX_AGE_MS = 5_000
/** How long after the session starts a one-shot check still waits for JSZ. */
const FIRST_JSZ_TIMEOUT_MS = 20_000
const SLOW_CONSUMERS_WINDOW_MS = 5 * 60_000
/** With fewer groups, a slow JSZ has waited for the disk and cost little, so it is not spaced out. */
const FEW_GROUPS = 100
/** The monitoring port logs each failed check. A new failure is confirmed sooner. */
const HEALTH_IDLE_MS = { usual: 10_000, forEachGroup: 2, confirming: 1_000 } as const
const CONNZ_IDLE_MS = 15_000
/** The number of newly closed connections that triggers a listing. The console's own probe closes one at a time. */
const CLOSED = { countMin: 2, idleMs: 5_000 } as const

/**
 * Returns the advertised client endpoints. No server reports the monitoring ports of the others, so these are guessed,
 * unless a password would be sent there.
 */
function candidateEndpoints(
  { connect_urls: advertised, port: clientPort }: Varz,
  { monitoringPort }: MonitoringSource,
  connection: MemberConnection,
  known: readonly KnownMember[],
): string[] {
  const unknowns = advertised.filter((endpoint) => findMemberByAddress(known, endpoint) === undefined)
  if (monitoringPort === null || connection.access.auth !== null) return unknowns
  return unknowns.flatMap((endpoint) => {
    const { host, port } = splitEndpoint(endpoint)
    return [
      ...new Set([
        endpoint,
        joinHostPort(host, monitoringPort),
        joinHostPort(host, monitoringPort + port - clientPort),
      ]),
    ]
  })
}

const jetStreamDisabledError = (endpoint: string) =>
  connectionError(
    'wrong-engine',
    'unknown',
    'status',
    t`${endpoint} runs NATS without JetStream.`,
    t`Specify a server with JetStream enabled. If JetStream used to run on this one, its log shows why it was disabled.`,
  )

/** State that outlives the sessions with one server. */
interface RetainedState {
  groups: readonly GroupObservation[]
  /** The same groups while JetStream is disabled. */
  stopped?: readonly GroupObservation[]
  /** By name: when this server, as the meta leader, last listed a peer. */
  readonly listedAtMs: Map<string, number>
}

interface Streams {
  readonly jsz: Jsz
  readonly raftNodes: ReadonlyMap<string, RaftNode>
}

type DerivedState = JetStreamState & { readonly facts: ProgressFacts; readonly removed: readonly string[] }

class ServerSession implements Session {
  readonly #connection: MemberConnection
  readonly #retained: RetainedState
  readonly #rates = createRates<`nats.${string}`>()
  readonly #consumers = new ConsumerWatch('nats.consumers-lost')
  readonly #groupCache = new GroupCache()
  readonly #startedAtMs = performance.now()
  readonly #progress = new StreamProgress()
  readonly #jsz = new BackgroundFetch(() => this.#readStreams())
  readonly #healthz = new BackgroundFetch(
    () => this.#readHealth(),
    () => this.#healthIdleMs,
  )
  readonly #largestClient = new BackgroundFetch(
    async () => this.#pages?.largestClient(),
    () => CONNZ_IDLE_MS,
  )
  readonly #rejections = new BackgroundFetch(
    async () => this.#pages?.rejections(),
    () => CLOSED.idleMs,
  )
  /** How many connections had closed when they were last listed. */
  #closedCount: number | undefined
  #source: MonitoringSource | null = null
  #pages: OptionalPages | null = null
  /** The last that could be read. A write error lasts until a restart. */
  #health: Health | undefined
  #healthIdleMs = 0
  #derived: { readonly of: readonly unknown[]; readonly state: DerivedState } | null = null
  /** The slow consumer count before and after its latest increases. */
  #slowConsumerWindow: { readonly from: number; readonly to: number; readonly atMs: number } | null = null

  constructor(connection: MemberConnection, retained: RetainedState) {
    this.#connection = connection
    this.#retained = retained
    this.#jsz.reportTo(connection.requests, 'JSZ')
  }

  /** The monitoring port is not the one that applications use. */
  async probe(fresh: MemberConnection): Promise<void> {
    if (this.#source?.monitoringPort !== null) return
    const client = new ProtocolClient(fresh, this.#source.isTlsFirst)
    await client.upgradeToTls(await client.info)
    await client.logIn()
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const [connection, endMs] = [this.#connection, performance.now() + POLL_WAIT_MS]
    const source = (this.#source ??= await openMonitoringSource(connection))
    const response = await timed(() => source.request('VARZ'))
    const varz = this.#checkVersion(parseWithSchema(varzSchema, response.value))
    const [self, isLameDuck] = [varz.server_name ?? varz.server_id, source.isLameDuck === true]
    const hasJetStream = varz.jetstream?.config !== undefined
    const isFull = varz.max_connections !== 0 && (varz.connections ?? 0) >= varz.max_connections
    this.#pages ??= new OptionalPages(connection, source, varz)
    if (this.#jsz.failure === null && this.#retained.groups.length < FEW_GROUPS && this.#derived !== null)
      this.#jsz.forceRefresh()
    const fetches = [...(hasJetStream ? [this.#jsz, this.#healthz] : []), ...(isFull ? [this.#largestClient] : [])]
    await withTimeoutOr(Promise.all(fetches.map((each) => each.refresh())), endMs - performance.now(), undefined)
    if (this.#jsz.latest === null && this.#jsz.failure instanceof DriverError) throw this.#jsz.failure
    const isOff = !hasJetStream || this.#jsz.latest?.value.jsz.disabled === true
    // A cluster may have servers that never had JetStream.
    if (isOff && !known.some(({ name }) => name === self))
      throw new DriverError(jetStreamDisabledError(connection.endpoint))
    // JetStream can hang, for example on a dead disk, while VARZ still responds.
    const ageMsMax = this.#jsz.failure === null ? JSZ_MAX_AGE_MS : PEER_STATUS_MAX_AGE_MS
    const streams = isOff || this.#jsz.isHung ? null : this.#jsz.latestWithin(ageMsMax)
    const jsz = streams?.value.jsz
    const {
      groups = [],
      readings = [],
      isAway: isOffline = new Map<string, boolean>(),
      peerStatus,
      facts,
      removed = [],
    } = streams === null ? {} : this.#jetStreamState(streams.value, { self, known, isLameDuck })
    const found = new Set(known.flatMap(({ name, addresses }) => (addresses.length > 0 ? [name] : [])))
    const hasUndiscoveredServer = found.size <= varz.remotes || [...isOffline.keys()].some((name) => !found.has(name))
    const awaited = fetches.flatMap(({ isNew, inFlight }) => (isNew && inFlight !== null ? [inFlight] : []))
    const remainingMs = awaited.length > 0 ? this.#startedAtMs + FIRST_JSZ_TIMEOUT_MS - performance.now() : 0
    return {
      // Clusters connected by gateways share one meta group.
      clusterId: varz.gateway?.name === undefined ? (varz.cluster?.name ?? self) : 'supercluster',
      memberId: memberIdFromName(self),
      hints: hasUndiscoveredServer ? candidateEndpoints(varz, source, connection, known) : [],
      // An offline server is no longer advertised. The others become members when they respond.
      members: [self, ...[...isOffline].flatMap(([name, offline]) => (offline ? [name] : []))]
        .slice(0, MEMBERS_MAX)
        .map((name) => ({
          id: memberIdFromName(name),
          name,
          voter: true,
          addresses: name === self ? [...new Set([connection.endpoint, joinHostPort(connection.host, varz.port)])] : [],
        })),
      ...(varz.cluster?.name !== undefined && { clusterName: varz.cluster.name }),
      ...(remainingMs > 0 && {
        pendingUpdate: withTimeoutOr(
          Promise.all(awaited).then(() => undefined),
          remainingMs,
          undefined,
        ),
      }),
      ...(removed.length > 0 && { replaces: removed }),
      progress: {
        ...(streams && { ...facts, ageMs: performance.now() - streams.requestedAtMs }),
        limits: [...(facts?.limits ?? []), ...this.#connectionLimits(varz)],
        requests: [this.#connectionLimit(varz, isFull)],
      },
      report: buildObservation({
        rttMs: response.rttMs,
        version: varz.version,
        ...locationFromTags(Object.fromEntries(varz.tags.map((tag) => tag.split(/:(.*)/, 2) as [string, string]))),
        clientAddress: joinHostPort(connection.host, varz.port),
        metrics: this.#metricsOf(varz, jsz),
        groups: isOff ? (this.#retained.stopped ??= disabledGroups(this.#retained.groups)) : groups,
        ...(peerStatus && this.#jsz.latestWithin(PEER_STATUS_MAX_AGE_MS) && { peerStatus }),
        ...(isLameDuck && { isSwitchingOver: true }),
        readings: [
          ...readings,
          ...this.#slowConsumers(varz),
          ...(isLameDuck ? [{ rule: 'nats.lame-duck' as const }] : []),
          ...(isOff
            ? [{ rule: 'nats.jetstream-off' as const }]
            : jsz === undefined && remainingMs <= 0
              ? [{ rule: 'nats.streams-unread' as const }]
              : []),
        ],
        storage: {
          usedBytes: jsz?.storage ?? NOT_REPORTED,
          inUseBytes: NOT_REPORTED,
          quotaBytes: jsz !== undefined && jsz.config.max_storage > 0n ? jsz.config.max_storage : NOT_REPORTED,
        },
        vitals: {
          'memory-bytes': varz.mem,
          'clock-offset-ms': clockOffsetMs(response, Date.parse(varz.now)),
          'certificate-ends-at': Number.isFinite(source.certificateEndsAtMs)
            ? source.certificateEndsAtMs
            : unknown('not-supported'),
        },
      }),
    }
  }

  async #readStreams(): Promise<Streams> {
    const jsz = parseWithSchema(jszSchema, await this.#source?.request('JSZ'))
    return { jsz, raftNodes: (await this.#pages?.raftNodes(jsz)) ?? new Map() }
  }

  async #readHealth(): Promise<void> {
    const health = await this.#pages?.health()
    const { usual, forEachGroup, confirming } = HEALTH_IDLE_MS
    this.#healthIdleMs =
      health?.error && !this.#health?.error ? confirming : usual + forEachGroup * this.#retained.groups.length
    this.#health = health ?? this.#health
  }

  #connectionLimits({
    connections: used = NaN,
    total_connections: total = NaN,
    max_connections: max,
  }: Varz): LimitFacts[] {
    if (total - used - (this.#closedCount ??= total - used) >= CLOSED.countMin) void this.#rejections.refresh()
    if (this.#rejections.inFlight) this.#closedCount = total - used
    return [
      { of: 'connections', setting: 'max_connections', used, max, raises: 'near' },
      ...(this.#rejections.latest?.value ?? []),
    ]
  }

  #connectionLimit({ max_connections: limit }: Varz, isFull: boolean): RequestOutcome {
    const error = [`max_connections ${limit}`, this.#largestClient.latest?.value].filter(Boolean).join('; ')
    return { name: 'max_connections', kind: 'connect', error: isFull ? error : null }
  }

  /** Returns the servers that have left all of its groups, for as long as the JSZ of another may still list them. */
  #removedServers({ reported: [meta], isAway }: JetStreamState, self: string): string[] {
    if (meta?.leader !== self) return []
    const [{ listedAtMs }, nowMs] = [this.#retained, performance.now()]
    for (const name of [...meta.replicas.map((each) => each.name), ...isAway.keys()]) listedAtMs.set(name, nowMs)
    for (const [name, atMs] of listedAtMs) if (nowMs - atMs > JSZ_MAX_AGE_MS) listedAtMs.delete(name)
    if (meta.replicas.length + 1 !== meta.size) return []
    return [...listedAtMs].flatMap(([name, atMs]) => (atMs < nowMs ? memberIdFromName(name) : []))
  }

  #checkVersion(varz: Varz): Varz {
    const { endpoint } = this.#connection
    if (!isVersionAtLeast(varz.version, MIN_VERSION))
      throw new DriverError(versionTooOldError(endpoint, NATS, varz.version, MIN_VERSION))
    return varz
  }

  #metricsOf(varz: Varz, jsz: Jsz | undefined) {
    const counters = {
      'nats.messages-in': varz.in_msgs,
      'nats.messages-out': varz.out_msgs,
      'nats.bytes-in': varz.in_bytes,
      'nats.api-errors': jsz?.api?.errors,
    }
    return compactMetricValues({
      ...this.#rates(compactMetricValues(counters)),
      'nats.connections': varz.connections,
      'nats.stored-messages': jsz?.messages,
      'nats.file-store': jsz && storeUsage(jsz, 'file'),
      'nats.memory-store': jsz && storeUsage(jsz, 'memory'),
    })
  }

  #jetStreamState({ jsz, raftNodes }: Streams, server: ServerContext): DerivedState {
    const names = [
      server.isLameDuck,
      ...server.known.map(({ name, addresses }) => `${name} ${addresses.length}`),
    ].join()
    const writeErrors = this.#health?.writeErrors.size ? this.#health.writeErrors : undefined
    const of = [jsz, names, writeErrors]
    if (this.#derived === null || of.some((each, at) => each !== this.#derived?.of[at])) {
      const state = jetStreamStateOf(jsz, { ...server, raftNodes, writeErrors }, this.#groupCache)
      const nowMs = Date.parse(jsz.now) || Date.now()
      const queues = state.reported.flatMap((each) => (each.leader === server.self ? queueOf(each, nowMs) : []))
      const readings = [...state.readings, ...this.#consumers.readings(queues, performance.now())]
      const facts = { ...this.#progress.factsOf(state.reported, server.self, nowMs), limits: jetStreamLimitsOf(jsz) }
      this.#derived = { of, state: { ...state, readings, facts, removed: this.#removedServers(state, server.self) } }
    }
    this.#retained.groups = this.#derived.state.groups
    delete this.#retained.stopped
    return this.#derived.state
  }

  /** The server's counter is cumulative since its start. */
  #slowConsumers({ slow_consumers: count }: Varz): Reading[] {
    const nowMs = performance.now()
    const before = this.#slowConsumerWindow ?? { from: count, to: count, atMs: nowMs }
    const from = nowMs - before.atMs > SLOW_CONSUMERS_WINDOW_MS ? before.to : before.from
    this.#slowConsumerWindow = { from, to: count, atMs: count === before.to ? before.atMs : nowMs }
    return count > from ? [{ rule: 'nats.slow-consumers', value: count - from }] : []
  }
}

function createServerDriver(): Driver {
  const retained: RetainedState = { groups: [], listedAtMs: new Map() }
  return createSessionDriver(NATS, (connection) => new ServerSession(connection, retained))
}

export const connect: Driver['connect'] = (...args) => createServerDriver().connect(...args)
export const testConnection: Driver['testConnection'] = (...args) => createServerDriver().testConnection(...args)
