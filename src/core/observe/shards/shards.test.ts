import { expect, test } from 'vitest'
import type { ClusterMoment, GroupObservation, Move, SagaSummary, ShardTable } from '../../observation'
import { responding, NOW } from '../cluster.fixture'
import { derive, eventsBetween, buildDerivationState, renderMessage } from '../index'
import { entry, SHOP, shop } from './shards.fixture'

const told = (moment: ClusterMoment, prior: readonly ClusterMoment[] = []) => {
  const { state, need, sentence, issues } = derive(moment, moment.atMs, undefined, prior)
  return [
    state,
    need,
    renderMessage(sentence),
    ...issues.map(({ key }) => key).filter((key) => !key.startsWith('node-failed')),
  ]
}
const events = (before: ClusterMoment, after: ClusterMoment): string[] =>
  eventsBetween(before, after, undefined, buildDerivationState([before])).map(({ sentence }) => renderMessage(sentence))
const reworded = (
  moment: ClusterMoment,
  change: (words: readonly GroupObservation[], nodeId: string) => readonly GroupObservation[],
): ClusterMoment => ({
  ...moment,
  observations: moment.observations.map((each) => ({ ...each, groups: change(each.groups, each.nodeId) })),
})
const CALM = ['quorate', 'well', 'Writes go on. Each of 4 groups can lose 1.']
const MOVE: Move = { id: 1, slots: '240-281', from: 2, to: 5, state: 'moving', failure: null }
const growing = (move: Partial<Move> = {}, version = 2): ShardTable => ({
  ...SHOP,
  version,
  nextGroupId: 6,
  nextMoveId: 2,
  groups: [...SHOP.groups, entry(5, '', ['n1', 'n3', 'n4'])],
  moves: [{ ...MOVE, ...move }],
})

test('a group that has lost its majority costs its own slots', () => {
  expect(told(shop())).toEqual(CALM)
  const table = { ...SHOP, groups: SHOP.groups.with(2, entry(3, '522-771', ['n3', 'n1', 'n5'])) }
  expect(told(shop({ table, down: ['n2', 'n4'] })).slice(0, 3)).toEqual([
    'no-quorum',
    'needs-you',
    'Writes go on for 3 of 4 groups. Group 2 (282 of 1,024 slots) has lost its majority.',
  ])
  expect(told(shop({ down: ['n4', 'n5'] }))[2]).toBe(
    'Writes go on for 2 of 4 groups. Groups 2, 3 (532 of 1,024 slots) have lost their majority.',
  )
  expect(told(shop({ down: ['n4'] }))).toEqual([
    'at-risk',
    'needs-you',
    'Writes go on. 2 of 4 groups cannot lose another member. The configuration group can lose 1. n4 is down.',
  ])
})

test('a group whose members are all stopped is known from the table, and a stopped cluster keeps its last table', () => {
  const lost = shop({ down: ['n2', 'n4', 'n5'], how: 'stopped', deciders: ['n1', 'n2', 'n3'] })
  expect(told(lost).slice(0, 3)).toEqual([
    'no-quorum',
    'needs-you',
    'Writes go on for 2 of 4 groups. Groups 2, 3 (532 of 1,024 slots) have lost their majority.',
  ])
  expect(derive(lost, NOW).shards?.groups[1]).toMatchObject({ state: 'lost', bytes: { unknown: 'unreachable' } })
  const stopped = derive(
    shop({ down: ['n1', 'n2', 'n3', 'n4', 'n5'], how: 'stopped', laterMs: 9_000 }),
    NOW + 9_000,
    undefined,
    [shop()],
  )
  expect([stopped.state, stopped.issues, stopped.shards?.isStale, stopped.shards?.groups.length]).toEqual([
    'stopped',
    [],
    true,
    4,
  ])
})

test('a lost configuration group costs locks and changes only', () => {
  const table = { ...SHOP, groups: SHOP.groups.map((each) => entry(each.id, each.slots, ['n3', 'n4', 'n5'])) }
  expect(told(shop({ table, down: ['n1', 'n2'], deciders: ['n1', 'n2', 'n3'] }))).toEqual([
    'at-risk',
    'needs-you',
    'Writes go on. Each of 4 groups can lose 1. The configuration group has no quorum, which affects only locks and changes to the slot table. n1 and n2 are down.',
    'quorum-lost@meta',
  ])
  const recorded = { ...shop({ table, down: ['n1', 'n2'], deciders: ['n1', 'n2', 'n3'] }), expected: [] }
  expect(derive(recorded, NOW).shards?.configuration.state).toBe('lost')
})

