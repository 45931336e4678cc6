import { expect, onTestFinished, test, vi } from 'vitest'
import { METRICS } from './metrics'
import { RULES } from './rules'
import { attachAt, channelFrom, host, uuid, type Answers } from './servers.fixture'

const READ_ONLY = { read_only: 'ON', super_read_only: 'ON', rpl_semi_sync_source_enabled: 'OFF' }
const PRIMARY: Answers = { replicas: null, threads: [2, 3].map((n) => ({ host: host(n), state: null })) }
const REPLICA: Answers = { variables: READ_ONLY, replicas: null, channels: [channelFrom(1)] }
const replicaWith = (channel: Record<string, string>, more: Answers = {}): Answers => ({
  ...REPLICA,
  channels: [channelFrom(1, channel)],
  ...more,
})

test.each([1, 3])('with the least privileges, the address of server %i shows all three', async (first) => {
  const seen = await attachAt(first)(PRIMARY, REPLICA, { ...REPLICA, executed: `${uuid(1)}:1-6` })
  expect(seen).toMatchObject({ state: 'quorate', writes: 'accepted', codes: [], margin: { canLose: 2 } })
  expect(seen.text).toMatch(/^Writes go on\. db1 /)
  expect(seen.lag.map(({ entries }) => entries)).toEqual([0n, 4n])
})

test('replicas that cannot be found are counted, and a primary that cannot see them names the grant', async () => {
  expect((await attachAt(1)(PRIMARY, REPLICA, null)).told).toEqual([
    expect.stringMatching(/^No address is known for 1 of/),
  ])
  const { moment, told } = await attachAt(1)({ replicas: null, threads: null })
  expect(told.join()).toMatch(/^Quorate cannot log in .* GRANT SELECT/)
  expect(moment.observations[0]?.reason).toMatch(/GRANT SELECT \(.*\) ON performance_schema.threads TO 'quorate'/)
})

test.each<[Answers, RegExp]>([
  [{ channels: null }, /lacks the REPLICATION CLIENT privilege/],
  [{ variables: { version: '5.7.44-log' } }, /5\.7\.44.*8\.0\.29/],
  [
    { variables: { version: '10.11.19-MariaDB' } },
    /runs MariaDB 10\.11\.19, not MySQL\. Attach the server as mariadb:/,
  ],
])('a server that cannot be observed says why: %j', async (answers, reason) => {
  expect((await attachAt(1)(answers)).moment.observations[0]?.reason).toMatch(reason)
})

test('the rows that polls write to temporary tables are not counted as changed', async () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(1_000)
  onTestFinished(() => now.mockRestore())
  const observe = attachAt(1)
  const counters = { Innodb_rows_inserted: '1', Innodb_rows_updated: '0', Innodb_rows_deleted: '0' }
  await observe({ variables: counters })
  now.mockReturnValue(3_000)
  const { moment } = await observe({ variables: { ...counters, Innodb_rows_updated: '6', Handler_write: '619' } })
  expect(moment.observations[0]?.metrics).toMatchObject({ 'mysql.rows-changed': 3 })
})

test('a write on a replica is errant, and the replica no longer counts', async () => {
  const seen = await attachAt(2)(PRIMARY, { ...REPLICA, executed: `${uuid(1)}:1-10,\n${uuid(2)}:1-2` }, REPLICA)
  expect(seen.told).toEqual([`db2 has transactions that the primary lacks: ${uuid(2)}:1-2.`])
  expect(seen.margin.canLose).toBe(1)
})

test('what a replica got after the primary was polled is not errant', async () => {
  const executed = `${uuid(1)}:1-99,${uuid(7)}:1-3`
  const ahead = replicaWith({ Retrieved_Gtid_Set: `${uuid(7)}:1-3` }, { executed })
  expect((await attachAt(1)(PRIMARY, ahead, REPLICA)).codes).toEqual([])
})

test.each<[Record<string, string>, string[]]>([
  [{ SQL_Delay: '3600' }, []],
  [{ Replicate_Do_DB: 'shop' }, []],
  [{ Replica_SQL_Running: 'No', Last_SQL_Error: 'Worker 1 failed' }, ['mysql.sql-stopped']],
])('a replica with %j does not count', async (channel, codes) => {
  expect(await attachAt(1)(PRIMARY, replicaWith(channel), REPLICA)).toMatchObject({ codes, margin: { canLose: 1 } })
})

test('a replica that is left writable is no second primary, and a dead primary is not replaced', async () => {
  const observe = attachAt(1)
  const writable = { variables: { rpl_semi_sync_source_enabled: 'OFF' } }
  expect((await observe(PRIMARY, { ...REPLICA, ...writable }, REPLICA)).codes).toEqual([])
  const lost = { Replica_IO_Running: 'Connecting', Last_IO_Errno: '2003', Last_IO_Error: 'Error reconnecting' }
  const seen = await observe(null, replicaWith(lost, writable), replicaWith(lost))
  expect(seen).toMatchObject({ writes: 'refused', codes: ['no-leader', 'node-failed'] })
})

