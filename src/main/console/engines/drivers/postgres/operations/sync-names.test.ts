import { expect, test } from 'vitest'
import { listedCount, requiredCount, withCountAtMost, withoutStandby, withSwappedRoles } from './sync-names'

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

test.each([
  ['*', '*', '*'],
  ['ANY 2 (P3, *)', 'ANY 2 (*)', 'ANY 2 (*)'],
  ['FIRST 1 (p3, p2, p4)', 'FIRST 1 (p2, p4)', 'FIRST 1 (p2, p4)'],
  ['ANY 1 (p2, "p3")', 'ANY 1 (p2)', 'ANY 1 (p2, p1)'],
  ['ANY 2 (p1, p2, p3)', 'ANY 2 (p1, p2)', 'ANY 1 (p1, p2)'],
])('p3 leaves %j on the primary p1, and on the standby p2', (before, onPrimary, onStandby) => {
  expect(withoutStandby(before, 'p3')).toBe(onPrimary)
  expect(withoutStandby(before, 'p3', { own: 'p2', primary: 'p1' })).toBe(onStandby)
})
