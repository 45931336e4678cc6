/** Trimmed responses of Patroni 3.0.2 with PostgreSQL 15. `overrides` replaces fields. */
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

export const primary = (overrides: object = {}): string =>
  JSON.stringify({
    ...COMMON,
    role: 'master',
    xlog: { location: 10_485_760 },
    replication: [sender('p1'), sender('p3')],
    ...overrides,
  })

export const standby = (overrides: object = {}): string =>
  JSON.stringify({
    ...COMMON,
    role: 'replica',
    xlog: { received_location: 10_485_760, replayed_location: 10_485_760, replayed_timestamp: null, paused: false },
    ...overrides,
  })

export const clusterMember = (name: string, role: string, overrides: object = {}) => ({
  name,
  role,
  state: 'running',
  api_url: `http://${name}:8008/patroni`,
  host: name,
  port: 5432,
  timeline: 1,
  ...(role !== 'leader' && { lag: 0 }),
  ...overrides,
})

export const cluster = (overrides: object = {}): string =>
  JSON.stringify({
    members: [clusterMember('p1', 'replica'), clusterMember('p2', 'leader'), clusterMember('p3', 'replica')],
    ...overrides,
  })

export const config = (overrides: object = {}): string =>
  JSON.stringify({ ttl: 7, loop_wait: 1, retry_timeout: 3, postgresql: { use_pg_rewind: true }, ...overrides })

export const SWITCHOVER = { scheduled_switchover: { at: '2099-01-01T00:00:00+00:00', from: 'p2', to: 'p1' } }
