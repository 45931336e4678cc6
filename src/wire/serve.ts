/** The console's end: serves a contract on one channel until it closes. */
import * as v from 'valibot'
import { fail, t, type Failure, type Result, type Text } from '#core/base'
import type { CallDefinition, CommonErrorCode, Contract, StreamDefinition } from '#contract/define'
import type { Channel } from './channel'
import type { CallContext, Caller, Guard, Handlers, Narrowing, Request, StreamSink } from './handlers'
import { fitsWithin } from './measure'
import { clientMessageSchema, WIRE_LIMITS, type ServerMessage } from './messages'

export interface ServeLimits {
  readonly messageBytesMax: number
  readonly messageItemsMax: number
  readonly callsInFlightMax: number
  readonly streamsOpenMax: number
  readonly callTimeoutMs: number
  readonly streamItemsInFlightMax: number
  /** How many messages that are not of the protocol a client may send before its connection is closed. */
  readonly malformedMax: number
}

export const SERVE_LIMITS: ServeLimits = { ...WIRE_LIMITS, messageItemsMax: 100_000, malformedMax: 64 }

interface ServeOptions {
  readonly log: { error(text: string): void; warn(text: string): void }
  readonly limits?: Partial<ServeLimits>
  readonly caller?: Caller
  /** Without one, every request is allowed. */
  readonly guard?: Guard
}

const ANONYMOUS: Caller = { name: 'anonymous', access: 'read', channel: 'browser' }

type LooseCall = (input: unknown, context: CallContext) => Result<unknown> | Promise<Result<unknown>>
type LooseStream = (input: unknown, sink: StreamSink<unknown>) => Result<() => void> | Promise<Result<() => void>>
interface OpenStream {
  readonly queue: StreamQueue
  ended: boolean
  release: (() => void) | null
}

let logSequence = 0

/** Answers every call and stream of `contract` on `channel`. Returns at once; ends with the channel. */
export function serveChannel<C extends Contract>(
  channel: Channel,
  contract: C,
  handlers: Handlers<C>,
  options: ServeOptions,
): void {
  const connection = new Connection(
    channel,
    new Map(Object.entries(contract)),
    new Map(Object.entries(handlers)),
    options,
  )
  channel.onClose(() => connection.end())
  channel.onMessage((message) => connection.receive(message))
}

class Connection {
  private readonly calls = new Map<number, AbortController>()
  private readonly streams = new Map<number, OpenStream>()
  private readonly limits: ServeLimits
  private malformed = 0
  private readonly channel: Channel
  private readonly definitions: ReadonlyMap<string, CallDefinition | StreamDefinition>
  private readonly handlers: ReadonlyMap<string, unknown>
  private readonly log: ServeOptions['log']
  private readonly caller: Caller
  private readonly guard: Guard

  constructor(
    channel: Channel,
    definitions: ReadonlyMap<string, CallDefinition | StreamDefinition>,
    handlers: ReadonlyMap<string, unknown>,
    options: ServeOptions,
  ) {
    this.channel = channel
    this.definitions = definitions
    this.handlers = handlers
    this.log = options.log
    this.caller = options.caller ?? ANONYMOUS
    this.guard = options.guard ?? ((_request, run) => run())
    this.limits = { ...SERVE_LIMITS, ...options.limits }
  }

  receive(message: unknown): void {
    const fits = fitsWithin(message, { bytesMax: this.limits.messageBytesMax, itemsMax: this.limits.messageItemsMax })
    const envelope = v.safeParse(clientMessageSchema, message, { abortEarly: true })
    if (!envelope.success) return this.countMalformed()
    const parsed = envelope.output
    if (parsed.t === 'call') {
      if (this.calls.has(parsed.id)) return this.countMalformed()
      void this.call(parsed.id, parsed.name, parsed.input, fits)
    } else if (parsed.t === 'open') {
      if (this.streams.has(parsed.id)) return this.countMalformed()
      void this.open(parsed.id, parsed.name, parsed.input, fits)
    } else if (parsed.t === 'cancel') this.calls.get(parsed.id)?.abort()
    else if (parsed.t === 'close') this.closeStream(parsed.id)
    else this.streams.get(parsed.id)?.queue.took(parsed.items)
  }

  end(): void {
    for (const controller of this.calls.values()) controller.abort()
    this.calls.clear()
    for (const each of [...this.streams.keys()]) this.closeStream(each)
  }

  private countMalformed(): void {
    this.malformed += 1
    if (this.malformed <= this.limits.malformedMax) return
    this.log.warn('A connection was closed: it kept sending messages that are not part of the protocol.')
    this.end()
    this.channel.close()
  }

