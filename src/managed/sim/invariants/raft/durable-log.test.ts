import { expect, it } from 'vitest'
import type { LogRecord } from '#managed/core/machine'
import { encodeEntries, encodeSnapshotMeta, RECORD_TYPES, type RaftMachine } from '#managed/core/raft'
import { encodeEnd } from '#managed/runtime/driver'
import { DurableLog } from './durable-log'
import type { NodeView } from '../../invariant'
import { CONFIGURATION, entry } from './fake-node.fixture'

const entries = (from: number, to: number, term: number): LogRecord => ({
  type: RECORD_TYPES.entries,
  payload: encodeEntries(Array.from({ length: to - from + 1 }, (_, i) => entry(from + i, term))),
})
const snapshot = (index: number, term: number): LogRecord =>
  encodeEnd({
    id: index,
    head: {
      index,
      meta: encodeSnapshotMeta({ term, configuration: CONFIGURATION }),
      stateBytes: 0,
      stateHash: '',
      chunks: 0,
    },
  })

function held(...durable: LogRecord[]): readonly number[] {
  const log = new DurableLog().catchUp({ id: 'a', durable } as unknown as NodeView<RaftMachine>)
  return Array.from({ length: 12 }, (_, i) => i + 1).filter((index) => log.has(index, 2))
}

it('entries after a snapshot are retained, even if the earlier ones were already released', () => {
  expect(held(entries(1, 9, 2), snapshot(5, 2))).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9])
  // The record with entry 5 is gone, since the first snapshot has it.
  expect(held(entries(6, 9, 2), snapshot(5, 2), entries(10, 11, 2), snapshot(9, 2))).toEqual([
    1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11,
  ])
})

it('a snapshot from a leader replaces a log that does not hold its last entry', () => {
  expect(held(entries(1, 9, 1), snapshot(5, 2))).toEqual([1, 2, 3, 4, 5])
  expect(held(entries(1, 3, 2), snapshot(5, 2))).toEqual([1, 2, 3, 4, 5])
})
