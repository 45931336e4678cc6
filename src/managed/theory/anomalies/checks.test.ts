import { expect, it } from 'vitest'
import { Simulation } from '../../sim'
import scenario from '../scenarios/anomaly-detection'
import { judgeHiddenFault } from './checks'
import { hiddenFaultPlan, runHiddenFault } from './hidden-fault'

const SETUP = { struck: 1, durationMs: 20_000 }

it('judges by the plan: a member without a fault, a missed fault and a finding without any are all wrong', () => {
  const record = runHiddenFault(SETUP, scenario.seed)
  const elsewhere = record.faults.map((fault) => ({ ...fault, node: 'n9' }))
  const changes = [{}, { faults: [], findings: [] }, { faults: elsewhere }, { findings: [] }, { faults: [] }]
  expect(changes.map((change) => judgeHiddenFault({ ...record, ...change })[0]?.outcome)).toEqual([
    'kept',
    'kept',
    'broken',
    'broken',
    'broken',
  ])
})

it('has the same fingerprint whether or not its metrics are read', () => {
  const plan = hiddenFaultPlan(SETUP, 2)
  const [metered, plain] = [new Simulation(plan), new Simulation(plan)]
  expect([...metered.metered()]).toHaveLength(20)
  plain.runUntil(plan.durationMs)
  expect(metered.replayHash).toBe(plain.replayHash)
})
