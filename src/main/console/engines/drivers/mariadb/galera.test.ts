import * as v from 'valibot'
import { expect, test } from 'vitest'
import { galeraSchema } from '../mysql-family/responses'
import { DISCONNECTED, NON_PRIMARY, OF_TWO, pollContextAt, deriveAfter, deriveFrom, SYNCED } from './responses.fixture'
import { buildGaleraResponse, type NodeReports } from './galera'
import type { PollContext } from '../mysql-family/server'

const idOf = (n: number): string => `db${n}:3306`
const member = (n: number, told: Readonly<Record<string, string>> = {}, round = pollContextAt(n, idOf), weight = 1) =>
  buildGaleraResponse(
    v.parse(galeraSchema, { ...SYNCED, hostname: `db${n}`, wsrep_node_name: `db${n}`, ...told }),
    { sources: [], weight },
    round,
  )
const inRound = (n: number, more: Partial<PollContext>): PollContext => ({ ...pollContextAt(n, idOf), ...more })
const allWith = (told: Readonly<Record<string, string>>, more: Partial<PollContext> = {}) =>
  deriveFrom(...[1, 2, 3].map((n) => member(n, told, inRound(n, more))))

test('three members in one view', () => {
  expect(deriveFrom(member(1), member(2), member(3))).toMatchObject({
    codes: [],
    text: 'Writes go on. Any member of view 3 accepts writes. 3 of 3 voters agree; can lose 1.',
  })
  expect(member(1)).toMatchObject({
    label: 'MariaDB 10.11.19 with Galera',
    clusterId: SYNCED.wsrep_cluster_state_uuid,
    hints: [],
  })
})

test('members that announce no address are looked for at the hosts that they join by', () => {
  const first = member(1, {}, pollContextAt(1, idOf, 0))
  expect(first.hints).toEqual(['db1:3306', 'db2:3306', 'db3:3306'])
  expect(deriveFrom(first).told).toEqual(['No address is known for 2 of the members.'])
})

test('announced addresses name the members, an arbitrator is none, and a member keeps its id when it is disconnected', () => {
  const announcing = member(
    2,
    { wsrep_incoming_addresses: ',10.0.0.1:3306,10.0.0.2:3306', wsrep_local_index: '2' },
    pollContextAt(2, idOf, 0),
  )
  expect(announcing).toMatchObject({
    memberId: '10.0.0.2:3306',
    members: [{ name: 'db2' }, { id: '10.0.0.1:3306' }],
    report: { readings: [], groups: [{ view: { size: 3, arbiters: 1 } }] },
  })
  expect(
    member(
      2,
      DISCONNECTED,
      pollContextAt(2, (n) => `10.0.0.${n}:3306`),
    ).memberId,
  ).toBe('10.0.0.2:3306')
  expect(
    member(2, { ...DISCONNECTED, wsrep_cluster_state_uuid: '00000000-0000-0000-0000-000000000000' }).clusterId,
  ).toBeNull()
})

test('a member that wakes up still claims Primary and Synced in view 3, and does not count', () => {
  expect(deriveFrom(member(1, OF_TWO), member(2, OF_TWO), member(3)).text).toBe(
    'Writes go on. Any member of view 4 accepts writes. db3 is not in that view; losing one more stops writes.',
  )
})

test('an earlier view is a disagreement only in a node that is ready for queries', () => {
  const codes = (wsrep_ready: string) =>
    deriveFrom(member(1, OF_TWO), member(2, OF_TWO), member(3, { wsrep_ready })).codes
  expect(codes('ON')).toContain('members-disagree')
  expect(codes('OFF')).toContain('mariadb.not-ready')
  expect(codes('OFF')).not.toContain('members-disagree')
})

