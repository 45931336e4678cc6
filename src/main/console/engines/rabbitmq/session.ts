/** One node. A cheap question that it answers alone tells that it lives. All other pages are read in the background, because one hung node stalls them on all nodes. */
import { unknown, type GroupObservation, type Reading } from '../../../../core/observation'
import { orAfter } from '../../time/or-after'
import type { Answer } from '../engine'
import type { PageReader } from '../http'
import { MEMBERS_MAX } from '../limits'
import type { Line } from '../line'
import { idOfName, type KnownMember } from '../membership'
import { Paced } from '../paced'
import { clockOffsetMs, NOT_REPORTED, saidWith, timed } from '../said'
import type { Session } from '../session'
import { gaugePageOf, PATHS, queueListOf, QUEUES_MAX, type GaugePage, type Listener, type Node, type QueueList } from './answers'
import { Api, LARGE_PAGE_BYTES_MAX } from './api'
import { linksOf, membersOf, readingsOf } from './nodes'
import type { QueueGroups } from './queues'

/** How long a round may take to wait for pages, so that a small cluster is told as of now. */
const ROUND_MS = 700
/** Each page costs the console about 20 µs for each queue. */
const REST_MS_FOR_EACH_QUEUE = { list: 2, gauges: 1 } as const
const FRESH_MS = { small: 30_000, large: 150_000 } as const
/** A page of the nodes that took longer tells that a node has hung until now. */
const STALL_MS = 3_000
const LISTENERS_EVERY_MS = 60_000
/** How long after the start a single look still waits: for large pages; for the addresses of the others while a node hangs; for any other page then. */
const PATIENCE_MS = { large: 40_000, lost: 15_000, hung: 5_000 } as const
/** A firewall may drop what goes to the Prometheus port. */
const GAUGES_TIMEOUT_MS = { least: 4_000, forEachQueue: 4 } as const
const USUAL_GAUGE_PORT = 15692
const DATE_STEP_MS = 1_000
const DETAIL_CHARACTERS_MAX = 200

export class NodeSession implements Session {
  readonly #line: Line
  readonly #api: Api
  readonly #groups: QueueGroups
  readonly #startedAtMs = performance.now()
  readonly #alarms = new Paced(async () => (await this.#api.get('alarms')).told)
  readonly #nodes = new Paced(() => this.#readNodes())
  readonly #list = new Paced(() => this.#readList(), () => REST_MS_FOR_EACH_QUEUE.list * (this.#queueCount ?? 0))
  readonly #gauges = new Paced(() => this.#readGauges(), () => REST_MS_FOR_EACH_QUEUE.gauges * (this.#queueCount ?? 0))
  #listeners: { readonly all: readonly Listener[]; readonly running: string; readonly atMs: number } | null = null
  #gaugePort: { readonly key: string; readonly reader: PageReader } | null = null
  #self = ''
  /** Of all types and virtual hosts, whatever the user may see. */
  #queueCount: number | undefined

