/** Three real MySQL servers on loopback, replicating or in a group, with the users that the docs describe. */
import { createHash, randomUUID } from 'node:crypto'
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { createConnection, type ConnectionOptions } from 'mysql2/promise'
import { expect, onTestFinished } from 'vitest'
import type { Login, Target } from '#contract/engines'
import {
  BOOTSTRAP_GROUP,
  followMysql,
  groupOptions,
  installMysql,
  serveMysql,
  setRecoveryLogin,
} from '#test/recipes/mysql-family'
import { built } from '../../support/built'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import type { Firewall } from './firewall'
import type { Store } from './operations-writer'
import { PATIENCE_MS, Servers } from './servers'
import { programsOf } from './versions'

export const MONITOR: Login = { user: 'quorate', password: 'PASSWORD' }
export const OPERATOR: Login = { user: 'quorate_operator', password: 'PASSWORD' }
export const REPLICATION: Login = { user: 'copier', password: "copier's" }
const APP: Login = { user: 'app', password: 'app-password' }
const CONNECT_TIMEOUT_MS = 2_000
const WRITE_TIMEOUT_MS = 3_000
const LOG_DISK_BYTES = 2 ** 20
const MOUNT = `mount -t tmpfs -o size=${LOG_DISK_BYTES} tmpfs "$0" && exec "$@"`
const OPTIONS = [
  ...(process.getuid?.() === 0 ? ['--user=root'] : []),
  '--innodb-flush-method=nosync',
  '--innodb-use-native-aio=OFF',
]

type Row = Record<string, string | null>

export function hasMysql(): boolean {
  if (programsOf('mysql-server') !== null) return true
  const message = 'MySQL from conda-forge is missing. npm run test:full installs it if micromamba is on the path.'
  if (process.env['CI']) throw new Error(`CI skips no test. ${message}`)
  console.warn(`SKIPPED: ${message}`)
  return false
}

/** Initialising takes longer than starting, so the servers of a worker copy one data directory. */
let template: Promise<string> | undefined

/** Returns a folder of the build, which is removed after the run. */
async function initialise(): Promise<string> {
  const statements = [
    `CREATE USER copier IDENTIFIED BY "${REPLICATION.password}", app IDENTIFIED BY '${APP.password}';`,
    'GRANT REPLICATION SLAVE, CONNECTION_ADMIN, BACKUP_ADMIN, GROUP_REPLICATION_STREAM ON *.* TO copier;',
    'CREATE DATABASE shop;',
    'CREATE TABLE shop.written (id VARCHAR(32) PRIMARY KEY);',
    'GRANT ALL ON shop.* TO app;',
  ]
  const servers = new Servers('mysql-template')
  const dataDir = path.join(mkdtempSync(path.join(built.directory, 'mysql-')), 'data')
  await installMysql(servers.place('template'), {
    dataDir,
    options: OPTIONS,
    password: MONITOR.password,
    statements,
  }).finally(() => servers.close())
  return dataDir
}

async function connect(options: ConnectionOptions) {
  const connection = await createConnection({ connectTimeout: CONNECT_TIMEOUT_MS, ...options })
  connection.on('error', () => undefined)
  return connection
}

interface Layout {
  readonly isGroup?: boolean
  readonly firewall?: Firewall | undefined
  readonly options?: readonly string[]
  /** Each server has its binary log on a small disk, in a mount namespace of its own. Needs root. */
  readonly hasLogDisks?: boolean
  readonly outlivesTest?: boolean
}

export class MysqlCluster {
  readonly servers = new Servers('mysql')
  /** Each server is named by its endpoint, as Quorate names it. The first starts as the primary. */
  readonly names: readonly [string, string, string]