test('2^64 - 1 is no view', () => {
  const cut = deriveFrom(member(1, OF_TWO), member(2, OF_TWO), member(3, NON_PRIMARY))
  expect(cut).toMatchObject({ state: 'at-risk', fence: { value: { value: 4n } } })
  expect(cut.told).toContain('db3 is outside the primary component (non-Primary), and rejects reads and writes.')
  expect(deriveFrom(member(1, NON_PRIMARY), idOf(2), idOf(3)).text).toMatch(
    /^Writes have stopped\. No responding member is in contact with a majority of the last membership view\./,
  )
})

test('the receive queue is the lag, and flow control is one issue for all', () => {
  const slow = {
    wsrep_local_recv_queue: '40',
    wsrep_flow_control_requested: 'true',
    wsrep_last_committed: '9007199254740993',
  }
  const { lag, told, positions } = deriveFrom(
    ...[1, 2, 3].map((n) => member(n, n === 3 ? slow : {}, inRound(n, { rates: { 'mariadb.flow-control': 0.6 } }))),
  )
  expect(lag[2]).toMatchObject({ entries: 40n, flow: 'Synced, flow control' })
  expect(positions[2]?.committed).toMatchObject({ value: 9_007_199_254_740_993n })
  expect(told).toEqual(['Flow control is pausing writes 60 % of the time; the limit is 10 %.'])
})

test('donors and joiners count in the view, and a member that was desynced on purpose is no issue', () => {
  const donor = { wsrep_local_state_comment: 'Donor/Desynced', wsrep_desync_count: '1' }
  expect(
    deriveFrom(
      member(1, { ...donor, wsrep_local_recv_queue: '101' }),
      member(2, { ...donor, wsrep_desync: 'ON' }),
      member(3, { wsrep_local_state_comment: 'Joined', wsrep_ready: 'OFF' }),
    ),
  ).toMatchObject({
    state: 'at-risk',
    writes: 'accepted',
    margin: { canLose: 1 },
    codes: ['mariadb.donor', 'mariadb.donor-behind', 'mariadb.not-ready'],
    topology: { nodes: [{ role: 'primary' }, { role: 'primary' }, { role: 'learner' }] },
  })
})

test('a donor that keeps up leaves the cluster healthy', () => {
  const donor = member(1, { wsrep_local_state_comment: 'Donor/Desynced', wsrep_desync_count: '1' })
  expect(deriveFrom(donor, member(2), member(3))).toMatchObject({ need: 'well', codes: ['mariadb.donor'] })
})

test.each([
  [{ read_only: 'ON' }, 'mariadb.read-only', 'read_only=ON'],
  [{ tx_read_only: 'ON' }, 'mariadb.read-only-transactions', 'tx_read_only=ON'],
  [{ wsrep_reject_queries: 'ALL' }, 'mariadb.rejects-queries', 'wsrep_reject_queries=ALL'],
])('%j is a layout on all nodes but one, and stops writes on all', (told, code, setting) => {
  expect(deriveFrom(member(1), member(2, told), member(3, told))).toMatchObject({
    state: 'quorate',
    writes: 'accepted',
    codes: [],
    margin: { canLose: 0 },
    text: expect.stringContaining(setting) as string,
  })
  expect(allWith(told)).toMatchObject({ writes: 'refused', codes: [code, code, code] })
})

test('the only writable node dies', () => {
  const rest = { ...OF_TWO, read_only: 'ON' }
  expect(deriveFrom(idOf(1), member(2, rest), member(3, rest)).writes).toBe('refused')
})

test('flow control without progress stops writes', () => {
  const paused = (commits: number) =>
    [1, 2, 3].map((n) => member(n, { wsrep_flow_control_active: 'true', wsrep_local_commits: `${commits}` }))
  expect(deriveAfter(20, paused).writes).toBe('accepted')
  expect(deriveAfter(2, () => paused(0))).toMatchObject({ writes: 'refused', codes: ['mariadb.flow-control-stall'] })
})

test('nodes that are desynced by a lock may block writes; those desynced on purpose do not', () => {
  const desynced = (wsrep_desync: string, wsrep_desync_count: string) =>
    allWith({ wsrep_local_state_comment: 'Donor/Desynced', wsrep_desync, wsrep_desync_count }).writes
  expect([desynced('OFF', '1'), desynced('ON', '1'), desynced('ON', '2')]).toEqual(['unknown', 'accepted', 'unknown'])
})

