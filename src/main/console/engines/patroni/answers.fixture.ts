/** Recorded from Patroni 3.0.2 with PostgreSQL 15, and trimmed. `more` replaces fields. */
const COMMON = {
  state: 'running',
  postmaster_start_time: '2026-12-25 18:58:37.301208+00:00',
  server_version: 150_020,
  timeline: 1,
  dcs_last_seen: 1_798_225_119,
  database_system_identifier: '7723318062590244957',
  patroni: { version: '3.0.2', scope: 'shop' },
}

export const sender = (name: string, sync = 'async', state = 'streaming') => ({
  usename: 'replicator',
  application_name: name,
  client_addr: '127.0.0.1',
  state,
  sync_state: sync,
  sync_priority: 0,
})

export const primary = (more: object = {}): string =>
  JSON.stringify({
    ...COMMON,
    role: 'master',
    xlog: { location: 10_485_760 },
    replication: [sender('p1'), sender('p3')],
    ...more,
  })

export const standby = (more: object = {}): string =>
  JSON.stringify({
    ...COMMON,
    role: 'replica',
    xlog: { received_location: 10_485_760, replayed_location: 10_485_760, replayed_timestamp: null, paused: false },
    ...more,
  })

export const listed = (name: string, role: string, more: object = {}) => ({
  name,
  role,
  state: 'running',
  api_url: `http://${name}:8008/patroni`,
  host: name,
  port: 5432,
  timeline: 1,
  ...(role !== 'leader' && { lag: 0 }),
  ...more,
})

export const cluster = (more: object = {}): string =>
  JSON.stringify({ members: [listed('p1', 'replica'), listed('p2', 'leader'), listed('p3', 'replica')], ...more })

export const config = (more: object = {}): string =>
  JSON.stringify({ ttl: 7, loop_wait: 1, retry_timeout: 3, postgresql: { use_pg_rewind: true }, ...more })

export const SWITCHOVER = { scheduled_switchover: { at: '2099-01-01T00:00:00+00:00', from: 'p2', to: 'p1' } }
