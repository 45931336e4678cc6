/** Three hosts with Patroni, its etcd, and Redis with Sentinel; an entry point; three applications; and a console with one receiver. */
import { present } from '#core/base'
import { deploy, estatePatroni, estateSentinel, MEMBERS, PATIENCE_MS, SENTINEL_PORT, type Bed } from '../bed'
import { declareWithLogs, isHealthy } from '../bed/causes/prepare'
import { BedConsole } from '../bed/console'
import { Database } from '../bed/database'
import { estateEtcd } from '../bed/engines/estate'
import { startPager } from '../bed/pages'
import { Site } from '../bed/site'
import { until } from '../integration/support/until'
import { Application } from './application'
import { EntryPoint, PROXY } from './entry-point'

export const STORE = 'orders-etcd'
export const CLUSTERS = ['orders', 'cache', STORE] as const
export type Cluster = (typeof CLUSTERS)[number]

export interface Page {
  readonly receivedAtMs: number
  readonly text: string
}

const incidentOf = ({ text }: Page): string | undefined => /incident=([\w-]+)/.exec(text)?.[1]

function declareCache(site: Site): object {
  const sentinels = MEMBERS.map((host) => {
    const command = (verb: string): string => `/run/service ${verb} redis-sentinel`
    const logFiles = ['/run/services/redis-sentinel.log']
    const service = { host, logFiles, stop: command('stop'), start: command('start') }
    return [site.db.endpoint(host, SENTINEL_PORT), { service }]
  })
  const cache = site.declaration()
  return { ...cache, name: 'cache', members: { ...cache.members, ...Object.fromEntries(sentinels) } }
}

export class Estate {
  readonly bed: Bed
  readonly quorate: BedConsole
  readonly databases: Readonly<Record<Cluster, Database>>
  readonly entryPoint: EntryPoint
  /** Those that connect directly. */
  readonly applications: ReadonlyMap<Cluster, Application>
  /** It writes to `orders` through the entry point. */
  readonly proxied: Application

  private constructor(orders: Site, cache: Site, receiver: object) {
    const [declared, store] = declareWithLogs(orders)
    this.bed = orders.bed
    this.databases = { orders: orders.db, cache: cache.db, [STORE]: new Database(this.bed, estateEtcd) }
    this.applications = new Map([
      ['orders', new Application(orders.db)],
      ['cache', new Application(cache.db)],
    ])
    this.entryPoint = new EntryPoint(orders.db)
    this.proxied = new Application(orders.db, PROXY.port)
    this.quorate = new BedConsole(this.bed, 'console', {
      clusters: [{ ...declared, name: 'orders', dependsOn: STORE }, { ...store, name: STORE }, declareCache(cache)],
      entries: [{ cluster: 'orders', address: this.entryPoint.address }],
      receivers: [{ ...receiver, kind: 'slack' }],
      // Every host of the bed reports the load of the whole machine.
      rules: { 'host-cpu': { enabled: false } },
    })
  }

  /** Resolves once the applications write, and the console calls all clusters healthy. */
  static async start(): Promise<Estate> {
    const orders = await deploy(estatePatroni, { consoles: 0 })
    let estate: Estate | undefined
    try {
      const cache = new Site(orders.bed, estateSentinel)
      const [receiver] = await Promise.all([startPager(orders.bed), estateSentinel.start(cache.db, () => [])])
      estate = new Estate(orders, cache, receiver)
      await estate.entryPoint.start()
      await Promise.all([estate.quorate.start(), estate.startApplications()])
      await until('healthy clusters', PATIENCE_MS, isHealthy.bind(null, estate))
      return estate
    } catch (error) {
      await (estate ?? orders).close()
      throw error
    }
  }

  get #allApplications(): Application[] {
    return [...this.applications.values(), this.proxied]
  }

  async startApplications(): Promise<void> {
    await Promise.all(this.#allApplications.map((each) => each.start()))
  }

  async stopApplications(): Promise<void> {
    await Promise.all(this.#allApplications.map((each) => each.stop()))
  }

  get isWriting(): boolean {
    return this.#allApplications.every(({ isWriting }) => isWriting)
  }

  /** Returns the host of all leaders, or null if they are apart. */
  async hostOfLeaders(): Promise<string | null> {
    const [first, ...others] = await Promise.all(Object.values(this.databases).map((db) => db.primary()))
    return others.every((host) => host === first) ? (first ?? null) : null
  }

  /** By the engines' own word: each primary has two replicas, and every sentinel and member of etcd responds. */
  async isWhole(): Promise<boolean> {
    const { orders, cache, [STORE]: store } = this.databases
    const count = async (db: Database, statement: string, pattern: RegExp, port?: number): Promise<number> => {
      const replies = await Promise.all(MEMBERS.map((member) => db.query(member, statement, port).catch(() => '')))
      return replies.filter((reply) => pattern.test(reply)).length
    }
    const counts = await Promise.all([
      count(orders, 'select status from pg_stat_wal_receiver', /streaming/),
      count(cache, 'info replication', /master_link_status:up/),
      count(cache, 'info sentinel', /status=ok/, SENTINEL_PORT),
      count(store, 'kv/range {"key":"AA=="}', /revision/),
    ])
    return counts.join() === '2,2,3,3' && this.isWriting
  }

  /** Leaves out the late pages of an earlier event's incident. */
  pagesSince(fromMs: number): Page[] {
    const lines = this.bed.switch.log('pager').split('\n').slice(0, -1)
    const pages = lines.map((line): Page => JSON.parse(line))
    const earlier = pages.flatMap((page) => (page.receivedAtMs < fromMs && incidentOf(page)) || [])
    return pages.filter((page) => page.receivedAtMs >= fromMs && !earlier.includes(incidentOf(page) ?? ''))
  }

  /** A member is called by its host's name or address. */
  namesOf(host: string): string[] {
    return [host, this.bed.host(host).address]
  }

  /** Starts a member as its administrator would. `name` is Quorate's. */
  async startByHand(cluster: Cluster, name: string): Promise<void> {
    const host = present(
      MEMBERS.find((each) => this.namesOf(each).includes(name.replace(/:\d+$/, ''))),
      `${name} is a member`,
    )
    const service = name.endsWith(`:${SENTINEL_PORT}`) ? 'redis-sentinel' : this.databases[cluster].engine.service
    await this.bed.host(host).start(service)
  }

  async close(): Promise<void> {
    await Promise.all([this.stopApplications(), this.bed.close()])
  }
}
