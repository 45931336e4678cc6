/** Reads a server of MariaDB, and finds out whether it is a member of Galera. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import * as v from 'valibot'
import type { Access, Answer } from '../engine'
import type { Line } from '../line'
import { memberAt, type KnownMember } from '../membership'
import { everyFewRounds } from '../paced'
import { timed } from '../said'
import { driverOf, type Session } from '../session'
import { unsupported } from '../transport'
import { noRights, tooOld, trouble, TroubleError } from '../trouble'
import { Activity } from './activity'
import {
  clockSchema,
  commitLockProbe,
  galeraSchema,
  namedSchema,
  optionsSchema,
  QUESTIONS,
  replicasSchema,
  replicationSchema,
  sourcesSchema,
  waitsSchema,
  type Galera,
  type Replication,
  type Server,
  type Source,
} from './answers'
import { Client, unless, type Refusal } from './connection'
import { MARIADB } from './description'
import { galeraAnswer } from './galera'
import { replicationAnswer } from './replication'
import { versionOf, type Round } from './server'
import { reportsFor, upstreamOf, type Report, type Reports } from './topology'

export { openCanary } from './canary'

const OLDEST = '10.5'
const [ACCESS_DENIED, UNKNOWN_VARIABLE, LOCK_TIMEOUT] = [1227, 1193, 1205]
/**
 * A server blocks a host after 100 broken handshakes in a row. So each refusal doubles the wait for the next attempt.
 */
const RETRY_MS = { first: 500, max: 10 * 60_000 }
/** Backups take the commit lock for a moment. It counts if it is still held after this time. */
const LOCK_AGAIN_MS = 250

/** By member. It outlasts the member's sessions, and ends when the user gives new credentials. */
const refusals = new WeakMap<Access, { readonly error: TroubleError; readonly waitMs: number; readonly atMs: number }>()

/** For a query that only adds evidence: null if the server answers with any error. */
const optional = (answer: Promise<unknown>): Promise<unknown> =>
  answer.catch((error: unknown) => {
    if ((error as Refusal).sqlState === undefined) throw error
    return null
  })

type Asked = Pick<Round, 'endpoint' | 'known' | 'clock' | 'certificateEndsAtMs' | 'rates'>

class MariadbSession implements Session {
  readonly #line: Line
  readonly #activity = new Activity()
  readonly #lockProbe = commitLockProbe(`quorate-${randomUUID()}`)
  readonly #isWeightDue = everyFewRounds('rarely')
  #client: Client | null = null
  #reports: Reports = new Map()
  #position: string | null = null
  #wasCommitLocked = false
  #hasMissedReport = false
  #weight = 1

  constructor(line: Line) {
    this.#line = line
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    this.#reports = reportsFor(known, this.#reports)
    const client = this.#client ?? (await this.#signIn())
    const { endpoint, certificateEndsAtMs } = this.#line
    const clock = await timed(async () => v.parse(clockSchema, await client.query(QUESTIONS.clock))[0].seconds)
    const values = await this.#values(client)
    const galera = 'wsrep_last_committed' in values ? v.parse(galeraSchema, values) : null
    const server = v.parse(replicationSchema, values)
    const asked = {
      endpoint,
      known,
      clock,
      certificateEndsAtMs,
      rates: this.#activity.rates(server, galera, client.queries),
    }
    // A node of Galera that a replica or a source has named by its server id is observed as a member of their cluster.
    const isNamed = memberAt(known, endpoint)?.id === server.server_id
    return galera === null || isNamed
      ? this.#readReplication(client, server, galera, asked)
      : this.#readGalera(client, galera, asked)
  }

  close(): void {
    this.#client?.close()
  }

