import { expect, test } from 'vitest'
import { countClients } from './client-counters'
import type { ServerStatus } from './responses'

const statusOf = (user: number, ops: number, inserted: number) =>
  ({ asserts: { user }, opLatencies: { writes: { ops } }, metrics: { document: { inserted } } }) as ServerStatus

test.each([
  ['only heartbeats fail', 5, 0],
  ['writes fail too', 1, 4],
])('a peer is down, and %s', (_name, inserted, failed) =>
  expect(countClients(undefined, statusOf(0, 0, 0), statusOf(12, 5, inserted), true)).toMatchObject({
    failedWrites: failed,
    errors: { 'asserts.user': failed },
  }),
)

test('denied commands beside writes that succeed are no failed writes', () =>
  expect(countClients(undefined, statusOf(0, 0, 0), statusOf(3, 2, 2), false)?.failedWrites).toBe(0))
