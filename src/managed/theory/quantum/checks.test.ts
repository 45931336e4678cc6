import { expect, it } from 'vitest'
import { judgeQuantum } from './checks'
import { experiment, type QuantumRecord, type QuantumSetup } from './experiments'
import { keyFigures } from './figures'

const CALM: QuantumSetup = {
  photons: 2_000,
  interceptedShare: 0,
  elections: 1_000,
  state: 'entangled',
  qubits: 2_000,
  noiseShare: 0,
}
const RIGHT = experiment(CALM, 1)
const against = (record: QuantumRecord): string[] =>
  judgeQuantum(record)
    .filter(({ outcome }) => outcome !== 'kept')
    .map(({ check, outcome }) => `${check} ${outcome}`)

it.each<readonly [string, Partial<QuantumRecord>]>([
  [
    'shares-key',
    {
      photons: RIGHT.photons.map((photon, at) =>
        at % 5 === 0 ? { ...photon, bob: { ...photon.bob, bit: photon.bob.bit === 0 ? 1 : 0 } } : photon,
      ),
    },
  ],
  ['elects-one', { elections: RIGHT.elections.with(500, []) }],
  ['elects-one', { elections: RIGHT.elections.with(500, [0, 2]) }],
  ['elects-one', { elections: RIGHT.elections.map((leaders, at) => (at % 4 === 0 ? [0] : leaders)) }],
  ['beats-copying', { relay: { qubits: 300, teleported: 200, copied: 200 } }],
])('%s says no to a wrong result', (check, wrong) => {
  expect([against(RIGHT), against({ ...RIGHT, ...wrong })]).toEqual([[], [`${check} broken`]])
})

it('no checker says yes if nothing was measured', () => {
  expect(against(experiment({ ...CALM, photons: 0, elections: 0, qubits: 0 }, 1))).toHaveLength(3)
})

it('the draws come near the figures of the papers', () => {
  const record = experiment(
    { ...CALM, photons: 20_000, interceptedShare: 1, state: 'separate', qubits: 10_000, noiseShare: 1 },
    1,
  )
  expect(keyFigures(record.photons).errorRate).toBeCloseTo(0.25, 1)
  expect(record.relay.teleported / 10_000).toBeCloseTo(0.5, 1)
  expect(record.relay.copied / 10_000).toBeCloseTo(2 / 3, 1)
  expect(against(record)).toEqual(['shares-key broken', 'elects-one broken', 'beats-copying broken'])
})
