/** One mysql2 connection over the member connection, and the messages for server errors. */
import type { Socket } from 'node:net'
import { createConnection, type Connection } from 'mysql2'
import { addressOf } from '../../../../../contract/engines'
import type { MemberConnection } from '../../connection/member-connection'
import { parseMysqlGreeting, unsupportedServerError } from '../../connection/transport'
import {
  fromTlsError,
  tlsRequiredError,
  tlsNotSupportedError,
  connectionError,
  DriverError,
  authFailedError,
  type ConnectionError,
} from '../../connection/errors'
import { SPEC } from './spec'

/** The fields that mysql2 adds to an error. */
export type MysqlError = Error & {
  readonly errno?: number | undefined
  readonly code?: string
  readonly fatal?: boolean
  readonly sqlState?: string | undefined
}

const authError = (message: string, hint: string): ConnectionError =>
  connectionError('auth-failed', 'auth-failed', 'auth', message, hint)

/** Returns null if the error is not a rejection by the server. */
function classifyServerError(
  { endpoint, access }: MemberConnection,
  { code, errno }: MysqlError,
): ConnectionError | null {
  if (code === 'HANDSHAKE_NO_SSL_SUPPORT') return tlsNotSupportedError(endpoint, SPEC)
  if (code === 'AUTH_SWITCH_PLUGIN_ERROR' || code === 'MYSQL_CLEAR_PASSWORD_NOT_ENABLED' || errno === 1251) {
    return authError(
      `${endpoint} requires an authentication method that Quorate does not support.`,
      'Specify a user that is IDENTIFIED VIA mysql_native_password.',
    )
  }
  switch (errno) {
    case 1045:
    case 1698: {
      const failure = authFailedError(endpoint, access.auth)
      // The server returns the same error to a user that requires TLS.
      return access.tls === null && access.auth !== null
        ? { ...failure, hint: `${failure.hint} If the user requires TLS, attach ${addressOf(SPEC, endpoint, true)}.` }
        : failure
    }
    case 3159:
      return tlsRequiredError(endpoint, SPEC)
    case 1129:
      return authError(
        `${endpoint} has blocked this host after too many broken connections.`,
        'Run FLUSH HOSTS there. Then look for port checks from this host, or raise max_connect_errors.',
      )
    case 1130:
      return authError(
        `${endpoint} has no user that may connect from this host.`,
        'Create the monitoring user for this host.',
      )
    case 4150:
      return authError(
        `${endpoint} has blocked the user after too many wrong passwords.`,
        'Run FLUSH PRIVILEGES there, and check the password.',
      )
    case 4151:
      return authError(`The user is locked at ${endpoint}.`, 'Run ALTER USER … ACCOUNT UNLOCK there.')
    case 1820:
    case 1862:
      return authError(
        `The password of the user has expired at ${endpoint}.`,
        'Set a new one, then authenticate again.',
      )
    case 1040:
      return connectionError(
        'unreachable',
        'unknown',
        'auth',
        `${endpoint} runs, and has no free connection.`,
        'Log in as an administrator, and end idle sessions or raise max_connections.',
      )
    case 1203:
    case 1226:
      return connectionError(
        'unreachable',
        'unknown',
        'auth',
        `${endpoint} accepts no more connections or queries of this user.`,
        'Raise the limits of the user, or max_user_connections.',
      )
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

/** These plugins would send the password itself to any server that responds. */
const rejectingPlugin = () => () => Promise.reject(new Error('refused'))
const PLUGINS = {
  mysql_clear_password: rejectingPlugin,
  sha256_password: rejectingPlugin,
  caching_sha2_password: rejectingPlugin,
}

/** Limit per login or query. mysql2 buffers every row, and prints a warning for each out-of-order packet. */
const PACKETS_MAX = 500

/** The internals of a mysql2 connection that receive bytes. */
interface Mysql2Internals {
  stream: Socket
  readonly packetParser: { execute(chunk: Buffer): void }
  handlePacket(packet: unknown): void
  startTLS(done: () => void): void
}

export class Client {
  /** The number of queries sent. */
  queryCount = 0
  readonly #transport: MemberConnection
  readonly #connection: Connection
  /** The error that broke the connection; null while it is open. */
  #failure: Error | null = null
  #reject: (error: Error) => void = () => undefined
  #packets = 0
  /** The name and version, if the handshake identified the server as MySQL. */
  #mysqlVersion: string | null = null

  constructor(transport: MemberConnection) {
    this.#transport = transport
    const { user = '', password = '' } = transport.access.auth ?? {}
    const stream = transport.openPlainSocket().prependOnceListener('data', (first: Buffer) => {
      this.#mysqlVersion = parseMysqlGreeting(first)
    })
    this.#connection = createConnection({
      stream,
      user,
      password,
      connectTimeout: 0,
      flags: ['-LOCAL_FILES'],
      authPlugins: PLUGINS,
      disableEval: true,
      typeCast: (field) => field.string('utf8'),
      connectAttributes: { program_name: 'quorate' },
      ...(transport.tlsOptions !== null && { ssl: {} }),
    }).on('error', (error: MysqlError) => {
      this.#fail(this.#translateError(error))
    })
    const internals = this.#connection as unknown as Mysql2Internals
    this.#guardPackets(internals)
    this.#overrideStartTls(internals)
  }

  /**
   * Any login failure at a MySQL server is reported as unsupported. A successful login may lead through a proxy to
   * MariaDB.
   */
  logIn(): Promise<unknown> {
    return this.#wait((done) => {
      this.#connection.connect(done)
    }).catch((error: unknown) => {
      throw this.#mysqlVersion === null
        ? error
        : new DriverError(unsupportedServerError(this.#transport.endpoint, this.#mysqlVersion))
    })
  }

  get isOpen(): boolean {
    return this.#failure === null
  }

  query(sql: string): Promise<unknown> {
    this.queryCount += 1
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
    const classified = classifyServerError(this.#transport, error)
    if (classified !== null) return new DriverError(classified)
    return error.code === 'PROTOCOL_CONNECTION_LOST' ? Object.assign(error, { code: 'ECONNRESET' }) : error
  }

  #fail(error: Error): void {
    this.#failure ??= error
    this.#reject(this.#failure)
  }

  /** The library throws on some malformed packets inside a socket listener, which would crash the process. */
  #guardPackets(internals: Mysql2Internals): void {
    const handle = internals.handlePacket.bind(internals)
    internals.handlePacket = (packet) => {
      try {
        if ((this.#packets += 1) <= PACKETS_MAX) handle(packet)
        else if (this.#failure === null) this.#fail(new Error('it sends too many packets'))
      } catch {
        this.#fail(new Error('a packet is malformed'))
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
      internals.stream = transport
        .upgradeToTls(internals.stream.removeAllListeners('data'))
        .once('secureConnect', done)
        .on('data', (chunk: Buffer) => {
          internals.packetParser.execute(chunk)
        })
        .on('error', (error: MysqlError) => {
          this.#fail(
            /CERT|SSL|TLS|UNABLE_TO_/.test(String(error.code))
              ? new DriverError(fromTlsError(transport.endpoint, error, transport.tlsOptions?.cert !== undefined, SPEC))
              : error,
          )
        })
    }
  }
}
