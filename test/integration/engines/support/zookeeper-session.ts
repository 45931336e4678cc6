/** A client's session with ZooKeeper, which is far cheaper than a zkCli. One request at a time. */
import { on } from 'node:events'
import type { Socket } from 'node:net'

/** It sends no pings. A server shortens this to its maxSessionTimeout. */
export const SESSION_TIMEOUT_MS = 600_000
const OPCODES = { create: 1, getChildren: 8 } as const
const ALL_PERMISSIONS = 31

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

function sized(...parts: readonly (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
  return Buffer.concat([int(body.length), body])
}

const OPEN_ACL = [int(1), int(ALL_PERMISSIONS), sized('world'), sized('anyone')]

export async function openSession(socket: Socket) {
  const chunks = on(socket, 'data', { close: ['close'] })
  let xid = 0
  async function exchange(...parts: readonly Buffer[]): Promise<Buffer> {
    socket.write(sized(...parts))
    let bytes = Buffer.alloc(0)
    while (bytes.length < 4 || bytes.length < 4 + bytes.readInt32BE()) {
      const { done, value } = await chunks.next()
      if (done) throw new Error('ZooKeeper closed the connection.')
      bytes = Buffer.concat([bytes, value[0]])
    }
    return bytes.subarray(4)
  }
  /** A reply starts with the xid, the zxid and an error code. */
  async function request(opcode: number, path: string, ...parts: readonly Buffer[]): Promise<Buffer> {
    const reply = await exchange(int((xid += 1)), int(opcode), sized(path), ...parts)
    if (reply.readInt32BE(12) !== 0) throw new Error(`Error ${reply.readInt32BE(12)} for ${path}.`)
    return reply.subarray(16)
  }
  const none = Buffer.alloc(8)
  const connected = await exchange(int(0), none, int(SESSION_TIMEOUT_MS), none, sized(none, none), Buffer.of(0))
  return {
    /** The first byte of the session's id. */
    serverId: connected.readUInt8(8),
    create: (path: string, data = '') => request(OPCODES.create, path, sized(data), ...OPEN_ACL, int(0)),
    async children(path: string): Promise<string[]> {
      const [reply, names] = [await request(OPCODES.getChildren, path, Buffer.of(0)), [] as string[]]
      for (let at = 4; at < reply.length; at += 4 + reply.readInt32BE(at))
        names.push(reply.toString('utf8', at + 4, at + 4 + reply.readInt32BE(at)))
      return names
    },
  }
}
