/**
 * Multi-Paxos invariants on execution order, log trimming and the configuration in force.
 *
 * A fact is an action that a member reports, such as learning that a value is `chosen`. Checks run after a simulated
 * node's step, and return a description of the violation, or null. `LastSeen.replace` stores a node's value and returns
 * the previous one, or undefined after a restart.
 */
import type { MachineStatus } from '#managed/core/machine'
import type { Accepted, PaxosMachine } from '#managed/core/paxos'
import { eachStep, LastSeen, type Invariant, type NodeView } from '../../invariant'
import { DecidedConfigurations, FactCursor, isSameValue, describeValue } from './value'

export const executedPrefix = eachStep<PaxosMachine>(
  'Executed prefix: slot by slot without a gap, and equal on all members',
  'van Renesse and Altinbuken, Paxos Made Moderately Complex, section 2.1 (R1 to R4)',
  () => {
    const cursor = new FactCursor()
    const chosen = new Map<number, Accepted>()
    const lastSlots = new LastSeen<number>()
    return (node) => {
      const { firstIndex, committedIndex } = node.machine.status()
      let lastSlot = lastSlots.replace(node, committedIndex)
      for (const fact of cursor.unread(node)) {
        if (fact.kind !== 'chosen') continue
        const { entry } = fact
        // Installing a snapshot skips many slots.
        if (lastSlot !== undefined && entry.slot !== lastSlot + 1 && entry.slot !== firstIndex)
          return `${node.id} goes from slot ${lastSlot} to slot ${entry.slot}.`
        lastSlot = entry.slot
        const before = chosen.get(entry.slot)
        if (!before) chosen.set(entry.slot, entry)
        else if (!isSameValue(before, entry))
          return `${node.id} has ${describeValue(entry)}, and another member has ${describeValue(before)}.`
      }
      return null
    }
  },
)

export const monotonic = eachStep<PaxosMachine>(
  'Chosen, applied and trimmed never go back, and keep their order',
  'van Renesse and Altinbuken, Paxos Made Moderately Complex, section 2.1 (slot_out)',
  () => {
    const seen = new LastSeen<MachineStatus>()
    const wentBack = (id: string, what: string, from: number, to: number): string | null =>
      to < from ? `${id}: ${what} goes back from ${from} to ${to}.` : null
    return (node) => {
      const { id } = node
      const now = node.machine.status()
      const before = seen.replace(node, now) ?? now
      if (now.appliedIndex > now.committedIndex)
        return `${id} has applied slot ${now.appliedIndex}, and only ${now.committedIndex} are chosen.`
      return (
        wentBack(id, 'committed', before.committedIndex, now.committedIndex) ??
        wentBack(id, 'applied', before.appliedIndex, now.appliedIndex) ??
        wentBack(id, 'first', before.firstIndex, now.firstIndex)
      )
    }
  },
)

export const trimming: Invariant<PaxosMachine> = {
  name: 'Trimming: only what a durable snapshot holds is forgotten',
  source:
    'van Renesse and Altinbuken, Paxos Made Moderately Complex, section 4.2; Chandra et al., Paxos Made Live, section 5.5',
  begin: () => ({ afterStep: checkTrimming, afterRestart: checkTrimming }),
}

function checkTrimming(node: NodeView<PaxosMachine>): string | null {
  const { firstIndex } = node.machine.status()
  const { snapshotIndex } = node.machine.inspect
  return firstIndex > snapshotIndex + 1
    ? `${node.id} holds slots from ${firstIndex} on, and its snapshot ends at ${snapshotIndex}.`
    : null
}

export const configurationInForce = eachStep<PaxosMachine>(
  'Configuration: that of a slot is decided by the slots that lie alpha before it',
  'Lamport, Malkhi and Zhou, Reconfiguring a State Machine, section 3; Paxos Made Moderately Complex, section 4.1',
  () => {
    const cursor = new FactCursor()
    const decided = new DecidedConfigurations()
    return (node) => {
      decided.begin(node.machine)
      const { history, options } = node.machine.inspect
      const { committedIndex } = node.machine.status()
      for (const fact of cursor.unread(node)) {
        if (fact.kind === 'chosen') decided.record(fact.entry)
        else if (fact.kind === 'proposed' && fact.entry.slot > committedIndex + options.alpha) {
          return `${node.id} proposes in slot ${fact.entry.slot} with ${committedIndex} chosen and a window of ${options.alpha}.`
        }
      }
      const slot = committedIndex + 1
      const actualVoters = history.at(slot).quorum.voters
      const expectedVoters = slot > decided.chosen + 1 ? undefined : decided.at(slot)?.quorum.voters
      if (
        expectedVoters === undefined ||
        (actualVoters.length === expectedVoters.length && actualVoters.every((id, i) => id === expectedVoters[i]))
      )
        return null
      return `${node.id} has the voters ${actualVoters.join(', ')} in slot ${slot}, where the chosen values say ${expectedVoters.join(', ')}.`
    }
  },
)
