/** What the three nodes say of their queues, and what follows from it. */
import * as v from 'valibot'
import { expect, test } from 'vitest'
import { unreachableObservation, type NodeObservation, type Reachability } from '#core/observation'
import { derive } from '#core/observe'
import { buildObservation } from '../../polling/observation-builders'
import { buildQueueList, QUEUES_MAX, SCHEMAS } from './responses'
import { parseGauges } from './gauges'
import { QueueGroups } from './queue-groups'
import { gauges, node, SPECIAL_CHARACTER_NAME, queues, quorumQueue, RB1, RB2, RB3 } from './recorded.fixture'

interface Pages {
  readonly list: unknown
  readonly gauges?: string
  readonly listedAtMs?: number
  readonly isListOld?: boolean
  readonly down?: string
}

const about = (nodeId: string) => ({
  clusterId: 'c',
  nodeId,
  name: nodeId,
  atMs: 0,
  source: { endpoint: '', path: 'direct' as const },
})
const silent = (name: string, why: Exclude<Reachability, 'ok'>) => unreachableObservation(about(name), why, '')
const seen = (...observations: NodeObservation[]) =>
  derive(
    {
      clusterId: 'c',
      atMs: 0,
      observations,
      expected: [RB1, RB2, RB3].map((id) => ({ id, name: id, endpoint: '', voter: true })),
    },
    0,
  )

function nodeCalled(self: string) {
  const kept = new QueueGroups()
  return (nowMs: number, pages: Pages): NodeObservation => ({
    ...about(self),
    ...buildObservation({
      rttMs: 1,
      version: '3.10.8',
      groups: kept.update({
        self,
        nowMs,
        isListOld: pages.isListOld ?? false,
        list: { value: buildQueueList(v.parse(SCHEMAS.queues, pages.list)), requestedAtMs: pages.listedAtMs ?? nowMs },
        gauges: pages.gauges === undefined ? null : { value: parseGauges(pages.gauges), requestedAtMs: nowMs },
        nodes: v.parse(
          SCHEMAS.nodes,
          [RB1, RB2, RB3].map((name) => node(name, name !== pages.down)),
        ),
      }).groups,
    }),
  })
}

const well = (name: string, index: number | bigint = 2): Pages => ({
  list: queues(RB1),
  gauges: gauges(name, 1, index, name === RB1),
})
function cluster() {
  const [one, two, three] = [nodeCalled(RB1), nodeCalled(RB2), nodeCalled(RB3)]
  return { one, two, three, first: [one(0, well(RB1)), two(0, well(RB2)), three(0, well(RB3))] as const }
}

test('each quorum queue is a group with exact indexes, also if its name breaks the format of Prometheus', () => {
  const { groups } = nodeCalled(RB2)(0, well(RB2, 2n ** 53n + 1n))
  const at = { value: 9_007_199_254_740_993n }
  const told = {
    kind: 'queue',
    role: 'follower',
    leaderId: RB1,
    fence: { value: 1n },
    log: { last: at, committed: at, applied: at },
  }
  expect(groups).toMatchObject([
    { groupId: 'orders', ...told },
    { groupId: `shop/${SPECIAL_CHARACTER_NAME}`, ...told },
  ])
  expect(groups[0]?.members).toBe(groups[1]?.members)
})

test('groups are the very same objects until something in them changes', () => {
  const { two, first } = cluster()
  expect(two(2_000, well(RB2)).groups).toBe(first[1].groups)
  const { groups } = two(4_000, {
    ...well(RB2),
    gauges: gauges(RB2, 1, 2, false).replace(
      'commit_index{vhost="/",queue="orders"} 2',
      'commit_index{vhost="/",queue="orders"} 3',
    ),
  })
  expect(groups.map((group, at) => group === first[1].groups[at])).toEqual([false, true])
})

test('a node without the Prometheus plugin has unknown positions, and still counts', () => {
  const {
    first: [one, two],
  } = cluster()
  const three = nodeCalled(RB3)(0, { list: queues(RB1) })
  expect(three.groups[0]).toMatchObject({
    fence: { unknown: 'not-reported' },
    log: { committed: { unknown: 'not-reported' } },
  })
  expect(seen(one, two, three)).toMatchObject({ state: 'quorate', issues: [] })
})

test('gauges of different times are no lag, but a follower that stays behind has some', () => {
  const { one, two, three } = cluster()
  const rounds = [1, 2, 3, 4, 5, 6].map((step) =>
    seen(
      one(step * 5_000, well(RB1, step * 50_000)),
      two(step * 5_000, well(RB2, (step - 1) * 50_000 + 2)),
      three(step * 5_000, well(RB3)),
    ),
  )
  expect(new Set(rounds.flatMap(({ issues }) => issues.map(({ code, nodeId }) => `${code} ${nodeId}`)))).toEqual(
    new Set([`replication-lag ${RB3}`]),
  )
})

