/** Three servers of MariaDB on loopback, and a primary with two replicas made of them. */
import { existsSync } from 'node:fs'
import type { Target } from '#contract/engines'
import { followMariadb, installMariadb, serveMariadb } from '#test/recipes/mysql-family'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { installed, PATIENCE_MS, Servers } from './servers'
import { grantsOf } from './grants'

export const hasMariadb = (): boolean => installed('mariadb-server', 'mariadbd', 'mariadb', 'mariadb-install-db')

/** Each server's number is its server id. */
export const NUMBERS = [1, 2, 3] as const
export const MONITOR = { user: 'quorate', password: 'watch-only' }
/** An application: unlike root, it is bound by `read_only` and `max_connections`. */
export const APP = { user: 'app', password: 'writes' }
export const SHOP = `CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT); GRANT INSERT ON shop.* TO ${APP.user} IDENTIFIED BY '${APP.password}'`
export const COPIER = "GRANT REPLICATION SLAVE ON *.* TO copier IDENTIFIED BY 'copies'"
const BLOCKED_AFTER_SECONDS = '2'
const SLEEPER = "SELECT id FROM information_schema.processlist WHERE state = 'User sleep'"
const NO_SYNC = ['--innodb-flush-log-at-trx-commit=0', '--debug-no-sync']

/** Returns the manual's statement that begins with `start`. */
export const grantOfManual = (start: string): string =>
  grantsOf('mariadb', new RegExp(`^${start}`), MONITOR.password).join('\n')

export class MariadbServers {
  readonly servers = new Servers('mariadb', 'mysql')
  protected ports: readonly number[] = []
  readonly #options = new Map<number, readonly string[]>()

  endpoint(n: number): string {
    return `127.0.0.1:${this.port(n)}`
  }

  port(n: number): number {
    return this.ports[n - 1] ?? 0
  }

  target(n = 1): Target {
    return { engine: 'mariadb', endpoints: [this.endpoint(n)], tls: null, auth: MONITOR }
  }

  /** Runs statements as root with MariaDB's own client, and returns the rows without their heading. */
  sql(n: number, statements: string): Promise<string> {
    return this.servers.run([
      'mariadb',
      '--no-defaults',
      `--socket=${this.servers.directory}/m${n}.sock`,
      '--user=root',
      '--batch',
      '--skip-column-names',
      '--execute',
      statements,
    ])
  }

  /** Whether an application can connect and commit a row. */
  takesWrite(n: number): Promise<boolean> {
    const login = ['--host=127.0.0.1', `--port=${this.port(n)}`, `--user=${APP.user}`, `--password=${APP.password}`]
    return this.servers
      .run([
        'timeout',
        BLOCKED_AFTER_SECONDS,
        'mariadb',
        '--no-defaults',
        ...login,
        '--execute',
        'INSERT INTO shop.orders VALUES ()',
      ])
      .then(
        () => true,
        () => false,
      )
  }

  /** Runs statements in a session that then stays, with its locks, until `release`. */
  async hold(n: number, statements: string): Promise<void> {
    void this.sql(n, `${statements}; SELECT SLEEP(${PATIENCE_MS / 1_000})`).catch(() => undefined)
    await this.untilRow(n, SLEEPER)
  }

  async release(n: number): Promise<void> {
    await this.sql(n, `KILL ${await this.sql(n, SLEEPER)}`)
  }

  /** A node of Galera leaves the view in order. */
  async shutDown(n: number): Promise<void> {
    await this.sql(n, 'SHUTDOWN')
    await until(
      `m${n} to end`,
      PATIENCE_MS,
      () =>
        !existsSync(`${this.servers.directory}/m${n}.sock`) &&
        this.servers.logOf(`m${n}`).trimEnd().endsWith('Shutdown complete'),
    )
  }

  /** Restarts a server with its first options and these. */
  async restart(n: number, ...options: string[]): Promise<void> {
    await this.shutDown(n)
    this.#start(n, [...(this.#options.get(n) ?? []), ...options])
    await this.untilRow(n, 'SELECT 1')
  }

  /** Makes a server a replica of another. */
  async connectTo(n: number, source: number, channel = ''): Promise<void> {
    const from = { host: '127.0.0.1', port: this.port(source), password: 'copies' }
    await this.sql(n, followMariadb(from, 'current_pos', channel))
  }

