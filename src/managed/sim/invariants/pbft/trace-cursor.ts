/** Reads what correct replicas did since the last look, so that a step costs what it changed. */
import type { PbftMachine, TraceEntry } from '#managed/core/pbft'
import { eachStep, LastSeen, type Invariant, type NodeView, type World } from '../../invariant'

/** What only a broken replica notes. The bugs that are planted for tests do. */
type Misstep =
  /** The replica took in a frame that one replica signed and another carried. */
  | { readonly kind: 'relayed'; readonly from: string; readonly sender: string }
  /** The replica entered a view by a new-view that does not follow from valid view changes. */
  | { readonly kind: 'unfounded'; readonly view: number }

const NOTHING: readonly TraceEntry[] = []

export class TraceCursor {
  readonly #ends = new LastSeen<number>()

  /** Nothing for a liar, or for a node that has never started. */
  take(node: NodeView<PbftMachine>): readonly (TraceEntry | Misstep)[] {
    if (node.isByzantine || node.incarnation === 0) return NOTHING
    const { trace } = node.machine
    const from = this.#ends.replace(node, trace.end) ?? 0
    return from === trace.end ? NOTHING : trace.since(from)
  }
}

/** An invariant that looks at each thing that a correct replica did. */
export const eachEntry = (
  name: string,
  source: string,
  begin: (world: World<PbftMachine>) => (entry: TraceEntry | Misstep, node: NodeView<PbftMachine>) => string | null,
): Invariant<PbftMachine> =>
  eachStep(name, source, (world) => {
    const cursor = new TraceCursor()
    const check = begin(world)
    return (node) => {
      for (const entry of cursor.take(node)) {
        const broken = check(entry, node)
        if (broken !== null) return broken
      }
      return null
    }
  })
