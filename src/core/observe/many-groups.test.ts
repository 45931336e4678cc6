import { describe, expect, test } from 'vitest'
import { unknown, type ClusterMoment, type GroupObservation, type NodeObservation } from '../observation'
import { responding, expectedMembers, momentOf, NOW, unreachable, type ObservationOptions } from './cluster.fixture'
import { broker, BROKERS, brokers, queueReport } from './groups.fixture'
import {
  DEFAULT_THRESHOLDS,
  derive,
  deriveGroupById,
  eventsBetween,
  listGroups,
  buildDerivationState,
  advanceDerivationState,
  samplesOfLag,
  renderMessage,
  withShownGroups,
  type GroupQuery,
} from './index'

const told = (moment: ClusterMoment, prior: readonly ClusterMoment[] = []) => {
  const { state, need, sentence, issues } = derive(moment, moment.atMs, undefined, prior)
  return [state, need, renderMessage(sentence), ...issues.map(({ key }) => key)]
}
const events = (before: ClusterMoment, after: ClusterMoment): string[] =>
  eventsBetween(before, after, undefined, buildDerivationState([before])).map(({ sentence }) => renderMessage(sentence))
const member = (id: string, said: ObservationOptions, more: Partial<GroupObservation>): NodeObservation =>
  broker(
    id,
    responding(id, said).groups.map((each) => ({ ...each, ...more })),
  )

