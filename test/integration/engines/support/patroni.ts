/** Three real members of Patroni on loopback, each with its PostgreSQL, and one etcd as their store. */
import { readFileSync } from 'node:fs'
import type { Login, Target } from '#contract/engines'
import { present } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { SCOPE, servePatroni } from '#test/recipes/patroni'
import { EtcdTestCluster, type EtcdFiles } from '../../support/etcd-cluster'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { BINARIES } from './postgres'
import { installed, PATIENCE_MS, Servers } from './servers'

export const MONITOR = { user: 'quorate', password: 'change-me' }
/** A write that takes longer counts as blocked. */
const WRITE_TIMEOUT_MS = 3_000
/**
 * Patroni detaches PostgreSQL. This parent adopts it (PR_SET_CHILD_SUBREAPER), so that a member is one tree of
 * processes.
 */
const KEEPER = `
import ctypes, os, sys
ctypes.CDLL(None).prctl(36, 1)
print('Patroni is process', os.spawnlp(os.P_NOWAIT, 'patroni', 'patroni', sys.argv[1]), flush=True)
while True: os.wait()`

export const patroniInstalled = (): boolean =>
  installed(
    'patroni postgresql etcd-server etcd-client',
    'patroni',
    'patronictl',
    'etcd',
    'etcdctl',
    `${BINARIES}/initdb`,
  )

export interface PatroniOptions {
  /** The REST API speaks TLS, and asks for client certificates. Only p1 is started. */
  readonly tls?: EtcdFiles
  /** The target has a database login. */
  readonly hasLogin?: boolean
  /** The REST API accepts changes only with this login. */
  readonly restLogin?: Login
  /** Where a member reaches the port of the store. Left out: directly. */
  readonly through?: (name: string, port: number) => Promise<number>
}

/** A row of `patronictl list`. */
export interface Row {
  readonly Member: string
  readonly Role: string
  readonly State: string
  readonly TL: number
}

export class PatroniCluster {
  readonly servers = new Servers('patroni', 'postgres')
  readonly store: EtcdTestCluster
  readonly #ports = new Map<string, { readonly api: number; readonly database: number }>()
  readonly #hasLogin: boolean

  private constructor(store: EtcdTestCluster, hasLogin: boolean) {
    this.store = store
    this.#hasLogin = hasLogin
  }

  static async start(options: PatroniOptions = {}): Promise<PatroniCluster> {
    const cluster = new PatroniCluster(await EtcdTestCluster.start({ members: 1 }), options.hasLogin ?? false)
    try {
      const names = options.tls === undefined ? ['p1', 'p2', 'p3'] : ['p1']
      for (const name of names) await cluster.#start(name, options)
      await until('all members to run', PATIENCE_MS, () =>
        names.every((name) => cluster.stored(`members/${name}`).includes('"state":"running"')),
      )
      await cluster.sql(
        await cluster.leader(),
        `create table written (); create role ${MONITOR.user} login password '${MONITOR.password}' in role pg_monitor`,
      )
    } catch (error) {
      await cluster.close()
      throw error
    }
    return cluster
  }

  endpointOf(name: string): string {
    return `127.0.0.1:${this.#portsOf(name).api}`
  }

