import { expect, test } from 'vitest'
import { changedOptions, checkShape, toleratedBy, type Shape } from './index'

test.each<[Shape, number]>([
  [{ protocol: 'raft', nodes: 5 }, 2],
  [{ protocol: 'pbft', nodes: 7 }, 2],
  [{ protocol: 'chain', nodes: 3 }, 1],
  [{ protocol: 'chain', nodes: 3, witnesses: 2 }, 2],
  [{ protocol: 'chain', nodes: 3, witnesses: 4 }, 2],
  [{ protocol: 'quorum', nodes: 3 }, 1],
  [{ protocol: 'quorum', nodes: 3, options: { write: 3 } }, 0],
  [{ protocol: 'multi-primary', nodes: 3 }, 2],
])('%o is valid, and tolerates %i', (shape, tolerated) => {
  expect([checkShape(shape).ok, toleratedBy(shape)]).toEqual([true, tolerated])
})

test.each<[Shape, string]>([
  [{ protocol: 'quorum', nodes: 3, options: { read: 4 } }, 'from 1 to 3'],
  [{ protocol: 'chain', nodes: 5, witnesses: 3 }, 'from 0 to 2'],
  [{ protocol: 'chain', nodes: 3, witnesses: Number.NaN }, 'from 0 to 4'],
  [{ protocol: 'quorum', nodes: 3, witnesses: 2 }, 'primary-backup or chain'],
])('%o is refused: %s', (shape, hint) => {
  expect(checkShape(shape)).toMatchObject({ error: { hint: expect.stringContaining(hint) as string } })
})

test('an option is stored unless it equals the default of its own protocol', () => {
  expect(changedOptions('quorum', {}, { conflicts: 'siblings' })).toEqual({ conflicts: 'siblings' })
  expect(changedOptions('multi-primary', {}, { conflicts: 'last-write' })).toEqual({ conflicts: 'last-write' })
})
