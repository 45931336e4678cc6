import { expect, test } from 'vitest'
import { joinFactsOf } from './join'

test.each([
  ['-1', true],
  ['1799140000', true],
  ['12', undefined],
])('an empty replica whose link has been down for %s s lacks its data: %s', (seconds, lacksData) => {
  const info = new Map(Object.entries({ role: 'slave', master_link_down_since_seconds: seconds }))
  expect(joinFactsOf(info).lacksData).toBe(lacksData)
})
