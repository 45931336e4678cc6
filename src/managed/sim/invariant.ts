/** What must hold after every step: see invariants/<protocol>/, named as in the literature. */
import type { LogRecord, PositionVector, ProtocolMachine } from '../core/machine'
import type { StoreOperation } from '../core/replication/keys'

/** A node as an invariant sees it. */
export interface NodeView<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly id: string
  /** Rises with every restart: what is only in memory may go back then. */
  readonly incarnation: number
  readonly isUp: boolean
  /** A liar by plan: nothing is asked of it, and nothing it says counts as said by a correct node. */
  readonly isByzantine: boolean
  /** Of the running incarnation; of the last one where the node is down. */
  readonly machine: Machine
  /**
   * What its disk has made durable since it last started, behind what was found then; where the run keeps account of
   * it.
   */
  readonly durable?: readonly LogRecord[]
  /** How many of the first durable records it has told the log to give back. */
  readonly released?: number
  /** How often it was given an empty disk. */
  readonly refills?: number
}

export interface World<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly nodes: readonly NodeView<Machine>[]
  /** Where a configuration group decides: its members, and all that a request under way could make members. */
  readonly configuration?: { readonly possibleMembers: readonly string[] } | null
  /** True if a client of this run proposed exactly these bytes, at any node; where the run keeps account of it. */
  wasProposed?(command: Uint8Array): boolean
}

/** The running check of one simulation. It keeps what it needs, so that one step costs what the step changed. */
export interface InvariantCheck<Machine extends ProtocolMachine = ProtocolMachine> {
  /** `node` has taken inputs and drained its effects. A sentence that says what is broken and for whom, or null. */
  afterStep(node: NodeView<Machine>): string | null
  /** `node` came back from its disk. */
  afterRestart?(node: NodeView<Machine>): string | null
  /** `node`, a member of a store, is answering a write with this position. */
  afterAcknowledged?(node: NodeView<Machine>, operation: StoreOperation, position: PositionVector): string | null
}

export interface Invariant<Machine extends ProtocolMachine = ProtocolMachine> {
  /** As in the literature: "Election Safety". */
  readonly name: string
  /** Paper and section. */
  readonly source: string
  begin(world: World<Machine>): InvariantCheck<Machine>
}

/** An invariant that looks at nodes after their steps only. */
export const eachStep = <Machine extends ProtocolMachine>(
  name: string,
  source: string,
  begin: (world: World<Machine>) => InvariantCheck<Machine>['afterStep'],
): Invariant<Machine> => ({ name, source, begin: (world) => ({ afterStep: begin(world) }) })

/** What a check saw last of each node. */
export class LastSeen<Seen> {
  readonly #seen = new Map<string, { readonly incarnation: number; seen: Seen }>()

  /** Notes what is seen now. Returns what was seen before; undefined where the node has started since. */
  replace({ id, incarnation }: Pick<NodeView, 'id' | 'incarnation'>, seen: Seen): Seen | undefined {
    const before = this.#seen.get(id)
    if (before?.incarnation !== incarnation) {
      this.#seen.set(id, { incarnation, seen })
      return undefined
    }
    const last = before.seen
    before.seen = seen
    return last
  }
}
