/** The interface of safety invariants, which are checked after every step. See invariants/<protocol>/. */
import type { LogRecord, PositionVector, ProtocolMachine } from '../core/machine'
import type { LeaderlessOperation } from '../core/replication/keys'

/** A node as an invariant sees it. */
export interface NodeView<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly id: string
  /** Incremented at every restart, when volatile state may regress. */
  readonly incarnation: number
  readonly isUp: boolean
  /** The plan makes it Byzantine: no invariant applies to it, and its messages are not those of a correct node. */
  readonly isByzantine: boolean
  /** The machine of the running incarnation, or of the last one while the node is down. */
  readonly machine: Machine
  /** The records recovered at its last start, then those made durable since. Absent if the run does not track them. */
  readonly durable?: readonly LogRecord[]
  /** How many leading records of `durable` the node has released for deletion. */
  readonly released?: number
  /** How often it was rebuilt from an empty disk. */
  readonly rebuilds?: number
}

export const hasNeverStarted = (node: Pick<NodeView, 'incarnation'>): boolean => node.incarnation === 0

export interface World<Machine extends ProtocolMachine = ProtocolMachine> {
  readonly nodes: readonly NodeView<Machine>[]
  /** With a configuration group: the current members, plus all that an in-flight request could add. */
  readonly configuration?: { readonly possibleMembers: readonly string[] } | null
  /** True if a client proposed exactly these bytes, at any node. Absent if the run does not track proposals. */
  wasProposed?(command: Uint8Array): boolean
}

/** One invariant's checker in one simulation. It is incremental: a step costs only as much as it changed. */
export interface InvariantCheck<Machine extends ProtocolMachine = ProtocolMachine> {
  /** `node` has handled inputs and drained its effects. Returns a description of the violation, or null. */
  afterStep(node: NodeView<Machine>): string | null
  /** `node` has recovered from its disk. */
  afterRestart?(node: NodeView<Machine>): string | null
  /** `node`, a member of a leaderless group, is acknowledging a write with this position. */
  afterAcknowledged?(node: NodeView<Machine>, operation: LeaderlessOperation, position: PositionVector): string | null
}

export interface Invariant<Machine extends ProtocolMachine = ProtocolMachine> {
  /** As in the literature: "Election Safety". */
  readonly name: string
  /** Paper and section. */
  readonly source: string
  begin(world: World<Machine>): InvariantCheck<Machine>
}

/** Defines an invariant that needs only `afterStep`. */
export const eachStep = <Machine extends ProtocolMachine>(
  name: string,
  source: string,
  begin: (world: World<Machine>) => InvariantCheck<Machine>['afterStep'],
): Invariant<Machine> => ({ name, source, begin: (world) => ({ afterStep: begin(world) }) })

/** The value that a check last observed at each node, reset by a restart. */
export class LastSeen<Seen> {
  readonly #seen = new Map<string, { readonly incarnation: number; seen: Seen }>()

  /** Stores the current value. Returns the previous one, or undefined if the node has restarted since. */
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
