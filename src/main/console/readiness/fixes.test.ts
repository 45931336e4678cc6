import { describe, expect, test } from 'vitest'
import { remedyOf, type ReadinessFinding } from '#contract/readiness'
import type { GroupProspect } from '#core/observe'
import { READINESS as ETCD } from '../engines/drivers/etcd/readiness'
import { READINESS as KAFKA } from '../engines/drivers/kafka/readiness'
import { READINESS as MARIADB } from '../engines/drivers/mysql-family/readiness'
import { READINESS as MONGODB } from '../engines/drivers/mongodb/readiness'
import { READINESS as MYSQL } from '../engines/drivers/mysql/readiness'
import { READINESS as OPENSEARCH } from '../engines/drivers/opensearch/readiness'
import { READINESS as PATRONI } from '../engines/drivers/patroni/readiness'
import { READINESS as POSTGRES } from '../engines/drivers/postgres/readiness'
import { READINESS as REDIS } from '../engines/drivers/redis/readiness'
import { ALL_SETTINGS, Sheet, type ReadinessRules, type Setting } from '../engines/readiness'
import { judge } from './judge'
import { membersOf } from '../engines/readiness/members'

const RULES = { POSTGRES, PATRONI, MARIADB, MYSQL, REDIS, ETCD, MONGODB, KAFKA, OPENSEARCH }
/** A name with `@` in front is a fact. */
type Settings = Record<string, string | Setting>

/** In place of a name: the bulk of the member's settings could not be read. */
const UNREAD = 'unread'

function sheetOf(settings: Settings): Sheet {
  const sheet = new Sheet()
  for (const [name, each] of Object.entries(settings))
    if (name === UNREAD) sheet.gaps.push({ ...ALL_SETTINGS, grant: null, reason: '' })
    else if (typeof each !== 'string') sheet.settings.set(name, each)
    else if (name.startsWith('@')) sheet.note(name.slice(1), each)
    else sheet.set(name, each)
  return sheet
}

