/**
 * HEALTHZ, RAFTZ and CONNZ, which older versions lack and a login may be denied. A denied page is read at the server's
 * monitoring port, if it has one.
 */
import type * as v from 'valibot'
import { t, TextError } from '#core/base'
import type { LimitFacts } from '#core/observation'
import type { MemberConnection } from '../../connection/member-connection'
import { parseWithSchema } from '../../polling/bounded-json'
import { mostFrequent } from '../../polling/broker-metrics'
import { healthOf, type Health } from './health'
import { CLOSING_LIMITS } from './limits'
import {
  CLOSED_QUERY,
  openAdvertisedPort,
  PageUnavailableError,
  raftzQuery,
  type MonitoringSource,
} from './monitoring-source'
import { connzSchema, healthzSchema, raftzSchema, type Jsz, type RaftNode, type Varz } from './responses'

type Request = Parameters<MonitoringSource['request']>

/** The server logs each denied request. */
const UNAVAILABLE_RETRY_MS = 10 * 60_000
const TIMEOUT_MS = { RAFTZ: 5_000, HEALTHZ: 20_000, CONNZ: 5_000 } as const
/** RAFTZ takes a request for each account, and 1 kB for each group. */
const RAFTZ_MAX = { accounts: 8, groups: 2_000 } as const

/** Returns the accounts with replicated groups that fit the limits, after '' for the system account. */
function raftAccountsOf({ meta_cluster: meta, account_details: accounts }: Jsz): string[] {
  const chosen = meta ? [''] : []
  let groupsLeft: number = RAFTZ_MAX.groups
  for (const { id, stream_detail: streams } of accounts.toSorted((one, other) => (one.id < other.id ? -1 : 1))) {
    const count = streams.reduce(
      (sum, each) => sum + (each.cluster?.raft_group ? 1 + each.consumer_detail.length : 0),
      0,
    )
    if (count === 0 || count > groupsLeft || chosen.length > RAFTZ_MAX.accounts) continue
    groupsLeft -= count
    chosen.push(id)
  }
  return chosen
}

export class OptionalPages {
  readonly #connection: MemberConnection
  readonly #source: MonitoringSource
  readonly #varz: Varz
  /** By port and page. */
  readonly #retryAtMs = new Map<string, number>()
  #advertised: Promise<MonitoringSource | null> | undefined

  constructor(connection: MemberConnection, source: MonitoringSource, varz: Varz) {
    this.#connection = connection
    this.#source = source
    this.#varz = varz
  }

  /** By the name of the Raft group. */
  async raftNodes(jsz: Jsz): Promise<ReadonlyMap<string, RaftNode>> {
    const pages = await Promise.all(raftAccountsOf(jsz).map((id) => this.#read(raftzSchema, 'RAFTZ', raftzQuery(id))))
    return new Map(pages.flatMap((page) => Object.values(page ?? {}).flatMap((nodes) => Object.entries(nodes))))
  }

  /** Undefined if it cannot be read. */
  async health(): Promise<Health | undefined> {
    const healthz = await this.#read(healthzSchema, 'HEALTHZ')
    const health = healthz && healthOf(healthz)
    if (health) this.#connection.requests.record({ name: 'HEALTHZ', kind: 'health', error: health.error })
    return health
  }

  /** The client with the most among the first 1,024 connections. */
  async largestClient(): Promise<string | undefined> {
    const connz = await this.#read(connzSchema, 'CONNZ')
    return mostFrequent(connz?.connections.map(({ ip, name }) => `${name} ${ip}`.trim()) ?? [])
  }

  /** The server has no counter of these, so the id of the last connection that a limit closed stands in. Ids rise. */
  async rejections(): Promise<LimitFacts[]> {
    const connz = await this.#read(connzSchema, 'CONNZ', CLOSED_QUERY)
    return [...CLOSING_LIMITS].map(([closedFor, limit]) => ({
      ...limit,
      rejections: connz?.connections.find(({ reason }) => reason === closedFor)?.cid,
    }))
  }

  #read<Schema extends v.GenericSchema>(
    schema: Schema,
    page: keyof typeof TIMEOUT_MS,
    query?: Request[1],
  ): Promise<v.InferOutput<Schema> | undefined> {
    const read = async (): Promise<v.InferOutput<Schema>> => {
      const body =
        (await this.#requestAt(this.#source, page, query)) ??
        (await this.#requestAt(await this.#otherSource(), page, query))
      if (body === undefined)
        throw new TextError(
          t`the login is not allowed to publish to $SYS.REQ.SERVER.*.${page}, or the server lacks that endpoint`,
        )
      return parseWithSchema(schema, body)
    }
    return this.#connection.requests.optional(page, read, { timeoutMs: TIMEOUT_MS[page], slowMs: Infinity })
  }

  async #otherSource(): Promise<MonitoringSource | null> {
    if (this.#source.monitoringPort !== null) return null
    return (this.#advertised ??= openAdvertisedPort(this.#connection, this.#varz))
  }

  async #requestAt(source: MonitoringSource | null, ...request: Request): Promise<unknown> {
    const key = `${source?.monitoringPort} ${request[0]}`
    if (performance.now() < (this.#retryAtMs.get(key) ?? 0)) return undefined
    return source?.request(...request).catch((error: unknown) => {
      if (!(error instanceof PageUnavailableError)) throw error
      this.#retryAtMs.set(key, performance.now() + UNAVAILABLE_RETRY_MS)
    })
  }
}
