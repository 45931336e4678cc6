import * as v from 'valibot'
import { expect, test } from 'vitest'
import { played } from '../played.fixture'
import { endpointNamed, replicasSchema, replicationSchema, sourcesSchema } from './answers'
import { CONNECTING, PRIMARY, REPLICA, REPLICAS, roundAt, seen, SOURCE, SQL_FAILED } from './answers.fixture'
import { MARIADB } from './description'
import { replicationAnswer } from './replication'

type Told = Readonly<Record<string, string | null>>

const answer = (server: Told, sources: readonly Told[], replicas: readonly Told[] | null, round = roundAt(Number(server['server_id']), String)) => replicationAnswer({
  server: v.parse(replicationSchema, server), sources: v.parse(sourcesSchema, sources), replicas: v.parse(v.nullable(replicasSchema), replicas),
}, round)
const primary = (told: Told = {}) => answer({ ...PRIMARY, ...told }, [], REPLICAS)
const replica = (n: number, source: Told | null = {}, told: Told = {}, replicas: readonly Told[] = []) =>
  answer({ ...REPLICA, hostname: `db${n}`, server_id: String(n), ...told }, source === null ? [] : [{ ...SOURCE, ...source }], replicas)
const UNKNOWN = { unknown: 'not-reported' }

test('a primary names its replicas, and a replica its source', () => {
  expect(seen(primary(), replica(2), replica(3))).toMatchObject({ codes: [], text: 'Writes go on. db1 leads (last writer 1). 2 standbys follow; can lose 2. Failover is manual.' })
  expect(primary().members?.map(({ id, addresses }) => [id, ...addresses])).toEqual([['1'], ['3', 'db3:3306'], ['2', 'db2:3306']])
  expect(replica(2).members?.[1]).toMatchObject({ id: '1', addresses: ['db1:3306'] })
  expect(replica(2, { ...CONNECTING, Master_Host: 'db9' })).toMatchObject({ members: [{ id: '2' }], hints: ['db9:3306'] })
  expect([endpointNamed('localhost', 3307, 'db1'), endpointNamed('fe80::1', 1, 'db1'), endpointNamed('', 3306, 'db1'), endpointNamed('db2', 0, 'db1')]).toEqual(['db1:3307', '[fe80::1]:1', null, null])
})

test('lag is summed over domains, exactly, and a lead in one domain hides no lag in another', () => {
  const { lag } = seen(primary({ gtid_binlog_pos: '0-1-10,7-1-9007199254740993' }), replica(2, {}, { gtid_slave_pos: '7-1-9007199254740992,0-1-7,9-5-1000' }), replica(3))
  expect(lag.map(({ entries }) => entries)).toEqual([4n, 9_007_199_254_740_996n])
})

test('the own writes of a replica hide no lag', () => {
  expect(seen(primary({ gtid_binlog_pos: '0-1-9' }), replica(2, {}, { gtid_binlog_pos: '0-2-50', gtid_current_pos: '0-2-50' })).lag[0]?.entries).toBe(2n)
})

test('Seconds_Behind_Master of 0 says nothing while the IO thread is behind, and a chosen delay is no alert', () => {
  const { lag, codes } = seen(primary({ gtid_binlog_pos: '0-1-507' }), replica(2), replica(3, { Seconds_Behind_Master: '3610', SQL_Delay: '3600' }))
  expect(lag).toMatchObject([{ entries: 500n, seconds: UNKNOWN }, { seconds: 3_610 }])
  expect(codes).toEqual([])
  expect(seen(primary(), replica(2, { Seconds_Behind_Master: '45' })).told).toEqual(['db2 applies writes 45 s late; the limit is 30 s.'])
})

test('a stopped SQL thread tells its error without the data, and what it has received and applied', () => {
  const stopped = replica(2, SQL_FAILED)
  expect(seen(primary(), stopped)).toMatchObject({ lag: [{ seconds: UNKNOWN }, { name: 'db3' }], told: ["The SQL thread of db2 has stopped: Error 'Duplicate entry '…' for key 'PRIMARY'' on query."] })
  expect(stopped.said.groups[0]?.log).toMatchObject({ last: { value: 9_007_199_254_741_001n, streams: { label: '0-1-8,7-1-9007199254740993' } }, applied: { value: 7n } })
})

test('a replica whose IO thread is stopped follows nobody', () => {
  const idle = { Slave_IO_Running: 'No', Seconds_Behind_Master: null }
  expect(seen(primary(), replica(2, idle), replica(3, { ...idle, Slave_SQL_Running: 'No' }))).toMatchObject({
    state: 'at-risk', codes: ['standby-astray', 'standby-astray', 'mariadb.io-stopped', 'mariadb.replication-stopped'],
  })
})