  /** It ends with the test, unless `outlivesTest`. */
  static async start(layout: Layout = {}): Promise<MysqlCluster> {
    const folder = await (template ??= initialise())
    const cluster = new MysqlCluster(await freePorts(3), folder, layout)
    if (!layout.outlivesTest) onTestFinished(() => cluster.close())
    for (const name of cluster.names) await cluster.untilListening(name)
    await (layout.isGroup ? cluster.#formGroup() : cluster.#replicate())
    return cluster
  }

  private constructor(ports: readonly number[], original: string, layout: Layout) {
    const { isGroup = false, firewall, hasLogDisks = false } = layout
    const logs = this.servers.folder('logs')
    this.names = ports.map((port) => `127.0.0.1:${port}`) as [string, string, string]
    const groupName = randomUUID()
    for (const [index, name] of this.names.entries()) {
      const folder = this.#folderOf(name)
      cpSync(original, folder, { recursive: true })
      const replication = isGroup
        ? groupOptions({
            'group-name': groupName,
            'local-address': name,
            'group-seeds': this.names.join(),
            'communication-stack': 'MYSQL',
            'ssl-mode': 'REQUIRED',
            'member-expel-timeout': 0,
            'autorejoin-tries': 0,
          })
        : ['--plugin-load-add=semisync_source.so;semisync_replica.so', '--rpl-semi-sync-replica-enabled=ON']
      const options = [
        `datadir=${folder}`,
        `socket=${folder}/socket`,
        ...`port=${ports[index]} server-id=${index + 1} bind-address=127.0.0.1 report-host=127.0.0.1`.split(' '),
        ...'skip-name-resolve sync-binlog=0 replica-net-timeout=4'.split(' '),
        ...(hasLogDisks ? [`log-bin=${logs}/binlog`] : []),
        ...(layout.options ?? []),
      ]
      const place = this.servers.place(name, (command) => {
        const mounted = hasLogDisks ? (['unshare', '-m', 'sh', '-c', MOUNT, logs, ...command] as const) : command
        return firewall?.wrap(name, mounted) ?? mounted
      })
      serveMysql(place, {
        file: this.servers.pathOf(`${index}.cnf`),
        isFileEmpty: true,
        options: [...OPTIONS, ...replication, ...options.map((option) => `--${option}`)],
      })
    }
  }

  /** Without TLS: the password goes only to the holder of the servers' key. */
  target(name = this.names[0]): Target {
    const key = readFileSync(path.join(this.#folderOf(name), 'public_key.pem'))
    const options = { 'public-key': createHash('sha256').update(key).digest('hex') }
    return { engine: 'mysql', endpoints: [name], tls: null, auth: MONITOR, options }
  }

  /** With TLS, verified by the CA that the servers generated. */
  secureTarget(name = this.names[0]): Target {
    const ca = readFileSync(path.join(this.#folderOf(name), 'ca.pem'), 'utf8')
    const tls = { ca, certificate: null, key: null, serverName: null, verify: 'ca' } as const
    return { engine: 'mysql', endpoints: [name], tls, auth: MONITOR }
  }

  /** Runs statements as root, and returns the rows of the last. */
  async sql(name: string, ...statements: readonly string[]): Promise<Row[]> {
    const socketPath = this.socketOf(name)
    const connection = await connect({ socketPath, user: 'root', typeCast: (field) => field.string('utf8') })
    try {
      let rows: unknown
      for (const statement of statements) [rows] = await connection.query(statement)
      return rows as Row[]
    } finally {
      connection.destroy()
    }
  }

  socketOf(name: string): string {
    return path.join(this.#folderOf(name), 'socket')
  }

  /** Whether an application can connect and commit. */
  async takesWrite(name: string, sql: string): Promise<boolean> {
    const connection = await connect({ socketPath: this.socketOf(name), ...APP }).catch(() => null)
    const result = await connection?.query({ sql, timeout: WRITE_TIMEOUT_MS }).catch(() => undefined)
    connection?.destroy()
    return result !== undefined
  }

  fillLogDisk(name: string): void {
    const file = `/proc/${this.servers.pidOf(name)}/root${this.servers.directory}/logs/filler`
    expect(() => writeFileSync(file, Buffer.alloc(LOG_DISK_BYTES))).toThrow('ENOSPC')
  }

  close(): Promise<void> {
    return this.servers.close()
  }

  async untilListening(name: string): Promise<void> {
    await until(`${name} to listen`, PATIENCE_MS, () => {
      if (this.servers.pidOf(name) === null) throw new Error(this.servers.logOf(name).slice(-1_000))
      return this.sql(name, 'SELECT 1').catch(() => false)
    })
  }

  primary(among: readonly string[] = this.names): Promise<string> {
    return until('a primary', PATIENCE_MS, () => this.#findWritable(among).catch(() => undefined))
  }

  /** Lets a member join the group again, whatever its state. */
  async rejoin(name: string): Promise<void> {
    await this.untilListening(name)
    await until(`${name} to join`, PATIENCE_MS, () =>
      this.sql(name, 'STOP GROUP_REPLICATION', 'START GROUP_REPLICATION').catch(() => false),
    )
  }

  store(): Store {
    return {
      connect: async () => {
        const socketPath = this.socketOf(await this.#findWritable(this.names))
        const connection = await connect({ socketPath, ...APP })
        const closed = new AbortController()
        return {
          write: (key) =>
            new Promise((resolve, reject) => {
              closed.signal.onabort = () => reject(new Error('closed'))
              connection.query('INSERT INTO shop.written VALUES (?)', [key]).then(resolve, reject)
            }),
          close() {
            closed.abort()
            connection.destroy()
          },
        }
      },
      readAll: async () =>
        (await this.sql(await this.primary(), 'SELECT id FROM shop.written')).map(({ id }) => id ?? ''),
    }
  }

  #folderOf(name: string): string {
    return path.join(this.servers.directory, name.replace(/.*:/, ''))
  }

  /** A server that has just restarted is writable too, but has a source or is outside its group. */
  #findWritable(among: readonly string[]): Promise<string> {
    const sql = `SELECT 1 FROM DUAL WHERE NOT @@read_only AND (
      NOT EXISTS (SELECT 1 FROM performance_schema.replication_connection_configuration) OR EXISTS (
      SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_ID = @@server_uuid AND MEMBER_ROLE = 'PRIMARY'))`
    return Promise.any(
      among.map(async (name) => {
        if ((await this.sql(name, sql)).length === 1) return name
        throw new Error(`${name} is not primary.`)
      }),
    )
  }

  async #replicate(): Promise<void> {
    const [primary, ...replicas] = this.names
    const source = { host: '127.0.0.1', port: Number(primary.replace(/.*:/, '')), password: REPLICATION.password }
    for (const name of replicas) await this.sql(name, ...followMysql(source))
    await until('both replicas', PATIENCE_MS, async () => (await this.sql(primary, 'SHOW REPLICAS')).length === 2)
    await this.sql(primary, 'SET GLOBAL rpl_semi_sync_source_enabled = 1', "INSERT INTO shop.written VALUES ('first')")
  }

  async #formGroup(): Promise<void> {
    const [primary, ...others] = this.names
    for (const name of this.names) await this.sql(name, setRecoveryLogin(REPLICATION.password))
    await this.sql(primary, ...BOOTSTRAP_GROUP)
    for (const name of others) await this.rejoin(name)
    const online = "SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE'"
    await until('all members', PATIENCE_MS, async () => (await this.sql(primary, online)).length === 3)
    await this.sql(primary, "INSERT INTO shop.written VALUES ('first')")
  }
}
