/** One plain connection by ioredis, which neither dials, reconnects nor logs in by itself here. */
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { AbstractConnector, Redis } from 'ioredis'
import type { Line } from '../line'

/** Items of arrays that a member may announce before it sends them. ioredis sets memory aside for each at once. */
const OWED_ITEMS_MAX = 20_000
const LINE_BYTES_MAX = 4_096
/** The first line of a value in RESP2, or its beginning. */
const HEAD = /^([+\-:][^\r]*|[$*](-1|\d{1,9})|[$*]-?$)(\r\n?)?$/

/**
 * Returns a check for the bytes of one connection, in their order. It throws at what is not RESP2, or announces too
 * much.
 */
function framing(): (part: Buffer) => void {
  let [head, bodyBytes, owedItems] = ['', 0, 0]
  return (part) => {
    let at = bodyBytes
    while (at < part.length) {
      const end = part.indexOf('\n', at) + 1 || part.length
      head += part.toString('latin1', at, end)
      const size = Number.parseInt(head.slice(1))
      const owed = Math.max(0, owedItems - 1) + (head.startsWith('*') && size > 0 ? size : 0)
      if (head.length > LINE_BYTES_MAX || !HEAD.test(head)) throw new Error('it does not follow the protocol of Redis')
      if (owed > OWED_ITEMS_MAX) throw new Error('it announces too long a list')
      at = end
      if (!head.endsWith('\r\n')) continue
      if (head.startsWith('$') && size >= 0) at += size + '\r\n'.length
      head = ''
      owedItems = owed
    }
    bodyBytes = at - part.length
  }
}

/** The error reply to a command. */
export class Refusal extends Error {
  readonly command: readonly string[]
  /** Its first word, such as NOPERM. */
  readonly code: string

  constructor(command: readonly string[], message: string) {
    super(message)
    this.command = command
    this.code = message.split(' ', 1)[0] ?? ''
  }
}

/** Null if the command succeeds. */
export const refusalOf = (reply: Promise<unknown>): Promise<Refusal | null> =>
  reply.then(
    () => null,
    (error: unknown) => {
      if (error instanceof Refusal) return error
      throw error
    },
  )

export interface Connection {
  /** Rejects with a `Refusal` for an error reply. */
  call(...command: readonly [string, ...string[]]): Promise<unknown>
}

function clientOver(socket: Socket, fail: (error: unknown) => void): Redis {
  const stream = new Duplex({
    read: () => undefined,
    write: (part: Buffer, _encoding, done) => {
      socket.write(part, () => {
        done()
      })
    },
  })
  const check = framing()
  socket
    .on('data', (part: Buffer) => {
      try {
        check(part)
        stream.push(part)
      } catch (error) {
        fail(error)
      }
    })
    .once('close', () => stream.destroy())
  class Connector extends AbstractConnector {
    constructor() {
      super(0)
    }

    override connect = async () => Object.assign(stream, { setKeepAlive: () => stream }) as unknown as Socket
  }
  const client = new Redis({
    Connector,
    protocol: 2,
    noDelay: false,
    retryStrategy: null,
    enableReadyCheck: false,
    disableClientInfo: true,
    maintNotifications: 'disabled',
  })
  // A reply that nobody asked for can make ioredis throw, and its own `dispatch` turns that into an uncaught exception.
  const dispatch = (handle: () => void): void => {
    try {
      handle()
    } catch {
      fail(new Error('it sends what nobody asked for'))
    }
  }
  return client
    .on('error', () => {
      fail(new Error('it sends what nobody asked for'))
    })
    .once('connect', () => Object.assign(Reflect.get(client, 'dataHandler') as object, { dispatch }))
}

/** The connection ends with the line. `onMessage` gets what is published to a pattern that it has subscribed to. */
export async function open(line: Line, onMessage: (message: string) => void): Promise<Connection> {
  const socket = line.socket()
  let failure: unknown = null
  const fail = (error: unknown): void => {
    failure ??= error
    socket.destroy()
  }
  await once(socket.on('error', fail), line.tlsOptions === null ? 'connect' : 'secureConnect')
  const client = clientOver(socket, fail).on('pmessage', (_pattern: string, _channel: string, message: string) => {
    onMessage(message)
  })
  return {
    call: (...command) =>
      client.call(command[0], command.slice(1)).catch((error: unknown) => {
        if (error instanceof Error && error.name === 'ReplyError') throw new Refusal(command, error.message)
        throw failure instanceof Error ? failure : new Error('the connection ended before the answer did')
      }),
  }
}
