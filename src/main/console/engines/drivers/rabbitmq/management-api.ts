/** The management API client of one node, and the meaning of its error responses. */
import { joined, t, TextError, textOf } from '#core/base'
import { untestedProduct } from '#core/observation'
import type { HttpResponse, HttpClient } from '../../connection/http-client'
import { parseWithSchema, parseBoundedJson } from '../../polling/bounded-json'
import type { MemberConnection } from '../../connection/member-connection'
import {
  authFailedError,
  connectionError,
  connectionRefusedError,
  DriverError,
  missingPrivilegeError,
  reworded,
  tlsRequiredError,
  versionTooOldError,
  wrongEngineError,
  type ConnectionError,
} from '../../connection/errors'
import { isVersionAtLeast } from '../../versions'
import { PATHS, SCHEMAS, type ApiResponse } from './responses'
import { RABBITMQ } from './description'

/**
 * Requests that wait for a hung node return once the other nodes declare it down, which takes up to 75 s by default.
 */
const REQUEST_TIMEOUT_MS = 120_000
/** Limit for the queue lists and the gauges. */
export const LARGE_RESPONSE_BYTES_MAX = 64 * 1024 * 1024
/** The first version with health checks over HTTP. */
const MIN_VERSION = '3.8.10'
const LARGE_RESPONSES: readonly string[] = ['queues', 'statistics', 'critical', 'connections']

export class ManagementApi {
  readonly #connection: MemberConnection
  /** One client per endpoint, so that a hung request does not occupy another's connection. */
  readonly #clients = new Map<string, HttpClient>()

  constructor(connection: MemberConnection) {
    this.#connection = connection
  }

  async get<Name extends keyof typeof SCHEMAS>(
    name: Name,
    pathSuffix = '',
  ): Promise<HttpResponse & { readonly reported: ApiResponse<Name> }> {
    const client =
      this.#clients.get(name) ??
      this.#connection.httpClient({
        auth: this.#connection.access.auth,
        ...(LARGE_RESPONSES.includes(name) && { bytesMax: LARGE_RESPONSE_BYTES_MAX }),
      })
    this.#clients.set(name, client)
    const response = await client.get(PATHS[name] + pathSuffix, REQUEST_TIMEOUT_MS).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ECONNREFUSED') throw error
      const failure = connectionRefusedError(this.#connection.endpoint)
      const hint = joined(
        textOf(failure, 'hint'),
        t`A node also closes this port in maintenance mode or, before RabbitMQ 4.3, when it is paused by pause_minority.`,
      )
      throw new DriverError(reworded(failure, { hint }))
    })
    if (name === 'overview' && response.text.includes('"lavinmq_version":'))
      this.#connection.untested = untestedProduct('LavinMQ', 'quorum')
    // A failed health check returns 503.
    if (response.status === 200 || (PATHS[name].startsWith('/api/health/') && response.status === 503))
      return { ...response, reported: parseWithSchema(SCHEMAS[name], parseBoundedJson(response.text)) }
    throw response.status >= 500
      ? new TextError(t`status ${response.status} for the ${name}`)
      : new DriverError(this.#classifyResponse(response))
  }

  /** Throws if the version is too old. */
  async overview(): Promise<ApiResponse<'overview'>> {
    const { reported: body } = await this.get('overview')
    if (!isVersionAtLeast(body.rabbitmq_version, MIN_VERSION))
      throw new DriverError(versionTooOldError(this.#connection.endpoint, RABBITMQ, body.rabbitmq_version, MIN_VERSION))
    return body
  }

  /**
   * Throws unless the user can monitor the cluster. A user without permissions would get an empty queue list and no
   * error.
   */
  async checkPermissions({ tags }: ApiResponse<'user'>): Promise<void> {
    if (!tags.some((tag) => tag === 'monitoring' || tag === 'administrator'))
      throw new DriverError(this.#missingTagError())
    // Every virtual host has exchanges.
    if ((await this.get('exchanges')).reported.total_count > 0 || !(await this.overview()).object_totals.queues) return
    throw new DriverError(
      missingPrivilegeError(
        this.#connection.endpoint,
        t`a permission in any virtual host`,
        `rabbitmqctl set_permissions -p / ${this.#shellSafeUser} '^$' '^$' '^$'`,
      ),
    )
  }

  /** The user name, or a placeholder if it would need shell quoting. */
  get #shellSafeUser(): string {
    const user = this.#connection.access.auth?.user ?? ''
    return /^[\w.@-]+$/.test(user) ? user : 'USER'
  }

  #missingTagError(): ConnectionError {
    return missingPrivilegeError(
      this.#connection.endpoint,
      t`the monitoring tag`,
      `rabbitmqctl set_user_tags ${this.#shellSafeUser} monitoring`,
    )
  }

  #classifyResponse({ status, text }: HttpResponse): ConnectionError {
    const { endpoint, access } = this.#connection
    if (text.includes('HTTP request to an HTTPS server')) return tlsRequiredError(endpoint, RABBITMQ)
    if (status !== 401)
      return wrongEngineError(endpoint, RABBITMQ, t`an HTTP server without the management API (status ${status})`)
    if (/Not (management|monitor) user/.test(text)) return this.#missingTagError()
    if (!text.includes('only log in via localhost')) return authFailedError(endpoint, access.auth)
    return connectionError(
      'auth-failed',
      'auth-failed',
      'auth',
      t`${endpoint} allows this user to log in only from localhost.`,
      t`Create a user with the monitoring tag, and log in as that user.`,
    )
  }
}
