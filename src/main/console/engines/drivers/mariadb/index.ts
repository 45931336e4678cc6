/** The MariaDB driver. Polls a server and detects whether it is a Galera node. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import * as v from 'valibot'
import { t } from '#core/base'
import type { MemberResponse } from '../../engine'
import type { MemberConnection } from '../../connection/member-connection'
import { findMemberByAddress, type KnownMember } from '../../polling/membership'
import { createRefreshSchedule } from '../../polling/side-requests'
import { timed } from '../../polling/observation-builders'
import { createSessionDriver, type Session } from '../../polling/session'
import { missingPrivilegeError, versionTooOldError, connectionError, DriverError } from '../../connection/errors'
import { isVersionAtLeast } from '../../versions'
import { ActivityTracker } from '../mysql-family/activity'
import { canaryOf } from '../mysql-family/canary'
import { entryProbeOf } from '../mysql-family/entry-probe'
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
  type GaleraStatus,
  type ReplicationStatus,
  type ServerStatus,
  type ReplicationSource,
} from '../mysql-family/responses'
import { ignoreErrnos, ignoreServerError, openClient, probeLogin, type Client } from '../mysql-family/connection'
import { MARIADB_DIALECT, otherServerError } from '../mysql-family/dialect'
import { MARIADB } from './description'
import { buildGaleraResponse, type NodeReports } from './galera'
import { lockHolder } from './lock-holders'
import { ManagerMarks } from '../mysql-family/managers'
import { OptionalReads } from '../mysql-family/optional-reads'
import { AGED_SECONDS, ProcessList } from '../mysql-family/process-list'
import { buildReplicationResponse } from './replication'
import { describeClient, isNearLimit, versionOf, type Evidence, type PollContext } from '../mysql-family/server'
import { sharedReportsFor, upstreamOf, type ServerReport, type ServerReports } from '../mysql-family/topology'
import { Waits, withHolders } from '../mysql-family/waits'
import { createClientCounting } from '../mysql-family/client-counters'
import { AccountLimits } from '../mysql-family/client-limits'
import { laggingApplierState } from '../mysql-family/channels'
import { ActivityReader, type ClientFacts } from '../mysql-family/clients/reader'
import { parseGtidsOrEmpty } from './gtid'
import { Dumps } from '../mysql-family/dumps'

const MIN_VERSION = '10.5'
const [ACCESS_DENIED, UNKNOWN_VARIABLE, LOCK_TIMEOUT] = [1227, 1193, 1205]
/** Backups hold the commit lock briefly. It is reported only if it is still held after this time. */
const LOCK_RECHECK_MS = 250

const NODE_REPORTS = new WeakMap<readonly KnownMember[], Map<string, unknown>>()

type BasePollContext = Pick<PollContext, 'engineId' | 'endpoint' | 'known' | 'clock' | 'certificateEndsAtMs' | 'rates'>

/** `Threads_running` also counts this session, the event scheduler and every thread of replication. */
function runningStatements(server: ServerStatus, sources: readonly ReplicationSource[]): number {
  const receivers = sources.filter(({ Slave_IO_Running }) => Slave_IO_Running !== 'No').length
  const appliers = sources.filter(({ Slave_SQL_Running }) => Slave_SQL_Running !== 'No').length
  const replication =
    server.slaves_connected + receivers + appliers + (appliers > 0 ? server.slave_parallel_threads : 0)
  return Math.max(0, server.threads_running - 1 - Number(server.event_scheduler === 'ON') - replication)
}

class MariadbSession implements Session {
  readonly #connection: MemberConnection
  readonly #activity = new ActivityTracker()
  readonly #lockTestSql = commitLockTestSql(`quorate-${randomUUID()}`)
  readonly #isWeightDue = createRefreshSchedule('rarely')
  readonly #marks = new ManagerMarks()
  readonly #waits = new Waits('mariadb')
  readonly #countClients = createClientCounting('mariadb')
  readonly #reads: OptionalReads
  readonly #processes: ProcessList
  readonly #dumps: Dumps
  readonly #limits: AccountLimits
  readonly #clients: ActivityReader
  #nodeReports: NodeReports = new Map()
  #nodesSeen = ''
  #client: Client | null = null
  #reports: ServerReports = new Map()
  #position: string | null = null
  #wasCommitLocked = false
  #hasMissedReport = false
  #weight = 1

  constructor(connection: MemberConnection) {
    this.#connection = connection
    this.#reads = new OptionalReads(connection.requests, async (sql) => this.#client?.query(sql))
    this.#processes = new ProcessList(this.#reads)
    this.#dumps = new Dumps(this.#reads, this.#processes)
    this.#limits = new AccountLimits('mariadb', this.#reads, this.#processes)
    this.#clients = new ActivityReader('mariadb', this.#reads, connection.access)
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
      : this.#readGalera(server, galera, baseContext)
  }

