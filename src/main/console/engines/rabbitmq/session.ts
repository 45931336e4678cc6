/**
 * One node. A cheap question that it answers alone tells that it lives. All other pages are read in the background,
 * because one hung node stalls them on all nodes.
 */
import { unknown, type Reading } from '../../../../core/observation'
import { orAfter } from '../../time/or-after'
import type { Answer } from '../engine'
import type { PageReader } from '../http'
import { MEMBERS_MAX } from '../limits'
import type { Line } from '../line'
import { idOfName, memberAt, type KnownMember } from '../membership'
import { Paced } from '../paced'
import { firstOf } from '../queueing'
import { clockOffsetMs, NOT_REPORTED, saidWith, timed } from '../said'
import type { Session } from '../session'
import {
  keyOf,
  PATHS,
  queueListOf,
  QUEUES_MAX,
  type Listener,
  type Node,
  type QueueList,
  type Statistics,
} from './answers'
import { Api, isAtLeast, LARGE_PAGE_BYTES_MAX } from './api'
import { checkMembers, stoppedVhosts } from './checks'
import { gaugePageOf, type GaugePage } from './gauges'
import { needsStatistics } from './lengths'
import { valuesOf } from './metrics'
import { clientAddressOf, linksOf, membersOf, peerStatusOf, readingsOf } from './nodes'
import type { QueueGroups, Queueing } from './queues'

/** How long a round may take to wait for pages, so that a small cluster is told as of now. */
const ROUND_MS = 700
/** Each page costs the console about 20 µs for each queue. Checks and statistics cost every node some work. */
const REST_MS_FOR_EACH_QUEUE = { list: 2, gauges: 1, checks: 2, statistics: 5 } as const
const REST_MS_LEAST = { checks: 3_000, statistics: 3_000, flags: 60_000 } as const
const FRESH_MS = { signOfLife: 3_000, small: 30_000, large: 150_000 } as const
/**
 * From this version `online` lists nodes, and a monitoring user may read the status of a queue and the feature flags.
 */
const WITH_CHECKS = '3.13'
/** A page of the nodes that took longer tells that a node has hung until now. */
const STALL_MS = 3_000
const LISTENERS_EVERY_MS = 60_000
/**
 * How long after the start a single look still waits: for large pages, and while a node hangs. From 3.13 the others
 * give it up after 10 s for each page.
 */
const PATIENCE_MS = { large: 40_000, hung: 15_000 } as const
/** A firewall may drop what goes to the Prometheus port, so a port that never answered gets less time. */
const GAUGES_TIMEOUT_MS = { untried: 4_000, least: PATIENCE_MS.hung, forEachQueue: 4 } as const
const USUAL_GAUGE_PORT = 15692
const DATE_STEP_MS = 1_000
const DETAIL_CHARACTERS_MAX = 200
const NO_QUEUES: Queueing = { groups: [], readings: [], offline: [] }

