import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { layOut, pointerTo, type Box } from './layout'

const GRID = { width: 180, height: 60, gap: 48, columns: 4, wraps: true }
const overlap = (one: Box, other: Box): boolean =>
  one.x < other.x + other.width &&
  other.x < one.x + one.width &&
  one.y < other.y + other.height &&
  other.y < one.y + one.height
const areApart = (boxes: readonly Box[]): boolean =>
  boxes.every((one, at) => !boxes.slice(at + 1).some((other) => overlap(one, other)))

test('with any sources and zones, rings included, nothing overlaps and no arrow crosses a card', async () => {
  const member = fc.record({ source: fc.option(fc.nat(6)), frame: fc.constantFrom('', 'a', 'b', 'c') })
  await fc.assert(
    fc.property(fc.array(member, { maxLength: 60, size: 'max' }), fc.boolean(), (given, wraps) => {
      const members = given.map(({ source, frame }, at) => ({
        id: `${at}`,
        sourceId: source?.toString() ?? null,
        frame,
      }))
      const { cards, frames, arrows } = layOut(members, { ...GRID, wraps })
      const segments = [...arrows.values()].flatMap((points) =>
        points.map(([x, y], at): Box => {
          const [toX, toY] = points[at + 1] ?? [x, y]
          return { x: Math.min(x, toX), y: Math.min(y, toY), width: Math.abs(toX - x), height: Math.abs(toY - y) }
        }),
      )
      expect([cards.size, areApart([...cards.values()]), areApart([...frames.values()])]).toEqual([
        members.length,
        true,
        true,
      ])
      expect(segments.filter((each) => [...cards.values()].some((card) => overlap(each, card)))).toEqual([])
    }),
  )
})

test('a cascade is one row, and shards stand side by side', () => {
  const rowsOf = (sources: readonly (string | null)[], frames: string): number[] =>
    [
      ...layOut(
        sources.map((sourceId, at) => ({ id: `${at}`, sourceId, frame: frames[at] ?? '' })),
        GRID,
      ).cards.values(),
    ].map(({ y }) => y)
  expect(new Set(rowsOf(['2', null, '1'], '')).size).toBe(1)
  expect(new Set(rowsOf([null, '0', null, '2'], 'aabb')).size).toBe(1)
})

test('a pointer goes straight to a card, or below those in its way', () => {
  const [left, right] = [0, 150].map((x) => ({ x, y: 0, width: 100, height: 60 })) as [Box, Box]
  expect(pointerTo(right, [left, right], [300, 20]).join(' ')).toBe('300,20 288,20 288,20 250,20 250,20')
  expect(pointerTo(left, [left, right], [300, 20]).join(' ')).toBe('300,20 288,20 288,67 76,67 76,60')
})
