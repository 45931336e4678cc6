import { expect, test } from 'vitest'
import { unknown, type GroupObservation, type Manager, type NodeObservation } from '../observation'
import { expectedMembers, momentOf, NOW, responding, unreachable } from './cluster.fixture'
import { INITIAL_DERIVATION_STATE } from './derivation-state'
import { DEFAULT_THRESHOLDS, derive, impactOf, renderMessage, type Thresholds } from './index'

const OPERATOR: Manager = { name: 'Op', failsOver: true, source: 'detected', command: 'op promote' }
const CHART: Manager = { name: 'Chart', failsOver: false, source: 'detected' }
const thresholds: Thresholds = {
  ...DEFAULT_THRESHOLDS,
  engineRules: { 'db.source-gone': { severity: 'warning', limit: null, advisesPromotion: true } },
}

function member(id: string, failover: GroupObservation['failover'] = 'manual'): NodeObservation {
  const said = responding(id, { rule: 'primary', role: id === 'n1' ? 'primary' : 'standby', leader: 'n1' })
  return { ...said, groups: said.groups.map((group) => ({ ...group, members: unknown('not-reported'), failover })) }
}

function seen(manager: Manager, ...observations: NodeObservation[]) {
  const expected = expectedMembers(['n1', 'n2']).map((each) => ({ ...each, host: `host-${each.id}` }))
  const moment = momentOf(
    observations.map((each) => ({ ...each, manager })),
    expected,
  )
  return {
    moment,
    derivation: derive(moment, NOW, thresholds),
    thresholds,
    prior: INITIAL_DERIVATION_STATE,
    isPaused: false,
  }
}

test.each([
  [OPERATOR, 'Op manages failover.', 'leader-change'],
  [{ ...OPERATOR, isOptIn: true } as const, 'Op manages failover, if configured to do so.', 'unknown'],
  [CHART, 'Chart assigns fixed roles', 'stops-writes'],
])('summary and impact name %j', (manager, words, outcome) => {
  const subject = seen(manager, member('n1'), member('n2'))
  expect(renderMessage(subject.derivation.sentence)).toContain(words)
  expect(impactOf([subject], ['host-n1']).map((each) => [each.outcome, renderMessage(each.sentence)])).toEqual([
    [outcome, expect.stringContaining(manager.name)],
  ])
})

test('the engine’s own failover comes before a chart', () => {
  const subject = seen(CHART, member('n1', 'automatic'), member('n2', 'automatic'))
  expect(impactOf([subject], ['host-n1'])[0]?.outcome).toBe('leader-change')
})

test.each([
  [OPERATOR, 'only through Op, for example: op promote'],
  [CHART, 'Restore the primary. Chart'],
])('without a primary, all advice defers to %j', (manager, words) => {
  const { sentence, issues } = seen(manager, unreachable('n1', 'refused'), {
    ...member('n2'),
    readings: [{ rule: 'db.source-gone' }],
  }).derivation
  const advice = Object.fromEntries(
    issues.map((each) => [each.code, renderMessage({ ...each.sentence, key: each.advice })]),
  )
  expect(renderMessage(sentence)).toContain(`${manager.name} controls member roles.`)
  expect(advice).toMatchObject({
    'no-leader': expect.stringContaining(words),
    'db.source-gone': expect.stringContaining(words),
  })
})
