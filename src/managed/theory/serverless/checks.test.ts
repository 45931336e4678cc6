import { expect, it } from 'vitest'
import { runBurst, type BurstRecord } from './burst'
import { checkBurst } from './checks'

const brokenChecks = (record: BurstRecord) =>
  checkBurst(record).flatMap(({ check, outcome }) => (outcome === 'broken' ? [check] : []))
const burst = (limit: number) => runBurst({ limit, interrupted: 'retried' }, limit)

it('passes all three checks at any limit', () => {
  expect([4, 16, 40].flatMap((limit) => brokenChecks(burst(limit)))).toEqual([])
})

it('finds a dropped event, an instance that stays, and a wrong bill', () => {
  const record = burst(16)
  expect(brokenChecks(runBurst({ limit: 40, interrupted: 'dropped' }, 1))).toEqual(['delivers'])
  expect(brokenChecks({ ...record, samples: [...record.samples, { instances: 1, waiting: 0 }] })).toEqual(['scales'])
  expect(brokenChecks({ ...record, billedMs: record.billedMs + 50 })).toEqual(['bills'])
})
