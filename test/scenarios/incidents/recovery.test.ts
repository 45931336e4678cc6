/** A failover from the failure to the end of its recovery: the title, the advice, and the alert on lost writes. */
import { describe, expect, test, vi } from 'vitest'
import { Occurrences } from '#console/functions/occurrences'
import { alertLetter } from '#console/alerting/health/receivers/message'
import { subjectsFor } from '#console/alerting/health/receivers/subjects'
import { publicIncident } from '#main/public-json/records'
import { bytes, REFUSING, Standbys } from './standbys'

const FORKED = { n3: { forkedAt: bytes(1_000) } }
const PROMOTED = { primary: 'n3', timeline: 2n, groups: FORKED }
const failOver = (cluster: Standbys): Standbys =>
  cluster.pass(11, { down: { n1: 'refused' }, primary: null }).pass(5, PROMOTED)
const writing = (cluster = new Standbys()): Standbys => cluster.pass(1, { written: bytes(3_048) })
const titles = (cluster: Standbys): string[] =>
  cluster.incidents().map((each) => publicIncident(each, () => 'orders').title)
const losses = ({ evaluator }: Standbys) => evaluator.health.open().filter(({ code }) => code === 'data-lost')
const lossEvents = ({ recorder }: Standbys) =>
  recorder.events(
    { clusterId: null, nodeIds: [], kinds: ['data-lost'], severities: [], text: '', fromMs: null, toMs: null },
    10,
  )

