import { expect, it } from 'vitest'
import { FrameCounter } from './frame-counter'

it('counts missing and duplicated frames, and restarts the sequence with each connection', () => {
  const counter = new FrameCounter()
  const first = counter.connection()
  first(null)
  expect(counter.counts).toBeNull()
  for (const sequence of [2, null, 7, 7]) first(sequence)
  expect(counter.counts).toEqual({ received: 5, missing: 3, doubled: 1 })
  const second = counter.connection()
  for (const sequence of [1, null, 3]) second(sequence)
  expect(counter.counts).toEqual({ received: 8, missing: 3, doubled: 1 })
})
