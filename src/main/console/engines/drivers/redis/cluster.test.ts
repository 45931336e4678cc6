import { expect, test } from 'vitest'
import { buildClusterNodeResponse } from './cluster'
import type { Fields } from './fields'
import {
  at,
  attached,
  withFields,
  hangs,
  NODES,
  NODES_AFTER_FAILOVER,
  PRIMARY,
  REPLICA,
  STATE,
  VALKEY,
  type MockMember,
} from './recorded.fixture'

const PORTS = [27_021, 27_022, 27_023, 27_024, 27_025, 27_026]
const FIRST_ID = '097a92fb5be69eb83774dd7de6f1d0dbeae6a8f1'
const SECOND_ID = '32a1fe84f7112ee394d2985cd4e34ef0357e04ef'

function node(port: number, nodes: string, state: Fields = STATE, changes: Record<string, string> = {}): MockMember {
  const own = nodes.replace(new RegExp(`:${port}@\\S+ `), '$&myself,')
  return (asked) =>
    buildClusterNodeResponse(
      asked(withFields(own.includes('myself,master') ? PRIMARY : REPLICA, { slave0: '', slave1: '', ...changes })),
      state,
      own,
      false,
    )
}

async function clusterOf(first = NODES, ports = PORTS) {
  const plays = new Map<string, MockMember>()
  const look = attached(at(27_022), plays)
  const become = (nodes: string, alive = PORTS, state = STATE) => {
    plays.clear()
    for (const port of alive) plays.set(at(port), node(port, nodes, state))
    return look()
  }
  return { plays, look, become, first: await become(first, ports) }
}

const shardsIn = ({ group }: Awaited<ReturnType<ReturnType<typeof attached>>>): string =>
  PORTS.map((port) => group(port)?.groupId.replace('shard-', '') ?? '-').join('')

test('one node leads to three shards', async () => {
  const { first } = await clusterOf()
  expect(first).toMatchObject({
    label: 'Redis Cluster 7.0.15',
    codes: [],
    text: 'Writes go on. Each of 3 shards can lose 1.',
  })
  expect(shardsIn(first)).toBe('123231')
})

test('a shard keeps its name and its dead primary through a failover', async () => {
  const seen = await (await clusterOf()).become(NODES_AFTER_FAILOVER, PORTS.slice(1))
  expect(seen.text).toBe(
    'Writes go on. 1 of 3 shards cannot lose another member. 127.0.0.1:27021 is refusing connections.',
  )
  expect(seen.group(27_026)).toMatchObject({
    groupId: 'shard-1',
    role: 'primary',
    fence: { value: 7n },
    members: { length: 2 },
  })
})

test('a primary that was replaced before the first look is still missed', async () => {
  const { first } = await clusterOf(NODES_AFTER_FAILOVER, PORTS.slice(1))
  expect([shardsIn(first), first.codes, first.derivation.state]).toEqual(['-23231', ['node-failed'], 'at-risk'])
})

test('an old primary that has not heard of the failover is a second primary of its shard', async () => {
  const { plays, become, look } = await clusterOf()
  await become(NODES_AFTER_FAILOVER)
  plays.set(at(27_021), node(27_021, NODES))
  expect((await look()).codes).toContain('two-primaries')
})

test('shards keep their names when slots move, and a primary that gives all away joins the receiver', async () => {
  const { become } = await clusterOf()
  const moving = await become(
    NODES.replace(' 0-5460', ` 100-5460 [100->-${SECOND_ID}]`).replace(' 10923', ' 0-99 10923'),
  )
  expect([shardsIn(moving), moving.issues, moving.derivation.need]).toEqual([
    '123231',
    ['Number of slots that are migrating on 127.0.0.1:27021: 1.'],
    'well',
  ])
  const emptied = NODES.replace(`slave ${FIRST_ID}`, `slave ${SECOND_ID}`)
    .replace(/27121 master - (.*) 0-5460/, `27121 slave ${SECOND_ID} $1`)
    .replace(' 5461-', ' 0-')
  expect(shardsIn(await become(emptied))).toBe('223232')
})

test.each([FIRST_ID, 'f'.repeat(40)])('a replica that still follows an emptied primary moves too: %s', async (id) => {
  const nodes = NODES.replaceAll(FIRST_ID, id)
  const chained = nodes.replace(/27121 master - (.*) 0-5460/, `27121 slave ${SECOND_ID} $1`).replace(' 5461-', ' 0-')
  const seen = await (await clusterOf(nodes)).become(chained)
  expect([shardsIn(seen), seen.derivation.writes], seen.text).toEqual(['223232', 'accepted'])
})

