/**
 * PBFT invariants on the ordering and execution of requests, across all correct replicas.
 *
 * Each replica records its actions in a trace. `proposed` is an accepted pre-prepare, and `installed` a state transfer.
 * `entered` is a new view, whose `chosen` certificates were selected from those `given` in the view changes. Checks run
 * after a simulated node's step, and return a description of the violation, or null.
 */
import { toHex } from '#core/base'
import { REQUEST_WINDOW } from '#managed/core/pbft/limits'
import { LastSeen } from '../../invariant'
import { eachEntry } from './trace-cursor'

/** No two correct replicas commit, or execute, different batches at one sequence number. */
export const agreement = eachEntry(
  'Agreement',
  'Castro and Liskov, OSDI 1999, section 4.2 (invariant of committed-local); TOCS 2002, section 3',
  () => {
    const decided = new Map<number, { readonly digest: string; readonly by: string }>()
    return (entry, { id }) => {
      if (entry.kind !== 'committed' && entry.kind !== 'executed') return null
      const first = decided.get(entry.sequence)
      if (!first) decided.set(entry.sequence, { digest: entry.digest, by: id })
      if (!first || first.digest === entry.digest) return null
      return `${id} ${entry.kind} ${entry.digest.slice(0, 8)} at sequence number ${entry.sequence}, where ${first.by} has ${first.digest.slice(0, 8)}.`
    }
  },
)

/**
 * What is committed in one view is what every later view proposes at its sequence number: prepared certificates survive
 * view changes.
 */
export const carriedOver = eachEntry(
  'Prepared Certificates Survive View Changes',
  'Castro and Liskov, OSDI 1999, section 4.5.1; TOCS 2002, section 4.5.1',
  () => {
    const committed = new Map<number, { readonly view: number; readonly digest: string }>()
    const proposed = new Map<number, { readonly view: number; readonly digest: string }[]>()
    const describeConflict = (node: string, sequence: number, view: number, of: number): string =>
      `${node}: what was committed in view ${of} at sequence number ${sequence} is another batch in view ${view}.`
    return (entry, { id }) => {
      if (entry.kind !== 'committed' && entry.kind !== 'proposed') return null
      const { sequence, view, digest } = entry
      const known = committed.get(sequence)
      const all = proposed.get(sequence) ?? []
      if (entry.kind === 'committed') {
        if (!known || view < known.view) committed.set(sequence, { view, digest })
        const other = all.find((each) => each.view > view && each.digest !== digest)
        return other ? describeConflict(id, sequence, other.view, view) : null
      }
      if (known && view > known.view && known.digest !== digest) return describeConflict(id, sequence, view, known.view)
      if (!all.some((each) => each.view === view && each.digest === digest)) all.push({ view, digest })
      proposed.set(sequence, all)
      return null
    }
  },
)

/** Each request is executed at one sequence number, and each replica executes sequence numbers consecutively. */
export const executionOnce = eachEntry(
  'One Execution per Request',
  'Castro and Liskov, OSDI 1999, section 4.1 (exactly-once by time stamps) and 4.2 (execution in order)',
  () => {
    const executedAt = new Map<string, { readonly sequence: number; readonly ordinal: number }>()
    const last = new LastSeen<number>()
    let ordinal = 0
    return (entry, node) => {
      if (entry.kind !== 'executed' && entry.kind !== 'installed') return null
      const { sequence } = entry
      const before = last.replace(node, sequence)
      if (entry.kind !== 'executed') return null
      if (before !== undefined && sequence !== before + 1)
        return `${node.id} executed sequence number ${sequence} after ${before}.`
      const inBatch = new Set<string>()
      for (const { id, isRepeat } of entry.requests) {
        if (isRepeat) continue
        if (inBatch.has(id))
          return `${node.id} executed request ${id.slice(0, 8)} twice at sequence number ${sequence}.`
        inBatch.add(id)
        const known = executedAt.get(id)
        if (known?.sequence === sequence) continue
        // Replicas deduplicate within a window of requests. Beyond it, the state machine's sessions do.
        if (known && ordinal - known.ordinal < REQUEST_WINDOW) {
          return `${node.id} executed request ${id.slice(0, 8)} at sequence number ${sequence}; its place is ${known.sequence}.`
        }
        executedAt.set(id, { sequence, ordinal: ++ordinal })
      }
      return null
    }
  },
)

/**
 * A new view follows from valid view changes and, for each sequence number, adopts their prepared certificate of the
 * highest view.
 */
export const highestCertificate = eachEntry(
  'New Views Take the Highest Certificate',
  'Castro and Liskov, OSDI 1999, section 4.4 (computation of O)',
  () =>
    (entry, { id }) => {
      if (entry.kind === 'unfounded')
        return `${id} entered view ${entry.view} by a new-view that does not follow from valid view changes.`
      if (entry.kind !== 'entered') return null
      const higher = entry.chosen.find(({ sequence, view }) =>
        entry.given.some((each) => each.sequence === sequence && each.view > view),
      )
      return higher
        ? `${id} entered view ${entry.view} with the batch prepared in view ${higher.view} at sequence number ${higher.sequence}, where a later one was known.`
        : null
    },
)

const SHOWN_BYTES = 8

/** Every executed command was proposed by a client. Checked only if the run tracks proposals. */
export const validity = eachEntry(
  'Validity',
  'Castro and Liskov, OSDI 1999, section 4.2 (requests are authenticated by their clients)',
  (world) =>
    (entry, { id }) => {
      const invented =
        entry.kind === 'executed'
          ? entry.requests.find(({ command }) => world.wasProposed?.(command) === false)
          : undefined
      if (entry.kind !== 'executed' || !invented) return null
      return `${id} executed ${toHex(invented.command.subarray(0, SHOWN_BYTES))}… at sequence number ${entry.sequence}, which no client proposed.`
    },
)
