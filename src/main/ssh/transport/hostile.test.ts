/** Servers that hang, or send what no SSH server sends: each fails by itself, within its time and a few megabytes. */
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { ok } from '#core/base'
import { value } from '#test/integration/support/console'
import { openTestNetwork, settingsOf, startTestServer } from '#test/integration/support/ssh-server'
import { SshConnectionPool } from '../connection-pool'
import { NON_INTERACTIVE } from '../open'
import type * as Limits from '../limits'

const MEMORY_BYTES_MAX = 50 * 1024 * 1024

vi.mock('../limits', async (original) => {
  const { SSH_LIMITS } = await original<typeof Limits>()
  return { SSH_LIMITS: { ...SSH_LIMITS, handshakeTimeoutMs: 5_000, keepaliveEveryMs: 50 } }
})

/** Sends the same for as long as somebody takes it. */
const endless =
  (text: string) =>
  (socket: Socket): void => {
    const send = (): void => {
      while (socket.write(text, 'latin1'));
    }
    socket.on('drain', send)
    send()
  }

/** A message that means nothing (SSH_MSG_IGNORE), and is allowed at any time. */
function ignored(): string {
  const [bytes, padding] = [32_000, 6]
  const packet = Buffer.alloc(4 + 1 + 1 + 4 + bytes + padding)
  packet.writeUInt32BE(packet.length - 4, 0)
  packet[4] = padding
  packet[5] = 2
  packet.writeUInt32BE(bytes, 6)
  return packet.toString('latin1')
}

async function serve(answer: (socket: Socket) => void): Promise<number> {
  const open = new Set<Socket>()
  const server = createServer((socket) => {
    open.add(socket.on('error', () => undefined))
    answer(socket)
  })
  onTestFinished(() => {
    server.close()
    for (const socket of open) socket.destroy()
  })
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}

it.each([
  ['an endless greeting of lines', endless('Welcome to this host.\r\n'.repeat(1_000))],
  ['an endless greeting without a line', endless('x'.repeat(20_000))],
  [
    'garbage after a good greeting',
    (socket: Socket): void => {
      socket.write('SSH-2.0-OpenSSH_9.2\r\n')
      endless('\xff\x00\x17'.repeat(10_000))(socket)
    },
  ],
  [
    'messages without a meaning',
    (socket: Socket): void => {
      socket.write('SSH-2.0-OpenSSH_9.2\r\n')
      endless(ignored())(socket)
    },
  ],
  [
    'a page of HTML',
    (socket: Socket): void => void socket.end('HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n'),
  ],
])('a server that sends %s fails', async (_what, answer) => {
  const port = await serve(answer)
  const before = process.memoryUsage().rss
  expect(await openTestNetwork(settingsOf(port, '/dev/null', '/dev/null')).network.connect('db1')).toMatchObject({
    ok: false,
    error: { code: 'no-ssh' },
  })
  expect(process.memoryUsage().rss - before).toBeLessThan(MEMORY_BYTES_MAX)
})

it('a host that hangs is given up in time, and no other waits for it', async () => {
  const hanging = settingsOf(await serve(() => undefined), '/dev/null', '/dev/null')
  const { settings } = await startTestServer()
  const network = new SshConnectionPool({
    config: null,
    questions: NON_INTERACTIVE,
    resolve: (name) => Promise.resolve(ok(name === 'db1' ? settings : { ...hanging, name })),
  })
  onTestFinished(() => network.close())
  const hangs = network.connect('db2')
  value(await network.connect('db1'))
  expect(await Promise.race([hangs, Promise.resolve('still waits')])).toBe('still waits')
  expect(await hangs).toMatchObject({
    error: { code: 'not-reached', message: 'db2 did not respond within 5 s (stage: greeting).' },
  })
})

it('a connection on which a host falls silent ends by itself', async () => {
  let silence = (): void => undefined
  const { settings } = await startTestServer({
    connected: (client) => {
      silence = () => void (client as unknown as { readonly _sock: Socket })._sock.pause()
    },
  })
  const connection = value(await openTestNetwork(settings).network.connect('db1'))
  const ended = new Promise((resolve) => connection.onClose(resolve))
  silence()
  expect(await ended).toMatchObject({ code: 'connection-lost' })
})
