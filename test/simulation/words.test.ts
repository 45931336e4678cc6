/** Whatever a run may find broken is explained in the window, in both languages. */
import { describe, expect, it } from 'vitest'
import english from '#renderer/features/simulator/messages.en'
import chinese from '#renderer/features/simulator/messages.zh-CN'
import { PROTOCOLS } from '#managed/sim'
import { adapterOf } from '#managed/sim/protocols'

/** Checked in every run, whatever its protocol. */
const OF_ALL = [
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
  it.each(PROTOCOLS)('it is said what every invariant of %s demands', (protocol) => {
    for (const name of [...adapterOf(protocol).invariants.map((invariant) => invariant.name), ...OF_ALL])
      expect(simulator.invariants).toHaveProperty([name.split(':')[0] ?? ''])
  })
})
