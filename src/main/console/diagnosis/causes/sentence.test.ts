import { expect, test } from 'vitest'
import type { Finding, Member } from './finding'
import { sentenceOf } from './sentence'

test.each([
  ['ssh://ops@db1:2222', 'db1'],
  ['local://', '127.0.0.1:6380'],
  [null, '127.0.0.1:6380'],
])('a member on the host %s is killed on %s', (host, hosts) => {
  const member = { name: '127.0.0.1:6380', engine: 'redis', host, hostStates: [] } as unknown as Member
  const finding = { key: 'killed', member, lines: [] } as unknown as Finding
  expect(sentenceOf(finding, [member]).parameters).toMatchObject({ program: 'Redis', hosts })
})
