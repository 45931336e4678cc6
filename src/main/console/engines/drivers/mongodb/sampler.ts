/** Reads the optional and costlier parts of a poll: `serverStatus`, and `$currentOp` while something waits. */
import * as v from 'valibot'
import type { ActivitySample, ClientCounters } from '#core/observation'
import { createRefreshSchedule } from '../../polling/side-requests'
import { createRates } from '../../polling/rates'
import { ActivitySampler } from './activity'
import { CODES, hasCode, isFatal, type Client } from './client'
import { assertions, countClients, countRejections, riseBetween } from './client-counters'
import { readBlocking, readTopClient, type Blocking } from './current-operations'
import { serverStatusSchema, STATE, type Config, type ServerStatus, type Status } from './responses'
import { RollbackDetector } from './rollbacks'
import { mayConflict, queuedWriters, WriteSampler, type WriteFacts } from './writes'

/** Without its largest sections. The oplog section waits for a lock, which must not make the member appear hung. */
const SERVER_STATUS = {
  serverStatus: 1,
  tcmalloc: 0,
  metrics: { commands: false, operatorCounters: false, aggStageCounters: false, query: false },
  maxTimeMS: 500,
}
const PRIMARY_INTERVAL_MS = 1_900
/** With fewer sessions, their limit is not asked for: that takes the optional action getParameter. */
const SESSIONS_MIN = 100
const RETRY_MS = {
  oplog: 60_000,
  topClient: 15_000,
  /** Each denial is a line in the server's log. */
  denied: 600_000,
} as const

export interface Sampled {
  /** The latest `serverStatus`; null if there is none. */
  readonly server: ServerStatus | null
  readonly isServerStatusDenied: boolean
  readonly rates: { readonly reads?: number; readonly writes?: number }
  readonly hasRolledBack: boolean
  /** Empty if the login may not read it. */
  readonly rollbackFolder?: string | undefined
  readonly writes?: WriteFacts | undefined
  readonly clients?: ClientCounters | undefined
  readonly activity?: ActivitySample
  readonly blocking?: Blocking | undefined
  readonly topClient?: string | undefined
  readonly maxSessions?: number | undefined
}

const hasWaiters = (server: ServerStatus | null): boolean => queuedWriters(server) > 0 || mayConflict(server)

const optionsSchema = v.object({
  parsed: v.object({ storage: v.object({ dbPath: v.pipe(v.string(), v.maxLength(200)) }) }),
})

async function readRollbackFolder(client: Client): Promise<string> {
  try {
    return v
      .parse(optionsSchema, await client.command({ getCmdLineOpts: 1 }))
      .parsed.storage.dbPath.replace(/\/?$/, '/rollback')
  } catch (error) {
    if (isFatal(error)) throw error
    return ''
  }
}

export class Sampler {
  readonly #isDue = createRefreshSchedule()
  readonly #ratesOf = createRates<'reads' | 'writes'>()
  readonly #rollbacks = new RollbackDetector()
  readonly #writes = new WriteSampler()
  readonly #activity = new ActivitySampler()
  readonly #dueAtMs = { primary: 0, oplog: 0, topClient: 0, currentOp: 0, maxSessions: 0 }
  #isDenied = false
  #rollbackFolder: string | undefined
  #last: Sampled | null = null
  /** The member's state at `#last`. */
  #lastState: number | undefined
  /** The latest status with the counters of all commands. They are large, so they are read only while errors rise. */
  #withCommands: ServerStatus | undefined
  #areErrorsRising = false