describe('4,180 queues on three brokers', () => {
  const [mq1, mq2, mq3] = brokers(4_180) as [NodeObservation, NodeObservation, NodeObservation]
  const at = (observations: readonly NodeObservation[], laterMs = 0) =>
    momentOf(observations, expectedMembers(BROKERS), NOW + laterMs)
  const calm = at([mq1, mq2, mq3])
  const killed = at([mq1, mq2, unreachable('mq3', 'refused', NOW + 100)], 100)
  const elected = (said: NodeObservation) =>
    broker(
      said.nodeId,
      said.groups.map((word, i) =>
        word.leaderId === 'mq3' ? queueReport(said.nodeId, i, { leaderId: 'mq1', term: 4 }) : word,
      ),
    )
  const after = at([elected(mq1), elected(mq2), unreachable('mq3', 'refused', NOW + 2_000)], 2_000)

  test('charts get the largest lag of a broker in any of its queues', () => {
    const behind = (word: GroupObservation, i: number) =>
      i === 3 || i === 6 ? queueReport('mq2', i, { committed: 100 - 10 * i }) : word
    const samples = samplesOfLag(
      derive(
        at(brokers(9).map((said) => (said.nodeId === 'mq2' ? broker('mq2', said.groups.map(behind)) : said))),
        NOW,
      ),
    )
    expect(
      samples
        .filter(({ peerId }) => peerId === 'mq2')
        .map(({ nodeId, value }) => [nodeId, value])
        .sort(),
    ).toEqual([
      ['mq1', 60],
      ['mq3', 0],
    ])
  })

  test('one sentence speaks for all, and a dead broker raises two issues', () => {
    expect(told(calm)).toEqual(['quorate', 'well', 'Writes go on. Each of 4,180 queues can lose 1.'])
    expect(told(killed, [calm])).toEqual([
      'no-quorum',
      'needs-you',
      'Writes go on for 2,787 of 4,180 queues. 1,393 of 4,180 queues are not accepting writes (q2, q5, q8, …). 2,787 of 4,180 queues cannot lose another member. mq3 is refusing connections.',
      'no-leader@groups',
      'node-failed:mq3',
    ])
    expect(told(after, [calm, killed])).toEqual([
      'at-risk',
      'needs-you',
      'Writes go on. 4,180 of 4,180 queues cannot lose another member. mq3 is refusing connections (for 1 s).',
      'node-failed:mq3',
    ])
    expect(told(calm, [calm, killed, after])).toEqual(told(calm))
  })

  test('what happens to many is one event', () => {
    expect(events(calm, killed)).toEqual([
      'mq3 stopped responding: the connection was refused.',
      'Queue q2: mq3 is no longer leader in term 3. The same applies to 1,392 more (q5, q8, q11, …).',
    ])
    expect(events(killed, after)).toContain(
      'Queue q2: mq1 was elected leader in term 4. The same applies to 1,392 more (q5, q8, q11, …).',
    )
    expect(events(calm, at(brokers(4_180)))).toEqual([])
  })

  test('two queues that one broker has lost stand first, and the others may not be restarted', () => {
    const lacking = at([
      mq1,
      mq2,
      broker(
        'mq3',
        mq3.groups.filter(({ groupId }) => groupId !== 'q3000' && groupId !== 'q4'),
      ),
    ])
    const later = at(
      lacking.observations.map((each) => ({ ...each, atMs: NOW + 15_000 })),
      15_000,
    )
    const found = derive(later, later.atMs, undefined, [calm, lacking])
    expect(renderMessage(found.sentence)).toBe(
      'Writes go on. 2 of 4,180 queues cannot lose another member. Queue q4: mq3 is not following the leader.',
    )
    expect(found.groups.slice(0, 3).map(({ groupId }) => groupId)).toEqual(['q4', 'q3000', 'q0'])
    expect(found.issues.map(({ key, groups }) => [key, groups])).toEqual([
      ['quorum-at-risk@groups', { count: 2, worst: ['q4', 'q3000'] }],
    ])
    expect(found.totals?.members.map(({ leads, neededBy }) => [leads, neededBy])).toEqual([
      [1_394, 2],
      [1_393, 2],
      [1_393, 0],
    ])
    expect(withShownGroups(lacking, found).observations.map(({ groups }) => groups.length)).toEqual([100, 100, 98])
  })

  test('a queue that the brokers learn of one after the other, or forget so, alarms nobody', () => {
    const more = (said: NodeObservation) => broker(said.nodeId, [...said.groups, queueReport(said.nodeId, 4_180)])
    const story = [
      calm,
      at([more(mq1), mq2, mq3]),
      at([more(mq1), more(mq2), mq3]),
      at([mq1, mq2, mq3].map(more)),
      at([mq1, more(mq2), more(mq3)]),
      at([mq1, mq2, more(mq3)]),
      calm,
    ]
    let prior = buildDerivationState([])
    const seen = story.map((moment, i) => {
      const { state, totals } = derive(moment, NOW, undefined, prior)
      const news = eventsBetween(story[i - 1] ?? null, moment, undefined, prior)
      prior = advanceDerivationState(prior, moment)
      return `${state} ${totals?.total} ${news.length}`
    })
    expect(seen).toEqual([4_180, 4_180, 4_180, 4_181, 4_180, 4_180, 4_180].map((total) => `quorate ${total} 0`))
  })

  test('a lag is found by its figures alone, and lists are filtered and paged', () => {
    const busy = at([broker('mq1', mq1.groups.with(3_999, queueReport('mq1', 3_999, { committed: 9_100 }))), mq2, mq3])
    const prior = buildDerivationState([calm])
    const list = (query: Partial<GroupQuery>) =>
      listGroups(
        { text: '', only: null, order: 'worst', offset: 0, limit: 2, held: [], ...query },
        busy,
        DEFAULT_THRESHOLDS,
        prior,
      )
    const names = (query: Partial<GroupQuery>) => [
      list(query).matching,
      ...list(query).rows.map(({ groupId }) => groupId),
    ]
    expect([names({}), names({ only: 'lagging' }), names({ text: 'Q41', order: 'name', offset: 1 })]).toEqual([
      [4_180, 'q3999', 'q0'],
      [1, 'q3999'],
      [91, 'q410', 'q411'],
    ])
    expect(list({ held: ['q0', 'q77', 'gone'] }).held.map(({ groupId }) => groupId)).toEqual(['q77'])
    expect(
      deriveGroupById('q3999', busy, DEFAULT_THRESHOLDS, prior)?.derivation.lag.map(({ entries }) => entries),
    ).toEqual([9_000n, 9_000n])
    expect(deriveGroupById('gone', busy, DEFAULT_THRESHOLDS, prior)).toBeNull()
  })

  test('a lag is counted as the engine says, and any field of a word may change its verdict', () => {
    const word = queueReport('mq1', 0, { committed: 9_100 })
    const late = at([
      broker(
        'mq1',
        mq1.groups.with(0, {
          ...word,
          log: { ...word.log, committedEarlier: { unit: 'entries', lineage: 'q0', value: 100n } },
        }),
      ),
      mq2,
      mq3,
    ])
    expect(told(late, [calm])).toEqual(told(calm))
    const saying = (more: Partial<GroupObservation>) =>
      at([
        mq1,
        broker('mq2', mq2.groups.with(0, { ...queueReport('mq2', 0), leaderId: unknown('not-reported'), ...more })),
        mq3,
      ])
    expect([told(saying({}))[0], told(saying({ followsUnnamed: true }), [saying({})])[0]]).toEqual([
      'at-risk',
      'quorate',
    ])
  })

  test('a single look counts a broker that only its queues name', () => {
    expect(told(momentOf([elected(mq1), elected(mq2)], expectedMembers(['mq1', 'mq2'])))[2]).toBe(
      'Writes go on. 4,180 of 4,180 queues cannot lose another member. mq3 is not responding.',
    )
  })

  test('what a broker says of itself reaches the sentence', () => {
    const full = at([{ ...mq1, storage: { usedBytes: 90n, inUseBytes: 90n, quotaBytes: 100n } }, mq2, mq3])
    expect(told(full)[2]).toBe(
      'Writes go on. Each of 4,180 queues can lose 1. The database on mq1 is using 90 % of its quota (warning at 80 %).',
    )
  })
})

