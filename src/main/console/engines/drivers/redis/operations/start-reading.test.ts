import { expect, test } from 'vitest'
import { dataAfterStop, unsavedSafeguards } from './start-reading'

test.each([
  ['systemctl stop redis-9', 'all'],
  ['kill $(cat /run/redis-9.pid)', 'all'],
  ['kill -9 $(cat pid)', 'outdated'],
  ['systemctl kill -s SIGKILL redis', 'outdated'],
  ['docker kill redis', 'outdated'],
  ['redis-cli SHUTDOWN NOSAVE', 'outdated'],
])('with snapshots, "%s" leaves the data: %s', (stop, data) => {
  expect(dataAfterStop({ save: '3600 1' }, {}, stop, null).data).toBe(data)
})

test('the configuration decides which file is loaded', () => {
  const onlyRdb = { aofBytes: 0, rdbHead: Buffer.from('REDIS') }
  expect(dataAfterStop({ appendonly: 'no', save: '60 1' }, { appendonly: 'yes' }, '', onlyRdb).data).toBe('nothing')
})

test('only safeguards that the configuration lacks are named', () => {
  const running = { 'replica-priority': '0', appendonly: 'yes', 'min-replicas-to-write': '0' }
  expect(unsavedSafeguards(running, { appendonly: 'YES' })).toEqual(['replica-priority 0'])
})
