import { expect, test } from 'vitest'
import {
  unknown,
  type GroupObservation,
  type NodeObservation,
  type PeerObservation,
  type Reading,
} from '../observation'
import { responding, expectedMembers, momentOf, NOW, peer, unreachable } from './cluster.fixture'
import { DEFAULT_THRESHOLDS, derive, eventsBetween, renderMessage, type Thresholds } from './index'

function member(
  id: string,
  follows: string | null,
  timeline = 2,
  more: Partial<GroupObservation> = {},
): NodeObservation {
  const said = responding(id, {
    rule: 'primary',
    role: follows === id ? 'primary' : 'standby',
    leader: follows,
    fence: { kind: 'pg-timeline', value: BigInt(timeline) },
  })
  return {
    ...said,
    groups: said.groups.map((group) => ({ ...group, members: unknown('not-reported'), failover: 'manual', ...more })),
  }
}

function seen(observations: readonly NodeObservation[], thresholds?: Thresholds) {
  const { state, sentence, issues, margin } = derive(
    momentOf(observations, expectedMembers(observations.map(({ nodeId }) => nodeId))),
    NOW,
    thresholds,
  )
  return {
    state,
    text: renderMessage(sentence),
    codes: issues.map(({ code }) => code),
    canLose: margin.canLose,
    issues,
  }
}

test('standbys follow directly or through each other', () => {
  expect(seen([member('n1', 'n1'), member('n2', 'n1'), member('n3', 'n2')])).toMatchObject({
    state: 'quorate',
    codes: [],
    text: 'Writes go on. n1 is the leader (timeline 2). 2 standbys are following; can lose 2. Quorate sees no automatic failover.',
  })
})

test('a standby that is away is one issue', () => {
  expect(seen([member('n1', 'n1'), member('n2', 'n1'), unreachable('n3')])).toMatchObject({
    state: 'at-risk',
    codes: ['node-failed'],
    canLose: 1,
  })
})

test('without its primary nothing is written, however many standbys answer', () => {
  expect(seen([unreachable('n1', 'refused'), member('n2', null), member('n3', 'n1')])).toMatchObject({
    state: 'no-quorum',
    codes: ['node-failed', 'no-leader'],
    text: 'Writes have stopped. No member is primary, and Quorate sees no automatic failover. n1 is refusing connections.',
  })
})

test('synchronous standbys bound the margin, and stop writes when too few can confirm', () => {
  const waiting = (...among: string[]) => member('n1', 'n1', 2, { waitsFor: { count: 1, among } })
  expect(seen([waiting('n2'), member('n2', 'n1'), member('n3', 'n1')])).toMatchObject({
    canLose: 0,
    text: expect.stringContaining('2 standbys are following; every commit waits for n2.') as string,
  })
  expect(seen([waiting(), unreachable('n2'), member('n3', 'n1')])).toMatchObject({
    state: 'no-quorum',
    codes: ['node-failed', 'quorum-lost'],
    text: 'Writes have stopped. Every commit on n1 needs confirmation from 1 standby, with 0 currently available. n2 is unreachable.',
  })
})

test('a primary whose commits wait is still the primary', () => {
  const confirmedBy = (...among: string[]) =>
    momentOf([member('n1', 'n1', 2, { waitsFor: { count: 1, among } }), member('n2', 'n1'), member('n3', 'n1')])
  expect(derive(confirmedBy(), NOW)).toMatchObject({
    state: 'no-quorum',
    leader: { value: 'n1' },
    fence: { value: { value: 2n } },
  })
  expect(eventsBetween(confirmedBy('n2'), confirmedBy()).map(({ kind }) => kind)).not.toContain('leader-lost')
})

test('if no member answers, the alert does not guess how many are needed', () => {
  const { issues } = seen(['n1', 'n2', 'n3'].map((id) => unreachable(id, 'refused')))
  expect(issues.filter(({ code }) => code === 'quorum-lost').map(({ sentence }) => renderMessage(sentence))).toEqual([
    'Quorum lost. None of the 3 members is responding. Writes have stopped.',
  ])
})

