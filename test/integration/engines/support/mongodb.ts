/** A real replica set on loopback, with access control and the users that the docs describe. */
import { execFileSync } from 'node:child_process'
import { runInNewContext } from 'node:vm'
import type { Document } from 'bson'
import { onTestFinished } from 'vitest'
import type { Login, Target } from '#contract/engines'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { Client } from '#console/engines/drivers/mongodb/client'
import { logIn } from '#console/engines/drivers/mongodb/login'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { initiateCommand, serveMongodb } from '#test/recipes/mongodb'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import type { Firewall } from './firewall'
import { grantsOf, operatorGrantsOf } from './grants'
import type { Store } from './operations-writer'
import { PATIENCE_MS, Servers } from './servers'
import { programsOf } from './versions'

export const MONITOR: Login = { user: 'quorate', password: 'PASSWORD' }
export const OPERATOR: Login = { user: 'operator', password: 'öperator, =1' }
export const CANARY: Login = { user: 'quorate_canary', password: 'PASSWORD' }
export const APPLICATION: Login = { user: 'shop', password: 'shop-password' }
export const ROOT: Login = { user: 'root', password: 'root-password' }
const COMMAND_TIMEOUT_MS = 20_000

export function hasMongodb(): boolean {
  if (programsOf('mongodb') !== null) return true
  const message = 'MongoDB from conda-forge is missing. npm run test:full installs it if micromamba is on the path.'
  if (process.env['CI']) throw new Error(`CI skips no test. ${message}`)
  console.warn(`SKIPPED: ${message}`)
  return false
}

/** Turns the `mongosh` lines of the docs into commands. */
function documentedGrants(): Document[] {
  const commands: Document[] = []
  const db = {
    createRole: ({ role, ...rest }: Document) => commands.push({ createRole: role, ...rest }),
    createUser: ({ user, ...rest }: Document) => commands.push({ createUser: user, ...rest }),
  }
  const lines = [...grantsOf('mongodb', /^db\./, MONITOR.password), ...operatorGrantsOf('mongodb', '')]
  runInNewContext(lines.join('\n'), { db })
  return commands
}

/** Returns the key and the certificate. mongod rejects the validity period of `localhostCertificate`. */
function selfSignedCertificate(): string {
  const request =
    'req -x509 -newkey rsa:2048 -nodes -days 90 -subj /O=Test/CN=localhost -addext subjectAltName=DNS:localhost -keyout -'
  return execFileSync('openssl', request.split(' '), { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })
}

const portOf = (name: string): string => name.slice(name.indexOf(':') + 1)

interface Layout {
  /** Each member's settings in the configuration. The first becomes primary. */
  readonly members?: readonly Document[]
  /** Further arguments of mongod. */
  readonly flags?: readonly string[]
  /** Adds a horizon, in which the members are called localhost. It needs TLS. */
  readonly hasHorizon?: boolean
  readonly hasTls?: boolean
  readonly firewall?: Firewall | undefined
}

export class ReplicaSet {
  readonly servers = new Servers('mongodb')
  /** Each server is named by its endpoint, as Quorate names it. */
  readonly names: readonly string[]
  readonly #tls: Target['tls']
  readonly #flags: readonly string[]
  readonly #firewall: Firewall | undefined

  /** It ends with the test. */
  static async start(layout: Layout = {}): Promise<ReplicaSet> {
    const set = await ReplicaSet.launch(layout)
    onTestFinished(() => set.servers.close())
    return set
  }

