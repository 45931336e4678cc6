/** Servers that are not what they should be, over the real protocol. */
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { P1 } from './responses.fixture'
import { SSL_REQUEST } from './constants'
import { connect } from './index'
import { CLOCK_QUERY, SERVER_INFO_QUERY, SIZE_QUERY, STATUS_QUERY } from './queries'

const PASSWORD = 'only-for-the-cluster'
const int = (value: number, bytes = 4): Buffer => Buffer.from(value.toString(16).padStart(bytes * 2, '0'), 'hex')
function message(code: string, ...parts: readonly (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
  return Buffer.concat([Buffer.from(code), int(body.length + 4), body])
}
const READY = message('Z', 'I')
const ADMITTED = [message('R', int(0)), message('K', int(1), int(0)), READY]
const row = (text: string): Buffer[] => [
  message('T', int(1, 2), 'a\0', int(0), int(0, 2), int(25), int(0, 2), int(0), int(0, 2)),
  message('D', int(1, 2), int(Buffer.byteLength(text)), text),
  message('C', 'SELECT 1\0'),
  READY,
]

/** `reply` gets each message of the client, and how many came before it. */
async function asked(reply: (text: string, count: number) => readonly Buffer[]) {
  const heard: string[] = []
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .on('data', (part: Buffer) => {
        if (part.toString('latin1') === SSL_REQUEST) socket.write('N')
        else socket.write(Buffer.concat(reply(part.toString(), heard.push(part.toString()) - 1)))
      }),
  ).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const member = connect(`127.0.0.1:${(server.address() as AddressInfo).port}`, {
    tls: null,
    tunnel: null,
    auth: { user: 'quorate', password: PASSWORD },
  })
  onTestFinished(() => {
    member.close()
    server.close()
  })
  return { outcome: await member.poll(60_000, []), heard: heard.join() }
}

const answering =
  (versionNumber: number, aheadMs = 0) =>
  (text: string, count: number): Buffer[] => {
    const answers = [
      [SERVER_INFO_QUERY, { version: '11.22', versionNumber, isMonitor: true, pid: 1 }],
      [STATUS_QUERY, P1],
      [CLOCK_QUERY, Date.now() + aheadMs],
      [SIZE_QUERY, '1'],
    ] as const
    return count === 0
      ? ADMITTED
      : row(JSON.stringify(answers.find(([question]) => text.includes(question))?.[1] ?? null))
  }

test('the password is not sent in clear text, also not if the server asks for it in another way first', async () => {
  for (const requests of [[message('R', int(3))], [message('R', int(10), 'SCRAM-SHA-256\0\0'), message('R', int(3))]]) {
    const { outcome, heard } = await asked((_text, count) => requests.slice(count, count + 1))
    expect(outcome).toMatchObject({
      connectionError: { code: 'auth-failed', message: expect.stringContaining('clear text') as string },
    })
    expect(heard).not.toContain(PASSWORD)
  }
})

test('a message that the library cannot parse ends the connection, and not the process', async () => {
  for (const nonsense of [message('R', int(99)), message('D', int(9, 2))]) {
    expect((await asked(() => [nonsense])).outcome).toMatchObject({ connectionError: { code: 'bad-answer' } })
  }
})

test('a version before 12 is too old', async () => {
  expect((await asked(answering(110_022))).outcome).toMatchObject({
    connectionError: { code: 'too-old', message: expect.stringContaining('PostgreSQL 11.22') as string },
  })
})

test('a clock that is an hour ahead is measured', async () => {
  expect((await asked(answering(150_020, 3_600_000))).outcome).toMatchObject({
    response: { report: { vitals: { 'clock-offset-ms': expect.closeTo(3_600_000, -6) as number } } },
  })
})

test('rows that each claim all bytes behind them, and challenges without end, are cut short', async () => {
  const rows = [
    ...row('').slice(0, 1),
    ...Array<Buffer>(500).fill(message('D', int(1, 2), int(2 ** 31 - 1))),
    ...row('').slice(2),
  ]
  expect((await asked((_text, count) => (count === 0 ? ADMITTED : rows))).outcome).toMatchObject({
    connectionError: { message: expect.stringContaining('too many messages') as string },
  })
  const challenge = (text: string): Buffer =>
    message('R', int(11), `r=${text.split('r=').at(-1) ?? ''}x,s=c2FsdA==,i=4096`)
  const { outcome } = await asked((text, count) =>
    count === 0 ? [message('R', int(10), 'SCRAM-SHA-256\0\0')] : [challenge(text), challenge(text)],
  )
  expect(outcome).toMatchObject({
    connectionError: { message: expect.stringContaining('repeats its challenge') as string },
  })
})

