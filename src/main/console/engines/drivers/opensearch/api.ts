/** The REST client of one node, and the meaning of its error responses. */
import { TOKEN_USER } from '#contract/engines'
import { t, type Text } from '#core/base'
import { NotHttpError } from '#main/outgoing'
import {
  authFailedError,
  connectionError,
  DriverError,
  missingPrivilegeError,
  reworded,
  type ConnectionError,
} from '../../connection/errors'
import type { HttpClient, HttpClientOptions, HttpResponse } from '../../connection/http-client'
import type { MemberConnection } from '../../connection/member-connection'
import type { ConnectionConfig } from '../../engine'
import { parseBoundedJson, parseWithSchema } from '../../polling/bounded-json'
import type { Request } from './responses'

const TIMEOUT_MS = 15_000
const RESPONSE_BYTES_MAX = 32 * 1024 * 1024
/** Not every GET is a read: `/_flush` takes one too. */
const READS = /^(GET \/(\?|_nodes\/|_cluster\/(state|settings)|_snapshot)|POST \/_cluster\/allocation\/explain\?)/

/** A token is an API key, encoded or as `id:key`, unless it is a JSON Web Token or that of a service account. */
function credentialsOf(auth: ConnectionConfig['auth']): HttpClientOptions {
  if (auth?.user !== TOKEN_USER) return { auth }
  const token = auth.password.trim()
  if (/^(eyJ[\w-]*\.|AAEAAW)/.test(token)) return { token }
  return { headers: { authorization: `ApiKey ${token.includes(':') ? Buffer.from(token).toString('base64') : token}` } }
}

export const hiddenStateError = (endpoint: string): ConnectionError =>
  connectionError(
    'wrong-engine',
    'unknown',
    'status',
    t`${endpoint} does not serve the cluster state.`,
    t`A serverless service has no nodes to monitor. If there is a proxy, it must forward /_cluster and /_nodes.`,
  )

const transportPortError = (endpoint: string): ConnectionError =>
  connectionError(
    'wrong-engine',
    'unknown',
    'status',
    t`${endpoint} is the transport port, which only nodes use.`,
    t`Specify the HTTP port, which is 9200 unless http.port was changed.`,
  )

export class Api {
  /** Infinity without TLS. */
  certificateEndsAtMs = Infinity
  readonly #connection: MemberConnection
  /** By path, so that a request that hangs delays no other. */
  readonly #clients = new Map<string, HttpClient>()

  constructor(connection: MemberConnection) {
    this.#connection = connection
  }

  get readOnlyIndices(): string {
    return this.#connection.access.options?.['read-only-indices'] ?? ''
  }

  get<Value>(request: Request<Value>, timeoutMs = TIMEOUT_MS): Promise<Value> {
    return this.#exchange(request, timeoutMs)
  }

  send<Value>(method: 'POST' | 'PUT', request: Request<Value>, body?: object, timeoutMs = TIMEOUT_MS): Promise<Value> {
    const headers = { 'content-type': 'application/json' }
    return this.#exchange(request, timeoutMs, { method, headers, body: body ? JSON.stringify(body) : '' })
  }

  close(): void {
    this.#connection.close()
  }

  async #exchange<Value>(
    { path, schema }: Request<Value>,
    timeoutMs: number,
    post?: Parameters<HttpClient['get']>[2],
  ): Promise<Value> {
    const { endpoint, access } = this.#connection
    const client =
      this.#clients.get(path) ??
      this.#connection.httpClient({ ...credentialsOf(access.auth), reads: READS, bytesMax: RESPONSE_BYTES_MAX })
    this.#clients.set(path, client)
    const response = await client.get(path, timeoutMs, post).catch((error: unknown) => {
      const isTransportPort = error instanceof NotHttpError && error.received.includes('HTTP port')
      throw isTransportPort ? new DriverError(transportPortError(endpoint)) : error
    })
    if (response.status !== 200) throw this.#errorOf(path.replace(/\?.*/, ''), response)
    this.certificateEndsAtMs = response.certificateEndsAtMs
    return parseWithSchema(schema, parseBoundedJson(response.text))
  }

  #errorOf(path: string, { status, text }: HttpResponse): Error {
    const { endpoint, access } = this.#connection
    const denied = (message: Text, hint: Text): DriverError =>
      new DriverError(reworded(authFailedError(endpoint, access.auth), { message, hint }))
    if (text.includes('es:ESHttp'))
      return denied(
        t`${endpoint} accepts only requests that are signed for AWS.`,
        t`Allow the console's address in the access policy, or attach through a signing proxy.`,
      )
    if (
      /^\/_(cluster\/state|nodes)/.test(path) &&
      ([404, 405, 410].includes(status) || text.includes('is not allowed'))
    )
      return new DriverError(hiddenStateError(endpoint))
    if (status === 401)
      return access.auth?.user === TOKEN_USER
        ? denied(
            t`${endpoint} does not accept the API key.`,
            t`Check that the API key has not expired. If you meant to use a password, specify the user too.`,
          )
        : new DriverError(authFailedError(endpoint, access.auth))
    if (status === 403 && !text.includes('cluster_block_exception')) {
      const action = /\[((?:cluster|indices):[\w/]{1,80})/.exec(text)?.[1] ?? path
      const isElastic = text.includes('is unauthorized for')
      const privilege = action.includes(':admin') ? action : isElastic ? 'monitor' : 'cluster_monitor'
      const grant = `"${isElastic ? 'cluster' : 'cluster_permissions'}": ["${privilege}"]`
      return new DriverError(missingPrivilegeError(endpoint, action, grant))
    }
    const reason = /(?<="type":")\w{1,80}|Security not initialized/.exec(text)?.[0]
    return new Error(`status ${status} for ${path}${reason === undefined ? '' : `: ${reason}`}`)
  }
}
