/** Polls one member of a replica set. */
import * as v from 'valibot'
import { t, type Text } from '#core/base'
import { untestedProduct } from '#core/observation'
import {
  authFailedError,
  connectionError,
  DriverError,
  missingPrivilegeError,
  versionTooOldError,
} from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import type { ConnectionConfig, MemberResponse } from '../../engine'
import { createRefreshSchedule } from '../../polling/side-requests'
import type { KnownMember } from '../../polling/membership'
import { timed } from '../../polling/observation-builders'
import type { Session } from '../../polling/session'
import { Client, CLOSED, CODES, CommandError, hasCode } from './client'
import { MONGODB } from './description'
import { logIn } from './login'
import { buildMemberResponse, responseFromHello, type Details, type Identity } from './observation'
import { buildInfoSchema, configSchema, helloSchema, statusSchema, type Config, type Hello } from './responses'
import { Sampler } from './sampler'

/** By the settings of a member's client, which outlive its sessions: a stall or a rollback may break a connection. */
const SAMPLERS = new WeakMap<ConnectionConfig, Sampler>()

/** These services pose as a replica set or a router, and only their host names tell. */
const HOSTED = [
  ['Amazon DocumentDB', /\.docdb(-elastic)?\.amazonaws\.com:/i],
  ['Azure Cosmos DB', /\.(cosmos|documents)\.azure\.(com|cn):/i],
] as const

function recogniseHosted(connection: MemberConnection, address: string): void {
  const [name] = HOSTED.find(([, hosts]) => hosts.test(address)) ?? []
  if (name !== undefined) connection.untested = untestedProduct(name, 'quorum')
}

const notAMember = (message: Text, hint: Text, marks: { readonly isUnjoined?: true } = {}): DriverError =>
  new DriverError({ ...connectionError('wrong-engine', 'unknown', 'status', message, hint), ...marks })

function membershipOf({ endpoint, access }: MemberConnection, hello: Hello): Pick<Identity, 'setName' | 'me'> {
  const { setName, me } = hello
  if (hello.msg === 'isdbgrid')
    throw notAMember(
      t`${endpoint} is a mongos router, not a member of a replica set.`,
      t`Attach each shard and the config servers separately. db.adminCommand("getShardMap") lists their addresses.`,
    )
  if (setName === undefined || me === undefined)
    throw hello.isreplicaset === true || setName !== undefined
      ? notAMember(
          t`${endpoint} has no replica set configuration, or is not listed in it.`,
          t`The server may still be starting. If the replica set exists, run rs.add() on its primary, and do not run rs.initiate(), which would start a second one. Only a new set needs rs.initiate().`,
          { isUnjoined: true },
        )
      : notAMember(
          t`${endpoint} is a standalone MongoDB server, not a member of a replica set.`,
          t`Specify a member of a replica set, or restart this server with --replSet NAME and run rs.initiate().`,
        )
  const expected = access.options?.['replica-set'] ?? setName
  if (expected !== setName)
    throw notAMember(
      t`${endpoint} belongs to the replica set ${JSON.stringify(setName)}, not to ${JSON.stringify(expected)}.`,
      t`Check the host and replicaSet in the address.`,
    )
  return { setName, me }
}

export class MemberSession implements Session {
  readonly #client: Client
  readonly #sampler: Sampler
  readonly #isConfigDue = createRefreshSchedule('rarely')
  #isLoggedIn = false
  /** Undefined until it was requested, and null if the member declined. */
  #version: string | null | undefined
  #config: Config | null = null

