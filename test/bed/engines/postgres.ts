/** A primary with two asynchronous standbys, each with a slot. */
import path from 'node:path'
import pg from 'pg'
import { PostgresServer, QUICK_COPY, QUICK_INIT, TEST_PARAMETERS } from '../../recipes/postgres'
import { grantsOf, operatorGrantsOf } from '../../integration/engines/support/grants'
import { program } from '../../integration/engines/support/postgres'
import { installed } from '../../integration/engines/support/servers'
import { BULK, PASSWORD, template, type Engine } from '../engine'
import { DATA, type Host } from '../host'

export const FOLDERS = { pgdata: `${DATA}/pg`, binDir: path.dirname(program('postgres')) }
export const HBA = [
  'local all all trust',
  'host all,replication postgres,app all trust',
  'host all,replication all all scram-sha-256',
]
export const PARAMETERS = { unix_socket_directories: '/tmp', ...TEST_PARAMETERS, wal_retrieve_retry_interval: '500ms' }
export const SCHEMA = `create table written (id text); create role app login; grant insert on written to app;
  create table bulk (body text);
  ${grantsOf('postgres', /^CREATE ROLE quorate /, PASSWORD).join('')}`
export const STREAMING = `select count(*) from pg_stat_replication where state = 'streaming' and replay_lsn = pg_current_wal_lsn()`

const initdb = template('pg', async (host) => {
  await host.run('chown postgres .')
  const server = new PostgresServer(host.place('postgres', { toolUser: 'postgres' }), FOLDERS.binDir, 'pg')
  await server.initialise([...QUICK_INIT, '-E', 'UTF8'])
})

export const logInTo =
  (target: pg.ClientConfig): Engine['logIn'] =>
  async (socket, as) => {
    const stream = () => Object.assign(socket, { connect: () => process.nextTick(() => socket.emit('connect')) })
    const types = { getTypeParser: () => String }
    const client = new pg.Client({ stream, types, user: as === 'app' ? 'app' : 'postgres', ...target })
    await client.on('error', () => undefined).connect()
    return async (text) =>
      [await client.query({ text, rowMode: 'array' })]
        .flat()
        .flatMap(({ rows }) => rows.map((row) => row.join('\t')))
        .join('\n')
  }

export const postgresClient: Omit<Engine, 'name' | 'service' | 'users' | 'isInstalled' | 'address' | 'start'> = {
  port: 5432,
  logIn: logInTo({ database: 'postgres' }),
  async identify(query, { bed }) {
    const [address = '', isReadOnly] = (
      await query(`select inet_server_addr(), current_setting('transaction_read_only')`)
    ).split('\t')
    return { member: bed.nameOf(address), isPrimary: isReadOnly === 'off' }
  },
  write: (query, key) => query(`insert into written values ('${key}')`),
  keys: async (query) => (await query('select id from written')).split('\n'),
  // The default of 100.
  connectionLimit: [],
  writeBulk: (query) => query(`insert into bulk values ('${BULK}')`),
  longWrite: `insert into bulk select repeat('x', 1000) || pg_sleep(0.01) from generate_series(1, 1800)`,
  lock: ['begin; lock table written', 'commit'],
  backUp: (db) =>
    db.bed.switch.run(`rm -rf base; ${program('pg_basebackup')} -h n1 -U postgres -D base -c fast --max-rate=600k`),
  async delayReplica(db) {
    await db.query('n3', `alter system set recovery_min_apply_delay = '1h'`)
    await db.query('n3', 'select pg_reload_conf()')
  },
}

export interface PostgresCluster {
  /** Of its service and its data directory. A further cluster is started before the usual one, and has its own port. */
  readonly further?: { readonly name: string; readonly port: number }
  /** Default: n1. */
  readonly primary?: string
  /** As on Debian, the configuration is outside the data directory. */
  readonly isPackaged?: boolean
}

export function postgresWith({ further, primary = 'n1', isPackaged = false }: PostgresCluster): Engine {
  const service = further?.name ?? 'postgres'
  const port = further?.port ?? postgresClient.port
  const folder = further?.name ?? 'pg'
  const pgdata = `${DATA}/${folder}`
  const configuration = isPackaged ? `/run/etc/${folder}` : pgdata
  const configFile = `${configuration}/postgresql.conf`
  // Under another name, so that a fault of the program `postgres` spares it.
  const executable = further ? '/run/services/postmaster' : program('postgres')

  const serverOn = (host: Host): PostgresServer =>
    new PostgresServer(host.place(service, { user: 'postgres', stopSignal: 'INT' }), FOLDERS.binDir, pgdata)

  async function serve(host: Host, settings: readonly string[]): Promise<void> {
    const parameters = {
      ...PARAMETERS,
      listen_addresses: '*',
      cluster_name: host.name,
      wal_keep_size: '64MB',
      ...(further && { port }),
      ...(isPackaged && { data_directory: pgdata, hba_file: `${configuration}/pg_hba.conf` }),
    }
    if (further) await host.run(`ln -sf ${program('postgres')} ${executable}`)
    if (isPackaged)
      await host.run(`install -d -o postgres ${configuration}; cd ${pgdata}; rm -f postgresql.conf pg_hba.conf pg_ident.conf
        cd ${configuration}; touch postgresql.conf pg_hba.conf pg_ident.conf; chown postgres: *`)
    const server = serverOn(host)
    await server.configure({ folder: configuration, parameters, settings, hba: HBA })
    await server.serve(isPackaged ? ['-c', `config_file=${configFile}`] : [], executable)
  }

  return {
    ...postgresClient,
    name: 'postgres',
    port,
    service,
    serviceOptions: { ...FOLDERS, pgdata, ...(isPackaged && { configFile }) },
    users: { monitor: 'quorate', operator: 'quorate_operator' },
    isInstalled: () => installed('postgresql', program('postgres')),
    address: (db) => `postgres://${db.endpoints()}`,
    async start(db, settings) {
      const first = db.bed.host(primary)
      const source = `host=${first.address} port=${port} user=postgres passfile=${DATA}/.pgpass`
      for (const host of new Set([first, ...db.hosts])) {
        if (host === first) await initdb(host, folder)
        else await serverOn(host).copy({ source, hasSlot: true, flags: QUICK_COPY })
        await serve(host, settings(host.name))
        await db.until(host.name, 'select 1', /1/)
      }
      await db.query(primary, SCHEMA + operatorGrantsOf('postgres', PASSWORD).join('\n'))
      await db.until(primary, STREAMING, /2/)
    },
  }
}

export const postgres = postgresWith({})
