/**
 * Raft invariants on committed entries, applied entries and reads, across all members.
 *
 * Checks run after a simulated node's step, and return a description of the violation, or null. `LastSeen.replace`
 * stores a node's value and returns the previous one, or undefined after a restart.
 */
import type { RaftInspector, RaftMachine } from '#managed/core/raft'
import { eachStep, LastSeen, type Invariant, type NodeView } from '../../invariant'
import { fingerprintOf } from './logs'

/** An entry that some node considers committed. */
interface CommittedEntry {
  readonly term: number
  /** The term of the first node seen to consider it committed: an upper bound on the committing leader's term. */
  readonly seenInTerm: number
}

/** All entries that any node considers committed, by index, collected incrementally. */
export class CommittedEntries {
  readonly #entries: (CommittedEntry | undefined)[] = []
  readonly #seen = new LastSeen<number>()
  last = 0

  at(index: number): CommittedEntry | undefined {
    return this.#entries[index]
  }

  /**
   * Records the node's newly committed entries. Returns the first index that conflicts with an earlier commit, or null.
   */
  observe(node: NodeView<RaftMachine>): number | null {
    const { inspect } = node.machine
    const seen = this.#seen.replace(node, inspect.committed) ?? 0
    return inspect.committed > seen ? this.#record(inspect, Math.max(seen + 1, inspect.firstIndex)) : null
  }

  #record(inspect: RaftInspector, from: number): number | null {
    const { committed, term: seenInTerm } = inspect
    for (let index = from; index <= committed; index++) {
      const term = inspect.termOf(index)
      if (term === undefined) continue
      const before = this.#entries[index]
      if (before === undefined) this.#entries[index] = { term, seenInTerm }
      else if (before.term !== term) return index
    }
    this.last = Math.max(this.last, committed)
    return null
  }
}

/** A leader moves the commit index only to an entry of its own term; older ones are committed by what follows them. */
export const commitOfOwnTerm = eachStep<RaftMachine>(
  'Commit of Own Term',
  'Ongaro and Ousterhout 2014, section 5.4.2 and figure 8',
  () => {
    const seen = new LastSeen<{ readonly ledTerm: number; readonly committed: number }>()
    return (node) => {
      const { inspect } = node.machine
      const { role, term, committed } = inspect
      const before = seen.replace(node, { ledTerm: role === 'leader' ? term : 0, committed })
      // It must have led this term before the step: a new leader may have learned of commits as a follower in the same
      // step.
      if (
        role !== 'leader' ||
        before?.ledTerm !== term ||
        committed <= before.committed ||
        inspect.termOf(committed) === term
      )
        return null
      return `${node.id}, which leads term ${term}, committed entry ${committed} of term ${inspect.termOf(committed)}`
    }
  },
)

/**
 * If an entry is committed in a given term, it will be present in the logs of the leaders for all higher-numbered
 * terms.
 */
export const leaderCompleteness = eachStep<RaftMachine>(
  'Leader Completeness',
  'Ongaro and Ousterhout 2014, figure 3; section 5.4',
  () => {
    const committed = new CommittedEntries()
    const terms = new Map<string, number>()
    return (node) => {
      const { inspect } = node.machine
      const { role, term } = inspect
      if (role === 'leader' && terms.get(node.id) !== term) {
        terms.set(node.id, term)
        // LogInv covers the entries that it has committed itself.
        for (let index = Math.max(inspect.committed + 1, inspect.firstIndex); index <= committed.last; index++) {
          const entry = committed.at(index)
          if (entry !== undefined && entry.seenInTerm < term && inspect.termOf(index) !== entry.term) {
            return `${node.id} leads term ${term} without entry ${index} of term ${entry.term}, which is committed`
          }
        }
      }
      committed.observe(node)
      return null
    }
  },
)

/** Committed prefixes of any two members never conflict. */
export const logInv = eachStep<RaftMachine>('LogInv', 'TLA+ specification of etcd-io/raft', () => {
  const committed = new CommittedEntries()
  return (node) => {
    const index = committed.observe(node)
    if (index === null) return null
    return `${node.id} takes entry ${index} of term ${node.machine.inspect.termOf(index)} for committed; one of term ${committed.at(index)?.term} was committed there`
  }
})

/**
 * If a server has applied a log entry at a given index, no other server will ever apply a different log entry for the
 * same index.
 */
