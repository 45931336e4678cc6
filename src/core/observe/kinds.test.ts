import { describe, expect, test } from 'vitest'
import type { ClusterMoment, GroupObservation } from '../observation'
import { responding, NOW, unreachable } from './cluster.fixture'
import { derive, eventsBetween, samplesOf, renderMessage, timelineOf } from './index'
import { leaderless, ordered, type OrderedScenario } from './kinds.fixture'

function told(moment: ClusterMoment) {
  const { state, margin, issues, sentence } = derive(moment, NOW)
  return [
    state,
    margin.canLose,
    issues
      .map(({ code }) => code)
      .filter((code) => code !== 'node-failed')
      .join(),
    renderMessage(sentence),
  ]
}
const events = (before: ClusterMoment, after: ClusterMoment): string[] =>
  eventsBetween(before, after).map(({ sentence }) => renderMessage(sentence))
const witnesses = ['w1', 'w2']
const WITHOUT_HEAD = { epoch: 2, members: ['n2', 'n3'] }

describe('a chain or a star', () => {
  test.each<[string, OrderedScenario, string, number, string, string]>([
    [
      'as configured',
      {},
      'quorate',
      1,
      '',
      'Writes go on. n1 is the head and n3 is the tail (configuration 1). Can lose 1 more: 2 of 3 must agree on the membership.',
    ],
    [
      'with witnesses',
      { route: 'star', witnesses },
      'quorate',
      2,
      '',
      'n1 is the primary (configuration 1). Can lose 2 more: 3 of 5',
    ],
    [
      'with more witnesses than it needs',
      { witnesses: [...witnesses, 'w3', 'w4'] },
      'quorate',
      2,
      '',
      'Can lose 2 more: at least one member with the data must remain.',
    ],
    ['a witness dies', { witnesses, down: ['w1'] }, 'at-risk', 1, '', 'w1 is down. Can lose 1 more'],
    [
      'the tail dies',
      { down: ['n3'] },
      'no-quorum',
      -1,
      'quorum-lost',
      'Every write is waiting for n3, or for a new configuration.',
    ],
    ['the head dies', { down: ['n1'] }, 'no-quorum', -1, 'no-leader', 'Every write is waiting for n1'],
    [
      'the dead head is left out',
      { ...WITHOUT_HEAD, down: ['n1'] },
      'at-risk',
      0,
      '',
      'n1 is down. Losing one more stops writes: 2 of 3',
    ],
    [
      'a second one dies',
      { ...WITHOUT_HEAD, down: ['n1', 'n2'] },
      'no-quorum',
      -2,
      'quorum-lost',
      'is waiting for n2, and no member can be removed: 2 of 3',
    ],
    [
      'the last one goes on with witnesses',
      { witnesses, epoch: 3, members: ['n3'], down: ['n1', 'n2'] },
      'at-risk',
      0,
      'quorum-at-risk',
      'Writes go on. n3 is the leader, with no followers',
    ],
    [
      'only witnesses are left',
      { witnesses, down: ['n1', 'n2', 'n3'] },
      'no-quorum',
      -2,
      'quorum-lost',
      'Writes have stopped.',
    ],
    [
      'the configuration group alone is lost',
      { ...WITHOUT_HEAD, witnesses, down: ['n1', ...witnesses] },
      'at-risk',
      0,
      'quorum-at-risk',
      'Writes go on.',
    ],
    [
      'an old head is cut off and believes in itself',
      { ...WITHOUT_HEAD, cutOff: ['n1'], unaware: ['n1'] },
      'at-risk',
      0,
      'link-failed',
      'n2 is the head',
    ],
    ['an old head returns', { ...WITHOUT_HEAD, unaware: ['n1'] }, 'at-risk', 1, '', 'n1 has not joined yet.'],
  ])('%s', (_, scene, state, canLose, issues, words) => {
    expect(told(ordered(scene))).toEqual([state, canLose, issues, expect.stringContaining(words)])
  })

  /** n1 says something else of the group with the data. */
  const amended = (moment: ClusterMoment, words: Partial<GroupObservation>): ClusterMoment => ({
    ...moment,
    observations: moment.observations.map((each) => ({
      ...each,
      groups: each.groups.map((group) => (each.nodeId === 'n1' && group.route ? { ...group, ...words } : group)),
    })),
  })

  test('a primary that has restarted takes no writes yet', () =>
    expect(told(amended(ordered(), { role: 'candidate' }))[0]).toBe('no-quorum'))

  test('the first member takes the lead once, when it begins', () => {
    const said = [amended(ordered({ epoch: 0 }), { role: 'candidate' }), ordered({ atMs: NOW + 1 })].flatMap(
      ({ observations }) => observations,
    )
    expect(timelineOf({ ...ordered(), observations: [] }, said, NOW, NOW + 2).marks).toMatchObject([
      { kind: 'leader-elected', fence: { value: 1n } },
    ])
  })

  test('a member that is left out may cut its log; one that belongs may not', () => {
    const logOf = (last: number) =>
      responding('n1', { last, committed: last, keptAfter: 1 }).groups.map(({ log }) => ({ log }))[0] ?? {}
    const issuesIn = (scene: OrderedScenario) =>
      derive(amended(ordered(scene), logOf(40)), NOW, undefined, [amended(ordered(), logOf(100))]).issues.map(
        ({ code }) => code,
      )
    expect([issuesIn(WITHOUT_HEAD), issuesIn({})]).toEqual([[], ['data-lost']])
  })

  test('each member has its place, and lags behind its sender', () => {
    const { topology, lag } = derive(ordered({ members: ['n2', 'n3', 'n1'], witnesses }), NOW)
    expect(topology.nodes.map(({ place, role }) => place ?? role)).toEqual([
      'tail',
      'head',
      'middle',
      'witness',
      'witness',
    ])
    expect(lag.map(({ by, nodeId, entries }) => [by, nodeId, entries])).toEqual([
      ['n3', 'n1', 2n],
      ['n2', 'n3', 1n],
    ])
  })

  test('a host is critical if it takes the votes with it', () => {
    const criticalWith = (...ids: string[]) => {
      const moment = ordered({ witnesses })
      return derive(
        {
          ...moment,
          expected: moment.expected.map((each) => (ids.includes(each.id) ? { ...each, host: 'db1' } : each)),
        },
        NOW,
      ).margin.critical
    }
    expect([criticalWith('n1', 'n2'), criticalWith('n1', ...witnesses)]).toEqual([[], ['db1']])
  })

  test('a new configuration is one event, and no election unless the head changes', () => {
    const shorter = ordered({ epoch: 2, members: ['n1', 'n2'], atMs: NOW + 1 })
    expect(events(ordered(), shorter)).toEqual(['Configuration 2: n1, n2. n3 was excluded.'])
    expect(timelineOf(ordered(), shorter.observations, NOW, NOW + 2).marks).toEqual([])
    expect(events(ordered(), ordered(WITHOUT_HEAD))).toEqual([
      'Configuration 2: n2, n3. n1 was excluded.',
      'n2 is the head and n3 is the tail (configuration 2).',
    ])
  })
})

