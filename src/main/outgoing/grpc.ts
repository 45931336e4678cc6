/** gRPC over one HTTP/2 connection to one server: no proxy, no retry, no load balancing and no compression. */
import http2, { type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2'
import type { Socket } from 'node:net'
import { GrpcCode, GrpcError, frame, MessageReader, statusOf } from './grpc-messages'

const HANDSHAKE_TIMEOUT_MS = 10_000
/** Pings are sent only during a call. Servers allow one in 5 s at best. */
const KEEPALIVE_MS = { interval: 10_000, timeout: 3_000 } as const
/** The header grpc-timeout has up to eight digits. */
const TIMEOUT_MS_MAX = 99_999_999

export interface GrpcOptions {
  readonly authority: string
  readonly isSecure: boolean
  /** The socket may still be connecting. */
  readonly dial: () => Socket
  readonly messageBytesMax: number
  readonly sendsKeepalives: boolean
}

export interface GrpcCall {
  readonly path: string
  readonly message: Buffer
  readonly metadata: Readonly<Record<string, string>>
}

const asGrpcError = (error: NodeJS.ErrnoException): GrpcError =>
  error instanceof GrpcError ? error : new GrpcError(GrpcCode.UNAVAILABLE, error.message || String(error.code))

/** Not from within an event of the stream, while nghttp2 still works on it. */
function cancelSoon(stream: ClientHttp2Stream): void {
  setImmediate(() => {
    stream.close(http2.constants.NGHTTP2_CANCEL)
    stream.destroy()
  })
}

/** It is never reopened: replace it once it is `closed`. */
export class GrpcConnection {
  state: 'connecting' | 'ready' | 'closed' = 'connecting'
  /** Called if the server or the network ends it while it is ready. */
  onLost: (() => void) | undefined
  readonly #options: GrpcOptions
  readonly #socket: Socket
  /** The calls that wait for the server's settings. */
  readonly #waiting = new Set<() => void>()
  #session: ClientHttp2Session | undefined
  #failure: GrpcError | undefined
  #timer: NodeJS.Timeout | undefined
  #openStreams = 0

  constructor(options: GrpcOptions) {
    this.#options = options
    this.#failAfter(HANDSHAKE_TIMEOUT_MS, 'the handshake timed out')
    this.#socket = options
      .dial()
      .on('error', this.#fail)
      .once('close', () => this.#fail(new Error('the connection was lost')))
      .once(options.isSecure ? 'secureConnect' : 'connect', () => this.#startSession())
  }

  /** Rejects with a GrpcError. A call that times out while it waits for the connection is never sent. */
  unary(call: GrpcCall, timeoutMs: number): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const [untilMs, reader] = [performance.now() + timeoutMs, new MessageReader(this.#options.messageBytesMax)]
      let stream: ClientHttp2Stream | undefined
      let response: Buffer | undefined
      const stop = (error: unknown): void => {
        clearTimeout(timer)
        this.#waiting.delete(send)
        reject(asGrpcError(error as Error))
        if (stream) cancelSoon(stream)
      }
      const expire = (): void => stop(new GrpcError(GrpcCode.DEADLINE_EXCEEDED, 'Deadline exceeded'))
      const onData = (chunk: Buffer): void => {
        try {
          for (const message of reader.read(chunk)) response ??= message
        } catch (error) {
          stop(error)
        }
      }
      const onEnd = (error: GrpcError | null): void => {
        clearTimeout(timer)
        if (error === null && response) resolve(response)
        // At the deadline, the server may reset the stream before the timer fires.
        else if (error?.code === GrpcCode.UNAVAILABLE && performance.now() >= untilMs) expire()
        else stop(error ?? new GrpcError(GrpcCode.INTERNAL, 'the response has no message'))
      }
      const send = (): void => {
        const leftMs = Math.ceil(untilMs - performance.now())
        if (leftMs <= 0) return expire()
        try {
          stream = this.#open(call, leftMs, onEnd).on('data', onData).end(frame(call.message))
        } catch (error) {
          stop(error)
        }
      }
      const timer = timeoutMs <= TIMEOUT_MS_MAX ? setTimeout(expire, Math.max(0, timeoutMs)) : undefined
      this.#whenSettled(send)
    })
  }

  /** Yields the responses to one message. With a signal, the request stays open until that aborts. */
  async *stream(call: GrpcCall, signal?: AbortSignal): AsyncGenerator<Buffer> {
    await new Promise<void>((resolve) => this.#whenSettled(resolve))
    signal?.throwIfAborted()
    let status: GrpcError | null | undefined
    const stream = this.#open(call, Infinity, (ending) => (status = ending))
    const reader = new MessageReader(this.#options.messageBytesMax)
    const cancel = (): void => cancelSoon(stream)
    signal?.addEventListener('abort', cancel)
    stream.write(frame(call.message))
    if (!signal) stream.end()
    try {
      for await (const chunk of stream.iterator({ destroyOnReturn: false })) yield* reader.read(chunk as Buffer)
      if (status !== null) throw this.#failure ?? new Error('the response is incomplete')
    } catch (error) {
      throw status ?? asGrpcError(error as Error)
    } finally {
      signal?.removeEventListener('abort', cancel)
      cancel()
    }
  }

  /** Calls that were sent may still finish. */
  close(): void {
    this.state = 'closed'
    if (this.#openStreams === 0) this.#fail(new GrpcError(GrpcCode.CANCELLED, 'the connection was closed'))
  }

  #whenSettled(send: () => void): void {
    if (this.state === 'connecting') this.#waiting.add(send)
    else send()
  }

  #settle(state: 'ready' | 'closed'): void {
    const isLost = this.state === 'ready' && state === 'closed'
    this.state = state
    for (const send of this.#waiting) if (this.#waiting.delete(send)) send()
    if (isLost) this.onLost?.()
  }

  #startSession(): void {
    const origin = `${this.#options.isSecure ? 'https' : 'http'}://localhost`
    this.#session = http2
      .connect(origin, { createConnection: () => this.#socket, settings: { enablePush: false } })
      .on('error', this.#fail)
      .once('close', () => this.#fail(new Error('the connection was lost')))
      .once('goaway', () => this.#settle('closed'))
      .once('remoteSettings', () => {
        if (this.state !== 'connecting') return
        clearTimeout(this.#timer)
        this.#socket.unref()
        this.#settle('ready')
      })
  }

  /** Calls `onEnd` once, with null if the call has succeeded. */
  #open({ path, metadata }: GrpcCall, timeoutMs: number, onEnd: (error: GrpcError | null) => void): ClientHttp2Stream {
    if (this.state !== 'ready' || !this.#session) throw this.#failure ?? new Error('the server is going away')
    const stream = this.#session.request({
      ':method': 'POST',
      ':authority': this.#options.authority,
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      'grpc-timeout': timeoutMs <= TIMEOUT_MS_MAX ? `${timeoutMs}m` : undefined,
      ...metadata,
    })
    let status: GrpcError | null | undefined
    let hasEnded = false
    const end = (): void => {
      if (hasEnded) return
      hasEnded = true
      onEnd(status === undefined ? (this.#failure ?? asGrpcError(new Error('the response is incomplete'))) : status)
    }
    const onHeaders = (headers: IncomingHttpHeaders): void => {
      status ??= statusOf(headers)
      if (status) end()
    }
    if (this.#openStreams++ === 0) this.#onBusy()
    return stream
      .on('response', onHeaders)
      .on('trailers', onHeaders)
      .on('error', () => undefined)
      .on('end', () => status === null && end())
      .on('close', () => {
        end()
        if (--this.#openStreams === 0) this.#onIdle()
      })
  }

  #onBusy(): void {
    this.#socket.ref()
    if (!this.#options.sendsKeepalives) return
    const ping = (): void => {
      if (this.#session?.destroyed !== false) return
      this.#failAfter(KEEPALIVE_MS.timeout, 'a keepalive timed out')
      this.#session.ping((error) => error === null && this.#openStreams > 0 && this.#onBusy())
    }
    clearTimeout(this.#timer)
    this.#timer = setTimeout(ping, KEEPALIVE_MS.interval).unref()
  }

  #onIdle(): void {
    clearTimeout(this.#timer)
    if (this.state === 'closed') this.close()
    else this.#socket.unref()
  }

  #failAfter(timeoutMs: number, reason: string): void {
    this.#timer = setTimeout(() => this.#fail(new Error(reason)), timeoutMs).unref()
  }

  readonly #fail = (error: Error): void => {
    if (this.#failure) return
    this.#failure = asGrpcError(error)
    clearTimeout(this.#timer)
    this.#session?.destroy()
    this.#socket.destroy()
    this.#settle('closed')
  }
}
