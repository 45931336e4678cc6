/**
 * Paxos safety: only one value is chosen in a slot, and only chosen values are learned (Paxos Made Simple, section
 * 2.1).
 *
 * A fact is an action that a member reports, such as learning that a value is `chosen`. In an `accepted` fact, `asked`
 * is the ballot of the accept message. Checks run after a simulated node's step, and return a description of the
 * violation, or null.
 */
import type { Accepted, PaxosMachine } from '#managed/core/paxos'
import type { Invariant, NodeView } from '../../invariant'
import { DecidedConfigurations, eachFact, FactCursor, isSameValue, describeValue } from './value'

/** The acceptors that have durably accepted in one ballot of one slot. */
interface Tally {
  readonly entry: Accepted
  readonly acceptors: Set<string>
}

/** Computed from what acceptors hold on their disks, not from what anyone believes. */
export const oneValueChosen = eachFact(
  'Consistency: only one value is chosen in a slot',
  'Lamport, Paxos Made Simple, section 2.1',
  () => {
    const configurations = new DecidedConfigurations()
    /** By slot and ballot. */
    const tallies = new Map<string, Tally>()
    const chosen = new Map<number, Accepted>()
    return (fact, { id, machine }) => {
      configurations.begin(machine)
      if (fact.kind !== 'chosen' && fact.kind !== 'accepted') return null
      const { slot } = fact.entry
      const known = chosen.get(slot)
      if (fact.kind === 'chosen') {
        configurations.record(fact.entry)
        if (!known) chosen.set(slot, fact.entry)
        return known && !isSameValue(known, fact.entry)
          ? `${id} takes ${describeValue(fact.entry)} for chosen, but ${describeValue(known)} is.`
          : null
      }
      const key = `${slot} ${fact.asked}`
      const { entry, acceptors } = tallies.get(key) ?? { entry: fact.entry, acceptors: new Set<string>() }
      tallies.set(key, { entry, acceptors: acceptors.add(id) })
      if (!configurations.at(slot)?.isQuorum((each) => acceptors.has(each))) return null
      if (!known) chosen.set(slot, entry)
      return known && !isSameValue(known, entry)
        ? `${describeValue(entry)} is chosen, and so is ${describeValue(known)}.`
        : null
    }
  },
)

/** A slot that a member has learned, for which no accepting quorum has been observed yet. */
interface Unproven {
  readonly by: string
  readonly entry: Accepted
  /** Voters that have not been inspected since, and whose latest writes may complete the quorum. */
  readonly unseen: Set<string>
}

export const learnedIsChosen: Invariant<PaxosMachine> = {
  name: 'Learning: a value is taken for chosen only when a quorum has accepted it in one ballot, durably',
  source: 'Lamport, Paxos Made Simple, section 2.1 and section 2.3',
  begin() {
    const cursor = new FactCursor()
    const configurations = new DecidedConfigurations()
    /** Slot, then ballot, then who has accepted in it. */
    const tallies = new Map<number, Map<number, Set<string>>>()
    const unproven = new Map<number, Unproven>()

    const count = (id: string, slot: number, ballot: number): void => {
      if (slot <= configurations.chosen && !unproven.has(slot)) return
      const ballots = tallies.get(slot) ?? new Map<number, Set<string>>()
      tallies.set(slot, ballots)
      const acceptors = ballots.get(ballot)
      if (acceptors) acceptors.add(id)
      else ballots.set(ballot, new Set([id]))
    }
    const isProven = (slot: number): boolean => {
      const configuration = configurations.at(slot)
      if (!configuration) return true
      return [...(tallies.get(slot)?.values() ?? [])].some((acceptors) =>
        configuration.isQuorum((id) => acceptors.has(id)),
      )
    }
    const recordLearned = (id: string, entry: Accepted): void => {
      if (entry.slot <= configurations.chosen || unproven.has(entry.slot)) return
      if (!isProven(entry.slot))
        unproven.set(entry.slot, { by: id, entry, unseen: new Set(configurations.at(entry.slot)?.quorum.voters) })
      else tallies.delete(entry.slot)
      configurations.record(entry)
    }
    const checkUnproven = (node: NodeView<PaxosMachine>): string | null => {
      for (const [slot, { by, entry, unseen }] of unproven) {
        unseen.delete(node.id)
        if (isProven(slot)) unproven.delete(slot)
        else if (unseen.size === 0)
          return `${by} takes ${describeValue(entry)} for chosen, and no quorum has accepted it.`
      }
      return null
    }
    return {
      afterStep(node) {
        configurations.begin(node.machine)
        const facts = cursor.unread(node)
        for (const fact of facts) if (fact.kind === 'accepted') count(node.id, fact.entry.slot, fact.asked)
        for (const fact of facts) if (fact.kind === 'chosen') recordLearned(node.id, fact.entry)
        return unproven.size === 0 ? null : checkUnproven(node)
      },
      afterRestart(node) {
        // A crash may fall between a durable write and the fact that reports it.
        for (const slot of unproven.keys()) {
          const acceptedEntry = node.machine.inspect.accepted(slot)
          if (acceptedEntry) count(node.id, slot, acceptedEntry.ballot)
        }
        return unproven.size === 0 ? null : checkUnproven(node)
      },
    }
  },
}
