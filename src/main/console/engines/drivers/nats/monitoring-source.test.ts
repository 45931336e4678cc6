/** Recorded answers over both kinds of port. */
import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer, type AddressInfo, type Server } from 'node:net'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { ConnectionConfig } from '../../engine'
import type { KnownMember } from '../../polling/membership'
import { connect } from './index'
import { ID, jsz, META, STREAM, varz } from './recorded.fixture'

const PATIENCE_MS = 60_000
const USER = { user: 'quorate', password: 'secret' }
const GROUPS = [{ groupId: 'meta', leaderId: 'n3' }, { leaderId: 'n2' }, { leaderId: 'n2' }]

async function askerOf(server: Server, auth: ConnectionConfig['auth'], known: readonly KnownMember[] = []) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const member = connect(`127.0.0.1:${port}`, { tls: null, tunnel: null, auth })
  onTestFinished(() => {
    member.close()
    server.close()
  })
  return { port, ask: () => member.poll(PATIENCE_MS, known) }
}

/** Sends everything in small pieces, and pings in between. */
function clientPort(reply: (page: string, inbox: string) => string, info: object = {}, heard: string[] = []): Server {
  return createServer({ noDelay: true }, (socket) => {
    const say = (text: string): void => {
      for (const piece of text.match(/[^]{1,7}/g) ?? []) socket.write(piece)
    }
    say(`INFO ${JSON.stringify({ server_id: ID, auth_required: true, ...info })} \r\n`)
    createInterface(socket)
      .on('error', () => undefined)
      .on('line', (line) => {
        heard.push(line)
        const [, page, inbox = ''] = /^PUB \$SYS\.REQ\.SERVER\.\w+\.(\w+) (\S+)/.exec(line) ?? []
        if (line === 'PING')
          say(heard.some((each) => each.includes('"pass":"wrong"')) ? "-ERR 'Authorization Violation'\r\n" : 'PONG\r\n')
        if (page !== undefined) say(`PING\r\n${reply(page, inbox)}`)
      })
  })
}

const telling =
  (more: object = {}) =>
  (page: string, inbox: string): string => {
    const body = `{"server":{},"data":${page === 'VARZ' ? varz(more) : jsz(META.n1, STREAM.n1)}}`
    return `MSG ${inbox} 1  ${body.length}\r\n${body}\r\n`
  }

test('the client port tells the groups, the other client ports, and a clock that is an hour behind', async () => {
  const heard: string[] = []
  const { ask } = await askerOf(
    clientPort(telling({ now: new Date(Date.now() - 3_600_000).toISOString() }), {}, heard),
    USER,
  )
  await vi.waitFor(
    async () =>
      expect(await ask()).toMatchObject({
        response: {
          clusterId: 'east',
          memberId: 'n1',
          hints: ['10.0.0.2:4222', '10.0.0.3:4223'],
          report: {
            groups: GROUPS,
            storage: { usedBytes: 38n, quotaBytes: 61822715904n },
            vitals: { 'clock-offset-ms': expect.toSatisfy((ms: number) => ms < -3_500_000) as unknown },
          },
        },
      }),
    PATIENCE_MS,
  )
  expect(heard).toContain('PONG')
})

test('the monitoring port tells the same, and those of the others are guessed', async () => {
  let slow = 7
  const { ask, port } = await askerOf(
    createHttpServer(
      ({ url }, response) =>
        void response.end(url === '/varz' ? varz({ slow_consumers: slow }) : jsz(META.n1, STREAM.n1)),
    ),
    null,
  )
  const hints = ['10.0.0.2:4222', `10.0.0.2:${port}`, '10.0.0.3:4223', `10.0.0.3:${port}`, `10.0.0.3:${port + 1}`]
  await vi.waitFor(
    async () =>
      expect(await ask()).toMatchObject({
        response: { hints, report: { groups: GROUPS, readings: [{ rule: 'nats.servers-unseen' }] } },
      }),
    PATIENCE_MS,
  )
  slow += 2
  expect(await ask()).toMatchObject({
    response: { report: { readings: [{}, { rule: 'nats.slow-consumers', value: 2 }] } },
  })
})

