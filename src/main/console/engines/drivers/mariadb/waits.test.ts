import * as v from 'valibot'
import { expect, test } from 'vitest'
import { HiddenWaits, type Work } from '../mysql-family/hidden-waits'
import type { Threads } from '../mysql-family/process-list'
import { serverSchema } from '../mysql-family/responses'
import { PRIMARY } from './responses.fixture'
import { Waits } from '../mysql-family/waits'

const IDLE: Work = { running: 0, begun: 0, prepares: 0, commits: 0, rowsChanged: 0, rowsRead: 0 }

// Each sample has the values of the one before, unless it changes them.
test.each<[string, string, ...Partial<Work>[]]>([
  ['commits hang', 'certain', {}, { running: 4, begun: 9, prepares: 18, commits: 5, rowsChanged: 9 }, { rowsRead: 7 }],
  ['a busy pool hangs', 'uncertain', { running: 6 }, { begun: 90, prepares: 180, commits: 90, rowsChanged: 90 }, {}],
  ['one write meets a lock', 'uncertain', {}, { running: 1, begun: 1 }, {}],
  ['writes queue while reads go on', 'uncertain', {}, { running: 5, begun: 5 }, { rowsRead: 7 }],
  ['a queue is there at first', 'uncertain', { running: 9 }],
  ['a queue stands, and then reads go on', 'uncertain', { running: 4 }, {}, { rowsRead: 7 }],
  ['the queue drains', 'none', {}, { running: 5, begun: 5 }, { running: 0 }],
  ['sessions wait for an advisory lock', 'none', {}, { running: 9 }, { begun: 1, prepares: 2, commits: 1 }, {}],
  ['bulk loads run', 'none', {}, { running: 4, begun: 4 }, { rowsChanged: 9_000 }],
  ['reports run', 'none', { running: 9 }, { rowsRead: 9_000 }],
])('without PROCESS, if %s, the waits are %s', (_name, expected, ...samples) => {
  const [hidden, work] = [new HiddenWaits(), { ...IDLE }]
  const wait = samples.map((each) => hidden.infer({ ...Object.assign(work, each) })).at(-1)?.[0]
  expect(wait === undefined ? 'none' : wait.isUncertain ? 'uncertain' : 'certain').toBe(expected)
})

const client = (state: string, seconds: number, sessions = 1): Threads => ({
  host: null,
  state,
  seconds,
  sessions,
  isClient: true,
})

function polled(waits = new Waits('mysql')) {
  return (threads: Threads[] | null, told = {}, atSeconds = 0) =>
    waits.find({
      server: v.parse(serverSchema, { ...PRIMARY, ...told }),
      atSeconds,
      threads,
      work: { ...IDLE, running: 3 },
    })
}

test('a wait is classified by its state', () => {
  expect(
    polled()([client('User lock', 90, 5), client('executing', 90), client('Waiting for backup lock', 90)]),
  ).toEqual([])
  expect(polled()([client('Waiting for table metadata lock', 60, 10)])).toMatchObject([
    { on: 'table-lock', count: 10, oldestMs: 60_000 },
  ])
  expect(polled()([client('Waiting for global read lock', 29)])).toMatchObject([
    { on: 'commit', oldestMs: 29_000, reason: { rule: 'mysql.commits-wait' } },
  ])
  expect(
    polled(new Waits('mariadb'))([client('Commit', 9, 3), client('Waiting for someone to free space', 9)]),
  ).toMatchObject([{ count: 4, reason: { rule: 'mariadb.disk-full' } }])
})

test('the time for which a statement worked is no wait', () => {
  const poll = polled()
  expect(poll([client('waiting for handler commit', 600)])[0]).not.toHaveProperty('oldestMs')
  const queue = [600, 2].map((seconds) => client('Waiting for table metadata lock', seconds))
  expect(poll(queue, {}, 700)).toMatchObject([{ oldestMs: 2_000 }])
})

test('a queue for a row stays the same while its waiters time out, and not while they get their turn', () => {
  const poll = polled()
  const queueAt = (begun: number, totalMs: number) =>
    poll(null, {
      innodb_row_lock_current_waits: '3',
      innodb_row_lock_waits: `${begun}`,
      innodb_row_lock_time: `${totalMs}`,
    })[0]?.blockerId
  expect([queueAt(3, 0), queueAt(3, 0), queueAt(5, 100_000), queueAt(45, 103_000)]).toEqual(['0', '0', '0', '42'])
})

test('writes that fail are in doubt, unlike those that the client rolls back', () => {
  const poll = polled()
  const after = (second: number, handler_rollback: string, com_rollback: string) =>
    poll([], { com_insert: `${second}`, handler_rollback, com_rollback }, second).length
  expect([after(0, '0', '0'), after(1, '2', '1'), after(2, '3', '1'), after(9, '3', '1')]).toEqual([0, 0, 1, 0])
})
