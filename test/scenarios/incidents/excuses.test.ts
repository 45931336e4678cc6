/** Planned work excuses what it has declared, for a limited time, and nothing else. */
import { describe, expect, test } from 'vitest'
import { isFiringUnsilenced } from '#contract/health'
import { STOP_TERM_MS } from '#core/observation'
import { asUntimed } from '#core/observe'
import { unreachable } from '#core/observe/cluster.fixture'
import { expectedEffectsOf } from '#console/operations/expected-effects'
import { PlannedStops } from '#console/operations/planned-stops'
import { everyone, Standbys } from './standbys'

const READ_ONLY = {
  says: { n1: { readings: [{ rule: 'postgres.read-only' }] } },
  groups: { n1: { writesRefused: 'postgres.read-only' } },
}
const PAUSE = { expectedMs: 1_000, budgetMs: 5_000 }
const restartOf = (memberId) => [
  { memberId, stopsMember: true },
  { memberId, isSafePoint: true },
]
const PLANS = {
  rejoin: { risk: 'none', steps: [{ memberId: 'n1' }, ...restartOf('n3')] },
  restart: { risk: 'pauses-writes', steps: [...restartOf('n2'), ...restartOf('n3')] },
  switchover: {
    pause: PAUSE,
    candidate: { memberId: 'n2' },
    steps: [
      { memberId: 'n1', pausesWrites: true },
      { memberId: 'n2', isPointOfNoReturn: true, resumesWrites: true },
    ],
  },
}

const firing = ({ evaluator }) =>
  evaluator.health.open().flatMap((each) => (isFiringUnsilenced(each) ? each.issueKey.replace(/:+$/, '') : []))

/** Returns a cluster, and a function that reports the run as being at a step. */
function running(verb) {
  const cluster = new Standbys('postgres')
  const procedure = PLANS[verb]
  const snapshot = { ...cluster.live.view('c1'), info: {}, services: {} }
  const expects = expectedEffectsOf(procedure, { id: verb }, { snapshot, request: {} })
  const summary = { en: verb, 'zh-CN': verb }
  const plan = {
    ...procedure,
    id: 'p',
    clusterId: 'c1',
    verb,
    title: summary,
    summary,
    input: {},
    members: everyone(''),
    expects,
  }
  const reach = (index, state = 'running') => {
    const steps = procedure.steps.map((_, at) => (at < index ? 'done' : at === index ? 'sent' : 'pending'))
    cluster.evaluator.onRun({ plan, state, steps, operator: 'ops', startedAtMs: 0, failure: null, pausedForMs: null })
  }
  reach(0)
  return { cluster, reach }
}

describe('during a long rebuild of n3', () => {
  function rebuilding() {
    const { cluster, reach } = running('rejoin')
    for (let round = 0; round < 3; round += 1) {
      reach(2)
      cluster.pass(25, { down: { n3: 'refused' } })
    }
    expect([firing(cluster), cluster.incidents()]).toEqual([[], []])
    return { cluster, reach }
  }

  test.each([
    ['a read-only primary', READ_ONLY, 'postgres.read-only:n1'],
    ['a second primary', { groups: { n2: { role: 'primary', leaderId: 'n2' } } }, 'two-primaries'],
    ['the loss of the source', { down: { n1: 'refused', n3: 'refused' }, primary: null }, 'node-failed:n1'],
  ])('%s is a critical incident within seconds', (_fault, change, key) => {
    const { cluster } = rebuilding()
    expect(firing(cluster.pass(4, change))).toContain(key)
    expect(firing(cluster)).not.toContain('node-failed:n3')
    expect(cluster.incidents()).toMatchObject([{ judgement: { severity: 'critical' } }])
  })

  test('n3 is not excused as a primary', () => {
    const { cluster } = rebuilding()
    cluster.pass(4, { down: {}, groups: { n3: { role: 'primary', leaderId: 'n3' } } })
    expect(firing(cluster)).toEqual(['two-primaries'])
  })

  test('n3 alerts after a minute without progress', () =>
    expect(firing(rebuilding().cluster.pass(40))).toEqual(['node-failed:n3']))

  test('n3 alerts once the run has failed', () => {
    const { cluster, reach } = rebuilding()
    reach(2, 'failed')
    expect(firing(cluster.pass(3))).toEqual(['node-failed:n3'])
  })

  test('an alert that is firing stays', () => {
    const { cluster, reach } = rebuilding()
    cluster.pass(40)
    reach(2)
    expect(firing(cluster.pass(10))).toEqual(['node-failed:n3'])
  })
})