export class NodeSession implements Session {
  readonly #line: Line
  readonly #api: Api
  readonly #groups: QueueGroups
  readonly #startedAtMs = performance.now()
  readonly #alarms = new Paced(async () => (await this.#api.get('alarms')).told)
  readonly #overview = new Paced(() => this.#api.overview())
  readonly #vhosts = new Paced(() => stoppedVhosts(this.#api))
  readonly #hasKhepri = new Paced(
    async () =>
      (await this.#api.get('flags')).told.some(({ name, state }) => name === 'khepri_db' && state === 'enabled'),
    () => REST_MS_LEAST.flags,
  )
  readonly #nodes = new Paced(() => this.#readNodes())
  readonly #list = new Paced(
    () => this.#readList(),
    () => REST_MS_FOR_EACH_QUEUE.list * (this.#queueCount ?? 0),
  )
  readonly #gauges = new Paced(
    () => this.#readGauges(),
    () => REST_MS_FOR_EACH_QUEUE.gauges * (this.#queueCount ?? 0),
  )
  readonly #checks = new Paced(
    () => checkMembers(this.#api, this.#list.latest?.value.watched ?? []),
    () => this.#restMs('checks'),
  )
  readonly #statistics = new Paced(
    () => this.#readStatistics(),
    () => this.#restMs('statistics'),
  )
  #listeners: { readonly all: readonly Listener[]; readonly running: string; readonly atMs: number } | null = null
  #gaugePort: { readonly key: string; readonly reader: PageReader } | null = null
  #self = ''
  /** The overview has confirmed `#self`. Until then it is the name of the known member at this address. */
  #isNamed = false
  #isAdmitted = false

  /** `groups` outlives the session, because it knows which gauges are old. */
  constructor(line: Line, groups: QueueGroups) {
    this.#line = line
    this.#api = new Api(line)
    this.#groups = groups
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const endMs = performance.now() + ROUND_MS
    const asked = await timed(() => this.#api.get('user'))
    const { told: user, dateMs, certificateEndsAtMs } = asked.value
    if (!this.#isAdmitted) await this.#api.admit(user)
    this.#isAdmitted = true
    await orAfter(this.#refresh(known), endMs - performance.now(), null)
    const overview = this.#overview.latest?.value
    if (overview === undefined && this.#overview.failure !== null) throw this.#overview.failure
    if (overview !== undefined && overview.node !== this.#self) throw new Error('the node does not keep its name')
    const [self, line] = [this.#self, this.#line]
    const basics = { rttMs: asked.rttMs, version: overview?.rabbitmq_version ?? NOT_REPORTED }
    // Only the overview names the node, and it waits for a node that hangs.
    if (self === '')
      return {
        clusterId: null,
        memberId: null,
        members: null,
        moreToTell: orAfter(this.#overview.reading ?? Promise.resolve(), PATIENCE_MS.hung, undefined),
        said: saidWith({ ...basics, groups: [] }),
      }
    const nodes = this.#nodes.within(FRESH_MS.small)?.value ?? null
    const own = nodes?.find(({ name }) => name === self)
    const names =
      this.#nodes.latest?.value.map(({ name }) => name) ??
      [...new Set([self, ...this.#listed('members')])].slice(0, MEMBERS_MAX)
    const [listeners, entrance] = [
      this.#listeners?.all ?? [],
      { self, host: line.host, port: line.port, isSecure: line.access.tls !== null },
    ]
    const members = membersOf(names, listeners, known, entrance)
    const [moreToTell, clientAddress] = [this.#moreToTell(members), clientAddressOf(listeners, entrance)]
    const { groups, readings, offline } = this.#queueingOf(names, nodes)
    return {
      clusterId: this.#gauges.latest?.value.clusterId ?? null,
      memberId: idOfName(self),
      members,
      ...(nodes === null && { namesSome: true }),
      ...(moreToTell && { moreToTell }),
      ...(overview?.cluster_name !== undefined && { clusterName: overview.cluster_name }),
      said: saidWith({
        ...basics,
        groups,
        links: linksOf(nodes ?? [], self),
        ...(clientAddress !== undefined && { clientAddress }),
        peerStatus: peerStatusOf(
          self,
          nodes ?? [],
          this.#nodes.within(FRESH_MS.signOfLife)?.value,
          this.#list.within(FRESH_MS.small) === null ? [] : offline,
        ),
        readings: [
          ...readingsOf(self, nodes ?? [], this.#alarms.within(FRESH_MS.small)?.value ?? { alarms: [] }),
          ...this.#readingsOfList(),
          ...this.#readingsOfChecks(),
          ...readings,
        ],
        metrics: valuesOf(own, this.#gauges.within(FRESH_MS.large)?.value, this.#queueCount),
        vitals: {
          'memory-bytes': own?.mem_used ?? NOT_REPORTED,
          'open-files': own?.fd_used ?? NOT_REPORTED,
          'clock-offset-ms': clockOffsetMs(asked, dateMs, DATE_STEP_MS),
          'certificate-ends-at': Number.isFinite(certificateEndsAtMs) ? certificateEndsAtMs : unknown('not-supported'),
        },
      }),
    }
  }

  /** Of all types and virtual hosts, whatever the user may see. */
  get #queueCount(): number | undefined {
    return this.#overview.latest?.value.object_totals.queues
  }

  #restMs(page: 'checks' | 'statistics'): number {
    return REST_MS_LEAST[page] + REST_MS_FOR_EACH_QUEUE[page] * (this.#queueCount ?? 0)
  }

  /** Each page is asked for as soon as those are known that it depends on. */
  async #refresh(known: readonly KnownMember[]): Promise<unknown> {
    if (this.#self === '') this.#self = memberAt(known, this.#line.endpoint)?.name ?? ''
    const overview = this.#overview.refresh().then(() => {
      if (!this.#isNamed) this.#self = this.#overview.latest?.value.node ?? this.#self
      this.#isNamed = this.#overview.latest !== null
    })
    const list = this.#list.refresh()
    const ofQueues = async (): Promise<unknown> => {
      await Promise.all([this.#overview.isNew ? overview : null, this.#list.isNew ? list : null])
      const hasChecks = isAtLeast(this.#overview.latest?.value.rabbitmq_version ?? '', WITH_CHECKS)
      const { latest } = this.#list
      return Promise.all([
        hasChecks && this.#hasKhepri.refresh(),
        hasChecks && latest && this.#checks.refresh(),
        latest?.value.needsStatistics && this.#statistics.refresh(),
      ])
    }
    return Promise.all([
      overview,
      list,
      ofQueues(),
      this.#alarms.refresh(),
      this.#vhosts.refresh(),
      this.#refreshGauges(),
    ])
  }

  /**
   * The page of the nodes leads to the port of the gauges. While that page hangs, the port stays as it was, or is the
   * usual one.
   */
  async #refreshGauges(): Promise<void> {
    const nodes = this.#nodes.refresh()
    if (this.#nodes.isNew) await nodes
    await Promise.all([nodes, this.#gauges.refresh()])
  }

  #queueingOf(names: readonly string[], nodes: readonly Node[] | null): Queueing {
    const list = this.#list.latest
    if (list === null) return NO_QUEUES
    const hasKhepri = this.#hasKhepri.latest?.value === true
    if (list.value.watched.length === 0 && !hasKhepri)
      return this.#nodes.latest === null ? NO_QUEUES : { ...NO_QUEUES, groups: this.#groups.ofNodes(names) }
    return this.#groups.after({
      self: this.#self,
      nowMs: performance.now(),
      list,
      isListOld: this.#list.within(FRESH_MS.large) === null,
      gauges: this.#gauges.within(FRESH_MS.large),
      nodes,
      statistics: this.#statistics.within(FRESH_MS.large)?.value,
      checks: this.#checks.within(FRESH_MS.large)?.value,
      vhosts: this.#vhosts.within(FRESH_MS.small)?.value,
      khepri: hasKhepri ? names : undefined,
      nodeCount: names.length,
    })
  }

  #readingsOfChecks(): Reading[] {
    const stopped = this.#vhosts.within(FRESH_MS.small)?.value.here ?? []
    return [
      ...(stopped.length > 0 ? [{ rule: 'rabbitmq.vhost-down' as const, detail: firstOf(stopped) }] : []),
      ...(this.#checks.failure !== null && this.#checks.within(FRESH_MS.large) === null
        ? [{ rule: 'rabbitmq.counts-nodes' as const, about: null }]
        : []),
    ]
  }

  #readingsOfList(): Reading[] {
    const { latest, failure } = this.#list
    const { hidden = 0, leftOut = 0 } = latest?.value ?? {}
    const isLate =
      latest === null
        ? performance.now() - this.#startedAtMs > PATIENCE_MS.hung
        : this.#list.within(FRESH_MS.large) === null
    const why = latest === null || isLate ? failure?.message.slice(0, DETAIL_CHARACTERS_MAX) : undefined
    return [
      ...(isLate || why !== undefined
        ? [{ rule: 'rabbitmq.queues-unread' as const, detail: why ?? 'its answer has not come yet.' }]
        : []),
      ...(hidden > 0 ? [{ rule: 'rabbitmq.queues-hidden' as const, about: null, value: hidden }] : []),
      ...(leftOut > 0
        ? [{ rule: 'rabbitmq.queues-cut' as const, about: null, value: leftOut, detail: String(QUEUES_MAX) }]
        : []),
    ]
  }

  #listed(column: 'members' | 'online'): ReadonlySet<string> {
    return new Set(this.#list.latest?.value.watched.flatMap((queue) => queue[column]))
  }

  /**
   * While the page of the nodes has not come, a node may hang. Then some pages never come, and any other is worth a new
   * round.
   */
  #moreToTell(members: readonly KnownMember[]): Promise<void> | undefined {
    const pages = [
      this.#overview,
      this.#nodes,
      this.#list,
      this.#gauges,
      this.#vhosts,
      this.#hasKhepri,
      this.#checks,
      this.#statistics,
    ]
    const readings = pages.flatMap(({ isNew, reading }) => (isNew && reading !== null ? [reading] : []))
    const leftMs = readings.length === 0 ? 0 : this.#startedAtMs + this.#patienceMs(members) - performance.now()
    return leftMs > 0
      ? orAfter(
          this.#nodes.isNew ? Promise.race(readings) : Promise.all(readings).then(() => undefined),
          leftMs,
          undefined,
        )
      : undefined
  }

  #patienceMs(members: readonly KnownMember[]): number {
    if (!this.#nodes.isNew) return PATIENCE_MS.large
    const online = this.#listed('online')
    const lacksAddress = members.some(({ name, addresses }) => addresses.length === 0 && online.has(name))
    return this.#overview.isNew || online.size === 0 || lacksAddress ? PATIENCE_MS.hung : 0
  }

  async #readNodes(): Promise<readonly Node[]> {
    const {
      value: { told: nodes },
      rttMs,
    } = await timed(() => this.#api.get('nodes'))
    const [running, atMs] = [
      nodes
        .flatMap((node) => (node.running ? [node.name] : []))
        .sort()
        .join(),
      performance.now(),
    ]
    const before = this.#listeners
    if (before?.running !== running || rttMs > STALL_MS)
      for (const page of before === null ? [this.#gauges] : [this.#list, this.#gauges, this.#checks]) page.hurry()
    // A node runs before it listens.
    const lacksOne = nodes.some(
      (node) =>
        node.running && before?.all.some((each) => each.node === node.name && /^https?$/.test(each.protocol)) === false,
    )
    if (before?.running !== running || lacksOne || atMs - before.atMs > LISTENERS_EVERY_MS)
      this.#listeners = { all: (await this.#api.get('listeners')).told.listeners, running, atMs }
    // What failed at the usual port says nothing about the real one.
    if (before === null) this.#gauges.failure = null
    return nodes
  }

  async #readList(): Promise<QueueList & { readonly hidden: number; readonly needsStatistics: boolean }> {
    const countBefore = this.#queueCount ?? 0
    const list = queueListOf((await this.#api.get('queues')).told)
    return {
      ...list,
      needsStatistics: list.watched.some(needsStatistics),
      hidden: Math.min(countBefore, this.#queueCount ?? 0) - list.count,
    }
  }

  /**
   * A queue has no statistics for some seconds after it has changed its leader, and a stream none without a leader. The
   * members are kept.
   */
  async #readStatistics(): Promise<ReadonlyMap<string, Statistics>> {
    const wanted = new Set(this.#list.latest?.value.watched.filter(needsStatistics).map(keyOf))
    const told = (await this.#api.get('statistics')).told.filter((each) => wanted.has(keyOf(each)))
    const members = (each: Statistics): string[] =>
      each.members.length > 0 ? each.members : (this.#statistics.latest?.value.get(keyOf(each))?.members ?? [])
    return new Map(
      told.map((each) => [
        keyOf(each),
        each.members.length > 0 ? each : { ...each, members: members(each), online: members(each) },
      ]),
    )
  }

  async #readGauges(): Promise<GaugePage> {
    const own = this.#listeners?.all.filter(({ node }) => node === this.#self) ?? []
    const listener =
      own.find(({ protocol }) => protocol === 'http/prometheus') ??
      own.find(({ protocol }) => protocol === 'https/prometheus')
    if (own.length > 0 && listener === undefined) throw new Error('the plugin rabbitmq_prometheus is off')
    const options = {
      port: listener?.port ?? USUAL_GAUGE_PORT,
      isPlain: listener?.protocol !== 'https/prometheus',
      bytesMax: LARGE_PAGE_BYTES_MAX,
    }
    const key = JSON.stringify(options)
    if (this.#gaugePort?.key !== key) this.#gaugePort = { key, reader: this.#line.pages(options) }
    const timeoutMs =
      GAUGES_TIMEOUT_MS[this.#gauges.latest === null ? 'untried' : 'least'] +
      GAUGES_TIMEOUT_MS.forEachQueue * Math.min(QUEUES_MAX, this.#queueCount ?? 0)
    const page = gaugePageOf((await this.#gaugePort.reader.get(PATHS.gauges, timeoutMs)).text)
    if (page.node !== this.#self) throw new Error('another node answers at the Prometheus port')
    return page
  }
}