test.each<[string, Server, ConnectionConfig['auth'], string, RegExp]>([
  [
    'a wrong password',
    clientPort(telling()),
    { ...USER, password: 'wrong' },
    'auth-failed',
    /Check the user name and password/,
  ],
  ['no user', clientPort(telling()), null, 'auth-failed', /user of the system account, or the monitoring port/],
  [
    'a user of another account',
    clientPort((_page, inbox) => `HMSG ${inbox} 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n`),
    USER,
    'no-rights',
    /accounts \{ \$SYS/,
  ],
  [
    'a user that may not publish',
    clientPort(() => '-ERR \'Permissions Violation for Publish to "$SYS"\'\r\n'),
    USER,
    'no-rights',
    /system account/,
  ],
  ['a version before JetStream', clientPort(telling({ version: '2.1.9' })), USER, 'too-old', /2\.2 and later/],
  [
    'a server without JetStream',
    clientPort(telling({ jetstream: {} })),
    USER,
    'wrong-engine',
    /with JetStream enabled/,
  ],
  [
    'a message of 100 MB',
    clientPort((_page, inbox) => `MSG ${inbox} 1 100000000\r\n`),
    USER,
    'bad-answer',
    /what is listening/,
  ],
])('%s is told with what to do', async (_what, server, auth, code, hint) => {
  expect(await (await askerOf(server, auth)).ask()).toMatchObject({
    connectionError: { code, hint: expect.stringMatching(hint) as unknown },
  })
})

test('a member whose JetStream is switched off keeps its groups, and serves none', async () => {
  let jetstream: object = { config: {} }
  const server = clientPort((page, inbox) => telling({ jetstream })(page, inbox))
  const { ask } = await askerOf(server, USER, [{ id: 'n1', name: 'n1', voter: true, addresses: [] }])
  await vi.waitFor(
    async () =>
      expect(await ask()).toMatchObject({
        response: { clusterName: 'east', report: { groups: GROUPS, clientAddress: '127.0.0.1:4222' } },
      }),
    PATIENCE_MS,
  )
  jetstream = {}
  expect(await ask()).toMatchObject({
    response: {
      report: {
        groups: GROUPS.map(() => ({ writesRefused: 'nats.jetstream-off' })),
        readings: [{ rule: 'nats.jetstream-off' }],
      },
    },
  })
})

test('a server that announces lame duck mode cannot take over', async () => {
  const { ask } = await askerOf(
    clientPort((page, inbox) => `INFO {"server_id":"${ID}","ldm":true} \r\n${telling()(page, inbox)}`),
    USER,
  )
  await vi.waitFor(
    async () =>
      expect(await ask()).toMatchObject({
        response: {
          report: {
            isSwitchingOver: true,
            groups: GROUPS.map(() => ({ ineligible: [{ memberId: 'n1', setting: 'lame duck mode' }] })),
          },
        },
      }),
    PATIENCE_MS,
  )
})

test('denied pages cost no group, and are requested once', async () => {
  const heard: string[] = []
  const reply = (page: string, inbox: string): string =>
    ['VARZ', 'JSZ'].includes(page)
      ? telling()(page, inbox)
      : `-ERR 'Permissions Violation for Publish to "$SYS.REQ.SERVER.${ID}.${page}"'\r\n`
  const { ask } = await askerOf(clientPort(reply, {}, heard), USER)
  await vi.waitFor(
    async () => expect(await ask()).toMatchObject({ response: { report: { groups: GROUPS } } }),
    PATIENCE_MS,
  )
  await ask()
  expect(heard.filter((line) => /HEALTHZ|RAFTZ/.test(line))).toHaveLength(2)
})

test('a port that asks for TLS gets no password in plain text, even if its handshake fails', async () => {
  const heard: string[] = []
  const server = clientPort(telling(), { tls_required: true }, heard)
  server.on('connection', (socket) => socket.once('data', () => socket.end()))
  expect(await (await askerOf(server, USER)).ask()).toMatchObject({ connectionError: { code: 'tls-failed' } })
  expect(heard.join()).not.toContain(USER.password)
})

test('pings that come together get one answer', async () => {
  const heard: string[] = []
  const server = clientPort(telling(), {}, heard).on('connection', (socket) => socket.write('PING\r\n'.repeat(5_000)))
  expect(await (await askerOf(server, USER)).ask()).toMatchObject({ ok: true })
  expect(heard.filter((line) => line === 'PONG').length).toBeLessThan(1_000)
})

test('a server whose JetStream hangs does not go on telling its last groups', async () => {
  const state = { hangs: false, aheadMs: 0 }
  const now = performance.now.bind(performance)
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + state.aheadMs)
  onTestFinished(() => clock.mockRestore())
  const { ask } = await askerOf(
    clientPort((page, inbox) => (page === 'JSZ' && state.hangs ? '' : telling()(page, inbox))),
    USER,
  )
  await vi.waitFor(
    async () => expect(await ask()).toMatchObject({ response: { report: { groups: GROUPS } } }),
    PATIENCE_MS,
  )
  state.hangs = true
  await ask()
  state.aheadMs = 30_000
  await vi.waitFor(
    async () =>
      expect(await ask()).toMatchObject({
        response: { report: { groups: [], readings: [{ rule: 'nats.streams-unread' }] } },
      }),
    PATIENCE_MS / 2,
  )
})
