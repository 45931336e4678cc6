/** The driver against a port that plays recorded answers, or hostile ones. */
import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { ConnectionConfig } from '../../engine'
import type { Fields } from './fields'
import { connect, openCanary } from './index'
import { withFields, PRIMARY, REPLICA } from './recorded.fixture'

const PATIENCE_MS = 60_000
const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`
const infoOf = (fields: Fields): string => bulk([...fields].map((pair) => pair.join(':')).join('\r\n'))

/** `replies` are by the command with its arguments, or by its name. */
async function play(replies: Readonly<Record<string, string>>, inPieces = false) {
  const commands: string[] = []
  const write = async (socket: Socket, reply: string): Promise<void> => {
    for (const piece of inPieces ? reply : [reply])
      await new Promise((resolve) => socket.write(piece, () => setImmediate(resolve)))
  }
  const server = createServer((socket) =>
    socket
      .setNoDelay()
      .on('error', () => undefined)
      .on('data', (part) => {
        const words = part
          .toString()
          .split('\r\n')
          .filter((line) => /^[^*$]/.test(line))
        commands.push(words.join(' '))
        void write(socket, replies[words.join(' ')] ?? replies[words[0] ?? ''] ?? '-ERR unknown command\r\n')
      }),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { commands, endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}` }
}

async function ask(replies: Readonly<Record<string, string>>, auth: ConnectionConfig['auth'] = null, inPieces = false) {
  const { commands, endpoint } = await play(replies, inPieces)
  const member = connect(endpoint, { tls: null, auth, tunnel: null })
  onTestFinished(() => member.close())
  const outcome = await member.poll(PATIENCE_MS, [])
  return {
    commands,
    outcome,
    member,
    said: outcome.ok ? outcome.response.report : null,
    text: outcome.ok ? 'ok' : `${outcome.connectionError.message} ${outcome.connectionError.hint}`,
  }
}

test('a password without a user is sent as servers without ACLs take it, and the answer may come byte by byte', async () => {
  const seen = await ask(
    { auth: '+OK\r\n', info: infoOf(withFields(PRIMARY, { redis_version: '5.0.14', pubsub_channels: '0' })) },
    { user: 'default', password: 'sesame' },
    true,
  )
  expect(seen).toMatchObject({ text: 'ok', commands: ['auth sesame', 'info', 'client list type normal'] })
})

test.each([
  ['*2\r\n$-1\r\n$-1\r\n', [{ reason: 'configuration', setting: 'rename-command REPLICAOF' }]],
  ['*2\r\n*1\r\n+replicaof\r\n$-1\r\n', []],
  ['-NOPERM no permissions\r\n', []],
])('a replica without sentinels that answers COMMAND INFO with %j', async (command, ineligible) => {
  const { said } = await ask({ info: infoOf(withFields(REPLICA, { pubsub_channels: '0' })), command })
  expect(said?.groups[0]?.ineligible ?? []).toMatchObject(ineligible)
  expect(said?.readings?.map(({ rule }) => rule) ?? []).not.toContain('redis.right-missing')
})

test('without a password nothing but questions is sent', async () => {
  expect(await ask({ info: '-NOAUTH Authentication required.\r\n' })).toMatchObject({
    commands: ['info'],
    text: expect.stringContaining('requires a user and a password') as string,
  })
})

test('an error that repeats the password is told without it', async () => {
  const { text } = await ask(
    { auth: '+OK\r\n', info: "-ERR you said 'sesame'\r\n" },
    { user: 'me', password: 'sesame' },
  )
  expect(text).toContain("ERR you said '…'")
})

const ALONE = withFields(PRIMARY, { pubsub_channels: '0' })

test.each([
  ['-MISCONF Redis is configured to save RDB snapshots\r\n', ['redis.not-saved', undefined, 'redis.not-saved']],
  ['+PONG\r\n', [undefined, undefined, 'redis.not-saved']],
  [
    "-NOPERM this user has no permissions to run the 'ping' command\r\n",
    [undefined, 'redis.not-saved', 'redis.not-saved', 'redis.right-missing'],
  ],
])('after a failed snapshot PING gets %j', async (ping, expected) => {
  const { said } = await ask({ info: infoOf(withFields(ALONE, { rdb_last_bgsave_status: 'err' })), ping })
  const rules = said?.readings?.map(({ rule }) => rule).filter((rule) => rule !== 'redis.replica-silent') ?? []
  expect([said?.groups[0]?.writesRefused, said?.groups[0]?.writesInDoubt, ...rules]).toEqual(expected)
})

