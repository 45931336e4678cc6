import { expect, test } from 'vitest'
import { listedCount, requiredCount, withCountAtMost, withSwappedRoles } from './sync-names'

test.each([
  ['', ''],
  ['*', '*'],
  ['P2', '"db-1"'],
  ['ANY 2 (p2, "p 3")', 'ANY 2 ("db-1", "p 3")'],
  ['FIRST 1 ("db-1", p2)', 'FIRST 1 ("db-1", p2)'],
  ['p3', 'p3'],
])('the old primary takes the place of its successor in %j', (before, after) => {
  expect(withSwappedRoles(before, 'p2', 'db-1', ['p3'])).toBe(after)
})

test('a name that another standby shares stays in the list', () => {
  expect(withSwappedRoles('walreceiver', 'walreceiver', 'p1', ['walreceiver'])).toBe('p1, walreceiver')
})

test('the count is lowered to the standbys that are left', () => {
  const value = 'ANY 2 (p2, p3)'
  expect([requiredCount(value), listedCount(value, ['P3', 'p4'])]).toEqual([2, 1])
  expect([2, 1, 0].map((count) => withCountAtMost(value, count))).toEqual([value, 'ANY 1 (p2, p3)', ''])
})
