import { expect, test } from 'vitest'
import { readLaunch } from './launch'

test.each([
  ['cat >/tmp/p.yml <<END\npostgresql:\n  data_dir: /data/pg\nEND', {}, '/data/pg'],
  ['echo \'{"postgresql": {"data_dir": "/data/pg"}}\' >p.json', {}, '/data/pg'],
  ['data_dir: /data/pg', { PATRONI_POSTGRESQL_DATA_DIR: '/other' }, '/other'],
  ['data_dir: /data/$name', {}, undefined],
  ['data_dir: /one\ndata_dir: /two', {}, undefined],
])('the data directory of a container that runs %j', (script, variables, expected) => {
  const startup = { script, environment: new Map(Object.entries<string>(variables)), workingDirectory: '/' }
  expect(readLaunch(startup, []).dataDirectory).toBe(expected)
})
