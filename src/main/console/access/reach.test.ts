import { expect, test } from 'vitest'
import { consoleContract } from '#contract/console'
import type { Caller } from '#wire/handlers'
import { whyOutOfReach } from './reach'

const { signal } = new AbortController()
const CALLERS: Readonly<Record<string, Caller>> = {
  local: { name: 'me', access: 'admin', channel: 'browser' },
  admin: { name: 'me', access: 'admin', channel: 'browser', signal },
  limitedAdmin: { name: 'me', access: 'admin', channel: 'api', signal, clusters: ['orders'] },
  operator: { name: 'me', access: 'operate', channel: 'remote', signal },
}
const EVERYONE = Object.keys(CALLERS).join()

test.each([
  ['engines.attach', { target: { sshConfig: '/srv/config' } }, 'local'],
  ['engines.attach', { target: { tls: { key: '/srv/key.pem' } } }, 'local'],
  ['engines.probe', { target: { compose: { project: 'shop' } } }, 'local'],
  ['engines.attach', { target: { via: 'db1', compose: { project: '' } } }, 'local'],
  ['containers.attach', { address: 'compose://shop' }, 'local'],
  ['prometheus.set', { source: { ca: '/srv/ca.pem' } }, 'local'],
  ['operations.plan', { input: { file: '/srv/backup.db' } }, 'local'],
  ['engines.attach', { target: { endpoints: ['a:1', '/srv/a.sock'] } }, 'local'],
  ['engines.addEndpoint', { endpoint: '/srv/a.sock' }, 'local'],
  ['engines.attach', { target: { endpoints: ['/srv/a.sock'], via: 'db1' } }, 'local,admin'],
  ['system.setSettings', { nodeFile: '/srv/node' }, 'local'],
  ['sandbox.member', { allowCommands: true }, 'local'],
  ['receivers.add', { target: { command: ['page'] } }, 'local'],
  ['operations.setService', { service: { host: 'db1', stop: 'stop' } }, 'local'],
  ['operations.plan', { input: { peerUrl: 'http://db9:2380' } }, 'local,admin'],
  ['sandbox.member', { change: { host: { name: 'db9' } } }, 'local,admin'],
  ['sandbox.member', { change: { host: { name: 'db1', address: '10.0.0.9' } } }, 'local,admin'],
  ['operations.plan', { input: { host: 'db9' } }, 'local,admin'],
  ['sandbox.member', { acceptNew: true }, 'local,admin'],
  [
    'sandbox.member',
    { change: { host: { name: 'db1' } }, acceptNew: false, sshConfig: '/in/use', allowCommands: false },
    EVERYONE,
  ],
  [
    'engines.attach',
    { target: { tls: { ca: '-----BEGIN CERTIFICATE-----', key: null } }, passwordFiles: { password: '/p' } },
    'local,admin',
  ],
  ['placement.set', { host: 'a label' }, EVERYONE],
  ['system.setSettings', { zones: { file: 'east' } }, EVERYONE],
  ['operations.setService', { service: null }, EVERYONE],
  ['services.heartbeat', { name: 'web', address: 'db9:80' }, EVERYONE],
  ['receivers.add', { target: { url: 'https://example.com' } }, 'local,admin'],
  ['receivers.add', { target: { secret: { env: 'KEY' } } }, 'local'],
  ['hosts.retry', { name: 'db9', sshConfig: '/srv/config' }, EVERYONE],
] as const)('%s with %j may come from: %s', (name, input, expected) => {
  const allowed = Object.entries(CALLERS).filter(
    ([, caller]) =>
      whyOutOfReach({ name, definition: consoleContract[name], input, caller }, () => ['db1', '/in/use']) === null,
  )
  expect(allowed.map(([name]) => name).join()).toBe(expected)
})