test('the login has only parameters that poolers take, and a made-up process ID shows the pooler', async () => {
  const readingsOf = async (pid: number) => {
    const { outcome, heard } = await asked((text, count) =>
      count === 0 ? [message('R', int(0)), message('K', int(pid), int(0)), READY] : answering(150_018)(text, count),
    )
    expect(heard.split('\0\0,')[0]?.slice(8).split('\0')).toEqual([
      'user',
      'quorate',
      'database',
      'postgres',
      'application_name',
      'quorate',
      'client_encoding',
      'UTF8',
    ])
    return outcome.ok ? outcome.response.report.readings?.map(({ rule }) => rule) : []
  }
  expect(await readingsOf(1)).not.toContain('postgres.pooler')
  expect(await readingsOf(77)).toContain('postgres.pooler')
})

test.each([
  ['53300', 'sorry, too many clients already', 'unknown'],
  ['57P03', 'the database system is shutting down', 'refused'],
  ['08P01', 'SASL authentication failed', 'auth-failed'],
  ['08P01', 'pgbouncer cannot connect to server', 'timeout'],
])('a login that fails with %s, %s, is %s', async (code, text, reachability) => {
  expect((await asked(() => [message('E', `SFATAL\0C${code}\0M${text}\0\0`)])).outcome).toMatchObject({
    connectionError: { reachability },
  })
})

const denying = (name: string, isAurora = false) =>
  asked((text, count) =>
    text.includes(SERVER_INFO_QUERY)
      ? row(JSON.stringify({ version: '15.4', versionNumber: 150_004, isMonitor: true, pid: 1, isAurora }))
      : text.includes(name)
        ? [message('E', `SERROR\0C42501\0Mpermission denied for function ${name}\0\0`), READY]
        : count === 0 || [CLOCK_QUERY, SIZE_QUERY].some((each) => text.includes(each))
          ? answering(150_004)(text, count)
          : row(JSON.stringify(P1)),
  )

test('a denied function is named, and fails the poll only if it is essential', async () => {
  expect((await denying('pg_ls_waldir')).outcome).toMatchObject({
    response: {
      progress: {
        requests: expect.arrayContaining([
          { name: 'pg_ls_waldir', error: 'permission denied for function pg_ls_waldir' },
        ]) as unknown,
      },
    },
  })
  expect((await denying('pg_control_system')).outcome).toMatchObject({
    connectionError: { hint: 'Grant it: GRANT EXECUTE ON FUNCTION pg_control_system TO quorate;' },
  })
})

test('Aurora is refused by name', async () => {
  expect((await denying('pg_ls_waldir', true)).outcome).toMatchObject({
    connectionError: { message: expect.stringContaining('Amazon Aurora') as string },
  })
})

test.each([
  ['remaining connection slots are reserved for roles with the SUPERUSER attribute', { rejectsClients: true }],
  ['too many connections for role "quorate"', { isOwnLimit: true }],
])('%s means %o', async (text, connectionError) => {
  expect((await asked(() => [message('E', `SFATAL\0C53300\0M${text}\0\0`)])).outcome).toMatchObject({ connectionError })
})

test.each([
  ['CockroachDB', 'crdb_version\0CockroachDB CCL v24.1.0\0'],
  ['YugabyteDB', 'server_version\x0015.2-YB-2.25.0.0-b0\0'],
])('%s is observed as untested, if it answers the queries', async (name, parameter) => {
  const login = ADMITTED.toSpliced(1, 0, message('S', parameter))
  const { outcome } = await asked((text, count) => (count === 0 ? login : answering(150_020)(text, count)))
  expect(outcome).toMatchObject({ response: { report: { untested: { name } } } })
  const unreadable = await asked((_text, count) => (count === 0 ? login : row('null')))
  expect(unreadable.outcome).toMatchObject({ connectionError: { relative: name } })
})
