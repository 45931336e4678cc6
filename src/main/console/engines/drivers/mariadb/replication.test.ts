import * as v from 'valibot'
import { expect, test } from 'vitest'
import { isConfirmedByMember } from '#core/observe'
import { replayCluster } from '../../polling/replay.fixture'
import { resolveReportedEndpoint, replicasSchema, replicationSchema, sourcesSchema } from '../mysql-family/responses'
import {
  CONNECTING,
  PRIMARY,
  REPLICA,
  REPLICAS,
  pollContextAt,
  deriveAfter,
  deriveFrom,
  SOURCE,
  SQL_FAILED,
} from './responses.fixture'
import { MARIADB } from './description'
import { buildReplicationResponse } from './replication'
import type { PollContext } from '../mysql-family/server'
import { sharedReportsFor, type ServerReports } from '../mysql-family/topology'

type Told = Readonly<Record<string, string | null>>

const answer = (
  server: Told,
  sources: readonly Told[],
  replicas: readonly Told[] | null,
  round = pollContextAt(Number(server['server_id']), String),
  reports: ServerReports = new Map(),
) =>
  buildReplicationResponse(
    {
      galera: null,
      server: v.parse(replicationSchema, server),
      sources: v.parse(sourcesSchema, sources),
      replicas: v.parse(v.nullable(replicasSchema), replicas),
    },
    round,
    reports,
  )
const primary = (told: Told = {}) => answer({ ...PRIMARY, ...told }, [], REPLICAS)
const replica = (n: number, source: Told | null = {}, told: Told = {}, replicas: readonly Told[] = []) =>
  answer(
    { ...REPLICA, hostname: `db${n}`, server_id: String(n), ...told },
    source === null ? [] : [{ ...SOURCE, ...source }],
    replicas,
  )
const UNKNOWN = { unknown: 'not-reported' }

const from = (n: number, told: Told = {}): Told => ({
  ...SOURCE,
  Master_Host: `db${n}`,
  Master_Server_Id: String(n),
  ...told,
})
const STOPPED = { Slave_IO_Running: 'No', Slave_SQL_Running: 'No', Seconds_Behind_Master: null }
type Played = readonly [server: Told, ...sources: Told[]]

/**
 * The answers of db1, db2 and so on in the second poll, when each has the reports of the others. The user may not list
 * replicas.
 */
function polled(servers: readonly (Played | null)[], reports: ServerReports = new Map()) {
  const poll = () =>
    servers.map((each, at) => {
      if (each === null) return String(at + 1)
      const [server, ...sources] = each
      const slaves_connected = String(
        servers.filter((other) =>
          other
            ?.slice(1)
            .some((source) => source['Master_Server_Id'] === String(at + 1) && source['Slave_IO_Running'] === 'Yes'),
        ).length,
      )
      return answer(
        { ...REPLICA, hostname: `db${at + 1}`, server_id: String(at + 1), slaves_connected, ...server },
        sources,
        null,
        pollContextAt(at + 1, String, servers.length),
        reports,
      )
    })
  poll()
  return poll()
}
const WRITABLE = { read_only: 'OFF' }
const FIRST: Played = [{ ...WRITABLE, gtid_slave_pos: '' }]

test('a primary names its replicas, and a replica its source', () => {
  expect(deriveFrom(primary(), replica(2), replica(3))).toMatchObject({
    codes: [],
    text: 'Writes go on. db1 is the leader (last writer 1). 2 standbys are following; can lose 2. Quorate sees no automatic failover.',
  })
  expect(primary().members?.map(({ id, addresses }) => [id, ...addresses])).toEqual([
    ['1'],
    ['3', 'db3:3306'],
    ['2', 'db2:3306'],
  ])
  expect(replica(2).members?.[1]).toMatchObject({ id: '1', addresses: ['db1:3306'] })
  expect(replica(2, { ...CONNECTING, Master_Host: 'db9' })).toMatchObject({
    members: [{ id: '2' }],
    hints: ['db9:3306'],
  })
  expect([
    resolveReportedEndpoint('localhost', 3307, 'db1'),
    resolveReportedEndpoint('fe80::1', 1, 'db1'),
    resolveReportedEndpoint('', 3306, 'db1'),
    resolveReportedEndpoint('db2', 0, 'db1'),
  ]).toEqual(['db1:3307', '[fe80::1]:1', null, null])
})

