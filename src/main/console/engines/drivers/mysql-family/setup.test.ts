import { expect, it } from 'vitest'
import { sha256Crypt, withNativeHash } from './setup-hashes'
import { areHeld } from './setup-privileges'

it('hashes passwords as the servers do', () => {
  // openssl passwd -5 -salt saltstring 'Hello world!'
  expect(sha256Crypt('Hello world!', 'saltstring')).toBe('5B8vYYiY.CVt1RlTTf8KbXBH3hsxY/GNooZaBBGWEc5')
  expect(withNativeHash('password')).toContain("'*2470C0C06DEE42FD1618BB99005ADCA2EC9D1E19'")
})

it.each([
  ['RELOAD, PROCESS ON *.*', ['PROCESS ON *.*', 'SELECT, RELOAD ON *.*'], true],
  ['RELOAD, PROCESS ON *.*', ['PROCESS ON *.*'], false],
  ['CONNECTION ADMIN ON *.*', ['ALL PRIVILEGES ON *.*'], true],
  ['CONNECTION_ADMIN ON *.*', ['SUPER ON *.*'], true],
  ['PROCESS ON *.*', ['ALL PRIVILEGES ON `shop`.*'], false],
  ['SELECT ON a_b.c', ['SELECT ON `a\\_b`.*'], true],
  ['SELECT (X,Y) ON a.b', ['SELECT (`Y`, `X`, `Z`), INSERT ON `a`.`b`'], true],
  ['SELECT (X,Y) ON a.b', ['SELECT (`X`) ON `a`.`b`'], false],
  ['SELECT ON a.b', ['SELECT (`X`) ON `a`.`b`'], false],
])('%s is held with %j: %s', (wanted, shown, isHeld) => {
  const lines = shown.map((each) => `GRANT ${each} TO \`q\`@\`%\``)
  expect(areHeld([`GRANT ${wanted} TO q;`], lines)).toBe(isHeld)
})
