import { expect, test } from 'vitest'
import { isOfQuorate } from './own-sessions'

test.each<[boolean, string, Record<string, string>?]>([
  [true, `Access denied for user 'watch'@'10.0.0.9' (using password: YES)`],
  [true, 'permission denied for view pg_hba_file_rules', { client: 'quorate_operator@postgres' }],
  [true, 'permission denied for view pg_hba_file_rules', { user: 'postgres', application: 'quorate' }],
  [false, 'permission denied for table orders', { user: 'watch', application: 'shop' }],
  [false, `Access denied for user 'app'@'10.0.0.9' (using password: YES)`],
  [false, 'could not open file "/srv/quorate/a": No such file or directory'],
  [false, 'could not connect to the primary server: password authentication failed for user "watch"'],
])("a line is about Quorate's session: %s for %s %j", (isOwn, message, fields = {}) => {
  expect(isOfQuorate({ message, fields } as never, ['watch'])).toBe(isOwn)
})
