/**
 * The session with one node. A cheap request that it serves locally is the liveness check. Everything else is read in
 * the background, because one hung node stalls those requests on all nodes.
 */
import { errorText, listFirstNames, localize, mapText, t, TextError, truncate } from '#core/base'
import { unknown, type ProgressFacts, type Reading } from '#core/observation'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { MemberResponse } from '../../engine'
import type { HttpClient } from '../../connection/http-client'
import { MEMBERS_MAX } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import { memberIdFromName, findMemberByAddress, type KnownMember } from '../../polling/membership'
import { BackgroundFetch } from '../../polling/background-fetch'
import { clockOffsetMs, NOT_REPORTED, buildObservation, timed } from '../../polling/observation-builders'
import type { Session } from '../../polling/session'
import { isVersionAtLeast } from '../../versions'
import {
  queueKey,
  PATHS,
  buildQueueList,
  QUEUES_MAX,
  type Listener,
  type Node,
  type Queue,
  type QueueList,
  type QueueStatistics,
} from './responses'
import { ManagementApi, LARGE_RESPONSE_BYTES_MAX } from './management-api'
import { checkMembers, fetchStoppedVhosts } from './health-checks'
import { parseGauges, type GaugeScrape } from './gauges'
import { needsStatistics } from './length-limits'
import { chartValues } from './metrics'
import { fetchLimits } from './client-limits'
import { Deliveries } from './deliveries'
import { LostConsumers } from './lost-consumers'
import { alarmsOf, clientAddressOf, linksOf, membersOf, peerStatusOf, nodeReadings } from './nodes'
import type { QueueGroups, QueueState } from './queue-groups'

/** How long a poll waits for background requests, so that a small cluster is reported with current data. */
const POLL_WAIT_MS = 700
/** Each response costs the console about 20 µs per queue. Checks and statistics put load on every node. */
const COOLDOWN_MS_PER_QUEUE = { list: 2, gauges: 1, checks: 2, statistics: 5 } as const
const COOLDOWN_MS_MIN = { checks: 3_000, statistics: 3_000, flags: 60_000, deliveries: 5_000, limits: 10_000 } as const
const COOLDOWN_MS_PER_CONNECTION = 2
const MAX_AGE_MS = { signOfLife: 3_000, deliveries: 20_000, small: 30_000, large: 150_000 } as const
/** Since this version `online` lists nodes, and a monitoring user may read queue status and feature flags. */
const CHECKS_MIN_VERSION = '3.13'
/** A slower /api/nodes response indicates that a node was hung until now. */
const STALL_MS = 3_000
const LISTENERS_INTERVAL_MS = 60_000
/**
 * How long after the session starts a one-shot check still waits: for large responses, and while a node hangs. Since
 * 3.13 the other nodes time out on it after 10 s per request.
 */
const STARTUP_TIMEOUT_MS = { large: 40_000, hung: 15_000 } as const
/** A firewall may drop packets to the Prometheus port, so a port that has never responded gets a shorter timeout. */
const GAUGES_TIMEOUT_MS = { untried: 4_000, least: STARTUP_TIMEOUT_MS.hung, forEachQueue: 4 } as const
const DEFAULT_PROMETHEUS_PORT = 15692
const DATE_RESOLUTION_MS = 1_000
const DETAIL_CHARACTERS_MAX = 200
const NO_QUEUES: QueueState = { groups: [], readings: [], offline: [], facts: new Map(), backlogged: [] }