test('a node with half of the weight cannot be lost', () => {
  const { margin, text } = deriveFrom(
    ...[1, 2, 3].map((n) => member(n, { wsrep_cluster_weight: '4' }, undefined, n === 1 ? 2 : 1)),
  )
  expect([margin.canLose, text]).toEqual([0, expect.stringContaining('The members’ votes are weighted')])
})

test('nodes in the view are up, and those outside it down; without addresses only a whole view tells', () => {
  const statusOf = (told: Readonly<Record<string, string>>) => member(1, told).report.peerStatus
  expect(statusOf({ ...OF_TWO, wsrep_incoming_addresses: 'db1:3306,db2:3306' })).toEqual({
    'db2:3306': 'up',
    'db3:3306': 'down',
  })
  expect([{}, OF_TWO, { wsrep_evs_state: 'GATHER' }, NON_PRIMARY].map(statusOf)).toEqual([
    { 'db2:3306': 'up', 'db3:3306': 'up' },
    undefined,
    undefined,
    undefined,
  ])
})

test('the name of the cluster, the address for clients, and asynchronous replicas', () => {
  expect(member(1).clusterName).toBeUndefined()
  const named = member(1, { wsrep_cluster_name: 'shop', wsrep_incoming_addresses: '10.0.0.1:3306,AUTO,AUTO' })
  expect(named).toMatchObject({ clusterName: 'shop', report: { clientAddress: '10.0.0.1:3306' } })
  expect(deriveFrom(member(1, { slaves_connected: '2' }), member(2), member(3))).toMatchObject({
    codes: [],
    text: expect.stringContaining('db1 also replicates to asynchronous replicas (2).') as string,
  })
})

test.each([
  { wsrep_incoming_addresses: '10.0.0.1:3306,10.0.0.3:3306', wsrep_local_index: '-1' },
  { wsrep_incoming_addresses: '', wsrep_local_index: '0', wsrep_ready: 'OFF' },
  { wsrep_incoming_addresses: '', wsrep_local_index: '0', wsrep_node_incoming_address: '10.0.0.2:3306' },
])('a node that joins or leaves does not become a second member: %o', (told) => {
  expect(
    member(
      2,
      told,
      pollContextAt(2, (n) => `10.0.0.${n}:3306`),
    ).memberId,
  ).toBe('10.0.0.2:3306')
})

test.each([
  [['7', '9', '8'], { rule: 'mariadb.needs-bootstrap', detail: 'db2' }],
  [['7', '9', '-1'], { rule: 'mariadb.no-group' }],
  [['7', '9'], { rule: 'mariadb.no-group' }],
  [['7'], { rule: 'mariadb.non-primary' }],
])('nodes outside the primary component at %j', (positions, reading) => {
  const reports: NodeReports = new Map()
  const responses = positions.map((wsrep_last_committed, at) => {
    const name = `db${at + 1}`
    const galera = v.parse(galeraSchema, {
      ...SYNCED,
      ...NON_PRIMARY,
      hostname: name,
      wsrep_node_name: name,
      wsrep_last_committed,
    })
    return buildGaleraResponse(galera, { sources: [], weight: 1 }, pollContextAt(at + 1, idOf), reports)
  })
  expect(responses.at(-1)?.report.readings).toMatchObject([reading])
})

test('only while all nodes are down is the advice to recover their positions', () => {
  const adviceWith = (third: Parameters<typeof deriveFrom>[0]) =>
    deriveFrom(idOf(1), idOf(2), third).issues.find(({ code }) => code === 'quorum-lost')?.advice
  expect(adviceWith(idOf(3))).toBe('advice.mariadb.all-down')
  expect(adviceWith(member(3, NON_PRIMARY))).not.toBe('advice.mariadb.all-down')
})
