import { expect, test } from 'vitest'
import { containerOf } from '#main/docker/container.fixture'
import { proxiesInProject, proxiesOnHost } from './proxy-scan'

const ANY_5000 = 'listens 00000000:1388 0 70'
const LOOPBACK_6432 = 'listens 0100007F:1920 100 71'

test.each([
  ['its own socket', 'db1', `${ANY_5000}|listens 00000000:238C 0 72|proxy haproxy 0 70`, ['db1:5000']],
  ['a virtual IP', 'db1', 'listens 0900000A:1388 0 70|proxy haproxy 0 70', ['10.0.0.9:5000']],
  ['IPv6', 'db1', `listens ${'0'.repeat(32)}:1388 0 70|proxy haproxy 0 70`, ['db1:5000']],
  [
    'hidden sockets, beside SSH, a member and another user',
    'db1',
    `${ANY_5000}|listens 00000000:0016 0 1|listens 00000000:1538 0 2|listens 00000000:238C 5 3|proxy haproxy 0`,
    ['db1:5000'],
  ],
  ['a loopback that is out of reach', 'db1', `${LOOPBACK_6432}|proxy pgbouncer 100`, []],
  ['the loopback of the members', 'localhost', `${LOOPBACK_6432}|proxy pgbouncer 100`, ['127.0.0.1:6432']],
  ['a name that was not asked for', 'db1', `${ANY_5000}|proxy \u001B[2J 0 70`, []],
  ['a port that does not exist', 'db1', 'listens 00000000:FFFFF 0 70|proxy haproxy 0 70', []],
])('on a host: %s', (_, host, lines, addresses) => {
  expect(proxiesOnHost(lines.replaceAll('|', '\n'), host, [5432]).map(({ address }) => address)).toEqual(addresses)
})

test('in a project, running proxies are suggested at their ports inside it', () => {
  const published = [{ port: 5000, host: '', hostPort: 15_000 }]
  const containers = [
    containerOf('db', { image: 'shop-db', exposedPorts: [5432] }),
    containerOf('lb', { service: 'haproxy', image: 'shop-db', exposedPorts: [5432], published }),
    containerOf('pool', { image: 'bitnami/pgbouncer:1', exposedPorts: [6432] }),
    containerOf('metrics', { image: 'pgbouncer-exporter', exposedPorts: [9127] }),
    containerOf('old', { image: 'haproxy', exposedPorts: [5000], status: 'exited' }),
  ]
  expect(proxiesInProject(containers)).toEqual([
    { address: 'lb:5000', program: 'haproxy' },
    { address: 'pool:6432', program: 'pgbouncer' },
  ])
})
