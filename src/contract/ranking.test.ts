import { expect, test } from 'vitest'
import { withOpenRecords } from './ranking'

test('a status names an unconfirmed primary, however well the members are', () => {
  const status = { state: 'quorate', need: 'well', writes: 'accepted', sentence: { key: 'a', parameters: {} } } as const
  const alert = { code: 'primary-unconfirmed', sentence: { key: 'b', parameters: {} } }
  expect(withOpenRecords(status, { alerts: [alert as never], incidents: [] })).toMatchObject({
    need: 'needs-you',
    sentence: { key: 'a', rest: [{ key: 'b' }] },
  })
})
