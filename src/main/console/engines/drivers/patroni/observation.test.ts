import { expect, test } from 'vitest'
import { NOW_MS, replayCluster, type ResponsesByEndpoint } from '../../polling/replay.fixture'
import { cluster, config, clusterMember, primary, sender, standby, SWITCHOVER } from './responses.fixture'
import { PATRONI } from './description'
import { buildMemberResponse } from './observation'
import { parseCluster, parseHistory, parseMemberStatus, parseSettings } from './responses'

const HOUR_MS = 3_600_000

interface Beside {
  readonly store?: string | null
  readonly settings?: string
  readonly dateMs?: number
  readonly lag?: bigint
  readonly history?: string
}
const member =
  (
    own: string,
    { store = cluster(), settings = config(), dateMs = NOW_MS, lag, history = '[]' }: Beside = {},
  ): ResponsesByEndpoint[string] =>
  (endpoint, known) =>
    buildMemberResponse({
      endpoint,
      known,
      requestedAtMs: NOW_MS,
      rttMs: 1,
      dateMs,
      certificateEndsAtMs: Infinity,
      own: parseMemberStatus(own),
      cluster: store === null ? null : parseCluster(store),
      settings: parseSettings(settings),
      lag,
      history: parseHistory(history),
    })
const all = (more: object = {}, beside: Beside = {}): ResponsesByEndpoint => ({
  'p1:8008': member(standby(more), beside),
  'p2:8008': member(primary(more), beside),
  'p3:8008': member(standby(more), beside),
})
const AT_MOST = 'That is an upper bound: the cluster’s coordination store is not attached.'
const WELL = `Writes go on. p2 is the leader (timeline 1). 2 standbys are following; can lose 2. ${AT_MOST}`

/** It has been seen well before. */
async function known() {
  const look = replayCluster(PATRONI, 'p1:8008')
  expect(await look(all())).toMatchObject({ text: WELL, codes: [] })
  return look
}

test('an address under which no member knows itself leads to the members, and is no fourth one', async () => {
  expect((await replayCluster(PATRONI, 'proxy:80')({ ...all(), 'proxy:80': member(standby()) })).text).toBe(WELL)
})

test('later versions tell their names, and call the primary by another word', async () => {
  const own = primary({ role: 'primary', patroni: { version: '4.0.4', scope: 'shop', name: 'p2' } })
  const { 'p2:8008': _hidden, ...others } = all()
  expect((await replayCluster(PATRONI, 'alias:1')({ ...others, 'alias:1': member(own) })).text).toBe(WELL)
})

test('a member that vanishes from the store stays known, and its lag is not 0', async () => {
  const store = cluster({ members: [clusterMember('p1', 'replica'), clusterMember('p2', 'leader')] })
  expect(
    await (
      await known()
    )({
      'p1:8008': member(standby(), { store }),
      'p2:8008': member(primary({ replication: [sender('p1')] }), { store }),
    }),
  ).toMatchObject({
    text: `Writes go on. p2 is the leader (timeline 1). p3 is refusing connections; can lose 1 more. ${AT_MOST}`,
    codes: ['node-failed'],
    lag: [{ bytes: 0n }, { bytes: { unknown: 'unreachable' } }],
  })
})

test('lag comes from the members themselves and not from the older word of the store, also beyond 2^53', async () => {
  const at = (page: string, location: bigint) => member(page.replaceAll('10485760', String(location)))
  const { lag } = await (
    await known()
  )({
    'p1:8008': at(standby(), 2n ** 62n),
    'p2:8008': at(primary(), 2n ** 62n + 3n),
    'p3:8008': at(standby(), 2n ** 62n + 3n),
  })
  expect(lag).toMatchObject([
    { name: 'p1', bytes: 3n, flow: 'streaming', seconds: { unknown: 'not-reported' } },
    { name: 'p3', bytes: 0n },
  ])
})

test('the lock, a pause, a switchover and a pending restart are told', async () => {
  const { text, told, moment } = await (
    await known()
  )({
    ...all({ pause: true }, { store: cluster(SWITCHOVER) }),
    'p3:8008': member(standby({ pause: true, pending_restart: true })),
  })
  expect(text).toMatch(
    /^Writes go on\. p2 is the leader \(timeline 1\)\. 2 standbys are following, but no member can take over\. .*failover is paused/,
  )
  expect(told).toEqual([
    'Patroni is paused: it will not promote a standby or restart anything.',
    'A switchover is scheduled: 2099-01-01T00:00:00+00:00, p2 → p1.',
    'Changed settings await a restart on p3.',
  ])
  expect(moment.observations[0]?.extras).toMatchObject({
    lockHolder: 'p2',
    paused: true,
    scheduledSwitchover: '2099-01-01T00:00:00+00:00, p2 → p1',
    databaseVersion: '15.20',
  })
})

