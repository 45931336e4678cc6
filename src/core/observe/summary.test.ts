import { describe, expect, test } from 'vitest'
import type { ClusterMoment, NodeObservation } from '../observation'
import {
  responding,
  expectedMembers,
  leader,
  link,
  momentOf,
  NOW,
  unreachable,
  type ObservationOptions,
} from './cluster.fixture'
import {
  DEFAULT_THRESHOLDS,
  derive,
  eventsBetween,
  buildDerivationState,
  renderMessage,
  formatTimeOfDay,
} from './index'

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5']
const at = (afterMs: number, said: readonly NodeObservation[]): ClusterMoment =>
  momentOf(
    said.map((each) => ({ ...each, atMs: NOW + afterMs })),
    expectedMembers(FIVE.slice(0, Math.max(3, said.length))),
    NOW + afterMs,
  )
const last = (...story: ClusterMoment[]) =>
  derive(story.at(-1) as ClusterMoment, story.at(-1)?.atMs ?? 0, undefined, story.slice(0, -1))
const told = (...story: ClusterMoment[]): string[] =>
  story
    .flatMap((each, i) => eventsBetween(story[i - 1] ?? null, each, undefined, buildDerivationState(story.slice(0, i))))
    .map(({ severity, sentence }) => `${severity}: ${renderMessage(sentence)}`)
const five = (words: (id: string) => ObservationOptions): NodeObservation[] =>
  FIVE.map((id) => (id === 'n2' ? leader : responding)(id, { voters: FIVE, ...words(id) }))

const calm = [responding('n1'), leader('n2'), responding('n3')]
const headless = [responding('n1'), unreachable('n2', 'refused'), responding('n3')]
const elected = [responding('n1', { term: 8, leader: 'n3' }), unreachable('n2', 'refused'), leader('n3', { term: 8 })]

describe('a leader dies', () => {
  const story = [at(0, calm), at(100, headless), at(428, elected)]

  test('three answers, one issue, and an election that is no loss of the quorum', () => {
    const found = last(...story, at(120_000, elected))
    expect(renderMessage(found.sentence)).toBe(
      `Writes go on. n3 has been leader since ${formatTimeOfDay(NOW + 428)} (term 8). n2 is refusing connections (for 119 s); losing one more stops writes.`,
    )
    expect(found).toMatchObject({ need: 'needs-you', issues: [{ key: 'node-failed:n2' }] })
    expect(told(...story).filter((line) => /critical|Quorum|no leader/.test(line))).toEqual([
      'info: There was no leader for 328 ms.',
    ])
    expect(renderMessage(last(...story, at(3 * 86_400_000 + 428, elected)).sentence)).toContain(
      'n3 has been leader for 3 d',
    )
  })

  test('and then a second member: now the quorum is lost, until a leader is back', () => {
    expect(
      told(
        at(0, calm),
        at(100, headless),
        at(200, headless.with(0, unreachable('n1', 'refused'))),
        at(300, headless),
        at(400, elected),
      ).filter((line) => line.includes('Quorum')),
    ).toEqual(['critical: Quorum lost: 1 of 3 voters is responding.', 'info: Quorum regained: 2 of 3 voters agree.'])
  })

  test.each([[[]], [[at(300, headless)]]])(
    'a quorum is regained although nothing was known while the members started again',
    (between) => {
      const both = (how: 'refused' | 'unknown') => [unreachable('n1', how), unreachable('n2', how), responding('n3')]
      expect(
        told(at(0, calm), at(100, both('refused')), at(200, both('unknown')), ...between, at(400, elected)).filter(
          (line) => line.includes('Quorum'),
        ),
      ).toEqual(['critical: Quorum lost: 1 of 3 voters is responding.', 'info: Quorum regained: 2 of 3 voters agree.'])
    },
  )

  test.each([
    ['was started later', [at(0, []), at(10, elected.slice(1, 2)), at(20, elected.slice(1))]],
    ['slept', [at(-60_000, calm)]],
    [
      'heard nobody',
      [
        at(-60_000, calm),
        at(
          0,
          ['n1', 'n2', 'n3'].map((id) => unreachable(id)),
        ),
      ],
    ],
  ])('a console that %s does not know since when the next one leads', (_name, before) => {
    expect(renderMessage(last(...before, at(100, elected), at(200, elected)).sentence)).toContain(
      'n3 is the leader (term 8).',
    )
  })
})

test('a follower that wakes up and names the old leader tells of no election', () => {
  const alone = [unreachable('n1'), responding('n2', { leader: null }), unreachable('n3', 'ended')]
  expect(
    told(at(0, calm), at(100, alone), at(200, alone), at(300, alone.with(0, responding('n1')))).join(),
  ).not.toContain('elected')
})

test.each([
  ['another member', [responding('n1', { leader: null }), unreachable('n2', 'refused'), unreachable('n3', 'refused')]],
  ['the next leader', [unreachable('n1'), unreachable('n2'), responding('n3', { leader: null })]],
])('the election after an outage has its time if %s answered all along', (_name, outage) => {
  expect(renderMessage(last(at(0, calm), at(60_000, outage), at(60_500, elected)).sentence)).toContain(
    `n3 has been leader since ${formatTimeOfDay(NOW + 60_500)}`,
  )
})

