import { describe, expect, it } from 'vitest'
import { unknown, type GroupObservation, type NodeObservation, type Position } from '#core/observation'
import { extraName, reportedFieldsOf, searchMembers } from './model'

const none = unknown('not-reported')
const at = (value: bigint): Position => ({ unit: 'entries', lineage: 'a', value })
const group: GroupObservation = {
  groupId: 'main',
  role: 'follower',
  fence: { kind: 'raft-term', value: 7n },
  leaderId: 'n2',
  members: [{ id: 'n2', name: 'two', address: 'x', voter: true }],
  log: { firstAvailable: none, last: at(12n), persisted: none, committed: at(0n), applied: none },
  peers: [],
}
const observation = (over: Partial<NodeObservation>): NodeObservation => ({
  clusterId: 'c',
  nodeId: 'n1',
  name: 'n1',
  atMs: 1,
  rttMs: none,
  source: { endpoint: 'e', path: 'process' },
  reachability: 'ok',
  groups: [group],
  links: [],
  alarms: [],
  version: none,
  storage: { usedBytes: none, inUseBytes: none, quotaBytes: none },
  extras: {},
  ...over,
})

describe('what a member says', () => {
  const lines = reportedFieldsOf(observation({}), (id) => id.toUpperCase())[0]?.lines ?? []
  const said = (key: string): unknown => lines.find((line) => line.key === key)?.value
  it('is told line by line, and zero is not unknown', () => {
    expect(said('leader')).toBe('N2')
    expect(said('committed')).toBe('0')
    expect(said('applied')).toEqual(none)
  })
  it('is nothing where it does not answer', () =>
    expect(reportedFieldsOf(observation({ groups: [] }), String)).toEqual([]))
})

it('shows no raw key of an engine', () => {
  const named = (key: string): string => extraName(key, (each) => (each === 'stateTerm' ? 'Term' : null))
  expect(['raftStateTerm', 'walSyncCount', 'framesRefused.malformed'].map(named)).toEqual([
    'Term',
    'Wal sync count',
    'Frames refused: malformed',
  ])
})

it('finds members by name, role or zone', () => {
  const nodes = ['n13 Follower, rack 1', 'n1 Leader, rack 1', 'n2 Follower, rack 3'].map((description) => ({
    name: description.split(' ')[0] ?? '',
    description,
  }))
  expect(
    ['N1', 'rack 3', 'rack leader', 'n9'].map((text) => searchMembers(nodes, text).map(({ name }) => name)),
  ).toEqual([['n1', 'n13'], ['n2'], ['n1'], []])
})
