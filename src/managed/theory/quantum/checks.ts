/**
 * Checks the three quantum experiments: BB84 key distribution, leader election with a W state, and teleportation.
 *
 * `pass` and `fail` take a clause (a phrase for the verdict's sentence) and the evidence.
 */
import { listed, t, type Translations } from '#core/base'
import { findingOf } from '../checks'
import { fail, pass, labels, trace, undecided, type CheckResult } from '../checks/observed'
import type { Finding, Step } from '../finding'
import { allOf } from '../text'
import type { Photon, Polarised, QuantumRecord } from './experiments'
import { CLASSICAL_FIDELITY, electionStatistics, ERROR_RATE_MAX, isWrong, keyStatistics } from './statistics'

/** With three degrees of freedom, fair elections exceed this once in 10^12 runs, and there are far fewer seeds. */
const CHI_SQUARE_MAX = 60

const untimedStep = (text: Translations): Step => ({ atMs: null, text })
const percent = (share: number): string => String(Math.round(1_000 * share) / 10)
const basis = ({ axis }: Polarised): string => (axis === 'z' ? '+' : '×')

function traceOf({ alice, eve, bob }: Photon, number: number): readonly Step[] {
  return [
    untimedStep(t`Alice sends photon ${number}: bit ${alice.bit} in the basis ${basis(alice)}.`),
    ...(eve ? [untimedStep(t`Eve measures it in the basis ${basis(eve)}, and sends on what she saw.`)] : []),
    untimedStep(t`Bob measures in Alice's basis ${basis(bob)}, and yet reads ${bob.bit}.`),
  ]
}

/** Alice and Bob compare a sample of their bits. Too many errors reveal the eavesdropper Eve. */
function sharesKey({ photons }: QuantumRecord): CheckResult {
  const { compared, errors, errorRate, keyBits, differing } = keyStatistics(photons)
  if (compared === 0) return undecided(t`no bits were compared`)
  const [rate, limit] = [percent(errorRate), percent(ERROR_RATE_MAX)]
  const first = photons.find((photon) => photon.use === 'compared' && isWrong(photon))
  if (first && errorRate > ERROR_RATE_MAX) {
    return fail(
      t`${errors} of ${compared} compared bits differ (${rate} %, over ${limit} %), so Alice and Bob throw the key away`,
      trace(traceOf(first, photons.indexOf(first) + 1)),
    )
  }
  if (errors + differing === 0) return pass(t`Alice and Bob have the same key of ${keyBits} bits`)
  return pass(
    t`the error rate of ${rate} % is within ${limit} %, so a secret key can still be distilled from the ${keyBits} bits, of which ${differing} differ`,
  )
}

/** In each election exactly one member measures 1 and leads, and all win about equally often. */
function electsOne({ elections }: QuantumRecord): CheckResult {
  const electionCount = elections.length
  if (electionCount === 0) return undecided(t`there was no election`)
  const { wins, none, several, chiSquare } = electionStatistics(elections)
  if (none + several > 0) {
    const index = elections.findIndex((leaders) => leaders.length !== 1)
    const names = elections[index]?.map((member) => `n${member + 1}`) ?? []
    return fail(
      t`of ${electionCount} elections, ${none} had no leader and ${several} had several`,
      trace([
        names.length === 0
          ? untimedStep(t`In election ${index + 1}, all members measure 0.`)
          : untimedStep(t`In election ${index + 1}, ${allOf(names)} measure 1.`),
      ]),
    )
  }
  const chi = chiSquare.toFixed(1)
  if (chiSquare <= CHI_SQUARE_MAX)
    return pass(t`each of ${electionCount} elections had one leader, in fair shares (χ² = ${chi})`)
  return fail(
    t`the members do not win equally often (χ² = ${chi})`,
    trace([untimedStep(t`They won ${listed(wins.map(String))} times.`)]),
  )
}

/** Teleportation preserves more qubits than measuring them and preparing copies could. */
function beatsCopying({ relay: { qubits, teleported, copied } }: QuantumRecord): CheckResult {
  if (qubits === 0) return undecided(t`no qubit was sent`)
  const fidelity = (teleported / qubits).toFixed(3)
  if (teleported / qubits > CLASSICAL_FIDELITY) return pass(t`teleportation has a fidelity of ${fidelity}, above 2/3`)
  return fail(
    t`teleportation has a fidelity of ${fidelity}, and measuring and copying reaches 2/3`,
    trace([
      untimedStep(t`${teleported} of ${qubits} teleported qubits pass Bob's test.`),
      untimedStep(t`${copied} pass if Alice just measures them and tells Bob the result.`),
    ]),
  )
}

/**
 * One finding for each check, with its labels for passing and failing. 0 is the index of the only system under test.
 */
export const checkQuantum = (record: QuantumRecord): readonly Finding[] => [
  findingOf('shares-key', 0, sharesKey(record), labels(t`key kept`, t`key thrown away`)),
  findingOf('elects-one', 0, electsOne(record), labels(t`one leader, fairly`, t`election fails`)),
  findingOf('beats-copying', 0, beatsCopying(record), labels(t`better than copying`, t`no better than copying`)),
]
