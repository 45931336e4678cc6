/** One connection of the library `pg` over the line, and words for what a server refuses. */
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import pg from 'pg'
import { addressOf } from '../../../../contract/engines'
import type { Line } from '../line'
import {
  badAnswer,
  noRights,
  plainToTls,
  tlsToPlain,
  trouble,
  TroubleError,
  wrongPassword,
  type Trouble,
} from '../trouble'
import { ASK_FOR_TLS, POSTGRES, USUAL } from './description'

const MESSAGE_CHARACTERS_MAX = 200
/** For the login, or for one question. A few bytes of a message can make `pg` copy all that it has received. */
const MESSAGES_MAX = 100

/**
 * A standing socket in the shape that `pg` dials. `pg` throws inside its listeners at bytes that make no sense: here
 * that ends only the connection.
 */
class Dialled extends Duplex {
  readonly #socket: Socket

  constructor(socket: Socket) {
    super()
    this.#socket = socket
    socket
      .on('data', (part) => this.destroyed || this.push(part))
      .on('error', (error) => this.destroy(error))
      .on('close', () => this.destroy())
    this.on('error', () => undefined)
  }

  connect(): void {
    queueMicrotask(() => this.emit('connect'))
  }

  setNoDelay(): void {
    this.#socket.setNoDelay()
  }

  override emit(event: string | symbol, ...values: unknown[]): boolean {
    try {
      return super.emit(event, ...values)
    } catch (error) {
      this.destroy(error instanceof Error ? error : new Error(String(error)))
      return true
    }
  }

  override _read(): void {
    this.#socket.resume()
  }

  override _write(part: Buffer, _encoding: string, done: () => void): void {
    this.#socket.write(part)
    done()
  }
}

const next = <Value>(socket: Socket, event: 'data' | 'secureConnect'): Promise<Value> =>
  new Promise((resolve, reject) => {
    socket
      .once(event, resolve)
      .once('error', reject)
      .once('close', () => {
        reject(new Error('the connection ended before the answer did'))
      })
  })

async function socketOn(line: Line): Promise<Socket> {
  const plain = line.plain()
  if (line.tlsOptions === null) return plain
  plain.write(ASK_FOR_TLS, 'latin1')
  // Bytes behind the letter would pass for the server's, although TLS does not cover them (CVE-2021-23222).
  const answer = (await next<Buffer>(plain, 'data')).toString('latin1')
  if (answer !== 'S')
    throw new TroubleError(
      answer === 'N'
        ? tlsToPlain(line.endpoint, POSTGRES)
        : badAnswer(line.endpoint, POSTGRES, 'it neither accepts nor declines TLS'),
    )
  const secure = line.secure(plain)
  await next(secure, 'secureConnect')
  return secure
}

const userOf = ({ access }: Line): string => access.auth?.user ?? USUAL.user
const databaseOf = ({ access }: Line): string => access.options?.['database'] || USUAL.database
const quoted = (name: string): string => (/^[a-z_][a-z0-9_]*$/.test(name) ? name : pg.escapeIdentifier(name))

export const lacksMonitor = (line: Line): Trouble =>
  noRights(line.endpoint, 'the role pg_monitor', `GRANT pg_monitor TO ${quoted(userOf(line))};`)

const wantsCleartext = ({ endpoint }: Line): Trouble =>
  trouble(
    'auth-failed',
    'auth-failed',
    'auth',
    `${endpoint} asks for the password in clear text, and has not proved who it is.`,
    `Use scram-sha-256 in pg_hba.conf, or ${addressOf(POSTGRES, endpoint, true)}. To send it anyway, add cleartext=allow.`,
  )

export interface Connection {
  /** The process ID that was announced at login. A pooler makes one up. */
  readonly pid: unknown
  /** The rows of the last statement, each a list of its values. */
  query(text: string): Promise<readonly unknown[] | undefined>
  close(): void
}

/**
 * `pg` fills each setting that is left out or empty from PG* variables, and a missing password from ~/.pgpass. So all
 * are given.
 */
export async function connectOn(line: Line): Promise<Connection> {
  const { auth, tls, options } = line.access
  const stream = new Dialled(await socketOn(line))
  const settings = {
    stream: () => stream,
    host: 'line',
    port: line.port,
    ssl: false,
    sslnegotiation: 'postgres',
    client_encoding: 'utf8',
    connectionTimeoutMillis: 0,
    user: userOf(line),
    database: databaseOf(line),
    password: () => auth?.password || Promise.reject(new TroubleError(wrongPassword(line.endpoint, null))),
  } as const
  const client = new pg.Client(settings).on('error', () => undefined)
  // Poolers refuse most other startup parameters, and `pg` would add those of PGOPTIONS and PGREPLICATION.
  const startup = { user: settings.user, database: settings.database, application_name: 'quorate' }
  Object.assign(client, { getStartupConf: () => startup })
  // Addresses that members hint at are tried too, and anybody may listen there.
  if ((tls === null || tls.verify === 'none') && options?.['cleartext'] !== 'allow') {
    client.connection.on('authenticationCleartextPassword', () => {
      throw new TroubleError(wantsCleartext(line))
    })
  }
  let [messages, challenges] = [0, 0]
  client.connection.on('message', ({ name }: { readonly name: string }) => {
    // Each challenge takes up to 100,000 rounds of hashing, in the threads that also read files and look up names.
    if (name === 'authenticationSASLContinue' && (challenges += 1) > 1) throw new Error('it repeats its challenge')
    if ((messages += 1) > MESSAGES_MAX) throw new Error('it sends too many messages')
  })
  await client.connect()
  return {
    pid: 'processID' in client ? client.processID : null,
    query: async (text) => {
      messages = 0
      return [await client.query({ text, rowMode: 'array' })].flat().at(-1)?.rows
    },
    close: () => {
      client.end().catch(() => undefined)
    },
  }
}

