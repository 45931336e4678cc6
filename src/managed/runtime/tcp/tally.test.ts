import { expect, it } from 'vitest'
import { Tally } from './tally'

it('finds what is missing and what came twice, and counts each connection from its start', () => {
  const tally = new Tally()
  const first = tally.connection()
  first(null)
  expect(tally.counts).toBeNull()
  for (const sequence of [2, null, 7, 7]) first(sequence)
  expect(tally.counts).toEqual({ received: 5, missing: 3, doubled: 1 })
  const second = tally.connection()
  for (const sequence of [1, null, 3]) second(sequence)
  expect(tally.counts).toEqual({ received: 8, missing: 3, doubled: 1 })
})
