import { expect, it, onTestFinished, vi } from 'vitest'
import { Batches } from './batches'

it('flushes a long batch in slices, in order', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const flushed: number[] = []
  const batches = new Batches<number>(
    () => 30 * flushed.length,
    (item) => flushed.push(item),
  )
  for (const item of [1, 2, 3, 4, 5, 6]) batches.add(item)
  vi.advanceTimersToNextTimer()
  expect(flushed).toEqual([1, 2])
  batches.delete(4)
  vi.runAllTimers()
  expect(flushed).toEqual([1, 2, 3, 5, 6])
})
