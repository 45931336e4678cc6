/** The gRPC channel to one member. Every call has its own deadline, so a dead member does not block the others. */
import type { Socket } from 'node:net'
import {
  Client,
  connectivityState,
  credentials,
  Metadata,
  status as Code,
  type ChannelCredentials,
  type ChannelOptions,
  type MethodDefinition,
  type ServiceError,
} from '@grpc/grpc-js'
import * as v from 'valibot'
import { english, fail, ok, t, TextError, type Result, type Text } from '#core/base'
import { resetOnDestroy } from '#main/ssh/reset'
import { secureContextOf } from '#main/outgoing'
import { HANDSHAKE_TIMEOUT_MS, KEEPALIVE_MS, KEEPALIVE_TIMEOUT_MS, RECONNECT_BACKOFF_MS_MAX } from './limits'
import type { ConnectionConfig } from '../../engine'
import { POLL_RESPONSE_BYTES_MAX } from '../../limits'
import type { TlsMaterial } from '../../connection/tls'
import type { Tunnel } from '../../ports'
import { splitEndpoint } from '../../connection/transport'
import {
  authenticateSchema,
  memberListSchema,
  METHODS,
  rangeSchema,
  snapshotSchema,
  statusSchema,
  type EtcdStatus,
  type MemberList,
} from './protocol'
import { assertMaySend } from '../../connection/read-only'

export type CallOutcome<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: ServiceError }

/** True if a new token may help. */
export const isStaleToken = ({ details }: ServiceError): boolean =>
  /invalid auth token|revision (?:of auth store|in header) is old/.test(details)
export const isAuthDisabled = ({ details }: ServiceError): boolean => details.includes('authentication is not enabled')

export const isLearnerRejection = ({ details }: ServiceError): boolean => details.includes('not supported for learner')

const READS = new Set(
  [METHODS.status, METHODS.memberList, METHODS.authenticate, METHODS.range, METHODS.roleList].map(({ path }) => path),
)

const CHANNEL_OPTIONS: ChannelOptions = {
  // Connect directly: no proxy from the environment, no shared subchannels, no implicit retries.
  'grpc.enable_http_proxy': 0,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.initial_reconnect_backoff_ms': 200,
  'grpc.max_reconnect_backoff_ms': RECONNECT_BACKOFF_MS_MAX,
  'grpc.keepalive_time_ms': KEEPALIVE_MS,
  'grpc.keepalive_timeout_ms': KEEPALIVE_TIMEOUT_MS,
  'grpc.max_receive_message_length': POLL_RESPONSE_BYTES_MAX,
}

function channelCredentials(tls: TlsMaterial | null) {
  if (tls === null) return credentials.createInsecure()
  const [ca, cert, key] = [tls.ca, tls.certificate, tls.key].map((pem) => pem ?? undefined)
  return credentials.createFromSecureContext(secureContextOf({ ca, cert, key }))
}

/** gRPC shows its sockets only to the credentials. Without TLS, both are the same. */
function reportingSockets(
  inner: ChannelCredentials,
  report: (plain: Socket, secure: Socket) => void,
): ChannelCredentials {
  const create = inner._createSecureConnector.bind(inner)
  inner._createSecureConnector = (...args) => {
    const connector = create(...args)
    const connect = connector.connect.bind(connector)
    connector.connect = async (plain) => {
      // gRPC never gives up a handshake, not even when its channel closes.
      const timer = setTimeout(
        () => plain.destroy(new Error('the TLS handshake timed out')),
        HANDSHAKE_TIMEOUT_MS,
      ).unref()
      const connected = await connect(plain).finally(() => clearTimeout(timer))
      report(plain, connected.socket)
      return connected
    }
    return connector
  }
  return inner
}

function metadataOf(token: string | null): Metadata {
  const metadata = new Metadata()
  if (token !== null) metadata.set('token', token)
  return metadata
}

