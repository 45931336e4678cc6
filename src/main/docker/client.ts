/** Requests to the Engine API. Paths carry no version, because none is accepted by both old and new daemons. */
import type { Duplex, Readable } from 'node:stream'
import * as v from 'valibot'
import { errorText, fail, ok, redactMessage, t, textOf, truncate, type Result, type Text } from '#core/base'
import { agentOf, exchange, readBody, upgrade } from '../outgoing'
import type { Attempt, Machine } from './machine'

const TIMEOUT_MS = 10_000
const BODY_BYTES_MAX = 16 * 1024 * 1024
/** The longest delay of a timer. */
export const NO_TIMEOUT = 2 ** 31 - 1

const jsonSchema = v.pipe(v.string(), v.parseJson())
const errorSchema = v.pipe(jsonSchema, v.object({ message: v.string() }))
const HEADERS = { Host: 'docker', 'Content-Type': 'application/json' }

export interface ApiRequest {
  /** Default: GET. */
  readonly method?: 'GET' | 'POST' | 'DELETE'
  readonly path: string
  /** Sent as JSON. */
  readonly body?: object
  readonly timeoutMs?: number
  readonly signal?: AbortSignal | undefined
}

export const filtersOf = (filters: Readonly<Record<string, readonly string[]>>): string =>
  `filters=${encodeURIComponent(JSON.stringify(filters))}`

/** A request that the daemon has rejected fails with `bad-answer` or `no-rights`. Any other may have taken effect. */
export class DockerClient {
  readonly endpoint: string
  readonly #machine: () => Result<Machine, 'unreachable' | 'no-rights'>

  /** `machine` is called for each request, and fails while the daemon is not approved. */
  constructor(endpoint: string, machine: () => Result<Machine, 'unreachable' | 'no-rights'>) {
    this.endpoint = endpoint
    this.#machine = machine
  }

  get machine(): Result<Machine, 'unreachable' | 'no-rights'> {
    return this.#machine()
  }

  get<Schema extends v.GenericSchema>(path: string, schema: Schema): Attempt<v.InferOutput<Schema>> {
    return this.send({ path }, schema)
  }

  /** An empty response is null. */
  async send<Schema extends v.GenericSchema>(request: ApiRequest, schema: Schema): Attempt<v.InferOutput<Schema>> {
    const body = await this.#exchange(request, (response) => readBody(response, BODY_BYTES_MAX))
    if (!body.ok) return body
    const parsed = v.safeParse(schema, v.safeParse(jsonSchema, body.value.toString() || 'null').output)
    return parsed.success
      ? ok(parsed.output)
      : fail('bad-answer', t`${this.endpoint} does not appear to be a Docker daemon.`)
  }

  /** The timeout covers `read`. */
  stream<Value>(request: ApiRequest, read: (body: Readable) => Promise<Value>): Attempt<Value> {
    return this.#exchange(request, read)
  }

  /** Posts a request after which the connection carries a process's input and output. */
  hijack(path: string, body?: object): Attempt<Duplex> {
    return this.#connected(async (socket) => {
      const headers = { ...HEADERS, Connection: 'Upgrade', Upgrade: 'tcp' }
      const refusal = await upgrade(socket, { method: 'POST', path, headers }, JSON.stringify(body), TIMEOUT_MS)
      return refusal === null ? ok(socket) : this.#rejected(refusal.status, refusal.body)
    })
  }

  #exchange<Value>(
    { method = 'GET', path, body, timeoutMs = TIMEOUT_MS, signal }: ApiRequest,
    read: (response: Parameters<typeof readBody>[0]) => Promise<Value>,
  ): Attempt<Value> {
    return this.#connected((socket) =>
      exchange(
        { method, path, headers: HEADERS, agent: agentOf(() => Promise.resolve(socket)) },
        { body: JSON.stringify(body), timeoutMs, signal },
        async (response): Attempt<Value> => {
          const { statusCode = 0 } = response
          return statusCode < 300 || statusCode === 304
            ? ok(await read(response))
            : this.#rejected(statusCode, await readBody(response, BODY_BYTES_MAX))
        },
      ).finally(() => socket.destroy()),
    )
  }

  async #connected<Value>(use: (socket: Duplex) => Attempt<Value>): Attempt<Value> {
    const { machine } = this
    if (!machine.ok) return machine
    const connected = await machine.value.connect()
    if (!connected.ok) return connected
    const socket = await machine.value.dialDaemon()
    if (!socket.ok) return this.#unreachable(textOf(socket.error, 'message'))
    return use(socket.value).catch((error: unknown) => this.#unreachable(errorText(error)))
  }

  #unreachable(reason: Text): Result<never, 'unreachable'> {
    return fail(
      'unreachable',
      t`Docker is unreachable at ${this.endpoint} (${reason}).`,
      t`Check that Docker is running, and that this user has access to its socket (for example, by being in the docker group).`,
    )
  }

  #rejected(status: number, body: Buffer): Result<never, 'bad-answer' | 'no-rights'> {
    const parsed = v.safeParse(errorSchema, body.toString())
    const reason = parsed.success ? redactMessage(truncate(parsed.output.message, 400)) : `HTTP ${status}`
    return fail(status === 401 || status === 403 ? 'no-rights' : 'bad-answer', t`Docker rejected a request: ${reason}.`)
  }
}
