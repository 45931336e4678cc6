import { expect, it } from 'vitest'
import { ByteWriter, readWhole } from '#core/base'
import { HybridClock, join, readVector, vectorText, writeVector } from './index'

it('a timestamp follows wall time, and still increases when wall time goes back or a peer is ahead', () => {
  const clock = new HybridClock()
  expect([clock.next(5), clock.next(4), clock.next(6)]).toEqual([5_000, 5_001, 6_000])
  clock.observe(9_000)
  expect(clock.next(7)).toBe(9_001)
})

it('a vector has a canonical encoding, and rejects writer names with control characters', () => {
  const again = (vector: Map<string, number>) => readWhole(writeVector(new ByteWriter(), vector).bytes, readVector)
  expect(
    vectorText(
      join(
        again(
          new Map([
            ['n2', 7],
            ['n1+a', 1],
          ]),
        ) ?? new Map(),
        new Map([
          ['n2', 3],
          ['n1', 4],
        ]),
      ),
    ),
  ).toBe('n1:4,n1+a:1,n2:7')
  expect([again(new Map([['\u001b[2J', 1]])), again(new Map([['n1', 0]]))]).toEqual([null, null])
})