test('members that ask for credentials are not said to have given no answer', () => {
  expect(seen([unreachable('n1', 'auth-failed'), unreachable('n2', 'auth-failed')]).text).toBe(
    'Unknown. n1 and n2 require valid credentials.',
  )
})

test('an old primary that takes writes again is named, although a standby still follows it', () => {
  const { text, codes } = seen([{ ...member('n1', 'n1', 1), rivalOf: 'n2' }, member('n2', 'n2'), member('n3', 'n1', 1)])
  expect(text).toBe(
    'Split brain. n1 and n2 are each accepting writes as primary. n1 is still in timeline 1, which has been superseded by timeline 2.',
  )
  expect(codes).toEqual(['two-primaries', 'standby-astray'])
})

test.each([
  [{ rivalOf: 'n1' }, 'advice.isolate-copy'],
  [{}, 'advice.choose-primary'],
])('a later timeline alone replaces no primary that a standby follows: %o', (mark, advice) => {
  const { text, issues } = seen([member('n1', 'n1', 1), { ...member('n2', 'n2'), ...mark }, member('n3', 'n1', 1)])
  expect(text).not.toContain('superseded')
  expect(issues[0]?.advice).toBe(advice)
})

test('a standby on a dead timeline has words of its own', () => {
  expect(seen([member('n1', null, 1), member('n2', 'n2'), member('n3', 'n2')]).text).toContain(
    'n1 was left behind in timeline 1; n2 is writing in timeline 2.',
  )
})

test('a standby that cannot be asked is named on the word of its primary', () => {
  expect(seen([member('n1', 'n1', 2, { peers: [{ ...peer('x', 0), name: 'db9' }] })]).text).toContain(
    'The primary replicates to db9, whose address is unknown.',
  )
})

test('each standby is measured by the member that feeds it, also one that cannot be asked', () => {
  const last = peer('x', 0).position
  const feeding = (id: string, follows: string, ...peers: PeerObservation[]) => member(id, follows, 2, { peers })
  const stranger: PeerObservation = {
    ...peer('x', 30),
    name: 'db9',
    sync: 'quorum',
    stages: { sent: last, applied: peer('x', 30).position },
  }
  expect(
    derive(
      momentOf([feeding('n1', 'n1', peer('n2', 1), stranger), feeding('n2', 'n1', peer('n3', 7)), member('n3', 'n2')]),
      NOW,
    ).lag,
  ).toMatchObject([
    { nodeId: 'n2', by: 'n1', entries: 1n },
    { nodeId: 'n3', by: 'n2', entries: 7n },
    { name: 'db9', by: 'n1', sync: 'quorum', behind: { sent: 0n, applied: 30n } },
  ])
})

test('a reading is an issue beyond the limit of its rule, once for the whole cluster, and never of a member that is away', () => {
  const engineRules = {
    'e.kept': { severity: 'warning', limit: { value: 1_024, unit: 'bytes' } },
    'e.paused': { severity: 'info', limit: null },
  } as const
  const readings: Reading[] = [
    { rule: 'e.kept', value: 3_072, subject: 'a' },
    { rule: 'e.kept', value: 1_024, subject: 'b' },
    { rule: 'e.kept', value: 9_999, about: 'n3' },
    { rule: 'e.off' },
  ]
  const paused: Reading = { rule: 'e.paused', about: null }
  const { issues } = seen(
    [
      { ...member('n1', 'n1'), readings: [...readings, paused] },
      { ...member('n2', 'n1'), readings: [paused] },
      unreachable('n3'),
    ],
    { ...DEFAULT_THRESHOLDS, engineRules },
  )
  expect(issues).toMatchObject([
    { code: 'node-failed' },
    { code: 'e.kept', nodeId: 'n1', sentence: { parameters: { subject: 'a', value: '3 KiB', limit: '1 KiB' } } },
    { code: 'e.paused', by: ['n1', 'n2'] },
  ])
})
