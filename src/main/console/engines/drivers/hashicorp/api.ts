/** The HTTP API of one server. Its callers send the token only after they have identified the server. */
import * as v from 'valibot'
import { bySurface, t, truncate, type Text } from '#core/base'
import {
  connectionError,
  DriverError,
  missingPrivilegeError,
  reworded,
  wrongEngineError,
  type ConnectionError,
} from '../../connection/errors'
import type { HttpClient, HttpResponse } from '../../connection/http-client'
import type { MemberConnection } from '../../connection/member-connection'
import { ABANDON_AFTER_MS } from '../../limits'
import { parseBoundedJson, parseWithSchema } from '../../polling/bounded-json'
import type { Product } from './describe'

/** A request that needs the leader may hang with it. A server must not appear hung for that. */
const OPTIONAL_TIMEOUT_MS = 500
const ERROR_CHARACTERS_MAX = 160
/** How the engines reject a token that is unknown or expired, as opposed to one that lacks a privilege. */
const BAD_TOKEN = /ACL (token )?not found|token expired|invalid token/i
const CONNECTION_LIMIT = /too many concurrent connections/

/** Not every GET: Vault issues credentials that way. */
const READS = new RegExp(
  '^(PUT /v1/sys/capabilities-self|POST /v1/internal/acl/authorize|' +
    'GET /v1/(agent/self|acl/token/self|operator/autopilot/health|status/(leader|peers)|catalog/service/quorate-probe|' +
    '(agent/|sys/)?metrics|sys/(health|leader|ha-status|seal-status|in-flight-req|storage/raft/autopilot/state)))($|\\?)',
)

/** The name under which the outcome of a request is recorded. */
export const requestName = (path: string): string => `/v1/${path.replace(/\?.*/, '')}`

export const isTokenRejected = ({ status, text }: HttpResponse): boolean => status !== 200 && BAD_TOKEN.test(text)

const rejected = (message: Text, hint: Text): DriverError =>
  new DriverError(connectionError('auth-failed', 'auth-failed', 'auth', message, hint))

export const limitError = (message: Text, rejectsClients: true | 'if-followed'): DriverError =>
  new DriverError({
    ...connectionError(
      'unreachable',
      'unknown',
      'status',
      message,
      t`Check which client is holding the connections before you raise http_max_conns_per_client.`,
    ),
    rejectsClients,
  })

export const parseBody = <Schema extends v.GenericSchema>(
  schema: Schema,
  { text }: HttpResponse,
): v.InferOutput<Schema> => parseWithSchema(schema, parseBoundedJson(text))

/** Returns null for a missing or unexpected body. */
export function tryParseBody<Schema extends v.GenericSchema>(
  schema: Schema,
  response: HttpResponse | null,
): v.InferOutput<Schema> | null {
  try {
    return response && parseBody(schema, response)
  } catch {
    return null
  }
}

const errorsSchema = v.object({ errors: v.array(v.string()) })

export class Api {
  readonly #spec: Product
  readonly #endpoint: string
  readonly #token: string
  /** No header can carry the token. */
  readonly #isMalformed: boolean
  readonly #anonymous: HttpClient
  readonly #authorized: HttpClient

