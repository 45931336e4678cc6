/** Chooses among the candidates for a cause by the tests that each passes. Pure. */
import type { JudgedCause } from '#contract/judgement'
import type { Claim } from './claims'

/** A test that could not be taken is omitted. */
export interface Tests {
  /** It began with the symptom. */
  readonly onset?: boolean
  /** It is on a member that suffers. */
  readonly place?: boolean
  /** It can produce that symptom. */
  readonly fit?: boolean
}

export interface Candidate {
  readonly claim: Claim<JudgedCause | null>
  readonly tests: Tests
}

const passedBy = ({ tests }: Candidate): number => Object.values(tests).filter(Boolean).length

/** A cause fits, and fails no test: time and place alone are a coincidence. Of equals, the first is taken. */
export const bestOf = (candidates: readonly Candidate[]): Candidate | undefined =>
  candidates
    .filter(({ tests }) => tests.fit === true && !Object.values(tests).includes(false))
    .toSorted((one, other) => passedBy(other) - passedBy(one))[0]
