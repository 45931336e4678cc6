/** Ranks the candidates for a cause by the tests that each passes. Pure. */
import type { JudgedCause, Proof } from '#contract/judgement'
import { judgementMessage } from '#contract/judgement-messages'
import { Claim, proof } from './claims'

const CLUES_MAX = 3
const TESTS = ['onset', 'place', 'size', 'fit'] as const

/**
 * `onset`: it began with the symptom. `place`: it is on a member that suffers. `size`: there is enough of it. `fit`: it
 * can produce that symptom. A test that could not be taken is undefined.
 */
export type Tests = Readonly<Partial<Record<(typeof TESTS)[number], boolean | undefined>>>

export interface Candidate {
  readonly claim: Claim<JudgedCause | null>
  readonly tests: Tests
}

/** Returns a candidate whose proofs end with the tests that it has passed. */
export function tested(cause: JudgedCause, seen: Proof, tests: Tests): Candidate {
  const passed = TESTS.filter((test) => tests[test]).map((test) => judgementMessage(`proof.test.${test}`))
  return { claim: new Claim(cause, [seen, ...passed.map((each) => proof(cause, null, each))], null), tests }
}

const passedBy = ({ tests }: Candidate): number => TESTS.filter((test) => tests[test]).length

/** Time and place alone are a coincidence. */
const mayBeCause = ({ tests }: Candidate): boolean =>
  (tests.fit ?? tests.size) === true && TESTS.every((test) => tests[test] !== false)

/** The symptom itself, which takes no test of onset, is no clue. */
const isClue = ({ tests }: Candidate): boolean => 'onset' in tests && tests.onset !== false && tests.place !== false

/** Of equal causes, the first is taken. Clues keep their order, since onset and place alone prove nothing. */
export function ranked(candidates: readonly Candidate[]): { cause: Candidate | undefined; clues: JudgedCause[] } {
  const [cause] = candidates.filter(mayBeCause).sort((one, other) => passedBy(other) - passedBy(one))
  const clues = candidates
    .filter((each) => each !== cause && isClue(each))
    .sort((one, other) => Number(mayBeCause(other)) - Number(mayBeCause(one)))
  return { cause, clues: clues.flatMap(({ claim }) => claim.value ?? []).slice(0, CLUES_MAX) }
}
