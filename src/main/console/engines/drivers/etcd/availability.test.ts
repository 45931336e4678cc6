import { expect, test } from 'vitest'
import type { EtcdResponse, MemberStatus } from './response'
import { availabilityOf, laggingIndexes } from './availability'
import { parseHealthAlarms } from './status-fallback'
import { parseMetrics, peerStatusOf } from './metrics-parser'
import { buildMemberResponse } from './observation'
import type { RaftStatus } from './raft-status'

const STATUS: MemberStatus = {
  header: { cluster_id: 'cafe', member_id: 'a' },
  version: '3.4.23',
  dbSize: 20_480n,
  dbSizeInUse: 16_384n,
  dbSizeQuota: 0n,
  leader: 'a',
  raftIndex: 12n,
  raftTerm: 4n,
  raftAppliedIndex: 12n,
  errors: [],
  isLearner: false,
}
const memberOf = (ID: string) => ({
  ID,
  name: `n-${ID}`,
  peerURLs: [],
  clientURLs: [`http://${ID}:1`],
  isLearner: false,
})
const raftWith = (own: bigint, other: bigint, state = 'StateReplicate'): RaftStatus => ({
  raftState: 'StateLeader',
  term: 4n,
  progress: { a: { match: own, next: 0n, state }, b: { match: other, next: 0n, state } },
})
const healthOf = (text: string, peerStatus = {}) => ({ vitals: {}, metrics: parseMetrics(text), peerStatus })
const answer = (status: Partial<MemberStatus> = {}, change: Partial<EtcdResponse> = {}): EtcdResponse => ({
  status: { ...STATUS, ...status },
  members: ['a', 'b'].map(memberOf),
  raft: raftWith(12n, 12n),
  rttMs: 1,
  ...change,
})
const rulesIn = (each: EtcdResponse): string[] => availabilityOf(each).readings.map(({ rule }) => rule)

test('a database at its quota stops writes before the alarm, on a follower too', () => {
  const health = healthOf('etcd_server_quota_backend_bytes 20736')
  expect(rulesIn(answer({ leader: 'b' }, { health }))).toEqual(['etcd.quota-reached'])
  expect(rulesIn(answer({ dbSize: 20_479n }, { health }))).toEqual([])
  expect(rulesIn(answer({ errors: ['memberID:10 alarm:NOSPACE '] }, { health }))).toEqual([])
  expect(rulesIn(answer({ dbSizeQuota: -1n }))).toEqual([])
})

test('a gap of more than 5,000 entries refuses writes at the leader, and is a warning at a follower', () => {
  expect(availabilityOf(answer({ raftIndex: 5_012n }))).toEqual({ readings: [] })
  expect(availabilityOf(answer({ raftIndex: 5_013n })).writesRefused).toBe('etcd.too-many-requests')
  expect(availabilityOf(answer({ raftIndex: 5_013n, leader: 'b' }))).toEqual({
    readings: [{ rule: 'etcd.apply-behind' }],
  })
})

test('who has entries to process', () => {
  const behind = (change: Partial<EtcdResponse>) => Object.fromEntries(laggingIndexes(answer({}, change)))
  expect(behind({})).toEqual({})
  expect(behind({ raft: raftWith(13n, 11n) })).toEqual({ a: 12n, b: 11n })
  expect(behind({ raft: raftWith(12n, 11n), health: healthOf('', { b: 'down' }) })).toEqual({})
  const pendingAt = (applied: number) =>
    healthOf(`etcd_server_proposals_pending 1\netcd_server_proposals_applied_total ${applied}`)
  expect([behind({ health: pendingAt(12) }), behind({ health: pendingAt(11) })]).toEqual([{ a: 12n }, {}])
})

test('a stalled leader refuses writes unless it is deposed, and a stalled follower does not count', () => {
  const stalled = new Set(['a'])
  expect(availabilityOf(answer({}, { stalled })).writesRefused).toBe('etcd.leader-stalled')
  expect(
    availabilityOf(answer({}, { stalled, raft: { raftState: 'StateFollower', term: 5n, progress: {} } })).writesRefused,
  ).toBeUndefined()
  expect(availabilityOf(answer({}, { stalled: new Set(['b']) }))).toMatchObject({
    ineligible: [{ memberId: 'b', reason: 'unhealthy' }],
    readings: [{ rule: 'etcd.follower-stalled', about: 'b' }],
  })
  expect(
    availabilityOf(answer({}, { stalled: new Set(['b']), raft: raftWith(12n, 0n, 'StateSnapshot') })),
  ).toMatchObject({ ineligible: [{ reason: 'syncing' }], readings: [] })
})

test('writes are in doubt if /health hides an alarm', () => {
  expect(['{"health":"true"}', '{"health":"false"}', ''].map(parseHealthAlarms)).toEqual([[], null, null])
  expect(availabilityOf(answer({}, { areAlarmsUnknown: true })).writesInDoubt).toBe('etcd.alarms-unknown')
})

test('a peer is up only while its messages arrive', () => {
  const reading = (bytes: number) =>
    parseMetrics(`etcd_network_active_peers{Local="a",Remote="b"} 1
etcd_network_active_peers{Local="a",Remote="c"} 1
etcd_network_active_peers{Local="a",Remote="d"} 0
etcd_network_peer_received_bytes_total{From="0"} ${bytes}
etcd_network_peer_received_bytes_total{From="b"} ${bytes}
etcd_network_peer_received_bytes_total{From="c"} 500
`)
  expect(peerStatusOf(undefined, reading(1))).toEqual({ d: 'down' })
  expect(peerStatusOf(reading(1), reading(2))).toEqual({ b: 'up', d: 'down' })
})

test('a member that never started is down and named, and a removed peer is left out', () => {
  const members = [memberOf('a'), { ...memberOf('b'), name: '', clientURLs: [] }]
  const { report } = buildMemberResponse(answer({}, { members, health: healthOf('', { gone: 'down' }) }))
  expect([report.peerStatus, report.readings]).toEqual([
    { b: 'down' },
    [{ rule: 'etcd.member-unstarted', about: null, subject: 'b' }],
  ])
})

test('a leader that hands over marks the switchover as planned', () => {
  const handingTo = (leadtransferee: string) =>
    buildMemberResponse(answer({}, { raft: { ...raftWith(12n, 12n), leadtransferee } })).report.isSwitchingOver
  expect([handingTo('0'), handingTo('b')]).toEqual([undefined, true])
})
