/** Reads what a poll adds about the clients of a server: their counters, their connections and their latency. */
import type { ActivitySample, ClientCounters, ClientSample } from '#core/observation'
import type { MemberConnection } from '../../connection/member-connection'
import { POLL_RESPONSE_BYTES_MAX } from '../../limits'
import { ListingSchedule } from '../../polling/listing-schedule'
import type { Timed } from '../../polling/observation-builders'
import { ClientCounting } from './client-counters'
import { clientsIn } from './client-list'
import { topClientOf } from './clients'
import { statsByCommand, type StatsByCommand } from './command-stats'
import { ErrorReply, isFatal, type RedisConnection } from './connection'
import { DEFAULT_USER } from './constants'
import { numericField, parseFields, parseString, type Fields } from './fields'
import { connectionUsage, type PollContext } from './info'
import { WriteTimer } from './write-timer'

const LINE_BYTES = 1_024
/** Of `maxclients`. From there on, the client with most connections is named. */
const CROWDED_USAGE = 0.9
/** Writes that stop after so many polls in a row have collapsed. */
const STEADY_POLLS = 5
/** A replica's scripts count as writes for this long after it has rejected one. */
const REJECTING_MS = 5_000
/** The calls of WAIT are counted for this long after a list has shown a waiter. */
const WAITING_MS = 10_000

export function readCommandStats(
  { requests }: MemberConnection,
  connection: RedisConnection,
): Promise<Fields | undefined> {
  const read = async (): Promise<Fields> => parseFields(parseString(await connection.call('info', 'commandstats')))
  return requests.optional('INFO commandstats', read, { isFatal })
}

const isCrowded = (info: Fields): boolean => connectionUsage(info) >= CROWDED_USAGE

const waitersAmong = (clients: readonly ClientSample[]): number =>
  clients.reduce((sum, { active }) => sum + (active?.standby ?? 0), 0)

export class ClientSampler {
  readonly counting = new ClientCounting()
  readonly #transport: MemberConnection
  readonly #schedule = new ListingSchedule()
  readonly #timer = new WriteTimer()
  readonly #lastMs = { rejection: -Infinity, waiter: -Infinity }
  #last: { readonly role: string; readonly errors: number; readonly counters: ClientCounters } | undefined
  #writingPolls = 0
  /** The most clients that a list has shown to be blocked in anything but WAIT, such as BLPOP. */
  #usuallyBlocked = 0
  #isDenied = false
  #topClient: string | undefined

  constructor(transport: MemberConnection) {
    this.#transport = transport
  }

  async read(
    connection: RedisConnection,
    { value: info, rttMs }: Timed<Fields>,
  ): Promise<Pick<PollContext, 'clients' | 'clientActivity' | 'topClient'>> {
    const [atMs, isPrimary] = [performance.now(), info.get('role') === 'master']
    let reading: Promise<StatsByCommand | undefined> | undefined
    const readStats = (): Promise<StatsByCommand | undefined> =>
      (reading ??= readCommandStats(this.#transport, connection).then((reply) => reply && statsByCommand(reply)))
    const counters = await this.counting.count(info, readStats)
    const hasWritten = counters !== undefined && counters.writes > (this.#last?.counters.writes ?? Infinity)
    if (counters) this.#lookForSigns(info, counters, hasWritten, atMs)

    const list = await this.#list(connection, info, atMs)
    const ownUser = this.#transport.access.auth?.user ?? DEFAULT_USER
    const doScriptsWrite = isPrimary || atMs - this.#lastMs.rejection < REJECTING_MS
    const clients = list === undefined ? undefined : clientsIn(list, { ownUser, doScriptsWrite })
    const waiters = clients && waitersAmong(clients)
    if (waiters !== undefined) this.#noteWaiters(info, waiters, atMs)
    if (isCrowded(info)) this.#topClient = list ? topClientOf(list) : this.#topClient
    else this.#topClient = undefined

    const needsStats = this.#timer.needsStats(rttMs, atMs) || (clients && atMs - this.#lastMs.waiter < WAITING_MS)
    const stats = isPrimary && needsStats ? await readStats() : undefined
    const timed = this.#timer.time({ atMs, rttMs, hasWritten, waiters, stats })
    const clientActivity: ActivitySample = {
      ...(clients && { clients }),
      ...(timed && { timed }),
      ...(this.#isDenied && { lacks: ['+client|list'] }),
    }
    return { clients: counters, topClient: this.#topClient, clientActivity: counters && clientActivity }
  }

  #lookForSigns(info: Fields, counters: ClientCounters, hasWritten: boolean, atMs: number): void {
    const now = { role: info.get('role') ?? '', errors: numericField(info, 'total_error_replies'), counters }
    const last = this.#last ?? now
    this.#last = now
    const hasFailed = (counters.failedWrites ?? 0) > (last.counters.failedWrites ?? 0)
    if (hasFailed) this.#lastMs.rejection = atMs
    const isBlocking = now.role === 'master' && numericField(info, 'blocked_clients') > this.#usuallyBlocked
    const hasCollapsed = !hasWritten && this.#writingPolls >= STEADY_POLLS
    this.#writingPolls = hasWritten ? this.#writingPolls + 1 : 0
    if (now.role !== last.role || isBlocking || (hasFailed && !hasWritten)) this.#schedule.suspect(atMs)
    else if (hasCollapsed || now.errors > last.errors) this.#schedule.glance(atMs)
  }

  #noteWaiters(info: Fields, waiters: number, atMs: number): void {
    if (waiters === 0) {
      this.#usuallyBlocked = Math.max(this.#usuallyBlocked, numericField(info, 'blocked_clients', 0))
      return
    }
    this.#lastMs.waiter = atMs
    this.#schedule.suspect(atMs)
  }

  async #list(connection: RedisConnection, info: Fields, atMs: number): Promise<string | undefined> {
    const count = numericField(info, 'connected_clients', 0)
    // A sentinel has no role.
    if (!info.has('role') || !this.#schedule.isDue(this.#transport.access, count, atMs)) return undefined
    this.#transport.responseBytesMax = POLL_RESPONSE_BYTES_MAX + count * LINE_BYTES
    // Subscribers and replicas write nothing, and matter only where connections run out.
    const filter = isCrowded(info) ? [] : ['type', 'normal']
    const read = (): Promise<string | undefined> =>
      connection.call('client', 'list', ...filter).then(
        (reply) => {
          this.#isDenied = false
          return parseString(reply)
        },
        (error: unknown) => {
          if (!(error instanceof ErrorReply) || !['NOPERM', 'ERR'].includes(error.code)) throw error
          this.#isDenied = error.code === 'NOPERM'
          this.counting.ownDenials += Number(this.#isDenied)
          this.#schedule.noteRefusal(atMs)
          return undefined
        },
      )
    return this.#transport.requests.optional('CLIENT LIST', read, { isFatal })
  }
}