  constructor(connection: MemberConnection) {
    this.#client = new Client(connection)
    this.#sampler = SAMPLERS.get(connection.access) ?? new Sampler()
    SAMPLERS.set(connection.access, this.#sampler)
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const { connection } = this.#client
    recogniseHosted(connection, connection.endpoint)
    // The first request also waits for the connection, so it does not measure the RTT.
    if (this.#version === undefined) await this.#greet()
    const hello = await timed(() => this.#hello())
    recogniseHosted(connection, hello.value.me ?? '')
    // FerretDB passes for a standalone server, until it is asked for its version.
    if (hello.value.setName === undefined) await this.#readVersion()
    const membership = membershipOf(connection, hello.value)
    const hasLogin = await this.#logIn(hello.value)
    if (this.#version === undefined) this.#version = await this.#readVersion()
    const identity = {
      ...membership,
      hello,
      version: this.#version,
      certificateEndsAtMs: connection.certificateExpiresAtMs,
    }
    return hasLogin ? buildMemberResponse(identity, await this.#readDetails()) : responseFromHello(identity, known)
  }

  /** At its limit of connections or open files, MongoDB accepts a connection and closes it without a word. */
  async #greet(): Promise<void> {
    try {
      await this.#hello()
    } catch (error) {
      const { code = '', message } = error as NodeJS.ErrnoException
      if (!['ECONNRESET', 'EPIPE'].includes(code) && message !== CLOSED.en) throw error
      const failure = connectionError(
        'bad-answer',
        'unknown',
        'status',
        t`${this.#client.connection.endpoint} is closing new connections without a response.`,
        t`The server may be at its connection limit. Check maxIncomingConnections and the open file limit (ulimit -n).`,
      )
      throw new DriverError({ ...failure, rejectsClients: 'if-followed' })
    }
  }

  async #hello(): Promise<Hello> {
    try {
      return v.parse(helloSchema, await this.#client.command({ hello: 1 }))
    } catch (error) {
      if (!hasCode(error, CODES.commandNotFound)) throw error
      const version = (await this.#readVersion()) ?? 'before 4.4'
      throw new DriverError(versionTooOldError(this.#client.connection.endpoint, MONGODB, version, '4.4.2'))
    }
  }

  /** Returns false for a member that holds no users. */
  async #logIn({ arbiterOnly, isWritablePrimary, secondary, primary, me }: Hello): Promise<boolean> {
    if (arbiterOnly === true) return false
    try {
      if (!this.#isLoggedIn) await logIn(this.#client)
      this.#isLoggedIn = true
      return true
    } catch (error) {
      const maySync = !isWritablePrimary && secondary !== true && primary !== me
      if (maySync && error instanceof DriverError && error.connectionError.needsPassword) return false
      throw error
    }
  }

  async #readVersion(): Promise<string | null> {
    try {
      const { version, ferretdb, ferretdbVersion } = v.parse(
        buildInfoSchema,
        await this.#client.command({ buildInfo: 1 }),
      )
      if (ferretdb ?? ferretdbVersion)
        this.#client.connection.untested = untestedProduct('FerretDB', 'quorum', 'split-brain')
      return version
    } catch (error) {
      if (error instanceof CommandError) return null
      throw error
    }
  }

  async #readDetails(): Promise<Details> {
    const status = v.parse(statusSchema, await this.#privileged('replSetGetStatus'))
    const { configVersion, configTerm } = status.members.find(({ self }) => self) ?? {}
    if (this.#isConfigDue(this.#client.connection.access, configVersion, configTerm) || this.#config === null)
      this.#config = v.parse(configSchema, await this.#privileged('replSetGetConfig')).config
    return { ...(await this.#sampler.read(this.#client, status, this.#config)), status, config: this.#config }
  }

  /** Runs a command that needs the action of the same name. */
  async #privileged(action: string): Promise<unknown> {
    const { endpoint, access } = this.#client.connection
    try {
      return await this.#client.command({ [action]: 1 })
    } catch (error) {
      if (!hasCode(error, CODES.unauthorized)) throw error
      const grant = `db.grantPrivilegesToRole(ROLE, [{ resource: { cluster: true }, actions: ["${action}"] }])`
      throw new DriverError(
        /requires authentication/.test((error as Error).message)
          ? authFailedError(endpoint, access.auth)
          : missingPrivilegeError(endpoint, t`the ${action} action`, grant),
      )
    }
  }
}