  constructor(spec: Product, connection: MemberConnection, token = connection.access.auth?.password ?? '') {
    this.#spec = spec
    this.#endpoint = connection.endpoint
    this.#token = token.trim()
    this.#isMalformed = !/^[!-~]*$/.test(this.#token)
    this.#anonymous = connection.httpClient({ reads: READS })
    this.#authorized =
      this.#token === ''
        ? this.#anonymous
        : connection.httpClient({ reads: READS, headers: { [`x-${spec.id}-token`]: this.#token } })
  }

  /** It is the first request on a new connection, so it throws if the server turns that away. */
  async getWithoutToken(path: string): Promise<HttpResponse> {
    const response = await this.#anonymous.get(`/v1/${path}`, ABANDON_AFTER_MS)
    if (response.status !== 429 || !CONNECTION_LIMIT.test(response.text)) return response
    throw limitError(t`${this.#endpoint} is not accepting any more connections from Quorate’s address.`, true)
  }

  get(path: string, timeoutMs = ABANDON_AFTER_MS): Promise<HttpResponse> {
    if (this.#isMalformed)
      return Promise.reject(
        rejected(
          t`The token for ${this.#endpoint} contains a space or a non-ASCII character.`,
          t`Copy only the token’s value, without quotes or a name.`,
        ),
      )
    return this.#authorized.get(`/v1/${path}`, timeoutMs)
  }

  /** Resolves to null if the request fails or is slow. */
  tryGet(path: string): Promise<HttpResponse | null> {
    return this.#authorized.tryGet(`/v1/${path}`, OPTIONAL_TIMEOUT_MS)
  }

  send(method: 'PUT' | 'POST', path: string, body: object = {}, timeoutMs = ABANDON_AFTER_MS): Promise<HttpResponse> {
    return this.#authorized.get(`/v1/${path}`, timeoutMs, { method, headers: {}, body: JSON.stringify(body) })
  }

  /** The status and the engine's own text, on one line. */
  describe(response: HttpResponse): string {
    const text = tryParseBody(errorsSchema, response)?.errors.join(' ') ?? response.text
    const safe = this.#token === '' ? text : text.replaceAll(this.#token, '…')
    return `status ${response.status} ${truncate(safe, ERROR_CHARACTERS_MAX).replace(/[\s\p{C}]+/gu, ' ')}`.trim()
  }

  /** Throws unless the request succeeded. `grant` is the policy rule that allows `privilege`. */
  expectOk(response: HttpResponse, privilege: Text, grant: string): HttpResponse {
    if (response.status === 200) return response
    const [endpoint, { tokenVariable = '' }] = [this.#endpoint, this.#spec]
    if (isTokenRejected(response))
      throw rejected(
        t`${endpoint} does not accept the token.`,
        t`The token has expired, was revoked, or belongs to another cluster. Create a new one, then authenticate again.`,
      )
    if (response.status !== 403) throw new Error(this.describe(response))
    if (this.#token === '')
      throw rejected(
        t`${endpoint} requires a token.`,
        bySurface(
          `Specify a monitoring token: in the window, with --token-file, or in ${tokenVariable}.`,
          t`Enter a monitoring token.`,
        ),
      )
    throw new DriverError(
      reworded(missingPrivilegeError(endpoint, privilege, grant), {
        message: t`The token lacks ${privilege} at ${endpoint}, or is not valid.`,
      }),
    )
  }

  /** For an endpoint that does not respond as this engine. */
  wrongEngine({ status }: HttpResponse, path: string): DriverError {
    return new DriverError(
      wrongEngineError(this.#endpoint, this.#spec, `an HTTP server (status ${status} for /v1/${path})`),
    )
  }
}

/** Sends one request over a new connection, and notes the certificate that it shows. */
export async function probeAt(spec: Product, fresh: MemberConnection, path: string): Promise<void> {
  fresh.certificateExpiresAtMs = (await new Api(spec, fresh, '').getWithoutToken(path)).certificateEndsAtMs
}

/** For a server of the right engine that cannot be observed. */
export const unusableError = (
  message: Text,
  hint: Text,
  marks: Pick<ConnectionError, 'isOtherCluster'> = {},
): DriverError => new DriverError({ ...connectionError('bad-answer', 'unknown', 'status', message, hint), ...marks })

const DURATION_UNITS_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  µs: 1e-3,
  us: 1e-3,
  ms: 1,
  s: 1e3,
  m: 6e4,
  h: 36e5,
}

/** Parses Go's notation, such as `1m2.5s`. NaN for any other text. */
export function durationMs(text = ''): number {
  const parts = [...text.slice(0, 64).matchAll(/([\d.]+)([a-zµ]+)/gy)]
  return parts.length === 0
    ? NaN
    : parts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (DURATION_UNITS_MS[unit] ?? NaN), 0)
}
