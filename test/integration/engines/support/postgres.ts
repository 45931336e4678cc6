/** A real PostgreSQL on loopback: the primary p1 and its standbys p2 and p3. */
import { existsSync, readdirSync } from 'node:fs'
import path from 'node:path'
import type { Target } from '#contract/engines'
import { PostgresServer, QUICK_COPY, QUICK_INIT, TEST_PARAMETERS } from '#test/recipes/postgres'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { PATIENCE_MS, Servers } from './servers'
import { chosenPrograms } from './versions'
import { grantsOf } from './grants'

const VERSIONS = '/usr/lib/postgresql'
const NEWEST = existsSync(VERSIONS)
  ? readdirSync(VERSIONS).sort((one, other) => Number(other) - Number(one))[0]
  : undefined
export const BINARIES = chosenPrograms('postgresql') ?? path.join(VERSIONS, NEWEST ?? '15', 'bin')
export const program = (name: string): string => path.join(BINARIES, name)

export const NAMES = ['p1', 'p2', 'p3'] as const
export type Name = (typeof NAMES)[number]
export const MONITOR = { user: 'quorate', password: 'change-me' }
export const CANARY = { user: 'quorate_canary', password: 'change-me-too' }
const CREATE_MONITOR = grantsOf('postgres', /^CREATE ROLE quorate /, MONITOR.password).join('')
export const CREATE_CANARY = grantsOf('postgres', /quorate_canary.*;$/, CANARY.password)

export interface Layout {
  readonly isPlain?: boolean
  readonly isSynchronous?: boolean
  readonly standbys?: number
}

export class PostgresCluster {
  readonly servers = new Servers('postgres', 'postgres')
  readonly #ports: readonly number[]
  readonly names: readonly Name[]

  private constructor(ports: readonly number[], names: readonly Name[]) {
    this.#ports = ports
    this.names = names
  }

