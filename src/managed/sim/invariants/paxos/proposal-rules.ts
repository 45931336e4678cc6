/**
 * Invariants of Paxos proposers: unique ballots, one value per ballot, phase 1 before phase 2, and P2b.
 *
 * A fact is an action that a member reports, such as learning that a value is `chosen`. `asked` means that a prepare
 * was sent, `prepared` that a quorum promised, and `proposed` starts phase 2. Checks run after a simulated node's step,
 * and return a description of the violation, or null. A turn is one batch of a node's inputs, whose effects are handled
 * together.
 */
import type { Accepted } from '#managed/core/paxos'
import { DecidedConfigurations, eachFact, isSameValue, describeValue } from './value'

export const uniqueProposer = eachFact(
  'Ballots: one proposer, in one incarnation, for each ballot',
  'Lamport, Paxos Made Simple, section 2.5; van Renesse and Altinbuken, section 2.2',
  () => {
    const owners = new Map<number, string>()
    return (fact, { id, incarnation, machine }) => {
      const owner = `${id}, incarnation ${incarnation}`
      if (fact.kind === 'asked' && machine.inspect.promisedDurable < fact.ballot) {
        return `${owner} asks for promises in ballot ${fact.ballot}, which it would not know of after a crash.`
      }
      if (fact.kind !== 'prepared' && fact.kind !== 'proposed' && fact.kind !== 'asked') return null
      const before = owners.get(fact.ballot) ?? owner
      owners.set(fact.ballot, before)
      return before === owner ? null : `${owner} uses ballot ${fact.ballot}, and so did ${before}.`
    }
  },
)

export const oneValuePerBallot = eachFact(
  'One value for each slot and ballot',
  'van Renesse and Altinbuken, Paxos Made Moderately Complex, section 2.2 (C1)',
  () => {
    const proposed = new Map<string, Accepted>()
    return (fact, { id }) => {
      if (fact.kind !== 'proposed') return null
      const { entry, ballot } = fact
      const key = `${ballot} ${entry.slot}`
      const before = proposed.get(key) ?? entry
      proposed.set(key, entry)
      return isSameValue(before, entry)
        ? null
        : `${id} proposes ${describeValue(entry)}, and ${describeValue(before)} before it.`
    }
  },
)

export const preparedForSlot = eachFact(
  'Phase 1: a proposer has the promises of a majority of the configuration of every slot that it proposes in',
  'Lamport, Paxos Made Simple, section 2.2 (P2c); Lamport, Malkhi and Zhou, Reconfiguring a State Machine, section 3',
  () => {
    const decided = new DecidedConfigurations()
    return (fact, { id, machine }) => {
      decided.begin(machine)
      if (fact.kind === 'chosen') decided.record(fact.entry)
      // Skip proposals of a ballot whose leadership ended in this turn: its promises have been discarded.
      if (fact.kind !== 'proposed' || fact.ballot !== machine.inspect.ownBallot) return null
      const configuration = decided.at(fact.entry.slot)
      if (!configuration || machine.inspect.isPreparedFor(configuration)) return null
      return `${id} proposes ${describeValue(fact.entry)}, without the promises of ${configuration.quorum.voters.join(', ')}.`
    }
  },
)

export const chosenIsSafe = eachFact(
  'Safety of proposals: above the ballot in which a value is chosen, only that value is proposed',
  'Lamport, Paxos Made Simple, section 2.2 (P2b)',
  () => {
    const chosen = new Map<number, Accepted>()
    /** The highest proposal of each slot, since a value may turn out to be chosen only after a conflicting proposal. */
    const highest = new Map<number, Accepted>()
    const conflict = (value: Accepted | undefined, proposal: Accepted | undefined): string | null =>
      value && proposal && proposal.ballot > value.ballot && !isSameValue(value, proposal)
        ? `${describeValue(value)} is chosen, and ballot ${proposal.ballot} proposes ${describeValue(proposal)}.`
        : null
    return (fact) => {
      if (fact.kind !== 'chosen' && fact.kind !== 'proposed') return null
      const { kind, entry } = fact
      const [value, proposal] = [chosen.get(entry.slot), highest.get(entry.slot)]
      if (kind === 'chosen') {
        if (!value || entry.ballot < value.ballot) chosen.set(entry.slot, entry)
        return conflict(entry, proposal)
      }
      if (entry.ballot > (proposal?.ballot ?? 0)) highest.set(entry.slot, entry)
      return conflict(value, entry)
    }
  },
)
