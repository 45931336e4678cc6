import { expect, test } from 'vitest'
import { NOW_MS, played, type Answers } from '../played.fixture'
import { cluster, config, listed, primary, sender, standby, SWITCHOVER } from './answers.fixture'
import { PATRONI } from './description'
import { answerOf } from './observation'
import { clusterOf, ownOf, settingsOf } from './pages'

const HOUR_MS = 3_600_000

interface Beside {
  readonly store?: string | null
  readonly settings?: string
  readonly dateMs?: number
  readonly unguarded?: string
}
const member = (own: string, { store = cluster(), settings = config(), dateMs = NOW_MS, unguarded }: Beside = {}): Answers[string] => (endpoint, known) => answerOf({
  endpoint, known, askedAtMs: NOW_MS, rttMs: 1, dateMs, certificateEndsAtMs: Infinity, own: ownOf(own), cluster: store === null ? null : clusterOf(store), settings: settingsOf(settings), unguarded: unguarded ?? null,
})
const all = (more: object = {}, beside: Beside = {}): Answers => ({ 'p1:8008': member(standby(more), beside), 'p2:8008': member(primary(more), beside), 'p3:8008': member(standby(more), beside) })
const WELL = 'Writes go on. p2 leads (timeline 1). 2 standbys follow; can lose 2.'

/** It has been seen well before. */
async function known() {
  const look = played(PATRONI, 'p1:8008')
  expect(await look(all())).toMatchObject({ text: WELL, codes: [] })
  return look
}

test('an address under which no member knows itself leads to the members, and is no fourth one', async () => {
  expect((await played(PATRONI, 'proxy:80')({ ...all(), 'proxy:80': member(standby()) })).text).toBe(WELL)
})

test('later versions tell their names, and call the primary by another word', async () => {
  const own = primary({ role: 'primary', patroni: { version: '4.0.4', scope: 'shop', name: 'p2' } })
  const { 'p2:8008': _hidden, ...others } = all()
  expect((await played(PATRONI, 'alias:1')({ ...others, 'alias:1': member(own) })).text).toBe(WELL)
})

test('a member that vanishes from the store stays known, and its lag is not 0', async () => {
  const store = cluster({ members: [listed('p1', 'replica'), listed('p2', 'leader')] })
  expect(await (await known())({ 'p1:8008': member(standby(), { store }), 'p2:8008': member(primary({ replication: [sender('p1')] }), { store }) })).toMatchObject({
    text: 'Writes go on. p2 leads (timeline 1). p3 refuses connections; can lose 1 more.', codes: ['node-failed'], lag: [{ bytes: 0n }, { bytes: { unknown: 'unreachable' } }],
  })
})

test('lag comes from the members themselves and not from the older word of the store, also beyond 2^53', async () => {
  const at = (page: string, location: bigint) => member(page.replaceAll('10485760', String(location)))
  const { lag } = await (await known())({ 'p1:8008': at(standby(), 2n ** 62n), 'p2:8008': at(primary(), 2n ** 62n + 3n), 'p3:8008': at(standby(), 2n ** 62n + 3n) })
  expect(lag).toMatchObject([{ name: 'p1', bytes: 3n, flow: 'streaming', seconds: { unknown: 'not-reported' } }, { name: 'p3', bytes: 0n }])
})

test('the lock, a pause, a switchover and a pending restart are told', async () => {
  const { text, told, moment } = await (await known())({ ...all({ pause: true }, { store: cluster(SWITCHOVER) }), 'p3:8008': member(standby({ pause: true, pending_restart: true })) })
  expect(text).toBe(`${WELL} Automatic failover is paused.`)
  expect(told).toEqual(['Patroni is paused: it promotes no standby and restarts nothing.', 'A switchover is scheduled: 2099-01-01T00:00:00+00:00, p2 → p1.', 'p3 needs a restart for changed settings.'])
  expect(moment.observations[0]?.extras).toMatchObject({ lockHolder: 'p2', paused: true, scheduledSwitchover: '2099-01-01T00:00:00+00:00, p2 → p1', databaseVersion: '15.20' })
})

