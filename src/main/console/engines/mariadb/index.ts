/** Reads a server of MariaDB, and finds out whether it is a member of Galera. */
import * as v from 'valibot'
import type { Access, Answer } from '../engine'
import type { Line } from '../line'
import type { KnownMember } from '../membership'
import { timed } from '../said'
import { driverOf, type Session } from '../session'
import { noRights, tooOld, TroubleError, wrongEngine } from '../trouble'
import { clockSchema, galeraSchema, namedSchema, QUESTIONS, replicasSchema, replicationSchema, sourcesSchema } from './answers'
import { Client, type Refusal } from './connection'
import { MARIADB } from './description'
import { galeraAnswer } from './galera'
import { replicationAnswer } from './replication'
import { versionOf } from './server'

const OLDEST = '10.5'
const [ACCESS_DENIED, UNKNOWN_VARIABLE] = [1227, 1193]
/** A server blocks a host after 100 broken handshakes in a row. So each refusal doubles the wait for the next attempt. */
const RETRY_MS = { first: 500, max: 10 * 60_000 }

/** By member. It outlasts the member's sessions, and ends when the user gives new credentials. */
const refusals = new WeakMap<Access, { readonly error: TroubleError; readonly waitMs: number; readonly atMs: number }>()

/** Null if the server answers with the error `errno`. */
const unless = (errno: number, answer: Promise<unknown>): Promise<unknown> =>
  answer.catch((error: unknown) => { if ((error as Refusal).errno === errno) return null; throw error })

class MariadbSession implements Session {
  readonly #line: Line
  #client: Client | null = null
  #paused: { readonly ns: bigint; readonly atMs: number } | null = null

  constructor(line: Line) {
    this.#line = line
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const client = this.#client ?? (await this.#signIn())
    const { endpoint, certificateEndsAtMs, access } = this.#line
    const clock = await timed(async () => v.parse(clockSchema, await client.query(QUESTIONS.clock))[0].seconds)
    const round = { endpoint, known, clock, certificateEndsAtMs }
    const values = await this.#values(client)
    if ('wsrep_last_committed' in values) {
      const galera = v.parse(galeraSchema, values)
      return galeraAnswer(galera, this.#pausedShare(galera.wsrep_flow_control_paused_ns), round)
    }
    const sources = await unless(ACCESS_DENIED, client.query(QUESTIONS.sources))
    if (sources === null) throw new TroubleError(noRights(endpoint, 'the right SLAVE MONITOR', `GRANT SLAVE MONITOR ON *.* TO '${access.auth?.user ?? ''}';`))
    const replicas = v.parse(v.nullable(replicasSchema), await unless(ACCESS_DENIED, client.query(QUESTIONS.replicas)))
    return replicationAnswer({ server: v.parse(replicationSchema, values), sources: v.parse(sourcesSchema, sources), replicas }, round)
  }

  close(): void {
    this.#client?.close()
  }

  async #signIn(): Promise<Client> {
    const { access } = this.#line
    const last = refusals.get(access)
    if (last !== undefined && performance.now() - last.atMs < last.waitMs) throw last.error
    const client = new Client(this.#line)
    await client.signIn().catch((error: unknown) => {
      const isRefused = error instanceof TroubleError && error.trouble.reachability === 'auth-failed'
      if (isRefused) refusals.set(access, { error, waitMs: Math.min(RETRY_MS.max, last === undefined ? RETRY_MS.first : 2 * last.waitMs), atMs: performance.now() })
      throw error
    })
    refusals.delete(access)
    this.#client = client
    // A member of Galera would first catch up, or refuse to answer outside the primary component.
    await unless(UNKNOWN_VARIABLE, client.query('SET SESSION wsrep_sync_wait = 0'))
    return client
  }

  async #values(client: Client): Promise<Record<string, string | null>> {
    const named = [...v.parse(namedSchema, await client.query(QUESTIONS.variables)), ...v.parse(namedSchema, await client.query(QUESTIONS.counters))]
    const values = Object.fromEntries(named.map(({ Variable_name, Value }) => [Variable_name.toLowerCase(), Value]))
    const { endpoint } = this.#line
    const version = versionOf(values['version'] ?? '').slice(0, 40)
    if (!('gtid_current_pos' in values) && values['version']?.includes('MariaDB') !== true) throw new TroubleError(wrongEngine(endpoint, MARIADB, `it is MySQL ${version}`))
    if (version.localeCompare(OLDEST, 'en', { numeric: true }) < 0) throw new TroubleError(tooOld(endpoint, MARIADB, version, OLDEST))
    return values
  }

  /** `wsrep_flow_control_paused` is an average since the start, in which a pause of today drowns. */
  #pausedShare(ns: bigint): number {
    const [before, atMs] = [this.#paused, performance.now()]
    this.#paused = { ns, atMs }
    return before === null || ns <= before.ns ? 0 : Math.min(1, Math.round(Number(ns - before.ns) / 1e4 / (atMs - before.atMs)) / 100)
  }
}

export const { connect, examine } = driverOf(MARIADB, (line) => new MariadbSession(line))
