/** The UI explains every invariant that a run can violate. */
import { expect, it } from 'vitest'
import { SIMULATOR_INVARIANT_LABELS } from '#renderer/features/simulator/labels'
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

it.each(PROTOCOLS)('every invariant of %s has an explanation', (protocol) => {
  for (const name of [...adapterOf(protocol).invariants.map((invariant) => invariant.name), ...COMMON_INVARIANTS])
    expect(SIMULATOR_INVARIANT_LABELS).toHaveProperty([name.split(':')[0] ?? ''])
})