  private send(message: ServerMessage): void {
    this.channel.post(message)
  }

  private parse(kind: 'call' | 'stream', called: string, input: unknown, fits: boolean): Result<Request> {
    const definition = this.definitions.get(called)
    if (definition?.kind !== kind)
      return failure(
        'not-found',
        kind === 'call' ? t`There is no call of this name.` : t`There is no stream with this name.`,
      )
    if (!fits) return failure('too-large', t`The input to ${called} is too large.`)
    const parsed = v.safeParse(definition.input, input, { abortEarly: true })
    if (parsed.success)
      return { ok: true, value: { name: called, definition, input: parsed.output, caller: this.caller } }
    // Only the place is told: what stood there may be a secret.
    const place = v.getDotPath(parsed.issues[0])
    return failure(
      'invalid-input',
      place
        ? t`The input to ${called} is not valid at "${place.slice(0, 80)}".`
        : t`The input to ${called} is not valid.`,
    )
  }

  private async call(callId: number, called: string, input: unknown, fits: boolean): Promise<void> {
    const parsed = this.parse('call', called, input, fits)
    if (!parsed.ok) return this.send({ t: 'error', id: callId, error: parsed.error })
    if (this.calls.size >= this.limits.callsInFlightMax) {
      return this.send({
        t: 'error',
        id: callId,
        error: failure('too-large', t`Too many calls are in progress on this connection.`).error,
      })
    }
    const controller = new AbortController()
    this.calls.set(callId, controller)
    const timeoutMs = (parsed.value.definition as CallDefinition).timeoutMs ?? this.limits.callTimeoutMs
    const answer = await this.settle(called, { controller, timeoutMs }, () =>
      this.dispatch(parsed.value, input, (narrowing) =>
        (this.handlers.get(called) as LooseCall)(narrowing.input ?? parsed.value.input, {
          signal: controller.signal,
          caller: this.caller,
        }),
      ),
    )
    if (this.calls.get(callId) !== controller) return // the connection ended
    this.calls.delete(callId)
    if (answer.ok) this.send({ t: 'ok', id: callId, value: answer.value ?? null })
    else this.send({ t: 'error', id: callId, error: answer.error })
  }

  /** The only way to a handler. The guard sees its real result, even if the caller no longer waits for it. */
  private dispatch<Value>(
    request: Request,
    sent: unknown,
    handler: (narrowing: Narrowing) => Result<Value> | Promise<Result<Value>>,
  ): Promise<Result<Value>> {
    const caught = async (run: () => ReturnType<typeof handler>): Promise<Result<Value>> => {
      try {
        return await run()
      } catch (error) {
        return this.internal(request.name, error, sent)
      }
    }
    return caught(() => this.guard(request, (narrowing = {}) => caught(() => handler(narrowing))))
  }

  /** The handler's Result; or `cancelled` as soon as the call is aborted, whether the handler notices or not. */
  private async settle(
    called: string,
    { controller, timeoutMs }: { readonly controller: AbortController; readonly timeoutMs: number },
    run: () => Promise<Result<unknown>>,
  ): Promise<Result<unknown>> {
    let tooLong = false
    const timer = setTimeout(() => {
      tooLong = true
      controller.abort()
    }, timeoutMs)
    const aborted = new Promise<Result<unknown>>((resolve) => {
      controller.signal.addEventListener(
        'abort',
        () => {
          const seconds = Math.round(timeoutMs / 1000)
          resolve(
            failure(
              'cancelled',
              tooLong ? t`${called} did not finish within ${seconds} s.` : t`${called} was cancelled.`,
            ),
          )
        },
        { once: true },
      )
    })
    try {
      return await Promise.race([aborted, run()])
    } finally {
      clearTimeout(timer)
    }
  }

  private internal(called: string, error: unknown, input: unknown): Result<never> {
    logSequence += 1
    const logId = `E${Date.now().toString(36)}-${logSequence}`
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
    this.log.error(`${logId} ${called}: ${redact(text, input)}`)
    return failure(
      'internal',
      t`${called} failed unexpectedly.`,
      t`For details, search the console's log for ${logId}.`,
    )
  }

