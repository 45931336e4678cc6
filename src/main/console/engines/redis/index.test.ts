/** The driver against a port that plays recorded answers, or hostile ones. */
import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { Access } from '../engine'
import type { Fields } from './fields'
import { connect } from './index'
import { changed, PRIMARY } from './recorded.fixture'

const PATIENCE_MS = 60_000
const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`
const infoOf = (fields: Fields): string => bulk([...fields].map((pair) => pair.join(':')).join('\r\n'))

/** `replies` are by the name of the command. */
async function ask(replies: Readonly<Record<string, string>>, auth: Access['auth'] = null, inPieces = false) {
  const commands: string[] = []
  const write = async (socket: Socket, reply: string): Promise<void> => {
    for (const piece of inPieces ? reply : [reply]) await new Promise((resolve) => socket.write(piece, () => setImmediate(resolve)))
  }
  const server = createServer((socket) => socket.setNoDelay().on('error', () => undefined).on('data', (part) => {
    const words = part.toString().split('\r\n').filter((line) => /^[^*$]/.test(line))
    commands.push(words.join(' '))
    void write(socket, replies[words[0] ?? ''] ?? '-ERR unknown command\r\n')
  }))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const member = connect(`127.0.0.1:${(server.address() as AddressInfo).port}`, { tls: null, auth, tunnel: null })
  onTestFinished(() => {
    member.close()
    server.close()
  })
  const outcome = await member.ask(PATIENCE_MS, [])
  return { commands, outcome, text: outcome.ok ? 'ok' : `${outcome.trouble.message} ${outcome.trouble.hint}` }
}

test('a password without a user is sent as servers without ACLs take it, and the answer may come byte by byte', async () => {
  const seen = await ask({ auth: '+OK\r\n', info: infoOf(changed(PRIMARY, { redis_version: '5.0.14', pubsub_channels: '0' })) }, { user: 'default', password: 'sesame' }, true)
  expect(seen).toMatchObject({ text: 'ok', commands: ['auth sesame', 'info'] })
})

test('without a password nothing but questions is sent', async () => {
  expect(await ask({ info: '-NOAUTH Authentication required.\r\n' })).toMatchObject({ commands: ['info'], text: expect.stringContaining('asks for a user and a password') as string })
})

test('an error that repeats the password is told without it', async () => {
  const { text } = await ask({ auth: '+OK\r\n', info: "-ERR you said 'sesame'\r\n" }, { user: 'me', password: 'sesame' })
  expect(text).toContain("ERR you said '…'")
})

test.each([
  [infoOf(changed(PRIMARY, { redis_version: '4.0.14' })), 'runs Redis 4.0.14, which is too old'],
  [infoOf(changed(PRIMARY, { role: 'king' })), 'role is missing or malformed'],
  ["-NOPERM this user has no permissions to run the 'info' command\r\n", 'Grant it: ACL SETUSER default +info'],
  ['-DENIED Redis is running in protected mode\r\n', 'is in protected mode'],
  ['*30000000\r\n'.repeat(1_000), 'announces too long a list'],
  ['*9999\r\n'.repeat(1_000), 'announces too long a list'],
  ['*1\r\n'.repeat(100_000) + ':1\r\n', 'cannot be read'],
  ['*zzzzzz\r\n', 'does not follow the protocol'],
  ['%30000000\r\n', 'does not follow the protocol'],
  ['HTTP/1.1 400 Bad Request\r\n\r\n', 'does not follow the protocol'],
  // ioredis by itself ends the process at the second of these.
  ['$-1\r\n$-1\r\n', 'a text is missing'],
])('a bad answer has its sentence (%#)', async (info, sentence) => {
  expect((await ask({ info })).text).toContain(sentence)
})
