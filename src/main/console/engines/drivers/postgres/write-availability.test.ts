import { describe, expect, test } from 'vitest'
import { ARCHIVER, P1, P1_WAITING, P2, P3, settingsWith } from './responses.fixture'
import { onLoopback, deriveFrom, HEALTHY } from './derivation.fixture'

const withPrimary = (more: object) => deriveFrom(onLoopback({ ...P1, ...more }, P2, P3))
const later = <Told extends { readonly nowMs: number }>(told: Told, ms: number): Told => ({
  ...told,
  nowMs: told.nowMs + ms,
})

describe('default_transaction_read_only', () => {
  const set = (database: string | null, role: string | null, value: string, more = {}) => ({
    database,
    role,
    name: 'default_transaction_read_only',
    value,
    isSuperuser: false,
    isWriter: false,
    ...more,
  })
  const on = (source?: string) => settingsWith({ default_transaction_read_only: 'on' }, source)
  const databases = [{ name: 'shop' }, { name: 'archive' }]

  test.each([
    ['the server', { settings: on() }, 'refused', 'is on (configuration file).'],
    ['all roles', { settings: on('global'), overrides: [set(null, null, 'on')] }, 'refused', 'is on (ALTER ROLE ALL).'],
    [
      'the only database',
      { settings: on('database'), overrides: [set('postgres', null, 'true')] },
      'refused',
      'is on (ALTER DATABASE postgres).',
    ],
    [
      'all but a superuser',
      { settings: on(), overrides: [set(null, 'admin', 'off', { isSuperuser: true })] },
      'refused',
      'is on',
    ],
    [
      'all but one role',
      { settings: on(), overrides: [set(null, 'app', 'false')] },
      'partial',
      'for DATABASE postgres.',
    ],
    [
      'one of two databases',
      { databases, overrides: [set('archive', null, 'on')] },
      'partial',
      'for DATABASE archive.',
    ],
    [
      'the server, and off in each database',
      { databases, settings: on(), overrides: [set('shop', null, 'no'), set('archive', null, '0')] },
      'accepted',
      'automatic failover.',
    ],
    ['a role that may write', { overrides: [set(null, 'app', 'yes', { isWriter: true })] }, 'partial', 'for ROLE app.'],
    [
      'a role that only reads',
      { overrides: [set(null, 'report', 'on')] },
      'accepted',
      'Sessions of report are read-only.',
    ],
    ['the monitoring role', { settings: on('user') }, 'accepted', 'hides the server-wide value on p1.'],
    ['a database, and reset since the login', { settings: on('database') }, 'accepted', 'automatic failover.'],
  ])('on for %s', (_name, more, writes, text) => {
    expect(withPrimary(more)).toMatchObject({ writes, text: expect.stringContaining(text) as string })
  })

  test('says nothing on a standby', () => {
    expect(deriveFrom(onLoopback(P1, { ...P2, settings: on() }, P3))).toMatchObject({ writes: 'accepted', codes: [] })
  })
})

test.each([
  [150_018, { xidAge: 2_144_483_646 }, 'accepted'],
  [150_018, { xidAge: 2_144_483_647 }, 'refused'],
  [130_020, { xidAge: 2_144_483_647 }, 'accepted'],
  [130_020, { xidAge: 2_146_483_647 }, 'refused'],
  [180_006, { multixactAge: 2_144_483_647 }, 'partial'],
  [130_020, { multixactAge: 2_146_483_647 }, 'accepted'],
])('wraparound in version %i at %o', (versionNumber, ages, writes) => {
  expect(withPrimary({ versionNumber, primary: { ...P1.primary, ...ages } }).writes).toBe(writes)
})

test('a primary without a free connection refuses some writes', () => {
  expect([16, 17].map((open) => withPrimary({ sessions: { ...P1.sessions, open } }).writes)).toEqual([
    'accepted',
    'partial',
  ])
})

