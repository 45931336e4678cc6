/** The address of `orders`: HAProxy on the applications' host, before a PgBouncer on each member's host. */
import { MEMBERS, PASSWORD, type Database, type Heal, type Host } from '../bed'
import { fileText } from '../recipes/place'

export const POOL_MODES = ['session', 'transaction'] as const
export type PoolMode = (typeof POOL_MODES)[number]

export const PROXY = { host: 'app', port: 5000 } as const
const POOLER_PORT = 6432
const POOL_SIZE = 5
const LONG_TRANSACTION_MS = 120_000

const signal = (host: Host, service: string, name: string): Promise<string> =>
  host.run(`kill -${name} $(cat /run/services/${service}.pid)`)

export class EntryPoint {
  readonly address: string
  readonly #db: Database
  readonly #proxy: Host
  #poolMode: PoolMode = 'session'

  constructor(db: Database) {
    this.#db = db
    this.#proxy = db.bed.host(PROXY.host)
    this.address = db.endpoint(PROXY.host, PROXY.port)
  }

  async start(): Promise<void> {
    for (const host of this.#db.hosts) {
      host.write('pgbouncer.users', fileText([`"quorate" "${PASSWORD}"`, '"app" ""']))
      host.write('pgbouncer.hba', fileText(['host all app 0.0.0.0/0 trust', 'host all all 0.0.0.0/0 scram-sha-256']))
      this.#configurePooler(host, host)
      await host.serve('pgbouncer', ['pgbouncer', '--user=postgres', 'pgbouncer.ini'])
    }
    this.#configureProxy()
    await this.#proxy.serve('haproxy', ['haproxy', '-W', '-db', '-f', 'haproxy.cfg'])
  }

  async setPoolMode(mode: PoolMode): Promise<void> {
    this.#poolMode = mode
    await this.reloadPoolers()
  }

  /** Each pooler leads to `pinned`, or else to the member on its own host. */
  async reloadPoolers(pinned?: Host): Promise<void> {
    for (const host of this.#db.hosts) this.#configurePooler(host, pinned ?? host)
    await this.#signalPoolers('HUP')
  }

  /** The proxy leads to `pinned` without a check, or else to the member that Patroni calls the primary. */
  async reloadProxy(pinned?: Host): Promise<void> {
    this.#configureProxy(pinned)
    await signal(this.#proxy, 'haproxy', 'USR2')
  }

  killProxy(): Promise<Heal> {
    return this.#proxy.kill('haproxy')
  }

  /** A firewall rejects the proxy's checks, so it takes every member for down. */
  blockChecks(): Promise<Heal> {
    return this.#db.bed.reject(PROXY.host, MEMBERS, { port: 8008 })
  }

  async pausePoolers(): Promise<Heal> {
    await this.#signalPoolers('USR1')
    return () => this.#signalPoolers('USR2')
  }

  /** Open transactions of the application's user take its whole pool. The probe's own pool stays free. */
  async fillPool(): Promise<Heal> {
    const options = { port: PROXY.port, as: 'app', timeoutMs: LONG_TRANSACTION_MS } as const
    const sessions = await Promise.all(Array.from({ length: POOL_SIZE }, () => this.#db.open(PROXY.host, options)))
    await Promise.all(sessions.map(({ query }) => query('begin')))
    return async () => sessions.forEach(({ close }) => close())
  }

  async #signalPoolers(name: string): Promise<void> {
    await Promise.all(this.#db.hosts.map((host) => signal(host, 'pgbouncer', name)))
  }

  #configurePooler(host: Host, member: Host): void {
    const lines = [
      '[databases]',
      `postgres = host=${member.address}`,
      '[pgbouncer]',
      'listen_addr = *',
      `listen_port = ${POOLER_PORT}`,
      'unix_socket_dir =',
      `pool_mode = ${this.#poolMode}`,
      `default_pool_size = ${POOL_SIZE}`,
      'auth_type = hba',
      'auth_hba_file = pgbouncer.hba',
      'auth_file = pgbouncer.users',
      'stats_users = quorate',
    ]
    host.write('pgbouncer.ini', fileText(lines))
  }

  /** The check and its timers are those of Patroni's sample configuration. */
  #configureProxy(pinned?: Host): void {
    const server = ({ name }: Host): string => `server ${name} ${this.#db.endpoint(name, POOLER_PORT)}`
    const lines = [
      'listen orders',
      `bind ${this.address}`,
      'timeout connect 4s',
      'timeout check 5s',
      'timeout client 30m',
      'timeout server 30m',
      'option httpchk',
      'http-check expect status 200',
      'default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions',
      ...(pinned ? [server(pinned)] : this.#db.hosts.map((host) => `${server(host)} check port 8008`)),
    ]
    this.#proxy.write('haproxy.cfg', fileText(['global', 'maxconn 500', ...lines]))
  }
}
