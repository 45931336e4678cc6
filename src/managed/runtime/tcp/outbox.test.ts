import { Duplex } from 'node:stream'
import type { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { framed } from '../../core/wire'
import { Clients } from './clients'
import { TCP_LIMITS } from './limits'
import { Outbox } from './outbox'

const MIB = 1024 * 1024

/** A fake connection whose other end reads only if `isRead`. */
function connection(isRead: boolean) {
  const writes: Uint8Array[][] = []
  const stream = new Duplex({
    read: () => undefined,
    write: (chunk: Uint8Array, _, done) => {
      writes.push([chunk])
      if (isRead) done()
    },
    writev: (chunks: { chunk: Uint8Array }[], done) => {
      writes.push(chunks.map(({ chunk }) => chunk))
      if (isRead) done()
    },
  })
  const socket = Object.assign(stream, {
    setTimeout: (_: number, late: () => void) => stream.on('timeout', late),
  }) as unknown as Socket
  return { socket, writes, outbox: new Outbox(socket, 32 * MIB, () => undefined) }
}

test('each turn makes one write, in which small frames share a buffer and large ones are not copied', () => {
  const { writes, outbox } = connection(true)
  const small = [1, 2, 3].map((byte) => new Uint8Array(10).fill(byte))
  const large = new Uint8Array(250_000).fill(9)
  for (const frame of small) outbox.add(-1, frame)
  outbox.flush()
  expect(writes.map((chunks) => chunks.length)).toEqual([1])
  for (const frame of [...small, large, large, ...small]) outbox.add(-1, frame)
  outbox.flush()
  expect(writes).toHaveLength(2)
  expect(writes[1]?.filter((chunk) => chunk.buffer === large.buffer)).toHaveLength(2)
  expect(Buffer.concat(writes.flat()).equals(framed([...small, ...small, large, large, ...small]))).toBe(true)
})

test('over the total limit of unread replies, the client with the most is disconnected with a warning', () => {
  const warnings: string[] = []
  const clients = new Clients({ info: () => undefined, warn: (text) => warnings.push(text), error: () => undefined })
  const all = Array.from({ length: 10 }, () => connection(false))
  for (const { socket, outbox } of all) clients.add(socket, outbox)
  const send = (to: number, bytes: number): void => {
    const { outbox } = all[to] as (typeof all)[number]
    outbox.add(-1, new Uint8Array(bytes))
    outbox.flush()
    clients.flushed(outbox)
  }
  send(3, 20 * MIB)
  for (let i = 0; i < all.length; i++) send(i, 11 * MIB)
  expect(TCP_LIMITS.unreadBytesMax).toBe(128 * MIB)
  expect(all.map(({ socket }) => socket.destroyed)).toEqual(all.map((_, i) => i === 3))
  expect(warnings).toEqual([expect.stringContaining('most unread answers')])
})

test('a client that stops reading its replies is disconnected, and an idle one is not', () => {
  const clients = new Clients({ info: () => undefined, warn: () => undefined, error: () => undefined })
  const [idle, stalled] = [connection(false), connection(false)]
  for (const { socket, outbox } of [idle, stalled]) clients.add(socket, outbox)
  stalled.outbox.add(-1, new Uint8Array(10))
  stalled.outbox.flush()
  for (const { socket } of [idle, stalled]) socket.emit('timeout')
  expect([idle.socket.destroyed, stalled.socket.destroyed, clients.size]).toEqual([false, true, 1])
})
