/** MySQL's side of the shared procedures. */
import * as v from 'valibot'
import { listedNames, t, type Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import { namesOf } from '#console/operations/members'
import type { ClusterSnapshot } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { holdsAny } from '../../mysql-family/operations/accounts'
import { ERRNO, quote, type SqlContext } from '../../mysql-family/operations/control'
import type { ReplicationDialect, Takeover } from '../../mysql-family/operations/dialect'
import { queryColumn, type Member } from '../../mysql-family/operations/state'
import { CATCH_UP } from '../../mysql-family/operations/switchover'
import { countOf, countsBySource, describeSet, formatSet, parseGtidSet, subtract, union } from '../gtid'
import { withoutWriters, type GtidSet } from '../gtid'
import { QUERIES, replicasSchema, type Channel } from '../responses'
import { failoverConditions, switchoverConditions, usesGtids } from './conditions'
import { PERSISTENCE, readStartMode } from './persistence'
import { executedBy, readState, statementsFor, type MysqlState } from './state'

const REPLICA_PRIVILEGES = ['SYSTEM_VARIABLES_ADMIN', 'REPLICATION_SLAVE_ADMIN']

const onChannel = (statement: string, { Connection_name }: Channel, rest?: string): string =>
  [statement, rest, `FOR CHANNEL ${quote(Connection_name)}`].filter(Boolean).join(' ')

const receivedBy = ({ executed, sources }: MysqlState): GtidSet =>
  union(parseGtidSet(executed), ...sources.map(({ Retrieved_Gtid_Set }) => parseGtidSet(Retrieved_Gtid_Set)))

async function whyDiverged(context: SqlContext, member: Member, source: Member): Promise<Explanation | null> {
  // A source sends a transaction shortly before it counts it as executed.
  const own = await executedBy(context, member)
  const errant = await retry(
    async () => subtract(own, await executedBy(context, source)),
    ({ size }) => size > 0,
    CATCH_UP,
  )
  if (errant.size === 0) return null
  return {
    message: t`${member.name} has errant transactions, which ${source.name} lacks: ${describeSet(errant)}.`,
    advice: t`Inspect the transactions with mysqlbinlog. If they changed no data, commit empty transactions with their GTIDs on ${source.name}; otherwise rebuild ${member.name}.`,
  }
}

function whyNoPromotion({ moment: { observations, expected } }: ClusterSnapshot): Explanation | null {
  if (observations.some(({ groups }) => groups.some(({ rule }) => rule === 'last-view')))
    return {
      message: t`Every member of this group accepts writes.`,
      advice: t`Send the clients to another member that is ONLINE.`,
    }
  if (observations.some(({ readings = [] }) => readings.some(({ rule }) => rule === 'mysql.group-member')))
    return {
      message: t`A member belongs to a replication group, which elects its own primary.`,
      advice: t`Attach the group as a cluster, and run the switchover on that cluster.`,
    }
  return expected.length > 1
    ? null
    : {
        message: t`No other members were found.`,
        advice: t.context('mysql')`Add a member, or include an existing member’s address when you attach the cluster.`,
      }
}

async function disconnect(context: SqlContext, { id }: Member): Promise<void> {
  const control = context.control(id)
  const spared = ['system user', 'event_scheduler', 'unauthenticated user', control.user].map(quote).join(', ')
  const clients = `FROM information_schema.PROCESSLIST WHERE USER NOT IN (${spared})
      AND COMMAND NOT LIKE 'Binlog Dump%' AND NOT (USER = ${quote(control.monitoringUser)} AND DB IS NULL)`
  // Later sessions stay, since pools reconnect.
  const [newest = '0'] = await queryColumn(control, `SELECT IFNULL(MAX(ID), 0) ${clients}`)
  let [last, ids] = ['0', [] as string[]]
  do {
    const sql = `SELECT ID ${clients} AND ID > ${quote(last)} AND ID <= ${quote(newest)} ORDER BY ID LIMIT 200`
    ids = await queryColumn(control, sql)
    // The sessions of administrators (SYSTEM_USER) cannot be ended.
    for (const each of ids) await control.kill(context, (last = each), [ERRNO.notOwner])
  } while (ids.length > 0)
}

function warnings({ candidate, siblings }: Takeover<MysqlState>, demoted?: Member): Translations[] {
  const { name } = candidate
  const lacksKey = namesOf(
    [...(demoted ? [{ ...demoted, channel: candidate.channel }] : []), ...siblings].filter(
      ({ channel }) => channel.Master_SSL_Allowed !== 'Yes' && channel.Get_Master_public_key === '0',
    ),
  )
  return lacksKey === ''
    ? []
    : [
        t`${listedNames(lacksKey)} will replicate without TLS. If the replication user authenticates with caching_sha2_password, ${name}’s public key will be required.`,
      ]
}

export const MYSQL_REPLICATION: ReplicationDialect<MysqlState> = {
  keywords: { replica: 'REPLICA', source: 'SOURCE', change: 'CHANGE REPLICATION SOURCE' },
  onChannel,
  // A new address resets the heartbeat unless that is given.
  sourceOptions: ({ host, port }, like) => [
    `SOURCE_HOST = ${quote(host)}`,
    `SOURCE_PORT = ${port}`,
    ...(like.Slave_heartbeat_period > 0 ? [`SOURCE_HEARTBEAT_PERIOD = ${like.Slave_heartbeat_period}`] : []),
  ],
  follow(like, common) {
    const options = [
      ...common,
      'SOURCE_AUTO_POSITION = 1',
      `SOURCE_RETRY_COUNT = ${like.Master_Retry_Count}`,
      `GET_SOURCE_PUBLIC_KEY = ${like.Get_Master_public_key}`,
      ...(like.Master_public_key_path ? [`SOURCE_PUBLIC_KEY_PATH = ${quote(like.Master_public_key_path)}`] : []),
    ]
    return [onChannel(`CHANGE REPLICATION SOURCE TO ${options.join(', ')}`, like), onChannel('START REPLICA', like)]
  },
  statementsFor,
  async readEvents(control, areEnabled) {
    const visible = await queryColumn(
      control,
      `SELECT CONCAT(EVENT_SCHEMA, '.', EVENT_NAME) FROM information_schema.EVENTS
        WHERE STATUS LIKE '${areEnabled ? 'ENABLED' : '%SIDE_DISABLED'}' ORDER BY 1 LIMIT 200`,
    )
    return visible.length > 0 || (await holdsAny(control, ['EVENT'])) ? visible : null
  },
  // The first exists from 8.2, and the second until 8.3.
  readBinlogStatus: (control) => control.read('SHOW BINARY LOG STATUS').catch(() => control.read('SHOW MASTER STATUS')),
  readHostOf: async (source, { id }) =>
    v.parse(replicasSchema, await source.read(QUERIES.replicas)).find(({ Replica_UUID }) => Replica_UUID === id)?.Host,
  readState,
  gtids: {
    logged: ({ executed }) => executed,
    applied: ({ executed }) => executed,
    received: (state) => formatSet(receivedBy(state)),
    resumesAt: ({ executed }) => executed,
    countMissing: (position, target) => Number(countOf(subtract(parseGtidSet(target), parseGtidSet(position)))),
    countLacking: (state, other) =>
      Number(countOf(withoutWriters(subtract(receivedBy(other), receivedBy(state)), [other.server.server_uuid]))),
    counts: (position) => countsBySource(parseGtidSet(position)),
    hasErrant: ({ executed }, source) =>
      withoutWriters(subtract(parseGtidSet(executed), parseGtidSet(source.executed)), [source.server.server_uuid])
        .size > 0,
    whyDiverged,
  },
  usesGtids,
  canRepoint: usesGtids,
  semiSync: ({ server }) => ({
    isSource: server.rpl_semi_sync_source_enabled,
    isReplica: server.rpl_semi_sync_replica_enabled === true,
    timeoutMs: String(server.rpl_semi_sync_source_timeout),
    replicaCount: server.rpl_semi_sync_source_wait_for_replica_count,
    settings: {
      rpl_semi_sync_source_timeout: String(server.rpl_semi_sync_source_timeout),
      rpl_semi_sync_source_wait_for_replica_count: String(server.rpl_semi_sync_source_wait_for_replica_count),
      rpl_semi_sync_source_wait_no_replica: server.rpl_semi_sync_source_wait_no_replica,
      rpl_semi_sync_source_wait_point: server.rpl_semi_sync_source_wait_point,
      rpl_semi_sync_source_enabled: server.rpl_semi_sync_source_enabled === true,
    },
  }),
  readOnly: 'super_read_only',
  persistence: PERSISTENCE,
  readStartMode,
  disconnect,
  privileges: {
    primary: [...REPLICA_PRIVILEGES, 'PROCESS', 'CONNECTION_ADMIN'],
    candidate: [...REPLICA_PRIVILEGES, 'RELOAD'],
    replica: ['REPLICATION_SLAVE_ADMIN'],
    restarted: REPLICA_PRIVILEGES,
    semiSync: [],
    events: [],
  },
  whyNoPromotion,
  switchoverConditions,
  failoverConditions,
  warnings,
}