describe('lost writes', () => {
  test('raise one alert, which keeps the incident open across a restart until it is acknowledged', () => {
    const cluster = failOver(writing())
    expect(titles(cluster)).toEqual(['Failover from n1 to n3: Writes were lost, 11 s down'])
    expect(losses(cluster)).toMatchObject([
      { phase: 'firing', severity: 'critical', advice: 'advice.save-former-primary' },
    ])
    expect(cluster.notified.at(-1)?.body).toMatch(/Writes were lost.* Copy n1’s data/)
    cluster.restart(1_000)
    cluster.pass(5).pass(5, { down: {}, groups: { n1: { leaderId: null } } })
    expect(losses(cluster)).toMatchObject([{ advice: 'advice.loss-running' }])
    cluster.pass(90, { groups: {} }).restart(1_000)
    const [alertId = ''] = losses(cluster.pass(10)).map(({ id }) => id)
    expect(losses(cluster)).toMatchObject([{ advice: 'advice.loss-rejoined' }])
    expect(cluster.incidents().map(({ untilMs, alertIds }) => [untilMs === null, alertIds.includes(alertId)])).toEqual([
      [true, true],
    ])
    cluster.evaluator.health.handlers['health.acknowledge']({ alertId, note: '' })
    expect([losses(cluster.pass(10)), lossEvents(cluster).length]).toEqual([[], 1])
  })

  test.each([
    ['an open', 0],
    ['a resolved', 120],
  ])('that only files show raise one alert, on %s incident', (_name, seconds) => {
    const cluster = failOver(new Standbys().pass(1, { written: bytes(1_000) }))
    if (seconds > 0) cluster.pass(seconds, { down: {} })
    expect(cluster.incidents().map(({ untilMs }) => untilMs !== null)).toEqual([seconds > 0])
    const found = (state: 'on-disk' | 'saved', unit: 'bytes' | 'transactions') => {
      cluster.evaluator.incidents.recordWrites(cluster.incidents()[0]?.id ?? '', 'n1', {
        state,
        count: 3,
        unit,
        host: 'db1',
      })
      cluster.pass(2).restart(1_000)
      return losses(cluster.pass(2))
    }
    expect(found('on-disk', 'bytes')).toEqual([])
    expect(found('on-disk', 'transactions')).toMatchObject([
      { phase: 'firing', sentence: { parameters: { count: 3 } } },
    ])
    expect(found('saved', 'transactions')).toMatchObject([{ advice: 'advice.loss-saved' }])
    expect([titles(cluster), lossEvents(cluster).length]).toEqual([
      ['Failover from n1 to n3: 3 transactions lost, 11 s down'],
      1,
    ])
  })

  test('keep their count once erased, and their place once saved, across a restart', () => {
    const cluster = failOver(writing())
    const found = (state: 'none' | 'on-disk' | 'saved', count: number) => {
      const writes = { state, count, unit: 'transactions', host: 'db1', path: `/${state}` } as const
      cluster.evaluator.incidents.recordWrites(cluster.incidents()[0]?.id ?? '', 'n1', writes)
      cluster.restart(1_000)
      return JSON.stringify(cluster.incidents().map((each) => publicIncident(each, () => 'orders')))
    }
    expect(found('on-disk', 5)).toMatch(/5 lost transactions.*not been saved yet/)
    expect(found('none', 0)).toMatch(/5 lost transactions.*are gone/)
    found('saved', 5)
    expect(found('none', 0)).toMatch(/5 lost transactions.*saved in \/saved on db1/)
  })

  test.each(['webhook', 'pagerduty'] as const)('are a message of their own to a %s', (kind) => {
    const cluster = failOver(writing())
    const subjects = subjectsFor(
      { kind, clusterId: null, clusters: null, severity: 'critical', language: 'en' },
      {
        alerts: new Map(cluster.evaluator.health.open().map((each) => [each.id, each])),
        incidents: cluster.incidents(),
        site: '',
        nameOf: () => 'orders',
        wordingOf: (_id, language) => ({ language, cluster: 'orders' }),
        isShared: () => false,
      },
    )
    expect(subjects.filter(({ state }) => state === 'firing').map((each) => each.letter().labels['alertname'])).toEqual(
      ['data-lost'],
    )
  })

  test('are sent with a summary in the terms of the engine', () => {
    const situation = { key: 'margin.follow', parameters: { count: 1 } }
    const letters = losses(failOver(writing())).flatMap((alert) =>
      ['redis', 'postgres'].map((kind) => alertLetter(alert, { language: 'en', cluster: 'orders', kind, situation })),
    )
    expect(letters.map(({ annotations }) => annotations['situation'])).toEqual([
      '1 replica is following.',
      '1 standby is following.',
    ])
  })

  test('are recorded for functions although the rule is disabled', () => {
    const cluster = writing()
    cluster.evaluator.health.rules.change(null, 'data-lost', { enabled: false })
    expect([losses(failOver(cluster)), lossEvents(cluster).length]).toEqual([[], 1])
  })

  test('do not include heartbeats', () => {
    const cluster = failOver(writing(new Standbys().pass(1, { says: { n1: { progress: { committedAtMs: null } } } })))
    expect([titles(cluster), losses(cluster), lossEvents(cluster)]).toEqual([
      ['Failover from n1 to n3: 11 s down'],
      [],
      [],
    ])
  })

  test('make an incident of a switchover by the engine', () => {
    const cluster = new Standbys()
    writing(
      cluster.pass(0, { says: { n1: { progress: { committedAtMs: Date.now() } }, n2: { isSwitchingOver: true } } }),
    )
    cluster.pass(1, { primary: null }).pass(90, { ...PROMOTED, says: {} })
    expect([titles(cluster), losses(cluster).length]).toEqual([['Failover from n1 to n3: Writes were lost'], 1])
  })
})

