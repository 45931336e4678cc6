/**
 * The NATS driver. VARZ is the liveness check of a server. JSZ grows with the streams and consumers, so it is read in
 * the background.
 */
import { unknown, type GroupObservation, type Reading } from '../../../../../core/observation'
import { withTimeoutOr } from '../../../time/with-timeout'
import type { MemberResponse, Driver } from '../../engine'
import { parseWithSchema } from '../../polling/bounded-json'
import { GroupCache } from '../../polling/group-cache'
import { MEMBERS_MAX } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import { joinHostPort, memberIdFromName, findMemberByAddress, type KnownMember } from '../../polling/membership'
import { BackgroundFetch } from '../../polling/background-fetch'
import { compactMetricValues } from '../../polling/broker-metrics'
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
import { jszSchema, varzSchema, type Jsz, type Varz } from './responses'
import { NATS } from './description'
import { jetStreamStateOf, disabledGroups, type ServerContext, type JetStreamState } from './raft-groups'
import { storeUsage } from './limits'
import { openMonitoringSource, type MonitoringSource } from './monitoring-source'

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
    `${endpoint} runs NATS without JetStream.`,
    'Specify a server that has JetStream. If this one had it, its log shows why it was disabled.',
  )

/** State that outlives the sessions with one server. */
interface RetainedState {
  groups: readonly GroupObservation[]
  /** The same groups while JetStream is disabled. */
  stopped?: readonly GroupObservation[]
}

class ServerSession implements Session {
  readonly #connection: MemberConnection
  readonly #retained: RetainedState
  readonly #rates = createRates<`nats.${string}`>()
  readonly #groupCache = new GroupCache()
  readonly #startedAtMs = performance.now()
  readonly #jsz = new BackgroundFetch(async () => parseWithSchema(jszSchema, await this.#source?.request('JSZ')))
  #source: MonitoringSource | null = null
  #derived: { readonly jsz: Jsz; readonly names: string; readonly streaming: JetStreamState } | null = null
  /** The slow consumer count before and after its latest increases. */
  #slowConsumerWindow: { readonly from: number; readonly to: number; readonly atMs: number } | null = null

  constructor(connection: MemberConnection, retained: RetainedState) {
    this.#connection = connection
    this.#retained = retained
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const [connection, endMs] = [this.#connection, performance.now() + POLL_WAIT_MS]
    const source = (this.#source ??= await openMonitoringSource(connection))
    const response = await timed(() => source.request('VARZ'))
    const varz = this.#checkVersion(parseWithSchema(varzSchema, response.value))
    const [self, isLameDuck] = [varz.server_name ?? varz.server_id, source.isLameDuck === true]
    const hasJetStream = varz.jetstream?.config !== undefined
    if (hasJetStream) await withTimeoutOr(this.#jsz.refresh(), endMs - performance.now(), undefined)
    // A new session would repeat the request at once.
    if (this.#jsz.failure !== null && !this.#jsz.hasTimedOut) throw this.#jsz.failure
    const isOff = !hasJetStream || this.#jsz.latest?.value.disabled === true
    // A cluster may have servers that never had JetStream.
    if (isOff && !known.some(({ name }) => name === self))
      throw new DriverError(jetStreamDisabledError(connection.endpoint))
    // JetStream can hang, for example on a dead disk, while VARZ still responds.
    const jsz =
      isOff || this.#jsz.isHung || this.#jsz.hasTimedOut ? undefined : this.#jsz.latestWithin(JSZ_MAX_AGE_MS)?.value
    const {
      groups = [],
      readings = [],
      isAway: isOffline = new Map<string, boolean>(),
      peerStatus,
    } = jsz === undefined ? {} : this.#jetStreamState(jsz, { self, known, isLameDuck })
    const found = new Set(known.flatMap(({ name, addresses }) => (addresses.length > 0 ? [name] : [])))
    const hasUndiscoveredServer = found.size <= varz.remotes || [...isOffline.keys()].some((name) => !found.has(name))
    const remainingMs = this.#jsz.isNew ? this.#startedAtMs + FIRST_JSZ_TIMEOUT_MS - performance.now() : 0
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
      ...(remainingMs > 0 &&
        this.#jsz.inFlight !== null && { pendingUpdate: withTimeoutOr(this.#jsz.inFlight, remainingMs, undefined) }),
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

  #jetStreamState(jsz: Jsz, server: ServerContext): JetStreamState {
    const names = [
      server.isLameDuck,
      ...server.known.map(({ name, addresses }) => `${name} ${addresses.length}`),
    ].join()
    if (this.#derived?.jsz !== jsz || this.#derived.names !== names)
      this.#derived = { jsz, names, streaming: jetStreamStateOf(jsz, server, this.#groupCache) }
    this.#retained.groups = this.#derived.streaming.groups
    delete this.#retained.stopped
    return this.#derived.streaming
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
  const retained: RetainedState = { groups: [] }
  return createSessionDriver(NATS, (connection) => new ServerSession(connection, retained))
}

export const connect: Driver['connect'] = (...args) => createServerDriver().connect(...args)
export const testConnection: Driver['testConnection'] = (...args) => createServerDriver().testConnection(...args)
