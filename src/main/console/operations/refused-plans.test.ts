import { expect, test } from 'vitest'
import { t } from '#core/base'
import { EMPTY_HISTORY, withEvidence } from '#core/leadership'
import { expectedMembers, momentOf, responding, unreachable } from '#core/observe/cluster.fixture'
import { evidenceOfPlan } from './refused-plans'

const momentWith = (n1) => momentOf([n1, responding('n2')], expectedMembers(['n1', 'n2']))
const MOMENT = momentWith(unreachable('n1', 'refused'))
const BEFORE = withEvidence(EMPTY_HISTORY, { kind: 'poll', moment: MOMENT })

function planned(history, statuses, input = {}) {
  const conditions = Object.entries(statuses).map(([code, status]) => ({ code, status, text: t`Holds` }))
  const request = { verb: 'start', input: { member: 'n1', ...input } }
  const evidence = evidenceOfPlan(request, { header: { plan: { conditions } } }, MOMENT)
  return evidence ? withEvidence(history, evidence) : history
}

test.each([
  ['a condition that is not met', { a: 'unknown', b: 'not-met' }, {}, [{ memberId: 'n1', isUnknown: false }]],
  ['a condition that is unknown', { a: 'met', b: 'unknown' }, {}, [{ memberId: 'n1', isUnknown: true }]],
  ['a read-only cluster', { 'operate-mode': 'not-met' }, {}, []],
  ['an option that no step gives', { a: 'not-met' }, { saveTo: '/mnt' }, []],
])('what the history keeps of a plan with %s', (_, statuses, input, refusals) => {
  expect(planned(BEFORE, statuses, input).refusals).toMatchObject(refusals)
})

test('a refusal stands until a plan can be applied, or the members change', () => {
  const refused = planned(BEFORE, { a: 'not-met' })
  expect(withEvidence(refused, { kind: 'poll', moment: MOMENT }).refusals).toHaveLength(1)
  expect(planned(refused, { a: 'met' }).refusals).toEqual([])
  expect(withEvidence(refused, { kind: 'poll', moment: momentWith(responding('n1')) }).refusals).toEqual([])
})