test('lag is summed over domains, exactly, and a lead in one domain hides no lag in another', () => {
  const { lag } = deriveFrom(
    primary({ gtid_binlog_pos: '0-1-10,7-1-9007199254740993' }),
    replica(2, {}, { gtid_slave_pos: '7-1-9007199254740992,0-1-7,9-5-1000' }),
    replica(3),
  )
  expect(lag.map(({ entries }) => entries)).toEqual([4n, 9_007_199_254_740_996n])
})

test('the own writes of a replica hide no lag', () => {
  expect(
    deriveFrom(
      primary({ gtid_binlog_pos: '0-1-9' }),
      replica(2, {}, { gtid_binlog_pos: '0-2-50', gtid_current_pos: '0-2-50' }),
    ).lag[0]?.entries,
  ).toBe(2n)
})

test('Seconds_Behind_Master of 0 says nothing while the IO thread is behind, and a chosen delay is no alert', () => {
  const { lag, codes } = deriveFrom(
    primary({ gtid_binlog_pos: '0-1-507' }),
    replica(2),
    replica(3, { Seconds_Behind_Master: '3610', SQL_Delay: '3600' }),
  )
  expect(lag).toMatchObject([{ entries: 500n, seconds: UNKNOWN }, { seconds: 3_610 }])
  expect(codes).toEqual([])
  expect(deriveFrom(primary(), replica(2, { Seconds_Behind_Master: '45' })).told).toEqual([
    'db2 is applying writes 45 s late; the limit is 30 s.',
  ])
})

test('a stopped SQL thread tells its error without the data, and what it has received and applied', () => {
  const stopped = replica(2, SQL_FAILED)
  expect(deriveFrom(primary(), stopped)).toMatchObject({
    lag: [{ seconds: UNKNOWN }, { name: 'db3' }],
    told: ["The SQL thread on db2 has stopped: Error 'Duplicate entry '…' for key 'PRIMARY'' on query."],
  })
  expect(stopped.report.groups[0]?.log).toMatchObject({
    last: { value: 9_007_199_254_741_001n, streams: { label: '0-1-8,7-1-9007199254740993' } },
    applied: { value: 7n },
  })
})

test('a replica whose IO thread is stopped follows nobody', () => {
  const idle = { Slave_IO_Running: 'No', Seconds_Behind_Master: null }
  expect(deriveFrom(primary(), replica(2, idle), replica(3, { ...idle, Slave_SQL_Running: 'No' }))).toMatchObject({
    state: 'at-risk',
    codes: ['standby-astray', 'standby-astray', 'mariadb.io-stopped', 'mariadb.replication-stopped'],
  })
})

test('replicas that cannot connect add nothing to a dead primary, and are an issue beside a live one', () => {
  expect(deriveFrom('1', replica(2, CONNECTING), replica(3, CONNECTING)).codes).toEqual(['node-failed', 'no-leader'])
  expect(deriveFrom(primary(), replica(2, CONNECTING)).told[1]).toMatch(
    /^db2 cannot connect to its source: error connecting/,
  )
})

test('semi-synchronous replication that has fallen back is an issue, and only an endless wait stops writes', () => {
  expect(
    deriveFrom(
      primary({ rpl_semi_sync_master_status: 'OFF' }),
      replica(2),
      replica(3, {}, { rpl_semi_sync_master_enabled: 'ON' }),
    ).codes,
  ).toEqual(['mariadb.asynchronous'])
  const alone = (timeout: string) =>
    deriveFrom(
      answer({ ...PRIMARY, rpl_semi_sync_master_clients: '0', rpl_semi_sync_master_timeout: timeout }, [], []),
      '2',
    ).state
  expect([alone('10000'), alone('18446744073709551615')]).toEqual(['at-risk', 'no-quorum'])
})