test('a store that is not seen is told while writes go on; then the primary steps down', async () => {
  const look = await known()
  const [unseen, beside] = [{ cluster_unlocked: true }, { store: null, dateMs: NOW_MS }]
  const early = await look(all({ ...unseen, dcs_last_seen: NOW_MS / 1_000 - 6 }, beside))
  expect([early.state, early.told[0], early.moment.observations[0]?.extras['locked']]).toEqual([
    'at-risk',
    'p1 has been unable to reach the store for 6 s.',
    undefined,
  ])
  const demoted = member(standby({ ...unseen, replication: [sender('p1'), sender('p3')] }), beside)
  expect((await look({ ...all(unseen, beside), 'p2:8008': demoted })).text).toBe(
    'Writes have stopped. No member is primary, and none has taken over yet.',
  )
})

test('a clock that is an hour off is told, and is not taken for a lost store', async () => {
  const behind = member(standby({ dcs_last_seen: (NOW_MS - HOUR_MS) / 1_000 }), { dateMs: NOW_MS - HOUR_MS })
  expect((await (await known())({ ...all(), 'p3:8008': behind })).codes).toEqual(['clock-offset'])
})

test('synchronous mode without a standby that confirms is an issue; in strict mode writes stop', async () => {
  const look = await known()
  const settings = config({ synchronous_mode: true })
  expect(
    (
      await look({
        ...all(),
        'p2:8008': member(primary({ replication: [sender('p1', 'sync'), sender('p3')] }), { settings }),
      })
    ).codes,
  ).toEqual([])
  expect((await look(all({}, { settings }))).told).toEqual([
    'Synchronous mode is on, but no standby is confirming commits on p2.',
  ])
  const strict = member(primary({ replication: undefined }), {
    settings: config({ synchronous_mode: 'on', synchronous_mode_strict: true }),
  })
  expect((await look({ 'p2:8008': strict })).text).toMatch(
    /^Writes have stopped\. Every commit on p2 needs confirmation from 1 standby, with 0 currently available\./,
  )
})

test('two primaries, and a standby on the dead timeline', async () => {
  const promoted = member(primary({ timeline: 2, replication: [sender('p3', 'async', 'startup')] }))
  expect((await (await known())({ ...all(), 'p1:8008': promoted })).codes).toEqual(['two-primaries', 'standby-astray'])
})

test('a member whose PostgreSQL has stopped is no primary, although Patroni still calls it so', async () => {
  const seen = await (
    await known()
  )({
    ...all(),
    'p2:8008': member(
      primary({
        state: 'stopped',
        xlog: undefined,
        timeline: undefined,
        replication: undefined,
        database_system_identifier: undefined,
      }),
    ),
  })
  expect([seen.state, seen.told.at(-1)]).toEqual([
    'no-quorum',
    'PostgreSQL is not responding on p2. Patroni reports: stopped.',
  ])
})

/** Patroni 4 was not recorded: these pages follow patroni/api.py of 4.1.4. */
const V4 = { patroni: { version: '4.1.4', scope: 'shop' } }
const groupOf = (own: string, beside?: Beside) => member(own, beside)('p3:8008', []).report.groups[0]

test.each([[{ nofailover: true }], [{ failover_priority: 0 }]])(
  'standbys with the tags %j make failover manual',
  async (tags) => {
    const store = cluster({
      members: [
        clusterMember('p1', 'replica', { tags }),
        clusterMember('p2', 'leader'),
        clusterMember('p3', 'replica', { tags, lag: 'unknown' }),
      ],
    })
    const [look, standbys] = [await known(), all({ ...V4, tags }, { store })]
    expect(await look({ ...standbys, 'p2:8008': member(primary(V4), { store }) })).toMatchObject({
      text: expect.stringContaining('Quorate sees no automatic failover.') as string,
      margin: { canLose: 0 },
      codes: [],
    })
    const { 'p2:8008': _gone, ...left } = standbys
    expect((await look(left)).issues.find(({ code }) => code === 'no-leader')?.advice).toBe('advice.promote')
  },
)

test.each<[string, object, Beside, string | undefined]>([
  ['nofailover', { tags: { nofailover: true } }, {}, 'tag'],
  ['the text "false", which Patroni takes for true', { tags: { nofailover: 'false' } }, {}, 'tag'],
  ['a priority of 0', { ...V4, tags: { failover_priority: '0' } }, {}, 'priority'],
  ['a priority that nofailover overrides', { ...V4, tags: { failover_priority: 0, nofailover: false } }, {}, undefined],
  ['a priority that 3.0.2 does not know', { tags: { failover_priority: 0 } }, {}, undefined],
  ['a lag beyond the default limit', {}, { lag: 1_048_577n }, 'lag'],
  [
    'a lag within the limit of the cluster',
    {},
    { lag: 50_000_000n, settings: config({ maximum_lag_on_failover: 100_000_000 }) },
    undefined,
  ],
  ['a pause', { pause: true }, {}, 'paused'],
  ['a store that is not seen', { dcs_last_seen: NOW_MS / 1_000 - 6 }, {}, 'disconnected'],
  ['a watchdog that fails', { watchdog_failed: true }, {}, 'unhealthy'],
  [
    'an old timeline with check_timeline',
    {},
    {
      settings: config({ check_timeline: true }),
      store: cluster({ members: [clusterMember('p2', 'leader', { timeline: 2 })] }),
    },
    'diverged',
  ],
])('a standby with %s', (_what, own, beside, reason) => {
  expect(groupOf(standby(own), beside)?.ineligible?.[0]?.reason).toBe(reason)
})

