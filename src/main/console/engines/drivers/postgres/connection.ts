/** One `pg` connection over the member connection, and the messages for server errors. */
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import type { PeerCertificate, TLSSocket } from 'node:tls'
import pg from 'pg'
import { addressOf, type EngineDescription } from '#contract/engines'
import { t, TextError, truncate, withStatement, type Text } from '#core/base'
import { untestedProduct } from '#core/observation'
import { intercept } from '#console/platform/seam'
import type { MemberConnection } from '../../connection/member-connection'
import {
  authFailedError,
  badResponseError,
  connectionError,
  DriverError,
  missingPrivilegeError,
  reworded,
  tlsNotSupportedError,
  tlsRequiredError,
  type ConnectionError,
} from '../../connection/errors'
import { SSL_REQUEST, ENGINE, DEFAULTS } from './constants'
import { assertMaySend } from '../../connection/read-only'
import { negotiate, type Attempt } from '../../connection/negotiation'
import { hasNoTlsMode } from '../../connection/tls-mode'
import { isRead } from './read-only'
import { podAtEndpoint } from '../../connection/pod-addresses'
import { clusterOfPod, lacksLogin } from './cloudnativepg/address'

const MESSAGE_CHARACTERS_MAX = 200
/** Limit per login or query. A few bytes of a message can make `pg` copy everything that it has received. */
const MESSAGES_MAX = 100

/**
 * Wraps a connected socket in the interface that `pg` expects to dial. `pg` throws inside its listeners on malformed
 * bytes; here that closes only the connection.
 */
class ConnectedStream extends Duplex {
  readonly #socket: Socket