test('who is a primary', () => {
  const writable = { read_only: 'OFF' }
  expect(deriveFrom('1', replica(2, CONNECTING), replica(3, null)).text).toMatch(
    /^Writes have stopped\. No member is primary/,
  )
  expect(deriveFrom(primary(), replica(2, {}, writable)).codes).toEqual([])
  expect(deriveFrom(primary(), replica(2, null, writable)).codes).toEqual(['two-primaries'])
  // Promoted without RESET SLAVE.
  expect(
    deriveFrom(primary(), replica(2, { Slave_IO_Running: 'No' }, { ...writable, gtid_binlog_pos: '0-2-8' })).codes,
  ).toContain('two-primaries')
})

test('without the right to list replicas, those that are missing are counted', () => {
  const { text } = deriveFrom(answer(PRIMARY, [], null, pollContextAt(1, String, 1)))
  expect(text).toContain('The user is not allowed to list the replicas of db1, so 2 of them cannot be polled.')
  expect(text).not.toContain('no standby')
  expect(deriveFrom(answer(PRIMARY, [], null), replica(2), replica(3)).codes).toEqual([])
})

test('a clock that is an hour off, and a position that is none', () => {
  const round = pollContextAt(1, String)
  expect(
    deriveFrom(answer(PRIMARY, [], [], { ...round, clock: { ...round.clock, value: round.clock.value + 3_600 } }))
      .codes,
  ).toEqual(['clock-offset'])
  expect(primary({ gtid_binlog_pos: '0-1-7,1-1' }).report.groups[0]).toMatchObject({
    fence: UNKNOWN,
    log: { committed: UNKNOWN },
  })
})

test('a lone replica that gets nothing names its source, and says how to attach it', async () => {
  const { text } = await replayCluster(
    MARIADB,
    'db2:3306',
  )({
    'db2:3306': (endpoint, known) =>
      answer({ ...REPLICA, hostname: 'db2', server_id: '2' }, [{ ...SOURCE, ...CONNECTING }], [], {
        ...pollContextAt(2, String),
        endpoint,
        known,
      }),
  })
  expect(text).toContain(
    'No attached member is primary. db2 is receiving nothing from its source db1:3306, which is not attached. Add an address',
  )
})

test.each<[Told, Partial<PollContext>, string, string]>([
  [{ read_only: 'ON' }, {}, 'refused', 'mariadb.read-only'],
  [{ tx_read_only: 'ON' }, {}, 'refused', 'mariadb.read-only-transactions'],
  [{ transaction_read_only: 'ON' }, {}, 'refused', 'mariadb.read-only-transactions'],
  [{ innodb_read_only: 'ON' }, {}, 'refused', 'mariadb.innodb-read-only'],
  [{ innodb_force_recovery: '5' }, {}, 'refused', 'mariadb.innodb-read-only'],
  [{ threads_connected: '151' }, { isCommitLocked: true }, 'refused', 'mariadb.commit-lock'],
  [
    { rpl_semi_sync_master_clients: '0', rpl_semi_sync_master_timeout: '60000' },
    {},
    'refused',
    'mariadb.semi-sync-wait',
  ],
  [{ rpl_semi_sync_master_wait_sessions: '1' }, {}, 'refused', 'mariadb.semi-sync-wait'],
  [{ threads_connected: '151' }, {}, 'partial', 'mariadb.no-connections'],
  [{}, { waiting: [{ on: 'commit', oldestMs: 20_000 }] }, 'refused', 'writes-stalled'],
])('a primary with %j and %j: writes are %s', (told, more, writes, code) => {
  const found = deriveAfter(2, () => [
    answer({ ...PRIMARY, ...told }, [], REPLICAS, { ...pollContextAt(1, String), ...more }),
    replica(2),
    replica(3),
  ])
  expect(found).toMatchObject({ writes, leader: { value: '1' } })
  expect(found.codes.filter((each) => each !== 'mariadb.connections')).toEqual([code])
})

