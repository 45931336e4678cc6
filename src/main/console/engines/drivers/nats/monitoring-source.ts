/**
 * The source of a server's VARZ and JSZ: the client port for a user of the system account, or the monitoring port for
 * anyone.
 */
import * as v from 'valibot'
import { withTimeoutOr } from '../../../time/with-timeout'
import { parseBoundedJson } from '../../polling/bounded-json'
import { ABANDON_AFTER_MS } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import {
  tlsRequiredError,
  connectionError,
  DriverError,
  wrongEngineError,
  type ConnectionError,
} from '../../connection/errors'
import { GROUPS_MAX, infoSchema, type ServerInfo } from './responses'
import { IDENTITY } from './identity'
import { ProtocolClient } from './protocol-client'

export interface MonitoringSource {
  /** Null if the client port is used. */
  readonly monitoringPort: number | null
  /** Certificate expiry; Infinity without TLS. */
  readonly certificateEndsAtMs: number
  /** Reported only at the client port. */
  readonly isLameDuck?: boolean
  request(name: keyof typeof ENDPOINTS, query?: Query): Promise<unknown>
}

/** The same request for the monitoring port and for the client port. */
interface Query {
  readonly path: string
  readonly body: string
}

const ENDPOINTS = {
  VARZ: { path: '/varz', body: '' },
  JSZ: {
    path: `/jsz?consumers=true&config=true&limit=${GROUPS_MAX}`,
    body: JSON.stringify({ accounts: true, streams: true, consumer: true, config: true, limit: GROUPS_MAX }),
  },
} as const

/** Asks only for the meta group and, if one is given, the groups of an account. */
export const jszQuery = (account: string | null): Query =>
  account === null
    ? { path: '/jsz', body: '' }
    : {
        path: `/jsz?consumers=true&acc=${encodeURIComponent(account)}`,
        body: JSON.stringify({ account, accounts: true, streams: true, consumer: true }),
      }

const RESPONSE_BYTES_MAX = 64 * 1024 * 1024
/** A port that sends no INFO for this long may be a monitoring port, and is also tried as one. */
const INFO_TIMEOUT_MS = 200
/** Timeout of a request that may never get a response. */
const NO_RESPONSE_TIMEOUT_MS = 2_000
/** Monitoring ports by the convention of the NATS documentation: 8222 for 4222, 8223 for 4223. */
const [DEFAULT_MONITORING_PORT, MONITORING_PORT_OFFSET, PORT_MAX] = [8222, 4_000, 65_535]

const replySchema = v.object({
  data: v.optional(v.unknown()),
  error: v.optional(v.object({ description: v.string() })),
})

function httpSource(connection: MemberConnection, port: number): MonitoringSource {
  const httpClients = {
    VARZ: connection.httpClient({ port }),
    JSZ: connection.httpClient({ port, bytesMax: RESPONSE_BYTES_MAX }),
  }
  const source = {
    monitoringPort: port,
    certificateEndsAtMs: Infinity,
    async request(name: keyof typeof ENDPOINTS, { path }: Query = ENDPOINTS[name]) {
      const { status, text, certificateEndsAtMs } = await httpClients[name].get(path, 4 * ABANDON_AFTER_MS)
      if (status === 400 && text.includes('HTTP request to an HTTPS server'))
        throw new DriverError(tlsRequiredError(connection.endpoint, IDENTITY))
      if (status !== 200)
        throw new DriverError(
          wrongEngineError(
            connection.endpoint,
            IDENTITY,
            `an HTTP server (status ${status} for /${name.toLowerCase()})`,
          ),
        )
      source.certificateEndsAtMs = certificateEndsAtMs
      return parseBoundedJson(text)
    },
  }
  return source
}

