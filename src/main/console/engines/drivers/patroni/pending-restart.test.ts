import { expect, test } from 'vitest'
import { pendingBetween, pendingSettings } from './pending-restart'
import { parseMemberStatus } from './responses'
import { primary } from './responses.fixture'

const statusWith = (reason: unknown) =>
  parseMemberStatus(primary({ pending_restart: true, pending_restart_reason: reason }))

test('pending settings are named, without values that may be secret', () => {
  const status = statusWith({
    max_connections: { old_value: '100', new_value: '30' },
    max_wal_senders: { old_value: '8', new_value: '12' },
    shared_buffers: { old_value: '2048', new_value: '1024' },
    primary_conninfo: { old_value: '', new_value: 'password=sesame' },
  })
  expect(pendingSettings(status).slice(2)).toEqual(['shared_buffers: 2048->1024', 'primary_conninfo'])
  expect(pendingSettings(status, 'lowered')).toEqual(['max_connections: 100->30'])
  expect(pendingSettings(status, 'raised')).toEqual(['max_wal_senders: 8->12'])
})

test('without a reason, they are the running values that differ from those that Patroni would use', () => {
  const running = { max_connections: '100', max_wal_senders: '10', max_worker_processes: '8', work_mem: '4MB' }
  const configured = { max_connections: 150, max_wal_senders: 1, max_worker_processes: 8 }
  expect(pendingSettings(pendingBetween(running, configured))).toEqual(['max_connections: 100->150'])
})

test.each([undefined, null, 'yes', { max_connections: 3 }])('the reason %j names none', (reason) => {
  expect(pendingSettings(statusWith(reason))).toEqual([])
})
