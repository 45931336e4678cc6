/**
 * Raft invariants: committed and acknowledged entries are durable. Majorities are counted here independently, so that a
 * bug in core/quorum cannot hide.
 *
 * `outgoing` is C_old during joint consensus, and otherwise null. `logVersion` rises at each truncation. Checks run
 * after a simulated node's step, and return a description of the violation, or null.
 */
import type { Configuration, Member, PeerView, RaftInspector, RaftMachine } from '#managed/core/raft'
import { eachStep, type Invariant, type NodeView } from '../../invariant'
import { DurableLog } from './durable-log'

type Has = (id: string) => boolean

const count = (members: readonly Member[], has: Has): { voters: number; holders: number } => {
  const voters = members.filter(({ kind }) => kind !== 'learner')
  return { voters: voters.length, holders: voters.filter(({ id }) => has(id)).length }
}

/** True if `has` holds for a majority of the voters, in both halves of a joint configuration. */
const majorityHas = ({ members, outgoing }: Configuration, has: Has): boolean =>
  [members, outgoing ?? members].every((memberSet) => {
    const { voters, holders } = count(memberSet, has)
    return holders * 2 > voters
  })

/** True if `has` holds for some member of every quorum. */
const everyQuorumHas = ({ members, outgoing }: Configuration, has: Has): boolean =>
  [members, outgoing ?? members].some((memberSet) => {
    const { voters, holders } = count(memberSet, has)
    return (voters - holders) * 2 <= voters
  })

/** A follower's log is durable up to the leader's match index for it, as long as it is in the leader's term. */
export const acknowledgedIsDurable = eachStep<RaftMachine>(
  'Acknowledged Is Durable',
  'Ongaro and Ousterhout 2014, figure 2: persistent state is on stable storage before an answer',
  (world) => {
    const matches = new WeakMap<PeerView, number>()
    return ({ id, machine: { inspect } }) => {
      if (inspect.role !== 'leader') return null
      for (const peer of inspect.peers) {
        if (matches.get(peer) === peer.match) continue
        matches.set(peer, peer.match)
        const follower = world.nodes.find((node) => node.id === peer.id)?.machine.inspect
        // A follower in a later term may have replaced what it acknowledged in this one.
        if (follower?.term !== inspect.term) continue
        if (follower.persisted < peer.match)
          return `${id} takes ${peer.id} to hold ${peer.match}, of which only ${follower.persisted} is on its disk`
      }
      return null
    }
  },
)

/** The state that a member last reported. */
interface Reported {
  readonly incarnation: number
  readonly committed: number
  readonly configuration: Configuration
  readonly persisted: number
  readonly persistedTerm: number
  readonly installing: RaftInspector['installing']
}

/**
 * An entry that a leader commits is on a majority of disks, and an entry that a member reported as persisted survives a
 * restart. A leader may commit before its own write completes, since it counts itself only afterwards.
 */
export const committedIsDurable: Invariant<RaftMachine> = {
  name: 'CommittedIsDurable',
  source: 'TLA+ specification of etcd-io/raft; thesis, section 10.2.1',
  begin: (world) => {
    // Read the disks: a member's own report may be wrong, or refer to a log that has changed since.
    const disks = new Map<string, DurableLog>()
    const diskOf = (node: NodeView<RaftMachine>): DurableLog => {
      const disk = disks.get(node.id) ?? new DurableLog()
      disks.set(node.id, disk)
      return disk.catchUp(node)
    }
    const reported = new Map<string, Reported>()
    return {
      afterStep: ({ id, incarnation, machine: { inspect } }) => {
        const before = reported.get(id)
        const { role, committed, configuration, persisted, installing } = inspect
        reported.set(id, {
          incarnation,
          committed,
          configuration,
          persisted,
          persistedTerm: inspect.termOf(persisted) ?? 0,
          installing,
        })
        if (role !== 'leader' || before?.incarnation !== incarnation || committed <= before.committed) return null
        const term = inspect.termOf(committed)
        const has = (other: string): boolean =>
          world.nodes.some((node) => node.id === other && diskOf(node).has(committed, term))
        // One turn may commit by the old configuration, put the next one in force, and commit by that one.
        return majorityHas(before.configuration, has) || majorityHas(configuration, has)
          ? null
          : `${id} committed entry ${committed} of term ${term}, which is not on the disks of a majority`
      },
      afterRestart: ({ id, machine: { inspect } }) => {
        const { persisted, persistedTerm, installing } = reported.get(id) ?? {
          persisted: 0,
          persistedTerm: 0,
          installing: null,
        }
        // A leader's snapshot was durable but not yet installed. The entries after its index were not that leader's,
        // and are rightly discarded (Raft, section 7).
        if (
          installing !== null &&
          inspect.firstIndex === installing.index + 1 &&
          inspect.termOf(installing.index) === installing.term
        )
          return null
        const term = inspect.firstIndex > persisted ? persistedTerm : (inspect.termOf(persisted) ?? 0)
        return term === persistedTerm
          ? null
          : `${id} came back without entry ${persisted} of term ${persistedTerm}, which it had said to be durable`
      },
    }
  },
}

/**
 * Every quorum has a member whose log contains the committed prefix. Checked when a leader commits, and when a log is
 * truncated or recovered.
 */
export const quorumLogInv: Invariant<RaftMachine> = {
  name: 'QuorumLogInv',
  source: 'TLA+ specification of etcd-io/raft',
  begin: (world) => {
    const seen = new Map<
      string,
      { readonly logVersion: number; readonly committed: number; readonly configuration: Configuration }
    >()
    /** The newest entry that a leader was seen to commit, and by which configuration. */
    let newest: { readonly index: number; readonly term: number; readonly configuration: Configuration } | null = null

    const check = (): string | null => {
      if (newest === null) return null
      const { index, term, configuration } = newest
      const has = (id: string): boolean => {
        const node = world.nodes.find((each) => each.id === id)
        if (node === undefined) return false
        const { inspect } = node.machine
        if (inspect.firstIndex > index) return true
        // A crashed member has lost its unpersisted entries.
        return (node.isUp || inspect.persisted >= index) && inspect.termOf(index) === term
      }
      return everyQuorumHas(configuration, has)
        ? null
        : `there is a quorum without entry ${index} of term ${term}, which is committed`
    }

    const observe = ({ id, machine: { inspect } }: NodeView<RaftMachine>): boolean => {
      const before = seen.get(id)
      const { role, logVersion, committed, configuration } = inspect
      seen.set(id, { logVersion, committed, configuration })
      const hasCommitted = role === 'leader' && committed > Math.max(before?.committed ?? 0, newest?.index ?? 0)
      // Use the configuration that committed it: a change may have been appended in this very step.
      if (hasCommitted)
        newest = {
          index: committed,
          term: inspect.termOf(committed) ?? 0,
          configuration: before?.configuration ?? configuration,
        }
      return before?.logVersion !== logVersion || hasCommitted
    }

    return {
      afterStep: (node) => (observe(node) ? check() : null),
      afterRestart: (node) => {
        observe(node)
        return check()
      },
    }
  },
}
