/** What a server is asked, and what its answers must look like. Every value arrives as text. */
import * as v from 'valibot'
import { endpointSchema } from '../../../../contract/engines'
import { endpointAt } from '../membership'

const TEXT_CHARACTERS_MAX = 4_096
const ERROR_CHARACTERS_MAX = 300
const ROWS_MAX = 256

const text = v.pipe(v.string(), v.maxLength(TEXT_CHARACTERS_MAX))
const name = v.pipe(v.string(), v.maxLength(255))
const digits = v.pipe(v.string(), v.regex(/^\d{1,20}$/))
const count = v.pipe(digits, v.toNumber())
const wide = v.pipe(v.string(), v.regex(/^-?\d{1,20}$/), v.toBigint())
/** `read_only` has further words for "on" from MariaDB 12. */
const flag = v.pipe(name, v.transform((word) => word !== 'OFF'))
/** The last error of a thread, without the statement and the row that it may quote: they may hold secrets. */
const error = v.pipe(v.string(), v.transform((said) => said.slice(0, TEXT_CHARACTERS_MAX).replace(/\.? Default database: .*/s, '').replace(/entry '.*' for key/s, "entry '…' for key").slice(0, ERROR_CHARACTERS_MAX).replace(/[.\s]+$/, '')))
const rows = <Row extends v.GenericSchema>(row: Row) => v.pipe(v.array(row), v.maxLength(ROWS_MAX))

/** Variables and counters are named in lower case. */
const SERVER = { version: name, hostname: name, port: count, max_connections: count, threads_connected: count }
export const serverSchema = v.object(SERVER)

export const replicationSchema = v.object({
  ...SERVER, server_id: digits, read_only: flag, gtid_binlog_pos: text, gtid_slave_pos: text, gtid_current_pos: text, slaves_connected: count,
  rpl_semi_sync_master_enabled: flag, rpl_semi_sync_master_timeout: count, rpl_semi_sync_master_status: flag, rpl_semi_sync_master_clients: count,
})

export const galeraSchema = v.object({
  ...SERVER, wsrep_node_name: name, wsrep_cluster_address: text, wsrep_desync: flag, wsrep_provider_version: name, wsrep_ready: flag,
  wsrep_cluster_status: name, wsrep_cluster_state_uuid: name, wsrep_cluster_conf_id: wide, wsrep_cluster_size: count, wsrep_local_index: wide,
  wsrep_incoming_addresses: text, wsrep_cluster_weight: v.optional(count), wsrep_local_state_comment: name, wsrep_last_committed: wide,
  wsrep_local_recv_queue: wide, wsrep_local_send_queue: count, wsrep_flow_control_paused_ns: wide, wsrep_flow_control_requested: v.optional(name),
})

export const sourcesSchema = rows(v.object({
  Connection_name: name, Master_Host: name, Master_Port: count, Master_Server_Id: digits, Using_Gtid: name, Gtid_IO_Pos: v.string(),
  Slave_IO_Running: name, Slave_SQL_Running: name, Last_IO_Error: error, Last_SQL_Error: error, Seconds_Behind_Master: v.nullable(count), SQL_Delay: count,
}))
export const replicasSchema = rows(v.object({ Server_id: digits, Host: name, Port: count }))
export const namedSchema = rows(v.object({ Variable_name: name, Value: v.nullable(v.string()) }))
export const clockSchema = v.strictTuple([v.object({ seconds: v.pipe(name, v.toNumber()) })])

const NAMES = Object.keys({ ...replicationSchema.entries, ...galeraSchema.entries }).map((each) => `'${each}'`).join(', ')

/** None of these reads a table, so a member of Galera answers them outside the primary component, too. */
export const QUESTIONS = {
  clock: 'SELECT @@timestamp AS seconds',
  variables: `SHOW GLOBAL VARIABLES WHERE Variable_name IN (${NAMES})`,
  counters: `SHOW GLOBAL STATUS WHERE Variable_name IN (${NAMES})`,
  sources: 'SHOW ALL SLAVES STATUS',
  replicas: 'SHOW SLAVE HOSTS',
} as const

const USUAL_PORT = 3306

/** Servers that share a host differ by their ports. */
export const nameAt = (host: string, port: number): string => (port === USUAL_PORT ? host : endpointAt(host, port))

/** Where a member is asked that the server at `teller` names. Its loopback is its own host. Null if this is no address. */
export function endpointNamed(host: string, port: number, teller: string): string | null {
  const isBeside = ['localhost', '127.0.0.1', '::1'].includes(host) && (teller === '127.0.0.1' || !teller.startsWith('127.'))
  const endpoint = endpointAt(isBeside ? teller : host, port)
  return port > 0 && port < 2 ** 16 && v.is(endpointSchema, endpoint) ? endpoint : null
}
