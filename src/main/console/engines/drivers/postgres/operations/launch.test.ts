import { expect, test } from 'vitest'
import { lastingAddressConditions } from './lasting-address'
import { readLaunch } from './launch'
import { replicationAddressOf } from './succession'

const read = (script, variables = {}) =>
  readLaunch(
    { script, environment: new Map(Object.entries({ PGDATA: '/pg/data', ...variables })), workingDirectory: '/' },
    [],
  )

test.each([
  ['rm -rf "/pg/data"/*; pg_basebackup -h a', true],
  ['until pg_isready; do sleep 1; done\nfind /pg/data -mindepth 1 -delete', true],
  ['if [ ! -f /pg/data/standby.signal ]; then\nrm -rf /pg/data/*\nfi', true],
  ['if [ ! -s /pg/data/PG_VERSION ]; then\nrm -rf /pg/data/*\nfi', false],
  ['[ -s /pg/data/PG_VERSION ] || { rm -rf /pg/data/*; pg_basebackup; }', false],
  ['rm -f /pg/data/postmaster.pid; rm -rf /tmp/x', false],
])('%j erases a primary: %s', (script, erases) => {
  expect('erasesDespite' in read(script)).toBe(erases)
})

test('an empty directory is initialised, unless the command copies into it', () => {
  expect(read('entrypoint.sh postgres')).toHaveProperty('initialisesWithout')
  expect(read('sh -c pg_basebackup')).not.toHaveProperty('initialisesWithout')
  expect(read('run.sh', { POSTGRESQL_REPLICATION_MODE: 'master' }).role).toMatchObject({ source: null })
})

test('standbys get the name of a service, or the plan asks about the address', () => {
  const successor = { id: 'b', name: 'b', server: { conninfo: { host: 'pg1' }, port: 5432, address: '172.18.0.3' } }
  const outcome = (services) => {
    const cluster = { services, moment: { expected: [{ id: 'b', endpoint: 'localhost:5433' }] } }
    const conninfo = replicationAddressOf(cluster, successor, null)
    return [
      conninfo.host,
      ...lastingAddressConditions(cluster, { successor, followers: [{ conninfo }] }).map(({ code }) => code),
    ]
  }
  expect(outcome({ b: { deployment: { peerName: 'pg2' } } })).toEqual(['pg2'])
  expect(outcome({})).toEqual(['172.18.0.3', 'lasting-address'])
})

test('a loop around pg_basebackup needs a guard', () => {
  const loop = 'until pg_basebackup -h a; do sleep 1; done'
  expect(read(loop)).toHaveProperty('copiesDespite')
  expect(read(`if [ ! -s PG_VERSION ]; then ${loop}; fi`)).not.toHaveProperty('copiesDespite')
})
