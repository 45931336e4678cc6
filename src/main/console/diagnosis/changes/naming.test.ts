import { expect, test } from 'vitest'
import { isNamedIn } from './naming'

const TIMEOUT = 'canceling statement due to statement timeout'

test.each([
  ['parameter.statement_timeout', TIMEOUT, true],
  ['parameter.lock_timeout', TIMEOUT, false],
  ['parameter.log_min_duration_statement', TIMEOUT, false],
  ['parameter.default_transaction_read_only', 'cannot execute INSERT in a read-only transaction', true],
  ['parameter.save', 'could not save the row', false],
  ['schema.table shop.public.orders', 'new row for relation "orders" violates check constraint', true],
  ['schema.table shop.public.order', 'new row for relation "orders" violates check constraint', false],
  ['access.role app', 'password authentication failed for user "app"', true],
  ['file./etc/timeout', TIMEOUT, false],
])('%s in “%s”: %s', (metric, text, isNamed) => {
  expect(isNamedIn(text, { kind: `${metric.split('.')[0]}-changed`, metric })).toBe(isNamed)
})
