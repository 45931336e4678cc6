import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { SETUP } from './setup'

it.skipIf(process.platform === 'win32').each([
  ['etcd3:\n  hosts:\n  - a:1\n# - c\n  - b\n  password: sesame', { engine: 'etcd', endpoints: ['a:1', 'b:2379'] }],
  ['etcd:\n  hosts: a:1, b:2\n  protocol: https', { endpoints: ['a:1', 'b:2'], isSecure: true }],
  ['consul:\n  url: http://127.0.0.1:8501\n  token: sesame', { engine: 'consul', endpoints: ['127.0.0.1:8501'] }],
  ['zookeeper: {"hosts": ["a", "b"]}', { engine: 'zookeeper', endpoints: ['a:2181', 'b:2181'], isSecure: false }],
  ['#etcd:\n#  host: a\nraft:\n  self_addr: a:1', null],
])('the store is read from %j, and no password leaves the host', (section, store) => {
  const input = `scope: shop\n${section}\npostgresql:\n  authentication: {superuser: {password: sesame}}\n`
  const filtered = execFileSync('awk', [SETUP.store?.filter ?? ''], { input, encoding: 'utf8' })
  expect(filtered).not.toContain('sesame')
  expect([SETUP.store?.parse(filtered)]).toMatchObject([store])
})
