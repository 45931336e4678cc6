/** Recorded answers over HTTP. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { MemberResponse } from '../../engine'
import { PATHS } from './responses'
import { connect } from './index'
import { membersOf } from './nodes'
import {
  ALARMS,
  CRITICAL,
  currentGauges,
  gauges,
  listener,
  node,
  overview,
  queues,
  RB1,
  RB2,
  RB3,
  replicated,
  status,
} from './recorded.fixture'

const PATIENCE_MS = 60_000
const HANGS = null
type Pages = Partial<Record<keyof typeof PATHS, readonly [status: number, body: unknown] | typeof HANGS>>

async function second(changed: Pages = {}, clockAheadMs = 0) {
  const server = createServer((request, response) => {
    const name = Object.entries(PATHS).find(
      ([each, path]) => (each === 'status' ? `${path}%2F/orders/status` : path) === request.url,
    )?.[0] as keyof typeof PATHS
    const page = pages[name]
    if (page)
      response
        .writeHead(page[0], { date: new Date(Date.now() + clockAheadMs).toUTCString() })
        .end(typeof page[1] === 'string' ? page[1] : JSON.stringify(page[1]))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const pages: Pages = {
    overview: [200, overview(RB2)],
    user: [200, { name: 'quorate', tags: ['monitoring'] }],
    exchanges: [200, { total_count: 14 }],
    alarms: [200, { status: 'ok' }],
    nodeLimit: [404, ''],
    vhostLimits: [200, []],
    userLimits: [200, []],
    stoppedVhosts: [200, { status: 'ok' }],
    nodes: [200, [node(RB1), node(RB2), node(RB3)]],
    queues: [200, queues(RB1)],
    gauges: [200, gauges(RB2, 1, 2, false)],
    listeners: [
      200,
      {
        listeners: [
          listener(RB1, 'clustering', 1),
          listener(RB1, 'http', 2),
          listener(RB2, 'http', port),
          listener(RB3, 'http', 3),
          listener(RB2, 'amqp', 5672),
          listener(RB2, 'http/prometheus', port),
        ],
      },
    ],
    ...changed,
  }
  const member = connect(`127.0.0.1:${port}`, {
    tls: null,
    tunnel: null,
    auth: { user: 'quorate', password: 'secret' },
  })
  const close = (): void => void server.close().closeAllConnections()
  onTestFinished(() => {
    member.close()
    close()
  })
  const ask = () => member.poll(PATIENCE_MS, [])
  const untilTold = (told: object): Promise<MemberResponse> =>
    vi.waitFor(async () => {
      const outcome = await ask()
      if (!outcome.ok) throw new Error(outcome.connectionError.message)
      expect(outcome.response).toMatchObject(told)
      return outcome.response
    }, PATIENCE_MS)
  return { pages, port, ask, untilTold, close }
}

const FOLLOWS = [{ leaderId: RB1, fence: { value: 1n } }, { leaderId: RB1 }]

test('a node tells where the others listen, and goes on answering while a hung node stalls its other pages', async () => {
  const { pages, port, ask, untilTold } = await second()
  await untilTold({
    clusterId: 'rabbitmq-cluster-id-vL_A_V_e34u5BtOUGkU_9w',
    memberId: RB2,
    members: [2, port, 3].map((each) => ({ addresses: [`127.0.0.1:${each}`] })),
    report: {
      groups: FOLLOWS,
      clientAddress: '127.0.0.1:5672',
      peerStatus: { [RB1]: 'up', [RB3]: 'up' },
      metrics: { 'rabbitmq.memory': 0.0134 },
      vitals: { 'memory-bytes': 135319552, 'open-files': 45, 'clock-offset-ms': 0 },
    },
  })
  Object.assign(pages, { overview: HANGS, nodes: HANGS, listeners: HANGS, queues: HANGS })
  for (let round = 0; round < 3; round += 1)
    expect(await ask()).toMatchObject({ ok: true, response: { report: { groups: FOLLOWS } } })
})

test('at a first look while a node hangs, the queues name the nodes, and nobody is dropped on that word', async () => {
  await (
    await second({ nodes: HANGS, listeners: HANGS })
  ).untilTold({ namesSome: true, members: [{ id: RB1 }, { id: RB2 }, { id: RB3 }] })
})

test('while the overview hangs at a first look, the node answers without a name', async () => {
  expect(await (await second({ overview: HANGS })).ask()).toMatchObject({
    ok: true,
    response: { memberId: null, pendingUpdate: expect.any(Promise) as unknown },
  })
})

const CURRENT: Pages = {
  overview: [200, overview(RB2, '4.2.5')],
  flags: [200, [{ name: 'khepri_db', state: 'enabled' }]],
  queues: [200, [replicated('orders')]],
  gauges: [200, currentGauges(RB2)],
  critical: [503, CRITICAL],
}

test.each<[string, Pages, object]>([
  [
    'stopped members',
    { status: [200, status(['leader', 'voter'], ['noproc', 'unknown'], ['noproc', 'unknown'])] },
    { leaderId: null, writesRefused: 'rabbitmq.majority-stopped' },
  ],
  [
    'a non-voter',
    { status: [200, status(['leader', 'voter'], ['follower', 'voter'], ['follower', 'promotable'])] },
    { ineligible: [{ memberId: RB3, setting: 'promotable' }] },
  ],
  [
    'a doubt, if it fails',
    { status: [500, ''], queues: [200, [replicated('orders', { leader: RB2 })]] },
    { writesInDoubt: 'rabbitmq.members-missing' },
  ],
])('on 4.2 the status of a critical queue shows %s', async (_what, pages, word) => {
  await (await second({ ...CURRENT, ...pages })).untilTold({ report: { groups: [{ groupId: 'Khepri' }, word] } })
})

test('on 4.2 without the check of members, the summary says that it counts nodes', async () => {
  await (
    await second({ ...CURRENT, critical: [404, ''] })
  ).untilTold({
    report: { readings: expect.arrayContaining([{ rule: 'rabbitmq.counts-nodes', about: null }]) as unknown },
  })
})

test.each([
  ['running', undefined],
  ['stopped', 'rabbitmq.vhost-down'],
])('a stopped virtual host that is %s on another node', async (state, rule) => {
  const { report } = await (
    await second({
      queues: [200, queues(RB2)],
      stoppedVhosts: [503, { status: 'failed', 'virtual-hosts': ['shop'] }],
      vhosts: [200, [{ name: 'shop', cluster_state: { [RB1]: state, [RB2]: 'stopped', [RB3]: 'nodedown' } }]],
    })
  ).untilTold({
    report: {
      groups: [{}, {}],
      readings: expect.arrayContaining([{ rule: 'rabbitmq.vhost-down', detail: 'shop' }]) as unknown,
    },
  })
  expect(report.groups.map(({ writesRefused }) => writesRefused)).toEqual([undefined, rule])
})

test('alarms, a partition, hidden queues and a clock that is an hour ahead are told', async () => {
  const { untilTold } = await second(
    {
      alarms: [503, ALARMS],
      nodes: [200, [node(RB1, false), { ...node(RB2), partitions: [RB1] }]],
      queues: [200, queues(RB2).slice(0, 3)],
    },
    3_600_000,
  )
  const { report } = await untilTold({
    report: {
      links: [{ peerId: RB1, connected: false }],
      readings: [
        { rule: 'rabbitmq.files-alarm' },
        { rule: 'rabbitmq.disk-alarm' },
        { rule: 'rabbitmq.memory-alarm' },
        { rule: 'rabbitmq.partition', detail: RB1 },
        { rule: 'rabbitmq.queues-hidden', value: 1 },
      ],
    },
  })
  expect(report.vitals?.['clock-offset-ms']).toBeGreaterThan(3_500_000)
})

test('a full node names the client that holds most of its connections', async () => {
  const held = ['mail', 'shop', 'shop'].map((user) => ({ node: RB2, user, name: '10.0.0.5:40112 -> 10.0.0.2:5672' }))
  const { untilTold } = await second({ nodeLimit: [503, { status: 'failed' }], connections: [200, held] })
  const outcome = expect.objectContaining({ kind: 'connect', error: 'connection_max; 2 × shop 10.0.0.5' }) as unknown
  await untilTold({ progress: { requests: expect.arrayContaining([outcome]) as unknown } })
})

test('a failing check of alarms is listed, and hides no alarm', async () => {
  const { untilTold } = await second({ alarms: [500, ''], nodes: [200, [{ ...node(RB2), disk_free_alarm: true }]] })
  await untilTold({
    progress: {
      requests: expect.arrayContaining([
        { name: PATHS.alarms, error: expect.objectContaining({ en: 'status 500 for the alarms' }) },
      ]) as unknown,
    },
    report: { readings: expect.arrayContaining([{ rule: 'rabbitmq.disk-alarm' }]) as unknown },
  })
})

test('a list that cannot be read is told, and the node still answers', async () => {
  await (
    await second({ queues: [200, '[{"name":'] })
  ).untilTold({
    report: {
      groups: [],
      readings: expect.arrayContaining([expect.objectContaining({ rule: 'rabbitmq.queues-unread' })]) as unknown,
    },
  })
})

test.each<[Pages, string, string]>([
  [
    { user: [401, { error: 'not_authorized', reason: 'Login failed' }] },
    'auth-failed',
    'Check the user name and password',
  ],
  [
    { user: [401, { error: 'not_authorised', reason: 'Not management user' }] },
    'no-rights',
    'set_user_tags quorate monitoring',
  ],
  [{ user: [200, { name: 'quorate', tags: ['management'] }] }, 'no-rights', 'set_user_tags quorate monitoring'],
  [{ exchanges: [200, { total_count: 0 }] }, 'no-rights', "set_permissions -p / quorate '^$' '^$' '^$'"],
  [{ overview: [200, overview(RB2, '3.7.28')] }, 'too-old', '3.8.10 and later'],
])('%j is refused with what to do', async (pages, code, hint) => {
  expect(await (await second(pages)).ask()).toMatchObject({
    connectionError: { code, hint: expect.stringContaining(hint) as unknown },
  })
})

test('a closed port may be a drained node, or before 4.3 a paused minority', async () => {
  const { ask, close } = await second()
  close()
  expect(await ask()).toMatchObject({
    connectionError: {
      reachability: 'refused',
      hint: expect.stringMatching(/maintenance mode.*before RabbitMQ 4\.3.*pause_minority/) as unknown,
    },
  })
})

test('nodes on other hosts are found by their names, however long, also if they are down', () => {
  const long = `rabbit@${'server-1.'.repeat(8)}local`
  const members = membersOf(['rabbit@a', long], [], [], {
    self: 'rabbit@a',
    host: '10.0.0.1',
    port: 15672,
    isSecure: false,
  })
  expect(members.map(({ id, addresses }) => [id.length <= 64, addresses])).toEqual([
    [true, ['10.0.0.1:15672']],
    [true, [`${long.slice(7)}:15672`]],
  ])
})
