import { expect, test } from 'vitest'
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import type { AlertState } from '#contract/health'
import {
  knownOr,
  unknown,
  type Epoch,
  type GroupObservation,
  type Measured,
  type NodeObservation,
} from '#core/observation'
import { derive, eventsBetween, renderMessage, type HealthIssue } from '#core/observe'
import { responding, expectedMembers, momentOf, NOW, unreachable } from '#core/observe/cluster.fixture'
import { broker, BROKERS, queueReport } from '#core/observe/groups.fixture'
import { createSnapshots, TrackerWithHistory } from './snapshots.fixture'
import { toIncidentCard } from './card'
import { describeOutcome, LeaderTermTracker } from './leader-terms'
import { estimatedMsOf } from './write-stops'

const UNTOLD = unknown('not-reported')
const epoch = (value: bigint): Epoch => ({ kind: 'redis-epoch', value })
const writer = (value: bigint): Epoch => ({ kind: 'writer', value })

function member(
  id: string,
  follows: string,
  fence: Measured<Epoch>,
  more: Partial<GroupObservation> = {},
): NodeObservation {
  const said = responding(id, { rule: 'primary', role: follows === id ? 'primary' : 'standby', leader: follows })
  return { ...said, groups: said.groups.map((group) => ({ ...group, members: UNTOLD, fence, ...more })) }
}

/** How each incident ended that these moments have opened. */
function outcomesOf(...steps: NodeObservation[][]): (string | null)[] {
  const book = new TrackerWithHistory('c')
  for (const moment of steps.map((step) => momentOf(step)))
    book.step({ moment, derivation: derive(moment, NOW), events: [], alerts: [], lab: null })
  return book.incidents.map(({ record }) => record.outcome && renderMessage(record.outcome, CONSOLE_MESSAGES))
}

const allIn = (fence: Measured<Epoch>) => ['n1', 'n2', 'n3'].map((id) => member(id, 'n1', fence))

test('a primary has not stepped down because its epoch becomes known, or because it writes for the first time', () => {
  expect(outcomesOf(allIn(UNTOLD), allIn(epoch(0n)), allIn(UNTOLD))).toEqual([])
  expect(outcomesOf(allIn(writer(7n)), allIn(writer(1n)))).toEqual([])
  expect(outcomesOf(allIn(epoch(0n)), allIn(epoch(1n)))).toEqual(['n1 became leader again in epoch 1.'])
})

test('a new primary that does not know its epoch yet is not given that of a standby', () => {
  expect(
    outcomesOf(allIn(epoch(0n)), [
      unreachable('n1', 'refused'),
      member('n2', 'n2', UNTOLD),
      member('n3', 'n1', epoch(0n)),
    ]),
  ).toEqual(['n2 took over.'])
})

test.each([
  ['n1', 'n1 became leader again in epoch 1.'],
  ['n2', 'n2 took over in epoch 1.'],
])('after a gap in observation, %s is compared with the leader before it', (leader, outcome) => {
  const snapshotOf = createSnapshots()
  const [before, during, after] = [
    allIn(epoch(1n)),
    [unreachable('n1', 'refused'), ...allIn(epoch(1n)).slice(1)],
    ['n1', 'n2', 'n3'].map((id) => member(id, leader, epoch(1n))),
  ]
    .map((step) => momentOf(step))
    .map((moment) => ({ moment, derivation: derive(moment, NOW) }))
  const terms = new LeaderTermTracker()
  terms.step(snapshotOf(before), false)
  terms.reset()
  terms.step(snapshotOf(during), false)
  terms.step(snapshotOf(after), false)
  const period = terms.leaderlessPeriod
  const described = period?.filled && describeOutcome(after, period, period.filled.by, 0)
  expect(described && renderMessage(described, CONSOLE_MESSAGES)).toBe(outcome)
})

test('a failover is recorded even if a gap in observation interrupts it', () => {
  const tracker = new TrackerWithHistory('c')
  const withoutN1 = (leader) => [
    unreachable('n1', 'refused'),
    ...['n2', 'n3'].map((id) => member(id, leader, epoch(1n))),
  ]
  const steps = [
    [0, allIn(epoch(1n))],
    [500, withoutN1('n1')],
    [3_000, withoutN1('n1')],
    [13_000, withoutN1('n1')],
    [17_000, withoutN1('n1')],
    [17_500, withoutN1('n2')],
  ]
  for (const [afterMs, observations] of steps) {
    const atMs = NOW + afterMs
    const moment = { ...momentOf(observations.map((each) => ({ ...each, atMs }))), atMs }
    const derivation = derive(moment, atMs)
    tracker.step({ moment, derivation, events: [], alerts: derivation.issues.map(firing), lab: null })
  }
  expect(tracker.incidents.map(({ record }) => record.failover)).toEqual([{ from: 'n1', to: 'n2' }])
})

test('a primary that hangs, and then refuses connections, has been gone since it last responded', () => {
  const [terms, snapshotOf] = [new LeaderTermTracker(), createSnapshots()]
  const [primary, ...standbys] = allIn(epoch(1n))
  for (let second = -1; second <= 20; second++) {
    const atMs = NOW + second * 1_000
    const poll = second <= 0 ? primary : unreachable('n1', second < 20 ? 'timeout' : 'refused')
    const polls = [poll, ...standbys].map((each) => ({ ...each, atMs, source: { endpoint: '', path: 'direct' } }))
    const moment = { ...momentOf(polls), atMs, peerStatus: { n1: 'up' } }
    terms.step({ ...snapshotOf({ moment, derivation: derive(moment, atMs) }), pollIntervalMs: 1_000 }, false)
  }
  expect(terms.leaderlessPeriod).toMatchObject({ sinceMs: NOW + 20_000, missedSinceMs: NOW + 1_000 })
})

