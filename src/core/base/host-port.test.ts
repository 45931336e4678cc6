import { expect, it } from 'vitest'
import { joinHostPort, parseHostPort, splitHostPort } from './host-port'

it.each([
  ['db1', 'db1', null],
  ['db1:0', 'db1', 0],
  ['10.0.0.1:65535', '10.0.0.1', 65_535],
  ['[::1]', '::1', null],
  ['[fe80::1%eth0]:22', 'fe80::1%eth0', 22],
])('parses %s', (text, host, port) => expect(parseHostPort(text)).toEqual({ host, port }))

it.each(['', ':1', 'db1:', 'db1:x', 'db1:65536', 'a:b:1', '::1', '[::1', '[]:1', '[::1]1'])('refuses "%s"', (text) =>
  expect(parseHostPort(text)).toBeNull(),
)

it.each([
  ['db1:5432', undefined, 'db1', 5432],
  ['[::1]:6379', undefined, '::1', 6379],
  ['::1:6379', undefined, '::1', 6379],
  ['/run/redis.sock', undefined, '', 0],
  ['[::1]', 3306, '::1', 3306],
])('splits %s with the default %s', (address, defaultPort, host, port) =>
  expect(splitHostPort(address, defaultPort)).toEqual({ host, port }),
)

it('joins with one pair of brackets', () => {
  expect(['db1', '::1', '[::1]'].map((host) => joinHostPort(host, 1))).toEqual(['db1:1', '[::1]:1', '[::1]:1'])
})
