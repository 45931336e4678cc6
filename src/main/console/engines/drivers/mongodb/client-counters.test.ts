import { expect, test } from 'vitest'
import { countClients, countRejections } from './client-counters'
import type { ServerStatus } from './responses'

type Counts = Partial<
  Record<'asserts' | 'ops' | 'inserts' | 'inserted' | 'closed' | 'unknown' | 'started' | 'failed', number>
>

/** `started` and `failed` are of findAndModify. */
function statusOf(counts: Counts): ServerStatus {
  const { asserts = 0, ops = 0, inserts = 0, inserted = 0, closed = 0, unknown = 0, started = 0, failed = 0 } = counts
  const commands = { '<UNKNOWN>': unknown, insert: { total: inserts }, findAndModify: { total: started, failed } }
  return {
    asserts: { user: asserts },
    connections: { current: 5, totalCreated: 5 + closed },
    opcounters: { insert: inserts },
    opLatencies: { writes: { ops } },
    metrics: { document: { inserted }, commands },
  } as unknown as ServerStatus
}

test.each<[string, Counts, number, number]>([
  ['heartbeats or denied commands beside writes that succeed', { asserts: 12, ops: 5, inserts: 5, inserted: 5 }, 0, 0],
  ['inserts that write nothing', { asserts: 12, ops: 5, inserts: 5, inserted: 1 }, 4, 4],
  ['inserts that fail on brief connections', { asserts: 8, ops: 4, inserts: 4, closed: 4 }, 4, 4],
  ['a findAndModify that fails', { asserts: 2, ops: 2, started: 2, failed: 2 }, 2, 2],
  ['denied writes', { asserts: 4, ops: 2 }, 2, 2],
  ['an assertion beside writes that match nothing', { asserts: 1, ops: 2, started: 2 }, 0, 1],
  ['an unknown command beside them', { asserts: 1, ops: 2, started: 2, unknown: 1 }, 0, 0],
  ['a health check’s closed connection beside them', { asserts: 1, ops: 2, started: 2, closed: 1 }, 0, 0],
])('%s', (_name, counts, failedWrites, suspectedWrites) =>
  expect(countClients(undefined, { before: statusOf({}), now: statusOf(counts) })).toMatchObject({
    failedWrites,
    suspectedWrites,
    errors: { 'asserts.user': suspectedWrites },
  }),
)

test('a secondary counts the writes that it rejects, and not those that it replays', () =>
  expect(
    countRejections(undefined, { before: statusOf({}), now: statusOf({ asserts: 9, ops: 3, inserts: 50 }) }),
  ).toMatchObject({ writes: 0, failedWrites: 3 }))