test('replicas that cannot connect add nothing to a dead primary, and are an issue beside a live one', () => {
  expect(seen('1', replica(2, CONNECTING), replica(3, CONNECTING)).codes).toEqual(['node-failed', 'no-leader'])
  expect(seen(primary(), replica(2, CONNECTING)).told[1]).toMatch(/^db2 cannot connect to its source: error connecting/)
})

test('semi-synchronous replication that has fallen back is an issue, and only an endless wait stops writes', () => {
  expect(seen(primary({ rpl_semi_sync_master_status: 'OFF' }), replica(2), replica(3, {}, { rpl_semi_sync_master_enabled: 'ON' })).codes).toEqual(['mariadb.asynchronous'])
  const alone = (timeout: string) => seen(answer({ ...PRIMARY, rpl_semi_sync_master_clients: '0', rpl_semi_sync_master_timeout: timeout }, [], []), '2').state
  expect([alone('10000'), alone('18446744073709551615')]).toEqual(['at-risk', 'no-quorum'])
})

test('who is a primary', () => {
  const writable = { read_only: 'OFF' }
  expect(seen(primary({ read_only: 'ON' }), replica(2), replica(3, null)).text).toMatch(/^Writes have stopped\. No member is primary/)
  expect(seen(primary(), replica(2, {}, writable)).codes).toEqual([])
  expect(seen(primary(), replica(2, null, writable)).codes).toEqual(['two-primaries'])
  // Promoted without RESET SLAVE.
  expect(seen(primary(), replica(2, { Slave_IO_Running: 'No' }, { ...writable, gtid_binlog_pos: '0-2-8' })).codes).toContain('two-primaries')
  const ring = (told: Told) => seen(answer(PRIMARY, [{ ...SOURCE, Master_Host: 'db2', Master_Server_Id: '2' }], REPLICAS), replica(2, {}, told, [{ Server_id: '1', Host: 'db1', Port: '3306' }])).codes
  expect([ring({}), ring(writable)]).toEqual([[], ['two-primaries']])
})

test('without the right to list replicas, those that are missing are counted', () => {
  const { text } = seen(answer(PRIMARY, [], null, roundAt(1, String, 1)))
  expect(text).toContain('The user may not list the replicas of db1, so 2 of them cannot be asked.')
  expect(text).not.toContain('no standby')
  expect(seen(answer(PRIMARY, [], null), replica(2), replica(3)).codes).toEqual([])
})

test('a clock that is an hour off, and a position that is none', () => {
  const round = roundAt(1, String)
  expect(seen(answer(PRIMARY, [], [], { ...round, clock: { ...round.clock, value: round.clock.value + 3_600 } })).codes).toEqual(['clock-offset'])
  expect(primary({ gtid_binlog_pos: '0-1-7,1-1' }).said.groups[0]).toMatchObject({ fence: UNKNOWN, log: { committed: UNKNOWN } })
})

test('wiped servers are noticed; the promotion of a replica that lags and has an old log of its own is not taken for that', async () => {
  const look = played(MARIADB, 'db1:3306', 'db2:3306')
  const twice = async (answers: Parameters<typeof look>[0]) => {
    await look(answers)
    return (await look(answers)).told.filter((text) => text.includes('went back'))
  }
  await twice({ 'db1:3306': () => primary({ gtid_binlog_pos: '0-1-90' }), 'db2:3306': () => replica(2, {}, { gtid_binlog_pos: '0-2-3' }) })
  expect(await twice({ 'db2:3306': () => replica(2, null, { read_only: 'OFF', gtid_binlog_pos: '0-2-3' }) })).toEqual([])
  expect(await twice({ 'db1:3306': () => primary({ gtid_binlog_pos: '0-1-2' }), 'db2:3306': () => replica(2, {}, { gtid_binlog_pos: '', gtid_slave_pos: '0-1-2' }) }))
    .toEqual([expect.stringContaining('db1 went back (GTID 0-1-90 → GTID 0-1-2)')])
})

test('a lone replica that gets nothing names its source, and says how to attach it', async () => {
  const { text } = await played(MARIADB, 'db2:3306')({ 'db2:3306': (endpoint, known) => answer({ ...REPLICA, hostname: 'db2', server_id: '2' }, [{ ...SOURCE, ...CONNECTING }], [], { ...roundAt(2, String), endpoint, known }) })
  expect(text).toContain('No attached member is primary. db2 gets nothing from its source db1:3306, which is not attached: add the address')
})
