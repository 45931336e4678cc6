import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { GroupObservation, NodeObservation, Position } from '../observation'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '../observe/cluster.fixture'
import { EMPTY_HISTORY, withEvidence, type Evidence } from './history'
import { hasLedBetween, leaderAt, promotionTimes } from './leaders'
import { failoversIn, lossBetween } from './loss'
import { isOnlyLogged, type Claim, type Term } from './terms'

const IDS = ['n1', 'n2', 'n3']
const SEEDED = { seed: 101, numRuns: 300 }
const at = (second: number): number => NOW + second * 1_000
const timeline = (value: number) => ({ kind: 'pg-timeline', value: BigInt(value) }) as const
const offset = (lineage: string, value: number): Position => ({ unit: 'bytes', lineage, value: BigInt(value) })

function server(id: string, sourceId: string, end: Position, more: Partial<GroupObservation> = {}): NodeObservation {
  const role = id === sourceId ? 'primary' : 'replica'
  const report = responding(id, { rule: 'primary', role, leader: sourceId })
  const log = { firstAvailable: end, last: end, persisted: end, committed: end, applied: end }
  const fence = { unknown: 'not-reported' } as const
  return { ...report, groups: report.groups.map((group) => ({ ...group, groupId: 'g', fence, log, ...more })) }
}

/** The members without a report are down. */
function poll(second: number, ...reports: NodeObservation[]): Evidence {
  const all = IDS.map((id) => reports.find(({ nodeId }) => nodeId === id) ?? unreachable(id, 'refused'))
  const observations = all.map((each) => ({ ...each, atMs: at(second) }))
  return { kind: 'poll', moment: momentOf(observations, expectedMembers(IDS), at(second)) }
}

const claim = (source: Claim['source'], leaderId: string, second: number, more: Partial<Claim> = {}): Evidence => ({
  kind: 'claim',
  claim: { groupId: 'g', leaderId, source, atMs: at(second), ...more },
})
const historyOf = (...evidence: Evidence[]) => evidence.reduce(withEvidence, EMPTY_HISTORY)
const leadersOf = (...evidence: Evidence[]) => historyOf(...evidence).terms.map(({ leaderId }) => leaderId)
const lossesOf = (...evidence: Evidence[]) =>
  failoversIn(historyOf(...evidence).terms).map(({ former, next }) => ({
    fromId: former?.leaderId,
    toId: next.leaderId,
    ...lossBetween(former, next),
  }))

const ALL_FOLLOW_N1 = poll(0, ...IDS.map((id) => server(id, 'n1', offset('a', id === 'n1' ? 5_000 : 100))))
const n2Promoted = server('n2', 'n2', offset('b', 9_000), { forkedAt: offset('a', 100) })
const N2_LEADS = poll(10, n2Promoted, server('n3', 'n2', offset('b', 7_000)))
const N3_LEADS = poll(20, server('n3', 'n3', offset('c', 7_000), { forkedAt: offset('b', 7_000) }))

describe('polls', () => {
  test('give each of two failovers its own term and loss', () => {
    expect(lossesOf(ALL_FOLLOW_N1, N2_LEADS, N3_LEADS)).toMatchObject([
      { fromId: 'n1', toId: 'n2', verdict: 'lost', count: 4_900 },
      { fromId: 'n2', toId: 'n3', verdict: 'lost', count: 2_000 },
    ])
    expect(promotionTimes(historyOf(ALL_FOLLOW_N1, N2_LEADS, N3_LEADS).terms)).toEqual({ n2: at(10), n3: at(20) })
  })

  test('insert an unknown leader for a skipped timeline, and leave the loss unknown', () => {
    const first = poll(0, ...IDS.map((id) => server(id, 'n1', offset('1', 100), { fence: timeline(1) })))
    const last = poll(9, server('n3', 'n3', offset('3', 900), { fence: timeline(3), forkedAt: offset('2', 800) }))
    expect(leadersOf(first, last)).toEqual(['n1', null, 'n3'])
    expect(lossesOf(first, last)).toMatchObject([{ fromId: 'n1', toId: 'n3', verdict: 'unknown' }])
  })

  test('make no term of a former primary that restarts in a new lineage beside its successor', () => {
    const split = poll(11, server('n1', 'n1', offset('restarted', 5_000)), n2Promoted)
    expect(leadersOf(ALL_FOLLOW_N1, N2_LEADS, split, poll(12, n2Promoted))).toEqual(['n1', 'n2'])
  })

  test('see the failover of a pair that replicates in both directions, of which one is writable', () => {
    const before = poll(
      0,
      server('n1', 'n1', offset('a', 500), { sources: ['n2'] }),
      server('n2', 'n1', offset('a', 100)),
    )
    const after = poll(1, server('n2', 'n2', offset('a', 100), { sources: ['n1'], forkedAt: offset('a', 100) }))
    expect(lossesOf(before, after)).toMatchObject([{ fromId: 'n1', toId: 'n2', count: 400 }])
  })

  test('see no failover in a replica that joins a ring, even if its peer fails later', () => {
    const ring = poll(
      11,
      server('n1', 'n1', offset('a', 5_000), { sources: ['n2'] }),
      server('n2', 'n2', offset('b', 9_000), { sources: ['n1'] }),
    )
    const promoted = poll(10, server('n1', 'n1', offset('a', 5_000)), n2Promoted)
    expect(lossesOf(ALL_FOLLOW_N1, promoted, ring, poll(12, n2Promoted))).toEqual([])
  })

  test('before a gap prove a loss, but not that there was none', () => {
    const level = poll(0, ...IDS.map((id) => server(id, 'n1', offset('a', 100))))
    expect(lossesOf(level, N2_LEADS)).toMatchObject([{ verdict: 'none-known' }])
    expect(lossesOf(level, { kind: 'gap' }, N2_LEADS)).toMatchObject([{ verdict: 'unknown' }])
    expect(lossesOf(ALL_FOLLOW_N1, { kind: 'gap' }, N2_LEADS)).toMatchObject([{ verdict: 'lost', basis: 'last-poll' }])
  })

  test('tell who led when', () => {
    const history = historyOf(ALL_FOLLOW_N1, N2_LEADS, N3_LEADS)
    expect([-1, 5, 15, 25].map((second) => leaderAt(history.terms, at(second)))).toEqual([null, 'n1', 'n2', 'n3'])
    expect(IDS.filter((id) => hasLedBetween(history, id, at(5), at(15)))).toEqual(['n2'])
  })
})