test('a group that is being founded raises no alarm', () => {
  const founding = reworded(shop({ table: growing() }), (words, nodeId) =>
    words.filter(({ groupId }) => groupId !== '5' || nodeId === 'n1'),
  )
  expect(told(founding, [shop()])).toEqual([
    'quorate',
    'well',
    'Writes go on. Each of 4 groups can lose 1. A move of 42 slots is in progress.',
  ])
  expect(events(shop(), founding)).toEqual(['Group 5 was added.', '42 slots have started moving.'])
  expect(events(founding, shop({ table: growing({ state: 'done' }, 3) }))).toEqual([
    '42 slots have moved from group 2 to group 5.',
  ])
})

test('a replica that joins and one that has left raise no alarm', () => {
  const changing = reworded(shop(), (words, nodeId) => {
    const shard = { slots: '', keys: 0, bytes: 0, prepared: [], preparedCount: 0, lastWaitedMs: null, sagas: [] }
    const outside = responding(nodeId, {
      groupId: '1',
      voters: ['n2', 'n3', 'n5'],
      leader: null,
      term: 0,
      applied: 0,
      committed: 0,
      last: 0,
    }).groups.map((word) => ({ ...word, kind: 'shard' as const, shard }))
    const members = responding(nodeId, { learners: ['n4'] }).groups[0]?.members ?? []
    return nodeId === 'n4' || nodeId === 'n5'
      ? [...words, ...outside]
      : words.map((word) => (word.groupId === '1' ? { ...word, members } : word))
  })
  expect(told(changing, [shop()])).toEqual(CALM)
  expect(derive(changing, NOW).shards?.groups[0]).toMatchObject({
    keys: 100,
    members: [{ nodeId: 'n1' }, { nodeId: 'n2' }, { nodeId: 'n3' }, { nodeId: 'n4' }],
  })
})

test('a transaction in doubt is merged over its groups, and holds up a move', () => {
  const holds = (key: string, forMs: number) => ({
    prepared: [{ id: 't7', coordinator: 3, groups: [1, 3, 4], keys: [key], keyCount: 1, forMs }],
    preparedCount: 1,
  })
  const says = { 1: holds('ann', 4_000), 4: holds('ben', 3_900) }
  const blocked = shop({ says, down: ['n4', 'n5'] })
  expect(derive(blocked, NOW).shards?.inDoubt).toEqual([
    {
      id: 't7',
      coordinator: 3,
      groups: [1, 3, 4],
      holders: [
        { group: 1, keys: ['ann'], keyCount: 1 },
        { group: 4, keys: ['ben'], keyCount: 1 },
      ],
      sinceAtMs: NOW - 4_000,
      forMs: 4_000,
      waitsFor: [3],
      isBlocked: true,
    },
  ])
  expect(told(blocked)[2]).toMatch(/their majority\. 1 transaction is in doubt and is waiting for group 3\.$/)
  const progress = [{ id: 1, copiedBytes: 5, totalBytes: 9, waitsFor: { transaction: 't7' } }]
  expect(told(shop({ says, table: growing(), progress })).slice(3)).toEqual(['transaction-in-doubt', 'move-waits'])
  expect(told(shop({ table: growing(), progress })).slice(3)).toEqual([])
})

test('sagas that members do not name are counted over all groups', () => {
  const says = {
    1: { sagasLeftOut: { unfinished: 2, finished: 8 } },
    4: { sagasLeftOut: { unfinished: 1, finished: 0 } },
  }
  expect(derive(shop({ says }), NOW).shards?.sagasLeftOut).toEqual({ unfinished: 3, finished: 8 })
})

test('a stuck saga is an issue, and a failed move and an uneven group inform', () => {
  const saga: SagaSummary = {
    id: 's1',
    state: 'turning-back',
    steps: [],
    failure: 'mismatch',
    waitsFor: { key: 'seat' },
    forMs: 5_000,
  }
  expect(told(shop({ says: { 1: { sagas: [saga] } } }))).toEqual([
    'quorate',
    'watch',
    `${CALM[2]} A saga (s1) is waiting for seat to hold the value that its compensating step expects.`,
    'saga-stuck',
  ])
  const failed = shop({ table: growing({ state: 'taken-back', failure: 'no-space' }, 3) })
  expect(told(failed)).toEqual([
    'quorate',
    'well',
    'Writes go on. Each of 5 groups can lose 1.',
    'move-taken-back',
    'group-over-bound',
  ])
  expect(events(shop({ table: growing() }), failed)).toEqual([
    'The move of 42 slots from group 2 to group 5 was rolled back: the target’s disk is full.',
  ])
})
