import { expect, test } from 'vitest'
import type { Run } from '#contract/plans'
import { asTranslations } from '#core/base'
import { failureOf } from './run-status'

test.each([
  ['It was cancelled.', 'cancelled'],
  ['There was no response in time.', 'wrong-state'],
])('a run that 0.4 ended with "%s" has the code %s', (message, code) => {
  const run = { state: 'rolled-back', plan: { steps: [] }, failure: { message: asTranslations(message) } }
  expect(failureOf(run as unknown as Run, {})?.code).toBe(code)
})
