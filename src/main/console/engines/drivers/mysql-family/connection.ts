/** One mysql2 connection over the member connection, and the messages for server errors. */
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { createConnection, type Connection } from 'mysql2'
import { addressOf } from '#contract/engines'
import { joined, present, t, TextError, textOf, type Text } from '#core/base'
import { untestedProduct } from '#core/observation'
import { intercept } from '#console/platform/seam'
import type { MemberConnection } from '../../connection/member-connection'
import {
  authFailedError,
  connectionError,
  DriverError,
  fromTlsError,
  reworded,
  tlsNotSupportedError,
  tlsRequiredError,
  type ConnectionError,
} from '../../connection/errors'
import {
  certificateProof,
  identifyServer,
  KeyNeededError,
  MARIADB_DIALECT,
  offersTls,
  otherServerError,
  relativeIn,
  type Dialect,
  type ServerIdentity,
} from './dialect'
import { assertMaySend } from '../../connection/read-only'
import { negotiate, plaintextAttempt, type Attempt } from '../../connection/negotiation'
import { hasNoTlsMode } from '../../connection/tls-mode'
import { BULK_RESPONSE_MAX } from '../../limits'
import { isRead } from './read-only'
import { STUCK_SECONDS, succeedSession } from '../../polling/abandoned-query'

/** The fields that mysql2 adds to an error. */
export type MysqlError = Error & {
  readonly errno?: number | undefined
  readonly code?: string
  readonly fatal?: boolean
  readonly sqlState?: string | undefined
}

export const authError = (message: Text, hint: Text): ConnectionError =>
  connectionError('auth-failed', 'auth-failed', 'auth', message, hint)

/** Returns null if the error is not a rejection by the server. */
function classifyServerError(
  { endpoint, access }: MemberConnection,
  { code, errno }: MysqlError,
  { spec, identified, flushHosts }: Dialect,
): ConnectionError | null {
  if (code === 'HANDSHAKE_NO_SSL_SUPPORT') return tlsNotSupportedError(endpoint, spec)
  if (code === 'AUTH_SWITCH_PLUGIN_ERROR' || code === 'MYSQL_CLEAR_PASSWORD_NOT_ENABLED' || errno === 1251) {
    return authError(
      t`${endpoint} requires an authentication method that Quorate does not support.`,
      t`Specify a user that is ${identified}.`,
    )
  }
  switch (errno) {
    case 1045:
    case 1698: {
      const failure = authFailedError(endpoint, access.auth)
      // The server returns the same error to a user that requires TLS.
      return access.tls === null && !hasNoTlsMode(access) && access.auth !== null
        ? reworded(failure, {
            hint: joined(
              textOf(failure, 'hint'),
              t`If the user requires TLS, attach ${addressOf(spec, endpoint, true)}.`,
            ),
          })
        : failure
    }
    case 3159:
      return tlsRequiredError(endpoint, spec)
    case 1129:
      return authError(
        t`${endpoint} has blocked this host after too many broken connections.`,
        t`Run ${flushHosts} on that server. Then look for TCP port checks coming from this host, or raise max_connect_errors.`,
      )
    case 1130:
      return authError(
        t`${endpoint} has no user that is allowed to connect from this host.`,
        t`Create the monitoring user for this host.`,
      )
    case 3955:
    case 4150:
      return authError(
        t`${endpoint} has blocked the user after too many wrong passwords.`,
        t`Run FLUSH PRIVILEGES on that server, and check the password.`,
      )
    case 3118:
    case 4151:
      return authError(
        t`The user account is locked on ${endpoint}.`,
        t`Run ALTER USER … ACCOUNT UNLOCK on that server.`,
      )
    case 1820:
    case 1862:
      return authError(
        t`The user’s password has expired on ${endpoint}.`,
        t`Set a new password, then authenticate again.`,
      )
    case 1040:
      return {
        rejectsClients: true,
        ...connectionError(
          'unreachable',
          'unknown',
          'auth',
          t`${endpoint} is running, but has no free connections.`,
          t`Log in as an administrator, and terminate idle sessions or raise max_connections.`,
        ),
      }
    case 3032:
      return connectionError(
        'unreachable',
        'unknown',
        'auth',
        t`${endpoint} has offline_mode enabled, and accepts only administrators.`,
        t`Read the server’s error log. To leave offline mode, run SET GLOBAL offline_mode = OFF there.`,
      )
    case 1184:
      return connectionError(
        'unreachable',
        'unknown',
        'auth',
        t`${endpoint} has ended the session, because its init_connect statement fails.`,
        t`Correct or clear init_connect as an administrator. It runs for the logins of applications too.`,
      )
    case 1203:
    case 1226:
      return {
        isOwnLimit: true,
        ...connectionError(
          'unreachable',
          'unknown',
          'auth',
          t`${endpoint} is not accepting any more connections or queries from this user.`,
          t`Raise the user’s resource limits, or max_user_connections.`,
        ),
      }
    case undefined:
    default:
      return null
  }
}