test.each<Told>([
  { innodb_force_recovery: '4' },
  { rpl_semi_sync_master_clients: '0' },
  {
    rpl_semi_sync_master_clients: '0',
    rpl_semi_sync_master_timeout: '18446744073709551615',
    rpl_semi_sync_master_wait_no_slave: 'OFF',
  },
])('a primary with %j takes writes', (told) => {
  expect(deriveFrom(primary(told), replica(2, {}, { tx_read_only: 'ON' }), replica(3))).toMatchObject({
    writes: 'accepted',
    codes: [],
  })
})

test('in a switchover, the read-only old primary that still feeds a replica is no second primary', () => {
  expect(deriveFrom(...polled([[{}], [WRITABLE], [{}, from(1)]]))).toMatchObject({
    writes: 'accepted',
    leader: { value: '2' },
    codes: ['standby-astray', 'standby-astray'],
  })
})

test.each<[string, Played, string, readonly string[]]>([
  ['MASTER_DELAY=3600', [{}, from(1, { SQL_Delay: '3600' })], 'quorate', []],
  ['Replicate_Do_DB', [{}, from(1, { Replicate_Do_DB: 'shop' })], 'quorate', []],
  ['log_bin=OFF', [{ log_bin: 'OFF' }, from(1)], 'quorate', []],
  ['Slave_SQL_Running=No', [{}, from(1, SQL_FAILED)], 'at-risk', ['mariadb.sql-stopped']],
  ['gtid_binlog_state 0-3-*', [{ gtid_binlog_state: '0-3-5,0-1-7' }, from(1)], 'at-risk', ['cannot-take-over']],
])('a replica with %s cannot take over', (setting, third, state, codes) => {
  expect(deriveFrom(...polled([FIRST, [{}, from(1)], third]))).toMatchObject({
    state,
    codes,
    margin: { canLose: 1 },
    text: expect.stringContaining(`(${setting})`) as string,
  })
})

test('the GTIDs of a former primary are errant only if the new one lacks them', () => {
  const canLose = (first: Told) =>
    deriveFrom(
      ...polled([[{ ...WRITABLE, gtid_slave_pos: '', ...first }], [{ gtid_binlog_state: '0-2-5,0-1-7' }, from(1)]]),
    ).margin.canLose
  expect(
    [
      { gtid_binlog_state: '0-2-5,0-1-7' },
      { gtid_slave_pos: '0-2-5' },
      { gtid_binlog_state: '0-2-4,0-1-7', gtid_slave_pos: '0-2-4' },
    ].map(canLose),
  ).toEqual([1, 1, 0])
})

test('a replica in a chain has only what its relay passes on', () => {
  const chain = (relay: Told, source: Told = {}) =>
    deriveFrom(...polled([FIRST, [relay, from(1, source)], [{}, from(2)]]))
  expect(chain({})).toMatchObject({ codes: [], margin: { canLose: 2 } })
  expect(chain({ log_slave_updates: 'OFF' })).toMatchObject({ codes: ['cannot-take-over'], margin: { canLose: 1 } })
  expect(chain({}, { SQL_Delay: '60' })).toMatchObject({
    codes: [],
    margin: { canLose: 0 },
    text: expect.stringContaining('db2: MASTER_DELAY=60') as string,
  })
})

const inRing = (position: string, told: Told = {}): Told => ({
  ...WRITABLE,
  auto_increment_increment: '2',
  gtid_binlog_pos: position,
  gtid_binlog_state: position,
  gtid_slave_pos: position,
  gtid_current_pos: position,
  ...told,
})
const LEVEL = inRing('1-1-9,2-2-1')

