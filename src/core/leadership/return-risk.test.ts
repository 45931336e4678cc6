/** What `test/steps` leaves out: logs, and the end of a declaration. */
import { expect, test } from 'vitest'
import { returnRiskOf, soleWritesOf, withEvidence } from '.'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '../observe/cluster.fixture'
import { historyOf } from './history.fixture'

const at = (timeline, value) => ({ unit: 'bytes', lineage: `tl${timeline}`, value: BigInt(value) })
const timeline = (value) => ({ kind: 'pg-timeline', value: BigInt(value) })
const down = (id) => unreachable(id, 'refused')
const momentWith = (...observations) => momentOf(observations, expectedMembers(['n1', 'n2']))

function primary(id, epoch) {
  const report = responding(id, { rule: 'primary', role: 'primary', leader: id, fence: timeline(epoch) })
  const [group] = report.groups
  return { ...report, groups: [{ ...group, failover: 'manual', log: { ...group.log, last: at(epoch, 9_000) } }] }
}

const ALL_DOWN = momentWith(down('n1'), down('n2'))
const FILES = {
  n1: { role: 'primary', end: at(1, 9_000), epoch: timeline(1) },
  n2: { role: 'primary', end: at(2, 9_000), epoch: timeline(2), forks: [at(1, 5_000)] },
}
const FAILOVER = [momentWith(primary('n1', 1), down('n2')), momentWith(down('n1'), primary('n2', 2)), ALL_DOWN]
const risksIn = (history) => ['n1', 'n2'].map((id) => returnRiskOf(id, ALL_DOWN, history).risk.kind)

test('the last primary may return, and the one that it replaced may not', () => {
  expect(risksIn(historyOf(FAILOVER, FILES))).toEqual(['superseded', 'sound'])
})

test.each([
  ['n1', {}],
  ['n1', FILES],
  ['n2', {}],
])('a log line that names %s makes no start safe that was not', (leaderId, files) => {
  for (const moments of [FAILOVER, FAILOVER.toSpliced(1, 1)]) {
    const before = historyOf(moments, files)
    const { groupId } = before.terms[0]
    const claim = { groupId, leaderId, source: 'log', atMs: NOW + 60_000, isLatest: true }
    const after = risksIn(withEvidence(before, { kind: 'claim', claim }))
    for (const [index, risk] of risksIn(before).entries()) if (risk !== 'sound') expect(after[index]).not.toBe('sound')
  }
})

test('a member that was declared lost is forfeited, until it responds', () => {
  const declared = withEvidence(historyOf(FAILOVER, FILES), { kind: 'declared-lost', memberId: 'n2' })
  expect(returnRiskOf('n1', ALL_DOWN, declared)).toEqual({ risk: { kind: 'sound' }, forfeitedIds: ['n2'] })
  const returned = [momentWith(down('n1'), primary('n2', 2)), ALL_DOWN].reduce(
    (history, moment) => withEvidence(history, { kind: 'poll', moment }),
    declared,
  )
  expect(risksIn(returned)[0]).toBe('superseded')
})

test('a former primary holds what it wrote after the fork, and without its files that is unknown', () => {
  const moments = FAILOVER.slice(0, 2)
  const forked = { ...moments[1], observations: [down('n1'), primary('n2', 2)] }
  forked.observations[1].groups[0].forkedAt = at(1, 5_000)
  const held = (moment, files) => soleWritesOf('n1', 'n2', moment, historyOf([moments[0], moment], files))
  expect(held(forked, { n1: FILES.n1 })).toEqual({ count: 4_000, unit: 'bytes' })
  expect(held(forked, { n1: { ...FILES.n1, end: at(1, 5_000) } })).toBe('none')
  expect(held(moments[1], {})).toBe('unknown')
})

test.each([
  ['refused', 'none'],
  ['timeout', 'unknown'],
])('a replica that is lost with %s holds: %s', (reachability, expected) => {
  const [leader, report] = [primary('n1', 1), primary('n2', 1)]
  const replica = { ...report, groups: [{ ...report.groups[0], role: 'standby', leaderId: 'n1' }] }
  const now = momentWith(leader, unreachable('n2', reachability))
  expect(soleWritesOf('n2', 'n1', now, historyOf([momentWith(leader, replica), now]))).toBe(expected)
})