  /** `groups` outlives the session, because it knows which gauges are old. */
  constructor(line: Line, groups: QueueGroups) {
    this.#line = line
    this.#api = new Api(line)
    this.#groups = groups
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const endMs = performance.now() + ROUND_MS
    const asked = await timed(() => this.#api.get('overview'))
    const { told, dateMs, certificateEndsAtMs } = asked.value
    if (this.#self === '') await this.#api.admit(told)
    if (told.node === undefined || (this.#self !== '' && this.#self !== told.node)) throw new Error('the node does not keep its name')
    const self = (this.#self = told.node)
    this.#queueCount = told.object_totals.queues
    await orAfter(Promise.all([this.#alarms.refresh(), this.#list.refresh(), this.#refreshGauges()]), endMs - performance.now(), null)
    const nodes = this.#nodes.within(FRESH_MS.small)?.value ?? null
    const own = nodes?.find(({ name }) => name === self)
    const names = this.#nodes.latest?.value.map(({ name }) => name) ?? [...new Set([self, ...this.#listed('members')])].slice(0, MEMBERS_MAX)
    const members = membersOf(names, this.#listeners?.all ?? [], known, { self, host: this.#line.host, port: this.#line.port, isSecure: this.#line.access.tls !== null })
    const moreToTell = this.#moreToTell(members, known)
    return {
      clusterId: this.#gauges.latest?.value.clusterId ?? null, memberId: idOfName(self), members, ...(nodes === null && { namesSome: true }), ...(moreToTell && { moreToTell }),
      said: saidWith({
        rttMs: asked.rttMs, version: told.rabbitmq_version, groups: this.#groupsOf(names, nodes), links: linksOf(nodes ?? [], self),
        readings: [...readingsOf(own, this.#alarms.within(FRESH_MS.small)?.value ?? { alarms: [] }), ...this.#readingsOfList()],
        vitals: {
          'memory-bytes': own?.mem_used ?? NOT_REPORTED, 'open-files': own?.fd_used ?? NOT_REPORTED, 'clock-offset-ms': clockOffsetMs(asked, dateMs, DATE_STEP_MS),
          'certificate-ends-at': Number.isFinite(certificateEndsAtMs) ? certificateEndsAtMs : unknown('not-supported'),
        },
      }),
    }
  }

  /** The page of the nodes leads to the port of the gauges. While that page hangs, the port stays as it was, or is the usual one. */
  async #refreshGauges(): Promise<void> {
    const nodes = this.#nodes.refresh()
    if (this.#nodes.isNew) await nodes
    await Promise.all([nodes, this.#gauges.refresh()])
  }

  #groupsOf(names: readonly string[], nodes: readonly Node[] | null): readonly GroupObservation[] {
    const list = this.#list.latest
    if (list === null) return []
    if (list.value.quorum.length === 0) return this.#nodes.latest === null ? [] : this.#groups.ofNodes(names)
    return this.#groups.after({ self: this.#self, nowMs: performance.now(), list, isListOld: this.#list.within(FRESH_MS.large) === null, gauges: this.#gauges.within(FRESH_MS.large), nodes })
  }

  #readingsOfList(): Reading[] {
    const { latest, failure } = this.#list
    const { hidden = 0, leftOut = 0 } = latest?.value ?? {}
    const isLate = latest === null ? performance.now() - this.#startedAtMs > PATIENCE_MS.hung : this.#list.within(FRESH_MS.large) === null
    const why = latest === null || isLate ? failure?.message.slice(0, DETAIL_CHARACTERS_MAX) : undefined
    return [
      ...(isLate || why !== undefined ? [{ rule: 'rabbitmq.queues-unread' as const, detail: why ?? 'its answer has not come yet.' }] : []),
      ...(hidden > 0 ? [{ rule: 'rabbitmq.queues-hidden' as const, about: null, value: hidden }] : []),
      ...(leftOut > 0 ? [{ rule: 'rabbitmq.queues-cut' as const, about: null, value: leftOut, detail: String(QUEUES_MAX) }] : []),
    ]
  }

  #listed(column: 'members' | 'online'): ReadonlySet<string> {
    return new Set(this.#list.latest?.value.quorum.flatMap((queue) => queue[column]))
  }

  #moreToTell(members: readonly KnownMember[], known: readonly KnownMember[]): Promise<void> | undefined {
    const readings = [this.#nodes, this.#list, this.#gauges].flatMap(({ isNew, reading }) => (isNew && reading !== null ? [reading] : []))
    if (readings.length === 0) return undefined
    const leftMs = this.#startedAtMs + this.#patienceMs(members, known) - performance.now()
    return leftMs > 0 ? orAfter(Promise.race(readings), leftMs, undefined) : undefined
  }

  #patienceMs(members: readonly KnownMember[], known: readonly KnownMember[]): number {
    if (!this.#nodes.isNew) return PATIENCE_MS.large
    if (this.#list.isNew) return known.length > 1 ? PATIENCE_MS.hung : PATIENCE_MS.lost
    const online = this.#listed('online')
    return online.size === 0 || members.some(({ name, addresses }) => addresses.length === 0 && online.has(name)) ? PATIENCE_MS.lost : 0
  }

  async #readNodes(): Promise<readonly Node[]> {
    const { value: { told: nodes }, rttMs } = await timed(() => this.#api.get('nodes'))
    const [running, atMs] = [nodes.flatMap((node) => (node.running ? [node.name] : [])).sort().join(), performance.now()]
    const before = this.#listeners
    if (before?.running !== running || rttMs > STALL_MS) for (const page of before === null ? [this.#gauges] : [this.#list, this.#gauges]) page.hurry()
    // A node runs before it listens.
    const lacksOne = nodes.some((node) => node.running && before?.all.some((each) => each.node === node.name && /^https?$/.test(each.protocol)) === false)
    if (before?.running !== running || lacksOne || atMs - before.atMs > LISTENERS_EVERY_MS) this.#listeners = { all: (await this.#api.get('listeners')).told.listeners, running, atMs }
    // What failed at the usual port says nothing about the real one.
    if (before === null) this.#gauges.failure = null
    return nodes
  }

  async #readList(): Promise<QueueList & { readonly hidden: number }> {
    const countBefore = this.#queueCount ?? 0
    const list = queueListOf((await this.#api.get('queues')).told)
    return { ...list, hidden: Math.min(countBefore, this.#queueCount ?? 0) - list.count }
  }

  async #readGauges(): Promise<GaugePage> {
    const own = this.#listeners?.all.filter(({ node }) => node === this.#self) ?? []
    const listener = own.find(({ protocol }) => protocol === 'http/prometheus') ?? own.find(({ protocol }) => protocol === 'https/prometheus')
    if (own.length > 0 && listener === undefined) throw new Error('the plugin rabbitmq_prometheus is off')
    const options = { port: listener?.port ?? USUAL_GAUGE_PORT, isPlain: listener?.protocol !== 'https/prometheus', bytesMax: LARGE_PAGE_BYTES_MAX }
    const key = JSON.stringify(options)
    if (this.#gaugePort?.key !== key) this.#gaugePort = { key, reader: this.#line.pages(options) }
    const timeoutMs = GAUGES_TIMEOUT_MS.least + GAUGES_TIMEOUT_MS.forEachQueue * Math.min(QUEUES_MAX, this.#queueCount ?? 0)
    const page = gaugePageOf((await this.#gaugePort.reader.get(PATHS.gauges, timeoutMs)).text)
    if (page.node !== this.#self) throw new Error('another node answers at the Prometheus port')
    return page
  }
}
