/** Restarts from a log whose first segments were freed. */
import { expect, test } from 'vitest'
import { seededRandom } from '#core/base'
import { encodeMessage } from './codec'
import { encodeSnapshotMeta } from './configuration-codec'
import { raftProtocol } from './machine'
import { encodeEntries, RECORD_TYPES } from './record-codec'

const members = ['n1', 'n2', 'n3'].map((id) => ({ id, name: id, address: id, isVoter: true, kind: 'voter' }))
const configuration = { members, outgoing: null, isForced: false }

const snapshot = (index, term) => ({
  index,
  meta: encodeSnapshotMeta({ term, configuration }),
  stateBytes: 1,
  stateHash: '0'.repeat(16),
  chunks: 1,
})
/** One record for each entry, stored at the location of its index. */
const entries = (from, to, term) =>
  Array.from({ length: to - from + 1 }, (_, at) => ({
    type: RECORD_TYPES.entries,
    location: from + at,
    payload: encodeEntries([{ index: from + at, term, kind: 'command', data: new Uint8Array(1) }]),
  }))

function restart(found) {
  const recovery = raftProtocol().recover({
    groupId: 'g',
    nodeId: 'n1',
    members,
    random: seededRandom(1),
    storage: { read: (location) => found.find((each) => each.location === location) },
    snapshots: { latest: () => found.findLast((each) => 'meta' in each) ?? null },
    limits: {},
    timing: { electionTicks: 10, heartbeatTicks: 1 },
  })
  for (const each of found)
    expect('meta' in each ? recovery.snapshot(each) : recovery.record(each)).toMatchObject({ ok: true })
  return recovery.finish().value
}

test('entries after the latest snapshot survive when the log begins with a snapshot of an earlier term', () => {
  // Entries 6 to 10 were freed. The snapshot at 10 was written after entries 11 to 14.
  const machine = restart([snapshot(5, 1), ...entries(11, 14, 2), snapshot(10, 2)])
  expect(machine.inspect.lastIndex).toBe(14)
})

test('a log that reached beyond an installed snapshot stays on disk until the next snapshot', () => {
  const machine = restart(entries(1, 9, 1))
  machine.receive(
    'n2',
    encodeMessage({ kind: 'snapshot-chunk', term: 2, head: snapshot(5, 2), chunk: 0, data: new Uint8Array(1) }),
  )
  machine.installed(snapshot(5, 2))
  expect(machine.oldestNeeded()).toBe(1)
  machine.snapshotDurable(snapshot(5, 2))
  expect(machine.oldestNeeded()).toBeNull()
})
