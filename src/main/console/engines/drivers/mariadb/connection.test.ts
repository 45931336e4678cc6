/** Servers that turn a client away, or ask for what they must not get. */
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { classifyGreeting } from '../../connection/transport'
import { MARIADB } from './description'
import { connect } from './index'

const packet = (sequence: number, text: string): Buffer =>
  Buffer.from(`${String.fromCodePoint(text.length, 0, 0, sequence)}${text}`, 'latin1')
const HELLO = packet(
  0,
  `\n5.5.5-10.11.19-MariaDB\0\x05\0\0\0saltsalt\0\xfe\xf7\x08\x02\0\xff\x81\x15${'\0'.repeat(10)}saltsaltsalt\0mysql_native_password\0`,
)
const BLOCKED = packet(
  0,
  "\xffi\x04Host '10.0.0.9' is blocked because of many connection errors; unblock with 'mariadb-admin flush-hosts'",
)
const PASSWORD = 'a-secret-password'

/** The server says one thing first, and one more after each packet of the client. */
async function memberSaying(...script: readonly Buffer[]) {
  const heard = { text: '' }
  const server = createServer((socket: Socket) => {
    const [first = '', ...rest] = script
    socket
      .on('error', () => undefined)
      .on('data', (part) => {
        heard.text += part.toString('latin1')
        socket.write(rest.shift() ?? packet(3, '\xff\x15\x04denied'))
      })
      .write(first)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const member = connect(`127.0.0.1:${(server.address() as AddressInfo).port}`, {
    tls: null,
    tunnel: null,
    auth: { user: 'quorate', password: PASSWORD },
  })
  onTestFinished(() => {
    member.close()
    server.close()
  })
  return { heard, ask: () => member.poll(60_000, []) }
}

test('a blocked host is told what unblocks it', async () => {
  expect([HELLO, BLOCKED].map((first) => classifyGreeting(first, MARIADB).kind)).toEqual(['expected', 'expected'])
  const { ask } = await memberSaying(BLOCKED)
  expect(await ask()).toMatchObject({
    connectionError: {
      message: expect.stringContaining('has blocked this host') as string,
      hint: expect.stringContaining('FLUSH HOSTS') as string,
    },
  })
})

test.for(['mysql_clear_password', 'sha256_password', 'dialog', 'client_ed25519'])(
  'a server that asks by %s gets no password',
  async (plugin) => {
    const { heard, ask } = await memberSaying(HELLO, packet(2, `\xfe${plugin}\0saltsaltsaltsaltsalt\0`))
    expect(await ask()).toMatchObject({
      connectionError: { code: 'auth-failed', hint: expect.stringContaining('mysql_native_password') as string },
    })
    expect(heard.text).not.toContain(PASSWORD)
  },
)

test('a server that asks for a local file gets none', async () => {
  const { heard, ask } = await memberSaying(
    HELLO,
    packet(2, '\0\0\0\x02\0\0\0'),
    packet(1, `\xfb${import.meta.filename}`),
    packet(3, '\0\0\0\x02\0\0\0'),
  )
  expect(await ask()).toMatchObject({ connectionError: { code: 'bad-answer' } })
  expect(heard.text).not.toContain('vitest')
})

test('a malformed packet that nobody asked for ends only the connection', async () => {
  const { ask } = await memberSaying(HELLO, Buffer.concat([packet(2, '\0\0\0\x02\0\0\0'), packet(0, '\xff')]))
  expect(await ask()).toMatchObject({ connectionError: { code: 'bad-answer' } })
})

test('an answer of many columns and many empty rows is cut short', async () => {
  const parts = [
    '\xc8',
    ...Array<string>(200).fill('\x03def\0\0\0\x01c\0\x0c\x21\0\x10\0\0\0\xfd\0\0\0\0\0'),
    '\xfe\0\0\x02\0',
    ...Array<string>(1_000).fill('\0'),
    '\xfe\0\0\x02\0',
  ]
  const { ask } = await memberSaying(
    HELLO,
    packet(2, '\0\0\0\x02\0\0\0'),
    Buffer.concat(parts.map((each, at) => packet((at + 1) % 256, each))),
  )
  expect(await ask()).toMatchObject({
    connectionError: { message: expect.stringContaining('too many packets') as string },
  })
})
