import { expect, test } from 'vitest'
import { ListingSchedule } from './listing-schedule'

test.each([
  [undefined, 10, 7],
  ['suspect', 10, 120],
  ['glance', 10, 25],
  ['suspect', 6_000, 2],
  ['suspect', 30_000, 0],
] as const)('a minute with the sign %s at every poll, and %i connections, has %i lists', (sign, connections, lists) => {
  const schedule = new ListingSchedule()
  const due = Array.from({ length: 120 }, (_, poll) => {
    if (sign) schedule[sign](500 * poll)
    return schedule.isDue({}, connections, 500 * poll)
  })
  expect(due.filter(Boolean)).toHaveLength(lists)
})
