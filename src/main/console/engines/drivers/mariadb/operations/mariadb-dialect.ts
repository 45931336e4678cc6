/** MariaDB's side of the shared procedures. */
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { t, TextError } from '#core/base'
import { isUnknown } from '#core/observation'
import type { ClusterSnapshot } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import {
  formatGtids,
  latestPerDomain,
  parseGtids,
  parseGtidsOrEmpty,
  sequenceIn,
  sequencesByDomain,
  type Gtid,
} from '../gtid'
import { containsGtid } from '../promotion'
import {
  FIELDS,
  QUERIES,
  replicasSchema,
  replicationSchema,
  rows,
  sourceSchema,
  variableRowsSchema,
} from '../../mysql-family/responses'
import { PRIVILEGES, readOnlyBinds, replicationLogin } from '../../mysql-family/operations/accounts'
import { quote, type SqlContext } from '../../mysql-family/operations/control'
import { setGlobal, type ReplicationDialect } from '../../mysql-family/operations/dialect'
import { isGalera } from '../../mysql-family/operations/layout'
import { modeBy, readOnHost, UNKNOWN_MODE } from '../../mysql-family/operations/start-options'
import { queryColumn, mayBeServer, wrongServerError, type Member } from '../../mysql-family/operations/state'

const DISCONNECT = { timeoutMs: 2_000, intervalMs: 5 }
const { count, flag, name } = FIELDS

const settingsSchema = v.object({
  ...v.pick(replicationSchema, [
    'version',
    'hostname',
    'port',
    'server_id',
    'read_only',
    'tx_read_only',
    'transaction_read_only',
    'innodb_read_only',
    'innodb_force_recovery',
    'log_bin',
    'log_slave_updates',
    'gtid_slave_pos',
    'gtid_binlog_pos',
    'gtid_binlog_state',
    'gtid_current_pos',
    'rpl_semi_sync_master_enabled',
    'rpl_semi_sync_master_wait_no_slave',
  ]).entries,
  /** As text: it may exceed what a number holds. */
  rpl_semi_sync_master_timeout: FIELDS.digits,
  rpl_semi_sync_master_wait_point: v.picklist(['AFTER_SYNC', 'AFTER_COMMIT']),
  rpl_semi_sync_slave_enabled: flag,
  report_host: v.nullish(name, ''),
  report_port: count,
  event_scheduler: name,
  sync_binlog: count,
  innodb_flush_log_at_trx_commit: v.optional(count),
})
const SETTINGS = `SHOW GLOBAL VARIABLES WHERE Variable_name IN ('${Object.keys(settingsSchema.entries).join("', '")}')`

const channelSchema = v.object({
  ...sourceSchema.entries,
  Master_User: name,
  Master_Log_File: FIELDS.text,
  /** NULL between two stages of the thread. */
  Slave_SQL_Running_State: v.nullish(FIELDS.text, ''),
  Connect_Retry: count,
  Master_SSL_Allowed: name,
  Master_SSL_Verify_Server_Cert: name,
  Master_SSL_CA_File: FIELDS.text,
  Master_SSL_CA_Path: FIELDS.text,
  Master_SSL_Cert: FIELDS.text,
  Master_SSL_Key: FIELDS.text,
})

interface MariadbState {
  readonly server: v.InferOutput<typeof settingsSchema>
  readonly sources: readonly v.InferOutput<typeof channelSchema>[]
}

async function readState(context: SqlContext, member: Member): Promise<MariadbState> {
  const connection = context.control(member.id)
  const sources = v.parse(rows(channelSchema), await connection.read(QUERIES.sources))
  const variables = v.parse(variableRowsSchema, await connection.read(SETTINGS))
  const server = v.parse(settingsSchema, Object.fromEntries(variables.map((row) => [row.Variable_name, row.Value])))
  if (mayBeServer(member, server.server_id)) return { server, sources }
  throw wrongServerError(member, server.server_id)
}

