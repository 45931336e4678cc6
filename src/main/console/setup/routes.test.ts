import { expect, it } from 'vitest'
import { waysTo } from './routes'

it.each([
  ['127.0.0.1:80', '10.0.0.1', [], ['10.0.0.1:80', '10.0.0.1:80 db1', '127.0.0.1:80 db1']],
  ['10.0.0.1:80', '10.0.0.1', ['outer', 'inner'], ['10.0.0.1:80 inner', '10.0.0.1:80 db1']],
  // A public network, another network of the host, and a forwarded SSH port.
  ['127.0.0.1:80', '203.0.113.1', [], ['203.0.113.1:80 db1', '127.0.0.1:80 db1']],
  ['192.168.0.1:80', '10.0.0.1', [], ['192.168.0.1:80 db1']],
  ['127.0.0.1:80', '127.0.0.1', [], ['127.0.0.1:80 db1']],
])('%s on a host at %s behind %j is reached by %j', (endpoint, address, via, ways) => {
  expect(waysTo(endpoint, { name: 'db1', address, via }).map((way) => Object.values(way).join(' '))).toEqual(ways)
})
