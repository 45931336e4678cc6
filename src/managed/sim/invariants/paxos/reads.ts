/**
 * Invariants of linearizable reads in Multi-Paxos, by quorum round and by leader lease.
 *
 * A fact is an action that a member reports, such as learning that a value is `chosen`. `read-begun` starts a read
 * round, and `read-safe` allows its reads at `index`. `ownBallot` is the ballot that a member leads, or 0. Checks run
 * after a simulated node's step, and return a description of the violation, or null.
 */
import type { PaxosMachine } from '#managed/core/paxos'
import { eachStep, type NodeView } from '../../invariant'
import { eachFact } from './value'

export const readIndex = eachFact(
  'Linearizable reads: a read sees all that was known to be chosen when its round began',
  "Ongaro's thesis, section 6.4, with ballots; Paxos Made Live, section 5.2, for leases",
  () => {
    let chosen = 0
    const chosenAtRoundStart = new Map<string, number>()
    return (fact, { id }) => {
      if (fact.kind === 'chosen') chosen = Math.max(chosen, fact.entry.slot)
      if (fact.kind !== 'read-begun' && fact.kind !== 'read-safe') return null
      const round = `${id}/${fact.ballot}/${fact.round}`
      const floor = chosenAtRoundStart.get(round) ?? chosen
      if (fact.kind === 'read-begun') chosenAtRoundStart.set(round, chosen)
      else chosenAtRoundStart.delete(round)
      return fact.kind === 'read-safe' && fact.index < floor
        ? `${id} serves a read as of slot ${fact.index}, and slot ${floor} was chosen before it began.`
        : null
    }
  },
)

/**
 * No higher ballot completes phase 1 for a lease holder's next slot, or the holder's reads could miss a value chosen
 * there.
 */
export const leaderLease = eachStep<PaxosMachine>(
  'Lease: no later ballot is prepared for the slots of a leader that holds one',
  'Chandra et al., Paxos Made Live, section 5.2',
  (world) => {
    const checkPair = (holder: NodeView<PaxosMachine>, other: NodeView<PaxosMachine>): string | null => {
      const [holderState, otherState] = [holder.machine.inspect, other.machine.inspect]
      if (!holderState.holdsLease || otherState.ownBallot <= holderState.ownBallot) return null
      const next = holderState.history.at(holder.machine.status().committedIndex + 1)
      return otherState.isPreparedFor(next)
        ? `${other.id} is prepared in ballot ${otherState.ownBallot} while ${holder.id} holds the lease of ballot ${holderState.ownBallot}.`
        : null
    }
    return (node) => {
      const { options, ownBallot } = node.machine.inspect
      if (options.reads !== 'lease' || ownBallot === 0) return null
      for (const other of world.nodes) {
        if (other.id === node.id || !other.isUp) continue
        const found = checkPair(node, other) ?? checkPair(other, node)
        if (found !== null) return found
      }
      return null
    }
  },
)