test('the only standby is too far behind, so nobody can take over', async () => {
  const store = cluster({
    members: [clusterMember('p1', 'replica', { lag: 55_364_000 }), clusterMember('p2', 'leader')],
  })
  const seen = await replayCluster(
    PATRONI,
    'p1:8008',
  )({
    'p1:8008': member(standby(), { store, lag: 55_364_000n }),
    'p2:8008': member(primary({ replication: [sender('p1')] }), { store }),
  })
  expect(seen).toMatchObject({ writes: 'accepted', margin: { canLose: 0 }, need: 'needs-you' })
  expect(seen.told).toContain('p1 is too far behind for Patroni to promote it (52.8 MiB > 1 MiB).')
})

test.each([
  [true, 'sync_standby', 'replica', 1],
  ['quorum', 'quorum_standby', 'quorum_standby', 1],
  [true, 'sync_standby', 'sync_standby', 2],
])('synchronous_mode %s with a %s and a %s can lose %i', async (mode, first, second, canLose) => {
  const store = cluster({
    members: [clusterMember('p1', first), clusterMember('p2', 'leader'), clusterMember('p3', second)],
  })
  const beside = { store, settings: config({ synchronous_mode: mode }) }
  const seen = await (
    await known()
  )({ ...all({}, beside), 'p2:8008': member(primary({ replication: [sender('p1', 'sync'), sender('p3')] }), beside) })
  expect(seen).toMatchObject({ margin: { canLose }, codes: [] })
})

test('in strict mode a standby with sync_priority 0 confirms nothing, and one that has left the store may hang', () => {
  const settings = config({ synchronous_mode: true, synchronous_mode_strict: true, synchronous_node_count: 2 })
  const store = cluster({
    members: [clusterMember('p1', 'replica', { tags: { sync_priority: 0 } }), clusterMember('p2', 'leader')],
  })
  expect(groupOf(primary({ ...V4, replication: [sender('p1')] }), { settings, store })?.waitsFor).toEqual({
    count: 1,
    among: [],
  })
  expect(groupOf(primary({ replication: [sender('p3', 'sync')] }), { settings, store })?.writesInDoubt).toBe(
    'patroni.confirmation-unknown',
  )
})

test('a read-only configuration and a standby cluster take no writes', async () => {
  const look = await known()
  const settings = config({ postgresql: { parameters: { default_transaction_read_only: 'on' } } })
  expect(await look(all({}, { settings }))).toMatchObject({ writes: 'refused', codes: ['patroni.read-only'] })
  const leader = member(standby({ role: 'standby_leader', replication: [sender('p1'), sender('p3')] }))
  expect(await look({ ...all(), 'p2:8008': leader })).toMatchObject({
    writes: 'refused',
    need: 'well',
    margin: { canLose: 2 },
  })
})

test('a first look at paused standbys without a leader does not claim an outage, but a known primary that is gone is one', async () => {
  const beside = { store: cluster({ members: [clusterMember('p1', 'replica'), clusterMember('p3', 'replica')] }) }
  const { 'p2:8008': _gone, ...left } = all({ pause: true, cluster_unlocked: true }, beside)
  expect([(await replayCluster(PATRONI, 'p1:8008')(left)).writes, (await (await known())(left)).writes]).toEqual([
    'unknown',
    'refused',
  ])
})

test('the primary tells its fork point and failsafe mode, and each member its name, address and metrics', async () => {
  const history = '[[1, 25623960, "no recovery target specified", "2026-12-25T19:00:00+00:00", "p2"]]'
  expect(groupOf(primary({ timeline: 2 }), { history, settings: config({ failsafe_mode: true }) })).toMatchObject({
    hasFailsafe: true,
    forkedAt: { lineage: '7723318062590244957/1', value: 25_623_960n },
  })
  const { moment } = await (await known())(all({}, { lag: 0n }))
  expect(moment.observations[0]).toMatchObject({
    clientAddress: 'p1:5432',
    peerStatus: { p2: 'up' },
    metrics: {
      'patroni.lag': 0,
      'patroni.replay-backlog': 0,
      'patroni.streaming': 0,
      'patroni.store-age': 1_000,
      'patroni.timeline': 1,
    },
  })
  const store = cluster({ members: [clusterMember('p3', 'leader', { host: '127.0.0.1' })] })
  expect(member(primary(), { store })('p3:8008', [])).toMatchObject({
    clusterName: 'shop',
    report: { clientAddress: 'p3:5432' },
  })
})

test('a cluster that was set up anew under the same name is another one', async () => {
  expect(
    (await (await known())(all({ database_system_identifier: '7723318621102397682' }))).moment.observations[0]?.reason,
  ).toContain('belongs to another cluster')
})
