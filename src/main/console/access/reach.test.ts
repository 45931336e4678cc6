import { expect, test } from 'vitest'
import type { Caller, Request } from '../../../wire/handlers'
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
  [{ target: { sshConfig: '/srv/config' } }, 'local'],
  [{ target: { tls: { key: '/srv/key.pem' } } }, 'local'],
  [{ source: { ca: '/srv/ca.pem' } }, 'local'],
  [{ input: { file: '/srv/backup.db' } }, 'local'],
  [{ target: { endpoints: ['a:1', '/srv/a.sock'] } }, 'local'],
  [{ endpoint: '/srv/a.sock' }, 'local'],
  [{ target: { endpoints: ['/srv/a.sock'], via: 'db1' } }, EVERYONE],
  [{ nodeFile: '/srv/node' }, 'local'],
  [{ allowCommands: true }, 'local'],
  [{ target: { command: ['page'] } }, 'local'],
  [{ service: { host: 'db1', stop: 'stop' } }, 'local'],
  [{ input: { peerUrl: 'http://db9:2380' } }, 'local,admin'],
  [{ change: { host: { name: 'db9' } } }, 'local,admin'],
  [{ change: { host: { name: 'db1', address: '10.0.0.9' } } }, 'local,admin'],
  [{ input: { host: 'db9' } }, 'local,admin'],
  [{ acceptNew: true }, 'local,admin'],
  [{ input: { host: 'db1' }, sshConfig: '/in/use', allowCommands: false }, EVERYONE],
  [{ target: { tls: { ca: '-----BEGIN CERTIFICATE-----', key: null } }, passwordFiles: { password: '/p' } }, EVERYONE],
  [{ key: 'a key', host: 'a label', zones: { file: 'east' }, service: null }, EVERYONE],
])('%j may come from: %s', (input, expected) => {
  const allowed = Object.entries(CALLERS).filter(
    ([, caller]) => whyOutOfReach({ input, caller } as Request, () => ['db1', '/in/use']) === null,
  )
  expect(allowed.map(([name]) => name).join()).toBe(expected)
})
