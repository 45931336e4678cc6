/** Options of a Raft group. They are the same on all members, except for `forcedMembers`. */
import type { ReportedMember } from '#core/observation'

/**
 * Recovery from permanent quorum loss: this node unilaterally becomes the only voter. Entries that it never received
 * are lost, even if acknowledged. Use it on one survivor only. The lost members must never return with their old disks.
 */
export interface ForcedMembers {
  /** This node as the only voter, and the others as learners, which are promoted once they have caught up. */
  readonly members: readonly ReportedMember[]
  /** The last log index that the operator saw. It must match, so that the option takes effect only once. */
  readonly lastIndex: number
  readonly acceptDataLoss: true
}

export interface RaftOptions {
  /**
   * `index`: a quorum confirms each read (ReadIndex). `lease`: a leader that a quorum recently acknowledged serves
   * reads locally, assuming that clocks drift by less than `leaseDriftTicks` per election timeout.
   */
  readonly reads: 'index' | 'lease'
  /** By how many ticks the clocks of two members may differ over one election timeout. */
  readonly leaseDriftTicks: number
  /** Followers serve reads from their own state, after requesting a read index from the leader. */
  readonly followerReads: boolean
  /** Followers forward proposals to the leader. */
  readonly forwardProposals: boolean
  /**
   * Election priority by member id; default 0. A member waits one extra election timeout for each level below the
   * highest priority in its configuration.
   */
  readonly priorities: ReadonlyMap<string, number>
  /** Maximum lag at which a learner is promoted, after a catch-up round shorter than an election timeout. */
  readonly promoteWithinEntries: number
  /** The leader automatically leaves a joint configuration once it is committed. */
  readonly leavesJointByItself: boolean
  readonly forcedMembers: ForcedMembers | null
  /**
   * Resets exhausted terms (see `EPOCH_END`) to resume after this one, which must exceed the terms in all logs. It
   * voids earlier votes, so all members must get it while the whole group is stopped. A member whose terms are not
   * exhausted ignores it. Null on every other start.
   */
  readonly restartedTerm: number | null
}

export const RAFT_OPTIONS: RaftOptions = {
  reads: 'index',
  leaseDriftTicks: 2,
  followerReads: false,
  forwardProposals: false,
  priorities: new Map(),
  promoteWithinEntries: 1000,
  leavesJointByItself: true,
  forcedMembers: null,
  restartedTerm: null,
}