function systemAccountError(
  { endpoint, host, access }: MemberConnection,
  { auth_required: needsUser }: ServerInfo,
): ConnectionError {
  const hint =
    `Specify a user of the system account, or the monitoring port: nats://${host.includes(':') ? `[${host}]` : host}:${DEFAULT_MONITORING_PORT}. ` +
    `In the server's configuration, add the user with accounts { $SYS { users: [{ user: quorate, password: … }] } }, or open the port with http_port: ${DEFAULT_MONITORING_PORT}.`
  if (access.auth !== null)
    return connectionError(
      'no-rights',
      'auth-failed',
      'auth',
      `The user may not query the system account at ${endpoint}.`,
      hint,
    )
  return connectionError(
    needsUser === true ? 'auth-failed' : 'no-rights',
    'auth-failed',
    'auth',
    `${endpoint} reports its state only to a user of the system account.`,
    hint,
  )
}

/** No password is sent to a guessed port, and the port is used only if the same server responds there. */
async function guessMonitoringPort(connection: MemberConnection, info: ServerInfo): Promise<MonitoringSource> {
  const ports = [...new Set([connection.port + MONITORING_PORT_OFFSET, DEFAULT_MONITORING_PORT])].filter(
    (port) => port <= PORT_MAX,
  )
  const found = await withTimeoutOr(
    Promise.any(
      ports.map(async (port) => {
        const source = httpSource(connection, port)
        if (v.parse(infoSchema, await source.request('VARZ')).server_id !== info.server_id)
          throw new Error('another server responds')
        return source
      }),
    ).catch(() => null),
    NO_RESPONSE_TIMEOUT_MS,
    null,
  )
  if (found === null) throw new DriverError(systemAccountError(connection, info))
  return found
}

/** Returns null if the user has no access to the system account. */
async function systemAccountSource(
  connection: MemberConnection,
  client: ProtocolClient,
  info: ServerInfo,
): Promise<MonitoringSource | null> {
  await client.upgradeToTls(info)
  // A server that verifies client certificates may map them to users.
  if (info.auth_required === true && connection.access.auth === null && !connection.access.tls?.certificate) return null
  await client.logIn()
  const request = (name: keyof typeof ENDPOINTS, { body }: Query = ENDPOINTS[name]) =>
    client.request(`$SYS.REQ.SERVER.${info.server_id}.${name}`, body)
  // In another account, a wildcard subscriber receives the request and never replies. A hung server does not respond to
  // the ping either.
  const first = request('VARZ')
  if (
    (await withTimeoutOr(first, NO_RESPONSE_TIMEOUT_MS, undefined).then(async (text) =>
      text === undefined ? client.ping().then(() => withTimeoutOr(first, NO_RESPONSE_TIMEOUT_MS / 2, null)) : text,
    )) === null
  )
    return null
  connection.responseBytesMax = RESPONSE_BYTES_MAX
  return {
    monitoringPort: null,
    certificateEndsAtMs: connection.certificateExpiresAtMs,
    get isLameDuck() {
      return client.isLameDuck
    },
    async request(name, query) {
      const text = await request(name, query)
      if (text === null) throw new DriverError(systemAccountError(connection, info))
      const { data, error } = v.parse(replySchema, parseBoundedJson(text))
      if (error !== undefined) throw new Error(error.description)
      return data
    },
  }
}

export async function openMonitoringSource(connection: MemberConnection): Promise<MonitoringSource> {
  const client = new ProtocolClient(connection)
  const tryMonitoringPort = async (): Promise<ServerInfo | MonitoringSource> => {
    const source = httpSource(connection, connection.port)
    // A client port that was merely slow has sent its INFO by the time it rejects the HTTP request.
    return source.request('VARZ').then(
      () => source,
      async (error: unknown) =>
        (await withTimeoutOr(client.info, INFO_TIMEOUT_MS, null)) ?? Promise.reject(error as Error),
    )
  }
  const first =
    (await withTimeoutOr(client.info, INFO_TIMEOUT_MS, null)) ??
    (await Promise.race([client.info, tryMonitoringPort()]))
  const source = 'request' in first ? first : await systemAccountSource(connection, client, first)
  if (source?.monitoringPort !== null) client.close()
  return source ?? guessMonitoringPort(connection, await client.info)
}
