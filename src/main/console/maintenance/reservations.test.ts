import { expect, test } from 'vitest'
import { responding, unreachable } from '#core/observe/cluster.fixture'
import { Reservations } from './reservations'

const UP = responding('n2')
const DOWN = unreachable('n2', 'refused')

test('a member that is down when its maintenance expires has not failed, until it has run again', () => {
  const members = [{ clusterId: DOWN.clusterId, clusterName: 'db', id: 'n2', name: 'n2', wasRunning: true }]
  let entries = [{ id: 'm', host: 'db2', state: 'ready', operator: 'ops', untilMs: 100, members, silenceIds: ['s'] }]
  const list = { get: () => entries, set: (all) => (entries = all) }
  const ports = { cluster: (id) => ({ id }), membersOf: () => members, ha: { role: () => 'active' } }
  // Each poll is that of a restarted console.
  const poll = (atMs, observation) =>
    new Reservations(list, { ...ports, nowMs: () => atMs }).annotate(observation).plannedStop

  poll(50, UP)
  expect(poll(150, DOWN)).toMatchObject({ maintenanceOf: 'db2', untilMs: 100 })
  poll(160, UP)
  expect(poll(170, DOWN)).toBeUndefined()
  entries = [{ ...entries[0], untilMs: 300 }]
  expect(poll(200, DOWN)).toMatchObject({ untilMs: 300 })
})
