/** The MariaDB driver. Polls a server and detects whether it is a Galera node. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import * as v from 'valibot'
import type { MemberResponse } from '../../engine'
import type { MemberConnection } from '../../connection/member-connection'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { createRefreshSchedule } from '../../polling/background-fetch'
import { timed } from '../../polling/observation-builders'
import { createSessionDriver, type Session } from '../../polling/session'
import { missingPrivilegeError, versionTooOldError, connectionError, DriverError } from '../../connection/errors'
import { isVersionAtLeast } from '../../versions'
import { ActivityTracker } from './activity'
import { canaryOf } from './canary'
import {
  clockSchema,
  commitLockTestSql,
  galeraSchema,
  variableRowsSchema,
  optionsSchema,
  QUERIES,
  replicasSchema,
  replicationSchema,
  sourcesSchema,
  waitsSchema,
  type GaleraStatus,
  type ReplicationStatus,
  type ServerStatus,
  type ReplicationSource,
} from './responses'
import { ignoreErrnos, ignoreServerError, openClient, type Client } from './connection'
import { MARIADB_DIALECT, otherServerError } from './dialect'
import { MARIADB } from './description'
import { buildGaleraResponse } from './galera'
import { ManagerMarks } from './managers'
import { buildReplicationResponse } from './replication'
import { versionOf, type PollContext } from './server'
import { sharedReportsFor, upstreamOf, type ServerReport, type ServerReports } from './topology'

const MIN_VERSION = '10.5'
const [ACCESS_DENIED, UNKNOWN_VARIABLE, LOCK_TIMEOUT] = [1227, 1193, 1205]
/** Backups hold the commit lock briefly. It is reported only if it is still held after this time. */
const LOCK_RECHECK_MS = 250

type BasePollContext = Pick<PollContext, 'engineId' | 'endpoint' | 'known' | 'clock' | 'certificateEndsAtMs' | 'rates'>

class MariadbSession implements Session {
  readonly #connection: MemberConnection
  readonly #activity = new ActivityTracker()
  readonly #lockTestSql = commitLockTestSql(`quorate-${randomUUID()}`)
  readonly #isWeightDue = createRefreshSchedule('rarely')
  readonly #marks = new ManagerMarks()
  #client: Client | null = null
  #reports: ServerReports = new Map()
  #position: string | null = null
  #wasCommitLocked = false
  #hasMissedReport = false
  #weight = 1

  constructor(connection: MemberConnection) {
    this.#connection = connection
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    this.#reports = sharedReportsFor(known, this.#reports)
    const client = this.#client ?? (await this.#logIn())
    const { endpoint, certificateExpiresAtMs } = this.#connection
    const clock = await timed(async () => v.parse(clockSchema, await client.query(QUERIES.clock))[0].seconds)
    const values = await this.#readVariables(client)
    const galera = 'wsrep_last_committed' in values ? v.parse(galeraSchema, values) : null
    const server = v.parse(replicationSchema, values)
    const baseContext: BasePollContext = {
      engineId: 'mariadb',
      endpoint,
      known,
      clock,
      certificateEndsAtMs: certificateExpiresAtMs,
      rates: this.#activity.rates(server, galera, client.queryCount),
    }
    // A Galera node that a replica or a source has reported by its server ID is observed as a member of their cluster.
    const isKnownByServerId = findMemberByAddress(known, endpoint)?.id === server.server_id
    return galera === null || isKnownByServerId
      ? this.#readReplication(client, server, galera, baseContext)
      : this.#readGalera(client, galera, baseContext)
  }

  close(): void {
    this.#client?.close()
  }

