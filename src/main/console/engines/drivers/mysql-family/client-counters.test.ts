import { expect, test } from 'vitest'
import { createClientCounting } from './client-counters'
import { WRITE_STATEMENTS, type CommonStatus } from './responses'

const COUNTERS = [...WRITE_STATEMENTS, 'handler_commit', 'handler_rollback', 'com_rollback', 'threads_running']
const IDLE = Object.fromEntries(COUNTERS.map((name) => [name, 0]))

test.for([
  ['have ended', { threads_running: 1 }, 10],
  ['wait behind a migration', { threads_running: 11 }, 0],
  ['were rolled back beside a queue', { threads_running: 11, handler_rollback: 10 }, 10],
] as const)('counts the failures among ten inserts that wrote no row and %s', ([, change, failed]) => {
  const count = createClientCounting('mariadb')
  const poll = (status: Partial<CommonStatus>) =>
    count({ server: { ...IDLE, ...status } as CommonStatus, commits: 0, rowsChanged: 0, rowsOffered: 0 })
  poll({})
  expect(poll({ com_insert: 10, ...change }).suspectedWrites).toBe(failed)
})