test('a rolling restart excuses a member only during its turn, and no pause during that of a replica', () => {
  const { cluster, reach } = running('restart')
  expect(firing(cluster.pass(10, { down: { n2: 'refused' } }))).toEqual([])
  reach(2)
  expect(firing(cluster.pass(2, { down: { n3: 'refused' } }))).toEqual([])
  expect(firing(cluster.pass(2, READ_ONLY))).toEqual(['postgres.read-only:n1'])
  expect(firing(cluster.pass(3, { down: { n2: 'refused', n3: 'refused' } }))).toContain('node-failed:n2')
})

describe('a switchover', () => {
  const PAUSED = { down: { n1: 'refused' }, primary: null }

  test('that is on time is no incident, but a failure right after it is', () => {
    const { cluster, reach } = running('switchover')
    cluster.pass(8, PAUSED)
    reach(2, 'done')
    cluster.pass(3, { down: {}, primary: 'n2', timeline: 2n })
    expect([firing(cluster), cluster.incidents()]).toEqual([[], []])
    expect(firing(cluster.pass(3, { down: { n2: 'refused' }, primary: null }))).toContain('no-leader')
  })

  test('cannot prolong its pause by making progress', () => {
    const { cluster, reach } = running('switchover')
    expect(firing(cluster.pass(25, PAUSED))).toEqual([])
    reach(1)
    expect(firing(cluster.pass(9))).toEqual(['no-leader'])
    expect(cluster.incidents()).toMatchObject([{ judgement: { severity: 'critical' } }])
  })

  test('loses its excuse when the successor fails', () => {
    const { cluster, reach } = running('switchover')
    reach(1)
    expect(firing(cluster.pass(3, { down: { n1: 'refused', n2: 'refused' }, primary: null }))).toContain('no-leader')
  })
})

test.each([
  ['a maintenance', true, ['postgres.read-only:n1']],
  ['a user', false, []],
])('a silence that %s has set on a primary which then rejects writes', (_who, isOfMaintenance, keys) => {
  const cluster = new Standbys('postgres')
  const untilMs = Date.now() + 60_000
  const members = ['n1', 'n3']
  const silence = { clusterId: 'c1', members, rule: null, fromMs: null, untilMs, reason: 'work' }
  const { id } = cluster.evaluator.health.silence(silence).value
  const excuses = ['absence', 'catch-up', 'reboot'].map((effect) => ({ effect, memberIds: members, untilMs }))
  cluster.maintenance = { excuses, silenceIds: [isOfMaintenance ? id : 'another'] }
  expect(firing(cluster.pass(4, { ...READ_ONLY, down: { n3: 'refused' } }))).toEqual(keys)
})

test('a starved console pages for a silent cluster once the grace is over', () => {
  const cluster = new Standbys()
  cluster.isImpaired = true
  expect(firing(cluster.pass(50, { down: everyone('timeout'), says: everyone(asUntimed({})) }))).toEqual([])
  cluster.graceMs = 0
  expect(firing(cluster.pass(3))).toEqual(['not-observed'])
  expect(cluster.incidents()).toMatchObject([{ judgement: { severity: 'critical' } }])
})

describe('a stop', () => {
  test('sends one warning after its term', () => {
    const cluster = new Standbys()
    const plannedStop = { by: 'ops', sinceMs: Date.now(), untilMs: Date.now() + 20_000 }
    expect(firing(cluster.pass(19, { down: { n3: 'refused' }, says: { n3: { plannedStop } } }))).toEqual([])
    expect(firing(cluster.pass(30))).toEqual(['stop-overdue:n3'])
    expect(cluster.incidents()).toMatchObject([{ judgement: { severity: 'warning' } }])
    expect(firing(cluster.pass(5, { down: {}, says: {} }))).toEqual([])
  })

  test('of an earlier release counts from the upgrade, and a second stop sets a new term', () => {
    let entries = [{ id: 'old', clusterId: 'c1', memberId: 'n3', by: 'ops', sinceMs: 1 }]
    const seenAt = (atMs) => stops.annotate(unreachable('n3', 'refused', atMs))
    const stops = new PlannedStops({ get: () => entries, set: (all) => (entries = all) }, () => seenAt(6_000))
    seenAt(5_000)
    expect(seenAt(6_000).plannedStop).toEqual({ by: 'ops', sinceMs: 1, untilMs: 5_000 + STOP_TERM_MS })

    const plan = { id: 'new', clusterId: 'c1', verb: 'stop', input: { member: 'n3', forMs: 1_000 } }
    for (const state of ['running', 'done'])
      stops.onRun({ plan, state, steps: [], operator: 'ops', startedAtMs: 7_000 })
    expect(entries).toMatchObject([{ sinceMs: 1, untilMs: 8_000 }])
  })
})