export class NodeSession implements Session {
  readonly #connection: MemberConnection
  readonly #api: ManagementApi
  readonly #groups: QueueGroups
  readonly #lostConsumers: LostConsumers
  readonly #startedAtMs = performance.now()
  readonly #alarms = new BackgroundFetch(async () => (await this.#api.get('alarms')).reported)
  readonly #overview = new BackgroundFetch(() => this.#api.overview())
  readonly #vhosts = new BackgroundFetch(() => fetchStoppedVhosts(this.#api))
  readonly #hasKhepri = new BackgroundFetch(
    async () =>
      (await this.#api.get('flags')).reported.some(({ name, state }) => name === 'khepri_db' && state === 'enabled'),
    () => COOLDOWN_MS_MIN.flags,
  )
  readonly #nodes = new BackgroundFetch(() => this.#readNodes())
  readonly #list = new BackgroundFetch(
    () => this.#readList(),
    () => COOLDOWN_MS_PER_QUEUE.list * (this.#queueCount ?? 0),
  )
  readonly #gauges = new BackgroundFetch(
    () => this.#readGauges(),
    () => COOLDOWN_MS_PER_QUEUE.gauges * (this.#queueCount ?? 0),
  )
  readonly #checks = new BackgroundFetch(
    () => checkMembers(this.#api, this.#list.latest?.value.watched ?? []),
    () => this.#cooldownMs('checks'),
  )
  readonly #statistics = new BackgroundFetch(
    () => this.#readStatistics(),
    () => this.#cooldownMs('statistics'),
  )
  readonly #deliveryCounts = new Deliveries()
  readonly #deliveries = new BackgroundFetch(
    () => this.#deliveryCounts.read(this.#api, this.#backlogged),
    () => COOLDOWN_MS_MIN.deliveries,
  )
  readonly #limits = new BackgroundFetch(
    () => fetchLimits(this.#api, this.#self, this.#list.latest?.value),
    () =>
      COOLDOWN_MS_MIN.limits +
      COOLDOWN_MS_PER_CONNECTION * (this.#overview.latest?.value.object_totals.connections ?? 0),
  )
  #backlogged: readonly Queue[] = []
  #listeners: { readonly all: readonly Listener[]; readonly running: string; readonly atMs: number } | null = null
  #prometheusClient: { readonly key: string; readonly reader: HttpClient } | null = null
  #self = ''
  /**
   * True once the overview has confirmed `#self`. Until then `#self` is the name of the known member at this address.
   */
  #isNameConfirmed = false
  #hasCheckedPermissions = false

  /** `groups` outlives the session, because it tracks which gauges are stale. */
  constructor(connection: MemberConnection, groups: QueueGroups) {
    this.#connection = connection
    this.#api = new ManagementApi(connection)
    this.#groups = groups
    this.#lostConsumers = new LostConsumers(this.#api)
    for (const [resource, path] of [
      [this.#alarms, PATHS.alarms],
      [this.#overview, PATHS.overview],
      [this.#vhosts, PATHS.stoppedVhosts],
      [this.#hasKhepri, PATHS.flags],
      [this.#nodes, PATHS.nodes],
      [this.#list, PATHS.queues],
      [this.#gauges, PATHS.gauges],
      [this.#checks, PATHS.critical],
      [this.#limits, PATHS.vhostLimits],
      [this.#statistics, '/api/queues (statistics)'],
      [this.#deliveries, '/api/queues/VHOST/QUEUE'],
    ] as const)
      resource.reportTo(connection.requests, path.replace(/\?.*/, ''))
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const endMs = performance.now() + POLL_WAIT_MS
    const response = await timed(() => this.#api.get('user'))
    const { reported: user, dateMs, certificateEndsAtMs } = response.value
    if (!this.#hasCheckedPermissions) await this.#api.checkPermissions(user)
    this.#hasCheckedPermissions = true
    await withTimeoutOr(this.#refresh(known), endMs - performance.now(), null)
    const overview = this.#overview.latest?.value
    if (overview === undefined && this.#overview.failure !== null) throw this.#overview.failure
    if (overview !== undefined && overview.node !== this.#self) throw new TextError(t`the node name keeps changing`)
    const [self, connection] = [this.#self, this.#connection]
    const basics = { rttMs: response.rttMs, version: overview?.rabbitmq_version ?? NOT_REPORTED }
    // Only the overview names the node, and it blocks while any node hangs.
    if (self === '')
      return {
        clusterId: null,
        memberId: null,
        members: null,
        pendingUpdate: withTimeoutOr(this.#overview.inFlight ?? Promise.resolve(), STARTUP_TIMEOUT_MS.hung, undefined),
        report: buildObservation({ ...basics, groups: [] }),
      }
    const nodes = this.#nodes.latestWithin(MAX_AGE_MS.small)?.value ?? null
    const own = nodes?.find(({ name }) => name === self)
    const names =
      this.#nodes.latest?.value.map(({ name }) => name) ??
      [...new Set([self, ...this.#nodesInQueueList('members')])].slice(0, MEMBERS_MAX)
    const [listeners, managementListener] = [
      this.#listeners?.all ?? [],
      { self, host: connection.host, port: connection.port, isSecure: connection.access.tls !== null },
    ]
    const members = membersOf(names, listeners, known, managementListener)
    const { groups, readings, offline, facts, backlogged, led, unwrittenCount = 0 } = this.#queueState(names, nodes)
    this.#backlogged = backlogged
    const withoutConsumers = led ? this.#lostConsumers.readings(led) : []
    const [pendingData, clientAddress] = [this.#pendingData(members), clientAddressOf(listeners, managementListener)]
    return {
      clusterId: this.#gauges.latest?.value.clusterId ?? null,
      memberId: memberIdFromName(self),
      members,
      progress: this.#progressOf(facts, own),
      ...(nodes === null && { namesSome: true }),
      ...(pendingData && { pendingUpdate: pendingData }),
      ...(overview?.cluster_name !== undefined && { clusterName: overview.cluster_name }),
      report: buildObservation({
        ...basics,
        groups,
        links: linksOf(nodes ?? [], self),
        ...(clientAddress !== undefined && { clientAddress }),
        peerStatus: peerStatusOf(
          self,
          nodes ?? [],
          this.#nodes.latestWithin(MAX_AGE_MS.signOfLife)?.value,
          this.#list.latestWithin(MAX_AGE_MS.small) === null ? [] : offline,
        ),
        readings: [
          ...nodeReadings(
            self,
            nodes ?? [],
            // An alarm stands until some response shows its end.
            this.#alarms.latestWithin(nodes === null ? Infinity : MAX_AGE_MS.small)?.value ?? alarmsOf(nodes ?? []),
          ),
          ...this.#queueListReadings(),
          ...this.#healthCheckReadings(),
          ...readings,
          ...withoutConsumers,
        ],
        ...(unwrittenCount > 0 && { extras: { queuesAwaitingDisk: unwrittenCount } }),
        metrics: chartValues(own, this.#gauges.latestWithin(MAX_AGE_MS.large)?.value, this.#queueCount),
        vitals: {
          'memory-bytes': own?.mem_used ?? NOT_REPORTED,
          'open-files': own?.fd_used ?? NOT_REPORTED,
          'clock-offset-ms': clockOffsetMs(response, dateMs, DATE_RESOLUTION_MS),
          'certificate-ends-at': Number.isFinite(certificateEndsAtMs) ? certificateEndsAtMs : unknown('not-supported'),
        },
      }),
    }
  }

  /** The number of queues of all types and virtual hosts, regardless of the user's permissions. */
  get #queueCount(): number | undefined {
    return this.#overview.latest?.value.object_totals.queues
  }

  #progressOf(facts: QueueState['facts'], own: Node | undefined): ProgressFacts {
    const deliveries = [...(this.#deliveries.latestWithin(MAX_AGE_MS.deliveries)?.value ?? [])].map(
      ([groupId, delivered]) => [groupId, { ...facts.get(groupId), delivered }] as const,
    )
    const isRead = this.#list.latest !== null && this.#gauges.latestWithin(MAX_AGE_MS.large) !== null
    const [gauges, limit] = [this.#gauges.latest, this.#limits.latestWithin(MAX_AGE_MS.large)]
    return {
      ...(isRead && { groups: deliveries.length === 0 ? facts : new Map([...facts, ...deliveries]) }),
      ...(gauges && { ageMs: performance.now() - gauges.requestedAtMs }),
      ...(limit && {
        requests: [{ name: 'connection limit', kind: 'connect', error: limit.value.reached }],
        limits: [
          ...limit.value.limits,
          { of: 'connections', setting: 'proc_total', used: own?.proc_used, max: own?.proc_total },
        ],
      }),
    }
  }

  #cooldownMs(resource: 'checks' | 'statistics'): number {
    return COOLDOWN_MS_MIN[resource] + COOLDOWN_MS_PER_QUEUE[resource] * (this.#queueCount ?? 0)
  }

  /** Starts each request as soon as the responses that it depends on have arrived. */
  async #refresh(known: readonly KnownMember[]): Promise<unknown> {
    if (this.#self === '') this.#self = findMemberByAddress(known, this.#connection.endpoint)?.name ?? ''
    const overview = this.#overview.refresh().then(() => {
      if (!this.#isNameConfirmed) this.#self = this.#overview.latest?.value.node ?? this.#self
      this.#isNameConfirmed = this.#overview.latest !== null
    })
    const list = this.#list.refresh()
    const refreshQueueDetails = async (): Promise<unknown> => {
      await Promise.all([this.#overview.isNew ? overview : null, this.#list.isNew ? list : null])
      const hasChecks = isVersionAtLeast(this.#overview.latest?.value.rabbitmq_version ?? '', CHECKS_MIN_VERSION)
      const { latest } = this.#list
      return Promise.all([
        this.#limits.refresh(),
        this.#deliveries.refresh(),
        hasChecks && this.#hasKhepri.refresh(),
        hasChecks && latest && this.#checks.refresh(),
        latest?.value.needsStatistics && this.#statistics.refresh(),
      ])
    }
    return Promise.all([
      overview,
      list,
      refreshQueueDetails(),
      this.#alarms.refresh(),
      this.#vhosts.refresh(),
      this.#refreshGauges(),
    ])
  }

  /**
   * The Prometheus port is discovered after /api/nodes. While that request hangs, the previous or the default port is
   * used.
   */
  async #refreshGauges(): Promise<void> {
    const nodes = this.#nodes.refresh()
    if (this.#nodes.isNew) await nodes
    await Promise.all([nodes, this.#gauges.refresh()])
  }

  #queueState(names: readonly string[], nodes: readonly Node[] | null): QueueState {
    const list = this.#list.latest
    if (list === null) return NO_QUEUES
    const hasKhepri = this.#hasKhepri.latest?.value === true
    if (list.value.watched.length === 0 && !hasKhepri)
      return this.#nodes.latest === null ? NO_QUEUES : { ...NO_QUEUES, groups: this.#groups.nodeGroup(names) }
    return this.#groups.update({
      self: this.#self,
      nowMs: performance.now(),
      list,
      isListOld: this.#list.latestWithin(MAX_AGE_MS.large) === null,
      gauges: this.#gauges.latestWithin(MAX_AGE_MS.large),
      nodes,
      statistics: this.#statistics.latestWithin(MAX_AGE_MS.large)?.value,
      checks: this.#checks.latestWithin(MAX_AGE_MS.large)?.value,
      vhosts: this.#vhosts.latestWithin(MAX_AGE_MS.small)?.value,
      khepri: hasKhepri ? names : undefined,
      nodeCount: names.length,
    })
  }

  #healthCheckReadings(): Reading[] {
    const stopped = this.#vhosts.latestWithin(MAX_AGE_MS.small)?.value.here ?? []
    return [
      ...(stopped.length > 0 ? [{ rule: 'rabbitmq.vhost-down' as const, detail: listFirstNames(stopped) }] : []),
      ...(this.#checks.failure !== null && this.#checks.latestWithin(MAX_AGE_MS.large) === null
        ? [{ rule: 'rabbitmq.counts-nodes' as const, about: null }]
        : []),
    ]
  }

  #queueListReadings(): Reading[] {
    const { latest, failure } = this.#list
    const { hidden = 0, leftOut = 0 } = latest?.value ?? {}
    const isLate =
      latest === null
        ? performance.now() - this.#startedAtMs > STARTUP_TIMEOUT_MS.hung
        : this.#list.latestWithin(MAX_AGE_MS.large) === null
    const reason =
      failure && (latest === null || isLate)
        ? mapText(errorText(failure), (each) => truncate(each, DETAIL_CHARACTERS_MAX))
        : undefined
    return [
      ...(isLate || reason !== undefined
        ? [
            {
              rule: 'rabbitmq.queues-unread' as const,
              ...localize({ detail: reason ?? t`its response has not arrived yet.` }),
            },
          ]
        : []),
      ...(hidden > 0 ? [{ rule: 'rabbitmq.queues-hidden' as const, about: null, value: hidden }] : []),
      ...(leftOut > 0
        ? [{ rule: 'rabbitmq.queues-cut' as const, about: null, value: leftOut, detail: String(QUEUES_MAX) }]
        : []),
    ]
  }

  #nodesInQueueList(column: 'members' | 'online'): ReadonlySet<string> {
    return new Set(this.#list.latest?.value.watched.flatMap((queue) => queue[column]))
  }

  /**
   * Until /api/nodes has responded, a node may be hung. Some responses then never arrive, so any that does triggers a
   * new poll.
   */
  #pendingData(members: readonly KnownMember[]): Promise<void> | undefined {
    const resources = [
      this.#overview,
      this.#nodes,
      this.#list,
      this.#gauges,
      this.#vhosts,
      this.#hasKhepri,
      this.#checks,
      this.#statistics,
      this.#limits,
      this.#lostConsumers.statistics,
    ]
    const readings = resources.flatMap(({ isNew, inFlight }) => (isNew && inFlight !== null ? [inFlight] : []))
    const remainingMs =
      readings.length === 0 ? 0 : this.#startedAtMs + this.#startupTimeoutMs(members) - performance.now()
    return remainingMs > 0
      ? withTimeoutOr(
          this.#nodes.isNew ? Promise.race(readings) : Promise.all(readings).then(() => undefined),
          remainingMs,
          undefined,
        )
      : undefined
  }

  #startupTimeoutMs(members: readonly KnownMember[]): number {
    if (!this.#nodes.isNew) return STARTUP_TIMEOUT_MS.large
    const online = this.#nodesInQueueList('online')
    const lacksAddress = members.some(({ name, addresses }) => addresses.length === 0 && online.has(name))
    return this.#overview.isNew || online.size === 0 || lacksAddress ? STARTUP_TIMEOUT_MS.hung : 0
  }

  async #readNodes(): Promise<readonly Node[]> {
    const {
      value: { reported: nodes },
      rttMs,
    } = await timed(() => this.#api.get('nodes'))
    const [running, atMs] = [
      nodes
        .flatMap((node) => (node.running ? [node.name] : []))
        .sort()
        .join(),
      performance.now(),
    ]
    const previous = this.#listeners
    if (previous?.running !== running || rttMs > STALL_MS)
      for (const resource of previous === null ? [this.#gauges] : [this.#list, this.#gauges, this.#checks])
        resource.forceRefresh()
    // A node is reported as running before it listens.
    const lacksListener = nodes.some(
      (node) =>
        node.running &&
        previous?.all.some((each) => each.node === node.name && /^https?$/.test(each.protocol)) === false,
    )
    if (previous?.running !== running || lacksListener || atMs - previous.atMs > LISTENERS_INTERVAL_MS)
      this.#listeners = { all: (await this.#api.get('listeners')).reported.listeners, running, atMs }
    // A failure at the default port is no evidence about the real one.
    if (previous === null) this.#gauges.failure = null
    return nodes
  }

  async #readList(): Promise<QueueList & { readonly hidden: number; readonly needsStatistics: boolean }> {
    const countBefore = this.#queueCount ?? 0
    const list = buildQueueList((await this.#api.get('queues')).reported)
    return {
      ...list,
      needsStatistics: list.watched.some(needsStatistics),
      hidden: Math.min(countBefore, this.#queueCount ?? 0) - list.count,
    }
  }

  /**
   * A queue has no statistics for some seconds after a leader change, and a stream has none without a leader. The
   * previous members are retained.
   */
  async #readStatistics(): Promise<ReadonlyMap<string, QueueStatistics>> {
    const wanted = new Set(this.#list.latest?.value.watched.filter(needsStatistics).map(queueKey))
    const reported = (await this.#api.get('statistics')).reported.filter((each) => wanted.has(queueKey(each)))
    const members = (each: QueueStatistics): string[] =>
      each.members.length > 0 ? each.members : (this.#statistics.latest?.value.get(queueKey(each))?.members ?? [])
    return new Map(
      reported.map((each) => [
        queueKey(each),
        each.members.length > 0 ? each : { ...each, members: members(each), online: members(each) },
      ]),
    )
  }

  async #readGauges(): Promise<GaugeScrape> {
    const own = this.#listeners?.all.filter(({ node }) => node === this.#self) ?? []
    const listener =
      own.find(({ protocol }) => protocol === 'http/prometheus') ??
      own.find(({ protocol }) => protocol === 'https/prometheus')
    if (own.length > 0 && listener === undefined) throw new TextError(t`the rabbitmq_prometheus plugin is off`)
    const options = {
      port: listener?.port ?? DEFAULT_PROMETHEUS_PORT,
      isPlain: listener?.protocol !== 'https/prometheus',
      bytesMax: LARGE_RESPONSE_BYTES_MAX,
    }
    const key = JSON.stringify(options)
    if (this.#prometheusClient?.key !== key)
      this.#prometheusClient = { key, reader: this.#connection.httpClient(options) }
    const timeoutMs =
      GAUGES_TIMEOUT_MS[this.#gauges.latest === null ? 'untried' : 'least'] +
      GAUGES_TIMEOUT_MS.forEachQueue * Math.min(QUEUES_MAX, this.#queueCount ?? 0)
    const resource = parseGauges((await this.#prometheusClient.reader.get(PATHS.gauges, timeoutMs)).text)
    if (resource.node !== this.#self) throw new TextError(t`a different node is responding on the Prometheus port`)
    return resource
  }
}