export class EtcdEndpoint {
  readonly endpoint: string
  readonly #tls: TlsMaterial | null
  readonly #tunnel: Tunnel | null
  readonly #mayChange: boolean
  /** It then sends no keepalives, whose failure would close the socket without a reset. */
  readonly #resetsOnClose: boolean
  #client: Client
  #isWatched = false
  #isClosed = false
  /** The calls that may still be delivered. */
  #unanswered = 0
  #reset: (() => void) | null = null

  constructor(
    endpoint: string,
    { tls, tunnel, mayChange = false }: Pick<ConnectionConfig, 'tls' | 'tunnel' | 'mayChange'>,
    { resetsOnClose = false } = {},
  ) {
    this.endpoint = endpoint
    this.#tls = tls
    this.#tunnel = tunnel
    this.#mayChange = mayChange
    this.#resetsOnClose = resetsOnClose
    this.#client = this.#createClient()
  }

  #createClient(): Client {
    const serverName = this.#tls?.serverName ?? null
    // gRPC assumes "localhost" for every UNIX socket. Override that, so that the member's own host name is verified and
    // sent as the authority.
    const name = serverName ?? (this.#tunnel === null ? null : splitEndpoint(this.endpoint).host)
    const options =
      name === null
        ? CHANNEL_OPTIONS
        : {
            ...CHANNEL_OPTIONS,
            'grpc.ssl_target_name_override': name,
            'grpc.default_authority': serverName ?? this.endpoint,
          }
    return new Client(
      this.#tunnel === null ? this.endpoint : `unix:${this.#tunnel.file}`,
      reportingSockets(channelCredentials(this.#tls), (plain, secure) => {
        this.#reset = () => {
          if (!secure.writableEnded) resetOnDestroy(plain)
          secure.destroy()
          this.#tunnel?.discardUnsent?.()
        }
      }),
      { ...options, ...(this.#resetsOnClose && { 'grpc.keepalive_time_ms': -1 }) },
    )
  }

  #clientFor(path: string): Client {
    assertMaySend({ mayChange: this.#mayChange }, READS.has(path), path)
    return this.#client
  }

  /** True if the connection is established, so that a call's duration is an RTT and includes no handshake. */
  get connected(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.READY
  }

  /** True after a failed attempt to connect. Until one succeeds, calls fail at once with that earlier error. */
  get hasFailed(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.TRANSIENT_FAILURE
  }

  /** Calls `onClosed` once, when the established connection is lost. */
  watchConnection(onClosed: () => void): void {
    if (this.#isWatched || !this.connected) return
    this.#isWatched = true
    const channel = this.#client.getChannel()
    channel.watchConnectivityState(connectivityState.READY, Infinity, () => {
      this.#isWatched = false
      if (channel.getConnectivityState(false) !== connectivityState.SHUTDOWN) onClosed()
    })
  }

  async status(token: string | null, deadlineMs: number): Promise<CallOutcome<EtcdStatus>> {
    return this.call(METHODS.status, {}, statusSchema, token, deadlineMs)
  }

  /** Returns the member's local view of the member list. Unless the read is linearizable, it needs no quorum. */
  async memberList(token: string | null, deadlineMs: number, linearizable = false): Promise<CallOutcome<MemberList>> {
    return this.call(METHODS.memberList, { linearizable }, memberListSchema, token, deadlineMs)
  }

  /** Returns an auth token for later calls. */
  async authenticate(user: string, password: string, deadlineMs: number): Promise<CallOutcome<string>> {
    const response = await this.call(
      METHODS.authenticate,
      { name: user, password },
      authenticateSchema,
      null,
      deadlineMs,
    )
    return response.ok ? { ok: true, value: response.value.token } : response
  }

  /** Returns the member's local value of a key, or null if the key does not exist. Needs no quorum. */
  async get(key: string, token: string | null, deadlineMs: number): Promise<CallOutcome<string | null>> {
    const request = { key: Buffer.from(key), serializable: true }
    const response = await this.call(METHODS.range, request, rangeSchema, token, deadlineMs)
    return response.ok ? { ok: true, value: response.value.kvs[0]?.value.toString() ?? null } : response
  }

  /** Has no deadline: etcd itself aborts the wait for a commit after its request timeout. */
  put(key: string, value: string, token: string | null): Promise<CallOutcome<unknown>> {
    return this.call(METHODS.put, { key: Buffer.from(key), value: Buffer.from(value) }, v.unknown(), token, Infinity)
  }

  /** Streams the member's database, followed by its SHA-256. Throws a ServiceError if the call fails. */
  async *snapshot(token: string | null): AsyncGenerator<Buffer> {
    const { path, requestSerialize, responseDeserialize } = METHODS.snapshot
    const stream = this.#clientFor(path).makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      {},
      metadataOf(token),
    )
    try {
      for await (const message of stream) yield v.parse(snapshotSchema, message).blob
    } finally {
      stream.on('error', () => undefined).cancel()
    }
  }

  /** Opens a bidirectional stream with one request. Throws if the member loses its leader, or the signal aborts. */
  async *stream(
    { path, requestSerialize, responseDeserialize }: MethodDefinition<object, object>,
    request: object,
    token: string | null,
    signal: AbortSignal,
  ): AsyncGenerator<unknown> {
    const metadata = metadataOf(token)
    metadata.set('hasleader', 'true')
    const stream = this.#clientFor(path).makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata)
    const cancel = (): void => stream.on('error', () => undefined).cancel()
    signal.addEventListener('abort', cancel)
    stream.write(request)
    try {
      yield* stream
    } finally {
      cancel()
    }
  }

  /** Replaces the connection, because a half-open one would block calls for minutes. Calls in flight are cancelled. */
  reconnect(): void {
    if (this.#isClosed) return
    const old = this.#client
    this.#client = this.#createClient()
    old.close()
  }

  close(): void {
    this.#isClosed = true
    if (this.#resetsOnClose && this.#unanswered > 0) this.#reset?.()
    this.#client.close()
  }

  async call<Schema extends v.GenericSchema>(
    method: MethodDefinition<object, object>,
    request: object,
    schema: Schema,
    token: string | null,
    deadlineMs: number,
  ): Promise<CallOutcome<v.InferOutput<Schema>>> {
    // A poll may outlive its endpoint, and gRPC would throw.
    if (this.#isClosed) return { ok: false, error: serviceError(Code.CANCELLED, t`the connection was closed`) }
    const metadata = metadataOf(token)
    // With this header, a member without a leader fails the call immediately instead of waiting for an election.
    if (method === METHODS.authenticate) metadata.set('hasleader', 'true')
    this.#unanswered += 1
    const outcome = await new Promise<CallOutcome<object>>((resolve) => {
      this.#clientFor(method.path).makeUnaryRequest(
        method.path,
        method.requestSerialize,
        method.responseDeserialize,
        request,
        metadata,
        { deadline: deadlineMs },
        (error, value) => {
          if (error?.code !== Code.DEADLINE_EXCEEDED) this.#unanswered -= 1
          if (error !== null) resolve({ ok: false, error })
          else resolve({ ok: true, value: value ?? {} })
        },
      )
    })
    if (!outcome.ok) return outcome
    const parsed = parse(schema, outcome.value)
    return parsed.ok
      ? parsed
      : { ok: false, error: serviceError(Code.UNIMPLEMENTED, t`the response is not etcd's: ${parsed.error.message}`) }
  }
}

function parse<Schema extends v.GenericSchema>(
  schema: Schema,
  value: unknown,
): Result<v.InferOutput<Schema>, 'strange'> {
  const result = v.safeParse(schema, value)
  return result.success ? ok(result.output) : fail('strange', result.issues[0].message)
}

const serviceError = (code: Code, details: Text): ServiceError =>
  Object.assign(new TextError(details), { code, details: english(details), metadata: new Metadata() })
