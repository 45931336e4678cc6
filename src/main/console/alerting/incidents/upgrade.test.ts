import { expect, test } from 'vitest'
import { toIncidentCard } from './card'
import { Incidents } from './incidents'
import { recordOf, SINCE_MS } from './judge/records.fixture'
import { upgradeIncident } from './upgrade'

const at = (second: number): number => SINCE_MS + second * 1_000
const bounds = (atLeast: number, atMost: number) => ({ atLeastMs: atLeast * 1_000, atMostMs: atMost * 1_000 })
const leaderless = (seconds: number, sinceMs: number | null = null) => ({
  cost: { leaderlessMs: seconds * 1_000, leaderlessSinceMs: sinceMs, requests: null, hasPrimary: true },
})

/** Returns a record as version 1 stored it. */
function stored(fields: object, stop?: object) {
  const { version: _version, source: _source, stops: _stops, requests: _requests, ...record } = recordOf()
  return { ...record, keys: ['node-failed'], ...leaderless(0), facts: { ...record.facts, stop }, ...fields }
}

const SEEN = { firstSinceMs: at(0), sinceMs: at(0), untilMs: at(32), isPartial: false }
const PAST = {
  gap: { fromMs: at(-90), toMs: at(0), reason: 'closed' },
  kind: 'outage',
  mayLoseWrites: false,
  takeovers: [],
}
const LOGGED = { ...PAST, sinceMs: at(-60), writes: 'stopped', stoppedAtMs: at(-60), resumedAtMs: null }
const REFUSAL = { sentence: { key: 'issue.quota', parameters: {} }, sinceMs: null, forMs: 5_000, isWhole: false }

test.each([
  ['no stop', stored({}), { state: 'unaffected', downtime: null }, 0],
  ['only an estimate', stored(leaderless(31)), { state: 'resumed', sinceMs: null, downtime: bounds(31, 31) }, 31],
  [
    'a stop with its bounds',
    stored({ ...leaderless(31), downtime: bounds(30, 40) }, SEEN),
    { state: 'resumed', sinceMs: at(0), untilMs: at(32), downtime: bounds(30, 40) },
    31,
  ],
  [
    'a second stop that lasts',
    stored({ ...leaderless(31, at(90)), downtime: bounds(30, 40) }, { ...SEEN, sinceMs: at(90), untilMs: null }),
    { state: 'stopped', sinceMs: at(90), downtime: bounds(30, 40) },
    31,
  ],
  ['a partial refusal', stored({ refusal: REFUSAL }), { state: 'resumed', isPartial: true, downtime: bounds(5, 5) }, 0],
  [
    'a stop that began in a gap',
    stored({ ...leaderless(31), downtime: bounds(30, 40), past: { ...LOGGED, downtime: bounds(58, 66) } }, SEEN),
    { state: 'resumed', sinceMs: at(-60), downtime: bounds(88, 106) },
    31,
  ],
])('a record of version 1 with %s keeps its judgement', (_what, record, writes, leaderlessSeconds) => {
  const { judgement, cost } = toIncidentCard(upgradeIncident(record))
  expect(judgement.writes).toMatchObject(writes)
  expect(cost).toMatchObject({ leaderlessMs: leaderlessSeconds * 1_000, hasPrimary: true })
})

test('a record that held those of other clusters opens as one incident with an account for each', () => {
  const dependent = stored({ ...leaderless(31), id: 'db-0-1', clusterId: 'db', partOf: 'c1-0-1' })
  const store = stored({ id: 'c1-0-1', dependents: [{ name: 'db', storeName: 'etcd', kept: dependent }] })
  const incidents = new Incidents({ store: { open: () => [store, dependent] }, seenUntilMs: () => null })
  expect(incidents.find('db-0-1').value).toMatchObject({
    id: 'c1-0-1',
    subject: { kind: 'cluster', clusterId: 'c1' },
    accounts: [
      { clusterName: 'db', cost: { leaderlessMs: 31_000 } },
      { clusterName: 'etcd', isStore: true },
    ],
  })
})

test('a record without facts keeps its severity and its step', () => {
  const { judgement } = toIncidentCard(upgradeIncident(stored({ facts: undefined, needsYou: true })))
  expect(judgement).toMatchObject({ severity: 'critical', nextStep: { detail: { key: recordOf().head.advice } } })
})

test('a current record stays, and a corrupt one is skipped', () => {
  const current = recordOf()
  expect([current, { ...stored({}), head: 7 }, null].map(upgradeIncident)).toEqual([current, undefined, undefined])
})
