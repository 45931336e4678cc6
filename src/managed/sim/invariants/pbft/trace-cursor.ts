/** Reads the action traces of correct PBFT replicas incrementally, for the invariants. */
import type { PbftMachine, TraceEntry } from '#managed/core/pbft'
import { eachStep, hasNeverStarted, LastSeen, type Invariant, type NodeView, type World } from '../../invariant'

/** Trace entries that only a replica with a planted bug records. */
type BugEntry =
  /** The replica accepted a frame that one replica signed and another sent. */
  | { readonly kind: 'relayed'; readonly from: string; readonly sender: string }
  /** The replica entered a view by a new-view that does not follow from valid view changes. */
  | { readonly kind: 'unfounded'; readonly view: number }

const NOTHING: readonly TraceEntry[] = []

export class TraceCursor {
  readonly #ends = new LastSeen<number>()

  /** Returns the entries since the last call; none for a Byzantine node or one that has never started. */
  unread(node: NodeView<PbftMachine>): readonly (TraceEntry | BugEntry)[] {
    if (node.isByzantine || hasNeverStarted(node)) return NOTHING
    const { trace } = node.machine
    const from = this.#ends.replace(node, trace.end) ?? 0
    return from === trace.end ? NOTHING : trace.since(from)
  }
}

/** Defines an invariant that checks each trace entry of a correct replica. */
export const eachEntry = (
  name: string,
  source: string,
  begin: (world: World<PbftMachine>) => (entry: TraceEntry | BugEntry, node: NodeView<PbftMachine>) => string | null,
): Invariant<PbftMachine> =>
  eachStep(name, source, (world) => {
    const cursor = new TraceCursor()
    const check = begin(world)
    return (node) => {
      for (const entry of cursor.unread(node)) {
        const failure = check(entry, node)
        if (failure !== null) return failure
      }
      return null
    }
  })