describe('synchronous standbys', () => {
  /** p3 goes on replying, and p2 does not. */
  const idleFor = (ms: number, more: object = {}) => ({
    ...later(P1, ms),
    senders: P1.senders.map((each, at) => ({ ...each, repliedAtMs: each.repliedAtMs + at * ms, ...more })),
  })

  test('one that freezes in an idle cluster blocks writes once its reply is overdue, unless any other may confirm', () => {
    expect(deriveFrom(HEALTHY, onLoopback(idleFor(9_000), P3))).toMatchObject({
      writes: 'accepted',
      codes: ['not-observed'],
    })
    expect(deriveFrom(HEALTHY, onLoopback(idleFor(14_000), P3))).toMatchObject({
      writes: 'refused',
      codes: ['node-failed', 'quorum-lost'],
    })
    expect(
      deriveFrom(HEALTHY, onLoopback({ ...idleFor(14_000, { sync: 'quorum' }), syncNames: 'ANY 1 (p2, p3)' }, P3)),
    ).toMatchObject({ writes: 'accepted', margin: { canLose: 0 } })
  })

  test('a reload on an idle standby postpones its reply', () => {
    const reloaded = { ...P2, reloadedAtMs: P1.nowMs + 12_000 }
    expect(deriveFrom(HEALTHY, onLoopback(idleFor(14_000), reloaded, P3))).toMatchObject({
      writes: 'accepted',
      codes: [],
    })
    expect(deriveFrom(HEALTHY, onLoopback(idleFor(27_000), reloaded, P3)).writes).toBe('refused')
  })

  test('a single look, which has only the clock of the standby to go by, makes no promise', () => {
    expect(deriveFrom(onLoopback(idleFor(14_000), P3))).toMatchObject({
      writes: 'unknown',
      text: expect.stringContaining('need confirmation from p2, whose reply is overdue') as string,
    })
  })

  test('a clock that is an hour behind is no silence', () => {
    const senders = P1.senders.map((each) => ({ ...each, repliedAtMs: each.repliedAtMs - 3_600_000 }))
    const standbys = [P2, P3].map((each) => ({
      ...each,
      receiver: { ...each.receiver, sinceMs: each.receiver.sinceMs - 3_600_000 },
    }))
    expect(deriveFrom(onLoopback({ ...P1, senders }, ...standbys))).toMatchObject({ writes: 'accepted', codes: [] })
  })

  test('remote_apply is never confirmed by paused replay, nor by an archiver', () => {
    const applying = { ...P1, settings: settingsWith({ synchronous_commit: 'remote_apply' }) }
    expect(deriveFrom(onLoopback(applying, P2, P3)).writes).toBe('accepted')
    expect(deriveFrom(onLoopback(applying, { ...P2, standby: { ...P2.standby, isPaused: true } }, P3)).writes).toBe(
      'refused',
    )
    expect(
      [P1, applying].map(
        (each) => deriveFrom(onLoopback({ ...each, senders: [{ ...ARCHIVER, sync: 'sync' }] })).writes,
      ),
    ).toEqual(['accepted', 'refused'])
  })

  test('a commit that goes on waiting is blocked, whatever the standbys say', () => {
    const waiting = (ms: number) => ({ sessions: { ...P1.sessions, commitWaits: 1, waitsSinceMs: P1.nowMs - ms } })
    const seenTwice = (more: object) =>
      deriveFrom(...[0, 1_000].map((ms) => onLoopback(later({ ...P1, ...more }, ms), P2, P3)))
    expect(seenTwice(waiting(1_000)).writes).toBe('accepted')
    expect(seenTwice(waiting(6_000))).toMatchObject({ writes: 'refused', codes: ['postgres.commits-blocked'] })
    expect(seenTwice({ ...waiting(6_000), settings: settingsWith({ synchronous_commit: 'off' }) }).writes).toBe(
      'partial',
    )
  })

  test("the monitoring role's own synchronous_commit is not the server's, and a database's is", () => {
    const alone = { ...P1, senders: null, slots: null }
    const overrides = [
      {
        database: 'postgres',
        role: null,
        name: 'synchronous_commit',
        value: 'local',
        isSuperuser: false,
        isWriter: false,
      },
    ]
    expect(
      deriveFrom(onLoopback({ ...alone, settings: settingsWith({ synchronous_commit: 'off' }, 'user') })).writes,
    ).toBe('refused')
    expect(deriveFrom(onLoopback({ ...alone, overrides })).writes).toBe('accepted')
  })
})

describe('the margin', () => {
  const senders = P1.senders.map((each) => ({ ...each, sync: 'async' }))
  const asynchronous = { ...P1, syncNames: '', senders }
  const withP3 = (sender: object, more: object = {}) => ({
    ...asynchronous,
    ...more,
    senders: [senders[0], { ...senders[1], ...sender }],
  })
  const standby = (more: object) => ({ ...P3, standby: { ...P3.standby, ...more } })
  const behind = { written: '0/800000', flushed: '0/800000', replayed: '0/800000' }

  test.each([
    [
      'recovery_min_apply_delay',
      withP3({ replayed: '0/800000', lagSeconds: 7_200 }),
      standby({ delayMs: 7_200_000 }),
      [],
    ],
    [
      'restore_command',
      { ...asynchronous, senders: [senders[0]] },
      { ...standby({ hasRestoreCommand: true }), conninfo: '', receiver: null },
      [],
    ],
    ['pg_wal_replay_pause()', asynchronous, standby({ isPaused: true }), ['postgres.replay-paused']],
    ['state = catchup', withP3({ state: 'catchup' }), P3, ['cannot-take-over']],
    ['flush_lsn', withP3({ ...behind, flushLagSeconds: 61 }), P3, ['cannot-take-over']],
    ['pg_stat_replication.reply_time', withP3({ ...behind, repliedAtMs: P1.nowMs - 14_000 }), P3, ['cannot-take-over']],
  ])('leaves out a standby for %s', (setting, primary, p3, codes) => {
    expect(deriveFrom(onLoopback(primary, P2, p3))).toMatchObject({
      codes,
      margin: { canLose: 1 },
      text: expect.stringContaining(`(${setting})`) as string,
    })
  })

  test('names a standby that commits do not wait for', () => {
    expect(withPrimary({ syncNames: 'p2', senders: [P1.senders[0], senders[1]] }).text).toContain(
      'p3 cannot take over: only a synchronous standby',
    )
  })
})

test('a silent primary is down once its standbys miss it, and not because one of them is cut off', () => {
  const silentFor = (silentMs: number) =>
    [P2, P3].map((each) => ({ ...each, receiver: { ...each.receiver, silentMs } }))
  expect(deriveFrom(HEALTHY, onLoopback(...silentFor(29_000)))).toMatchObject({
    writes: 'unknown',
    codes: ['not-observed'],
  })
  expect(deriveFrom(HEALTHY, onLoopback(...silentFor(34_000))).writes).toBe('refused')
  expect(deriveFrom(HEALTHY, onLoopback(P2, { ...P3, receiver: null })).writes).toBe('unknown')
  const { ids, answers } = deriveFrom(HEALTHY, onLoopback(...[P2, P3].map((each) => ({ ...each, receiver: null }))))
  expect(answers[0]?.report.peerStatus).toEqual({ [ids[0] ?? '']: 'down' })
  expect(deriveFrom(HEALTHY, onLoopback(P1_WAITING, P3)).answers[0]?.report.peerStatus).toEqual({
    [ids[1] ?? '']: 'down',
    [ids[2] ?? '']: 'up',
  })
})