test('shards: each member has its role, and one shard stops alone', () => {
  const shard = (name: string) =>
    ['1', '2'].map((end) =>
      member(
        name + end,
        {
          groupId: name,
          voters: [`${name}1`, `${name}2`],
          rule: 'primary',
          leader: `${name}1`,
          role: end === '1' ? 'primary' : 'replica',
          applied: 90,
        },
        { kind: 'shard' },
      ),
    )
  const all = ['a', 'b', 'c'].flatMap(shard)
  const calm = momentOf(all, expectedMembers(all.map(({ nodeId }) => nodeId)))
  const found = derive(calm, NOW)
  expect(found.topology.nodes.map(({ role }) => role)).toEqual([
    'primary',
    'replica',
    'primary',
    'replica',
    'primary',
    'replica',
  ])
  expect(samplesOfLag(found).map(({ peerId, value }) => [peerId, value])).toEqual([
    ['a2', 10],
    ['b2', 10],
    ['c2', 10],
  ])
  const lost = {
    ...calm,
    observations: [...all.slice(0, 4), unreachable('c1', 'refused'), unreachable('c2', 'refused')],
  }
  expect(told(lost, [calm]).slice(0, 3)).toEqual([
    'no-quorum',
    'needs-you',
    'Writes go on for 2 of 3 shards. 1 of 3 shards is not accepting writes (c). c1 and c2 are refusing connections.',
  ])
})

describe('groups that take no writes', () => {
  const data = (id: string, leader = 'r1') =>
    member(
      id,
      { groupId: 'cache', voters: ['r1', 'r2'], rule: 'primary', leader, role: id === leader ? 'primary' : 'replica' },
      { kind: 'data', fence: unknown('not-reported') },
    )
  const watcher = (id: string, needed = 2) =>
    member(
      id,
      { groupId: 'watchers', voters: ['s1', 's2', 's3'], leader: 'r1', role: 'observer' },
      { kind: 'watchers', needed },
    )
  const of = (...observations: NodeObservation[]) =>
    momentOf(observations, expectedMembers(['r1', 'r2', 's1', 's2', 's3']))
  const calm = of(data('r1'), data('r2'), watcher('s1'), watcher('s2'), watcher('s3'))

  test('without its watchers the data goes on, and nobody can fail over', () => {
    const own = 'Writes go on. r1 is the leader. 1 standby is following; can lose 1.'
    expect(told(calm)).toEqual(['quorate', 'well', `${own} 3 of 3 sentinels agree; they can lose 1.`])
    expect(told(of(data('r1'), data('r2'), watcher('s1'), watcher('s2'), unreachable('s3')))).toEqual([
      'at-risk',
      'watch',
      `${own} 2 of 3 sentinels agree; losing one more would prevent failovers. s3 is unreachable.`,
      'node-failed:s3',
    ])
    expect(told(of(data('r1'), data('r2'), watcher('s1', 3), watcher('s2', 3), unreachable('s3')))).toEqual([
      'at-risk',
      'needs-you',
      'Writes go on. r1 is the leader. 1 standby is following. No failover is possible: 2 of 3 sentinels agree, and a failover needs 3. s3 is unreachable.',
      'quorum-lost@watchers',
      'node-failed:s3',
    ])
  })

  test('fault tolerance is unknown while the watchers are', () => {
    const unseen = of(data('r1'), data('r2'), watcher('s1'))
    expect(told(unseen)[2]).toContain('Fault tolerance is unknown. It is unknown whether a failover is possible.')
  })

  test('a new primary is an event, and watchers alone do not say that writes go on', () => {
    const watchers = calm.observations.slice(2)
    expect(events(calm, of(unreachable('r1', 'refused'), data('r2', 'r2'), ...watchers))).toContain(
      'Group cache: r2 is accepting writes as primary.',
    )
    expect(told(of(unreachable('r1', 'refused'), unreachable('r2', 'refused'), ...watchers))[0]).toBe('no-quorum')
  })

  test('without the meta group streams go on', () => {
    const server = (id: string) =>
      broker(id, [
        ...[0, 1].map((at) => ({ ...queueReport(id, at), kind: 'stream' as const })),
        { ...queueReport(id, 9, { leaderId: null }), groupId: 'meta', kind: 'meta' as const },
      ])
    expect(told(momentOf(BROKERS.map(server), expectedMembers(BROKERS)))).toEqual([
      'at-risk',
      'needs-you',
      'Writes go on. Each of 2 streams can lose 1. Nothing can be created or changed: the meta group has no quorum.',
      'no-leader@meta',
    ])
  })
})
