/**
 * Inbound connections after authentication: decides whether to accept a peer or client, and dispatches its frames.
 *
 * A peer's frame begins with a type byte (`HEAD_…`). A ping with `PIGGYBACK_TIMESTAMP` carries an optional group frame,
 * which earlier versions ignore. Other pings carry a sequence number, to measure loss. An `Outbox` is a send buffer.
 */
import type { Socket } from 'node:net'
import { ByteReader } from '#core/base'
import type { Hello, Refusal } from '../../core/wire'
import type { ConnectionHandler } from '../handshake'
import type { Clients } from './clients'
import { Reassembler } from './lanes'
import { TCP_LIMITS } from './limits'
import { PIGGYBACK_TIMESTAMP, HEAD_DATA, HEAD_GROUP, HEAD_FRAGMENT, HEAD_PING, HEAD_PONG, type Link } from './link'
import { Outbox } from './outbox'
import type { ClientConnection, TcpOptions } from './types'

export interface InboundHost extends Pick<
  TcpOptions,
  'credentials' | 'protocol' | 'requiresClientProtocol' | 'onFrame' | 'onClient' | 'log'
> {
  readonly linkTo: (peerId: string) => Link | undefined
  readonly markDirty: (outbox: Outbox) => void
  readonly clients: Clients
  /** The newest connection of each peer; an older one is closed. */
  readonly peers: Map<string, Socket>
}

/** Returns what is wrong with the dialler's first message, or null to accept it. `stranger`: not a member. */
export function refusalOf(hello: Hello, host: InboundHost): Refusal | null {
  if (hello.clusterId !== host.credentials.clusterId) return 'cluster'
  if (hello.to !== host.credentials.name) return 'node'
  const isCompatible =
    hello.protocol === host.protocol ||
    (hello.kind === 'client' && hello.protocol === '' && !host.requiresClientProtocol)
  if (!isCompatible) return 'protocol'
  if (hello.kind === 'peer') return host.linkTo(hello.from) === undefined ? 'stranger' : null
  return host.clients.size >= TCP_LIMITS.clientsMax ? 'full' : null
}

export const admit = (hello: Hello, socket: Socket, host: InboundHost): ConnectionHandler =>
  hello.kind === 'peer' ? admitPeer(hello.from, socket, host) : admitClient(socket, host)

/** Null unless the frame is a ping with a sequence number. */
function sequenceOf(frame: Uint8Array): number | null {
  if (frame[0] !== HEAD_PING) return null
  const reader = new ByteReader(frame, 1)
  const [sentUs, sequence] = [reader.varint(), reader.varint()]
  return sentUs !== PIGGYBACK_TIMESTAMP && reader.finished ? sequence : null
}

function admitPeer(peerId: string, socket: Socket, host: InboundHost): ConnectionHandler {
  const outbox = new Outbox(socket, TCP_LIMITS.peerQueueBytesMax, host.markDirty)
  host.peers.get(peerId)?.destroy()
  host.peers.set(peerId, socket)
  host.linkTo(peerId)?.peerAppeared()
  const onGroupFrame = (reader: ByteReader, isOptional = false): void => {
    const group = reader.varint()
    if (reader.failed) socket.destroy()
    else host.onFrame(peerId, reader.raw(reader.left), group, isOptional)
  }
  const reassembler = new Reassembler((group, frame) => {
    host.onFrame(peerId, frame, group, false)
  })
  const countFrame = host.linkTo(peerId)?.frameCounter.connection()
  const onFrame = (frame: Uint8Array): void => {
    countFrame?.(sequenceOf(frame))
    const link = host.linkTo(peerId)
    link?.markReceived()
    if (frame[0] === HEAD_DATA) host.onFrame(peerId, frame.subarray(1), 0, false)
    else if (frame[0] === HEAD_GROUP) onGroupFrame(new ByteReader(frame, 1))
    else if (frame[0] === HEAD_PING && frame[1] === PIGGYBACK_TIMESTAMP && frame.length > 2)
      onGroupFrame(new ByteReader(frame, 2), true)
    else if (frame[0] === HEAD_PING) link?.sendOver(outbox, HEAD_PONG, frame.subarray(1))
    else if (frame[0] !== HEAD_FRAGMENT || !reassembler.add(new ByteReader(frame, 1))) socket.destroy()
  }
  return {
    frameBytesMax: TCP_LIMITS.frameBytesMax,
    onFrame,
    onClose: () => {
      if (host.peers.get(peerId) === socket) host.peers.delete(peerId)
    },
  }
}

function admitClient(socket: Socket, host: InboundHost): ConnectionHandler {
  const outbox = new Outbox(socket, TCP_LIMITS.clientQueueBytesMax, host.markDirty)
  host.clients.add(socket, outbox)
  const connection: ClientConnection = {
    room: () => (socket.destroyed ? 'gone' : outbox.unread < TCP_LIMITS.clientReadsBytesMax ? 'free' : 'full'),
    send: (frame) => {
      // -1: frames to clients have no type byte.
      if (!socket.destroyed && !outbox.add(-1, frame)) host.clients.disconnect(socket, 'it has too many unread answers')
    },
    close: () => {
      socket.end()
    },
  }
  const handlers = host.onClient(connection)
  return {
    frameBytesMax: TCP_LIMITS.clientFrameBytesMax,
    onFrame: (frame) => {
      handlers.onFrame(frame)
    },
    onClose: () => {
      host.clients.delete(socket)
      handlers.onClose()
    },
  }
}
