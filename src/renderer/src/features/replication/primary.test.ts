import { expect, it } from 'vitest'
import { unknown } from '#core/observation'
import type { FollowerLag } from '#core/observe'
import { lagTrendOf, scaleOf, stagesOf } from './primary'

const NONE = unknown('not-reported')
const lag = (bytes: bigint, more: Partial<FollowerLag> = {}): FollowerLag => ({
  nodeId: 'n2',
  name: 'n2',
  by: 'n1',
  atMs: 0,
  stage: 'applied',
  basis: 'leader-progress',
  entries: NONE,
  bytes,
  seconds: NONE,
  silentForMs: NONE,
  trendPerSecond: NONE,
  etaSeconds: NONE,
  flow: NONE,
  ...more,
})

it('puts the newest write at the right edge, and grows the scale only for a lag that does not fit', () => {
  const { ticks, shareOf } = scaleOf([lag(5n)], 'bytes')
  expect(ticks).toEqual([2 ** 30, 2 ** 20, 2 ** 10, 0])
  expect([0, 2 ** 20].map(shareOf)).toEqual([1, expect.closeTo(1 / 3)])
  expect(scaleOf([lag(2n ** 35n)], 'bytes').ticks[0]).toBe(2 ** 40)
})

it('has a column for each stage that the engine tells', () => {
  expect(stagesOf([lag(5n)], 'bytes')).toEqual(['applied'])
  expect(stagesOf([lag(5n, { behind: { applied: 5n, sent: NONE } })], 'bytes')).toEqual(['sent', 'applied'])
})

it('forecasts only where the trend holds', () => {
  const course = (bytes: bigint, trendPerSecond: FollowerLag['trendPerSecond']) =>
    lagTrendOf(lag(bytes, { trendPerSecond }), 'bytes')
  expect([
    course(0n, NONE),
    course(10n ** 9n, NONE),
    course(900n, -500),
    course(10n ** 9n, -10),
    course(10n ** 9n, -1e6),
    course(10n ** 9n, 1e6),
  ]).toEqual(['level', null, 'steady', 'steady', 'gaining', 'falling'])
})