test('two servers without a source are two primaries, and a ring is not', async () => {
  const observe = attachAt(1)
  await observe(PRIMARY, REPLICA, REPLICA)
  expect((await observe(PRIMARY, {}, REPLICA)).codes).toContain('two-primaries')
  const ring = await observe({ ...PRIMARY, channels: [channelFrom(2)] }, { channels: [channelFrom(1)] }, REPLICA)
  expect(ring).toMatchObject({ state: 'quorate', codes: [] })
})

test.each<[Record<string, string>, string, string]>([
  [{ Rpl_semi_sync_source_status: 'OFF' }, 'accepted', 'mysql.asynchronous'],
  [{ Rpl_semi_sync_source_clients: '0', rpl_semi_sync_source_timeout: '60000' }, 'refused', 'mysql.semi-sync-wait'],
  [
    { rpl_semi_sync_source_wait_for_replica_count: '3', rpl_semi_sync_source_timeout: '4294967295' },
    'refused',
    'quorum-lost',
  ],
  [{ Rpl_semi_sync_master_status: 'OFF' }, 'accepted', 'mysql.asynchronous'],
  [{ read_only: 'ON' }, 'refused', 'mysql.read-only'],
  [{ offline_mode: 'ON' }, 'refused', 'mysql.offline-mode'],
])('a primary with %j', async (variables, writes, code) => {
  expect(await attachAt(1)({ ...PRIMARY, variables }, REPLICA, REPLICA)).toMatchObject({ writes, codes: [code] })
})

test('without GTIDs, lag is unknown', async () => {
  const off = (answers: Answers): Answers => ({
    ...answers,
    executed: '',
    variables: { ...answers.variables, gtid_mode: 'OFF' },
  })
  const seen = await attachAt(1)(...[PRIMARY, REPLICA, REPLICA].map(off))
  expect(seen.lag.map(({ entries }) => entries)).toEqual([{ unknown: 'not-reported' }, { unknown: 'not-reported' }])
})

test('a rebuilt replica replaces its former self', async () => {
  const observe = attachAt(1)
  await observe(PRIMARY, REPLICA, REPLICA)
  const seen = await observe(PRIMARY, REPLICA, { ...REPLICA, variables: { ...READ_ONLY, server_uuid: uuid(9) } })
  expect(seen.moment.expected.map(({ id }) => id)).toEqual([1, 2, 9].map(uuid))
  expect(seen.codes).toEqual([])
})

test("no text is in MariaDB's terms", () => {
  expect(JSON.stringify([RULES, METRICS]).replaceAll('REPLICATION SLAVE', '')).not.toMatch(/maria|master|slave|galera/i)
})

test('the dump threads that a switchover leaves on the former primary are no unknown replicas', async () => {
  const observe = attachAt(1)
  await observe(PRIMARY, REPLICA, REPLICA)
  const moved = { ...REPLICA, channels: [channelFrom(2)] }
  const after = [{ ...PRIMARY, ...moved }, PRIMARY, moved]
  await observe(...after)
  expect((await observe(...after)).codes).toEqual([])
})

test.each([
  [{ wsrep_provider: '/usr/lib64/galera4/libgalera_smm.so' }, 'Percona XtraDB Cluster'],
  [{ aurora_version: '3.05.2', innodb_read_only: 'ON' }, 'an Amazon Aurora reader'],
])('a server with %j is refused as %s', async (variables, name) => {
  expect((await attachAt(1)({ variables })).moment.observations[0]?.reason).toContain(name)
})

test('without the Performance Schema, the process list shows the replicas, or the summary names the grant', async () => {
  const primary = { variables: { performance_schema: 'OFF', Threads_running: '3' }, replicas: null }
  expect((await attachAt(1)(primary)).text).toContain('unless it has the PROCESS privilege')
  const seen = await attachAt(1)(
    { ...primary, processes: [{ host: host(2), state: null }] },
    { channels: [channelFrom(1)] },
  )
  expect(seen.moment.expected).toHaveLength(2)
  expect(seen.text).not.toContain('PROCESS')
})

test('an odd response to an optional query fails no poll', async () => {
  expect(
    (await attachAt(1)({ threads: [{ host: null, state: null, seconds: 'x' }], variables: { Threads_running: '1' } }))
      .writes,
  ).toBe('accepted')
})

test('the error of a worker is one short sentence, without the row', async () => {
  const stopped = {
    Replica_SQL_Running: 'No',
    Last_SQL_Errno: '1062',
    Last_SQL_Error: 'Coordinator stopped because there were error(s) in the worker(s).',
  }
  const message = `Worker 1 failed executing transaction '${uuid(1)}:858' at source log b.000001, end_log_pos 239435; Could not execute Write_rows event on table shop.t; Duplicate entry '99999' for key 't.PRIMARY', Error_code: 1062; handler error HA_ERR_FOUND_DUPP_KEY`
  const told = async (workers: Answers['workers'] = null) =>
    (await attachAt(2)({}, { channels: [channelFrom(1, stopped)], workers })).told
  expect(await told()).toContain('The SQL thread on db2 has stopped: error 1062.')
  expect(await told([{ channel: '', message }])).toContain(
    "The SQL thread on db2 has stopped: error 1062 on table shop.t (Duplicate entry '…' for key 't.PRIMARY').",
  )
})
