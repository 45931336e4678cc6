/** What the simulator needs to know about a protocol beyond the `ProtocolMachine` interface. */
import type { Protocol, ProtocolMachine, ProtocolName } from '../../core/machine'
import type { Invariant } from '../invariant'
import type { ByzantineBehaviour, SimulationPlan } from '../plan'

/** The protocol within one simulation. */
export interface ProtocolUnderTest {
  /**
   * The protocol that `nodeId` runs, with the plan's options and any Byzantine behaviour. `isRebuild`: the node has
   * lost a disk.
   */
  open(nodeId: string, copy: number, isRebuild?: boolean): Protocol
  /** Registers a command as coming from a real client. */
  issued(command: Uint8Array): void
  /** Sets a Byzantine member's behaviour from now on; null makes it behave correctly. */
  behave(nodeId: string, behaviour: ByzantineBehaviour | null): void
  /** The Byzantine members. They echo every reply to a read, so a client accepts that of the first correct member. */
  readonly byzantineIds?: readonly string[]
  /** With tentative execution: creates a client's tally of the replies to one command. */
  readonly countReplies?: (() => ReplyCount) | null
}

/** A tally of replies. Both methods return the reply once enough members agree on it, and otherwise null. */
export interface ReplyCount {
  add(nodeId: string, reply: Uint8Array): Uint8Array | null
  addTentative(nodeId: string, reply: Uint8Array, view: number): Uint8Array | null
  /** No reply can reach a quorum any more, so the client must retry. */
  readonly isSplit: boolean
  /** False if the accepted reply is backed by too few members. */
  readonly hasQuorum: boolean
}

export interface Adapter {
  readonly name: ProtocolName
  readonly isLeaderless?: boolean
  begin(plan: SimulationPlan): ProtocolUnderTest
  /** The protocol's name for an epoch. `epochText` formats one, using a machine that knows the members. */
  readonly epochWord: 'term' | 'ballot' | 'view' | 'epoch'
  epochText(machine: ProtocolMachine, term: number): string
  readonly invariants: readonly Invariant<ProtocolMachine>[]
  /** Rises whenever a machine has replaced entries of its log; 0 for protocols that never do. */
  replacements(machine: ProtocolMachine): number
  /**
   * Whether any of these machines knows of a membership change that is uncommitted or not yet in force. Reads no disk.
   */
  isChangingMembers(machines: readonly ProtocolMachine[]): boolean
  /** f: how many members may be permanently damaged, down or Byzantine without stopping the group. */
  faultsMax(members: number): number
  /** How many equal replies of different members a client needs. */
  repliesNeeded(members: number): number
  /** The log segment size, for protocols whose records may be unusually large. */
  segmentBytes?(plan: SimulationPlan): number
  readonly supports: {
    readonly membership: boolean
    readonly transfer: boolean
    readonly byzantine: boolean
    readonly readsAnywhere: boolean
  }
}
