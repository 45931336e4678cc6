/** The gRPC channel to one member. Every call has its own deadline, so a dead member does not block the others. */
import type { MethodDefinition } from '@grpc/proto-loader'
import * as v from 'valibot'
import { errorText, t } from '#core/base'
import { resetOnDestroy } from '#main/ssh/reset'
import { Code, GrpcChannel, GrpcError, type GrpcRequest } from '#main/outgoing/grpc'
import { intercept } from '#console/platform/seam'
import { KEEPALIVE } from './limits'
import type { ConnectionConfig } from '../../engine'
import { POLL_RESPONSE_BYTES_MAX } from '../../limits'
import { tlsOptionsOf } from '../../connection/tls'
import type { Tunnel } from '../../ports'
import { dialOptionsOf, splitEndpoint } from '../../connection/transport'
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
  | { readonly ok: false; readonly error: GrpcError }

/** True if a new token may help. */
export const isStaleToken = ({ details }: GrpcError): boolean =>
  /invalid auth token|revision (?:of auth store|in header) is old/.test(details)
export const isAuthDisabled = ({ details }: GrpcError): boolean => details.includes('authentication is not enabled')

export const isLearnerRejection = ({ details }: GrpcError): boolean => details.includes('not supported for learner')

const READS = new Set(
  [
    METHODS.status,
    METHODS.memberList,
    METHODS.authenticate,
    METHODS.range,
    METHODS.roleList,
    METHODS.roleGet,
    METHODS.userList,
    METHODS.userGet,
  ].map(({ path }) => path),
)

type Method = MethodDefinition<object, object>

export class EtcdEndpoint {
  readonly endpoint: string
  readonly #channel: GrpcChannel
  readonly #tunnel: Tunnel | null
  readonly #mayChange: boolean
  /** It then sends no keepalives, whose failure would close the socket without a reset. */
  readonly #resetsOnClose: boolean
  /** The calls that may still be delivered. */
  #unanswered = 0

  constructor(
    endpoint: string,
    { tls, tunnel, mayChange = false }: Pick<ConnectionConfig, 'tls' | 'tunnel' | 'mayChange'>,
    { resetsOnClose = false } = {},
  ) {
    this.endpoint = endpoint
    this.#tunnel = tunnel
    this.#mayChange = mayChange
    this.#resetsOnClose = resetsOnClose
    const { host } = splitEndpoint(endpoint)
    const channel = new GrpcChannel({
      to: dialOptionsOf(endpoint, { tunnel, mayChange }),
      authority: tls?.serverName ?? endpoint,
      tls: tls && { ...tlsOptionsOf({ ...tls, verify: 'full' }, host), host },
      keepalive: resetsOnClose ? null : KEEPALIVE,
    })
    this.#channel = intercept('grpc', endpoint, () => channel)
  }

  /** True if the connection is established, so that a call's duration is an RTT and includes no handshake. */
  get connected(): boolean {
    return this.#channel.isConnected
  }

  /** Calls `onClosed` once, when the established connection is lost. */
  watchConnection(onClosed: () => void): void {
    this.#channel.onLost ??= () => {
      this.#channel.onLost = undefined
      onClosed()
    }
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
    for await (const message of this.stream(METHODS.snapshot, {}, token)) yield v.parse(snapshotSchema, message).blob
  }

  /** Opens a stream with one request. A bidirectional one also throws if the member loses its leader. */
  async *stream(method: Method, request: object, token: string | null): AsyncGenerator<unknown> {
    for await (const message of this.#channel.stream(this.#requestFor(method, request, token, Infinity)))
      yield method.responseDeserialize(message)
  }

  /** Replaces the connection, because a half-open one would block calls for minutes. Calls in flight are cancelled. */
  reconnect(): void {
    this.#channel.disconnect()
  }

  close(): void {
    const discards = this.#resetsOnClose && this.#unanswered > 0
    this.#channel.close(discards ? resetOnDestroy : undefined)
    if (discards) this.#tunnel?.discardUnsent?.()
  }

  async call<Schema extends v.GenericSchema>(
    method: Method,
    request: object,
    schema: Schema,
    token: string | null,
    deadlineMs: number,
  ): Promise<CallOutcome<v.InferOutput<Schema>>> {
    const sent = this.#channel.unary(this.#requestFor(method, request, token, deadlineMs))
    this.#unanswered += 1
    const response = await sent
    const hasFailed = response instanceof GrpcError
    if (!hasFailed || response.code !== Code.DEADLINE_EXCEEDED) this.#unanswered -= 1
    if (hasFailed) return { ok: false, error: response }
    try {
      return { ok: true, value: v.parse(schema, method.responseDeserialize(response)) }
    } catch (error) {
      const code = v.isValiError(error) ? Code.UNIMPLEMENTED : Code.INTERNAL
      return { ok: false, error: new GrpcError(code, t`the response is not from etcd: ${errorText(error)}`) }
    }
  }

  #requestFor(method: Method, request: object, token: string | null, deadlineMs: number): GrpcRequest {
    const { path, requestStream: staysOpen } = method
    assertMaySend({ mayChange: this.#mayChange }, READS.has(path), path)
    // With this header, a member without a leader fails the call immediately instead of waiting for an election.
    const needsLeader = (staysOpen && method.responseStream) || method === METHODS.authenticate
    return {
      path,
      message: method.requestSerialize(request),
      metadata: { ...(token !== null && { token }), ...(needsLeader && { hasleader: 'true' }) },
      timeoutMs: deadlineMs - Date.now(),
      bytesMax: POLL_RESPONSE_BYTES_MAX,
      staysOpen,
    }
  }
}
