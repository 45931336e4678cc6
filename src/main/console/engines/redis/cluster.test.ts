import { expect, test } from 'vitest'
import { answerOfNode } from './cluster'
import type { Fields } from './fields'
import { at, attached, changed, NODES, NODES_AFTER_FAILOVER, PRIMARY, REPLICA, STATE, type Play } from './recorded.fixture'

const PORTS = [27_021, 27_022, 27_023, 27_024, 27_025, 27_026]
const FIRST_ID = '097a92fb5be69eb83774dd7de6f1d0dbeae6a8f1'
const SECOND_ID = '32a1fe84f7112ee394d2985cd4e34ef0357e04ef'

function node(port: number, nodes: string, state: Fields = STATE): Play {
  const own = nodes.replace(new RegExp(`:${port}@\\S+ `), '$&myself,')
  return (asked) => answerOfNode(asked(own.includes('myself,master') ? changed(PRIMARY, { slave0: '', slave1: '' }) : REPLICA), state, own, false)
}

async function clusterOf(first = NODES, ports = PORTS) {
  const plays = new Map<string, Play>()
  const look = attached(at(27_022), plays)
  const become = (nodes: string, alive = PORTS, state = STATE) => {
    plays.clear()
    for (const port of alive) plays.set(at(port), node(port, nodes, state))
    return look()
  }
  return { plays, look, become, first: await become(first, ports) }
}

const shardsIn = ({ group }: Awaited<ReturnType<ReturnType<typeof attached>>>): string => PORTS.map((port) => group(port)?.groupId.replace('shard-', '') ?? '-').join('')

test('one node leads to three shards', async () => {
  const { first } = await clusterOf()
  expect(first).toMatchObject({ label: 'Redis Cluster 7.0.15', codes: [], text: 'Writes go on. Each of 3 shards can lose 1.' })
  expect(shardsIn(first)).toBe('123231')
})

test('a shard keeps its name and its dead primary through a failover', async () => {
  const seen = await (await clusterOf()).become(NODES_AFTER_FAILOVER, PORTS.slice(1))
  expect(seen.text).toBe('Writes go on. 1 of 3 shards cannot lose another member. 127.0.0.1:27021 refuses connections.')
  expect(seen.group(27_026)).toMatchObject({ groupId: 'shard-1', role: 'primary', fence: { value: 7n }, members: { length: 2 } })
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
  const moving = await become(NODES.replace(' 0-5460', ` 100-5460 [100->-${SECOND_ID}]`).replace(' 10923', ' 0-99 10923'))
  expect([shardsIn(moving), moving.issues, moving.derivation.need]).toEqual(['123231', ['127.0.0.1:27021 has slots that are migrating: 1.'], 'well'])
  const emptied = NODES.replace(`slave ${FIRST_ID}`, `slave ${SECOND_ID}`).replace(/27121 master - (.*) 0-5460/, `27121 slave ${SECOND_ID} $1`).replace(' 5461-', ' 0-')
  expect(shardsIn(await become(emptied))).toBe('223232')
})

test('a replica that becomes a primary with slots of its own makes a new shard', async () => {
  const grown = NODES.replace(/27124 slave \S+ (.*)/, '27124 master - $1 10000-10922').replace('5461-10922', '5461-9999')
  expect(shardsIn(await (await clusterOf()).become(grown))).toBe('123431')
})

test('one dead primary stops all slots, and the nodes that differ on that are named', async () => {
  const { plays, become, look } = await clusterOf()
  const dead = NODES.replace(/27121 master (.*) connected/, '27121 master,fail $1 disconnected')
  await become(dead, PORTS.slice(1), changed(STATE, { cluster_state: 'fail', cluster_slots_fail: '5461' }))
  for (const port of [27_025, 27_026]) plays.set(at(port), node(port, dead.replace('fail', 'fail?'), changed(STATE, { cluster_slots_pfail: '5461' })))
  const seen = await look()
  expect(seen.text).toBe('Writes have stopped. The cluster is down, by the word of 3 of the 5 members that answer: 127.0.0.1:27022, 127.0.0.1:27023, 127.0.0.1:27024. 127.0.0.1:27021 refuses connections.')
  expect(seen.issues).toContain('The primary of 5461 slots does not answer 127.0.0.1:27025, 127.0.0.1:27026. No majority has confirmed that yet.')
  expect([seen.group(27_026)?.failover, seen.group(27_022)?.failover]).toEqual(['automatic', 'manual'])
})

test('slots without a primary stop writes, although every shard is whole', async () => {
  const seen = await (await clusterOf()).become(NODES.replace(' 0-5460', ' 10-5460'), PORTS, changed(STATE, { cluster_state: 'fail', cluster_slots_assigned: '16374' }))
  expect(seen).toMatchObject({ text: expect.stringMatching(/^Writes have stopped/) as string, codes: ['redis.cluster-down', 'redis.slots-uncovered'], derivation: { need: 'needs-you' } })
})

test('a replica that is cut off, or was reset, stops no writes', async () => {
  const { plays, look } = await clusterOf()
  plays.set(at(27_026), node(27_026, NODES.replaceAll(' master ', ' master,fail? '), changed(STATE, { cluster_state: 'fail', cluster_slots_pfail: '16384' })))
  expect((await look()).text).toMatch(/^Writes go on/)
  plays.set(at(27_026), node(27_026, '4f95e9bb1bc047726b21320962ec3936d561b700 127.0.0.1:27026@27126 master - 0 0 0 connected', changed(STATE, { cluster_state: 'fail', cluster_slots_assigned: '0' })))
  const seen = await look()
  expect([seen.text.slice(0, 12), seen.codes.filter((code) => code.startsWith('redis.'))]).toEqual(['Writes go on', ['redis.left-cluster']])
})

test('another cluster at the same address is not taken for this one', async () => {
  const seen = await (await clusterOf()).become(NODES.replaceAll(/\b[0-9a-f]{4}(?=[0-9a-f]{36}\b)/g, 'ffff'))
  expect([seen.names.length, seen.said(27_022)?.reason]).toEqual([6, expect.stringContaining('belongs to another cluster')])
})

test('half a line cannot be read', async () => {
  const { first } = await clusterOf(NODES.slice(0, -50))
  expect(first.said(27_022)?.reason).toContain('a line of CLUSTER NODES is malformed')
})
