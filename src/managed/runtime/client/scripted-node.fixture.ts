/** Fake nodes for client tests: real sockets, scripted replies. */
import type { Socket } from 'node:net'
import { decodeRequest, encodeReply, framed, type ClientReply, type ClientRequest } from '../../core/wire'
import { Listener } from '../handshake'
import { credentialsOf } from '#trust/credentials.fixture'
import type { MemberAddress } from './types'

export type Behaviour = (request: ClientRequest, reply: (reply: ClientReply) => void, socket: Socket) => void

export const CLIENT = credentialsOf('client', 'clients')

/** Starts a node that handles every request with `behaviour`. */
export async function scripted(
  nodeId: string,
  behaviour: Behaviour,
  onEnd: (end: () => void) => void,
): Promise<MemberAddress & { readonly proposals: string[]; behave(next: Behaviour): void }> {
  let current = behaviour
  const proposals: string[] = []
  const quiet = (): void => {
    /* ignored */
  }
  const listener = new Listener({
    credentials: credentialsOf('peer', nodeId),
    protocol: 'raft',
    log: { info: quiet, warn: quiet, error: quiet },
    refusalOf: () => null,
    admit: (_hello, socket) => ({
      frameBytesMax: 1024 * 1024,
      onClose: quiet,
      onFrame: (frame) => {
        const request = decodeRequest(frame)
        if (request === undefined) throw new Error('a client sends requests')
        if (request.kind === 'propose') proposals.push(Buffer.from(request.payload).toString())
        current(
          request,
          (reply) => {
            socket.write(framed([encodeReply(reply)]))
          },
          socket,
        )
      },
    }),
  })
  const port = await listener.listen('127.0.0.1', 0)
  if (!port.ok) throw new Error(port.error.message)
  onEnd(() => {
    listener.close(() => false, quiet)
  })
  return {
    nodeId,
    host: '127.0.0.1',
    port: port.value,
    proposals,
    behave: (next) => {
      current = next
    },
  }
}
