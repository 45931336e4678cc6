/** Who is paged as an incident gets worse. */
import { expect, test } from 'vitest'
import type { Run } from '#contract/plans'
import type { Severity } from '#contract/receivers'
import { t } from '#core/base'
import { subjectsFor } from '#console/alerting/health/receivers/subjects'
import { bytes, REFUSING, Standbys } from './standbys'

/** The open pages of a receiver, which sends each new one and each that turns critical. */
const pagesOf = (cluster: Standbys, severity: Severity = 'warning'): Severity[] =>
  subjectsFor(
    { kind: 'pagerduty', clusterId: null, clusters: null, severity, language: 'en' },
    {
      alerts: new Map(cluster.evaluator.health.open().map((each) => [each.id, each])),
      incidents: cluster.incidents(),
      site: '',
      nameOf: () => 'orders',
      wordingOf: (_id, language) => ({ language, cluster: 'orders' }),
      isShared: () => false,
    },
  ).flatMap((each) => (each.state === 'firing' ? each.severity : []))

function acknowledged(cluster: Standbys): Standbys {
  const { health } = cluster.evaluator
  for (const { id } of health.open()) health.handlers['health.acknowledge']({ alertId: id, note: '' })
  return cluster
}

const failedOver = (cluster = new Standbys()): Standbys =>
  cluster
    .pass(11, { down: { n1: 'refused' }, primary: null })
    .pass(30, { primary: 'n3', timeline: 2n, groups: { n3: { forkedAt: bytes(1_000) } } })

test('writes that stay blocked reach a receiver of critical alerts, although the warning was acknowledged', () => {
  const cluster = new Standbys()
  const findings = [{ kind: 'table-lock', sinceMs: Date.now(), stops: 'some' }] as const
  acknowledged(cluster.pass(5, { says: { n1: { progress: { findings } } } }))
  expect(pagesOf(cluster, 'critical')).toEqual([])
  expect(pagesOf(cluster.pass(15), 'critical')).toEqual(['critical'])
  expect(cluster.evaluator.health.open()).toMatchObject([{ severity: 'critical', acknowledged: null }])
  expect(cluster.pass(30, { says: {} }).incidents()).toMatchObject([
    { judgement: { severity: 'critical', writes: { state: 'resumed' }, nextStep: null } },
  ])
})

test('so does an outage for which no rule fires', () => {
  const cluster = new Standbys()
  cluster.evaluator.health.rules.change(null, 'no-leader', { enabled: false })
  expect(pagesOf(cluster.pass(5, { down: { n1: 'refused' }, primary: null }), 'critical')).toEqual([])
  expect(pagesOf(cluster.pass(10), 'critical')).toEqual(['critical'])
})

test('one failure is one page', () =>
  expect(pagesOf(new Standbys().pass(60, { down: { n1: 'refused' }, primary: null }))).toEqual(['critical']))

test('a second member that fails pages anew, also across a restart', () => {
  const cluster = acknowledged(new Standbys().pass(30, { down: { n2: 'refused' } }))
  cluster.restart(1_000)
  expect(pagesOf(cluster.pass(20))).toEqual(['warning'])
  expect(pagesOf(cluster.pass(5, { down: { n2: 'refused', n3: 'refused' } }))).toEqual(['warning', 'warning'])
})

test('so does a second outage', () => {
  const cluster = acknowledged(failedOver())
  const notified = cluster.notified.length
  cluster.pass(40, { down: { n1: 'refused', n3: 'refused' }, primary: null })
  expect(pagesOf(cluster)).toEqual(['warning', 'critical'])
  expect(cluster.notified).toHaveLength(notified + 1)
})

test('the silence of a member does not cover another', () => {
  const cluster = new Standbys()
  const silence = { clusterId: 'c1', members: ['n2'], rule: null, reason: 'disk', fromMs: null }
  cluster.evaluator.health.silence({ ...silence, untilMs: Date.now() + 600_000 }, undefined)
  expect(pagesOf(cluster.pass(30, { down: { n2: 'refused' } }))).toEqual([])
  expect(pagesOf(cluster.pass(5, { down: { n2: 'refused', n3: 'refused' } }))).toEqual(['warning'])
})

test('the step follows a failover from the rejoin to the acknowledgement', async () => {
  const cluster = new Standbys().pass(1, { written: bytes(3_048) })
  const { incidents } = cluster.evaluator
  const step = () => cluster.pass(1).incidents()[0]?.judgement.nextStep?.code
  incidents.contexts.verbsOf = async () => ['start', 'rejoin'].map((id) => ({ id, whyNot: null }))
  const id = failedOver(cluster).incidents()[0]?.id ?? ''
  await expect.poll(step).toBe('rejoin')
  const plan = { id: 'r', clusterId: 'c1', verb: 'rejoin', title: t`Rejoin`, input: {}, members: {} }
  const run = { plan, operator: 'kim', startedAtMs: Date.now(), state: 'running' } as Run
  incidents.onRun(run)
  expect(step()).toBe('await-operation')
  incidents.recordWrites(id, 'n1', { state: 'saved', count: 39, unit: 'transactions', listed: ['7'], host: 'db1' })
  incidents.onRun({ ...run, state: 'done' })
  cluster.pass(90, { down: {} }).restart(1_000)
  expect(step()).toBe('review-lost-writes')
  cluster.evaluator.incidents.noteLossListed(id)
  expect(step()).toBe('acknowledge')
  expect(acknowledged(cluster).pass(1).incidents()).toMatchObject([
    { judgement: { nextStep: null, actions: [{ verb: 'rejoin', by: 'kim', state: 'done' }] } },
  ])
})

test('a start by hand beside a primary warns of a second one', () => {
  const cluster = new Standbys().pass(10, { down: { n2: 'refused' }, groups: { n1: { failover: 'manual' } } })
  expect(cluster.incidents()[0]?.judgement.nextStep?.sentence.key).toContain('start-beside-primary')
})

test('an outage pages anew after a partial stop', () => {
  const cluster = new Standbys()
  const findings = [{ kind: 'connect', sinceMs: Date.now(), stops: 'some' }] as const
  acknowledged(cluster.pass(40, { says: { n1: { progress: { findings } } } }))
  cluster.pass(15, { says: { n1: { progress: { findings }, readings: [{ rule: REFUSING.code }] } } })
  expect(cluster.incidents()).toMatchObject([{ escalationIds: [expect.stringContaining(REFUSING.code)] }])
})