test('two primaries that follow each other are healthy, with lag in each direction', () => {
  const { text, codes, lag, margin } = deriveFrom(
    ...polled([
      [inRing('1-1-12,2-2-1'), from(2)],
      [inRing('1-1-9,2-2-5'), from(1)],
    ]),
  )
  expect([text, codes, margin.canLose]).toEqual([
    expect.stringContaining('db1 and db2 accept writes and replicate from each other.'),
    [],
    1,
  ])
  expect(Object.fromEntries(lag.map(({ name, entries }) => [name, entries]))).toEqual({ db1: 4n, db2: 3n })
  const unlogged = (n: number): Played => [
    { ...LEVEL, log_slave_updates: 'OFF', gtid_binlog_pos: n === 1 ? '1-1-9' : '2-2-1' },
    from(3 - n),
  ]
  expect(deriveFrom(...polled([unlogged(1), unlogged(2)])).lag.map(({ entries }) => entries)).toEqual([0n, 0n])
  expect(
    deriveFrom(
      ...polled([
        [LEVEL, from(3)],
        [LEVEL, from(1)],
        [LEVEL, from(2)],
      ]),
    ),
  ).toMatchObject({ codes: [], writes: 'accepted' })
})

test('a ring is a split brain only when a direction has stopped, and goes on without one of its primaries', () => {
  for (const fault of [STOPPED, SQL_FAILED, CONNECTING])
    expect(
      deriveFrom(
        ...polled([
          [LEVEL, from(2)],
          [LEVEL, from(1, fault)],
        ]),
      ).codes,
    ).toContain('two-primaries')
  expect(deriveFrom(...polled([[LEVEL, from(2, CONNECTING)], null]))).toMatchObject({
    writes: 'accepted',
    codes: ['node-failed'],
  })
  const passive = { ...LEVEL, read_only: 'ON' }
  expect(
    deriveFrom(
      ...polled([
        [LEVEL, from(2)],
        [passive, from(1)],
      ]),
    ),
  ).toMatchObject({ codes: [], leader: { value: '1' }, margin: { canLose: 1 } })
  expect(
    deriveFrom(
      ...polled([
        [passive, from(2)],
        [passive, from(1)],
      ]),
    ),
  ).toMatchObject({ writes: 'refused', codes: ['mariadb.read-only', 'mariadb.read-only'] })
})

test('the sources of a multi-source replica are no split brain, also while a channel or the replica is down', () => {
  const replicaOfBoth = (told: Told = {}): Played => [{}, from(1), from(2, { Connection_name: 'second', ...told })]
  const healthy = polled([FIRST, FIRST, replicaOfBoth()])
  expect(deriveFrom(...healthy)).toMatchObject({
    codes: [],
    text: expect.stringContaining('feed the same multi-source replica') as string,
  })
  expect(deriveFrom(...polled([FIRST, FIRST, replicaOfBoth(STOPPED)])).codes).toEqual(['mariadb.replication-stopped'])
  // After a restart of the console, only the notes are left.
  const known = healthy.flatMap((each) => (typeof each === 'string' ? [] : (each.members?.[0] ?? [])))
  const second = answer({ ...PRIMARY, hostname: 'db2', server_id: '2' }, [], [], { ...pollContextAt(2, String), known })
  expect(deriveFrom(answer(PRIMARY, [], []), second, '3').codes).toEqual(['node-failed'])
})

test('a promoted replica forked where replication ended, and holds what it once wrote itself', () => {
  const forkOf = (former: string, promoted: Told) => {
    const reports: ServerReports = new Map()
    polled([[{ ...WRITABLE, gtid_binlog_pos: former }], [{}, from(1)]], reports)
    const [, second] = polled([null, [{ ...WRITABLE, ...promoted }]], reports)
    return typeof second === 'object' ? second.report.groups[0]?.forkedAt?.streams?.label : null
  }
  expect(forkOf('0-1-9', { gtid_binlog_pos: '0-2-20', gtid_binlog_state: '0-1-7,0-2-20' })).toBe('0-1-7')
  expect(forkOf('0-1-7,4-2-50', { gtid_binlog_state: '0-1-7,4-2-60' })).toBe('0-1-7,4-2-50')
  expect(primary().report.groups[0]?.forkedAt).toBeUndefined()
})