/** Resolves to null if the server responds with one of these errors. */
export const ignoreErrnos = (errnos: readonly number[], result: Promise<unknown>): Promise<unknown> =>
  result.catch((error: unknown) => {
    if (errnos.includes((error as MysqlError).errno ?? 0)) return null
    throw error
  })

/** Resolves to null on any server error. For queries that only add evidence. */
export const ignoreServerError = (result: Promise<unknown>): Promise<unknown> =>
  result.catch((error: unknown) => {
    if ((error as MysqlError).sqlState === undefined) throw error
    return null
  })

/** Limit per login or query. mysql2 buffers every row, and prints a warning for each out-of-order packet. */
const PACKETS_MAX = 500

/** MariaDB 11.4 and later make a certificate of this name at each start, unless they have one. */
const EPHEMERAL_ISSUER = 'CN=MariaDB Server'
const OK_PACKET = 0
const ERROR_PACKET = 0xff

interface Packet {
  readonly buffer: Buffer
  readonly offset: number
  readonly end: number
}

/** The internals of a mysql2 connection that receive bytes. */
interface Mysql2Internals {
  stream: Socket
  readonly packetParser: { execute(chunk: Buffer): void }
  readonly config: { ssl: object | false }
  handlePacket(packet?: Packet): void
  startTLS(done: () => void): void
}

const isKeyNeeded = (error: unknown): boolean => error instanceof KeyNeededError

export class Client {
  /** The number of queries sent. */
  queryCount = 0
  unansweredSinceMs: number | null = null
  readonly #transport: MemberConnection
  readonly #dialect: Dialect
  #wire: Wire | null = null

  constructor(transport: MemberConnection, dialect = MARIADB_DIALECT) {
    this.#transport = transport
    this.#dialect = dialect
  }

  get pid(): number {
    return this.#wire?.pid ?? 0
  }

  get isOpen(): boolean {
    return this.#wire?.isOpen ?? false
  }