describe('late evidence', () => {
  test.each(['log', 'engine'] as const)('of a %s dates one term, and inserts the one before it', (source) => {
    const { terms } = historyOf(ALL_FOLLOW_N1, N3_LEADS, claim(source, 'n3', 15), claim(source, 'n2', 8))
    expect(terms.map(({ leaderId }) => leaderId)).toEqual(IDS)
    expect([7, 9, 16].map((second) => leaderAt(terms, at(second)))).toEqual(IDS)
  })

  test('neither sets a position back, nor replaces a leader that was seen since', () => {
    const again = poll(30, server('n1', 'n1', offset('a', 6_000)))
    const late = [claim('poll', 'n1', 5, { position: offset('a', 5_500) }), claim('engine', 'n2', 10)]
    expect(historyOf(ALL_FOLLOW_N1, again, ...late).terms.at(-1)).toMatchObject({
      leaderId: 'n1',
      lastPosition: offset('a', 6_000),
    })
  })
})

/** Each leader is polled twice, in its own timeline. Logs name anybody at any time. */
const successions = fc.array(fc.constantFrom(...IDS), { minLength: 1, maxLength: 6 })
const logs = fc.array(
  fc.tuple(fc.constantFrom(...IDS), fc.integer({ min: -5, max: 70 })).map(([id, second]) => claim('log', id, second)),
  { maxLength: 60 },
)
const pollsOf = (leaderIds: readonly string[], hasEpochs: boolean): Evidence[] =>
  leaderIds.flatMap((leaderId, i) => {
    const epoch = hasEpochs ? { fence: timeline(i + 1) } : {}
    return [0, 5].map((after) =>
      poll(10 * i + after, ...IDS.map((id) => server(id, leaderId, offset(`${i}`, after), epoch))),
    )
  })

describe('in any succession', () => {
  test('repeating a piece of evidence changes nothing', async () => {
    await fc.assert(
      fc.property(successions, fc.boolean(), logs, (leaderIds, hasEpochs, logged) => {
        const all = [...pollsOf(leaderIds, hasEpochs), ...logged]
        expect(historyOf(...all.flatMap((each) => [each, each]))).toEqual(historyOf(...all))
      }),
      SEEDED,
    )
  })

  test('claims with epochs give the same terms in whatever order they arrive', async () => {
    const shuffled = successions.chain((leaderIds) => {
      const claims = leaderIds.flatMap((id, i) =>
        [0, 5].map((after) => claim('poll', id, 10 * i + after, { epoch: timeline(i + 1) })),
      )
      return fc.tuple(fc.constant(claims), fc.shuffledSubarray(claims, { minLength: claims.length }))
    })
    await fc.assert(
      fc.property(shuffled, ([inOrder, late]) => {
        expect(historyOf(...late).terms).toEqual(historyOf(...inOrder).terms)
      }),
      SEEDED,
    )
  })

  test('logs change no proven term', async () => {
    const proven = (terms: readonly Term[]) =>
      terms.filter((each) => !isOnlyLogged(each)).map(({ loggedAtMs: _loggedAtMs, ...term }) => term)
    await fc.assert(
      fc.property(successions, fc.boolean(), logs, fc.nat(12), (leaderIds, hasEpochs, logged, place) => {
        const polls = pollsOf(leaderIds, hasEpochs)
        const { terms } = historyOf(...polls.toSpliced(place, 0, ...logged))
        expect(proven(terms)).toEqual(historyOf(...polls).terms)
      }),
      SEEDED,
    )
  })
})
