/**
 * The end of whoever uses a console: a window, a page in a browser, the command line. Each call ends in a Result within
 * its time. After a lost connection streams are opened again.
 */
import * as v from 'valibot'
import { backoff, fail, ok, t, type Failure, type Result } from '#core/base'
import type { ConsoleContract } from '#contract/console'
import type { CallName, CodeOf, Contract, InputOf, OutputOf, PayloadOf, StreamName } from '#contract/define'
import type { Channel } from './channel'
import { serverMessageSchema, WIRE_LIMITS, type ClientMessage, type ServerMessage } from './messages'

const LIMITS = {
  /** First wait before connecting again; doubles up to the maximum, with jitter. */
  reconnectDelayMsMin: 200,
  reconnectDelayMsMax: 5_000,
  /** How long a connection may take to open. */
  connectTimeoutMs: 10_000,
  /** After this time without a connection the client says that the console is gone, and keeps trying. */
  reconnectingForMsMax: 3_000,
  /** Longer than the console takes to cancel a call by itself. */
  callTimeoutMs: 35_000,
  /** Calls that wait for a connection or an answer. */
  callsWaitingMax: 256,
} as const

/** reconnecting: lost a moment ago · disconnected: gone for long, or never reached; it is still being tried. */
export type ConnectionState = 'connecting' | 'connected' | 'reconnecting' | 'disconnected'

/** Opens one connection. Called again after each loss. */
export type Connector = (signal: AbortSignal) => Promise<Result<Channel>>

export interface CallOptions {
  readonly signal?: AbortSignal
  readonly timeoutMs?: number
}

export interface ClientOf<C extends Contract> {
  call<Name extends CallName<C>>(
    name: Name,
    input: InputOf<C[Name]>,
    options?: CallOptions,
  ): Promise<Result<OutputOf<C[Name]>, CodeOf<C[Name]>>>
  /**
   * Returns the function that closes the stream. `dropped` counts items that were lost because this client was slow.
   */
  open<Name extends StreamName<C>>(
    name: Name,
    input: InputOf<C[Name]>,
    onItem: (payload: PayloadOf<C[Name]>, dropped: number) => void,
    onEnd?: (error: Failure | null) => void,
  ): () => void
  readonly state: ConnectionState
  /** Why there is no connection, where that is known. */
  readonly failure: Failure | null
  onState(listener: (state: ConnectionState) => void): () => void
  /** Connects now instead of after the present wait. */
  retry(): void
  close(): void
}

export type ConsoleClient = ClientOf<ConsoleContract>

interface PendingCall {
  readonly name: string
  readonly input: unknown
  sent: boolean
  settle(result: Result<unknown>): void
}
interface OpenStream {
  readonly name: string
  readonly input: unknown
  readonly onItem: (payload: unknown, dropped: number) => void
  readonly onEnd: ((error: Failure | null) => void) | undefined
  /** Items received on this connection, and not yet confirmed. */
  unconfirmed: number
}

class Client {
  private readonly calls = new Map<number, PendingCall>()
  private readonly streams = new Map<number, OpenStream>()
  private readonly listeners = new Set<(state: ConnectionState) => void>()
  private channel: Channel | null = null
  private nextId = 1
  private attempts = 0
  private lostAtMs: number | null = null
  private timer: ReturnType<typeof setTimeout> | undefined
  private connecting: AbortController | null = null
  private closed = false
  private readonly connector: Connector
  private readonly reconnects: boolean
  state: ConnectionState = 'connecting'
  failure: Failure | null = null

  constructor(connector: Connector, reconnects: boolean) {
    this.connector = connector
    this.reconnects = reconnects
    void this.connect()
  }