/** A position that cannot be parsed must not pass for an empty one, which everybody has reached. */
export function positionOf(...lists: readonly string[]): Gtid[] {
  return latestPerDomain(
    lists.flatMap((list) => {
      const gtids = parseGtids(list)
      if (isUnknown(gtids)) throw new TextError(t`A GTID position is malformed, or has too many domains`)
      return gtids
    }),
  )
}

const appliedBy = ({ server }: MariadbState): Gtid[] => positionOf(server.gtid_current_pos, server.gtid_slave_pos)
const receivedBy = (state: MariadbState): Gtid[] =>
  latestPerDomain([...appliedBy(state), ...positionOf(...state.sources.map(({ Gtid_IO_Pos }) => Gtid_IO_Pos))])

/** Returns how many transactions of `target` are not in `position`. */
const countMissing = (position: readonly Gtid[], target: readonly Gtid[]): number =>
  target.reduce((sum, { domain, sequence }) => sum + Math.max(0, Number(sequence - sequenceIn(position, domain))), 0)

/** Returns the writes of `state`'s own server that `other` lacks. `other` must have been read later. */
const errantGtids = ({ server }: MariadbState, other: MariadbState): Gtid[] =>
  parseGtidsOrEmpty(server.gtid_binlog_state).filter(
    (gtid) => gtid.writer === server.server_id && !containsGtid(other, gtid),
  )

async function whyDiverged(context: SqlContext, member: Member, source: Member): Promise<Explanation | null> {
  const errant = formatGtids(errantGtids(await readState(context, member), await readState(context, source)))
  if (errant === '') return null
  return {
    message: t`${member.name} has local writes that ${source.name} lacks, up to GTID ${errant}.`,
    advice: t`Inspect those writes with mariadb-binlog, and reapply any that you need on ${source.name}. Then rebuild ${member.name} from a backup of ${source.name}.`,
  }
}

function whyNoPromotion(cluster: ClusterSnapshot): Explanation | null {
  const { observations, expected } = cluster.moment
  if (isGalera(cluster))
    return {
      message: t`Galera has no primary: every node accepts writes.`,
      advice: t`Send the clients to another node that is Synced.`,
    }
  if (observations.some(({ readings = [] }) => readings.some(({ rule }) => rule === 'mariadb.galera-node')))
    return {
      message: t`A member is a Galera node, and read_only would not stop the other nodes from writing.`,
      advice: t`Stop writes on all nodes, then promote the new primary by hand.`,
    }
  return expected.length > 1
    ? null
    : {
        message: t`No replicas were found.`,
        advice: t`Add a replica, or include an existing replica’s address when you attach the cluster.`,
      }
}

/** Also ends the writes that wait for the lock, and then releases it. */
async function disconnect(context: SqlContext, { id }: Member): Promise<void> {
  const control = context.control(id)
  const clients = `FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID()
        AND USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user') AND COMMAND NOT IN ('Binlog Dump', 'Daemon')
        AND NOT (USER = ${quote(control.monitoringUser)} AND DB IS NULL AND IFNULL(STATE, '') NOT LIKE 'Waiting for%')`
  const [last = '0'] = await queryColumn(control, `SELECT IFNULL(MAX(ID), 0) ${clients}`)
  await waitUntil(async () => {
    // A later session may stay, unless it is about to write.
    const ids = await queryColumn(
      control,
      `SELECT ID ${clients} AND (ID <= ${quote(last)} OR STATE = 'Waiting for backup lock') ORDER BY COMMAND = 'Killed' LIMIT 200`,
    )
    for (const each of ids) await control.kill(context, each)
    return ids.length === 0
  }, DISCONNECT)
  await control.releaseReadLock()
}

export const optionGroups = (series: string): string[] => [
  'server',
  'client-server',
  'galera',
  ...['mysqld', 'mariadb', 'mariadbd'].flatMap((group) => [group, `${group}-${series}`]),
]

