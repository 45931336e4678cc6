/**
 * Raft invariants on the contents of logs and on replication progress.
 *
 * `logVersion` rises at each truncation. A `stripped` entry is a witness's copy, without data. Checks run after a
 * simulated node's step, and return a description of the violation, or null. `LastSeen.replace` stores a node's value
 * and returns the previous one, or undefined after a restart.
 */
import type { Entry, PeerView, RaftMachine } from '#managed/core/raft'
import { eachStep, LastSeen } from '../../invariant'

/** A leader never overwrites or deletes entries in its log; it only appends new entries. */
export const leaderAppendOnly = eachStep<RaftMachine>(
  'Leader Append-Only',
  'Ongaro and Ousterhout 2014, figure 3; section 5.3',
  () => {
    const seen = new LastSeen<{
      readonly term: number
      readonly isLeaderOrCandidate: boolean
      readonly logVersion: number
      readonly lastIndex: number
    }>()
    return (node) => {
      const { term, role, logVersion, lastIndex } = node.machine.inspect
      // Candidates count too: a leader's log must extend the one that it campaigned with.
      const before = seen.replace(node, {
        term,
        isLeaderOrCandidate: role === 'leader' || role === 'candidate',
        logVersion,
        lastIndex,
      })
      if (role !== 'leader' || before?.isLeaderOrCandidate !== true || before.term !== term) return null
      return logVersion !== before.logVersion || lastIndex < before.lastIndex
        ? `${node.id}, which leads term ${term}, replaced entries of its own log`
        : null
    }
  },
)

/** The first observation of the entry with a given index and term. */
interface Seen {
  readonly term: number
  readonly prevTerm: number
  /** Null until a node was seen that holds it with its data in memory. */
  fingerprint: number | null
}

/**
 * If two logs contain an entry with the same index and term, then the logs are identical in all entries up through the
 * given index. By induction: an entry of one index and term is the same everywhere and follows an entry of the same
 * term everywhere.
 */
export const logMatching = eachStep<RaftMachine>(
  'Log Matching',
  'Ongaro and Ousterhout 2014, figure 3; section 5.3',
  () => {
    const entries: (Seen[] | undefined)[] = []
    const logs = new LastSeen<{ readonly logVersion: number; readonly lastIndex: number }>()

    const check = (
      id: string,
      index: number,
      term: number,
      prevTerm: number,
      entry: Entry | undefined,
    ): string | null => {
      const atIndex = (entries[index] ??= [])
      const same = atIndex.find((each) => each.term === term)
      const fingerprint = fingerprintOf(entry)
      if (same === undefined) {
        atIndex.push({ term, prevTerm, fingerprint })
        return null
      }
      if (same.prevTerm !== prevTerm)
        return `entry ${index} of term ${term} follows term ${prevTerm} on ${id} and term ${same.prevTerm} elsewhere`
      if (fingerprint !== null && same.fingerprint !== null && fingerprint !== same.fingerprint)
        return `entry ${index} of term ${term} is another one on ${id}`
      same.fingerprint ??= fingerprint
      return null
    }

    return (node) => {
      const { inspect } = node.machine
      const { logVersion, lastIndex, firstIndex, replacedFrom } = inspect
      const before = logs.replace(node, { logVersion, lastIndex })
      let from = firstIndex
      if (before?.logVersion === logVersion) from = before.lastIndex + 1
      // After exactly one truncation, recheck from there; after several, recheck the whole log.
      else if (before && before.logVersion + 1 === logVersion) from = Math.min(before.lastIndex + 1, replacedFrom)
      for (let index = Math.max(from, firstIndex); index <= lastIndex; index++) {
        const failure = check(
          node.id,
          index,
          inspect.termOf(index) ?? 0,
          inspect.termOf(index - 1) ?? 0,
          inspect.entryInMemory(index),
        )
        if (failure !== null) return failure
      }
      return null
    }
  },
)

/** FNV-1a over the kind, the length and the data; null where the data is not in memory. */
export function fingerprintOf(entry: Entry | undefined): number | null {
  if (entry === undefined || entry.kind === 'stripped') return null
  const { kind, data } = entry
  let hash = 0x811c9dc5 ^ kind.length ^ (data.length << 8)
  for (let i = 0; i < data.length; i++) hash = Math.imul(hash ^ (data[i] as number), 0x01000193)
  return hash >>> 0
}

/** Only applied entries are compacted, only committed ones are applied, and committed ones are in the log. */
export const logBounds = eachStep<RaftMachine>(
  'Snapshot <= Applied <= Commit <= Last',
  'Ongaro and Ousterhout 2014, section 7 and figure 2',
  () => (node) => {
    const { firstIndex, applied, committed, lastIndex } = node.machine.inspect
    if (firstIndex - 1 <= applied && applied <= committed && committed <= lastIndex) return null
    return `${node.id} begins behind ${firstIndex - 1}, has applied ${applied}, committed ${committed} and ends at ${lastIndex}`
  },
)

/** Within a leader's term, a follower's match index never decreases, and its next index is above it. */
export const progressOrder = eachStep<RaftMachine>(
  'Monotonic Match, Next Above Match',
  'Ongaro and Ousterhout 2014, figure 2: nextIndex and matchIndex',
  () => {
    // Keyed by the progress object, which is new for each term, and for a member that was re-added, perhaps with an
    // empty disk.
    const matches = new WeakMap<PeerView, number>()
    return ({ id, machine: { inspect } }) => {
      if (inspect.role !== 'leader') return null
      for (const peer of inspect.peers) {
        if (peer.next <= peer.match)
          return `${id} would send ${peer.id} entry ${peer.next}, which it holds already (match ${peer.match})`
        const before = matches.get(peer) ?? 0
        if (peer.match < before) return `${id} takes the match index of ${peer.id} back from ${before} to ${peer.match}`
        if (peer.match !== before) matches.set(peer, peer.match)
      }
      return null
    }
  },
)