  call(name: string, input: unknown, options: CallOptions = {}): Promise<Result<unknown>> {
    if (this.closed) return Promise.resolve(fail('disconnected', t`The connection to the console is closed.`))
    if (options.signal?.aborted) return Promise.resolve(fail('cancelled', t`The request was cancelled.`))
    if (this.calls.size >= LIMITS.callsWaitingMax)
      return Promise.resolve(
        fail('too-large', t`Too many requests are waiting for a response.`, t`Wait a moment and try again.`),
      )
    const id = this.nextId++
    return new Promise((resolve) => {
      const timeoutMs = options.timeoutMs ?? LIMITS.callTimeoutMs
      const timer = setTimeout(
        () =>
          give(
            fail(
              'disconnected',
              t`The console did not respond within ${Math.round(timeoutMs / 1000)} s.`,
              t`Try again.`,
            ),
            true,
          ),
        timeoutMs,
      )
      const onAbort = (): void => give(fail('cancelled', t`The request was cancelled.`), true)
      const give = (result: Result<unknown>, cancel = false): void => {
        clearTimeout(timer)
        options.signal?.removeEventListener('abort', onAbort)
        if (!this.calls.delete(id)) return
        if (cancel && pending.sent) this.post({ t: 'cancel', id })
        resolve(result)
      }
      const pending: PendingCall = { name, input: plain(input), sent: false, settle: give }
      options.signal?.addEventListener('abort', onAbort, { once: true })
      this.calls.set(id, pending)
      this.sendCall(id, pending)
    })
  }

  open(name: string, input: unknown, onItem: OpenStream['onItem'], onEnd?: OpenStream['onEnd']): () => void {
    const id = this.nextId++
    const stream: OpenStream = { name, input: plain(input), onItem, onEnd, unconfirmed: 0 }
    this.streams.set(id, stream)
    if (this.channel) this.post({ t: 'open', id, name, input: stream.input })
    return () => {
      const current = [...this.streams].find(([, each]) => each === stream)?.[0]
      if (current === undefined) return
      this.streams.delete(current)
      this.post({ t: 'close', id: current })
    }
  }

  onState(listener: (state: ConnectionState) => void): () => void {
    this.listeners.add(listener)
    return () => void this.listeners.delete(listener)
  }

  retry(): void {
    if (this.channel || this.connecting || this.closed) return
    clearTimeout(this.timer)
    void this.connect()
  }

  close(): void {
    this.closed = true
    clearTimeout(this.timer)
    this.connecting?.abort()
    const { channel } = this
    // First: a channel that is closed may say at once that it was lost, and it is not to be replaced.
    this.lose('disconnected')
    channel?.close()
  }

  private async connect(): Promise<void> {
    const attempt = new AbortController()
    this.connecting = attempt
    const timer = setTimeout(() => attempt.abort(), LIMITS.connectTimeoutMs)
    const opened = await this.connector(attempt.signal)
    clearTimeout(timer)
    this.connecting = null
    if (this.closed) return opened.ok ? opened.value.close() : undefined
    if (!opened.ok) return this.tryLater(opened.error)
    const channel = opened.value
    this.channel = channel
    this.attempts = 0
    this.lostAtMs = null
    this.failure = null
    channel.onMessage((message) => this.receive(message))
    channel.onClose(() => this.channel === channel && this.onLost())
    this.become('connected')
    for (const [id, stream] of [...this.streams]) this.reopen(id, stream)
    for (const [id, pending] of this.calls) this.sendCall(id, pending)
  }

  /** A stream gets a new number on a new connection, so that a late item of the old one is not taken for its own. */
  private reopen(oldId: number, stream: OpenStream): void {
    this.streams.delete(oldId)
    stream.unconfirmed = 0
    const id = this.nextId++
    this.streams.set(id, stream)
    this.post({ t: 'open', id, name: stream.name, input: stream.input })
  }

  private onLost(): void {
    this.lose('reconnecting')
    if (this.reconnects) this.tryLater(null)
    else this.close()
  }

