/** Samples a member's activity: the latency in its `serverStatus`, and its clients if the login may list them. */
import {
  ACTIVITY_LIMITS,
  type ActivitySample,
  type ClientCounters,
  type ClientSample,
  type TimedWrites,
} from '#core/observation'
import { ListingSchedule } from '../../polling/listing-schedule'
import { CODES, CommandError, hasCode, isFatal, type Client } from './client'
import { riseBetween } from './client-counters'
import { readClients } from './client-operations'
import { delaySecondsOf, positionOf } from './replication'
import { STATE, type Config, type ServerStatus, type Status } from './responses'
import { queuedWriters } from './writes'

/** Writes that take `factor` times as long as usual have the clients listed. What lasts for minutes becomes usual. */
const USUAL = { factor: 4, firstMs: 5, rise: 1.01 } as const

/** It may be that of an earlier poll. */
interface Counted {
  readonly server: ServerStatus | null
  readonly clients?: ClientCounters | undefined
}

/** The latency of a write includes its wait for the write concern. */
function timedBetween(before: ServerStatus, now: ServerStatus, hasStandbys: boolean): TimedWrites | undefined {
  const rise = riseBetween(before, now)
  const count = rise(({ opLatencies }) => opLatencies?.writes.ops)
  const totalMs = rise(({ opLatencies }) => opLatencies?.writes.latency) / 1_000
  if (count === 0 || totalMs === 0) return undefined
  // Other commands wait for a write concern too.
  const standbyMs = Math.min(
    totalMs,
    rise(({ metrics }) => metrics?.getLastError?.wtime.totalMillis),
  )
  return { count, totalMs, ...(hasStandbys && { standbyMs }) }
}

/** Slowest first. Nobody waits for a delayed member. */
function trailingMembers({ members, optimes }: Status, config: Config): string[] {
  const end = positionOf(optimes.appliedOpTime) ?? 0n
  const isAwaited = (name: string): boolean =>
    config.members.some((each) => each.host === name && !each.arbiterOnly && delaySecondsOf(each) === 0)
  return members
    .map(({ name, self, optime }) => ({ name, self, position: positionOf(optime) ?? 0n }))
    .filter(({ name, self, position }) => !self && position < end && isAwaited(name))
    .sort((one, other) => Number(one.position - other.position))
    .map(({ name }) => name)
}

export class ActivitySampler {
  readonly #schedule = new ListingSchedule()
  #last: (Counted & { readonly state: number }) | undefined
  #usualMs: number = USUAL.firstMs
  #isDenied = false

  async read(client: Client, status: Status, config: Config, { server, clients }: Counted): Promise<ActivitySample> {
    const [atMs, state] = [performance.now(), status.myState]
    const last = this.#last ?? { server, clients, state }
    this.#last = { server, clients, state }
    const hasStandbys = config.members.filter(({ arbiterOnly }) => !arbiterOnly).length > 1
    const isTimed = state === STATE.primary && last.state === state && server?.pid === last.server?.pid
    const timed = isTimed && server && last.server ? timedBetween(last.server, server, hasStandbys) : undefined
    if (this.#hasSlowed(timed) || state !== last.state || (state === STATE.primary && queuedWriters(server) > 0))
      this.#schedule.suspect(atMs)
    else if ((clients?.failedWrites ?? 0) > (last.clients?.failedWrites ?? 0)) this.#schedule.glance(atMs)

    const isServing = server !== null && (state === STATE.primary || state === STATE.secondary)
    const isDue = isServing && this.#schedule.isDue(client.connection.access, server.connections?.current ?? 0, atMs)
    const listed = isDue ? await this.#list(client, atMs) : undefined
    const awaitsStandbys =
      (timed?.standbyMs ?? 0) >= ACTIVITY_LIMITS.slowWriteMs * (timed?.count ?? 1) ||
      listed?.some(({ active }) => active?.standby)
    return {
      ...(listed && { clients: listed }),
      ...(timed && { timed }),
      ...(awaitsStandbys && { standbyIds: trailingMembers(status, config) }),
      ...(this.#isDenied && { lacks: ['inprog'] }),
    }
  }

  #hasSlowed(timed: TimedWrites | undefined): boolean {
    if (timed === undefined) return false
    const meanMs = timed.totalMs / timed.count
    this.#usualMs = Math.min(meanMs, USUAL.rise * this.#usualMs)
    return meanMs >= Math.max(ACTIVITY_LIMITS.slowWriteMs, USUAL.factor * this.#usualMs)
  }

  #list(client: Client, atMs: number): Promise<ClientSample[] | undefined> {
    const read = async (): Promise<ClientSample[] | undefined> => {
      try {
        const clients = await readClients(client)
        this.#isDenied = false
        return clients
      } catch (error) {
        if (!(error instanceof CommandError)) throw error
        this.#isDenied = hasCode(error, CODES.unauthorized)
        if (this.#isDenied) this.#schedule.noteRefusal(atMs)
        return undefined
      }
    }
    return client.connection.requests.optional('$currentOp (clients)', read, { isFatal })
  }
}