  target(): Target {
    return {
      engine: 'patroni',
      endpoints: [this.endpointOf('p1')],
      tls: null,
      auth: null,
      ...(this.#hasLogin && { dbAuth: MONITOR }),
    }
  }

  databaseOf(name: string): string {
    return `127.0.0.1:${this.#portsOf(name).database}`
  }

  /** A key of the cluster in the store; empty if there is none. */
  stored(key: string): string {
    return this.store.ctl(['get', `/service/${SCOPE}/${key}`, '--print-value-only']).stdout.trim()
  }

  leader(): Promise<string> {
    return until('a holder of the lock', PATIENCE_MS, () => this.stored('leader') || undefined)
  }

  async standbys(): Promise<string[]> {
    const leader = await this.leader()
    return [...this.#ports.keys()].filter((name) => name !== leader)
  }

  patronictl(...argv: readonly string[]): Promise<string> {
    return this.servers.run(['patronictl', '-c', 'p1.yml', ...argv])
  }

  async list(): Promise<Row[]> {
    return JSON.parse(await this.patronictl('list', '-f', 'json')) as Row[]
  }

  sql(name: string, query: string): Promise<string> {
    return this.servers.run([
      `${BINARIES}/psql`,
      '-h',
      '127.0.0.1',
      '-p',
      String(this.#portsOf(name).database),
      '-U',
      'postgres',
      '-XAtc',
      query,
    ])
  }

  /** Changes something through the REST API of the leader. */
  async call(method: string, path: string, body: object = {}): Promise<void> {
    const answer = await fetch(`http://${this.endpointOf(await this.leader())}${path}`, {
      method,
      body: JSON.stringify(body),
    })
    if (!answer.ok) throw new Error(`${method} ${path}: ${await answer.text()}`)
  }

  /** A signal for Patroni, and not for its PostgreSQL. */
  signalPatroni(name: string, signal: NodeJS.Signals): void {
    process.kill(Number([...this.servers.logOf(name).matchAll(/^Patroni is process (\d+)/gm)].at(-1)?.[1]), signal)
  }

  async setTags(name: string, tags: object): Promise<void> {
    const file = `${name}.yml`
    const others = readFileSync(this.servers.pathOf(file), 'utf8').replace(/^tags: .*\n/m, '')
    this.servers.file(file, `${others}tags: ${JSON.stringify(tags)}\n`)
    this.signalPatroni(name, 'SIGHUP')
    const told = (): object => (JSON.parse(this.stored(`members/${name}`) || '{}') as { tags?: object }).tags ?? {}
    await until(`the tags of ${name}`, PATIENCE_MS, () => JSON.stringify(told()) === JSON.stringify(tags))
  }

  /** Whether any member commits an INSERT. */
  async takesWrite(): Promise<boolean> {
    const commits = (name: string) =>
      this.sql(name, 'insert into written default values').then(
        () => true,
        () => false,
      )
    return (
      await Promise.all([...this.#ports.keys()].map((name) => withTimeoutOr(commits(name), WRITE_TIMEOUT_MS, false)))
    ).includes(true)
  }

  async breakOne(): Promise<void> {
    await this.servers.kill(present((await this.standbys()).at(-1), 'there is a standby'))
  }

  async close(): Promise<void> {
    await this.servers.close()
    await this.store.close()
  }

  #portsOf(name: string) {
    return present(this.#ports.get(name), `there is a ${name}`)
  }

  async #start(name: string, { tls, through, restLogin }: PatroniOptions): Promise<void> {
    const [api = 0, database = 0] = await freePorts(2)
    this.#ports.set(name, { api, database })
    const [folder, { clientPort }] = [this.servers.folder(name), this.store.member('n1')]
    const copy = (file: string, as: string): string => this.servers.file(as, readFileSync(file, 'utf8'))
    const secure = tls && {
      certfile: copy(tls.serverCertificate, 'api.pem'),
      keyfile: copy(tls.serverKey, 'api.key'),
      cafile: copy(tls.ca, 'ca.pem'),
      verify_client: 'required',
    }
    const place = this.servers.place(name, ([, ...argv]) => ['python3', '-c', KEEPER, ...argv])
    servePatroni(place, {
      file: this.servers.pathOf(`${name}.yml`),
      apiEndpoint: this.endpointOf(name),
      databaseEndpoint: this.databaseOf(name),
      restapi: {
        ...secure,
        ...(restLogin && { authentication: { username: restLogin.user, password: restLogin.password } }),
      },
      etcd3: { hosts: [`127.0.0.1:${(await through?.(name, clientPort)) ?? clientPort}`], use_proxies: true },
      // Patroni asks for loop_wait + 2 * retry_timeout <= ttl, and for a retry_timeout of 3 s.
      dcs: {
        ttl: 7,
        loop_wait: 1,
        retry_timeout: 3,
        postgresql: {
          use_pg_rewind: true,
          parameters: {
            fsync: 'off',
            shared_buffers: '8MB',
            dynamic_shared_memory_type: 'mmap',
            wal_retrieve_retry_interval: '200ms',
          },
        },
      },
      initdb: [{ auth: 'trust' }],
      postgresql: {
        data_dir: `${folder}/data`,
        bin_dir: BINARIES,
        pgpass: `${folder}/pgpass`,
        authentication: {
          superuser: { username: 'postgres' },
          replication: { username: 'replicator', password: 'replicates' },
        },
        pg_hba: [
          `host all ${MONITOR.user} all scram-sha-256`,
          'host all all all trust',
          'host replication all all trust',
        ],
        parameters: { unix_socket_directories: '' },
      },
    })
  }
}
