import { expect, test } from 'vitest'
import type { Setup } from '#contract/setup'
import { formatFindings, remainderOf } from './format'

test.each([
  [{ blocksRepairs: true }, true, false],
  [{ blocksRepairs: true }, false, true],
  [{}, true, true],
])('a setup whose host commands are partial and %j, with operations %s', (item, operations, isComplete) => {
  const setup = { stage: 'done', problems: [], checklist: [{ id: 'commands', state: 'partial', ...item }] }
  expect(remainderOf(setup as unknown as Setup, { operations }) === null).toBe(isComplete)
})

test('a host on which nothing was found has a line below its heading', () => {
  const setup = { findings: [{ cluster: 'shop', hosts: ['db1'], fields: {} }] }
  expect(formatFindings(setup as unknown as Setup).split('\n')).toHaveLength(2)
})
