/** Members that do not tell whom they follow. */
import { expect, test } from 'vitest'
import { unknown, type GroupObservation, type NodeObservation, type PeerObservation } from '../observation'
import { responding, leader, momentOf, NOW, peer, unreachable, type ObservationOptions } from './cluster.fixture'
import { derive, eventsBetween, renderMessage, timelineOf } from './index'

const NONE = unknown('not-reported')
function saying(id: string, told: ObservationOptions, more: Partial<GroupObservation>): NodeObservation {
  const said = responding(id, told)
  return { ...said, groups: said.groups.map((group) => ({ ...group, leaderId: NONE, ...more })) }
}
const follower = (id: string, term: number) => saying(id, { term }, { followsUnnamed: true })
const standby = (id: string, more: Partial<GroupObservation> = {}) =>
  saying(id, { rule: 'primary', role: 'standby', applied: 60 }, more)
const fed = (id: string): PeerObservation => ({
  ...peer(id, 0),
  position: NONE,
  flow: 'streaming',
  lag: { entries: NONE, bytes: NONE, seconds: NONE, silentForMs: NONE, basis: 'self-report-difference' },
})
const seen = (...observations: NodeObservation[]) => derive(momentOf(observations), NOW)

test('followers count for the member that leads, also if their last entry is of an earlier reign', () => {
  expect(seen(follower('n1', 7), leader('n2', { term: 8 }), follower('n3', 8))).toMatchObject({
    state: 'quorate',
    leader: { value: 'n2' },
    fence: { value: { value: 8n } },
    issues: [],
  })
})

test('they count for the later of two leaders, and never for one that is older than their entries', () => {
  expect(seen(leader('n1', { term: 7 }), leader('n2', { term: 8 }), follower('n3', 7))).toMatchObject({
    state: 'at-risk',
    leader: { value: 'n2' },
  })
  expect(seen(leader('n1', { term: 7 }), unreachable('n2'), follower('n3', 8)).state).toBe('unknown')
})

test('members without a leader that tell nothing of their logs are not taken for new', () => {
  const lost = (id: string) =>
    saying(
      id,
      { role: 'candidate' },
      { leaderId: null, log: { firstAvailable: NONE, last: NONE, persisted: NONE, committed: NONE, applied: NONE } },
    )
  expect(seen(lost('n1'), unreachable('n2', 'refused'), unreachable('n3', 'refused')).state).toBe('no-quorum')
})

test('a standby follows the member that lists it, and its lag is the difference of their positions', () => {
  const primary = leader('n1', { rule: 'primary', role: 'primary', peers: [fed('n2')] })
  expect(seen(primary, standby('n2', { peers: [fed('n3')] }), standby('n3'))).toMatchObject({
    state: 'quorate',
    lag: [
      { nodeId: 'n2', entries: 40n, flow: 'streaming' },
      { nodeId: 'n3', entries: 40n },
    ],
  })
  expect(seen(primary, standby('n2'), standby('n3')).issues).toMatchObject([{ code: 'standby-astray', nodeId: 'n3' }])
  expect(seen(unreachable('n1', 'refused'), standby('n2'), standby('n3')).state).toBe('no-quorum')
})

test('a voter that tells no term counts for the leader that it names', () => {
  expect(
    seen(leader('n1', { term: 8 }), saying('n2', {}, { leaderId: 'n1', fence: NONE }), unreachable('n3')),
  ).toMatchObject({ state: 'at-risk', fence: { value: { value: 8n } } })
})

test('a follower in the epoch of its last entry differs in nothing, and is behind only when the leader has written', () => {
  const verdicts = (committed: number) =>
    seen(follower('n1', 7), leader('n2', { term: 8, committed }), follower('n3', 8)).matrix.rows[0]?.cells.map(
      ({ verdict }) => verdict,
    )
  expect(verdicts(0)?.filter((verdict) => verdict === 'behind' || verdict === 'differs')).toEqual([])
  expect(verdicts(5)).toContain('behind')
})

test('a leader that is merely heard for the first time was not elected then', () => {
  const [first, then] = [follower('n1', 8), leader('n2', { term: 8 })]
  expect(timelineOf(momentOf([]), [first, then], NOW - 1, NOW + 1).marks).toEqual([])
  expect(eventsBetween(momentOf([first]), momentOf([first, then])).map(({ kind }) => kind)).not.toContain(
    'leader-elected',
  )
})

test('a standby that is promoted is not said to be elected', () => {
  const events = eventsBetween(
    momentOf([standby('n2')]),
    momentOf([leader('n2', { rule: 'primary', role: 'primary', term: 8 })]),
  )
  expect(events.map(({ sentence }) => renderMessage(sentence))).toContain('n2 is now the primary, in term 8.')
})
