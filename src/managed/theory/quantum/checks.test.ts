import { expect, it } from 'vitest'
import { checkQuantum } from './checks'
import { experiment, type QuantumRecord, type QuantumSetup } from './experiments'
import { keyStatistics } from './statistics'

const IDEAL: QuantumSetup = {
  photons: 2_000,
  interceptedShare: 0,
  elections: 1_000,
  state: 'entangled',
  qubits: 2_000,
  noiseShare: 0,
}
const CORRECT = experiment(IDEAL, 1)
const notPassed = (record: QuantumRecord): string[] =>
  checkQuantum(record)
    .filter(({ outcome }) => outcome !== 'kept')
    .map(({ check, outcome }) => `${check} ${outcome}`)

it.each<readonly [string, Partial<QuantumRecord>]>([
  [
    'shares-key',
    {
      photons: CORRECT.photons.map((photon, at) =>
        at % 5 === 0 ? { ...photon, bob: { ...photon.bob, bit: photon.bob.bit === 0 ? 1 : 0 } } : photon,
      ),
    },
  ],
  ['elects-one', { elections: CORRECT.elections.with(500, []) }],
  ['elects-one', { elections: CORRECT.elections.with(500, [0, 2]) }],
  ['elects-one', { elections: CORRECT.elections.map((leaders, at) => (at % 4 === 0 ? [0] : leaders)) }],
  ['beats-copying', { relay: { qubits: 300, teleported: 200, copied: 200 } }],
])('%s fails on a wrong result', (check, wrong) => {
  expect([notPassed(CORRECT), notPassed({ ...CORRECT, ...wrong })]).toEqual([[], [`${check} broken`]])
})

it('no check passes if nothing was measured', () => {
  expect(notPassed(experiment({ ...IDEAL, photons: 0, elections: 0, qubits: 0 }, 1))).toHaveLength(3)
})

it('the samples approach the published values', () => {
  const record = experiment(
    { ...IDEAL, photons: 20_000, interceptedShare: 1, state: 'separate', qubits: 10_000, noiseShare: 1 },
    1,
  )
  expect(keyStatistics(record.photons).errorRate).toBeCloseTo(0.25, 1)
  expect(record.relay.teleported / 10_000).toBeCloseTo(0.5, 1)
  expect(record.relay.copied / 10_000).toBeCloseTo(2 / 3, 1)
  expect(notPassed(record)).toEqual(['shares-key broken', 'elects-one broken', 'beats-copying broken'])
})