export const stateMachineSafety = eachStep<RaftMachine>(
  'State Machine Safety',
  'Ongaro and Ousterhout 2014, figure 3; section 5.4.3',
  () => {
    const applied: ({ readonly term: number; fingerprint: number | null } | undefined)[] = []
    const seen = new LastSeen<number>()
    return (node) => {
      const { inspect } = node.machine
      const from = (seen.replace(node, inspect.applied) ?? 0) + 1
      for (let index = Math.max(from, inspect.firstIndex); index <= inspect.applied; index++) {
        const term = inspect.termOf(index)
        if (term === undefined) continue
        const fingerprint = fingerprintOf(inspect.entryInMemory(index))
        const before = (applied[index] ??= { term, fingerprint })
        const isOther =
          before.term !== term ||
          (fingerprint !== null && before.fingerprint !== null && fingerprint !== before.fingerprint)
        if (isOther)
          return `${node.id} applied entry ${index} of term ${term}; another node had applied one of term ${before.term} there`
        before.fingerprint ??= fingerprint
      }
      return null
    }
  },
)

/** Defines an invariant that a field never decreases within one incarnation. */
const monotonic = (name: string, field: 'term' | 'committed' | 'applied', source: string): Invariant<RaftMachine> =>
  eachStep(name, source, () => {
    const seen = new LastSeen<number>()
    return (node) => {
      const value = node.machine.inspect[field]
      const before = seen.replace(node, value) ?? 0
      return value < before ? `the ${field} of ${node.id} went back from ${before} to ${value}` : null
    }
  })

export const commitMonotonic = monotonic(
  'Monotonic Commit',
  'committed',
  'Ongaro and Ousterhout 2014, figure 2: commitIndex increases monotonically',
)
export const appliedMonotonic = monotonic(
  'Monotonic Applied',
  'applied',
  'Ongaro and Ousterhout 2014, figure 2: lastApplied increases monotonically',
)

const FIGURE_2 = 'Ongaro and Ousterhout 2014, figure 2: currentTerm and votedFor are on stable storage before an answer'

/** The term never decreases, and a persisted term and vote survive a restart. */
export const termMonotonic: Invariant<RaftMachine> = {
  name: 'Monotonic Term',
  source: FIGURE_2,
  begin: (world) => {
    const running = monotonic('Monotonic Term', 'term', FIGURE_2).begin(world)
    const durable = new Map<string, RaftInspector['durable']>()
    return {
      afterStep: (node) => {
        durable.set(node.id, node.machine.inspect.durable)
        return running.afterStep(node)
      },
      afterRestart: ({ id, machine: { inspect } }) => {
        const { term, vote } = durable.get(id) ?? { term: 0, vote: null }
        if (inspect.term < term) return `${id} came back in term ${inspect.term}; term ${term} had been durable`
        if (inspect.term === term && vote !== null && inspect.vote !== vote)
          return `${id} came back without its vote for ${vote} in term ${term}`
        return null
      },
    }
  },
}

/** Reads older than this many turns have been served or dropped. */
const BOUNDS_MAX = 1000

/** The reads of one node since it started. */
interface Reads {
  readonly incarnation: number
  requested: number
  /** Reads from number `requested` on must reflect the index `committed`. */
  bounds: { readonly requested: number; readonly committed: number }[]
}

/**
 * A read is served from a state that includes everything that any member had committed before the read was requested.
 * Nothing else could have been acknowledged by then.
 */
export const readIndex = eachStep<RaftMachine>('Read Index', 'Ongaro 2014 (thesis), section 6.4', () => {
  let newest = 0
  const seen = new Map<string, Reads>()
  return ({
    id,
    incarnation,
    machine: {
      inspect: { readCount, servedReads, committed },
    },
  }) => {
    let reads = seen.get(id)
    if (reads?.incarnation !== incarnation) seen.set(id, (reads = { incarnation, requested: 0, bounds: [] }))
    if (readCount > reads.requested) {
      // What this very step committed was not committed when its reads came in.
      reads.bounds.push({ requested: reads.requested + 1, committed: newest })
      reads.requested = readCount
    }
    newest = Math.max(newest, committed)
    for (const served of servedReads) {
      const { index } = served
      const bound = reads.bounds.findLast((each) => each.requested <= served.readCount)?.committed ?? 0
      if (index < bound) return `${id} answers a read at ${index}; entry ${bound} was committed before it was asked for`
    }
    if (servedReads.length > 0 && reads.bounds.length > BOUNDS_MAX) reads.bounds = reads.bounds.slice(-BOUNDS_MAX / 2)
    return null
  }
})
