/** The UI explains every invariant that a run can violate, in both languages. */
import { describe, expect, it } from 'vitest'
import english from '#renderer/features/simulator/messages.en'
import chinese from '#renderer/features/simulator/messages.zh-CN'
import { PROTOCOLS } from '#managed/sim'
import { adapterOf } from '#managed/sim/protocols'

/** Checked in every run, whatever its protocol. */
const COMMON_INVARIANTS = [
  'Linearizability',
  'State Equality',
  'Exactly-Once',
  'Durability',
  'Validity',
  'State Machine Safety',
  'Fail-Stop',
  'No False Accusation',
  'Crash Recovery',
  'Assertion',
  'No Exception',
  'Determinism',
  'Progress',
  'Bounded Elections',
  'Convergence',
]

describe.each([
  ['English', english],
  ['Chinese', chinese],
] as const)('in %s', (_language, { simulator }) => {
  it.each(PROTOCOLS)('every invariant of %s has an explanation', (protocol) => {
    for (const name of [...adapterOf(protocol).invariants.map((invariant) => invariant.name), ...COMMON_INVARIANTS])
      expect(simulator.invariants).toHaveProperty([name.split(':')[0] ?? ''])
  })
})