test('a replica that becomes a primary with slots of its own makes a new shard', async () => {
  const grown = NODES.replace(/27124 slave \S+ (.*)/, '27124 master - $1 10000-10922').replace(
    '5461-10922',
    '5461-9999',
  )
  expect(shardsIn(await (await clusterOf()).become(grown))).toBe('123431')
})

test('one dead primary stops all slots, and the nodes that differ on that are named', async () => {
  const { plays, become, look } = await clusterOf()
  const dead = NODES.replace(/27121 master (.*) connected/, '27121 master,fail $1 disconnected')
  await become(dead, PORTS.slice(1), withFields(STATE, { cluster_state: 'fail', cluster_slots_fail: '5461' }))
  for (const port of [27_025, 27_026])
    plays.set(at(port), node(port, dead.replace('fail', 'fail?'), withFields(STATE, { cluster_slots_pfail: '5461' })))
  const seen = await look()
  expect(seen.text).toBe(
    'Writes have stopped. The cluster is down, as reported by 3 of the 5 responding members: 127.0.0.1:27022, 127.0.0.1:27023 and 127.0.0.1:27024. 127.0.0.1:27021 is refusing connections.',
  )
  expect(seen.issues).toContain(
    'The primary serving 5461 slots is not responding to 127.0.0.1:27025 and 127.0.0.1:27026. A majority has not confirmed the failure yet.',
  )
  expect([seen.group(27_026)?.failover, seen.group(27_022)?.failover]).toEqual(['automatic', 'manual'])
})

test('slots without a primary stop writes, although every shard is whole', async () => {
  const seen = await (
    await clusterOf()
  ).become(
    NODES.replace(' 0-5460', ' 10-5460'),
    PORTS,
    withFields(STATE, { cluster_state: 'fail', cluster_slots_assigned: '16374' }),
  )
  expect(seen).toMatchObject({
    text: expect.stringMatching(/^Writes have stopped/) as string,
    codes: ['redis.cluster-down', 'redis.slots-uncovered'],
    derivation: { need: 'needs-you' },
  })
})

test('a replica that is cut off, or was reset, stops no writes', async () => {
  const { plays, look } = await clusterOf()
  plays.set(
    at(27_026),
    node(
      27_026,
      NODES.replaceAll(' master ', ' master,fail? '),
      withFields(STATE, { cluster_state: 'fail', cluster_slots_pfail: '16384' }),
    ),
  )
  expect((await look()).text).toMatch(/^Writes go on/)
  plays.set(
    at(27_026),
    node(
      27_026,
      '4f95e9bb1bc047726b21320962ec3936d561b700 127.0.0.1:27026@27126 master - 0 0 0 connected',
      withFields(STATE, { cluster_state: 'fail', cluster_slots_assigned: '0' }),
    ),
  )
  const seen = await look()
  expect([seen.text.slice(0, 12), seen.codes.filter((code) => code.startsWith('redis.'))]).toEqual([
    'Writes go on',
    ['redis.left-cluster'],
  ])
})

test('another cluster at the same address is not taken for this one', async () => {
  const seen = await (await clusterOf()).become(NODES.replaceAll(/\b[0-9a-f]{4}(?=[0-9a-f]{36}\b)/g, 'ffff'))
  expect([seen.names.length, seen.said(27_022)?.reason]).toEqual([
    6,
    expect.stringContaining('belongs to another cluster'),
  ])
})

test('Valkey has its own name, and the canary writes to the shard of its slot', async () => {
  const plays = new Map(PORTS.map((port) => [at(port), node(port, NODES, STATE, VALKEY)]))
  const groupIds = new Set<string | undefined>()
  plays.set(at(27_021), (asked) => {
    const answer = node(27_021, NODES, STATE, VALKEY)(asked)
    groupIds.add(answer.canaryGroupId)
    return answer
  })
  const seen = await attached(at(27_021), plays)()
  expect([seen.label, [...groupIds], seen.said(27_024)?.clientAddress]).toEqual([
    'Valkey Cluster 9.1.0',
    ['shard-2'],
    at(27_024),
  ])
})