  private async open(streamId: number, called: string, input: unknown, fits: boolean): Promise<void> {
    const parsed = this.parse('stream', called, input, fits)
    if (!parsed.ok) return this.send({ t: 'end', id: streamId, error: parsed.error })
    if (this.streams.size >= this.limits.streamsOpenMax) {
      return this.send({
        t: 'end',
        id: streamId,
        error: failure('too-large', t`Too many streams are open on this connection.`).error,
      })
    }
    const definition = parsed.value.definition as StreamDefinition
    const queue = createStreamQueue({
      inFlightMax: this.limits.streamItemsInFlightMax,
      ...definition.queue,
      send: (payload, dropped) =>
        this.send(dropped > 0 ? { t: 'item', id: streamId, payload, dropped } : { t: 'item', id: streamId, payload }),
    })
    const stream: OpenStream = { queue, ended: false, release: null }
    this.streams.set(streamId, stream)
    const opened = await this.dispatch(parsed.value, input, ({ input: narrowed = parsed.value.input, item, end }) =>
      (this.handlers.get(called) as LooseStream)(narrowed, {
        push: (payload, key = '') => {
          const shown = item ? item(payload) : payload
          if (!item || shown !== undefined) queue.push(shown, key)
        },
        end: (error) => this.endStream(streamId, stream, error && end ? end(error) : error),
      }),
    )
    if (!opened.ok) return this.endStream(streamId, stream, opened.error)
    if (stream.ended) this.release(called, opened.value)
    else stream.release = () => this.release(called, opened.value)
  }

  private release(called: string, release: () => void): void {
    try {
      release()
    } catch (error) {
      this.internal(called, error, null)
    }
  }

  private endStream(streamId: number, stream: OpenStream, error?: Failure): void {
    if (stream.ended) return
    this.send(error ? { t: 'end', id: streamId, error } : { t: 'end', id: streamId })
    this.closeStream(streamId)
  }

  private closeStream(streamId: number): void {
    const stream = this.streams.get(streamId)
    if (!stream) return
    this.streams.delete(streamId)
    stream.ended = true
    stream.queue.close()
    stream.release?.()
  }
}

interface StreamQueueOptions {
  readonly policy: 'coalesce' | 'drop-oldest'
  readonly itemsMax: number
  readonly inFlightMax: number
  /** `dropped`: payloads discarded since the last one that was sent. */
  send(payload: unknown, dropped: number): void
}

interface StreamQueue {
  push(payload: unknown, key: string): void
  /** The receiver has taken that many. */
  took(items: number): void
  close(): void
}

/** The bounded queue between whoever produces a stream and a receiver that may be slow. */
function createStreamQueue(options: StreamQueueOptions): StreamQueue {
  // A Map keeps insertion order, and replacing a value keeps its place: a busy key does not starve the others.
  const waiting = new Map<string | number, unknown>()
  let inFlight = 0
  let dropped = 0
  let sequence = 0
  let closed = false

  const drain = (): void => {
    for (const [key, payload] of waiting) {
      if (inFlight >= options.inFlightMax) return
      waiting.delete(key)
      inFlight += 1
      const lost = dropped
      dropped = 0
      options.send(payload, lost)
      if (closed) return
    }
  }

  return {
    push: (payload, key) => {
      if (closed) return
      if (waiting.size === 0 && dropped === 0 && inFlight < options.inFlightMax) {
        inFlight += 1
        return options.send(payload, 0)
      }
      waiting.set(options.policy === 'coalesce' ? key : sequence++, payload)
      drain()
      while (waiting.size > options.itemsMax) {
        const oldest = waiting.keys().next()
        if (oldest.done) break
        waiting.delete(oldest.value)
        dropped += 1
      }
    },
    took: (items) => {
      inFlight = Math.max(0, inFlight - items)
      if (!closed) drain()
    },
    close: () => {
      closed = true
      waiting.clear()
    },
  }
}

function failure(
  code: CommonErrorCode,
  message: Text,
  hint?: Text,
): { readonly ok: false; readonly error: Failure<CommonErrorCode> } {
  return fail(code, message, hint)
}

const SECRETS_MAX = 1_000
const SECRET_CHARACTERS_MIN = 4

/** Removes what a caller sent from a text that goes to the log: an error's message may quote a password. */
function redact(text: string, sent: unknown): string {
  const found = new Set<string>()
  const seen = new Set<object>()
  const open: unknown[] = [sent]
  while (open.length > 0 && found.size < SECRETS_MAX) {
    const each = open.pop()
    if (typeof each === 'string' && each.length >= SECRET_CHARACTERS_MIN) found.add(each)
    else if (typeof each === 'object' && each !== null && !seen.has(each)) {
      seen.add(each)
      open.push(...(Object.values(each) as unknown[]).slice(0, SECRETS_MAX))
    }
  }
  // The longest first: a short one may be a part of it, and the rest would stay.
  return [...found]
    .sort((a, b) => b.length - a.length)
    .reduce((clean, each) => clean.replaceAll(each, '[redacted]'), text)
}
