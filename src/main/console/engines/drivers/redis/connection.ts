/** One connection, which pairs commands with their replies. It neither reconnects nor sends anything by itself. */
import { once } from 'node:events'
import { t, TextError } from '#core/base'
import { intercept } from '#console/platform/seam'
import type { MemberConnection } from '../../connection/member-connection'
import { assertMaySend } from '../../connection/read-only'
import { encodeCommand, ReplyParser, type Reply } from './resp'

/** The commands that change nothing beyond their own connection; with their subcommands, if only some are reads. */
const READS = new Map<string, readonly string[] | null>([
  ...['auth', 'hello', 'ping', 'info', 'role', 'time', 'psubscribe', 'punsubscribe'].map(
    (name) => [name, null] as const,
  ),
  ['acl', ['dryrun', 'list']],
  ['client', ['id', 'info', 'list']],
  ['cluster', ['info', 'nodes']],
  ['command', ['info']],
  ['config', ['get']],
  ['pubsub', ['numsub']],
  ['slowlog', ['get']],
  ['sentinel', ['masters', 'master', 'replicas', 'sentinels', 'ckquorum', 'myid', 'get-master-addr-by-name']],
])

const isRead = ([name = '', subcommand = '']: readonly string[]): boolean =>
  READS.has(name) && (READS.get(name)?.includes(subcommand) ?? true)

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

/** Any other error has broken the connection, or concerns all commands. */
export const isFatal = (error: unknown): boolean => !(error instanceof ErrorReply) || error.code === 'BUSY'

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

interface Pending {
  readonly command: readonly string[]
  readonly resolve: (reply: Reply) => void
  readonly reject: (error: Error) => void
}

/** The connection closes with the member connection. `onMessage` receives the messages of subscribed patterns. */
export async function openRedisConnection(
  transport: MemberConnection,
  onMessage: (message: string) => void,
): Promise<RedisConnection> {
  const subscriber = { transport, onMessage }
  const wire = await intercept('redis', subscriber, () => openWire(transport, subscriber.onMessage))
  return {
    isOpen: () => wire.isOpen(),
    call: async (...command) => {
      assertMaySend(transport.access, isRead(command), command[0].toUpperCase())
      return wire.call(...command)
    },
  }
}

async function openWire(transport: MemberConnection, onMessage: (message: string) => void): Promise<RedisConnection> {
  const socket = transport.openSocket()
  const pending: Pending[] = []
  const parser = new ReplyParser((reply) => {
    if (Array.isArray(reply) && reply[0] === 'pmessage') return onMessage(String(reply[3]))
    const next = pending.shift()
    if (next === undefined) throw new TextError(t`it sends an unsolicited reply`)
    if (reply instanceof Error) next.reject(new ErrorReply(next.command, reply.message))
    else next.resolve(reply)
  })
  let failure: Error | undefined
  const whyClosed = (): Error => failure ?? new TextError(t`the connection closed before the response was complete`)
  const fail = (error: Error): void => {
    failure ??= error
    socket.destroy()
  }
  await once(socket.on('error', fail), transport.tlsOptions === null ? 'connect' : 'secureConnect')
  socket
    .on('data', (chunk: Buffer) => {
      try {
        parser.push(chunk)
      } catch (error) {
        fail(error as Error)
      }
    })
    .once('close', () => pending.splice(0).forEach(({ reject }) => reject(whyClosed())))
  return {
    isOpen: () => socket.readyState === 'open',
    call: (...command) =>
      new Promise((resolve, reject) => {
        if (!socket.writable) throw whyClosed()
        pending.push({ command, resolve, reject })
        socket.write(encodeCommand(command))
      }),
  }
}
