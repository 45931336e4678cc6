/** Polls a server, and detects whether it is a member of a group. */
import * as v from 'valibot'
import { t, type Text } from '#core/base'
import { connectionError, DriverError, missingPrivilegeError, versionTooOldError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import type { MemberResponse } from '../../engine'
import { MEMBERS_MAX } from '../../limits'
import type { KnownMember } from '../../polling/membership'
import { timed } from '../../polling/observation-builders'
import { createRates } from '../../polling/rates'
import type { Session } from '../../polling/session'
import { ActivityTracker } from '../mysql-family/activity'
import { laggingApplierState } from '../mysql-family/channels'
import { ActivityReader, type ClientFacts } from '../mysql-family/clients/reader'
import { openClient, probeLogin, type Client as OpenClient } from '../mysql-family/connection'
import { otherServerError } from '../mysql-family/dialect'
import { ManagerMarks } from '../mysql-family/managers'
import { OptionalReads, type Query } from '../mysql-family/optional-reads'
import { versionOf, type PollContext } from '../mysql-family/server'
import { sharedReportsFor } from '../mysql-family/topology'
import { isVersionAtLeast } from '../../versions'
import { DIALECT } from './dialect'
import { EvidenceReader } from './evidence'
import { buildGroupResponse, isInView } from './group'
import { countOf } from './gtid'
import { buildReplicationResponse, OUTSIDE_GROUPS } from './replication'
import { readChannels, readExecuted, readOptional } from './reads'
import {
  clockSchema,
  groupSchema,
  heartbeatsSchema,
  QUERIES,
  replicasSchema,
  serverSchema,
  valuesOf,
} from './responses'
import type { GroupRow, ServerStatus, Status } from './responses'
import type { ServerReports } from './server'
import { SPEC } from './spec'

const MIN_VERSION = '8.0.29'
const THREAD_COLUMNS = 'PROCESSLIST_COMMAND, PROCESSLIST_HOST, PROCESSLIST_STATE, PROCESSLIST_TIME'

type Client = Pick<OpenClient, 'query' | 'queryCount' | 'close'>

export class MysqlSession implements Session {
  readonly #connection: MemberConnection
  readonly #open: () => Promise<Client>
  readonly #activity = new ActivityTracker()
  readonly #rates = createRates<'mysql.rows-changed' | 'mysql.conflicts'>()
  readonly #marks = new ManagerMarks()
  readonly #reads: OptionalReads
  readonly #evidence: EvidenceReader
  readonly #clients: ActivityReader
  #client: Client | null = null
  #reports: ServerReports = new Map()
  /** What the last response was derived from, of the other servers' reports. */
  #basis = ''

  constructor(connection: MemberConnection, open = (): Promise<Client> => openClient(connection, DIALECT)) {
    this.#open = open
    this.#connection = connection
    this.#reads = new OptionalReads(connection.requests, async (sql) => this.#client?.query(sql))
    this.#evidence = new EvidenceReader(this.#reads)
    this.#clients = new ActivityReader('mysql', this.#reads, connection.access)
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    this.#reports = sharedReportsFor(known, this.#reports)
    const client = (this.#client ??= await this.#open())
    const clock = await timed(async () => v.parse(clockSchema, await client.query(QUERIES.clock))[0].seconds)
    const server = await this.#readServer(client)
    const query: Query = (sql) => client.query(sql)
    const executed = await readExecuted(query)
    const readHeartbeats = () =>
      this.#reads.read('performance_schema.replication_connection_status', heartbeatsSchema, QUERIES.heartbeats)
    const channels = await this.#evidence.withWorkerErrors(
      (await readChannels(query, readHeartbeats)) ??
        this.#lacks(t`the REPLICATION CLIENT privilege`, 'REPLICATION CLIENT ON *.*'),
    )
    const status: Status = { server, executed, channels }
    const group = server.group_replication_group_name === '' ? null : await this.#readGroup(query)
    const followers = [...this.#reports.values()].filter(({ sourceIds }) => sourceIds.includes(server.server_uuid))
    const evidence = await this.#evidence.read(status, clock.value, followers.length, {
      ...(this.#clients.hasInitConnect && { initConnect: { ownQueries: client.queryCount } }),
    })
    const own = group?.find(({ MEMBER_ID }) => MEMBER_ID === server.server_uuid)
    const context: PollContext = {
      ...evidence,
      ...(await this.#readClients(status, group ?? [])),
      engineId: 'mysql',
      endpoint: this.#connection.endpoint,
      known,
      clock,
      certificateEndsAtMs: this.#connection.certificateExpiresAtMs,
      rates: {
        ...this.#activity.rates(server, null, client.queryCount, 'mysql'),
        ...this.#rates({
          'mysql.rows-changed':
            (server.innodb_rows_inserted ?? NaN) +
            (server.innodb_rows_updated ?? NaN) +
            (server.innodb_rows_deleted ?? NaN),
          'mysql.conflicts': own?.conflicts ?? NaN,
        }),
      },
      isCommitLocked: false,
      sourceStatus: this.#activity.sourceStatus(channels),
    }
    const replicaHosts =
      evidence.threads?.flatMap(({ host, sessions }) =>
        host === null ? [] : Array<string>(Math.min(sessions, MEMBERS_MAX)).fill(host),
      ) ?? []
    const isInGroup = own !== undefined && isInView(own)
    // A server may be configured for a group that it never joins.
    const isReplication =
      group === null ||
      known.some(({ notes }) => notes?.[OUTSIDE_GROUPS] !== undefined) ||
      (known.length === 0 && !isInGroup && channels.length + replicaHosts.length > 0)
    const replicas = isReplication ? await this.#reads.read(QUERIES.replicas, replicasSchema, QUERIES.replicas) : null
    // A primary would pass for a single server.
    const isBlind = evidence.threads === null && this.#reads.isDenied('performance_schema.threads')
    if (isReplication && isBlind && replicas === null && channels.length === 0 && known.length <= 1)
      this.#lacks(t`a privilege to see replicas`, `SELECT (${THREAD_COLUMNS}) ON performance_schema.threads`)
    if (isReplication) await this.#marks.refresh(query, server.threads_connected, this.#connection.access)
    const response = isReplication
      ? buildReplicationResponse({ ...status, replicas, replicaHosts, isInGroup }, context, this.#reports)
      : buildGroupResponse(status, group, context, this.#reports)
    const repoll = this.#hasNewBasis(known) && Promise.resolve()
    return { ...this.#marks.annotate(response, channels), ...(repoll && { pendingUpdate: repoll }) }
  }

  probe(fresh: MemberConnection): Promise<void> {
    return probeLogin(fresh, DIALECT)
  }

  close(): void {
    this.#client?.close()
  }

  /**
   * Servers respond in any order, and each is evaluated against the others' reports. A one-shot check therefore polls
   * again until these have settled.
   */
  #hasNewBasis(known: readonly KnownMember[]): boolean {
    const before = this.#basis
    this.#basis = known
      .map(({ id }) => this.#reports.get(id))
      .map((each) => each && [each.isPrimary, each.sourceIds, each.gap?.reason, each.view?.number].join())
      .join(' ')
    return known.length > 1 && this.#basis !== before
  }

  #readClients({ server, executed, channels }: Status, group: readonly GroupRow[]): Promise<ClientFacts> {
    const own = group.find(({ MEMBER_ID }) => MEMBER_ID === server.server_uuid)
    const hasQueue = (own?.queued ?? 0) > 0
    const isTakingOver = own?.MEMBER_ROLE === 'PRIMARY' && server.read_only
    const replicas = [...this.#reports].filter(
      ([, each]) => each.sourceIds.includes(server.server_uuid) && each.server.rpl_semi_sync_replica_enabled,
    )
    return this.#clients.read({
      server,
      applied: Number(countOf(executed)),
      mayHoldQueries: hasQueue || isTakingOver || group.some(({ MEMBER_STATE }) => MEMBER_STATE === 'UNREACHABLE'),
      commitWait: own === undefined ? 'disk' : 'other',
      standbyIds: replicas.map(([id]) => id),
      applierState: laggingApplierState(channels) ?? (hasQueue ? '' : undefined),
    })
  }

  async #readServer(client: Client): Promise<ServerStatus> {
    const values = valuesOf(await client.query(QUERIES.variables), await client.query(QUERIES.counters))
    const version = versionOf(values['version'] ?? '').slice(0, 40)
    if (values['version']?.includes('MariaDB')) throw otherServerError(this.#connection, { id: 'mariadb', version })
    if (!isVersionAtLeast(version, MIN_VERSION))
      throw new DriverError(versionTooOldError(this.#connection.endpoint, SPEC, version, MIN_VERSION))
    const server = v.parse(serverSchema, values)
    // Each of these would pass for a primary of its own.
    if (!/^(none)?$/i.test(server.wsrep_provider))
      this.#unsupported(
        t`a MySQL Galera node, as in Percona XtraDB Cluster`,
        t`Quorate supports Galera only on MariaDB.`,
      )
    if (server.aurora_version !== undefined && server.innodb_read_only === true)
      this.#unsupported(t`an Amazon Aurora reader`, t`Attach only the cluster endpoint, which points to the writer.`)
    return server
  }

  #unsupported(what: Text, hint: Text): never {
    const message = t`${this.#connection.endpoint} is ${what}, which is not supported.`
    throw new DriverError(connectionError('bad-answer', 'unknown', 'status', message, hint))
  }

  async #readGroup(query: Query) {
    return (
      (await readOptional(query, groupSchema, QUERIES.group)) ??
      this.#lacks(
        t`SELECT on the Group Replication tables`,
        'SELECT ON performance_schema.replication_group_members',
        'SELECT ON performance_schema.replication_group_member_stats',
      )
    )
  }

  #lacks(privilege: Text, ...grants: readonly string[]): never {
    const { endpoint, access } = this.#connection
    const statements = grants.map((grant) => `GRANT ${grant} TO '${access.auth?.user ?? ''}';`)
    throw new DriverError(missingPrivilegeError(endpoint, privilege, statements.join(' ')))
  }
}
