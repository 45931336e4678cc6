import { expect, test } from 'vitest'
import { ProgressTracker } from '#core/progress'
import { ProgressReader } from './progress'
import type { EtcdResponse, MemberStatus } from './response'
import { availabilityOf } from './availability'
import { healthFailureOf, parseHealthAlarms } from './status-fallback'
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
  progress: { a: { match: own, next: 0n, state: 'StateReplicate' }, b: { match: other, next: 0n, state } },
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

/** Polls twice a second, and returns the findings of each poll. */
function findingsOver(seconds: number, responseAt: (second: number) => EtcdResponse): string[] {
  const [reader, tracker] = [new ProgressReader(), new ProgressTracker()]
  const identity = { clusterId: 'c', nodeId: 'a', name: 'a', source: { endpoint: 'a:1', path: 'direct' } } as const
  return Array.from({ length: 2 * seconds + 1 }, (_, poll) => {
    const [response, atMs] = [responseAt(poll / 2), 500 * poll]
    const { progress } = tracker.judge(
      { ...buildMemberResponse(response).report, ...identity, atMs },
      reader.next(response, atMs),
    )
    return (progress?.findings ?? []).map(({ rule, kind }) => rule ?? kind).join()
  })
}
const pendingAt = (applied: number, confirmed = 0) =>
  healthOf(`etcd_server_proposals_pending 1
etcd_server_proposals_applied_total ${applied}
grpc_server_handled_total{grpc_code="Canceled",grpc_method="Put",grpc_type="unary"} ${applied}
grpc_server_handled_total{grpc_code="OK",grpc_method="Range",grpc_type="unary"} ${applied}
grpc_server_handled_total{grpc_code="OK",grpc_method="Put",grpc_type="unary"} ${confirmed}`)

test.each<[string, Partial<EtcdResponse>, string]>([
  ['nothing waits', {}, ''],
  ['an entry is not committed', { raft: raftWith(13n, 12n) }, 'etcd.leader-stalled'],
  ['a proposal is not stored', { health: pendingAt(12) }, 'etcd.leader-stalled'],
  ['a proposal was abandoned, and reads hang', { isRaftBlocked: true }, 'etcd.leader-stalled'],
  ['an earlier scrape showed a proposal', { health: pendingAt(11) }, ''],
  [
    'the leader is deposed',
    { health: pendingAt(12), raft: { raftState: 'StateFollower', term: 5n, progress: {} } },
    '',
  ],
  ['a follower is behind', { raft: raftWith(12n, 11n) }, 'etcd.follower-stalled'],
  ['a follower is down', { raft: raftWith(12n, 11n), health: healthOf('', { b: 'down' }) }, ''],
  ['a follower receives a snapshot', { raft: raftWith(12n, 0n, 'StateSnapshot') }, ''],
])('after 3 s in which %s', (_, change, found) => {
  expect(findingsOver(3, () => answer({}, change)).slice(-2)).toEqual(['', found])
})

test('a follower that receives a snapshot does not count, and is reported if that keeps failing', () => {
  const raft = raftWith(12n, 0n, 'StateSnapshot')
  expect(availabilityOf(answer({}, { raft }))).toMatchObject({ ineligible: [{ memberId: 'b', reason: 'syncing' }] })
  const failures = (count: number) => healthOf(`etcd_network_snapshot_send_failures{To="b"} ${Math.floor(count)}`)
  expect(findingsOver(10, (second) => answer({}, { raft, health: failures(second / 5) })).at(-1)).toBe('copy')
})

test('on slow disks, only a reply of success is a commit', () => {
  const slowly = (isConfirmed: boolean) =>
    findingsOver(40, (second) => {
      const done = Math.floor(second / 6)
      const index = BigInt(done)
      return answer(
        { raftIndex: index, raftAppliedIndex: index, header: { ...STATUS.header, revision: index } },
        { raft: raftWith(index, index), health: { ...pendingAt(done, isConfirmed ? done : 0), lastFlushMs: 2_900 } },
      )
    })
  expect(new Set(slowly(false).slice(30))).toEqual(new Set(['etcd.leader-stalled']))
  expect(new Set(slowly(true))).toEqual(new Set(['']))
})

test('a stream of entries that change no key is no stall', () => {
  const found = findingsOver(40, (second) => {
    const index = BigInt(100 * second)
    return answer({ raftIndex: index, raftAppliedIndex: index }, { raft: raftWith(index + 5n, index) })
  })
  expect(new Set(found)).toEqual(new Set(['']))
})

test('/health fails only for a reason that Status lacks', () => {
  const failure = (reason: string) => healthFailureOf({ status: 503, text: JSON.stringify({ reason }) })
  expect(['ALARM NOSPACE', 'RAFT NO LEADER', 'RANGE ERROR:x'].map(failure)).toEqual([null, null, 'RANGE ERROR:x'])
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
