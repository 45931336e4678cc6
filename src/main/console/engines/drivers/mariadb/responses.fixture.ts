/** Responses of MariaDB 10.11.19 and Galera 26.4.23, trimmed to the fields that are read. */
import * as v from 'valibot'
import { messagesOfRules } from '#contract/engines'
import { DEFAULT_THRESHOLDS, derive, renderMessage, type LocalizedMessage } from '#core/observe'
import { unreachableObservation, type NodeObservation } from '#core/observation'
import { ProgressTracker } from '#core/progress'
import type { MemberResponse } from '../../engine'
import { SPEC } from '../mysql-family/spec'
import type { PollContext } from '../mysql-family/server'

export const NOW = 1_798_224_234_013
const SERVER = {
  version: '10.11.19-MariaDB-0+deb12u1-log',
  port: '3306',
  max_connections: '151',
  threads_connected: '1',
  threads_running: '1',
  slaves_connected: '0',
  read_only: 'OFF',
  gtid_slave_pos: '',
  tx_read_only: 'OFF',
  innodb_read_only: 'OFF',
  innodb_force_recovery: '0',
  questions: '12',
  slow_queries: '0',
  handler_write: '0',
  handler_update: '0',
  handler_delete: '0',
  binlog_bytes_written: '1434',
  innodb_row_lock_current_waits: '0',
}

export const PRIMARY = {
  ...SERVER,
  hostname: 'db1',
  server_id: '1',
  gtid_binlog_pos: '0-1-7',
  gtid_binlog_state: '0-1-7',
  gtid_current_pos: '0-1-7',
  slaves_connected: '2',
  log_bin: 'ON',
  log_slave_updates: 'ON',
  auto_increment_increment: '1',
  rpl_semi_sync_master_wait_no_slave: 'ON',
  rpl_semi_sync_master_wait_sessions: '0',
  rpl_semi_sync_master_yes_tx: '0',
  rpl_semi_sync_master_enabled: 'ON',
  rpl_semi_sync_master_timeout: '10000',
  rpl_semi_sync_master_status: 'ON',
  rpl_semi_sync_master_clients: '2',
}
export const REPLICAS = [
  { Server_id: '3', Host: 'db3', Port: '3306' },
  { Server_id: '2', Host: 'db2', Port: '3306' },
]
export const REPLICA = {
  ...PRIMARY,
  read_only: 'ON',
  gtid_slave_pos: '0-1-7',
  slaves_connected: '0',
  rpl_semi_sync_master_enabled: 'OFF',
  rpl_semi_sync_master_status: 'OFF',
  rpl_semi_sync_master_clients: '0',
}
export const SOURCE = {
  Connection_name: '',
  Master_Host: 'db1',
  Master_Port: '3306',
  Slave_IO_Running: 'Yes',
  Slave_SQL_Running: 'Yes',
  Seconds_Behind_Master: '0' as string | null,
  Last_IO_Error: '',
  Last_SQL_Error: '',
  Master_Server_Id: '1',
  Using_Gtid: 'Slave_Pos',
  Gtid_IO_Pos: '0-1-7',
  SQL_Delay: '0',
  Last_IO_Errno: '0',
  Read_Master_Log_Pos: '1790',
  Slave_received_heartbeats: '0',
  Slave_heartbeat_period: '30.000',
  Replicate_Do_DB: '',
}
export const SQL_FAILED = {
  Slave_SQL_Running: 'No',
  Seconds_Behind_Master: null,
  Gtid_IO_Pos: '7-1-9007199254740993,0-1-8',
  Last_SQL_Error:
    "Error 'Duplicate entry '1' for key 'PRIMARY'' on query. Default database: ''. Query: 'INSERT INTO shop.orders VALUES (1)'",
}
export const CONNECTING = {
  Slave_IO_Running: 'Connecting',
  Seconds_Behind_Master: null,
  Last_IO_Errno: '2003',
  Last_IO_Error: `error connecting to master 'copier@db1:3306' - retry-time: 1  maximum-retries: 100000  message: Can't connect to server on 'db1' (111 "Connection refused")`,
}

