import { expect, onTestFinished, test, vi } from 'vitest'
import type { NodeObservation } from '#core/observation'
import { FirstRound } from './first-round'

function start(): (nodeId: string, atMs: number) => string[] {
  const published: string[] = []
  const round = new FirstRound(({ nodeId, atMs }) => published.push(`${nodeId}${atMs}`))
  return (nodeId, atMs) => {
    round.add({ nodeId, atMs } as NodeObservation, [{ id: 'a' }, { id: 'b' }])
    return published.splice(0)
  }
}

test('the first observations come together, and later ones at once', () => {
  const add = start()
  expect([add('b', 1), add('b', 2), add('a', 3), add('b', 4)]).toEqual([[], [], ['b2', 'a3'], ['b4']])
})

test('a member without any observation does not hide the others for good', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const add = start()
  add('a', 1)
  vi.advanceTimersByTime(20_000)
  expect(add('a', 2)).toEqual(['a2'])
})
