import * as v from 'valibot'
import { expect, test } from 'vitest'
import { ActivityTracker } from './activity'
import { galeraSchema, sourcesSchema } from './responses'
import { CONNECTING, SOURCE, SYNCED } from './responses.fixture'

/** Returns the function that gives the same activity at a later time. */
function clocked(): (atMs: number) => ActivityTracker {
  let nowMs = 0
  const activity = new ActivityTracker(() => nowMs)
  return (atMs) => {
    nowMs = atMs
    return activity
  }
}

test('a wait is a stall only if nothing moves, and only a first poll asks for another', () => {
  const at = clocked()
  expect(at(0).checkStall(true, 7)).toEqual({ isStalled: false, pendingUpdate: expect.any(Promise) as unknown })
  const polls = [
    [2_000, true, 8],
    [3_000, true, 8],
    [4_000, true, 8],
    [5_000, false, 8],
    [6_000, true, 8],
  ] as const
  expect(polls.map(([atMs, isWaiting, progress]) => at(atMs).checkStall(isWaiting, progress))).toEqual(
    [false, false, true, false, false].map((isStalled) => ({ isStalled })),
  )
})

test('a source is up after it has sent something, and down after a missed heartbeat or a failed connection', () => {
  const at = clocked()
  const status = (atMs: number, told: object) =>
    at(atMs)
      .sourceStatus(v.parse(sourcesSchema, [{ ...SOURCE, ...told }]))
      .get('')
  const moved = { Slave_received_heartbeats: '1' }
  expect([
    status(0, {}),
    status(1_000, moved),
    status(4_000, moved),
    status(30_000, moved),
    status(37_000, moved),
  ]).toEqual([undefined, 'up', 'up', undefined, 'down'])
  expect([status(38_000, CONNECTING), status(39_000, { ...CONNECTING, Last_IO_Errno: '1045' })]).toEqual([
    'down',
    undefined,
  ])
})

test('rates leave out the queries of the console, and flow control is a share', () => {
  const at = clocked()
  const rates = (atMs: number, ownQueries: number, told: object) => {
    const galera = v.parse(galeraSchema, { ...SYNCED, hostname: 'db1', wsrep_node_name: 'db1', ...told })
    return at(atMs).rates(galera, galera, ownQueries)
  }
  expect(rates(0, 5, {})).toEqual({})
  expect(
    rates(2_000, 10, { questions: '37', handler_update: '6', wsrep_flow_control_paused_ns: '1200000000' }),
  ).toMatchObject({
    'mariadb.queries': 10,
    'mariadb.rows-changed': 3,
    'mariadb.flow-control': 0.6,
    'mariadb.conflicts': 0,
  })
})