  probe(fresh: MemberConnection): Promise<void> {
    return probeLogin(fresh)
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
          t`the SLAVE MONITOR privilege`,
          `GRANT SLAVE MONITOR ON *.* TO '${this.#connection.access.auth?.user ?? ''}';`,
        ),
      )
    }
    const replicas = await this.#reads.read(QUERIES.replicas, replicasSchema, QUERIES.replicas)
    await this.#marks.refresh((sql) => client.query(sql), server.threads_connected, this.#connection.access)
    const isIdle = this.#isIdle(server, server.gtid_binlog_pos)
    // Galera has no XA.
    const isCommitLocked = await this.#isCommitLocked(client, isIdle && galera === null)
    const context = {
      ...baseContext,
      ...(await this.#readEvidence(server, sources ?? [], galera, baseContext)),
      isCommitLocked,
      sourceStatus: this.#activity.sourceStatus(sources ?? []),
    }
    const before = this.#reports.get(server.server_id)
    const result = buildReplicationResponse(
      { server, sources: sources ?? [], replicas, galera },
      context,
      this.#reports,
    )
    const repoll = this.#needsAnotherPoll(server.server_id, before, baseContext.known) && Promise.resolve()
    return { ...this.#marks.annotate(result, sources ?? []), ...(repoll && { pendingUpdate: repoll }) }
  }

  async #readGalera(
    server: ReplicationStatus['server'],
    galera: GaleraStatus,
    baseContext: BasePollContext,
  ): Promise<MemberResponse> {
    const sources =
      galera.gtid_slave_pos === ''
        ? []
        : ((await this.#reads.read(QUERIES.sources, sourcesSchema, QUERIES.sources)) ?? [])
    if (this.#isWeightDue(this.#connection.access, galera.wsrep_cluster_conf_id, galera.wsrep_cluster_weight)) {
      const options = (await this.#reads.read('wsrep_provider_options', optionsSchema, QUERIES.options))?.[0].options
      this.#weight = Number(/\bpc\.weight = (\d{1,3})\b/.exec(options ?? '')?.[1] ?? this.#weight)
    }
    const evidence = await this.#readEvidence(server, sources, galera, baseContext)
    const context = { ...baseContext, ...evidence, isCommitLocked: false, sourceStatus: new Map() }
    this.#nodeReports = sharedReportsFor(context.known, this.#nodeReports, NODE_REPORTS)
    const response = buildGaleraResponse(galera, { sources, weight: this.#weight }, context, this.#nodeReports)
    // A node outside the primary component is compared with the others, which may have responded later.
    const before = this.#nodesSeen
    this.#nodesSeen = `${this.#nodeReports.size} of ${context.known.length}`
    const isUnsettled = galera.wsrep_cluster_status !== 'Primary' && this.#nodesSeen !== before
    return { ...response, ...(isUnsettled && { pendingUpdate: Promise.resolve() }) }
  }

  async #readEvidence(
    server: ReplicationStatus['server'],
    sources: readonly ReplicationSource[],
    galera: GaleraStatus | null,
    { clock }: BasePollContext,
  ): Promise<Evidence> {
    const running = runningStatements(server, sources)
    const hasBacklog =
      (galera?.wsrep_local_recv_queue ?? 0n) > 0n ||
      sources.some((each) => each.SQL_Delay === 0 && (each.Seconds_Behind_Master ?? 0) >= AGED_SECONDS)
    const threads = hasBacklog || (running > 0 && !server.read_only) ? await this.#processes.threads() : []
    const rows = {
      changed: server.handler_write + server.handler_update + server.handler_delete,
      pageWrites: server.innodb_buffer_pool_write_requests ?? 0,
      read: server.rows_read,
    }
    const logged = server.log_bin ? server.binlog_commits : undefined
    const commits = Number(galera?.wsrep_last_committed ?? logged ?? rows.changed)
    const work = { running, commits, rowsChanged: rows.changed, rowsRead: rows.read }
    const waits = this.#waits.find({ server, atSeconds: clock.value, threads, work })
    return {
      ...(galera?.wsrep_ready !== false && (await this.#readClients(server, sources, galera, running))),
      threads,
      rows,
      clients: this.#countClients({
        server,
        commits: galera?.wsrep_local_commits ?? logged,
        rowsChanged: rows.changed,
        rowsOffered: server.handler_write,
        ...(this.#clients.hasInitConnect && { initConnect: { ownQueries: this.#client?.queryCount ?? 0 } }),
      }),
      waiting: await withHolders(waits, (wait) => lockHolder(this.#reads, this.#processes, wait)),
      dump: await this.#dumps.find(sources),
      accountLimits: await this.#limits.read(server, waits.length === 0 && galera?.wsrep_ready !== false),
      busiestClient: isNearLimit(server) ? describeClient(await this.#processes.busiestClient()) : '',
    }
  }

  #readClients(
    server: ReplicationStatus['server'],
    sources: readonly ReplicationSource[],
    galera: GaleraStatus | null,
    running: number,
  ): Promise<ClientFacts> {
    const replicas = [...this.#reports].filter(
      ([, each]) => each.sourceIds.includes(server.server_id) && each.server.rpl_semi_sync_slave_enabled,
    )
    const pausing = [...this.#nodeReports].filter(([, each]) => each.position.wsrep_flow_control_requested === 'true')
    const hasQueue = galera !== null && galera.wsrep_local_recv_queue > 0n
    return this.#clients.read({
      server,
      applied: parseGtidsOrEmpty(server.gtid_slave_pos).reduce((sum, { sequence }) => sum + Number(sequence), 0),
      isIdle: running === 0,
      commitWait: galera === null ? 'disk' : galera.wsrep_flow_control_active === 'true' ? 'standby' : 'other',
      standbyIds: [...replicas, ...pausing].map(([id]) => id),
      applierState: laggingApplierState(sources) ?? (hasQueue ? '' : undefined),
    })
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
          t`${endpoint} has wsrep_on=OFF: its writes are not replicated, and it does not report its Galera state.`,
          t`Keep clients away from this node. If it has accepted writes, it needs a full state transfer; otherwise run SET GLOBAL wsrep_on = ON.`,
        ),
      )
    }
    return values
  }
}

export const { connect, testConnection } = createSessionDriver(MARIADB, (connection) => new MariadbSession(connection))
export const openCanary = canaryOf(MARIADB_DIALECT)
export const entryProbe = entryProbeOf(MARIADB_DIALECT)