/** The first member leads. */
function findingOf(rules: ReadinessRules, code: string, ...all: Settings[]): ReadinessFinding {
  const members = all.map((settings, at) => ({ id: `n${at + 1}`, name: `n${at + 1}`, sheet: sheetOf(settings) }))
  const groups = rules.isUniform ? [] : [{ leaderId: 'n1', members } as unknown as GroupProspect]
  const found = judge(rules, membersOf(members, groups)).findings.find((each) => each.code === code)
  if (!found) throw new Error(`There is no finding ${code}.`)
  return found
}
const commandsOf = (...args: Parameters<typeof findingOf>): string[] =>
  findingOf(...args)
    .fix.split('\n')
    .filter((line) => !/^(#|--|\/\/) /.test(line))
const withValues = (name: string, ...values: (string | Setting)[]): Settings[] =>
  values.map((each) => ({ [name]: each }))

describe('a difference has no command', () => {
  test.each(Object.entries(RULES))('in a setting that %s does not list', (_, rules) => {
    const finding = findingOf(rules, 'differs.unheard', ...withValues('unheard', 'a', 'b', 'a'))
    expect(remedyOf(finding)).toMatchObject({
      hasCommand: false,
      text: { 'zh-CN': expect.stringContaining('无法判断') },
    })
    expect(finding.values.map(({ value }) => value)).toEqual(['a', 'b', 'a'])
  })

  test.each<[keyof typeof RULES, string, string, string]>([
    ['POSTGRES', 'ssl', 'on', 'off'],
    ['POSTGRES', 'shared_buffers', '64GB', '1GB'],
    ['POSTGRES', 'shared_preload_libraries', 'pg_cron', ''],
    ['POSTGRES', 'password_encryption', 'md5', 'scram-sha-256'],
    ['POSTGRES', 'max_connections', '100', '200'],
    ['POSTGRES', 'default_transaction_isolation', 'serializable', 'read committed'],
    ['MARIADB', 'lower_case_table_names', '1', '0'],
    ['MARIADB', 'max_allowed_packet', '1024', '2048'],
    ['MYSQL', 'require_secure_transport', 'ON', 'OFF'],
    ['REDIS', 'appendfsync', 'everysec', 'always'],
    ['REDIS', 'requirepass', '', 'sesame'],
    ['REDIS', 'maxmemory', '100', '0'],
    ['ETCD', 'client-cert-auth', 'true', 'false'],
    ['MONGODB', 'options.security.authorization', 'enabled', 'disabled'],
    ['KAFKA', 'log.retention.hours', '1', '168'],
  ])('in %s for %s', (engine, name, usual, own) =>
    expect(commandsOf(RULES[engine], `differs.${name}`, ...withValues(name, usual, own, usual))).toEqual([]),
  )

  test.each<[string, (string | Setting)[]]>([
    ['against a majority', ['1s', '0', '0']],
    ['if the leader has not saved its value', [{ value: '1s', saved: '0' }, '0']],
    ['for a redacted value', [{ value: '?', digest: 'x' }, '0']],
  ])('%s', (_, values) =>
    expect(commandsOf(POSTGRES, 'differs.lock_timeout', ...withValues('lock_timeout', ...values))).toEqual([]),
  )

  test('between two brokers', () =>
    expect(commandsOf(KAFKA, 'differs.num.partitions', ...withValues('num.partitions', '1', '3'))).toEqual([]))
})

test('a standby gets the limit of its primary, also against a majority', () =>
  expect(
    commandsOf(POSTGRES, 'too-low.max_connections', ...withValues('max_connections', '200', '100', '100')),
  ).toContain("ALTER SYSTEM SET max_connections = '200';"))

test('a command names the member on which to run it', () =>
  expect(findingOf(POSTGRES, 'differs.lock_timeout', ...withValues('lock_timeout', '1s', '0', '1s')).fix).toMatch(
    /^-- on n2\nALTER SYSTEM/m,
  ))

test('a running value is saved only where it is known to be meant', () => {
  const pending = { value: '1GB', saved: '2GB' }
  const of = (...values: (string | Setting)[]) =>
    commandsOf(POSTGRES, 'unsaved.work_mem', ...withValues('work_mem', ...values))
  expect([of('1GB', pending).length, of(pending, pending), of('2GB', pending)]).toEqual([2, [], []])
  const set = (name: string) =>
    commandsOf(MARIADB, `unsaved.${name}`, { [name]: { value: '1', saved: '0' }, [`@changed.${name}`]: 'true' })
  expect([set('wait_timeout'), set('sql_big_selects')]).toEqual([['SET GLOBAL wait_timeout = 1;'], []])
})

describe('a fix has the form of the setting', () => {
  const persists = { persisted_globals_load: 'ON' }
  const patroni = { '@scope': 'shop', '@file.lock_timeout': '/pg/postgresql.conf' }
  test.each<[keyof typeof RULES, string, string, Settings, string]>([
    ['POSTGRES', 'search_path', `"a,b", It's`, {}, `ALTER SYSTEM SET search_path = 'a,b', 'it''s';`],
    ['POSTGRES', 'log_line_prefix', 'a\\b', {}, String.raw`log_line_prefix = E'a\\b';`],
    ['POSTGRES', 'lock_timeout', '1s', { '@file.lock_timeout': '/a.conf' }, "-- in /a.conf: lock_timeout = '1s'"],
    ['POSTGRES', 'lock_timeout', '1s', { lock_timeout: { value: '2', origin: 'command line' } }, '-c lock_timeout=1s'],
    ['PATRONI', 'lock_timeout', '1s', patroni, 'lock_timeout: "1s"\npatronictl reload shop n2 --force'],
    ['MYSQL', 'wait_timeout', '5', persists, 'SET PERSIST wait_timeout = 5;'],
    ['MYSQL', 'wait_timeout', '5', { ...persists, '@place.wait_timeout': '/my.cnf' }, 'wait_timeout = 5 # /my.cnf'],
    ['MARIADB', 'tx_isolation', 'SERIALIZABLE', {}, "in the option file: transaction_isolation = 'SERIALIZABLE'"],
    ['MARIADB', 'wait_timeout', '5', { wait_timeout: { value: '2', origin: 'command-line' } }, '--wait_timeout=5'],
    ['REDIS', 'timeout', '5', { '@config_file': '/a' }, 'CONFIG SET timeout 5\nCONFIG REWRITE'],
    ['REDIS', 'timeout', '5', { '@config_file': '/a', '@place.timeout': '/b' }, '# in /b: timeout 5'],
    [
      'REDIS',
      'timeout',
      '5',
      { '@config_file': '/a', hz: { value: '1', saved: '2' } },
      'which other values that command would save: hz',
    ],
    ['ETCD', 'max-txn-ops', '5', { '@form': 'environment' }, '\nETCD_MAX_TXN_OPS=5\n'],
    ['ETCD', 'max-txn-ops', '5', { '@form': 'file', 'config-file': '/a' }, '\nmax-txn-ops: 5\n'],
    ['ETCD', 'max-txn-ops', '5', { 'max-txn-ops': { value: '2', origin: 'flag' } }, '\n--max-txn-ops=5\n'],
    ['ETCD', 'max-txn-ops', '5', {}, 'has not read the member’s command line or environment'],
    ['ETCD', 'heartbeat-interval', '500', { '@form': 'flag', 'election-timeout': '1000' }, 'together'],
    [
      'KAFKA',
      'num.partitions',
      '5',
      { 'num.partitions': { value: '2', origin: 'dynamic' } },
      '--add-config num.partitions=5',
    ],
  ])('%s %s %s %j', (engine, name, value, own, expected) =>
    expect(
      findingOf(RULES[engine], `differs.${name}`, { [name]: value }, { [name]: '2', ...own }, { [name]: value }).fix,
    ).toContain(expected),
  )
})

test.each<[string, string[]]>([
  ['n2, n3', [`ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 ("n2", "n3")';`, 'SELECT pg_reload_conf();']],
  ['n2', []],
])('commits are made to wait only with a standby to spare: %s', (senders, expected) => {
  const primary = { synchronous_standby_names: '', '@senders': senders }
  expect(commandsOf(POSTGRES, 'asynchronous', primary, ...withValues('cluster_name', 'n2', 'n3'))).toEqual(expected)
})

test('a majority is not made the default beside an arbiter', () => {
  const member = { 'defaultWriteConcern.w': '1', '@majority': '2', '@prompt voters': '2' }
  expect(commandsOf(MONGODB, 'weak-write-concern', member, member)).toEqual([])
})

test('only the next step toward GTIDs is a command, on the members that lack it', () => {
  const at = (enforced: string): Settings => ({
    gtid_mode: 'OFF',
    enforce_gtid_consistency: enforced,
    persisted_globals_load: 'ON',
  })
  const { fix } = findingOf(MYSQL, 'no-gtids', at('WARN'), at('OFF'))
  expect(fix).toMatch(/-- on n2\nSET PERSIST enforce_gtid_consistency = 'WARN';(\n-- .*)+$/)
  expect(fix).toMatch(/normal load[^]*Ongoing_anonymous_transaction_count[^]*every replica[^]*gtid_mode = ON$/)
  expect(commandsOf(MYSQL, 'no-gtids', at('OFF'), {})).toEqual([])
})

test('the privilege to terminate is granted to the operator, and never to the monitoring login', () => {
  const lacks = { '@privilege to terminate': 'pg_signal_backend' }
  expect(findingOf(POSTGRES, 'cannot-terminate', lacks)).toMatchObject({
    severity: 'info',
    remedy: { hasCommand: false },
  })
  expect(findingOf(PATRONI, 'cannot-terminate', { ...lacks, '@operator': 'ops' }).fix).toContain(
    'GRANT pg_signal_backend TO ops;',
  )
})

describe('the plan of a finding', () => {
  const set = (...pairs: [string, string][]) => ({
    verb: 'set',
    input: { settings: pairs.map(([name, value]) => ({ name, value })) },
  })
  const pending = (value: string, saved: string): Setting => ({ value, saved, isStatic: true })

  test('is `set` where all members end up with the value', () => {
    const planOf = (...values: string[]) => findingOf(POSTGRES, 'fsync-off', ...withValues('fsync', ...values)).plan
    expect([planOf('on', 'off', 'on'), planOf('off', 'off', 'off')]).toEqual([
      set(['fsync', 'on']),
      set(['fsync', 'on']),
    ])
  })

  test.each<[string, ReadinessRules, string, Settings[]]>([
    [
      'would change a member that the fix leaves alone',
      POSTGRES,
      'replay-blockable',
      withValues('max_standby_streaming_delay', '5s', '-1'),
    ],
    [
      'would be overridden',
      POSTGRES,
      'fsync-off',
      withValues('fsync', 'off', { value: 'off', origin: 'command line' }),
    ],
    ['refuses the setting', POSTGRES, 'fixed-timeline', withValues('recovery_target_timeline', 'latest', 'current')],
    ['would patch what a member’s own file overrides', PATRONI, 'fsync-off', withValues('fsync', 'on', 'off')],
  ])('is absent where `set` %s', (_, rules, code, members) =>
    expect(findingOf(rules, code, ...members)).not.toHaveProperty('plan'),
  )

  test.each([
    ['MARIADB', 'wait_timeout'],
    ['MYSQL', 'wait_timeout'],
    ['REDIS', 'timeout'],
  ] as const)('is `set` for a %s member that differs in %s', (engine, name) => {
    const members = withValues(name, '300', '60', '300').map((each) => ({ ...each, '@config_file': '/etc/db.conf' }))
    expect(findingOf(RULES[engine], `differs.${name}`, ...members).plan).toEqual(set([name, '300']))
  })

  test.each([
    ['no-failsafe', 'patroni.failsafe_mode', 'false', 'true'],
    ['slow-crash-failover', 'patroni.primary_start_timeout', '300', '60'],
    ['asynchronous', 'patroni.synchronous_mode', 'false', 'true'],
    ['lag-limit', 'patroni.maximum_lag_on_failover', '0', '1048576'],
    ['ttl-too-short', 'patroni.ttl', '10', '20'],
  ])('is `set` for Patroni’s %s, also without a database login', (code, name, value, wanted) => {
    const timings = { 'patroni.loop_wait': '5', 'patroni.retry_timeout': '5' }
    const member = { ...timings, [name]: value, '@never synchronous': 'false', [UNREAD]: '' }
    expect(findingOf(PATRONI, code, member, member).plan).toEqual(set([name, wanted]))
  })

  test('is absent for synchronous_mode while no standby could be chosen', () => {
    const member = { 'patroni.synchronous_mode': 'false', '@never synchronous': 'true' }
    expect(findingOf(PATRONI, 'asynchronous', member, member)).not.toHaveProperty('plan')
  })

  test('is absent while a member that the fix leaves alone is unread', () =>
    expect(findingOf(POSTGRES, 'fsync-off', { fsync: 'off' }, { [UNREAD]: '' })).not.toHaveProperty('plan'))

  test('gives a slow sentinel the delay of the others', () => {
    const name = 'sentinel.down-after-milliseconds'
    expect(findingOf(REDIS, 'slow-detection', ...withValues(name, '5000', '90000', '5000')).plan).toEqual(
      set([name, '5000']),
    )
  })

  test('is `set` for the sentinels, whether or not the servers were read', () => {
    const sentinels = [1, 2, 3].map(() => sheetOf({ 'sentinel.quorum': '1' }))
    const members = [sheetOf({ maxmemory: '0', [UNREAD]: '' }), ...sentinels].map((sheet, at) => ({
      id: `n${at}`,
      name: `n${at}`,
      sheet,
    }))
    const groups = [{ leaderId: 'n0', members: members.slice(0, 1) }, { members: members.slice(1) }]
    const { findings } = judge(REDIS, membersOf(members, groups as unknown as GroupProspect[]))
    expect(findings).toMatchObject([{ code: 'quorum-of-one', plan: set(['sentinel.quorum', '2']) }])
  })

  test('applies everything that awaits a restart', () => {
    const waiting = { max_connections: pending('100', '150'), shared_buffers: pending('128MB', '1GB') }
    const finding = findingOf(POSTGRES, 'unsaved.max_connections', waiting, waiting, {
      ...waiting,
      max_connections: '150',
    })
    expect(finding.title.en).toBe('max_connections 100 → 150 awaits a restart on n1, n2')
    expect(finding.plan).toEqual(set(['max_connections', '150'], ['shared_buffers', '1GB']))
  })

  test.each([
    ['shared_preload_libraries', 'pg_cron'],
    ['max_connections', '?'],
  ])('is a restart for %s = %s, which `set` cannot take', (name, saved) =>
    expect(
      findingOf(POSTGRES, `unsaved.${name}`, ...withValues(name, pending('1', saved), pending('1', saved))).plan,
    ).toEqual({ verb: 'restart', input: { all: true } }),
  )

  test('is absent while the members have saved different values', () =>
    expect(
      findingOf(
        POSTGRES,
        'unsaved.shared_buffers',
        ...withValues('shared_buffers', pending('1GB', '2GB'), pending('1GB', '3GB')),
      ),
    ).not.toHaveProperty('plan'))
})