  private lose(state: ConnectionState): void {
    this.channel = null
    this.lostAtMs ??= Date.now()
    for (const pending of [...this.calls.values()]) {
      if (pending.sent || this.closed)
        pending.settle(
          fail(
            'disconnected',
            t`The connection was lost before the response arrived.`,
            t`It is unknown whether the request took effect.`,
          ),
        )
    }
    this.become(state)
  }

  private tryLater(failure: Failure | null): void {
    this.failure = failure ?? this.failure
    this.lostAtMs ??= Date.now()
    if (Date.now() - this.lostAtMs > LIMITS.reconnectingForMsMax) this.become('disconnected')
    const delayMs = backoff(LIMITS.reconnectDelayMsMin, Math.min(this.attempts, 10), LIMITS.reconnectDelayMsMax)
    this.attempts += 1
    this.timer = setTimeout(() => void this.connect(), delayMs * (0.75 + Math.random() * 0.5))
  }

  private become(state: ConnectionState): void {
    if (this.state === state) return
    this.state = state
    for (const listener of this.listeners) listener(state)
  }

  private sendCall(id: number, pending: PendingCall): void {
    if (!this.channel || pending.sent) return
    pending.sent = true
    this.post({ t: 'call', id, name: pending.name, input: pending.input })
  }

  private post(message: ClientMessage): void {
    this.channel?.post(message)
  }

  private receive(received: unknown): void {
    const parsed = v.safeParse(serverMessageSchema, received)
    if (!parsed.success) return
    const message = parsed.output
    if (message.t === 'ok') this.calls.get(message.id)?.settle({ ok: true, value: message.value })
    else if (message.t === 'error') this.calls.get(message.id)?.settle({ ok: false, error: message.error })
    else this.receiveStream(message)
  }

  private receiveStream(message: Extract<ServerMessage, { t: 'item' | 'end' }>): void {
    const stream = this.streams.get(message.id)
    if (!stream) return
    if (message.t === 'item') {
      const items = WIRE_LIMITS.streamItemsPerAcknowledgement
      stream.unconfirmed = (stream.unconfirmed + 1) % items
      if (stream.unconfirmed === 0) this.post({ t: 'took', id: message.id, items })
      stream.onItem(message.payload, message.dropped ?? 0)
      return
    }
    this.streams.delete(message.id)
    stream.onEnd?.(message.error ?? null)
  }
}

/**
 * The console is trusted to answer as the contract says: it parsed the input, and its handlers are typed by the same
 * contract.
 */
export const createConsoleClient = (connector: Connector): ConsoleClient => createClient<ConsoleContract>(connector)

/**
 * What the other end answers is typed by the contract and not parsed: a caller that does not trust it has to do that.
 */
export function createClient<C extends Contract>(connector: Connector): ClientOf<C> {
  return new Client(connector, true) as unknown as ClientOf<C>
}

/** Every release answers a call that it lacks with this text. */
const UNKNOWN_CALL = 'There is no call of this name.'

export const outdatedServer = (version: string): Result<never> =>
  fail('not-found', t`The server runs Quorate ${version}, which does not support this request.`, t`Upgrade the server.`)

/** A client that ends with its one connection. `outdated` is the result of a call that the other end lacks. */
export function clientOver(channel: Channel, outdated?: Result<never>): ConsoleClient {
  const client = new Client(async () => ok(channel), false) as unknown as ConsoleClient
  if (outdated === undefined) return client
  const call = client.call.bind(client)
  return Object.assign(client, {
    call: async (...request: Parameters<typeof call>) => {
      const result = await call(...request)
      return !result.ok && result.error.message === UNKNOWN_CALL ? outdated : result
    },
  })
}

/**
 * Returns a copy that structured clone and JSON can carry: reactive proxies become plain objects and arrays. Bytes and
 * bigint pass; undefined properties are left out.
 */
function plain(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  if (Array.isArray(value)) return value.map(plain)
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, each]) => each !== undefined)
      .map(([key, each]) => [key, plain(each)]),
  )
}