  logIn(): Promise<unknown> {
    const listsKeys = hasNoTlsMode(this.#transport.access) && this.#dialect.listsKeys?.(this.#transport)
    return listsKeys ? this.#logInWithKeys() : this.#negotiate()
  }

  async query(sql: string): Promise<unknown> {
    assertMaySend(this.#transport.access, isRead(sql), 'A statement')
    this.queryCount += 1
    this.unansweredSinceMs = performance.now()
    const result = await present(this.#wire, 'a query follows the login').query(sql)
    this.unansweredSinceMs = null
    return result
  }

  close(): void {
    this.#wire?.close()
  }

  #negotiate(rejectsTls?: (error: unknown) => boolean): Promise<Wire> {
    return negotiate(this.#transport, (attempt) => this.#open(attempt), { ...(rejectsTls && { rejectsTls }) })
  }

  /** The server shows its RSA key only without TLS. Such a login fills its cache, after which a challenge suffices. */
  async #logInWithKeys(): Promise<Wire> {
    const { endpoint, access } = this.#transport
    if (access.trust?.trustedAt(endpoint) !== undefined) {
      try {
        return await this.#negotiate()
      } catch (error) {
        if (!isKeyNeeded(error)) throw error
      }
    }
    const plain = await this.#open(plaintextAttempt(this.#transport))
    if (!plain.offersTls && access.trust?.trustedAt(endpoint) === undefined) return plain
    plain.close()
    return this.#negotiate(isKeyNeeded)
  }

  async #open(attempt: Attempt): Promise<Wire> {
    const wire = intercept('mysql', this.#transport, () => new Wire(this.#transport, this.#dialect, attempt))
    this.#wire = wire
    await wire.logIn()
    return wire
  }
}

class Wire {
  /** By the server's first packet. */
  offersTls = false
  readonly #attempt: Attempt
  readonly #transport: MemberConnection
  readonly #dialect: Dialect
  readonly #connection: Connection
  /** The error that broke the connection; null while it is open. */
  #failure: Error | null = null
  #reject: (error: Error) => void = () => undefined
  #packets = 0
  #server: ServerIdentity | null = null
  /** The payload of the server's first packet. */
  #greeting: Buffer | null = null
  #isLoggedIn = false

  constructor(transport: MemberConnection, dialect: Dialect, attempt: Attempt) {
    this.#attempt = attempt
    this.#dialect = dialect
    this.#transport = transport
    const { user = '', password = '' } = transport.access.auth ?? {}
    const stream = transport.openPlainSocket().prependOnceListener('data', (first: Buffer) => {
      const relative = relativeIn(first)
      this.#server = identifyServer(first)
      if (relative !== undefined) transport.untested = untestedProduct(relative, 'split-brain')
    })
    this.#connection = createConnection({
      stream,
      user,
      password,
      connectTimeout: 0,
      flags: ['-LOCAL_FILES'],
      ...dialect.authOptions(transport, attempt),
      disableEval: true,
      typeCast: (field) => field.string('utf8'),
      connectAttributes: { program_name: 'quorate' },
      ...(attempt.asksForTls && { ssl: {} }),
    }).on('error', (error: MysqlError) => {
      this.#fail(this.#translateError(error))
    })
    const internals = this.#connection as unknown as Mysql2Internals
    this.#guardPackets(internals)
    this.#overrideStartTls(internals)
  }