test.each([
  ['is full', STATE, { maxmemory: '1048576' }],
  ['is alone in calling the cluster down', withFields(STATE, { cluster_state: 'fail' }), {}],
  ['has given up slots, and full coverage is not required', withFields(STATE, { cluster_slots_assigned: '16374' }), {}],
])('writes are partial if one primary %s', async (_story, state, changes) => {
  const { plays, look } = await clusterOf()
  plays.set(at(27_021), node(27_021, NODES, state, changes))
  expect((await look()).derivation).toMatchObject({ writes: 'partial', need: 'needs-you' })
})

test('writes are partial if a whole shard died before the first look, and full coverage is not required', async () => {
  const dead = NODES.replace('27121 master', '27121 master,fail').replace('27126 slave', '27126 slave,fail')
  const plays = new Map(
    PORTS.slice(1, 5).map((port) => [at(port), node(port, dead, withFields(STATE, { cluster_slots_fail: '5461' }))]),
  )
  expect((await attached(at(27_022), plays)()).derivation.writes).toBe('partial')
})

test('writes are partial if a primary has dropped all its slots, and the others still send clients there', async () => {
  const { plays, look } = await clusterOf()
  plays.set(
    at(27_021),
    node(
      27_021,
      NODES.replace(' 0-5460', ''),
      withFields(STATE, { cluster_state: 'fail', cluster_slots_assigned: '10923' }),
    ),
  )
  expect((await look()).derivation.writes).toBe('partial')
})

test.each([
  ['cluster-replica-no-failover yes', NODES.replace('27126 slave', '27126 slave,nofailover')],
  ['(fail)', NODES.replace('27126 slave', '27126 slave,fail')],
  [
    'cluster_size 2',
    NODES.replace(/27123 master - (.*) 10923-16383/, `27123 slave ${SECOND_ID} $1`)
      .replace(/27125 slave \S+/, `27125 slave ${SECOND_ID}`)
      .replace('-10922', '-16383'),
  ],
])('a replica cannot take over: %s', async (setting, nodes) => {
  const { first } = await clusterOf(nodes)
  expect([first.derivation.writes, first.derivation.margin.canLose, first.text]).toEqual([
    'accepted',
    0,
    expect.stringContaining(setting),
  ])
})

test('with two replicas in each shard, the votes allow only one primary to fail at once', async () => {
  const more = [...NODES.matchAll(/^\w{4}(\w+) 127.0.0.1:2702(\d@\S+ slave .*\n)/gm)].map(
    ([, id = '', rest = '']) => `ffff${id} 127.0.0.1:2703${rest}`,
  )
  const { first } = await clusterOf(NODES + more.join(''), [...PORTS, 27_034, 27_035, 27_036])
  expect(first.text).toBe(
    'Writes go on. Each of 3 shards can lose 2. Failovers need a majority of the 3 primaries, so the cluster tolerates 1 of them failing at the same time.',
  )
})

test('the entry of a wiped replica is no member once the node has joined again, at a first look and later', async () => {
  const [old = ''] = NODES.split('\n')
  const stale = `${old.replace('127.0.0.1:27026@27126 slave', ':0@0 slave,fail,noaddr').replace('connected', 'disconnected')}\n`
  const rejoined = NODES.replace('4f95', 'aaaa') + stale
  const lacking = await clusterOf(NODES.replace(`${old}\n`, stale), PORTS.slice(0, 5))
  expect(lacking.first.derivation.state).toBe('at-risk')
  for (const seen of [
    (await clusterOf(rejoined)).first,
    await (await clusterOf()).become(rejoined),
    await lacking.become(rejoined),
  ]) {
    expect(seen).toMatchObject({
      text: 'Writes go on. Each of 3 shards can lose 1.',
      codes: ['redis.stale-node'],
      names: PORTS.map(at),
      derivation: { need: 'well' },
    })
  }
})

test.each([
  ['0', 'not-observed'],
  ['1798224753000', 'node-failed'],
])('a primary times out, and the bus has a ping of %s open: %s', async (ping, code) => {
  const { plays, look, become } = await clusterOf()
  await become(NODES.replace('27121 master - 0', `27121 master - ${ping}`))
  plays.set(at(27_021), hangs)
  expect((await look()).codes.filter((each) => ['not-observed', 'node-failed'].includes(each))).toEqual([code])
})

test('half a line cannot be read', async () => {
  const { first } = await clusterOf(NODES.slice(0, -50))
  expect(first.said(27_022)?.reason).toContain('a line of CLUSTER NODES is malformed')
})
