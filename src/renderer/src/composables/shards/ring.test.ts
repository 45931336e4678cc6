import { expect, test } from 'vitest'
import { arcsOf, lanesOf, pointAt, slotAt, type RingGroup } from './ring'

const groups: RingGroup[] = [
  { id: 1, slots: '0-99,600-1023', state: 'going' },
  { id: 2, slots: '100-599', state: 'lost' },
  { id: 3, slots: '', state: 'empty' },
]

test('the pointer finds the slot that is drawn under it, and none in the opening', () => {
  const found = [0, 1, 511, 1023].map((slot) => pointAt(slot + 0.5, 200)).map(({ x, y }) => slotAt(x, y))
  expect([...found, slotAt(0, -200)]).toEqual([0, 1, 511, 1023, null])
})

test('a move is drawn at both ends, and does not hide that its source has stopped', () => {
  const moves = [
    { slots: '0-9', from: 1, to: 3, state: 'moving', copiedBytes: 1, totalBytes: 2 },
    { slots: '100-109', from: 2, to: 3, state: 'waiting' },
    { slots: '20', from: 1, to: 3, state: 'taken-back' },
  ] as const
  expect(arcsOf(lanesOf(groups, null), groups, moves).map(({ group, kind }) => `${group} ${kind}`)).toEqual([
    '1 owns',
    '2 stopped',
    '1 moves',
    '3 awaited',
    '3 moves',
    '3 comes',
  ])
})

test('of more than eight groups the chosen one has a lane, and the rest share one', () => {
  const many = Array.from({ length: 9 }, (_, at): RingGroup => ({ id: at + 1, slots: String(at), state: 'going' }))
  expect(lanesOf(many, 7).map(({ group }) => group)).toEqual([7, null])
  expect(arcsOf(lanesOf(many, 7), many, [])).toHaveLength(9)
})
