import { expect, it } from 'vitest'
import type { Server } from './candidate'
import { priorityChanges } from './priorities'
import { prefers } from './sentinels'

const server = (id: string, priority: number | null): Server => ({
  id,
  name: id,
  runId: id,
  address: null,
  priority,
  hasConfigFile: false,
})

it.each([
  [100, [], []],
  [10, [100, 0], []],
  [100, [100], ['candidate 100 1']],
  [10, [null], ['candidate 10 1']],
  [100, [1, 0], ['candidate 100 1', 'other-0 1 2']],
  [1, [1], ['other-0 1 2']],
  [0, [100], []],
])('a candidate of priority %i beside %j needs the changes %j', (own, others, expected) => {
  const changes = priorityChanges({
    primary: server('primary', null),
    candidate: server('candidate', own),
    bystanders: others.map((priority, i) => server(`other-${i}`, priority)),
    why: null,
    warnings: [],
  })
  expect(changes.map(({ server: { id }, from, to }) => `${id} ${from} ${to}`)).toEqual(expected)
})

it.each([
  ['1 slave', '100 slave', true],
  ['100 slave', '100 slave', false],
  ['100 slave', '0 slave', true],
  ['100 slave', '1 s_down,slave', true],
  ['0 slave', '100 slave', false],
  ['1 slave,disconnected', '100 slave', false],
])('a sentinel prefers a replica "%s" to one "%s": %s', (candidate, other, expected) => {
  const replicas = Object.entries({ candidate, other }).map(([runid, state]) => {
    const [priority = '', flags = ''] = state.split(' ')
    return new Map(Object.entries({ runid, 'slave-priority': priority, flags }))
  })
  const view = { sentinel: server('sentinel', null), primary: new Map(), replicas, isTilted: false }
  expect(prefers(view, server('candidate', 100))).toBe(expected)
})
