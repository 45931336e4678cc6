/**
 * Servers that let the user in, and then break the rules of channels. Each loses its connection within a few megabytes.
 */
import { once } from 'node:events'
import type { Socket } from 'node:net'
import type { Connection as ClientConnection } from 'ssh2'
import { expect, it } from 'vitest'
import { value } from '#test/integration/support/console'
import { openTestNetwork, startTestServer } from '#test/integration/support/ssh-server'

const MEMORY_BYTES_MAX = 50 * 1024 * 1024
/** No divisor of a channel's window, so that one packet fits only in part. */
const PACKET = Buffer.alloc(30_001, 'x')
/** A test that fails stops here, before the machine's memory does. */
const PACKETS_MAX = 10_000
const STDERR = 1

interface Inside {
  readonly _sock: Socket
  readonly _protocol: {
    channelData(channel: number, data: Buffer): void
    channelExtData(channel: number, data: Buffer, type: number): void
    openssh_authAgent(channel: number, window: number, packetBytes: number): void
    ping(): void
  }
}

/** Runs one program on a server that reads nothing from then on. */
async function runOnDeafServer() {
  const clients: ClientConnection[] = []
  const { settings } = await startTestServer({
    connected: (client) =>
      void clients.push(client.on('session', (accept) => accept().on('exec', (begin) => void begin()))),
  })
  const connection = value(await openTestNetwork(settings).network.connect('db1'))
  const { stream } = value(await connection.run('cat'))
  const server = clients[0] as unknown as Inside
  server._sock.removeAllListeners('data')
  return { connection, stream, server }
}

it('a channel closes although the server never agrees', async () => {
  const { stream } = await runOnDeafServer()
  await once(stream.destroy(), 'close')
  expect(stream.closed).toBe(true)
})

it('a destroyed channel is closed on the server, although its input waits for the window', async () => {
  const channels: { incoming: { state: string; window: number } }[] = []
  const { settings } = await startTestServer({
    connected: (client) =>
      void client.on('session', (accept) => accept().on('exec', (begin) => void channels.push(begin() as never))),
  })
  const connection = value(await openTestNetwork(settings).network.connect('db1'))
  const { stream } = value(await connection.run('sleep 60'))
  stream.write(Buffer.alloc(MEMORY_BYTES_MAX))
  await expect.poll(() => channels[0]?.incoming.window).toBe(0)
  stream.destroy()
  await expect.poll(() => channels[0]?.incoming.state).toBe('closed')
})

it.each<[string, boolean, (protocol: Inside['_protocol']) => void]>([
  ['output beyond its window', false, (protocol) => protocol.channelData(0, PACKET)],
  ['output on a closed channel', true, (protocol) => protocol.channelData(0, PACKET)],
  [
    'output between errors',
    false,
    (protocol) => (protocol.channelData(0, PACKET), protocol.channelExtData(0, Buffer.from('x'), STDERR)),
  ],
  ['channels of its own', false, (protocol) => protocol.openssh_authAgent(1, PACKET.length, PACKET.length)],
  ['requests', false, (protocol) => protocol.ping()],
])('a server that floods with %s is disconnected', async (_what, isClosed, send) => {
  const { connection, stream, server } = await runOnDeafServer()
  const ends: string[] = []
  connection.onClose(({ message }) => void ends.push(message))
  if (isClosed) stream.destroy()
  const before = process.memoryUsage().rss
  for (let sent = 0; sent < PACKETS_MAX && ends.length === 0; sent += 1) {
    send(server._protocol)
    await new Promise(setImmediate)
  }
  expect(ends).toEqual(['db1 sent far more data than was requested.'])
  expect(process.memoryUsage().rss - before).toBeLessThan(MEMORY_BYTES_MAX)
})
