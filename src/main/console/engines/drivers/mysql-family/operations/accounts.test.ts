import { expect, test } from 'vitest'
import { isApplication, missingPrivileges, PRIVILEGES } from './accounts'

const missingAt = (version: string, ...grants: string[]): string[] =>
  missingPrivileges(
    `${version}-MariaDB`,
    grants.map((grant) => `GRANT ${grant} TO \`operator\`@\`%\``),
    PRIVILEGES.candidate,
  )

test('SUPER includes less with each version', () => {
  const grants = ['SUPER, RELOAD ON *.*', 'SELECT ON `mysql`.*']
  expect(missingAt('10.6.1', ...grants)).toEqual([])
  expect(missingAt('10.11.2', ...grants)).toEqual(['READ_ONLY ADMIN'])
  expect(missingAt('11.4.0', ...grants)).toEqual(['READ_ONLY ADMIN', 'REPLICATION SLAVE ADMIN'])
})

test('only global privileges count', () => {
  expect(missingAt('11.4.0', 'ALL PRIVILEGES ON *.*')).toEqual([])
  expect(missingAt('11.4.0', 'USAGE ON *.*', 'ALL PRIVILEGES ON `shop`.*')).toEqual(PRIVILEGES.candidate)
})

test.each([
  ['app', 0, 0, true],
  ['root', 0, 0, false],
  ['root', 1, 0, true],
  ['root', 0, 1, true],
  ['quorate', 2, 0, false],
  ['quorate', 2, 1, true],
  ['quorate', 9, 0, true],
])('%s with %i remote and %i working sessions is an application: %s', (user, remote, working, expected) => {
  expect(isApplication({ user, remote, working }, ['quorate'])).toBe(expected)
})
