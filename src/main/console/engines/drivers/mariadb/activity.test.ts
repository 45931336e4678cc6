import * as v from 'valibot'
import { expect, test } from 'vitest'
import { ActivityTracker } from '../mysql-family/activity'
import { galeraSchema, sourcesSchema } from '../mysql-family/responses'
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
