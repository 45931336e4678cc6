import { expect, test } from 'vitest'
import { engineOf } from './driver-table'
import { untestedVersionWarnings } from './versions'

test.each([
  ['etcd', 'etcd', ['3.4.23', '3.7.99', { unknown: 'unreachable' }, 'devel'], []],
  ['etcd', 'etcd', ['3.7.4', '3.10.0', '3.10.1-rc.1'], ['etcd 3.10']],
  ['postgres', 'PostgreSQL', ['18.12', '9.6.24'], []],
  ['postgres', 'PostgreSQL', ['19beta1'], ['PostgreSQL 19']],
  ['redis', 'Redis 9.0.0', ['9.0.0'], ['Redis 9.0']],
  ['redis', 'Valkey 9.0.0', ['9.0.0'], []],
])('%s, as %s with %j, warns of %j', (engine, label, versions, expected) => {
  const cluster = { info: { engine: label }, moment: { observations: versions.map((version) => ({ version })) } }
  const warnings = untestedVersionWarnings(engineOf({ engine }) as never, cluster as never)
  expect(warnings.map(({ en }) => en.split(' is newer')[0])).toEqual(expected)
})
