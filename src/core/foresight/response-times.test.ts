import { expect, it } from 'vitest'
import { AdaptiveTimeout, UsualLatency } from '.'
import { modelledDay } from './links.fixture'

function after<Learner extends { add(ms: number): void }>(learner: Learner, ...runs: [count: number, ms: number][]) {
  for (const [count, ms] of runs) for (let index = 0; index < count; index++) learner.add(ms)
  return learner
}
const timeoutAfter = (...runs: [number, number][]) => after(new AdaptiveTimeout(), ...runs).timeoutMs

it('shortens the timeout of a fast link only with experience, and within bounds', () => {
  expect([0, 100, 10_000, 200_000].map((count) => timeoutAfter([count, 1]))).toEqual([1_500, 1_500, 833, 500])
  expect([900, 1_200, 2_400, 60_000, NaN].map((ms) => timeoutAfter([1, ms]))).toEqual([
    1_500, 1_800, 2_500, 1_500, 1_500,
  ])
})

it('remembers a rare pause for days, but not forever', () =>
  expect([800_000, 1_100_000].map((count) => timeoutAfter([1, 600], [count, 1]))).toEqual([1_200, 500]))

it('suspects a busy link less often than a fixed timeout does', () => {
  expect(modelledDay('busy', 99).falseSuspicions).toBeLessThanOrEqual(1)
  expect(modelledDay('busy', 99, 1_500).falseSuspicions).toBeGreaterThan(100)
})

it('learns the usual latency at once, and a new one only when it has lasted', () => {
  const limitAfter = (...runs: [number, number][]) => after(new UsualLatency(), ...runs).limitMs
  expect([limitAfter([2, 300]), limitAfter([3, 300]), limitAfter([3, 1e6])]).toEqual([0, 724, 2_048])
  expect([limitAfter([1e5, 1], [1_000, 300]), limitAfter([1e5, 1], [30_000, 300])]).toEqual([2, 724])
  expect([limitAfter([3, 1], [7_000, 300]), limitAfter([3, 1], [7_300, 300])]).toEqual([2, 724])
})