  async read(client: Client, status: Status, config: Config): Promise<Sampled> {
    const sampled = await this.#sample(client, status)
    return { ...sampled, activity: await this.#activity.read(client, status, config, sampled) }
  }

  async #sample(client: Client, status: Status): Promise<Sampled> {
    const [last, atMs, isPrimary] = [this.#last, performance.now(), status.myState === STATE.primary]
    const isUndecided = this.#writes.isNew && Boolean(last?.writes?.waiting?.length)
    const isDue = this.#isDue(client.connection.access, status.myState, status.term, client)
    if (last !== null && !isDue && !(isPrimary && (isUndecided || atMs >= this.#dueAtMs.primary))) return last
    this.#dueAtMs.primary = atMs + PRIMARY_INTERVAL_MS
    const { requests } = client.connection
    const read = (): Promise<ServerStatus> => (isPrimary ? this.#primaryStatus(client) : this.#serverStatus(client))
    const server = (await requests.optional('serverStatus', read, { isFatal })) ?? null
    const { insert = NaN, update = NaN, delete: deleted = NaN, query = NaN } = server?.opcounters ?? {}
    if (server !== null) this.#rollbacks.record(server, status.myState, atMs)
    const hasRolledBack = this.#rollbacks.isRecent(atMs)
    this.#rollbackFolder = hasRolledBack ? (this.#rollbackFolder ?? (await readRollbackFolder(client))) : undefined
    const isLasting = hasWaiters(server) && (last === null || hasWaiters(last.server))
    const blocking = isLasting ? await this.#currentOp(client, readBlocking) : undefined
    return (this.#last = {
      server,
      blocking,
      isServerStatusDenied: this.#isDenied,
      rates: server === null ? {} : this.#ratesOf({ writes: insert + update + deleted, reads: query }),
      hasRolledBack,
      rollbackFolder: this.#rollbackFolder,
      writes: isPrimary ? this.#writes.record({ atMs, status, server, blocking }) : undefined,
      clients: server ? this.#count(server, status.myState) : undefined,
      topClient: await this.#topClient(client, server),
      maxSessions: await this.#maxSessions(client, server),
    })
  }

  #count(now: ServerStatus, state: number): ClientCounters | undefined {
    const last = state === this.#lastState ? this.#last : null
    const statuses = { before: last?.server ?? now, now, withCommands: last ? this.#withCommands : undefined }
    this.#lastState = state
    if (now.metrics?.commands) this.#withCommands = now
    if (state === STATE.primary) return countClients(last?.clients, statuses)
    return state === STATE.secondary ? countRejections(last?.clients, statuses) : undefined
  }

  async #primaryStatus(client: Client): Promise<ServerStatus> {
    const before = this.#lastState === STATE.primary ? this.#last?.server : null
    const hasCommands = !before || this.#areErrorsRising
    const server = await this.#serverStatus(client, hasCommands)
    this.#areErrorsRising = riseBetween(before ?? server, server)(assertions) > 0
    return this.#areErrorsRising && !hasCommands ? this.#serverStatus(client, true) : server
  }

  async #serverStatus(client: Client, commands = false): Promise<ServerStatus> {
    const last = this.#last?.server ?? null
    const oplog = performance.now() >= this.#dueAtMs.oplog
    // The largest section has the conflicts and, in versions without `queues`, the tickets.
    const wiredTiger = mayConflict(last) || (queuedWriters(last) > 0 && last?.queues === undefined)
    this.#isDenied = false
    try {
      const metrics = { ...SERVER_STATUS.metrics, commands }
      return v.parse(serverStatusSchema, await client.command({ ...SERVER_STATUS, metrics, oplog, wiredTiger }))
    } catch (error) {
      this.#isDenied = hasCode(error, CODES.unauthorized)
      if (!oplog || !hasCode(error, CODES.maxTimeExpired)) throw error
      this.#dueAtMs.oplog = performance.now() + RETRY_MS.oplog
      return this.#serverStatus(client, commands)
    }
  }

  async #topClient(client: Client, server: ServerStatus | null): Promise<string | undefined> {
    const { current = 0, available = Infinity } = server?.connections ?? {}
    if (available > current / 10) return undefined
    if (performance.now() < this.#dueAtMs.topClient) return this.#last?.topClient
    this.#dueAtMs.topClient = performance.now() + RETRY_MS.topClient
    return this.#currentOp(client, readTopClient)
  }

  async #maxSessions(client: Client, server: ServerStatus | null): Promise<number | undefined> {
    const isNeeded = (server?.logicalSessionRecordCache?.activeSessionsCount ?? 0) >= SESSIONS_MIN
    // Only a restart changes it.
    const known = server?.pid === this.#last?.server?.pid ? this.#last?.maxSessions : undefined
    if (known !== undefined || !isNeeded || performance.now() < this.#dueAtMs.maxSessions) return known
    this.#dueAtMs.maxSessions = performance.now() + RETRY_MS.denied
    const read = async (): Promise<number> =>
      v.parse(v.number(), (await client.command({ getParameter: 1, maxSessions: 1 }))['maxSessions'])
    return client.connection.requests.optional('getParameter', read, { isFatal })
  }

  async #currentOp<Value>(client: Client, read: (client: Client) => Promise<Value>): Promise<Value | undefined> {
    if (performance.now() < this.#dueAtMs.currentOp) return undefined
    const request = (): Promise<Value> =>
      read(client).catch((error: unknown) => {
        if (hasCode(error, CODES.unauthorized)) this.#dueAtMs.currentOp = performance.now() + RETRY_MS.denied
        throw error
      })
    return client.connection.requests.optional('$currentOp', request, { isFatal })
  }
}
