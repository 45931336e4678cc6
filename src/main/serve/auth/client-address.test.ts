import type { IncomingMessage } from 'node:http'
import { expect, it } from 'vitest'
import { clientAddressReader, networkOf } from './client-address'

it.each([
  ['192.0.2.1', '198.51.100.1', '192.0.2.1'],
  ['10.0.0.1', undefined, '10.0.0.1'],
  ['::ffff:10.0.0.1', '198.51.100.1, 192.0.2.1:5000', '192.0.2.1'],
  ['::1', '198.51.100.1, 2001:db8::1, 10.0.0.2', '2001:db8::1'],
  ['10.0.0.1', '192.0.2.1, forged', '10.0.0.1'],
  [undefined, '192.0.2.1', 'unknown'],
])('a request from %s, forwarded for %s, comes from %s', (remoteAddress, forwarded, address) => {
  const request = { socket: { remoteAddress }, headers: { 'x-forwarded-for': forwarded } }
  expect(clientAddressReader(['10.0.0.0/24', '::1'])(request as unknown as IncomingMessage)).toBe(address)
})

it('counts an IPv6 host by its /64', () => {
  expect(['2001:db8::1', '2001:0DB8:0:0:ffff:1:2:3', '2001:db8::1:0:0:0:1', '192.0.2.1'].map(networkOf)).toEqual([
    '2001:db8:0:0::/64',
    '2001:db8:0:0::/64',
    '2001:db8:0:1::/64',
    '192.0.2.1',
  ])
})
