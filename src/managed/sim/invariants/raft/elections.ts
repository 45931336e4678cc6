/**
 * Raft invariants on elections and leadership.
 *
 * `outgoing` is C_old during joint consensus, and otherwise null. A witness votes but stores no data. Checks run after
 * a simulated node's step, and return a description of the violation, or null.
 */
import type { RaftMachine } from '#managed/core/raft'
import { eachStep, type Invariant, type NodeView, type World } from '../../invariant'

type Check = (node: NodeView<RaftMachine>) => string | null

/** Defines an invariant that is checked whenever a member becomes leader of a term. */
const whenElected = (
  name: string,
  source: string,
  begin: (world: World<RaftMachine>) => Check,
): Invariant<RaftMachine> =>
  eachStep(name, source, (world) => {
    const terms = new Map<string, number>()
    const check = begin(world)
    return (node) => {
      const { role, term } = node.machine.inspect
      if (role !== 'leader' || terms.get(node.id) === term) return null
      terms.set(node.id, term)
      return check(node)
    }
  })

/** At most one leader can be elected in a given term. */
export const electionSafety = whenElected(
  'Election Safety',
  'Ongaro and Ousterhout 2014, figure 3; section 5.2',
  () => {
    const leaders = new Map<number, string>()
    return ({
      id,
      machine: {
        inspect: { term },
      },
    }) => {
      const other = leaders.get(term) ?? id
      leaders.set(term, id)
      return other === id ? null : `${other} and ${id} were both elected in term ${term}`
    }
  },
)

/** Only a voter with data is elected: no witness, learner or removed member. */
export const leaderHoldsData = whenElected(
  'Leader Holds Data',
  'docs/internals/protocols/raft.md, witnesses',
  () =>
    ({ id, machine: { inspect } }) => {
      const { members, outgoing } = inspect.configuration
      const memberships = [...members, ...(outgoing ?? [])].filter((member) => member.id === id)
      if (memberships.some((member) => member.kind === 'voter')) return null
      // A member may still be needed as leader until its removal or demotion is committed.
      if (inspect.membership.index > inspect.committed && memberships.every((member) => member.kind === 'learner'))
        return null
      return `${id} leads term ${inspect.term} and is ${memberships[0]?.kind ?? 'no member'}`
    },
)

/** A leader's own vote is durable; otherwise it could vote again in that term after a crash. */
export const leaderIsDurable = whenElected(
  'Leader Is Durable',
  'Ongaro and Ousterhout 2014, figure 2: currentTerm and votedFor are on stable storage before a request',
  () =>
    ({
      id,
      machine: {
        inspect: { term, durable },
      },
    }) =>
      durable.term === term && durable.vote === id
        ? null
        : `${id} leads term ${term}, and its own vote is not on its disk`,
)

/**
 * When a leader is elected, no leader of an earlier term still holds a read lease, given bounded clock drift. Leases of
 * later terms are ignored: a leader elected by delayed votes can neither commit nor serve reads, since a quorum has
 * moved on.
 */
export const leaderLease = whenElected(
  'Leader Lease',
  'Ongaro 2014 (thesis), section 6.4.1',
  (world) =>
    ({
      id,
      machine: {
        inspect: { term },
      },
    }) => {
      const other = world.nodes.find(
        (node) => node.id !== id && node.isUp && node.machine.inspect.holdsLease && node.machine.inspect.term < term,
      )
      return other === undefined
        ? null
        : `${id} was elected in term ${term} while ${other.id} holds the lease of term ${other.machine.inspect.term}`
    },
)

/** A vote goes only to a candidate whose log is at least as up to date as the voter's. */
export const electionRestriction = eachStep<RaftMachine>(
  'Election Restriction',
  'Ongaro and Ousterhout 2014, section 5.4.1',
  (world) => {
    const seen = new Map<string, { readonly term: number; readonly vote: string | null }>()
    return ({ id, machine: { inspect } }) => {
      const { term, vote } = inspect
      const before = seen.get(id)
      if (before?.term === term && before.vote === vote) return null
      seen.set(id, { term, vote })
      if (vote === null || vote === id) return null
      const candidate = world.nodes.find((node) => node.id === vote)
      const candidateState = candidate?.machine.inspect
      // The candidate's log matches its vote request only while it is still a candidate of this term.
      if (candidate?.isUp !== true || candidateState?.term !== term || candidateState.role !== 'candidate') return null
      const [voterLastTerm, other] = [
        inspect.termOf(inspect.lastIndex) ?? 0,
        candidateState.termOf(candidateState.lastIndex) ?? 0,
      ]
      if (other > voterLastTerm || (other === voterLastTerm && candidateState.lastIndex >= inspect.lastIndex))
        return null
      return `${id}, whose log ends at ${inspect.lastIndex} in term ${voterLastTerm}, voted for ${vote}, whose log ends at ${candidateState.lastIndex} in term ${other}`
    }
  },
)

/** A member becomes candidate in a new term only after winning a pre-vote, or by leadership transfer. */
export const preVoteBeforeTerm = eachStep<RaftMachine>(
  'Pre-Vote Before Term',
  'Ongaro 2014 (thesis), section 9.6',
  () => {
    const terms = new Map<string, number>()
    return ({
      id,
      machine: {
        inspect: { role, term, preVotedTerm, isTransferCandidate },
      },
    }) => {
      if (role !== 'candidate' || terms.get(id) === term) return null
      terms.set(id, term)
      return preVotedTerm === term || isTransferCandidate
        ? null
        : `${id} stands in term ${term} without having asked whether it could win`
    }
  },
)

/** A leader that is no voter any more leads until that is committed, and no longer. */
export const removedLeaderStepsDown = eachStep<RaftMachine>(
  'Removed Leader Steps Down',
  'thesis, section 4.2.2',
  () =>
    ({ id, machine: { inspect } }) => {
      const {
        role,
        term,
        committed,
        membership: {
          index,
          configuration: { members, outgoing },
        },
      } = inspect
      if (role !== 'leader' || index > committed || outgoing !== null) return null
      const isVoter = members.some((member) => member.id === id && member.kind === 'voter')
      return isVoter
        ? null
        : `${id} goes on to lead term ${term}, although it is no voter since entry ${index}, which is committed`
    },
)