describe('cuts', () => {
  const cut = (
    isCut: (one: string, other: string) => boolean,
    forMs: number,
    words: (id: string) => ObservationOptions = () => ({}),
  ) =>
    last(
      at(
        0,
        five((id) => ({
          ...words(id),
          links: FIVE.filter((other) => other !== id).map((other) => link(other, true, isCut(id, other) ? forMs : 5)),
        })),
      ),
    )
  const across = (one: string, other: string): boolean => one > 'n3' !== other > 'n3'
  const adrift = (id: string): ObservationOptions =>
    id === 'n4' ? { leader: null, term: 9 } : { last: 9_000, committed: 9_000, applied: id === 'n5' ? 100 : 9_000 }

  test('a partition is one issue, and nothing else is blamed while it shows', () => {
    expect(cut(across, 2_000, adrift).issues).toEqual([])
    const { issues, sentence } = cut(across, 4_000, adrift)
    expect(issues.map((each) => [each.key, each.nodeIds, renderMessage(each.sentence)])).toEqual([
      ['link-failed:partition', ['n4', 'n5'], 'n4 and n5 are isolated from n1, n2 and n3.'],
    ])
    expect(renderMessage(sentence)).toContain('n4 and n5 are isolated from the others; losing one more stops writes.')
  })

  test('a member that dies in a partition does not hide it', () => {
    const split = five((id) => ({
      ...(id > 'n2' && { leader: null }),
      links: FIVE.filter((other) => other !== id).map((other) => link(other, id > 'n2' === other > 'n2')),
    }))
    const { issues, sentence } = last(at(0, split.with(4, unreachable('n5', 'ended'))))
    expect(issues.map(({ key }) => key)).toContain('link-failed:partition')
    expect(renderMessage(sentence)).toContain('n3 and n4 are isolated from n1 and n2. n5 is down.')
  })

  test('a slow link is one issue', () => {
    const slowTo = (id: string): ObservationOptions => ({ links: [{ ...link(id, true), rttMs: 900 }] })
    expect(
      last(at(0, [responding('n1', slowTo('n3')), leader('n2'), responding('n3', slowTo('n1'))])).issues.map(
        ({ key }) => key,
      ),
    ).toEqual(['high-latency:n1<>n3'])
  })

  test('a link that is cut both ways blames no direction', () => {
    const { issues, need } = cut((one, other) => one > 'n3' && other > 'n3', 4_000)
    expect([need, ...issues.map((each) => renderMessage(each.sentence))]).toEqual([
      'watch',
      'n4 and n5 cannot reach each other.',
    ])
  })
})

test('members that fail together are called by their zone', () => {
  const moment = at(0, [...five(() => ({})).slice(0, 3), unreachable('n4'), unreachable('n5')])
  const zoned = (from: string): string =>
    renderMessage(
      last({ ...moment, expected: moment.expected.map((each) => ({ ...each, domain: each.id >= from ? 'b' : 'a' })) })
        .sentence,
    )
  expect(zoned('n4')).toContain('Zone b (n4 and n5) is unreachable;')
  expect(zoned('n3')).toContain('n4 and n5 are unreachable;')
})

test('a full database stops writes although all agree, and is one issue', () => {
  const { sentence, need, issues } = last(
    at(
      0,
      five(() => ({ alarms: ['NOSPACE'] })),
    ),
  )
  expect([renderMessage(sentence), need, issues.length]).toEqual([
    'Writes have stopped. n2 is the leader (term 7). The database is full (alarm NOSPACE).',
    'needs-you',
    1,
  ])
  expect(issues.map((each) => [renderMessage(each.sentence), each.advice])).toEqual([
    ['The database is full (alarm NOSPACE); writes have stopped.', 'advice.alarm.nospace'],
  ])
})

test('only the alarm remains once every member has room, and no other alarm is raised', () => {
  const adviceWith = (firstBytes: bigint, alarms = ['NOSPACE']) => {
    const members = five(() => ({ alarms })).map((each, index) => ({
      ...each,
      storage: { usedBytes: index === 0 ? firstBytes : 7n, inUseBytes: 7n, quotaBytes: 100n },
    }))
    return last(at(0, members)).issues.find(({ key }) => key === 'engine-alarm:NOSPACE')?.advice
  }
  expect(adviceWith(7n)).toBe('advice.alarm.still-armed')
  expect([adviceWith(99n), adviceWith(7n, ['NOSPACE', 'CORRUPT'])]).toEqual([
    'advice.alarm.nospace',
    'advice.alarm.nospace',
  ])
})

test('one slow answer changes nothing; slowness that lasts is the third answer', () => {
  const slow = calm.with(0, responding('n1', { rttMs: 400 }))
  expect(last(at(0, slow), at(500, calm), at(6_000, slow)).need).toBe('well')
  const { need, sentence } = last(at(0, slow), at(6_000, slow))
  expect([need, sentence.rest?.[1]?.key]).toEqual(['watch', 'issue.high-latency.node'])
  expect(
    derive(at(6_000, slow), NOW + 6_000, { ...DEFAULT_THRESHOLDS, rulesOff: ['high-latency'] }, [at(0, slow)]).need,
  ).toBe('well')
})

test.each([1, 2])('%i voters that all run are well', (count) => {
  const voters = ['n2', 'n1'].slice(0, count)
  expect(
    derive(
      momentOf([leader('n2', { voters }), responding('n1', { voters })].slice(0, count), expectedMembers(voters)),
      NOW,
    ),
  ).toMatchObject({ state: 'quorate', need: 'well', issues: [] })
})
