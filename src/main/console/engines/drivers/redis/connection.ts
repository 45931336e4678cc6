/** One bare ioredis connection, with the library's own connecting, reconnecting and authentication disabled. */
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { AbstractConnector, Redis } from 'ioredis'
import type { MemberConnection } from '../../connection/member-connection'
import { assertMaySend } from '../../connection/read-only'

/**
 * Limit on array items that a member has announced but not yet sent. ioredis allocates memory for all of them
 * immediately.
 */
const PENDING_ITEMS_MAX = 20_000
const LINE_BYTES_MAX = 4_096
/** The first line of a RESP2 value, or a prefix of it. */
const RESP_HEADER = /^([+\-:][^\r]*|[$*](-1|\d{1,9})|[$*]-?$)(\r\n?)?$/

/** The commands that change nothing beyond their own connection; with their subcommands, if only some are reads. */
const READS = new Map<string, readonly string[] | null>([
  ...['auth', 'hello', 'ping', 'info', 'role', 'time', 'psubscribe', 'punsubscribe'].map(
    (name) => [name, null] as const,
  ),
  ['acl', ['dryrun']],
  ['client', ['id', 'info', 'list']],
  ['cluster', ['info', 'nodes']],
  ['config', ['get']],
  ['pubsub', ['numsub']],
  ['sentinel', ['masters', 'master', 'replicas', 'sentinels', 'ckquorum', 'myid', 'get-master-addr-by-name']],
])

const isRead = ([name = '', subcommand = '']: readonly string[]): boolean =>
  READS.has(name) && (READS.get(name)?.includes(subcommand) ?? true)

/** Returns a validator for the byte stream of one connection. It throws on invalid RESP2 or an oversized array. */
function createRespValidator(): (chunk: Buffer) => void {
  let [head, bodyBytes, pendingItems] = ['', 0, 0]
  return (chunk) => {
    let at = bodyBytes
    while (at < chunk.length) {
      const end = chunk.indexOf('\n', at) + 1 || chunk.length
      head += chunk.toString('latin1', at, end)
      const size = Number.parseInt(head.slice(1))
      const pending = Math.max(0, pendingItems - 1) + (head.startsWith('*') && size > 0 ? size : 0)
      if (head.length > LINE_BYTES_MAX || !RESP_HEADER.test(head))
        throw new Error('it does not follow the protocol of Redis')
      if (pending > PENDING_ITEMS_MAX) throw new Error('it announces too long a list')
      at = end
      if (!head.endsWith('\r\n')) continue
      if (head.startsWith('$') && size >= 0) at += size + '\r\n'.length
      head = ''
      pendingItems = pending
    }
    bodyBytes = at - chunk.length
  }
}

/** The error reply to a command. */
export class ErrorReply extends Error {
  readonly command: readonly string[]
  /** The error prefix, such as NOPERM. */
  readonly code: string

  constructor(command: readonly string[], message: string) {
    super(message)
    this.command = command
    this.code = message.split(' ', 1)[0] ?? ''
  }
}

/** Resolves to the error reply, or to null if the command succeeds. */
export const errorReplyOf = (reply: Promise<unknown>): Promise<ErrorReply | null> =>
  reply.then(
    () => null,
    (error: unknown) => {
      if (error instanceof ErrorReply) return error
      throw error
    },
  )

export interface RedisConnection {
  /** Rejects with an `ErrorReply` if the server returns an error. */
  call(...command: readonly [string, ...string[]]): Promise<unknown>
  isOpen(): boolean
}

function createClient(socket: Socket, fail: (error: unknown) => void): Redis {
  const stream = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      socket.write(chunk, () => {
        done()
      })
    },
  })
  const check = createRespValidator()
  socket
    .on('data', (chunk: Buffer) => {
      try {
        check(chunk)
        stream.push(chunk)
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
  // An unsolicited reply can make ioredis throw, and its own `dispatch` turns that into an uncaught exception.
  const dispatch = (handle: () => void): void => {
    try {
      handle()
    } catch {
      fail(new Error('it sends an unsolicited reply'))
    }
  }
  return client
    .on('error', () => {
      fail(new Error('it sends an unsolicited reply'))
    })
    .once('connect', () => Object.assign(Reflect.get(client, 'dataHandler') as object, { dispatch }))
}

/** The connection closes with the member connection. `onMessage` receives the messages of subscribed patterns. */
export async function openRedisConnection(
  transport: MemberConnection,
  onMessage: (message: string) => void,
): Promise<RedisConnection> {
  const socket = transport.openSocket()
  let failure: unknown = null
  const fail = (error: unknown): void => {
    failure ??= error
    socket.destroy()
  }
  await once(socket.on('error', fail), transport.tlsOptions === null ? 'connect' : 'secureConnect')
  const client = createClient(socket, fail).on('pmessage', (_pattern: string, _channel: string, message: string) => {
    onMessage(message)
  })
  return {
    isOpen: () => socket.readyState === 'open',
    call: async (...command) => {
      assertMaySend(transport.access, isRead(command), command[0].toUpperCase())
      return client.call(command[0], command.slice(1)).catch((error: unknown) => {
        if (error instanceof Error && error.name === 'ReplyError') throw new ErrorReply(command, error.message)
        throw failure instanceof Error ? failure : new Error('the connection closed before the response was complete')
      })
    },
  }
}