test('a store that is not seen is told while writes go on; then the primary steps down', async () => {
  const look = await known()
  const [unseen, beside] = [{ cluster_unlocked: true }, { store: null, dateMs: NOW_MS }]
  const early = await look(all({ ...unseen, dcs_last_seen: NOW_MS / 1_000 - 6 }, beside))
  expect([early.state, early.told[0], early.moment.observations[0]?.extras['locked']]).toEqual(['quorate', 'p1 has not reached the store for 6 s.', undefined])
  const demoted = member(standby({ ...unseen, replication: [sender('p1'), sender('p3')] }), beside)
  expect((await look({ ...all(unseen, beside), 'p2:8008': demoted })).text).toBe('Writes have stopped. No member is primary, and no standby has taken over yet.')
})

test('a clock that is an hour off is told, and is not taken for a lost store', async () => {
  const behind = member(standby({ dcs_last_seen: (NOW_MS - HOUR_MS) / 1_000 }), { dateMs: NOW_MS - HOUR_MS })
  expect((await (await known())({ ...all(), 'p3:8008': behind })).codes).toEqual(['clock-offset'])
})

test('synchronous mode without a standby that confirms is an issue; in strict mode writes stop', async () => {
  const look = await known()
  const settings = config({ synchronous_mode: true })
  expect((await look({ ...all(), 'p2:8008': member(primary({ replication: [sender('p1', 'sync'), sender('p3')] }), { settings }) })).codes).toEqual([])
  expect((await look(all({}, { settings }))).told).toEqual(['Synchronous mode is on, but no standby confirms the commits of p2.'])
  const strict = member(primary({ replication: undefined }), { settings: config({ synchronous_mode: 'on', synchronous_mode_strict: true }) })
  expect((await look({ 'p2:8008': strict })).text).toMatch(/^Writes have stopped\. Every commit of p2 waits for 1 standby, and 0 can confirm\./)
})

test('two primaries, and a standby on the dead timeline', async () => {
  const promoted = member(primary({ timeline: 2, replication: [sender('p3', 'async', 'startup')] }))
  expect((await (await known())({ ...all(), 'p1:8008': promoted })).codes).toEqual(['two-primaries', 'standby-astray'])
})

test('an old primary that runs without its Patroni needs the user', async () => {
  const beside = { store: cluster({ members: [listed('p1', 'leader'), listed('p3', 'replica')] }), unguarded: 'p2' }
  const seen = await (await known())({ 'p1:8008': member(primary({ timeline: 2, replication: [sender('p3')] }), beside), 'p3:8008': member(standby({ timeline: 2 }), beside) })
  expect(seen).toMatchObject({ need: 'needs-you', codes: ['node-failed', 'patroni.unguarded-primary'] })
})

test('a member whose PostgreSQL has stopped is no primary, although Patroni still calls it so', async () => {
  const seen = await (await known())({ ...all(), 'p2:8008': member(primary({ state: 'stopped', xlog: undefined, timeline: undefined, replication: undefined, database_system_identifier: undefined })) })
  expect([seen.state, seen.told.at(-1)]).toEqual(['no-quorum', 'PostgreSQL does not answer on p2. Patroni says: stopped.'])
})

test('standbys that may not take over make failover manual', async () => {
  const store = cluster({ members: [listed('p1', 'replica', { tags: { nofailover: true } }), listed('p2', 'leader'), listed('p3', 'replica', { tags: { nofailover: true }, lag: 'unknown' })] })
  expect((await (await known())(all({}, { store }))).text).toBe(`${WELL} Failover is manual.`)
})

test('a cluster that was set up anew under the same name is another one', async () => {
  expect((await (await known())(all({ database_system_identifier: '7723318621102397682' }))).moment.observations[0]?.reason).toContain('belongs to another cluster')
})