  async #readReplication(
    client: Client,
    server: Replication['server'],
    galera: Galera | null,
    asked: Asked,
  ): Promise<Answer> {
    const sources = await this.#sources(client)
    if (sources === null && galera === null) {
      throw new TroubleError(
        noRights(
          asked.endpoint,
          'the right SLAVE MONITOR',
          `GRANT SLAVE MONITOR ON *.* TO '${this.#line.access.auth?.user ?? ''}';`,
        ),
      )
    }
    const replicas = v.parse(
      v.nullable(replicasSchema),
      await unless([ACCESS_DENIED], client.query(QUESTIONS.replicas)),
    )
    const isQuiet = this.#isQuiet(server, server.gtid_binlog_pos)
    // Galera has no XA.
    const isCommitLocked = await this.#isCommitLocked(client, isQuiet && galera === null)
    const waitState = await this.#waitState(client, server, isQuiet)
    const { isStalled, moreToTell } = this.#activity.stall(
      server.rpl_semi_sync_master_wait_sessions > 0,
      server.rpl_semi_sync_master_yes_tx,
    )
    const round = {
      ...asked,
      isStalled,
      isCommitLocked,
      waitState,
      sourceStatus: this.#activity.sourceStatus(sources ?? []),
    }
    const before = this.#reports.get(server.server_id)
    const answer = replicationAnswer({ server, sources: sources ?? [], replicas, galera }, round, this.#reports)
    const more = moreToTell ?? (this.#needsAnotherPoll(server.server_id, before, asked.known) && Promise.resolve())
    return { ...answer, ...(more && { moreToTell: more }) }
  }

  async #readGalera(client: Client, galera: Galera, asked: Asked): Promise<Answer> {
    const sources = galera.gtid_slave_pos === '' ? null : await this.#sources(client)
    if (this.#isWeightDue(galera.wsrep_cluster_conf_id, galera.wsrep_cluster_weight)) {
      const options =
        v.parse(v.nullable(optionsSchema), await optional(client.query(QUESTIONS.options)))?.[0].options ?? ''
      this.#weight = Number(/\bpc\.weight = (\d{1,3})\b/.exec(options)?.[1] ?? 1)
    }
    const waitState = await this.#waitState(client, galera, this.#isQuiet(galera, String(galera.wsrep_last_committed)))
    const { isStalled, moreToTell } = this.#activity.stall(
      galera.wsrep_flow_control_active === 'true',
      galera.wsrep_last_committed,
    )
    const round = { ...asked, isStalled, isCommitLocked: false, waitState, sourceStatus: new Map() }
    return {
      ...galeraAnswer(galera, { sources: sources ?? [], weight: this.#weight }, round),
      ...(moreToTell && { moreToTell }),
    }
  }

  /** Null if the user may not see them. */
  async #sources(client: Client): Promise<Source[] | null> {
    return v.parse(v.nullable(sourcesSchema), await unless([ACCESS_DENIED], client.query(QUESTIONS.sources)))
  }

  /** The server is writable, and no commit shows since the last poll. Only then is it asked what may block commits. */
  #isQuiet(server: Server, position: string): boolean {
    const before = this.#position ?? position
    this.#position = position
    return !server.read_only && before === position
  }

  async #isCommitLocked(client: Client, isAsked: boolean): Promise<boolean> {
    const isHeld = async (): Promise<boolean> =>
      (await optional(unless([LOCK_TIMEOUT], client.query(this.#lockProbe)).then((ok) => ok === null))) === true
    this.#wasCommitLocked =
      isAsked && (await isHeld()) && (this.#wasCommitLocked || (await sleep(LOCK_AGAIN_MS).then(isHeld)))
    return this.#wasCommitLocked
  }

  async #waitState(client: Client, { threads_running }: Server, isQuiet: boolean): Promise<string | null> {
    if (!isQuiet || threads_running <= 1) return null
    return v.parse(v.nullable(waitsSchema), await optional(client.query(QUESTIONS.waits)))?.[0]?.state ?? null
  }

  /**
   * Servers answer in any order, and judge by each other's reports. So a first look polls again if this report has
   * changed, and once if one that decides on this server's role or data was missing.
   */
  #needsAnotherPoll(id: string, before: Report | undefined, known: readonly KnownMember[]): boolean {
    const { server, sourceIds = [], isPrimary } = this.#reports.get(id) ?? {}
    if (before !== undefined && (before.isPrimary !== isPrimary || before.sourceIds.join() !== sourceIds.join()))
      return true
    const deciding =
      server?.read_only === true && sourceIds.length === 0
        ? known.map((each) => each.id)
        : upstreamOf(sourceIds, this.#reports)
    if (this.#hasMissedReport) return false
    this.#hasMissedReport = known.some((member) => deciding.includes(member.id) && !this.#reports.has(member.id))
    return this.#hasMissedReport
  }

  async #signIn(): Promise<Client> {
    const { access } = this.#line
    const last = refusals.get(access)
    if (last !== undefined && performance.now() - last.atMs < last.waitMs) throw last.error
    const client = new Client(this.#line)
    await client.signIn().catch((error: unknown) => {
      const isRefused =
        error instanceof TroubleError &&
        (error.trouble.reachability === 'auth-failed' || error.trouble.code === 'wrong-engine')
      if (isRefused)
        refusals.set(access, {
          error,
          waitMs: Math.min(RETRY_MS.max, last === undefined ? RETRY_MS.first : 2 * last.waitMs),
          atMs: performance.now(),
        })
      throw error
    })
    refusals.delete(access)
    this.#client = client
    // A member of Galera would first catch up, or refuse to answer outside the primary component.
    await unless([UNKNOWN_VARIABLE], client.query('SET SESSION wsrep_sync_wait = 0'))
    // The lock probe is not valid in the mode ORACLE.
    await client.query("SET SESSION sql_mode = ''")
    return client
  }

  async #values(client: Client): Promise<Record<string, string | null>> {
    const named = [
      ...v.parse(namedSchema, await client.query(QUESTIONS.variables)),
      ...v.parse(namedSchema, await client.query(QUESTIONS.counters)),
    ]
    const values = Object.fromEntries(named.map(({ Variable_name, Value }) => [Variable_name.toLowerCase(), Value]))
    const { endpoint } = this.#line
    const version = versionOf(values['version'] ?? '').slice(0, 40)
    if (!('gtid_current_pos' in values) && values['version']?.includes('MariaDB') !== true)
      throw new TroubleError(unsupported(endpoint, `MySQL ${version}`))
    if (version.localeCompare(OLDEST, 'en', { numeric: true }) < 0)
      throw new TroubleError(tooOld(endpoint, MARIADB, version, OLDEST))
    if (values['wsrep_cluster_status'] === 'Primary' && !('wsrep_last_committed' in values)) {
      throw new TroubleError(
        trouble(
          'bad-answer',
          'unknown',
          'status',
          `${endpoint} has wsrep_on=OFF: its writes reach no other node, and it reports no state of Galera.`,
          'Keep clients away from it. If it has taken writes, it needs a full state transfer; else run SET GLOBAL wsrep_on = ON.',
        ),
      )
    }
    return values
  }
}

export const { connect, examine } = driverOf(MARIADB, (line) => new MariadbSession(line))