  /**
   * Any login failure at a server of the other engine is reported as that. A successful login may lead through a proxy
   * to the right one.
   */
  logIn(): Promise<unknown> {
    return this.#wait((done) => {
      this.#connection.connect(done)
    }).catch((error: unknown) => {
      const server = this.#server
      throw server === null || server.id === this.#dialect.spec.id ? error : otherServerError(this.#transport, server)
    })
  }

  get pid(): number {
    return this.#connection.threadId
  }

  get isOpen(): boolean {
    return this.#failure === null
  }

  query(sql: string): Promise<unknown> {
    return this.#wait((done) => this.#connection.query(sql, done))
  }

  /** Closes gracefully: the server logs a warning for each aborted connection. */
  close(): void {
    if (this.#failure === null) this.#connection.end(() => undefined)
  }

  #wait(start: (done: (error: MysqlError | null, value?: unknown) => void) => unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#reject = reject
      this.#packets = 0
      if (this.#failure !== null) reject(this.#failure)
      else
        start((error, value) => {
          if (error?.message === undefined) return resolve(value)
          const translated = this.#translateError(error)
          // The library gives a fatal error only to the pending request.
          if (error.fatal === true) this.#failure ??= translated
          reject(translated)
        })
    })
  }

  #translateError(error: MysqlError): Error {
    if (error instanceof DriverError) return error
    const classified = classifyServerError(this.#transport, error, this.#dialect)
    if (classified !== null) return new DriverError(classified)
    return error.code === 'PROTOCOL_CONNECTION_LOST' ? Object.assign(error, { code: 'ECONNRESET' }) : error
  }

  #fail(error: Error): void {
    this.#failure ??= error
    this.#reject(this.#failure)
  }

  /** Runs before the library responds to the packet. */
  #onLoginPacket({ config, stream }: Mysql2Internals, packet: Packet): void {
    const payload = packet.buffer.subarray(packet.offset, packet.end)
    // A full server sends an error in place of its greeting.
    if (this.#greeting === null && payload[0] !== ERROR_PACKET) {
      this.offersTls = offersTls(payload)
      if (!this.offersTls && this.#attempt.asksForTls && this.#attempt.isNegotiated) {
        this.#attempt.onDeclined()
        config.ssl = false
      }
    } else if (payload[0] === OK_PACKET) {
      this.#isLoggedIn = true
      const password = this.#transport.access.auth?.password
      if (!password || !this.#greeting || !(stream instanceof TLSSocket)) return
      const proof = certificateProof(password, this.#greeting, stream.getPeerCertificate().fingerprint256)
      if (payload.toString('latin1').toLowerCase().includes(proof)) this.#attempt.onProof()
    }
    this.#greeting ??= Buffer.from(payload)
  }

  /** The library throws on some malformed packets inside a socket listener, which would crash the process. */
  #guardPackets(internals: Mysql2Internals): void {
    const handle = internals.handlePacket.bind(internals)
    const packetsMax = this.#transport.access.readsInBulk ? BULK_RESPONSE_MAX.packets : PACKETS_MAX
    internals.handlePacket = (packet) => {
      try {
        if ((this.#packets += 1) <= packetsMax) {
          if (packet && !this.#isLoggedIn) this.#onLoginPacket(internals, packet)
          handle(packet)
        } else if (this.#failure === null) this.#fail(new TextError(t`it sends too many packets`))
      } catch (error) {
        this.#fail(error instanceof DriverError ? error : new TextError(t`a packet is malformed`))
      }
    }
  }

  /**
   * The library's own TLS upgrade can verify only the name that it dials, hides why a certificate failed, and would
   * bypass the member connection.
   */
  #overrideStartTls(internals: Mysql2Internals): void {
    const transport = this.#transport
    internals.startTLS = (done) => {
      const secure = transport.upgradeToTls(internals.stream.removeAllListeners('data'))
      this.#attempt
        .secure(secure, { ephemeralIssuer: EPHEMERAL_ISSUER })
        .then(() => done())
        .catch((error: Error) => this.#fail(error))
      internals.stream = secure
        .on('data', (chunk: Buffer) => {
          internals.packetParser.execute(chunk)
        })
        .on('error', (error: NodeJS.ErrnoException) => {
          this.#fail(
            /CERT|SSL|TLS|UNABLE_TO_/.test(String(error.code))
              ? new DriverError(fromTlsError(transport.endpoint, error, transport.access.tls ?? {}, this.#dialect.spec))
              : error,
          )
        })
    }
  }
}

/** Logs in as an application would, and leaves. */
export async function probeLogin(connection: MemberConnection, dialect?: Dialect): Promise<void> {
  const client = new Client(connection, dialect)
  await client.logIn()
  client.close()
}

/** Logs in for polling. */
export async function openClient(connection: MemberConnection, dialect?: Dialect): Promise<Client> {
  const client = new Client(connection, dialect)
  await client.logIn()
  await succeedSession(connection, client, async (id) => {
    const stuck = `ID = ${id} AND COMMAND IN ('Query', 'Killed') AND TIME >= ${STUCK_SECONDS} AND INFO RLIKE '^(SHOW|SELECT|BEGIN|XA)'`
    const rows = await ignoreServerError(client.query(`SELECT ID FROM information_schema.PROCESSLIST WHERE ${stuck}`))
    return Array.isArray(rows) && rows.length > 0
  }).catch((error: unknown) => {
    client.close()
    throw error
  })
  return client
}