  constructor(socket: Socket) {
    super()
    this.#socket = socket
    socket
      .on('data', (chunk) => this.destroyed || this.push(chunk))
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

  /** For channel binding, which is enabled only over TLS. */
  getPeerCertificate(): PeerCertificate {
    return (this.#socket as TLSSocket).getPeerCertificate()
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

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#socket.write(chunk)
    done()
  }
}

const nextChunk = (socket: Socket): Promise<Buffer> =>
  new Promise((resolve, reject) => {
    socket
      .once('data', resolve)
      .once('error', reject)
      .once('close', () => {
        reject(new TextError(t`the connection closed before the response was complete`))
      })
  })

/** The scheme and hosts of the address that a hint suggests. A manager has other ports than its PostgreSQL. */
const attachedAt = ({
  endpoint,
  access: { attachedAs: id },
}: MemberConnection): [Pick<EngineDescription, 'id' | 'tls'>, string] =>
  id === undefined ? [ENGINE, endpoint] : [{ id, tls: ENGINE.tls }, '…']

/** The certificate of a CloudNativePG instance names the cluster's services, and no pod. */
function certifiedHostOf({ endpoint, host, access }: MemberConnection): string {
  const pod = podAtEndpoint(access.tunnels ?? null, endpoint)
  const cluster = pod?.name === host.split('.')[0] ? clusterOfPod(pod) : undefined
  return cluster === undefined ? host : `${cluster}-rw`
}

const noLoginError = (): ConnectionError =>
  connectionError(
    'no-rights',
    'auth-failed',
    'auth',
    t`This needs a database login.`,
    t`Create a monitoring role with the commands shown under Readiness, then enter that role’s login.`,
  )

async function openSocket(transport: MemberConnection, attempt: Attempt): Promise<Socket> {
  const plain = transport.openPlainSocket()
  if (!attempt.asksForTls) return plain
  plain.write(SSL_REQUEST, 'latin1')
  // Bytes after the letter would be accepted as the server's although TLS does not protect them (CVE-2021-23222).
  const response = (await nextChunk(plain)).toString('latin1')
  if (response === 'N' && attempt.isNegotiated) {
    attempt.onDeclined()
    return plain
  }
  if (response !== 'S') {
    plain.destroy()
    throw new DriverError(
      response === 'N'
        ? tlsNotSupportedError(transport.endpoint, ...attachedAt(transport))
        : badResponseError(transport.endpoint, ENGINE, t`it neither accepts nor declines TLS`),
    )
  }
  const host = certifiedHostOf(transport)
  const secure = transport.upgradeToTls(plain, host)
  await attempt.secure(secure, { host })
  return secure
}

const userOf = ({ access }: MemberConnection): string => access.auth?.user ?? DEFAULTS.user
export const databaseOf = ({ access }: MemberConnection): string => access.options?.['database'] || DEFAULTS.database
export const quoted = (name: string): string => (/^[a-z_][a-z0-9_]*$/.test(name) ? name : pg.escapeIdentifier(name))

export const missingPgMonitorError = (transport: MemberConnection): ConnectionError =>
  missingPrivilegeError(transport.endpoint, 'the role pg_monitor', `GRANT pg_monitor TO ${quoted(userOf(transport))};`)

const cleartextPasswordError = (transport: MemberConnection): ConnectionError => ({
  ...connectionError(
    'auth-failed',
    'auth-failed',
    'auth',
    t`${transport.endpoint} requests the password in clear text, and has not proved its identity.`,
    t`Use scram-sha-256 in pg_hba.conf, or ${addressOf(...attachedAt(transport), true)}. To send the password anyway, add cleartext=allow.`,
  ),
  needsPassword: true,
})

/** By a parameter that they announce at the login, as `name=value`. */
const RELATIVES = [
  ['CockroachDB', /^crdb_version=/],
  ['YugabyteDB', /^server_version=.*-YB-/],
  ['Amazon Redshift', /^padb_version=/],
  ['Materialize', /^mz_version=/],
  ['CrateDB', /^crate_version=/],
] as const

export interface PgConnection {
  /** The backend process ID announced at login. A pooler sends a fake one. */
  readonly pid: unknown
  /** Returns the rows of the last statement, each as an array of values. */
  query(text: string): Promise<readonly unknown[] | undefined>
  close(): void
}

/** The server rejects a client before it asks for a password. The name of its file is the same in every language. */
const rejectsTls = (error: unknown): boolean =>
  error instanceof pg.DatabaseError && error.code === '28000' && /pg_hba\.conf|certificate/i.test(error.message)

export async function openPgConnection(transport: MemberConnection): Promise<PgConnection> {
  if (lacksLogin(transport.access)) throw new DriverError(noLoginError())
  const wire = await intercept('postgres', transport, () =>
    negotiate(transport, (attempt) => openWire(transport, attempt), { rejectsTls }),
  )
  return {
    ...wire,
    query: async (text) => {
      assertMaySend(transport.access, isRead(text), 'A statement')
      return wire.query(text)
    },
  }
}

const BOUND_SCRAM = 'SCRAM-SHA-256-PLUS'

/** Returns a check for after the login: whether the server has signed a SCRAM exchange that covers its certificate. */
function watchChannelBinding(client: pg.Client, attempt: Attempt): () => boolean {
  const scram = client as { readonly saslSession?: { readonly mechanism: string } | null }
  let isBound = false
  client.connection
    .on('authenticationSASL', ({ mechanisms }: { readonly mechanisms: readonly string[] }) => {
      if (mechanisms.includes(BOUND_SCRAM)) attempt.onProofOffered()
    })
    // `pg` verifies the signature next, but would also accept a login that lacks this message.
    .on('authenticationSASLFinal', () => (isBound = scram.saslSession?.mechanism === BOUND_SCRAM))
  return () => isBound
}

/**
 * `pg` fills each omitted or empty setting from PG* variables, and a missing password from ~/.pgpass, so all are set
 * explicitly.
 */
async function openWire(transport: MemberConnection, attempt: Attempt): Promise<PgConnection> {
  const { auth, tls, options } = transport.access
  const stream = new ConnectedStream(await openSocket(transport, attempt))
  const settings = {
    stream: () => stream,
    host: 'line',
    port: transport.port,
    ssl: false,
    sslnegotiation: 'postgres',
    // It keeps an impostor from relaying the login, but fails behind a trusted proxy that ends TLS.
    enableChannelBinding: attempt.isDoubted,
    client_encoding: 'utf8',
    connectionTimeoutMillis: 0,
    user: userOf(transport),
    database: databaseOf(transport),
    password: () => auth?.password || Promise.reject(new DriverError(authFailedError(transport.endpoint, null))),
  } as const
  const client = new pg.Client(settings).on('error', () => undefined)
  // Poolers reject most other startup parameters, and `pg` would add those of PGOPTIONS and PGREPLICATION.
  const startup = { user: settings.user, database: settings.database, application_name: 'quorate' }
  Object.assign(client, { getStartupConf: () => startup })
  client.connection.on('authenticationCleartextPassword', () => {
    attempt.assertMayRevealPassword()
    // Addresses that members report are tried too, and anyone may be listening there.
    if ((tls === null || tls.verify === 'none') && options?.['cleartext'] !== 'allow')
      throw new DriverError(cleartextPasswordError(transport))
  })
  const hasProof = watchChannelBinding(client, attempt)
  let [messages, challenges] = [0, 0]
  client.connection.on('message', ({ name }: { readonly name: string }) => {
    // Each challenge takes up to 100,000 hash iterations, in the thread pool that also serves file reads and DNS
    // lookups.
    if (name === 'authenticationSASLContinue' && (challenges += 1) > 1) throw new TextError(t`it repeats its challenge`)
    if ((messages += 1) > MESSAGES_MAX) throw new TextError(t`it sends too many messages`)
  })
  client.connection.on('parameterStatus', (status: Readonly<Record<'parameterName' | 'parameterValue', string>>) => {
    const [relative] = RELATIVES.find(([, mark]) => mark.test(`${status.parameterName}=${status.parameterValue}`)) ?? []
    if (relative !== undefined) transport.untested = untestedProduct(relative, 'split-brain')
  })
  await client.connect()
  if (hasProof()) attempt.onProof()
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

function authorizationError(transport: MemberConnection, serverMessage: string): ConnectionError {
  const { endpoint, access } = transport
  if (/certificate/i.test(serverMessage))
    return connectionError(
      'certificate-rejected',
      'auth-failed',
      'auth',
      t`${endpoint} reports: ${serverMessage}.`,
      t`Specify a client certificate that was issued to this user.`,
    )
  if (!serverMessage.includes('pg_hba.conf')) return authFailedError(endpoint, access.auth)
  const entry = `host ${quoted(databaseOf(transport))} ${quoted(userOf(transport))} ADDRESS/32 scram-sha-256`
  // The server returns the same error whether it requires TLS or has no pg_hba.conf entry for this user at all.
  return access.tls === null && !hasNoTlsMode(access)
    ? reworded(tlsRequiredError(endpoint, ENGINE), {
        message: t`${endpoint} expects TLS, or does not allow this user to connect: ${serverMessage}.`,
        hint: t`Attach the server as ${addressOf(...attachedAt(transport), true)}, or add this line to pg_hba.conf: ${entry}`,
      })
    : connectionError(
        'no-rights',
        'auth-failed',
        'auth',
        t`${endpoint} does not allow this user to connect: ${serverMessage}.`,
        withStatement(t`Add to pg_hba.conf: ${entry}`, entry),
      )
}

const unknownDatabaseError = (transport: MemberConnection): ConnectionError =>
  connectionError(
    'auth-failed',
    'auth-failed',
    'auth',
    t`${transport.endpoint} has no database ${databaseOf(transport)}.`,
    t`Specify any existing database: ${addressOf(...attachedAt(transport), false) + (transport.access.attachedAs ? '?database=NAME' : '/NAME')}`,
  )

/**
 * A pooler's failure is no evidence about the server behind it. As with a timeout, the other members decide whether
 * that server is down.
 */
export const poolerError = (endpoint: string, serverMessage: Text): ConnectionError =>
  connectionError(
    'unreachable',
    'timeout',
    'status',
    t`The server behind the pooler at ${endpoint} cannot be reached: ${serverMessage}.`,
    t`Check the pooler and its log, or specify the port of the server itself.`,
  )

/** PgBouncer gives all its errors the code of a protocol violation. */
function classifyPoolerError(transport: MemberConnection, serverMessage: string): ConnectionError {
  if (/authentication failed|no such user/.test(serverMessage))
    return authFailedError(transport.endpoint, transport.access.auth)
  if (serverMessage.includes('no such database')) return unknownDatabaseError(transport)
  if (serverMessage.includes('SSL required')) return tlsRequiredError(transport.endpoint, ...attachedAt(transport))
  if (serverMessage.includes('no more connections'))
    return tooManyConnectionsError(transport.endpoint, serverMessage, 'max_client_conn')
  const isServerUnreachable = /cannot connect|server login|server conn crashed|_timeout|is disabled/.test(serverMessage)
  return isServerUnreachable
    ? poolerError(transport.endpoint, serverMessage)
    : badResponseError(transport.endpoint, ENGINE, serverMessage)
}

const tooManyConnectionsError = (endpoint: string, serverMessage: string, setting: string): ConnectionError =>
  connectionError(
    'unreachable',
    'unknown',
    'status',
    t`${endpoint} has no free connections: ${serverMessage}.`,
    t`Terminate idle sessions, or raise ${setting}.`,
  )

/** True if the server is starting up, recovering from a crash, or shutting down. */
export const isCannotConnectNow = (error: unknown): error is Error =>
  error instanceof pg.DatabaseError && error.code === '57P03'

/** True if the server has rejected a statement, and the session goes on. The classes 08 and 57P end it. */
export const isQueryError = (error: unknown): error is pg.DatabaseError =>
  error instanceof pg.DatabaseError && !/^(08|57P)/.test(error.code ?? '')

export const auroraError = (endpoint: string): ConnectionError =>
  connectionError(
    'bad-answer',
    'unknown',
    'status',
    t`${endpoint} runs Amazon Aurora, which Quorate does not support: its replicas share storage, and stream no WAL.`,
    t`Monitor Aurora with CloudWatch, or with aurora_replica_status().`,
  )

/** Names the object, since pg_monitor does not help where its privilege was revoked. */
function revokedPrivilegeError(transport: MemberConnection, serverMessage: string): ConnectionError {
  const [, kind, object] = /for (function|view|table) (\w+)$/.exec(serverMessage) ?? []
  if (object === undefined) return missingPgMonitorError(transport)
  const privilege = `${kind === 'function' ? 'EXECUTE ON FUNCTION' : 'SELECT ON'} ${object}`
  return missingPrivilegeError(transport.endpoint, privilege, `GRANT ${privilege} TO ${quoted(userOf(transport))};`)
}

/** Returns the server's error message, truncated and without the password. */
export function redactedMessage({ access: { auth } }: MemberConnection, { message }: Error): string {
  return truncate(
    auth?.password ? String(message).replaceAll(auth.password, '…') : String(message),
    MESSAGE_CHARACTERS_MAX,
  )
}

/** Classifies an error by "Appendix A. PostgreSQL Error Codes". Null if the error did not come from the server. */
export function classifyServerError(transport: MemberConnection, error: unknown): ConnectionError | null {
  if (!(error instanceof pg.DatabaseError)) return null
  const {
    endpoint,
    access: { auth },
  } = transport
  const serverMessage = redactedMessage(transport, error)
  switch (error.code ?? '') {
    case '28P01':
      return authFailedError(endpoint, auth)
    case '28000':
      return authorizationError(transport, serverMessage)
    case '42501':
      return error.routine === 'CheckMyDatabase'
        ? missingPrivilegeError(
            endpoint,
            t`the CONNECT privilege`,
            `GRANT CONNECT ON DATABASE ${quoted(databaseOf(transport))} TO ${quoted(userOf(transport))};`,
          )
        : revokedPrivilegeError(transport, serverMessage)
    case '3D000':
      return unknownDatabaseError(transport)
    case '08P01':
      return classifyPoolerError(transport, serverMessage)
    case '57P01':
    case '57P03':
      return error.detail === 'Hot standby mode is disabled.'
        ? connectionError(
            'unreachable',
            'unknown',
            'status',
            t`${endpoint} is a standby that accepts no connections.`,
            t`Set hot_standby = on to monitor this standby.`,
          )
        : connectionError(
            'unreachable',
            'refused',
            'status',
            t`${endpoint} is not accepting connections right now: ${serverMessage}.`,
            t`Wait until the server has started, and read its log.`,
          )
    case '53300':
      return /for (role|database) "/.test(serverMessage)
        ? {
            ...tooManyConnectionsError(endpoint, serverMessage, 'the CONNECTION LIMIT'),
            ...(serverMessage.includes('for role') && { isOwnLimit: true }),
          }
        : { ...tooManyConnectionsError(endpoint, serverMessage, 'max_connections'), rejectsClients: true }
    default:
      return badResponseError(endpoint, ENGINE, serverMessage)
  }
}
