import { Duplex } from 'node:stream'
import type { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { framed } from '../../core/wire'
import { Clients } from './clients'
import { TCP_LIMITS } from './limits'
import { Outbox } from './outbox'

const MIB = 1024 * 1024

/** A connection whose other end reads when it is told to. */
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

test('small frames of a turn leave in one buffer, and a large one is not copied, in one write all the same', () => {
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

test('the answers that clients do not read are limited together: who holds the most is disconnected, and the log says why', () => {
  const warnings: string[] = []
  const clients = new Clients({ info: () => undefined, warn: (text) => warnings.push(text), error: () => undefined })
  const all = Array.from({ length: 10 }, () => connection(false))
  for (const { socket, outbox } of all) clients.add(socket, outbox)
  const give = (to: number, bytes: number): void => {
    const { outbox } = all[to] as (typeof all)[number]
    outbox.add(-1, new Uint8Array(bytes))
    outbox.flush()
    clients.flushed(outbox)
  }
  give(3, 20 * MIB)
  for (let i = 0; i < all.length; i++) give(i, 11 * MIB)
  expect(TCP_LIMITS.unreadBytesMax).toBe(128 * MIB)
  expect(all.map(({ socket }) => socket.destroyed)).toEqual(all.map((_, i) => i === 3))
  expect(warnings).toEqual([expect.stringContaining('most unread answers')])
})

test('a client that reads none of its answers for long is disconnected, an idle one is not', () => {
  const clients = new Clients({ info: () => undefined, warn: () => undefined, error: () => undefined })
  const [idle, deaf] = [connection(false), connection(false)]
  for (const { socket, outbox } of [idle, deaf]) clients.add(socket, outbox)
  deaf.outbox.add(-1, new Uint8Array(10))
  deaf.outbox.flush()
  for (const { socket } of [idle, deaf]) socket.emit('timeout')
  expect([idle.socket.destroyed, deaf.socket.destroyed, clients.size]).toEqual([false, true, 1])
})
