import { expect, it } from 'vitest'
import { initialsOf } from './initials'

const marks = (names: readonly string[]): string[] => [
  ...initialsOf(names.map((name, i) => ({ id: `${i}`, name, createdAtMs: i }))).values(),
]

it('gives no two clusters the same mark', () => {
  expect(marks(['Local cluster', 'Local cluster 2', 'lab-cache', 'orders', '订单', '-'])).toEqual([
    'LC',
    'L2',
    'LA',
    'OR',
    '订单',
    '?',
  ])
  expect(new Set(marks(Array.from({ length: 300 }, (_, i) => `etcd-${i}`))).size).toBe(300)
})
