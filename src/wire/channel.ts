/** Connections to a console, one kind for each transport. They import no transport: each names what it uses of one. */
import { fromJson, lineReader, toJson } from '#core/base'
import { WIRE_LIMITS } from './messages'

/** One end of a connection. `post` never throws; after `close` it does nothing. */
export interface Channel {
  post(message: unknown): void
  /** Takes the one listener. Messages that came before it wait for it. */
  onMessage(listener: (message: unknown) => void): void
  onClose(listener: () => void): void
  close(): void
}

/** A channel with the two events that its transport reports. */
interface End extends Channel {
  readonly receive: (message: unknown) => void
  readonly ended: () => void
}

/**
 * Unsent characters at which a receiver counts as gone: streams are paced, so only a dead connection falls this far
 * behind.
 */
const UNSENT_MAX = 32 * 1024 * 1024
/** Characters of one message of text from a console, whose answers may be larger than its input. */
const TEXT_MAX = 4 * WIRE_LIMITS.messageBytesMax

/** @param send may throw, which closes the channel: the other end has gone, or the value cannot be sent */
function createEnd(send: (message: unknown) => void, hangUp: () => void): End {
  const closeListeners: (() => void)[] = []
  const early: unknown[] = []
  let listener: ((message: unknown) => void) | null = null
  let isClosed = false
  const ended = (): void => {
    if (isClosed) return
    isClosed = true
    for (const each of closeListeners) each()
  }
  const close = (): void => {
    if (isClosed) return
    hangUp()
    ended()
  }
  return {
    close,
    ended,
    post: (message) => {
      if (isClosed) return
      try {
        send(message)
      } catch {
        close()
      }
    },
    receive: (message) => {
      if (isClosed) return
      if (listener) listener(message)
      else early.push(message)
    },
    onMessage: (given) => {
      listener = given
      for (const message of early.splice(0)) given(message)
    },
    onClose: (given) => void closeListeners.push(given),
  }
}

/** Two channels joined in memory, which behave like a MessagePort: structured clones arrive later, in order. */
export function channelPair(): readonly [Channel, Channel] {
  const joinedTo = (peer: () => End): End =>
    createEnd(
      (message) => {
        const copy: unknown = structuredClone(message)
        queueMicrotask(() => peer().receive(copy))
      },
      () => queueMicrotask(() => peer().ended()),
    )
  const left: End = joinedTo(() => right)
  const right: End = joinedTo(() => left)
  return [left, right]
}

interface MessageEventLike {
  readonly data: unknown
}

/**
 * What a page's MessagePort, a worker's and Electron's MessagePortMain have in common, and one of two ways to listen.
 */
export interface PortLike {
  postMessage(message: unknown): void
  start?(): void
  close(): void
  addEventListener?(type: string, listener: (event: MessageEventLike) => void): void
  on?(type: string, listener: (event: MessageEventLike) => void): unknown
}

export function portChannel(port: PortLike): Channel {
  const end = createEnd(
    (message) => port.postMessage(message),
    () => port.close(),
  )
  const listen = (type: string, listener: (event: MessageEventLike) => void): void => {
    if (port.addEventListener) port.addEventListener(type, listener)
    else port.on?.(type, listener)
  }
  listen('close', end.ended)
  listen('message', ({ data }) => end.receive(data))
  port.start?.()
  return end
}

/** A stream freezes a payload that it sends to many subscribers, and changes no part of it. It is encoded once. */
const encodedPayloads = new WeakMap<object, { readonly json: string; id?: unknown; text?: string }>()

function encode(message: unknown): string {
  const { t, id, payload, dropped } = Object(message) as Readonly<Record<string, unknown>>
  if (t !== 'item' || dropped || typeof payload !== 'object' || !payload || !Object.isFrozen(payload))
    return toJson(message)
  let encoded = encodedPayloads.get(payload)
  if (encoded === undefined) encodedPayloads.set(payload, (encoded = { json: toJson(payload) }))
  // Pages open their streams in the same order, so most share the envelope too.
  if (encoded.text === undefined || encoded.id !== id)
    encoded.text = `{"t":"item","id":${Number(id)},"payload":${encoded.json}}`
  encoded.id = id
  return encoded.text
}

/** Throws where the message is larger than any receiver accepts. */
function textOf(message: unknown): string {
  const text = encode(message)
  if (text.length > TEXT_MAX) throw new RangeError('The message is too large.')
  return text
}

function receiveText(end: End, text: string): void {
  let message: unknown
  try {
    message = fromJson(text)
  } catch {
    return end.close()
  }
  end.receive(message)
}

/** What a browser's WebSocket and one of the package `ws` have in common. */
export interface WebSocketLike {
  readonly bufferedAmount: number
  send(text: string): void
  close(): void
  /** Closes without waiting for the other end. Browsers have no such function. */
  terminate?(): void
  addEventListener(type: 'message', listener: (event: MessageEventLike) => void): void
  addEventListener(type: 'close', listener: () => void): void
}

/** The socket must be open. */
export function webSocketChannel(socket: WebSocketLike, send = (text: string): void => socket.send(text)): Channel {
  const end = createEnd(
    (message) => {
      if (socket.bufferedAmount <= UNSENT_MAX) send(textOf(message))
      else if (socket.terminate) socket.terminate()
      else socket.close()
    },
    () => socket.close(),
  )
  socket.addEventListener('close', end.ended)
  socket.addEventListener('message', ({ data }) => (typeof data === 'string' ? receiveText(end, data) : end.close()))
  return end
}

/** What is used of a local socket of Node. */
export interface SocketLike {
  readonly writableLength: number
  write(text: string): unknown
  end(written: () => void): unknown
  destroy(): unknown
  setEncoding(encoding: 'utf8'): unknown
  on(type: 'data', listener: (text: string) => void): unknown
  on(type: 'close', listener: () => void): unknown
}

/** One line for each message. @param greeted takes the first line that arrives, which is no message */
export function socketChannel(socket: SocketLike, greeted?: (line: string) => void, unsentMax = UNSENT_MAX): Channel {
  let greet = greeted
  const end = createEnd(
    (message) => {
      if (socket.writableLength <= unsentMax) socket.write(`${textOf(message)}\n`)
      else socket.destroy()
    },
    () => socket.end(() => socket.destroy()),
  )
  const read = lineReader(WIRE_LIMITS.messageBytesMax, (line) => {
    const first = greet
    greet = undefined
    if (first) first(line)
    else receiveText(end, line)
  })
  socket.setEncoding('utf8')
  socket.on('close', end.ended)
  socket.on('data', (text) => {
    if (!read(text)) socket.destroy()
  })
  return end
}
