import { expect, test } from 'vitest'
import { ok } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { EndedContainers } from './ended'

test.each([
  ['exited', 'refused'],
  ['paused', 'timeout'],
])('a silent member whose container is %s counts as %s', async (output, expected) => {
  const read = Promise.resolve(ok({ exitCode: 0, output }))
  const ended = new EndedContainers({ serviceOf: () => ({ host: 'vm', container: 'db' }), read: () => read })
  const silent = { clusterId: 'c', nodeId: 'n', reachability: 'timeout' } as NodeObservation
  expect(ended.annotate(silent).reachability).toBe('timeout')
  await read
  expect(ended.annotate(silent).reachability).toBe(expected)
})
