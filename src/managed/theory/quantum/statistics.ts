/** Statistics of the quantum experiments, for their checks and their chart. */
import type { Photon, QuantumRecord } from './experiments'
import { MEMBERS } from './tables'

/** Up to this error rate, BB84 with one-way error correction still yields a secret key (Shor and Preskill 2000). */
export const ERROR_RATE_MAX = 0.11
/** The best mean fidelity of measuring one unknown qubit and making a copy (Massar and Popescu 1995). */
export const CLASSICAL_FIDELITY = 2 / 3

export const isWrong = ({ alice, bob }: Photon): boolean => alice.bit !== bob.bit

/** `errors` counts the mismatches in the bits that Alice and Bob compare publicly, `differing` those in the key. */
export function keyStatistics(photons: readonly Photon[]) {
  const [compared = [], key = []] = (['compared', 'key'] as const).map((wanted) =>
    photons.filter(({ use }) => use === wanted),
  )
  const errors = compared.filter(isWrong).length
  return {
    compared: compared.length,
    errors,
    errorRate: errors / compared.length,
    keyBits: key.length,
    differing: key.filter(isWrong).length,
  }
}

/** `none` and `several` count elections without a single leader. `chiSquare` tests the wins for uniformity. */
export function electionStatistics(elections: QuantumRecord['elections']) {
  const wins = Array.from(
    { length: MEMBERS },
    (_, member) => elections.filter((leaders) => leaders.length === 1 && leaders[0] === member).length,
  )
  const none = elections.filter((leaders) => leaders.length === 0).length
  const several = elections.filter((leaders) => leaders.length > 1).length
  const mean = (elections.length - none - several) / MEMBERS
  return { wins, none, several, chiSquare: wins.reduce((sum, count) => sum + (count - mean) ** 2 / mean, 0) }
}
