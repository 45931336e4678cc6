import { expect, test } from 'vitest'
import { LAG_RULES } from './lag-rules'
import { traitsOf } from './rule-records'

test.each(Object.keys(LAG_RULES))('%s is a rule about replication', (code) => {
  expect(traitsOf(code)?.shows).toContain('replication')
})