  async #readReplication(
    client: Client,
    server: ReplicationStatus['server'],
    galera: GaleraStatus | null,
    baseContext: BasePollContext,
  ): Promise<MemberResponse> {
    const sources = await this.#readSources(client)
    if (sources === null && galera === null) {
      throw new DriverError(
        missingPrivilegeError(
          baseContext.endpoint,
          'the privilege SLAVE MONITOR',
          `GRANT SLAVE MONITOR ON *.* TO '${this.#connection.access.auth?.user ?? ''}';`,
        ),
      )
    }
    const replicas = v.parse(
      v.nullable(replicasSchema),
      await ignoreErrnos([ACCESS_DENIED], client.query(QUERIES.replicas)),
    )
    await this.#marks.refresh((sql) => client.query(sql))
    const isIdle = this.#isIdle(server, server.gtid_binlog_pos)
    // Galera has no XA.
    const isCommitLocked = await this.#isCommitLocked(client, isIdle && galera === null)
    const waitState = await this.#readWaitState(client, server, isIdle)
    const { isStalled, pendingUpdate } = this.#activity.checkStall(
      server.rpl_semi_sync_master_wait_sessions > 0,
      server.rpl_semi_sync_master_yes_tx,
    )
    const context = {
      ...baseContext,
      isStalled,
      isCommitLocked,
      waitState,
      sourceStatus: this.#activity.sourceStatus(sources ?? []),
    }
    const before = this.#reports.get(server.server_id)
    const result = buildReplicationResponse(
      { server, sources: sources ?? [], replicas, galera },
      context,
      this.#reports,
    )
    const repoll =
      pendingUpdate ?? (this.#needsAnotherPoll(server.server_id, before, baseContext.known) && Promise.resolve())
    return { ...this.#marks.annotate(result, sources ?? []), ...(repoll && { pendingUpdate: repoll }) }
  }

  async #readGalera(client: Client, galera: GaleraStatus, baseContext: BasePollContext): Promise<MemberResponse> {
    const sources = galera.gtid_slave_pos === '' ? null : await this.#readSources(client)
    if (this.#isWeightDue(galera.wsrep_cluster_conf_id, galera.wsrep_cluster_weight)) {
      const options =
        v.parse(v.nullable(optionsSchema), await ignoreServerError(client.query(QUERIES.options)))?.[0].options ?? ''
      this.#weight = Number(/\bpc\.weight = (\d{1,3})\b/.exec(options)?.[1] ?? 1)
    }
    const waitState = await this.#readWaitState(
      client,
      galera,
      this.#isIdle(galera, String(galera.wsrep_last_committed)),
    )
    const { isStalled, pendingUpdate } = this.#activity.checkStall(
      galera.wsrep_flow_control_active === 'true',
      galera.wsrep_last_committed,
    )
    const context = { ...baseContext, isStalled, isCommitLocked: false, waitState, sourceStatus: new Map() }
    return {
      ...buildGaleraResponse(galera, { sources: sources ?? [], weight: this.#weight }, context),
      ...(pendingUpdate && { pendingUpdate }),
    }
  }

  /** Returns null if the user lacks the privilege. */
  async #readSources(client: Client): Promise<ReplicationSource[] | null> {
    return v.parse(v.nullable(sourcesSchema), await ignoreErrnos([ACCESS_DENIED], client.query(QUERIES.sources)))
  }

  /**
   * True if the server is writable and has committed nothing since the last poll. Only then is it checked for blocked
   * commits.
   */
  #isIdle(server: ServerStatus, position: string): boolean {
    const before = this.#position ?? position
    this.#position = position
    return !server.read_only && before === position
  }

  async #isCommitLocked(client: Client, shouldCheck: boolean): Promise<boolean> {
    const isHeld = async (): Promise<boolean> =>
      (await ignoreServerError(
        ignoreErrnos([LOCK_TIMEOUT], client.query(this.#lockTestSql)).then((ok) => ok === null),
      )) === true
    this.#wasCommitLocked =
      shouldCheck && (await isHeld()) && (this.#wasCommitLocked || (await sleep(LOCK_RECHECK_MS).then(isHeld)))
    return this.#wasCommitLocked
  }

  async #readWaitState(client: Client, { threads_running }: ServerStatus, isIdle: boolean): Promise<string | null> {
    if (!isIdle || threads_running <= 1) return null
    return v.parse(v.nullable(waitsSchema), await ignoreServerError(client.query(QUERIES.waits)))?.[0]?.state ?? null
  }

  /**
   * Servers respond in any order, and each is evaluated against the others' reports. A one-shot check therefore polls
   * again if this report has changed, and once if a report that determines this server's role or data was missing.
   */
  #needsAnotherPoll(id: string, before: ServerReport | undefined, known: readonly KnownMember[]): boolean {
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

  async #logIn(): Promise<Client> {
    const client = await openClient(this.#connection)
    this.#client = client
    // Otherwise a Galera node would first catch up, or reject queries outside the primary component.
    await ignoreErrnos([UNKNOWN_VARIABLE], client.query('SET SESSION wsrep_sync_wait = 0'))
    // The commit lock test is invalid in sql_mode ORACLE.
    await client.query("SET SESSION sql_mode = ''")
    return client
  }

  async #readVariables(client: Client): Promise<Record<string, string | null>> {
    const rows = [
      ...v.parse(variableRowsSchema, await client.query(QUERIES.variables)),
      ...v.parse(variableRowsSchema, await client.query(QUERIES.counters)),
    ]
    const values = Object.fromEntries(rows.map(({ Variable_name, Value }) => [Variable_name.toLowerCase(), Value]))
    const { endpoint } = this.#connection
    const version = versionOf(values['version'] ?? '').slice(0, 40)
    if (!('gtid_current_pos' in values) && values['version']?.includes('MariaDB') !== true)
      throw otherServerError(this.#connection, { id: 'mysql', version })
    if (!isVersionAtLeast(version, MIN_VERSION))
      throw new DriverError(versionTooOldError(endpoint, MARIADB, version, MIN_VERSION))
    if (values['wsrep_cluster_status'] === 'Primary' && !('wsrep_last_committed' in values)) {
      throw new DriverError(
        connectionError(
          'bad-answer',
          'unknown',
          'status',
          `${endpoint} has wsrep_on=OFF: its writes reach no other node, and it reports no state of Galera.`,
          'Keep clients away from it. If it has accepted writes, it needs a full state transfer; else run SET GLOBAL wsrep_on = ON.',
        ),
      )
    }
    return values
  }
}

export const { connect, testConnection } = createSessionDriver(MARIADB, (connection) => new MariadbSession(connection))
export const openCanary = canaryOf(MARIADB_DIALECT)
