/** Requests to one API server. It follows no redirect. */
import { setMaxListeners } from 'node:events'
import type { Agent, IncomingMessage, RequestOptions } from 'node:http'
import { pipeline, type Duplex, type Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import * as v from 'valibot'
import { english, errorText, localize, mapText, ok, t, TextError, type Text } from '#core/base'
import { agentOf, destinationOf, endpointOf, exchange, ProxyError, type Destination } from '../outgoing'
import { connectToServer, type Dial } from './dial'
import { quote, type ApiFailure, type Attempt } from './failure'
import type { Credentials, Login } from './login'
import { ManagedFieldsFilter } from './managed-fields'

export const REQUEST_TIMEOUT_MS = 10_000
export const RESPONSE_BYTES_MAX = 32 * 1024 * 1024

const CONTENT_TYPES = { POST: 'application/json', PATCH: 'application/merge-patch+json' } as const

export interface ApiRequest {
  readonly path: string
  /** What it needs, in the words of RBAC: "list pods in namespace db". */
  readonly privilege: Text
  /** For the whole response. */
  readonly timeoutMs?: number
  /** Without one, the request is a GET. A PATCH is a merge patch. Neither is repeated after a broken connection. */
  readonly body?: { readonly method: keyof typeof CONTENT_TYPES; readonly json: object }
}

export interface ApiResponse {
  readonly status: number
  readonly text: string
  /** The server's clock, with a resolution of one second; NaN if it is not reported. */
  readonly dateMs: number
}

export interface ClientOptions {
  /** One of the servers behind the context's address. */
  readonly server?: Destination
  readonly dial?: Dial
}

const statusSchema = v.pipe(v.string(), v.parseJson(), v.object({ message: v.string() }))
const TLS_ERROR_CODES = /CERT|SSL|TLS|UNABLE_TO_|SELF_SIGNED|EPROTO/

export const errorOf = (thrown: unknown): Error => (thrown instanceof Error ? thrown : new Error(String(thrown)))

/** Returns the text of a response, without the `managedFields` of its objects. */
export async function readText(body: Readable): Promise<string> {
  const [parts, filter] = [[] as string[], new ManagedFieldsFilter()]
  let bytes = 0
  for await (const part of body as AsyncIterable<Buffer>) {
    if ((bytes += part.length) > RESPONSE_BYTES_MAX) throw new TextError(t`its response is larger than 32 MiB`)
    parts.push(filter.decode(part))
  }
  return parts.join('')
}

function bodyOf(response: IncomingMessage): Readable {
  if (response.headers['content-encoding'] !== 'gzip') return response
  return pipeline(response, createGunzip({ chunkSize: 32 * 1024 }), () => undefined)
}

export class ApiClient {
  readonly login: Login
  readonly #options: ClientOptions
  readonly #closed = new AbortController()
  /** A connection keeps the certificate of its handshake, so each certificate has its own pool. */
  #pool: { readonly key: string; readonly agent: Agent } | null = null
  /** The connection of the latest response. */
  lastSocket: Duplex | null = null

  constructor(login: Login, options: ClientOptions = {}) {
    this.login = login
    this.#options = options
    setMaxListeners(0, this.#closed.signal)
  }

  get signal(): AbortSignal {
    return this.#closed.signal
  }

  /** Returns the JSON of a successful response. */
  async get<Schema extends v.GenericSchema>(
    what: ApiRequest,
    schema: Schema,
  ): Promise<Attempt<v.InferOutput<Schema> & { readonly dateMs: number }>> {
    const response = await this.send(what)
    if (!response.ok) return response
    const { status, text, dateMs } = response.value
    if (status !== 200 && status !== 201) return { ok: false, error: this.refusal(what, status, text) }
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), text)
    if (parsed.success) return ok({ ...(parsed.output as object), dateMs })
    const message = t`${this.#subject} did not send a valid Kubernetes response.`
    return {
      ok: false,
      error: { code: 'bad-answer', ...localize({ message, hint: t`Check the server address in the kubeconfig.` }) },
    }
  }

  /** Returns a response of any status but 401. */
  send(what: ApiRequest): Promise<Attempt<ApiResponse>> {
    return this.stream(what, async (body, { statusCode: status = 0, headers }) =>
      ok({ status, text: await readText(body), dateMs: Date.parse(headers.date ?? '') }),
    )
  }

  /** Passes a response of any status but 401 to `read`. Aborting `signal` ends the request. */
  stream<Value>(
    what: ApiRequest,
    read: (body: Readable, response: IncomingMessage) => Promise<Attempt<Value>>,
    signal?: AbortSignal,
  ): Promise<Attempt<Value>> {
    const { timeoutMs = REQUEST_TIMEOUT_MS, body } = what
    const contentType = body && { 'content-type': CONTENT_TYPES[body.method] }
    return this.authenticated((credentials) => {
      const { path, headers } = this.requestOptions(credentials, what.path)
      return exchange<Attempt<Value>>(
        {
          path,
          method: body?.method ?? 'GET',
          headers: { ...headers, ...contentType, 'accept-encoding': 'gzip' },
          agent: this.#agentFor(credentials),
        },
        {
          timeoutMs,
          signal: signal ?? this.signal,
          isRepeatable: !body,
          ...(body && { body: JSON.stringify(body.json) }),
        },
        (response) => {
          this.lastSocket = response.socket
          if (response.statusCode === 401) return { ok: false, error: this.refusal(what, 401, '') }
          return read(bodyOf(response), response)
        },
      )
    })
  }

  /** Runs a request, and once more with new credentials if the server rejects them. A thrown error is the socket's. */
  async authenticated<Value>(attempt: (credentials: Credentials) => Promise<Attempt<Value>>): Promise<Attempt<Value>> {
    for (let isFirst = true; ; isFirst = false) {
      const credentials = await this.login.credentials()
      if (!credentials.ok) return credentials
      const result = await attempt(credentials.value).catch((error: unknown): Attempt<Value> => ({
        ok: false,
        error: this.#socketFailure(errorOf(error)),
      }))
      if (result.ok || result.error.status !== 401 || !isFirst || !this.login.reject(credentials.value)) return result
    }
  }

  requestOptions({ server, headers }: Credentials, path: string): RequestOptions & { headers: object; path: string } {
    return {
      path: `${server.pathname.replace(/\/$/, '')}${path}`,
      // As in kubectl, credentials are never sent without TLS.
      headers: { host: server.host, 'user-agent': 'quorate', ...(server.protocol === 'https:' && headers) },
    }
  }

  connect(credentials: Credentials): Promise<Duplex> {
    const { server = destinationOf(credentials.server), dial } = this.#options
    return connectToServer(credentials, server, dial, this.signal)
  }

  /** Explains a response that is no success. */
  refusal({ privilege }: ApiRequest, status: number, text: string): ApiFailure {
    const context = this.#contextName
    if (status === 401)
      return {
        status,
        code: 'auth-failed',
        ...localize({
          message: t`${this.#subject} rejected the credentials: the token or certificate has expired or was revoked.`,
          hint: t`Log in again, or renew the credentials in the kubeconfig, then check that \`kubectl --context ${context} version\` works. Quorate reloads the credentials automatically.`,
        }),
      }
    if (status === 403)
      return {
        status,
        code: 'no-rights',
        ...localize({
          message: t`The user of context ${context} is not allowed to ${privilege}.`,
          hint: t`Grant that permission in a Role or ClusterRole.`,
        }),
      }
    const parsed = v.safeParse(statusSchema, text)
    return {
      status,
      code: status >= 429 ? 'unreachable' : 'bad-answer',
      ...localize({
        message: parsed.success
          ? t`${this.#subject} responded with ${status}: ${quote(parsed.output.message)}.`
          : t`${this.#subject} responded with ${status}.`,
        hint: t`Check the API server with \`kubectl --context ${context} get --raw /readyz\`.`,
      }),
    }
  }

  close(): void {
    this.#closed.abort()
    this.#pool?.agent.destroy()
  }

  get #contextName(): string {
    return this.login.latest?.ok ? this.login.latest.value.name : this.login.name
  }

  get #subject(): Text {
    const { latest } = this.login
    const server = this.#options.server ?? (latest?.ok ? destinationOf(latest.value.server) : null)
    return server
      ? t`The API server ${endpointOf(server)} of context ${this.#contextName}`
      : t`The API server of context ${this.#contextName}`
  }

  #socketFailure(cause: NodeJS.ErrnoException): ApiFailure {
    const reason = mapText(errorText(cause) || String(cause.code), quote)
    if (cause instanceof ProxyError) {
      const hint = t`Check proxy-url in the kubeconfig or, if it is not set, HTTPS_PROXY and NO_PROXY.`
      return {
        cause,
        code: 'unreachable',
        ...localize({ message: t`${this.#subject} is unreachable: ${reason}.`, hint }),
      }
    }
    return TLS_ERROR_CODES.test(String(cause.code))
      ? {
          code: 'certificate-rejected',
          ...localize({
            message: t`${this.#subject} failed the TLS handshake: ${reason}.`,
            hint: t`Check the certificates and tls-server-name in the kubeconfig.`,
          }),
        }
      : {
          cause,
          code: 'unreachable',
          ...localize({
            message: english(reason).includes('ECONNREFUSED')
              ? t`${this.#subject} is refusing connections.`
              : t`${this.#subject} is unreachable: ${reason}.`,
            hint: t`Check your network and VPN connection, and make sure that the server is running.`,
          }),
        }
  }

  #agentFor(credentials: Credentials): Agent {
    const key = [credentials.server.href, credentials.proxy?.href, credentials.ca, credentials.certificate].join()
    if (this.#pool?.key === key) return this.#pool.agent
    // Requests in flight finish on the old connections.
    for (const socket of Object.values(this.#pool?.agent.freeSockets ?? {}).flat()) socket?.destroy()
    if (this.#pool) this.#pool.agent.maxFreeSockets = 0
    const agent = agentOf(() => this.connect(credentials), { keepAlive: true, maxFreeSockets: 4 })
    return (this.#pool = { key, agent }).agent
  }
}
