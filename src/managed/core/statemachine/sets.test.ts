import { expect, it } from 'vitest'
import { CLIENT, MachineHarness, text } from './machine.fixture'
import { ELEMENT_BYTES_MAX } from './sets'
import { holdsSets } from './snapshot'

it('a set holds each element once and survives a snapshot, which returns to the earlier format once the set is empty', () => {
  const harness = new MachineHarness()
  harness.open(CLIENT)
  const all = (kind: 'set-add' | 'set-remove', ...elements: string[]): string[] =>
    elements.map((element) => harness.operate({ kind, key: 's', value: text(element) }).kind)
  expect(all('set-add', 'b', 'a', 'b', 'x'.repeat(ELEMENT_BYTES_MAX + 1))).toEqual([
    'done',
    'done',
    'done',
    'limit-reached',
  ])
  expect(harness.restored().query({ kind: 'elements', key: 's' })).toEqual({
    kind: 'elements',
    elements: [text('a'), text('b')],
  })
  expect(harness.restored().machine.hash()).toBe(harness.machine.hash())
  expect(all('set-remove', 'a', 'a', 'b')).toEqual(['done', 'not-found', 'done'])
  expect(holdsSets(harness.machine.snapshot())).toBe(false)
})
