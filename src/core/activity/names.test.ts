import { expect, test } from 'vitest'
import { boundedName, boundedWork } from './names'

test.each([
  ['job --password=sesame', 'job --password=?'],
  ['postgres://u:sesame@h/db', 'postgres://u:?@h/db'],
  [`${'a'.repeat(45)} redis://u:sesame-and-more@h`, `${'a'.repeat(45)} redis://u:?@h`],
  ['billing worker 12345', 'billing worker #'],
])('the name of a client loses its secret: %s', (application, shown) => {
  expect(boundedName({ application, user: 'app' })).toEqual({ application: shown, user: 'app' })
  expect(JSON.stringify(boundedWork({ blocker: { application: '', user: application } }))).not.toContain('sesame')
})