  /** The caller closes its servers. */
  static async launch({ members = [{}, {}, {}], ...layout }: Layout): Promise<ReplicaSet> {
    const ports = await freePorts(members.length)
    const set = new ReplicaSet(ports, layout)
    const horizonOf = (at: number) => layout.hasHorizon && { horizons: { outside: `localhost:${ports[at]}` } }
    await set.#initiate(members.map((each, at) => ({ ...each, ...horizonOf(at) }))).catch(async (error: unknown) => {
      await set.servers.close()
      throw error
    })
    return set
  }

  private constructor(ports: readonly number[], { hasTls = false, flags = [], firewall }: Layout) {
    const keyAndCertificate = hasTls ? selfSignedCertificate() : ''
    const ca = keyAndCertificate.slice(keyAndCertificate.indexOf('-----BEGIN CERTIFICATE'))
    const [pem, caFile] = [this.servers.file('server.pem', keyAndCertificate), this.servers.file('ca.pem', ca)]
    const tls = `--tlsMode requireTLS --tlsCertificateKeyFile ${pem} --tlsCAFile ${caFile} --tlsAllowConnectionsWithoutCertificates --tlsAllowInvalidHostnames`
    const keyFile = this.servers.file('key', 'sharedSecretOfTheSet')
    this.#tls = hasTls ? { ca, certificate: null, key: null, serverName: 'localhost' } : null
    this.names = ports.map((port) => `127.0.0.1:${port}`)
    this.#firewall = firewall
    this.#flags = [
      ...`--bind_ip 127.0.0.1 --nounixsocket --keyFile ${keyFile}`.split(' '),
      ...(hasTls ? tls.split(' ') : []),
      ...flags,
    ]
    for (const name of this.names) this.run(name)
  }

  folderOf(name: string): string {
    return this.servers.folder(portOf(name))
  }

  run(name: string): void {
    const place = this.servers.place(name, (command) => this.#firewall?.wrap(name, command) ?? command)
    serveMongodb(place, this.folderOf(name), ['--port', portOf(name), ...this.#flags])
  }

  /** The connection ends with its server. */
  async connect(name: string, auth: Login | null, application?: string): Promise<Client> {
    const client = this.#open(name, auth)
    const metadata = {
      application: { name: application },
      driver: { name: 'test', version: '1' },
      os: { type: 'test' },
    }
    if (application !== undefined) await client.command({ hello: 1, client: metadata })
    await logIn(client)
    return client
  }

  target(name = this.names[0] ?? ''): Target {
    return { engine: 'mongodb', endpoints: [name], tls: this.#tls, auth: MONITOR }
  }

  /** Runs one command on a new connection. */
  async ask(name: string, command: Document, database = 'admin', auth: Login | null = ROOT): Promise<Document> {
    const client = this.#open(name, auth)
    const reply = logIn(client).then(() => client.command(command, database))
    const result = await withTimeoutOr(reply, COMMAND_TIMEOUT_MS, null).finally(() => client.connection.close())
    if (result === null) throw new Error(`${name} did not respond.`)
    return result
  }

  primary(among = this.names): Promise<string> {
    return until('a primary', PATIENCE_MS, () => this.#findPrimary(among).catch(() => undefined))
  }

  /** Writes with w: 1, which a careless switchover would lose. */
  store(): Store {
    return {
      connect: async () => {
        const client = this.#open(await this.#findPrimary(this.names), ROOT)
        const login = logIn(client)
        login.catch(() => undefined)
        return {
          async write(key) {
            await login
            const insert = { insert: 'written', documents: [{ _id: key }], writeConcern: { w: 1 } }
            const reply = await client.command(insert, 'shop')
            if (reply['n'] !== 1 || 'writeConcernError' in reply) throw new Error('Not acknowledged.')
          },
          close: () => client.connection.close(),
        }
      },
      readAll: async () =>
        (await this.ask(await this.primary(), { distinct: 'written', key: '_id' }, 'shop'))['values'] as string[],
    }
  }

  #open(name: string, auth: Login | null): Client {
    return new Client(new MemberConnection(name, { tls: this.#tls, tunnel: null, mayChange: true, auth }))
  }

  #findPrimary(among: readonly string[]): Promise<string> {
    return Promise.any(
      among.map(async (name) => {
        if ((await this.ask(name, { hello: 1 }, 'admin', null))['isWritablePrimary'] === true) return name
        throw new Error(`${name} is not primary.`)
      }),
    )
  }

  async #initiate(members: readonly Document[]): Promise<void> {
    const [first = ''] = this.names
    for (const name of this.names)
      await until(`${name} to listen`, PATIENCE_MS, () => {
        if (this.servers.pidOf(name) === null) throw new Error(this.servers.logOf(name).slice(-1_000))
        return this.ask(name, { hello: 1 }, 'admin', null).catch(() => false)
      })
    const withHosts = members.map((settings, at) => ({ host: this.names[at], ...settings }))
    const timings = { electionTimeoutMillis: 4_000, heartbeatIntervalMillis: 400 }
    await this.ask(first, initiateCommand(withHosts, timings), 'admin', null)
    const primary = await this.primary()
    await this.ask(primary, { createUser: ROOT.user, pwd: ROOT.password, roles: ['root'] }, 'admin', null)
    const operator = { createUser: OPERATOR.user, pwd: OPERATOR.password, roles: ['quorateOperator'] }
    const application = {
      createUser: APPLICATION.user,
      pwd: APPLICATION.password,
      roles: [{ role: 'dbOwner', db: 'shop' }],
    }
    for (const command of [...documentedGrants(), application, operator]) await this.ask(primary, command)
    for (const name of this.names.filter((_, at) => members[at]?.['arbiterOnly'] !== true))
      await until(`the users on ${name}`, PATIENCE_MS, () =>
        this.ask(name, { ping: 1 }, 'admin', OPERATOR).catch(() => false),
      )
  }
}