const firing = ({ key, code, severity, nodeId, sentence, cause, advice }: HealthIssue): AlertState =>
  ({
    id: key,
    issueKey: key,
    code,
    acknowledged: null,
    severity,
    nodeId: nodeId ?? null,
    peerId: null,
    sentence,
    cause,
    advice,
    phase: 'firing',
    sinceMs: NOW,
    firedAtMs: NOW,
  }) as AlertState

/** The first card after each step but the first. Each issue fires at once. */
function cardsOf(...steps: NodeObservation[][]) {
  const book = new TrackerWithHistory('c')
  return steps
    .map((step) => {
      const moment = momentOf(step, expectedMembers(step.map(({ nodeId }) => nodeId)))
      const derivation = derive(moment, NOW)
      book.step({ moment, derivation, events: [], alerts: derivation.issues.map(firing), lab: null })
      return book.incidents
        .map(({ record }) => toIncidentCard(record))
        .map(({ what, advice }) => [what.map((each) => renderMessage(each, CONSOLE_MESSAGES)).join(' '), advice])[0]
    })
    .slice(1)
}

test('a card does not say that there is no primary while its commits wait for a standby', () => {
  const primary = (...among: string[]) => member('n1', 'n1', epoch(1n), { waitsFor: { count: 1, among } })
  const [n2, n3] = [member('n2', 'n1', epoch(1n)), member('n3', 'n1', epoch(1n))]
  const [during, after] = cardsOf(
    [primary('n2'), n2, n3],
    [primary(), unreachable('n2', 'timeout'), n3],
    [primary('n2'), n2, n3],
  )
  expect(during).toEqual(['n2 became unreachable. Writes are blocked.', 'advice.restore-standbys'])
  expect(after?.[0]).toMatch(/^n2 became unreachable\. Writes resumed after/)
})

test('a card advises a promotion while there is no primary, and warns against the old one afterwards', () => {
  const manual = (id: string, follows: string, fence: bigint) =>
    member(id, follows, epoch(fence), { failover: 'manual' })
  const gone = unreachable('n1', 'refused')
  expect(
    cardsOf(
      [manual('n1', 'n1', 1n), manual('n2', 'n1', 1n)],
      [gone, manual('n2', 'n1', 1n)],
      [gone, manual('n2', 'n2', 2n)],
    ),
  ).toEqual([
    ['n1 went down. No member is primary.', 'advice.promote'],
    ['n1 went down. n2 took over in epoch 2.', 'advice.check-old-primary'],
  ])
})

test('a card names the groups whose writes a failed member has stopped', () => {
  // Only mq1 and mq2 hold q0.
  const wordsOf = (id: string) =>
    [0, 1, 2]
      .map((at) => queueReport(id, at))
      .flatMap((word, at) =>
        at > 0 ? [word] : id === 'mq3' ? [] : [{ ...word, members: knownOr(word.members, []).slice(0, 2) }],
      )
  const all = BROKERS.map((id) => broker(id, wordsOf(id)))
  expect(cardsOf(all, [unreachable('mq1', 'refused'), ...all.slice(1)])[0]?.[0]).toBe(
    'mq1 went down. Writes stopped in q0.',
  )
  expect(cardsOf(all, [unreachable('mq1', 'refused'), ...all.slice(1)], all).at(-1)?.[0]).toContain('q0, and resumed.')
})

test('a primary of one group among several that learns its epoch late has taken over once', () => {
  const withWatchers = (...data: NodeObservation[]) =>
    momentOf(
      [...data, broker('s1', [{ ...queueReport('s1', 0), groupId: 'sentinels', kind: 'watchers', members: UNTOLD }])],
      expectedMembers(['n1', 'n2', 's1']),
    )
  const ledBy = (id: string, fence: Measured<Epoch>) =>
    withWatchers(member('n1', id, id === 'n1' ? fence : epoch(0n)), member('n2', id, fence))
  const [first, unfenced, fenced] = [ledBy('n1', epoch(0n)), ledBy('n2', UNTOLD), ledBy('n2', epoch(1n))]
  expect(
    [...eventsBetween(first, unfenced), ...eventsBetween(unfenced, fenced)].filter(
      ({ kind, sentence }) => kind === 'leader-elected' && sentence.parameters['leader'] === 'n2',
    ),
  ).toHaveLength(1)
})

test.each([
  [6, 4_000],
  [600, 0],
])(
  'a leader that hangs after 1 s and is replaced after %i s counts as missing for %i ms',
  (replacedAt, leaderlessMs) => {
    const book = new TrackerWithHistory('c')
    for (let second = 0; second <= replacedAt; second++) {
      const atMs = NOW + second * 1_000
      const [leader, term] = second < replacedAt ? ['n1', 1] : ['n2', 2]
      const observations = ['n1', 'n2', 'n3'].map((id) =>
        id === 'n1' && second > 1
          ? unreachable(id, 'timeout', atMs)
          : responding(id, { role: id === leader ? 'leader' : 'follower', leader, term, atMs }),
      )
      const moment = momentOf(
        observations.map((each) => ({ ...each, source: { ...each.source, path: 'direct' } })),
        undefined,
        atMs,
      )
      book.step({
        moment,
        derivation: { ...derive(moment, atMs), ...(second === 4 && { state: 'unknown' }) },
        events: [],
        alerts: [],
        lab: null,
        pollIntervalMs: 1_000,
      })
    }
    expect(book.incidents.map(({ record }) => estimatedMsOf(record, 'no-leader'))).toEqual([leaderlessMs])
  },
)
