import { expect, test } from 'vitest'
import { DirectFlushes, FLUSH_LIMITS } from './flusher'

const after = (flushes: DirectFlushes, count: number, ms: number): boolean => {
  for (let i = 0; i < count; i += 1) flushes.record(ms)
  return flushes.allowed
}

test('nothing runs on this thread until the disk has shown that it is fast', () => {
  const flushes = new DirectFlushes()
  expect(flushes.allowed).toBe(false)
  expect(after(flushes, 5, 0.1)).toBe(false)
  expect(after(flushes, 500, 0.1)).toBe(true)
})

test('one slow flush disables direct flushes for a long time', () => {
  const flushes = new DirectFlushes()
  after(flushes, 500, 0.1)
  expect(after(flushes, 1, FLUSH_LIMITS.directSlowMs)).toBe(false)
  expect(after(flushes, FLUSH_LIMITS.directPause - 1, 0.1)).toBe(false)
  expect(after(flushes, 500, 0.1)).toBe(true)
})

test('a disk that is slow on average never gets direct flushes', () => {
  expect(after(new DirectFlushes(), 10_000, FLUSH_LIMITS.directMeanMsMax)).toBe(false)
})