describe('a recovery', () => {
  const astray = { ...FORKED, n1: { leaderId: null } }
  const behind = {
    firstAvailable: bytes(0),
    last: bytes(1_000),
    persisted: bytes(1_000),
    committed: bytes(10),
    applied: bytes(10),
  }

  test('belongs to the incident of the failure, until the member has caught up', () => {
    const cluster = failOver(new Standbys())
      .pass(60)
      .pass(40, { down: {}, groups: astray, says: { n1: { alarms: [{ code: 'starting', text: '' }] } } })
    expect(cluster.incidents()).toMatchObject([{ untilMs: null, cause: 'refused' }])
    expect(cluster.incidents()[0]?.isRecovering).toBeUndefined()
    expect(cluster.pass(10, { says: {} }).incidents()).toMatchObject([
      { judgement: { nextStep: { code: 'rejoin-by-hand' } } },
    ])
    cluster.pass(20, { down: { n1: 'refused' } }).restart(1_000)
    cluster.pass(30, { down: {}, groups: { ...FORKED, n1: { log: behind } } })
    expect(cluster.incidents()).toMatchObject([
      { untilMs: null, isRecovering: true, judgement: { nextStep: { code: 'await-catch-up' } } },
    ])
    expect(cluster.pass(20, { groups: FORKED }).cards()).toEqual([expect.stringMatching(/^over: /)])
  })

  test('hides no failure of another member', () => {
    const cluster = failOver(new Standbys())
      .pass(30, { down: {}, groups: astray })
      .pass(5, { down: { n2: 'refused' } })
    expect(cluster.incidents()).toMatchObject([{ nodeIds: ['n1', 'n2'] }])
    expect(cluster.incidents()[0]?.isRecovering).toBeUndefined()
  })

  test('keeps an alert on the whole cluster that outlasts the outage by a poll', () => {
    const cluster = new Standbys().pass(30, { down: { n1: 'refused', n2: 'refused', n3: 'refused' }, primary: null })
    cluster.pass(30, { down: {}, says: { n2: { readings: [{ rule: REFUSING.code, about: null }] } } })
    cluster.pass(2, { primary: 'n1', groups: { n2: { log: behind } } }).pass(90, { says: {}, groups: {} })
    expect(cluster.cards()).toEqual([expect.stringMatching(/^over: /)])
  })

  test('that leaves writes stopped has the advice for that', () => {
    const cluster = new Standbys().pass(30, { down: { n1: 'refused', n2: 'refused', n3: 'refused' }, primary: null })
    cluster.pass(30, { down: {}, says: { n2: { alarms: [{ code: 'offline', text: '' }] } } })
    expect(cluster.incidents()).toMatchObject([{ judgement: { nextStep: { code: 'await-failover' } } }])
    expect(titles(cluster)).toEqual(['Writes stopped: n1, n2 and n3 went down'])
  })
})

test('the texts of a firing alert and its incident follow the condition, without a transition', () => {
  const cluster = new Standbys().pass(10, { says: { n2: { rttMs: 900 } } })
  const onAlert = vi.fn()
  cluster.evaluator.subscribe((each) => void ('alert' in each && onAlert()))
  cluster.pass(31, { says: { n2: { rttMs: 700 } } })
  const { health } = cluster.evaluator
  expect(health.open()).toMatchObject([{ sentence: { parameters: { rttMs: 700 } } }])
  expect(titles(cluster)).toEqual([expect.stringContaining('700 ms')])
  expect(health.handlers['health.at']({ clusterId: null, atMs: Date.now() }).value).toMatchObject([
    { sentence: { parameters: { rttMs: 900 } } },
  ])
  expect(onAlert).not.toHaveBeenCalled()
})

test('stopped writes and the stalled members that are found later are one incident', () => {
  const cluster = new Standbys()
  const sinceMs = Date.now()
  const n1 = { progress: { findings: [{ kind: 'stalled', sinceMs, stops: 'all' }] } } as const
  const still = { progress: { findings: [{ kind: 'received', sinceMs }] } } as const
  cluster.pass(20, { says: { n1 }, groups: { n1: { writesRefused: 'writes-stalled', stalledSinceMs: sinceMs } } })
  cluster.pass(20, { says: { n1, n2: still, n3: still } })
  expect(cluster.incidents()).toMatchObject([{ cause: 'member-stalled', nodeIds: ['n2', 'n3'] }])
  expect(titles(cluster.pass(30, { says: {}, groups: {} }))).toEqual([
    'Writes stopped for 40 s: Member stalled (n2 and n3)',
  ])
})

test('lost writes are the trigger data.lost, once', () => {
  const cluster = writing()
  const occurrences = new Occurrences({ nowMs: Date.now, cluster: () => null, viewOf: () => null })
  const triggers: string[] = []
  cluster.evaluator.subscribe((each) => void triggers.push(...occurrences.of(each).map(({ trigger }) => trigger)))
  failOver(cluster).pass(60)
  expect(triggers.filter((each) => each === 'data.lost')).toHaveLength(1)
})