function notAdmitted(line: Line, said: string): Trouble {
  const { endpoint, access } = line
  if (/certificate/i.test(said))
    return trouble(
      'certificate-rejected',
      'auth-failed',
      'auth',
      `${endpoint} says: ${said}.`,
      'Give a client certificate that was issued to this user.',
    )
  if (!said.includes('pg_hba.conf')) return wrongPassword(endpoint, access.auth)
  const entry = `host ${quoted(databaseOf(line))} ${quoted(userOf(line))} ADDRESS/32 scram-sha-256`
  // The server gives the same answer whether it wants TLS or has no line for this user at all.
  return access.tls === null
    ? {
        ...plainToTls(endpoint, POSTGRES),
        message: `${endpoint} expects TLS, or does not admit this user: ${said}.`,
        hint: `Attach it as ${addressOf(POSTGRES, endpoint, true)}, or add to pg_hba.conf: ${entry}`,
      }
    : trouble(
        'no-rights',
        'auth-failed',
        'auth',
        `${endpoint} does not admit this user: ${said}.`,
        `Add to pg_hba.conf: ${entry}`,
      )
}

const noDatabase = (line: Line): Trouble =>
  trouble(
    'auth-failed',
    'auth-failed',
    'auth',
    `${line.endpoint} has no database ${databaseOf(line)}.`,
    `Name any database that exists: ${addressOf(POSTGRES, `${line.endpoint}/NAME`, false)}`,
  )

/**
 * A pooler's failure is no evidence on the server behind it. As with a timeout, the other members decide whether that
 * is down.
 */
export const poolerFailed = (endpoint: string, said: string): Trouble =>
  trouble(
    'unreachable',
    'timeout',
    'status',
    `The server behind the pooler at ${endpoint} cannot be reached: ${said}.`,
    'Check the pooler and its log, or give the port of the server itself.',
  )

/** PgBouncer gives all its errors the code of a protocol violation. */
function fromPooler(line: Line, said: string): Trouble {
  if (/authentication failed|no such user/.test(said)) return wrongPassword(line.endpoint, line.access.auth)
  if (said.includes('no such database')) return noDatabase(line)
  if (said.includes('SSL required')) return plainToTls(line.endpoint, POSTGRES)
  if (said.includes('no more connections')) return noConnection(line.endpoint, said, 'max_client_conn')
  const isServerAway = /cannot connect|server login|server conn crashed|_timeout|is disabled/.test(said)
  return isServerAway ? poolerFailed(line.endpoint, said) : badAnswer(line.endpoint, POSTGRES, said)
}

const noConnection = (endpoint: string, said: string, setting: string): Trouble =>
  trouble(
    'unreachable',
    'unknown',
    'status',
    `${endpoint} has no connection to spare: ${said}.`,
    `End idle sessions, or raise ${setting}.`,
  )

/** It is starting up, recovering from a crash, or shutting down. */
export const takesNoConnections = (error: unknown): error is Error =>
  error instanceof pg.DatabaseError && error.code === '57P03'

/** The server's own text of an error, bounded and without the password. */
export function messageOf({ access: { auth } }: Line, { message }: Error): string {
  return (auth?.password ? String(message).replaceAll(auth.password, '…') : String(message)).slice(
    0,
    MESSAGE_CHARACTERS_MAX,
  )
}

/** By the codes of "Appendix A. PostgreSQL Error Codes". Null if the error is not the server's word. */
export function refusalOf(line: Line, error: unknown): Trouble | null {
  if (!(error instanceof pg.DatabaseError)) return null
  const {
    endpoint,
    access: { auth },
  } = line
  const said = messageOf(line, error)
  switch (error.code ?? '') {
    case '28P01':
      return wrongPassword(endpoint, auth)
    case '28000':
      return notAdmitted(line, said)
    case '42501':
      return error.routine === 'CheckMyDatabase'
        ? noRights(
            endpoint,
            'the right CONNECT',
            `GRANT CONNECT ON DATABASE ${quoted(databaseOf(line))} TO ${quoted(userOf(line))};`,
          )
        : lacksMonitor(line)
    case '3D000':
      return noDatabase(line)
    case '08P01':
      return fromPooler(line, said)
    case '57P01':
    case '57P03':
      return error.detail === 'Hot standby mode is disabled.'
        ? trouble(
            'unreachable',
            'unknown',
            'status',
            `${endpoint} is a standby that takes no connections.`,
            'Set hot_standby = on to observe it.',
          )
        : trouble(
            'unreachable',
            'refused',
            'status',
            `${endpoint} takes no connections now: ${said}.`,
            'Wait until it has started, and read its log.',
          )
    case '53300':
      return noConnection(endpoint, said, /for (role|database)/.test(said) ? 'the CONNECTION LIMIT' : 'max_connections')
    default:
      return badAnswer(endpoint, POSTGRES, said)
  }
}