export const MARIADB_REPLICATION: ReplicationDialect<MariadbState> = {
  keywords: { replica: 'SLAVE', source: 'MASTER', change: 'CHANGE MASTER' },
  onChannel: (statement, { Connection_name }, rest) =>
    [statement, Connection_name && quote(Connection_name), rest].filter(Boolean).join(' '),
  // A new address resets the heartbeat unless that is given.
  sourceOptions: ({ host, port }, like) => [
    `MASTER_HOST = ${quote(host)}`,
    `MASTER_PORT = ${port}`,
    `MASTER_USE_GTID = ${like.Using_Gtid === 'Current_Pos' ? 'current_pos' : 'slave_pos'}`,
    `MASTER_HEARTBEAT_PERIOD = ${like.Slave_heartbeat_period}`,
  ],
  follow: (_like, common, position) => [
    `SET GLOBAL gtid_slave_pos = ${position}`,
    `CHANGE MASTER TO ${common.join(', ')}`,
    'START SLAVE',
  ],
  statementsFor: (_context, _member, settings) => Promise.resolve(setGlobal(settings)),
  readEvents: (control, areEnabled) =>
    queryColumn(
      control,
      `SELECT CONCAT(db, '.', name) FROM mysql.event
        WHERE status = '${areEnabled ? 'ENABLED' : 'SLAVESIDE_DISABLED'}' ORDER BY 1 LIMIT 200`,
    ),
  readBinlogStatus: (control) => control.query('SHOW MASTER STATUS'),
  readHostOf: async (source, { id }) =>
    v.parse(replicasSchema, await source.query(QUERIES.replicas)).find(({ Server_id }) => Server_id === id)?.Host,
  readState,
  gtids: {
    logged: ({ server }) => formatGtids(positionOf(server.gtid_binlog_pos)),
    applied: (state) => formatGtids(appliedBy(state)),
    received: (state) => formatGtids(receivedBy(state)),
    resumesAt: ({ server }) => formatGtids(positionOf(server.gtid_binlog_pos, server.gtid_slave_pos)),
    countMissing: (position, target) => countMissing(positionOf(position), positionOf(target)),
    countLacking: (state, other) => countMissing(receivedBy(state), receivedBy(other)),
    counts: (position) => sequencesByDomain(positionOf(position)),
    hasErrant: (state, source) => errantGtids(state, source).length > 0,
    whyDiverged,
  },
  usesGtids: ({ Using_Gtid }) => Using_Gtid !== 'No',
  canRepoint: () => true,
  semiSync: ({ server }) => ({
    isSource: server.rpl_semi_sync_master_enabled,
    isReplica: server.rpl_semi_sync_slave_enabled,
    timeoutMs: server.rpl_semi_sync_master_timeout,
    replicaCount: 1,
    settings: {
      rpl_semi_sync_master_timeout: server.rpl_semi_sync_master_timeout,
      rpl_semi_sync_master_wait_point: server.rpl_semi_sync_master_wait_point,
      rpl_semi_sync_master_wait_no_slave: server.rpl_semi_sync_master_wait_no_slave,
      rpl_semi_sync_master_enabled: server.rpl_semi_sync_master_enabled,
    },
  }),
  readOnly: 'read_only',
  persistence: null,
  readStartMode: async (context, cluster, member) =>
    (await readOnHost(context, cluster, member, optionGroups, (options) => modeBy(options, 'read_only'))) ??
    UNKNOWN_MODE,
  disconnect,
  privileges: PRIVILEGES,
  whyNoPromotion,
  switchoverConditions: ({ primary, candidate, siblings }) => [
    replicationLogin(candidate, siblings, primary),
    ...readOnlyBinds(primary),
  ],
  failoverConditions: ({ candidate, siblings }) => [replicationLogin(candidate, siblings)],
}
