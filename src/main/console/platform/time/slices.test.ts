import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { mapInSlices } from './slices'

test('a turn of the event loop resumes one slice, however many callers wait', async () => {
  let nowMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const items = Array.from({ length: 100 }, (_, at) => at)
  const slowly = (item: number): number => {
    nowMs += 1
    return item
  }
  const calls = [mapInSlices(items, slowly), mapInSlices(items, slowly)]
  expect(nowMs).toBe(20)
  for (let beforeMs = nowMs; beforeMs < 200; beforeMs = nowMs) {
    await nextTurn()
    expect(nowMs - beforeMs).toBeLessThanOrEqual(10)
  }
  expect(await Promise.all(calls)).toEqual([items, items])
})
