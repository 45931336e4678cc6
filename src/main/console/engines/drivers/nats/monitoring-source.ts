/**
 * The source of a server's monitoring pages: the client port for a user of the system account, or the monitoring port
 * for anyone.
 */
import * as v from 'valibot'
import { bracketed, joined, t, TextError } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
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
import { GROUPS_MAX, infoSchema, type ServerInfo, type Varz } from './responses'
import { IDENTITY } from './identity'
import { ProtocolClient } from './protocol-client'
import { NotHttpError } from '#main/outgoing'

export interface MonitoringSource {
  /** Null if the client port is used. */
  readonly monitoringPort: number | null
  /** Certificate expiry; Infinity without TLS. */
  readonly certificateEndsAtMs: number
  /** Reported only at the client port. */
  readonly isLameDuck?: boolean
  readonly isTlsFirst?: boolean
  request(name: keyof typeof ENDPOINTS, query?: Query): Promise<unknown>
}

/** The server lacks the page, or the login may not request it. */
export class PageUnavailableError extends DriverError {}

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
  HEALTHZ: { path: '/healthz?details=true', body: '{"details":true}' },
  RAFTZ: { path: '/raftz', body: '' },
  CONNZ: { path: '/connz', body: '' },
} as const

/** The connections that closed last. */
export const CLOSED_QUERY: Query = {
  path: '/connz?state=closed&sort=stop&limit=64',
  body: JSON.stringify({ state: 1, sort: 'stop', limit: 64 }),
}

export const raftzQuery = (account: string): Query => ({
  path: `/raftz?acc=${encodeURIComponent(account)}`,
  body: JSON.stringify({ account }),
})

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

function httpSource(connection: MemberConnection, port: number, isPlain = false): MonitoringSource {
  const httpClients = {
    liveness: connection.httpClient({ port, isPlain }),
    others: connection.httpClient({ port, isPlain, bytesMax: RESPONSE_BYTES_MAX }),
  }
  const source = {
    monitoringPort: port,
    certificateEndsAtMs: Infinity,
    async request(name: keyof typeof ENDPOINTS, { path }: Query = ENDPOINTS[name]) {
      const http = name === 'VARZ' ? httpClients.liveness : httpClients.others
      const { status, text, certificateEndsAtMs } = await http.get(path, 4 * ABANDON_AFTER_MS)
      if (status === 400 && text.includes('HTTP request to an HTTPS server'))
        throw new DriverError(tlsRequiredError(connection.endpoint, IDENTITY))
      // A failed health check has its reason in the body.
      if (status >= 500 && name !== 'VARZ' && name !== 'HEALTHZ') throw new Error(`status ${status}`)
      if (status !== 200 && (status < 500 || name === 'VARZ'))
        throw new PageUnavailableError(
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
  const hint = joined(
    t`Specify a user of the system account, or the monitoring port: nats://${bracketed(host)}:${DEFAULT_MONITORING_PORT}.`,
    t`In the server's configuration, add the user with accounts { $SYS { users: [{ user: quorate, password: … }] } }, or open the port with http_port: ${DEFAULT_MONITORING_PORT}.`,
  )
  if (access.auth !== null)
    return connectionError(
      'no-rights',
      'auth-failed',
      'auth',
      t`The user is not allowed to query the system account at ${endpoint}.`,
      hint,
    )
  return connectionError(
    needsUser === true ? 'auth-failed' : 'no-rights',
    'auth-failed',
    'auth',
    t`${endpoint} reports its state only to a user of the system account.`,
    hint,
  )
}

/** No password is sent to these ports, and one is used only if the same server responds there. */
const firstOfServer = (sources: readonly MonitoringSource[], serverId: string): Promise<MonitoringSource | null> =>
  withTimeoutOr(
    Promise.any(
      sources.map(async (source) => {
        if (v.parse(infoSchema, await source.request('VARZ')).server_id !== serverId)
          throw new TextError(t`a different server is responding`)
        return source
      }),
    ).catch(() => null),
    NO_RESPONSE_TIMEOUT_MS,
    null,
  )

/** Returns null if the server has no monitoring port within reach. */
export async function openAdvertisedPort(connection: MemberConnection, varz: Varz): Promise<MonitoringSource | null> {
  const port = varz.http_port || (connection.tlsOptions === null ? 0 : varz.https_port)
  return port > 0 && port <= PORT_MAX
    ? firstOfServer([httpSource(connection, port, port === varz.http_port)], varz.server_id)
    : null
}

async function guessMonitoringPort(connection: MemberConnection, info: ServerInfo): Promise<MonitoringSource> {
  const sources = [...new Set([connection.port + MONITORING_PORT_OFFSET, DEFAULT_MONITORING_PORT])]
    .filter((port) => port <= PORT_MAX)
    .map((port) => httpSource(connection, port))
  const found = await firstOfServer(sources, info.server_id)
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
    isTlsFirst: client.isTlsFirst,
    get isLameDuck() {
      return client.isLameDuck
    },
    async request(name, query) {
      const text = await request(name, query)
      if (text === null) throw new PageUnavailableError(systemAccountError(connection, info))
      const { data, error } = v.parse(replySchema, parseBoundedJson(text))
      if (error !== undefined) throw new Error(error.description)
      return data
    },
  }
}

export async function openMonitoringSource(connection: MemberConnection): Promise<MonitoringSource> {
  let client = new ProtocolClient(connection)
  const tryMonitoringPort = async (): Promise<ServerInfo | MonitoringSource | 'tls-first'> => {
    const source = httpSource(connection, connection.port)
    try {
      await source.request('VARZ')
      return source
    } catch (error) {
      // With handshake_first, the handshake succeeds, and INFO comes in place of an HTTP response.
      if (connection.tlsOptions !== null && error instanceof NotHttpError) return 'tls-first'
      // A client port that was merely slow has sent its INFO by the time it rejects the HTTP request.
      const info = await withTimeoutOr(client.info, INFO_TIMEOUT_MS, null)
      if (info === null) throw error
      return info
    }
  }
  let first =
    (await withTimeoutOr(client.info, INFO_TIMEOUT_MS, null)) ??
    (await Promise.race([client.info, tryMonitoringPort()]))
  if (first === 'tls-first') {
    client.close()
    client = new ProtocolClient(connection, true)
    first = await client.info
  }
  const source = 'request' in first ? first : await systemAccountSource(connection, client, first)
  if (source?.monitoringPort !== null) client.close()
  return source ?? guessMonitoringPort(connection, await client.info)
}