describe('without a leader', () => {
  const ALONE = {
    n3: { onlyHere: { updates: 27, oldestForMs: 900 } },
    n1: { kept: { updates: 5, waitsFor: ['n2', 'n3'] } },
  }
  const SIBLINGS = { n2: { conflicts: { open: 4, settled: 0, keys: [] } } }

  test.each<[string, ClusterMoment, string, number, string, string]>([
    [
      'quorums',
      leaderless(2, 2),
      'quorate',
      1,
      '',
      'Writes go on. A write needs 2 of 3 members, and a read needs 2. All 3 members are responding; can lose 1.',
    ],
    [
      'quorums, one cut off',
      leaderless(2, 2, { cutOff: ['n1'] }),
      'at-risk',
      0,
      'link-failed',
      'Only n2 and n3 can accept writes.',
    ],
    [
      'quorums, no side large enough',
      leaderless(2, 2, { cutOff: ['n1'], down: ['n2'] }),
      'no-quorum',
      -1,
      'quorum-lost,link-failed',
      'requests can reach only 1.',
    ],
    [
      'too few for a read',
      leaderless(3, 1, { down: ['n2'] }),
      'no-quorum',
      -1,
      'quorum-lost',
      'Reads and strong writes have stopped.',
    ],
    [
      'primaries, partitioned',
      leaderless(1, 1, { cutOff: ['n3'] }, ALONE),
      'at-risk',
      2,
      'link-failed',
      'Each side of the partition is accepting its own writes, so conflicts may follow. n3 is isolated from the others; can lose 2 more. 27 acknowledged updates exist on only one disk.',
    ],
    [
      'primaries, healed',
      leaderless(1, 1, {}, SIBLINGS),
      'quorate',
      2,
      '',
      '4 keys have conflicting versions (siblings) to merge.',
    ],
  ])('%s', (_, moment, state, canLose, issues, words) => {
    expect(told(moment)).toEqual([state, canLose, issues, expect.stringContaining(words)])
  })

  test('of a dead member nothing is known, and it holds up forgetting', () => {
    const { store } = derive(leaderless(1, 1, { down: ['n3'] }, ALONE), NOW)
    expect(store?.pairs.filter(({ to }) => to === 'n1').map(({ entries }) => entries)).toEqual([
      1n,
      { unknown: 'unreachable' },
    ])
    expect(store?.onOneDisk.at(-1)?.updates).toEqual({ unknown: 'unreachable' })
    expect(store?.pairs.filter(({ from }) => from === 'n1').map(({ isHeard }) => isHeard)).toEqual([true, false])
    expect(store?.heldUp).toEqual({ by: ['n3'], updates: 5 })
  })

  test('what a member held alone is still told after its death', () => {
    expect(
      renderMessage(derive(leaderless(1, 1, { down: ['n3'] }), NOW, undefined, [leaderless(1, 1, {}, ALONE)]).sentence),
    ).toContain('When last seen, n3 held 27 acknowledged updates that no other member had.')
  })

  test('after a disk is lost, nobody knows what is on one disk only', () => {
    const moment = leaderless(2, 2)
    expect(
      derive({ ...moment, observations: [...moment.observations.slice(0, 2), unreachable('n3', 'damaged')] }, NOW).store
        ?.onOneDisk[0]?.updates,
    ).toEqual({ unknown: 'not-reported' })
  })

  test('history keeps what was on one disk, and when siblings came and went', () => {
    expect(
      leaderless(1, 1, {}, ALONE)
        .observations.flatMap(samplesOf)
        .filter(({ metric }) => metric === 'updates-on-one-disk')
        .map(({ value }) => value),
    ).toEqual([0, 0, 27])
    const [calm, conflicting] = [leaderless(1, 1), leaderless(1, 1, {}, SIBLINGS)]
    expect([...events(calm, conflicting), ...events(conflicting, calm)]).toEqual([
      '4 keys have conflicting versions (siblings) to merge.',
      'All conflicting versions (siblings) have been merged.',
    ])
  })
})