test('reports are shared within a cluster, outlast a change of its members, and leave with a member', () => {
  const [{ known }, { known: fewer }] = [pollContextAt(1, String), pollContextAt(1, String, 2)]
  const reports = sharedReportsFor(known, new Map())
  polled([FIRST, [{}, from(1)], [{}, from(1)]], reports)
  expect([
    sharedReportsFor(known, new Map()).size,
    sharedReportsFor([...known], new Map()).size,
    [...sharedReportsFor(fewer, reports).keys()],
  ]).toEqual([3, 0, ['1', '2']])
})

test('a former primary that returns writable is told from its successor', () => {
  const written = { gtid_binlog_pos: '0-1-9', gtid_binlog_state: '0-1-9', gtid_slave_pos: '' }
  const formerOf = (returned: Told): string[] =>
    polled([[{ ...written, ...returned }], [WRITABLE], [{}, from(2)]]).flatMap((each) =>
      typeof each === 'string' || !each.report.readings?.some(({ rule }) => rule === 'mariadb.former-primary')
        ? []
        : [each.memberId],
    )
  expect(formerOf(WRITABLE)).toEqual(['1'])
  expect(formerOf({})).toEqual([])
  expect(formerOf({ ...WRITABLE, gtid_binlog_pos: '5-1-9', gtid_binlog_state: '5-1-9' })).toEqual([])
})

test.each([
  ['a lock', 'Waiting for backup lock', 0, '0', true],
  ['an unknown cause', 'Commit', 0, '0', true],
  ['one huge transaction', 'Update_rows_log_event::find_row()', 200, '0', false],
  ['a schema change', 'altering table', 0, '0', false],
  ['a delay', 'Waiting until MASTER_DELAY seconds after master executed event', 0, '3600', false],
])('whether a replica that stands still for %s has stalled', (_name, state, rowsPerSecond, SQL_Delay, isStalled) => {
  const source = {
    ...SOURCE,
    SQL_Delay,
    Slave_SQL_Running_State: state,
    Exec_Master_Log_Pos: '4',
    Seconds_Behind_Master: '9',
  }
  const context = pollContextAt(3, String)
  const { codes } = deriveAfter(50, (second) => [
    answer(PRIMARY, [], REPLICAS, pollContextAt(1, String)),
    replica(2),
    answer({ ...REPLICA, server_id: '3' }, [source], [], {
      ...context,
      clock: { ...context.clock, value: context.clock.value + second - 50 },
      rows: { changed: second * rowsPerSecond, read: second, pageWrites: 0 },
    }),
  ])
  expect(codes).toEqual(isStalled ? ['member-stalled'] : [])
})

test.each([
  ['take turns are clones', ['db2', 'db3', 'db2', 'db2'], ['db2, db3']],
  ['follow each other are one that was replaced', ['db2', 'db3', 'db3'], []],
])('servers with one ID that %s', (_story, hostnames, subjects) => {
  const reports: ServerReports = new Map()
  const responses = hostnames.map((hostname) =>
    answer({ ...REPLICA, hostname, server_id: '2' }, [SOURCE], [], undefined, reports),
  )
  const readings = responses.at(-1)?.report.readings?.filter(({ rule }) => rule === 'mariadb.same-server-id')
  expect(readings?.map(({ subject }) => subject)).toEqual(subjects)
})

test('stopped replication counts while the console is starved, and lag does not', () => {
  const isConfirmed = (source: Told): boolean =>
    deriveFrom(primary(), replica(2, source), replica(3)).issues.some(isConfirmedByMember)
  expect([STOPPED, SQL_FAILED, CONNECTING, { Seconds_Behind_Master: '900' }].map(isConfirmed)).toEqual([
    true,
    true,
    true,
    false,
  ])
})
