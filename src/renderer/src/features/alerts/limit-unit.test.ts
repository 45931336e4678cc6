import { expect, test } from 'vitest'
import { scaleOf } from './limit-unit'

test.each([
  [1e9, 'bytes', '1000 mb'],
  [10 * 2 ** 30, 'bytes', '10 gib'],
  [2 ** 19, 'bytes', '0.5 bytes'],
  [3_600_000, 'ms', '60 min'],
  [30_000, 'ms', '30 s'],
  [1_000, 'ms', '1000 ms'],
  [0.5, 'share', '50 share'],
  [3, 'days', '3 days'],
] as const)('%d %s is edited as %s', (value, unit, shown) => {
  const { name, size } = scaleOf({ value, unit })
  expect(`${value / size} ${name}`).toBe(shown)
})