  async untilRow(n: number, query: string): Promise<void> {
    await until(
      `a row at m${n} for ${query}`,
      PATIENCE_MS,
      async () => (await this.sql(n, query).catch(() => '')) !== '',
    )
  }

  async status(n: number, name: string): Promise<string> {
    return (await this.sql(n, `SHOW GLOBAL STATUS LIKE '${name}'`)).split('\t')[1] ?? ''
  }

  async untilStatus(n: number, name: string, value: string): Promise<void> {
    await until(
      `${name} of m${n} to be ${value}`,
      PATIENCE_MS,
      async () => (await this.status(n, name).catch(() => '')) === value,
    ).catch(async (error: unknown) => {
      const log = this.servers.logOf(`m${n}`).slice(-3_000)
      await this.close()
      throw new Error(log, { cause: error })
    })
  }

  breakOne(): Promise<void> {
    return this.servers.kill('m3')
  }

  close(): Promise<void> {
    return this.servers.close()
  }

  /** Makes the data folder of m1. */
  protected async install(ports: number): Promise<void> {
    this.ports = await freePorts(ports)
    await installMariadb(this.servers.place('m1'), [
      `--datadir=${this.servers.folder('m1')}`,
      this.#tmpdir(1),
      '--auth-root-authentication-method=normal',
      '--skip-name-resolve',
      ...NO_SYNC,
    ])
  }

  protected async copy(): Promise<void> {
    for (const name of ['m2', 'm3']) await this.servers.run(['cp', '-r', 'm1', name])
  }

  protected run(n: number, options: readonly string[]): void {
    this.#options.set(n, options)
    this.#start(n, options)
  }

  /** A starting server deletes all temporary tables in its `tmpdir`, which crashes another that is using one. */
  #tmpdir(n: number): string {
    return `--tmpdir=${this.servers.folder(`tmp${n}`)}`
  }

  #start(n: number, options: readonly string[]): void {
    const { directory } = this.servers
    // Galera looks for its transfer script on the path.
    const PATH = `${directory}:${process.env['PATH'] ?? ''}:/usr/sbin`
    const place = this.servers.place(`m${n}`)
    place.serve = (command) => this.servers.start(place.name, command, { PATH })
    serveMariadb(place, {
      options: [
        `--datadir=${directory}/m${n}`,
        `--socket=${directory}/m${n}.sock`,
        this.#tmpdir(n),
        '--bind-address=127.0.0.1',
        `--port=${this.port(n)}`,
        ...NO_SYNC,
        ...options,
      ],
    })
  }
}

/** m1 is the primary. Its commits wait for one replica. */
export class MariadbCluster extends MariadbServers {
  /** `prepare` returns further options for one server. */
  static async start(prepare: (servers: Servers, n: number) => readonly string[] = () => []): Promise<MariadbCluster> {
    const cluster = new MariadbCluster()
    await cluster.install(NUMBERS.length)
    await cluster.copy()
    for (const n of NUMBERS)
      cluster.run(n, [
        `--server-id=${n}`,
        '--log-bin=log',
        '--relay-log=relay',
        '--log-slave-updates',
        '--read-only',
        '--rpl-semi-sync-slave-enabled',
        ...prepare(cluster.servers, n),
      ])
    for (const n of NUMBERS) await cluster.untilStatus(n, 'Slaves_connected', '0')
    await cluster.sql(
      1,
      `SET GLOBAL read_only = 0; ${COPIER}; ${grantOfManual('CREATE USER quorate ')} ${grantOfManual('GRANT SLAVE')} ${grantOfManual('GRANT REPLICATION')} ${SHOP};
      SET GLOBAL rpl_semi_sync_master_timeout = ${PATIENCE_MS}, rpl_semi_sync_master_enabled = 1`,
    )
    for (const n of [2, 3]) await cluster.follow(n, 1)
    return cluster
  }

  /** Makes a server a replica, and waits until it has caught up. */
  async follow(n: number, source: number): Promise<void> {
    await this.sql(n, 'STOP SLAVE')
    await this.connectTo(n, source)
    await this.untilStatus(n, 'Slave_running', 'ON')
    await this.catchUp(n, source)
  }

  async catchUp(n: number, source: number): Promise<void> {
    const position = await this.sql(source, 'SELECT @@gtid_binlog_pos')
    await until(
      `m${n} to reach ${position}`,
      PATIENCE_MS,
      async () => (await this.sql(n, 'SELECT @@gtid_current_pos')) === position,
    )
  }
}