export const SYNCED = {
  ...SERVER,
  wsrep_cluster_address: 'gcomm://db1:4567,db2,db3?pc.wait_prim=no',
  wsrep_desync: 'OFF',
  wsrep_last_committed: '7',
  wsrep_local_commits: '2',
  wsrep_local_send_queue: '0',
  wsrep_local_recv_queue: '0',
  wsrep_flow_control_paused_ns: '0',
  wsrep_flow_control_requested: 'false',
  wsrep_local_state_comment: 'Synced',
  wsrep_incoming_addresses: 'AUTO,AUTO,AUTO',
  wsrep_cluster_weight: '3',
  wsrep_cluster_conf_id: '3',
  wsrep_cluster_size: '3',
  wsrep_cluster_state_uuid: '1fbfd664-0093-11f2-932e-c630089a143e',
  wsrep_cluster_status: 'Primary',
  wsrep_local_index: '0',
  wsrep_provider_version: '4.23(rXXXX)',
  wsrep_ready: 'ON',
  wsrep_flow_control_active: 'false',
  wsrep_cluster_name: 'my_wsrep_cluster',
  wsrep_reject_queries: 'NONE',
  wsrep_desync_count: '0',
  wsrep_evs_state: 'OPERATIONAL',
  wsrep_local_cert_failures: '0',
  wsrep_local_bf_aborts: '0',
}
export const OF_TWO = {
  wsrep_last_committed: '8',
  wsrep_incoming_addresses: 'AUTO,AUTO',
  wsrep_cluster_weight: '2',
  wsrep_cluster_conf_id: '4',
  wsrep_cluster_size: '2',
}
export const NON_PRIMARY = {
  wsrep_local_state_comment: 'Initialized',
  wsrep_incoming_addresses: 'AUTO',
  wsrep_cluster_weight: '0',
  wsrep_cluster_conf_id: '18446744073709551615',
  wsrep_cluster_size: '1',
  wsrep_cluster_status: 'non-Primary',
  wsrep_ready: 'OFF',
}
export const DISCONNECTED = {
  ...NON_PRIMARY,
  wsrep_incoming_addresses: '',
  wsrep_cluster_size: '0',
  wsrep_cluster_status: 'Disconnected',
  wsrep_local_index: '18446744073709551615',
}

export const pollContextAt = (n: number, idOf: (n: number) => string, knownCount = 3): PollContext => ({
  engineId: 'mariadb',
  endpoint: `db${n}:3306`,
  clock: { value: NOW / 1_000, requestedAtMs: NOW, rttMs: 1 },
  certificateEndsAtMs: Infinity,
  rates: {},
  isCommitLocked: false,
  threads: [],
  rows: { changed: 0, read: 0, pageWrites: 0 },
  waiting: [],
  busiestClient: '',
  sourceStatus: new Map(),
  known: [1, 2, 3]
    .slice(0, knownCount)
    .map((each) => ({ id: idOf(each), name: `db${each}`, addresses: [`db${each}:3306`], voter: true })),
})

type Responses = readonly (MemberResponse | string)[]

const inWords = (sentence: LocalizedMessage): string => renderMessage(sentence, messagesOfRules(SPEC.rules, 'en'))

/**
 * Returns what the console derives from the reports of db1, db2 and so on. A string is the ID of a member that is down.
 */
export const deriveFrom = (...responses: Responses) => deriveAfter(0, () => responses)

/** The same after the members were polled each second for so long. */
export function deriveAfter(seconds: number, respond: (second: number) => Responses) {
  const tracker = new ProgressTracker()
  const poll = (second: number) =>
    respond(second).map((answer, at): NodeObservation => {
      const about = {
        clusterId: 'c',
        name: `db${at + 1}`,
        atMs: NOW - 1_000 * (seconds - second),
        source: { endpoint: `db${at + 1}:3306`, path: 'direct' },
      } as const
      return typeof answer === 'string'
        ? unreachableObservation({ ...about, nodeId: answer }, 'refused', '')
        : tracker.judge({ ...answer.report, ...about, nodeId: v.parse(v.string(), answer.memberId) }, answer.progress)
    })
  for (let second = 0; second < seconds; second += 1) poll(second)
  const observations = poll(seconds)
  const expected = observations.map(({ nodeId, name, source }) => ({
    id: nodeId,
    name,
    endpoint: source.endpoint,
    voter: true,
  }))
  const derivation = derive({ clusterId: 'c', atMs: NOW, expected, observations }, NOW, {
    ...DEFAULT_THRESHOLDS,
    engineRules: Object.fromEntries(SPEC.rules.map((rule) => [rule.code, rule])),
  })
  return {
    ...derivation,
    text: inWords(derivation.sentence),
    codes: derivation.issues.map(({ code }) => code),
    told: derivation.issues.map(({ sentence }) => inWords(sentence)),
  }
}
