/** One connection of mysql2 over the line, and words for what a server refuses. */
import type { Socket } from 'node:net'
import { createConnection, type Connection } from 'mysql2'
import { addressOf } from '../../../../contract/engines'
import type { Line } from '../line'
import { mysqlIn, unsupported } from '../transport'
import { fromTls, plainToTls, tlsToPlain, trouble, TroubleError, wrongPassword, type Trouble } from '../trouble'
import { MARIADB } from './description'

/** What mysql2 puts on an error. */
export type Refusal = Error & {
  readonly errno?: number | undefined
  readonly code?: string
  readonly sqlState?: string | undefined
}

const turnedAway = (message: string, hint: string): Trouble =>
  trouble('auth-failed', 'auth-failed', 'auth', message, hint)

/** Null if the server has refused nothing. */
function refusalOf({ endpoint, access }: Line, { code, errno }: Refusal): Trouble | null {
  if (code === 'HANDSHAKE_NO_SSL_SUPPORT') return tlsToPlain(endpoint, MARIADB)
  if (code === 'AUTH_SWITCH_PLUGIN_ERROR' || code === 'MYSQL_CLEAR_PASSWORD_NOT_ENABLED' || errno === 1251) {
    return turnedAway(
      `${endpoint} asks for a way of signing in that Quorate does not use.`,
      'Give a user that is IDENTIFIED VIA mysql_native_password.',
    )
  }
  switch (errno) {
    case 1045:
    case 1698: {
      const told = wrongPassword(endpoint, access.auth)
      // The server gives the same error to a user that has to use TLS.
      return access.tls === null && access.auth !== null
        ? { ...told, hint: `${told.hint} If the user requires TLS, attach ${addressOf(MARIADB, endpoint, true)}.` }
        : told
    }
    case 3159:
      return plainToTls(endpoint, MARIADB)
    case 1129:
      return turnedAway(
        `${endpoint} has blocked this host after too many broken connections.`,
        'Run FLUSH HOSTS there. Then look for port checks from this host, or raise max_connect_errors.',
      )
    case 1130:
      return turnedAway(
        `${endpoint} has no user that may connect from this host.`,
        'Create the monitoring user for this host.',
      )
    case 4150:
      return turnedAway(
        `${endpoint} has blocked the user after too many wrong passwords.`,
        'Run FLUSH PRIVILEGES there, and check the password.',
      )
    case 4151:
      return turnedAway(`The user is locked at ${endpoint}.`, 'Run ALTER USER … ACCOUNT UNLOCK there.')
    case 1820:
    case 1862:
      return turnedAway(
        `The password of the user has expired at ${endpoint}.`,
        'Set a new one, then authenticate again.',
      )
    case 1040:
      return trouble(
        'unreachable',
        'unknown',
        'auth',
        `${endpoint} runs, and has no free connection.`,
        'Log in as an administrator, and end idle sessions or raise max_connections.',
      )
    case 1203:
    case 1226:
      return trouble(
        'unreachable',
        'unknown',
        'auth',
        `${endpoint} takes no more connections or queries of this user.`,
        'Raise the limits of the user, or max_user_connections.',
      )
    case undefined:
    default:
      return null
  }
}

/** Null if the server answers with one of these errors. */
export const unless = (errnos: readonly number[], answer: Promise<unknown>): Promise<unknown> =>
  answer.catch((error: unknown) => {
    if (errnos.includes((error as Refusal).errno ?? 0)) return null
    throw error
  })

/** These would hand the password itself to any server that answers. */
const refusing = () => () => Promise.reject(new Error('refused'))
const PLUGINS = { mysql_clear_password: refusing, sha256_password: refusing, caching_sha2_password: refusing }

/**
 * For the login, or for one question. mysql2 keeps each row, and prints a warning for each packet that is out of order.
 */
const PACKETS_MAX = 500

/** The parts of a connection of mysql2 through which bytes arrive. */
interface Inner {
  stream: Socket
  readonly packetParser: { execute(part: Buffer): void }
  handlePacket(packet: unknown): void
  startTLS(done: () => void): void
}

export class Client {
  /** How many queries it has sent. */
  queries = 0
  readonly #line: Line
  readonly #connection: Connection
  /** What has broken the connection; null while it stands. */
  #broken: Error | null = null
  #reject: (error: Error) => void = () => undefined
  #packets = 0
  /** The name and version, if the server has greeted as MySQL. */
  #mysql: string | null = null

  constructor(line: Line) {
    this.#line = line
    const { user = '', password = '' } = line.access.auth ?? {}
    const stream = line.plain().prependOnceListener('data', (first: Buffer) => {
      this.#mysql = mysqlIn(first)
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
      ...(line.tlsOptions !== null && { ssl: {} }),
    }).on('error', (error: Refusal) => {
      this.#break(this.#told(error))
    })
    const inner = this.#connection as unknown as Inner
    this.#guardPackets(inner)
    this.#secureByLine(inner)
  }

  /** Why MySQL refuses a login does not matter. One that succeeds may lead through a proxy to MariaDB. */
  signIn(): Promise<unknown> {
    return this.#wait((done) => {
      this.#connection.connect(done)
    }).catch((error: unknown) => {
      throw this.#mysql === null ? error : new TroubleError(unsupported(this.#line.endpoint, this.#mysql))
    })
  }

  query(sql: string): Promise<unknown> {
    this.queries += 1
    return this.#wait((done) => this.#connection.query(sql, done))
  }

  /** A server logs a warning for each client that leaves without a word. */
  close(): void {
    if (this.#broken === null) this.#connection.end(() => undefined)
  }

  #wait(begin: (done: (error: Refusal | null, value?: unknown) => void) => unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#reject = reject
      this.#packets = 0
      if (this.#broken !== null) reject(this.#broken)
      else
        begin((error, value) => {
          if (error?.message === undefined) resolve(value)
          else reject(this.#told(error))
        })
    })
  }

  #told(error: Refusal): Error {
    const refusal = refusalOf(this.#line, error)
    if (refusal !== null) return new TroubleError(refusal)
    return error.code === 'PROTOCOL_CONNECTION_LOST' ? Object.assign(error, { code: 'ECONNRESET' }) : error
  }

  #break(error: Error): void {
    this.#broken ??= error
    this.#reject(this.#broken)
  }

  /** The library throws at some malformed packets, in a listener of the socket, where that would end the process. */
  #guardPackets(inner: Inner): void {
    const handle = inner.handlePacket.bind(inner)
    inner.handlePacket = (packet) => {
      try {
        if ((this.#packets += 1) <= PACKETS_MAX) handle(packet)
        else if (this.#broken === null) this.#break(new Error('it sends too many packets'))
      } catch {
        this.#break(new Error('a packet is malformed'))
      }
    }
  }

  /**
   * The library's own step to TLS can check no other name than the one it dials, hides why a certificate failed, and
   * would pass the line by.
   */
  #secureByLine(inner: Inner): void {
    const line = this.#line
    inner.startTLS = (done) => {
      inner.stream = line
        .secure(inner.stream.removeAllListeners('data'))
        .once('secureConnect', done)
        .on('data', (part: Buffer) => {
          inner.packetParser.execute(part)
        })
        .on('error', (error: Refusal) => {
          this.#break(
            /CERT|SSL|TLS|UNABLE_TO_/.test(String(error.code))
              ? new TroubleError(fromTls(line.endpoint, error, line.tlsOptions?.cert !== undefined, MARIADB))
              : error,
          )
        })
    }
  }
}
