/** The gRPC channel to one member. Every call has its own deadline, so a dead member does not block the others. */
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import * as v from 'valibot'
import { resetOnDestroy } from '../../../../ssh/reset'
import { GrpcConnection, type GrpcCall } from '../../../../outgoing/grpc'
import { GrpcCode, GrpcError } from '../../../../outgoing/grpc-messages'
import type { ConnectionConfig } from '../../engine'
import { POLL_RESPONSE_BYTES_MAX } from '../../limits'
import { tlsOptionsOf, type TlsMaterial } from '../../connection/tls'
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
  type Method,
} from './protocol'
import { assertMaySend } from '../../connection/read-only'

export type CallOutcome<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: GrpcError }

/** True if a new token may help. */
export const isStaleToken = ({ details }: GrpcError): boolean =>
  /invalid auth token|revision (?:of auth store|in header) is old/.test(details)
export const isAuthDisabled = ({ details }: GrpcError): boolean => details.includes('authentication is not enabled')

export const isLearnerRejection = ({ details }: GrpcError): boolean => details.includes('not supported for learner')

const READS = new Set(
  [METHODS.status, METHODS.memberList, METHODS.authenticate, METHODS.range, METHODS.roleList].map(({ path }) => path),
)

export class EtcdEndpoint {
  readonly endpoint: string
  readonly #tls: TlsMaterial | null
  readonly #tunnel: Tunnel | null
  readonly #mayChange: boolean
  /** It then sends no keepalives, whose failure would close the socket without a reset. */
  readonly #resetsOnClose: boolean
  #connection: GrpcConnection | undefined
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
  }

  #dial(): Socket {
    const { host, port } = splitEndpoint(this.endpoint)
    const plain = connect(this.#tunnel === null ? { host, port } : { path: this.#tunnel.file }).setNoDelay()
    const socket = this.#tls
      ? connectTls({ ...tlsOptionsOf(this.#tls, host), socket: plain.on('error', () => {}), ALPNProtocols: ['h2'] })
      : plain
    this.#reset = () => {
      if (!socket.writableEnded) resetOnDestroy(plain)
      socket.destroy()
      this.#tunnel?.discardUnsent?.()
    }
    return socket
  }

  #connect(): GrpcConnection {
    // A poll may outlive its endpoint.
    if (this.#isClosed) throw new GrpcError(GrpcCode.CANCELLED, 'the connection was closed')
    if (this.#connection && this.#connection.state !== 'closed') return this.#connection
    this.#connection?.close()
    return (this.#connection = new GrpcConnection({
      authority: this.#tls?.serverName ?? this.endpoint,
      isSecure: this.#tls !== null,
      dial: () => this.#dial(),
      messageBytesMax: POLL_RESPONSE_BYTES_MAX,
      sendsKeepalives: !this.#resetsOnClose,
    }))
  }

  /** With `needsLeader`, a member without a leader fails the call immediately instead of waiting for an election. */
  #callOf({ path, requestSerialize }: Method, request: object, token: string | null, needsLeader = false): GrpcCall {
    assertMaySend({ mayChange: this.#mayChange }, READS.has(path), path)
    const metadata = { ...(token !== null && { token }), ...(needsLeader && { hasleader: 'true' }) }
    return { path, message: requestSerialize(request), metadata }
  }

  /** True if the connection is established, so that a call's duration is an RTT and includes no handshake. */
  get connected(): boolean {
    return this.#connection?.state === 'ready'
  }

  /** Calls `onClosed` once, when the established connection is lost. */
  watchConnection(onClosed: () => void): void {
    if (this.#connection) this.#connection.onLost = onClosed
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

  /** Streams the member's database, followed by its SHA-256. Throws a GrpcError if the call fails. */
  async *snapshot(token: string | null): AsyncGenerator<Buffer> {
    const call = this.#callOf(METHODS.snapshot, {}, token)
    for await (const message of this.#connect().stream(call))
      yield v.parse(snapshotSchema, METHODS.snapshot.responseDeserialize(message)).blob
  }

  /** Opens a bidirectional stream with one request. Throws if the member loses its leader, or the signal aborts. */
  async *stream(method: Method, request: object, token: string | null, signal: AbortSignal): AsyncGenerator<unknown> {
    const call = this.#callOf(method, request, token, true)
    for await (const message of this.#connect().stream(call, signal)) yield method.responseDeserialize(message)
  }

  /** Makes the next call open a new connection, because a half-open one would block calls for minutes. */
  reconnect(): void {
    this.#connection?.close()
  }

  close(): void {
    this.#isClosed = true
    if (this.#resetsOnClose && this.#unanswered > 0) this.#reset?.()
    this.#connection?.close()
  }

  async call<Schema extends v.GenericSchema>(
    method: Method,
    request: object,
    schema: Schema,
    token: string | null,
    deadlineMs: number,
  ): Promise<CallOutcome<v.InferOutput<Schema>>> {
    const call = this.#callOf(method, request, token, method === METHODS.authenticate)
    let response: object
    this.#unanswered += 1
    try {
      response = method.responseDeserialize(await this.#connect().unary(call, deadlineMs - Date.now()))
    } catch (thrown) {
      const error = thrown instanceof GrpcError ? thrown : new GrpcError(GrpcCode.INTERNAL, (thrown as Error).message)
      if (error.code !== GrpcCode.DEADLINE_EXCEEDED) this.#unanswered -= 1
      return { ok: false, error }
    }
    this.#unanswered -= 1
    const parsed = v.safeParse(schema, response)
    if (parsed.success) return { ok: true, value: parsed.output }
    const details = `the response is not etcd's: ${parsed.issues[0].message}`
    return { ok: false, error: new GrpcError(GrpcCode.UNIMPLEMENTED, details) }
  }
}
