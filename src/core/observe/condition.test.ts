import { expect, test } from 'vitest'
import type { NodeObservation } from '../observation'
import { expectedMembers, leader, momentOf, NOW, responding, unreachable } from './cluster.fixture'
import { conditionOf } from './condition'
import { derive } from './derive'

function cluster(size: number, down: number, extra: Partial<NodeObservation> = {}) {
  const voters = Array.from({ length: size }, (_, at) => `n${at + 1}`)
  const observations = voters.map((id, at) => ({
    ...(at >= size - down
      ? unreachable(id, 'refused')
      : (at === 0 ? leader : responding)(id, { voters, leader: 'n1' })),
    ...extra,
  }))
  return derive(momentOf(observations, expectedMembers(voters)), NOW)
}

test.each([
  [1, 0, 'healthy'],
  [3, 0, 'healthy'],
  [5, 1, 'degraded'],
  [5, 2, 'at-risk'],
  [3, 2, 'down'],
])('%i members with %i down are %s', (size, down, condition) =>
  expect(conditionOf(cluster(size, down))).toBe(condition),
)

test.each([
  [{ writes: 'partial' }, 'partly-down'],
  [{ sentence: { key: 'writes.split', parameters: {} } }, 'down'],
  [{ writes: 'refused', isReadOnly: true }, 'healthy'],
  [{ state: 'behind' }, 'unknown'],
  [{ state: 'unknown', writes: 'unknown', need: 'needs-you' }, 'unknown'],
  [{ state: 'stopped', writes: 'refused' }, 'stopped'],
  [{ need: 'needs-you' }, 'degraded'],
] as const)('a single member with %j is %s', (change, condition) =>
  expect(conditionOf({ ...cluster(1, 0), ...change })).toBe(condition),
)

test('a route to the primary that leads nowhere is partly down', () =>
  expect(conditionOf(cluster(3, 0, { routeFaults: [{ name: 'writes', kind: 'empty' }] }))).toBe('partly-down'))

test('a store that has lost its redundancy puts the cluster at risk', () => {
  const dependency = { clusterId: 'c2', name: 'store', writes: 'accepted', canLose: 0 } as const
  expect(conditionOf(cluster(3, 0, { dependency }))).toBe('healthy')
  expect(conditionOf(cluster(3, 0, { dependency: { ...dependency, isAtRisk: true } }))).toBe('at-risk')
})