test('after the leader is killed, old terms beside a new leader never show two leaders in one term', () => {
  const { two, three } = cluster()
  const left = [RB3, RB2]
  const pages = (name: string, leader: string | null, term: number): Pages => ({
    list: queues(leader, left),
    gauges: gauges(name, term, 2, name === RB2 && term === 2),
    down: RB1,
  })
  const rounds = [
    [two(2_000, pages(RB2, null, 1)), three(2_000, pages(RB3, null, 1))],
    [two(4_000, pages(RB2, RB2, 1)), three(4_000, { ...well(RB3), listedAtMs: 0, down: RB1 })],
    [two(6_000, pages(RB2, RB2, 2)), three(6_000, pages(RB3, RB2, 1))],
    [two(8_000, pages(RB2, RB2, 2)), three(8_000, pages(RB3, RB2, 2))],
  ].map((answers) => seen(silent(RB1, 'refused'), ...answers))
  expect(rounds.map(({ state }) => state)).toEqual(['unknown', 'unknown', 'at-risk', 'at-risk'])
  expect(new Set(rounds.flatMap(({ issues }) => issues.map(({ code }) => code)))).toEqual(new Set(['node-failed']))
  expect(rounds[3]).toMatchObject({ leader: { value: RB2 }, fence: { value: { value: 2n } } })
})

test.each<[string, Omit<Pages, 'gauges'>]>([
  ['names no leader', { list: queues(null, [RB3, RB2]) }],
  ['does not come', { list: queues(RB1), listedAtMs: 0, isListOld: true }],
])('while the leader hangs and the list %s, the gauges tell who was elected', (_what, list) => {
  const { two, three } = cluster()
  const after = (atMs: number, term: number, both: boolean) =>
    seen(
      silent(RB1, 'timeout'),
      two(atMs, { ...list, gauges: gauges(RB2, term, 3, true) }),
      three(atMs, { ...list, gauges: gauges(RB3, term, 3, both) }),
    )
  const early = seen(
    silent(RB1, 'timeout'),
    two(190_000, { ...list, gauges: gauges(RB2, 2, 3, true) }),
    three(190_000, { ...list, gauges: gauges(RB3, 1, 2, false) }),
  )
  expect(early.state).toBe('unknown')
  expect(after(200_000, 2, false)).toMatchObject({
    state: 'at-risk',
    leader: { value: RB2 },
    fence: { value: { value: 2n } },
  })
  // The earlier leader goes on showing its count.
  expect(after(205_000, 3, true).issues.map(({ code }) => code)).toEqual(['node-failed'])
})

test('a list that began while the leader hung still names it, and is not believed; two lists that name it are', () => {
  const { three } = cluster()
  const at = (nowMs: number, listedAtMs: number) =>
    three(nowMs, { list: queues(RB1), listedAtMs, gauges: gauges(RB3, 2, 3, false) }).groups[0]?.leaderId
  const none = { unknown: 'not-measured' }
  expect([at(10_000, 0), at(40_000, 20_000), at(42_000, 20_000), at(44_000, 44_000)]).toEqual([none, none, none, RB1])
})

test('an old list without gauges tells no leader', () => {
  expect(nodeCalled(RB2)(0, { list: queues(RB1), isListOld: true }).groups[0]).toMatchObject({
    role: { unknown: 'not-measured' },
    leaderId: { unknown: 'not-measured' },
  })
})

test('the last node of three has no leader', () => {
  expect(
    seen(
      silent(RB1, 'refused'),
      silent(RB2, 'timeout'),
      cluster().three(2_000, { list: queues(null, [RB3]), gauges: gauges(RB3, 1, 2, false) }),
    ).state,
  ).toBe('no-quorum')
})

test('nodes whose queues have not been read are not taken for new', () => {
  expect(
    seen(
      ...[RB1, RB2, RB3].map((name) => ({
        ...about(name),
        ...buildObservation({ rttMs: 1, version: '', groups: [] }),
      })),
    ).state,
  ).toBe('unknown')
})

test('without quorum queues the nodes form a group', () => {
  const answer = (name: string): NodeObservation => ({
    ...about(name),
    ...buildObservation({ rttMs: 1, version: '', groups: new QueueGroups().nodeGroup([RB1, RB2, RB3]) }),
  })
  expect(seen(answer(RB1), answer(RB2), answer(RB3))).toMatchObject({
    state: 'quorate',
    margin: { canLose: 1 },
    issues: [],
  })
  expect(seen(answer(RB1), answer(RB2), silent(RB3, 'refused')).state).toBe('at-risk')
})

test('the list is bounded, and names that would be the same are told apart', () => {
  const one = { ...quorumQueue('/', 'shop/a', RB1, []), online: [] }
  const list = buildQueueList(
    v.parse(SCHEMAS.queues, [
      one,
      { ...one, vhost: 'shop', name: 'a' },
      ...Array.from({ length: QUEUES_MAX }, (_each, at) => ({ ...one, name: String(at) })),
    ]),
  )
  expect([list.watched.length, list.leftOut, list.watched[0]?.groupId, list.watched[1]?.groupId]).toEqual([
    QUEUES_MAX,
    2,
    'shop/a',
    'a (shop)',
  ])
})
