import { expect, test } from 'vitest'
import { ok } from '#core/base'
import { leader, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { Occurrences } from './occurrences'
import { testEvent } from './replay'

const CLUSTER = { id: 'c1', name: 'orders', kind: 'etcd', isManaged: false }

/** Replays the election of n3. Each phase is [ms before it, the leader that members name, the member that is down]. */
function oldLeaderAfter(phases) {
  const past = (_clusterId, atMs) => {
    const phase = phases.findLast(([agoMs]) => NOW - agoMs <= atMs)
    const [, leaderId, downId] = phase ?? []
    const observe = (id) =>
      id === downId
        ? unreachable(id, 'refused', atMs)
        : { ...(id === leaderId ? leader : responding)(id, { leader: leaderId, atMs }), clientAddress: `${id}:2379` }
    return ok(momentOf(phase ? ['n1', 'n2', 'n3'].map(observe) : [], undefined, atMs))
  }
  const sentence = { key: 'event.took-over', parameters: { leader: 'n3' } }
  const ports = {
    past,
    nowMs: () => NOW,
    pollIntervalMs: () => 1_000,
    cluster: () => CLUSTER,
    viewOf: () => null,
    store: { latest: () => undefined },
    recorded: () => [{ id: 1, atMs: NOW, clusterId: 'c1', nodeId: 'n3', kind: 'leader-elected', sentence }],
  }
  const definition = { name: 'f', on: ['leader.changed'] }
  const replayed = testEvent(
    definition,
    [CLUSTER],
    { clusterId: null },
    { ...ports, occurrences: new Occurrences(ports) },
  )
  return replayed.value.event.data.oldLeader
}

test.each([
  [
    'a switchover',
    [
      [5_000, 'n1'],
      [40, 'n3'],
    ],
  ],
  [
    'an election just after attaching',
    [
      [1_210, 'n1'],
      [1_200, 'n1', 'n1'],
      [40, 'n3', 'n1'],
    ],
  ],
  [
    'a slow election',
    [
      [6_000, 'n1'],
      [3_000, 'n1', 'n1'],
      [1_500, null, 'n1'],
    ],
  ],
  [
    'two failovers in a row',
    [
      [600_000, 'n2'],
      [8_000, 'n1'],
      [3_000, null, 'n1'],
    ],
  ],
  [
    'an hour without a leader',
    [
      [86_400_000, 'n1'],
      [3_600_000, null, 'n1'],
    ],
  ],
])('a replay names the former leader and its address after %s', (_name, phases) => {
  expect(oldLeaderAfter(phases)).toMatchObject({ name: 'n1', address: 'n1:2379' })
})

test.each([
  ['the first election', [[3_000, null]]],
  [
    'a re-election',
    [
      [600_000, 'n1'],
      [30_000, 'n3'],
      [3_000, null],
    ],
  ],
])('a replay names no former leader after %s', (_name, phases) => {
  expect(oldLeaderAfter(phases)).toBeNull()
})