test('a user without CLIENT LIST is denied once, which is no error of a client', async () => {
  const replies = { info: infoOf(withFields(ALONE, { blocked_clients: '3' })), client: '-NOPERM no\r\n' }
  const { member, commands, said } = await ask(replies)
  replies.info = infoOf(withFields(ALONE, { blocked_clients: '4', errorstat_NOPERM: 'count=1' }))
  expect(await member.poll(PATIENCE_MS, [])).toMatchObject({
    response: { progress: { activity: { lacks: ['+client|list'] }, clients: { errors: { NOPERM: 0 } } } },
  })
  expect(commands.filter((each) => each === 'client list type normal')).toHaveLength(1)
  expect(said?.readings?.map(({ rule }) => rule)).not.toContain('redis.right-missing')
})

test.each([
  ['master', { role: 'primary', writesRefused: 'redis.busy' }],
  ['replica', { role: 'replica', ineligible: [{ setting: 'BUSY' }] }],
])('a busy %s is recognised by HELLO', async (role, group) => {
  const hello = `*10\r\n${['server', 'valkey', 'version', '9.1.0', 'mode', 'standalone', 'role', role, 'modules'].map(bulk).join('')}*0\r\n`
  expect((await ask({ info: '-BUSY Valkey is busy running a script.\r\n', hello })).said).toMatchObject({
    version: '9.1.0',
    groups: [group],
  })
})

test.each([
  [1, undefined],
  [2, true],
])('a primary is a replica at the next poll, with %i calls of FAILOVER after 1', async (calls, isPlanned) => {
  const repliesOf = (info: Fields, count: number) => ({
    info: infoOf(withFields(info, { pubsub_channels: '0', master_failover_state: 'no-failover' })),
    'info commandstats': bulk(
      `cmdstat_failover:calls=${count},usec=5,usec_per_call=5.00,rejected_calls=0,failed_calls=0`,
    ),
  })
  const replies = repliesOf(PRIMARY, 1)
  const { member, said } = await ask(replies)
  Object.assign(replies, repliesOf(REPLICA, calls))
  const later = await member.poll(PATIENCE_MS, [])
  expect([said?.isSwitchingOver, later.ok && later.response.report.isSwitchingOver]).toEqual([undefined, isPlanned])
})

test.each([
  ['+OK', null],
  ['-OOM command not allowed', 'OOM command not allowed'],
  ['-CLUSTERDOWN The cluster is down', 'CLUSTERDOWN The cluster is down'],
  ['-NOPERM no', 'thrown'],
  ["-READONLY You can't write against a read only replica.", 'thrown'],
  ['-MOVED 6534 127.0.0.1:1', 'thrown'],
])('the canary gets %s', async (reply, outcome) => {
  const { endpoint } = await play({ set: `${reply}\r\n` })
  const canary = await openCanary({ endpoint, clientAddress: undefined }, { tls: null, auth: null, tunnel: null })
  onTestFinished(() => canary.close())
  expect(await canary.write().catch(() => 'thrown')).toBe(outcome)
})

test.each([
  ['-BUSY Redis is busy running a script.\r\n', 'responded with an error: BUSY'],
  ['-ERR max number of clients reached\r\n', 'raise maxclients'],
  [infoOf(withFields(PRIMARY, { redis_version: '4.0.14' })), 'runs Redis 4.0.14, which is too old'],
  [infoOf(withFields(PRIMARY, { role: 'king' })), 'role is missing or malformed'],
  ["-NOPERM this user has no permissions to run the 'info' command\r\n", 'Grant it: ACL SETUSER default +info'],
  ['-DENIED Redis is running in protected mode\r\n', 'is in protected mode'],
  ['*30000000\r\n'.repeat(1_000), 'declares a list that is too long'],
  ['*9999\r\n'.repeat(1_000), 'declares a list that is too long'],
  ['*1\r\n'.repeat(100_000) + ':1\r\n', 'cannot be read'],
  ['*zzzzzz\r\n', 'does not follow the Redis protocol'],
  ['%30000000\r\n', 'does not follow the Redis protocol'],
  ['HTTP/1.1 400 Bad Request\r\n\r\n', 'does not follow the Redis protocol'],
  ['$-1\r\n$-1\r\n', 'a string is missing'],
])('a bad answer has its sentence (%#)', async (info, sentence) => {
  expect((await ask({ info })).text).toContain(sentence)
})