  /** `isPlain`: no names, no slots and no synchronous standby, as when nothing is configured. */
  static async start({
    isPlain = false,
    standbys = 2,
    isSynchronous = !isPlain && standbys > 0,
  }: Layout = {}): Promise<PostgresCluster> {
    const cluster = new PostgresCluster(await freePorts(NAMES.length), NAMES.slice(0, standbys + 1))
    try {
      await cluster.#build(isPlain, isSynchronous)
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  port(name: Name): string {
    return String(this.#ports[NAMES.indexOf(name)])
  }

  endpoint(name: Name): string {
    return `127.0.0.1:${this.port(name)}`
  }

  /** With the address of one member, or of all. */
  target(name?: Name): Target {
    return {
      engine: 'postgres',
      endpoints: (name ? [name] : this.names).map((each) => this.endpoint(each)),
      tls: null,
      auth: MONITOR,
    }
  }

  /** Runs statements with psql as the superuser, each in a transaction of its own. */
  sql(name: Name, ...statements: readonly string[]): Promise<string> {
    return this.servers.run([
      program('psql'),
      '-XqAt',
      '-v',
      'ON_ERROR_STOP=1',
      '-h',
      this.servers.directory,
      '-p',
      this.port(name),
      '-U',
      'postgres',
      ...statements.flatMap((each) => ['-c', each]),
    ])
  }

  async set(name: Name, settings: Readonly<Record<string, string>>): Promise<void> {
    await this.sql(
      name,
      ...Object.entries(settings).map(([key, value]) => `alter system set ${key} = '${value}'`),
      'select pg_reload_conf()',
    )
  }

  async reset(name: Name, ...keys: readonly string[]): Promise<void> {
    await this.sql(
      name,
      'set default_transaction_read_only = off',
      ...keys.map((key) => `alter system reset ${key}`),
      'select pg_reload_conf()',
    )
  }

  /**
   * Starts PgBouncer in transaction mode, as the process `name`. It reaches p1 by its UNIX socket. Returns its
   * endpoint. `more` are further lines of its settings.
   */
  async startPooler(more: readonly string[] = [], name = 'pooler'): Promise<string> {
    const [port = 0] = await freePorts(1)
    const settings = this.servers.file(
      `${name}.ini`,
      [
        '[databases]',
        `postgres = host=${this.servers.directory} port=${this.port('p1')}`,
        '[pgbouncer]',
        'listen_addr = 127.0.0.1',
        `listen_port = ${port}`,
        'unix_socket_dir =',
        'pool_mode = transaction',
        'auth_type = scram-sha-256',
        `auth_file = ${this.servers.file('users.txt', `"${MONITOR.user}" "${MONITOR.password}"\n`)}`,
        ...more,
        '',
      ].join('\n'),
    )
    this.servers.start(name, ['pgbouncer', settings])
    await until('the pooler to listen', PATIENCE_MS, () => this.servers.logOf(name).includes('process up'))
    return `127.0.0.1:${port}`
  }

  async untilTrue(name: Name, condition: string): Promise<void> {
    await until(
      `${condition} on ${name}`,
      PATIENCE_MS,
      async () => (await this.sql(name, `select ${condition}`).catch(() => '')) === 't',
    )
  }

  conninfo(upstream: Name): string {
    return `host=127.0.0.1 port=${this.port(upstream)} user=postgres password=of-replication`
  }

  breakOne(): Promise<void> {
    return this.servers.kill('p3')
  }

  /** The shared memory of a killed server would stay behind, so all that still run are asked to end. */
  async close(): Promise<void> {
    await Promise.all(
      this.names
        .map(async (name) => {
          this.servers.resume(name)
          await this.servers.run([program('pg_ctl'), 'stop', '-D', name, '-m', 'immediate', '-W'])
          await until(
            `${name} to end`,
            PATIENCE_MS,
            () => !existsSync(path.join(this.servers.directory, name, 'postmaster.pid')),
          )
        })
        .map((stopped) => stopped.catch(() => undefined)),
    )
    await this.servers.close()
  }

  async #build(isPlain: boolean, isSynchronous: boolean): Promise<void> {
    const server = (name: Name): PostgresServer => new PostgresServer(this.servers.place(name), BINARIES)
    const start = (name: Name): Promise<void> =>
      server(name).serve(['-p', this.port(name), '-c', `cluster_name=${isPlain ? '' : name}`])
    await server('p1').initialise(['-U', 'postgres', ...QUICK_INIT])
    await server('p1').configure({
      isAppended: true,
      hba: [
        'local all all trust',
        'host all,replication postgres 127.0.0.0/8 trust',
        'host all all 127.0.0.0/8 scram-sha-256',
      ],
      parameters: {
        ...TEST_PARAMETERS,
        listen_addresses: '127.0.0.1,127.0.0.2',
        unix_socket_directories: this.servers.directory,
        fsync: 'off',
        max_connections: 40,
        dynamic_shared_memory_type: 'mmap',
        wal_level: 'logical',
        wal_retrieve_retry_interval: '200ms',
        wal_receiver_status_interval: '1s',
        wal_sender_timeout: 0,
        wal_receiver_timeout: 0,
      },
    })
    await start('p1')
    await this.untilTrue('p1', 'true')
    await this.sql('p1', CREATE_MONITOR, 'create table notes (text text)')
    for (const [at, name] of this.names.slice(1).entries()) {
      await server(name).copy({ source: this.conninfo('p1'), hasSlot: !isPlain, flags: QUICK_COPY })
      await start(name)
      await this.untilTrue('p1', `count(*) = ${at + 1} from pg_stat_replication where state = 'streaming'`)
    }
    if (!isSynchronous) return
    await this.set('p1', { synchronous_standby_names: 'FIRST 1 (p2, p3)' })
    await this.untilTrue(
      'p1',
      `count(*) = ${this.names.length - 1} from pg_stat_replication where sync_state <> 'async'`,
    )
  }
}
