/**
 * The mutable state of one Raft member, with its role and term transitions. The other modules here operate on it.
 *
 * A _token_ is the number that identifies a pending local request. A _turn_ is one batch of inputs, after which their
 * effects are executed. The _hard state_ is the persisted term, vote and commit index; the last is only a _hint_ (a
 * lower bound).
 */
import { assert, Inflights } from '#core/base'
import {
  EPOCH_HEADROOM,
  INDEX_HEADROOM,
  Ceiling,
  type ControlOutcome,
  type ReceivedSnapshot,
  type RefusedProposal,
  type SnapshotHead,
} from '../machine'
import type { Quorum } from '#core/quorum'
import { allMembers, memberOf, quorumOf, toReportedMembers, toConfiguration, type Member } from './configuration'
import type { IndexedConfiguration } from './configurations'
import { ForwardedProposals } from './forwarded-proposals'
import { Lease } from './lease'
import { RaftLog } from './log'
import { LogAges, ReadRounds, RemoteReads } from '../log'
import type { Message } from './messages'
import { Progress } from './progress'
import type {
  HardState,
  LogBase,
  Outgoing,
  PlacedProposal,
  RaftConfig,
  RaftEvent,
  RaftRole,
  RecoveredLog,
  SafeReads,
} from './types'

const NO_DATA = new Uint8Array(0)
/** The most extra election timeouts that a low-priority member waits. */
const PRIORITY_STEPS_MAX = 4
/** Election timeouts for which the leader keeps sending to a removed member, so that it learns of its removal. */
export const DEPARTURE_TIMEOUTS = 4

/** For invariant checks: a read index, and the sequence number of the last read that it serves. */
export interface ServedReads {
  readonly index: number
  readonly readCount: number
}

/** A leadership transfer in progress. */
export interface Transfer {
  readonly target: string
  readonly tokens: number[]
  readonly startedAtTick: number
  /** Once TimeoutNow is sent, this node no longer controls the outcome. */
  isTimeoutNowSent: boolean
  /** This node has stepped down, and waits to learn the new leader. */
  isSteppedDown: boolean
}

/** A partially received snapshot. */
export interface IncomingSnapshot {
  readonly from: string
  readonly head: SnapshotHead
  readonly chunks: Uint8Array[]
  bytes: number
}

export class RaftState {
  readonly config: RaftConfig
  readonly id: string
  /** With lease reads, this node withholds its vote until this tick, to protect the leader's lease. */
  promisedUntilTick: number
  readonly log: RaftLog
  /** Pending reads: `reads` on the leader, `remoteReads` on a follower that awaits a read index. */
  readonly reads = new ReadRounds()
  readonly remoteReads: RemoteReads
  readonly forwarded: ForwardedProposals
  readonly lease = new Lease()
  /** The highest terms and indexes accepted from peers. */
  readonly termCeiling: Ceiling
  readonly indexCeiling: Ceiling
  /** When the log reached each index, to report follower lag in seconds. Reset on becoming leader. */
  readonly ages = new LogAges()
  /** The configuration in effect. `quorum`, `self` and `members` are derived from it. */
  membership: IndexedConfiguration
  quorum: Quorum
  self: Member | undefined
  members: readonly Member[]
  term: number
  vote: string | null
  role: RaftRole = 'follower'
  leaderId: string | null = null
  ticks = 0
  electionElapsed = 0
  heartbeatElapsed = 0
  electionTimeoutTicks = 0
  /** The order in which voters campaign after a hint that the leader exited. Cleared by a new leader or term. */
  succession: { readonly order: readonly string[]; readonly sinceTick: number } | null = null
  readonly votes = new Map<string, boolean>()
  /** The previous leader triggered this candidacy with TimeoutNow. */
  isTransferCandidate = false
  /** The latest term for which this node won a pre-vote. */
  preVotedTerm = 0
  /** Replication progress of the other members. Valid only on the leader. */
  readonly peers = new Map<string, Progress>()
  uncommittedBytes = 0
  /** A tick has passed since the commit index was last persisted along with entries. */
  isCommitHintDue = false
  transfer: Transfer | null = null
  /** Token of the membership change that awaits commit; 0 if none. */
  changeToken = 0
  incoming: IncomingSnapshot | null = null
  /** The snapshot that the driver is installing. Nothing is appended or applied meanwhile. */
  installing: LogBase | null = null
  /** A complete snapshot to pass on for installation at the end of this turn. */
  install: ReceivedSnapshot | null = null
  /** A log reset that must be persisted before the next entries. */
  base: LogBase | null = null
  /** The highest commit index received from a leader. */
  leaderCommit = 0
  /**
   * A leader sent entries that conflict with committed ones. Valid until the commit index advances, for example by that
   * leader's snapshot.
   */
  contradicted: { readonly by: string; readonly committed: number } | null = null
  /** The current configuration removes this node. The event is emitted once it commits. */
  isRemovalPending = false
  #wasMember: boolean

  // The effects collected in this turn.
  sendNow: Outgoing[] = []
  sendWhenDurable: Outgoing[] = []
  safeReads: SafeReads[] = []
  /**
   * For invariant checks: the number of reads since startup, and those confirmed in this turn (`serving`) and the
   * previous one (`served`).
   */
  readCount = 0
  serving: ServedReads[] = []
  served: readonly ServedReads[] = []
  droppedReads: number[] = []
  /** Forwarded proposals to which the leader has assigned an index. */
  placedProposals: PlacedProposal[] = []
  refused: RefusedProposal[] = []
  controls: { token: number; outcome: ControlOutcome }[] = []
  events: RaftEvent[] = []
  /** Term and vote as of the latest completed write. */
  durable: Pick<HardState, 'term' | 'vote'>
  /** The hard state most recently submitted for writing. */
  #written: HardState

  constructor(config: RaftConfig, recovered: RecoveredLog) {
    this.config = config
    this.id = config.nodeId
    this.log = new RaftLog(
      recovered,
      { index: 0, configuration: toConfiguration(config.members) },
      config.reader,
      config.limits.logWindowBytesMax,
    )
    this.remoteReads = new RemoteReads(config.random)
    this.forwarded = new ForwardedProposals(config.random)
    this.termCeiling = new Ceiling(recovered.hardState.term, EPOCH_HEADROOM)
    this.indexCeiling = new Ceiling(recovered.lastIndex, INDEX_HEADROOM)
    this.membership = this.log.configurations.current
    const { configuration } = this.membership
    this.quorum = quorumOf(configuration)
    this.self = memberOf(configuration, this.id)
    this.members = allMembers(configuration)
    // A joining member starts with itself as a learner, and may replay older configurations that lack it.
    this.#wasMember = this.self !== undefined && (this.membership.index > 0 || this.self.kind !== 'learner')
    // A restarted member must assume that it acknowledged a lease just before it stopped.
    this.promisedUntilTick = recovered.hardState.term > 0 ? config.electionTicks : 0
    this.term = recovered.hardState.term
    this.vote = recovered.hardState.vote
    this.#written = recovered.hardState
    this.durable = recovered.hardState
    this.resetTimers()
  }

  resetTimers(): void {
    this.electionElapsed = 0
    this.heartbeatElapsed = 0
    const { electionTicks, random } = this.config
    this.electionTimeoutTicks = electionTicks + random.integer(0, electionTicks) + this.#priorityDelayTicks()
  }

  #priorityDelayTicks(): number {
    const own = this.priorityOf(this.id)
    let highest = own
    for (const { id, kind } of this.members) if (kind === 'voter') highest = Math.max(highest, this.priorityOf(id))
    return Math.min(PRIORITY_STEPS_MAX, highest - own) * this.config.electionTicks
  }

  priorityOf(id: string): number {
    return this.config.options.priorities.get(id) ?? 0
  }

  send(to: string, message: Message): void {
    this.sendNow.push({ to, message })
  }

  /** Sends a message once all writes so far are durable. */
  sendDurable(to: string, message: Message): void {
    this.sendWhenDurable.push({ to, message })
  }

  /** Returns the hard state to persist, or null if no write is needed. */
  takeHardState(withEntries: boolean): HardState | null {
    const isChanged = this.isHardStateChanged
    // Cap at the durable index: a write that replaces entries may be torn, and the hint must not cover the old ones.
    const commit = Math.max(this.#written.commit, Math.min(this.log.committed, this.log.persisted))
    const isHint = withEntries && this.isCommitHintDue && commit > this.#written.commit
    if (!isChanged && !isHint) return null
    this.isCommitHintDue = false
    this.#written = { ...this.hardStateNow, commit }
    return this.#written
  }

  /** The hard state that recovery needs if all earlier records are freed. */
  get hardStateNow(): HardState {
    return { term: this.term, vote: this.vote, commit: this.#written.commit }
  }

  get isHardStateChanged(): boolean {
    return this.term !== this.#written.term || this.vote !== this.#written.vote
  }

  becomeFollower(term: number, leaderId: string | null, why: string): void {
    this.#leaveRole(term)
    this.#setRole('follower', why)
    this.setLeader(leaderId)
  }

  /** PreVote tests whether an election could be won, without changing term or vote (thesis, section 9.6). */
  becomePreCandidate(): void {
    assert(this.role !== 'leader', 'a leader does not campaign')
    this.votes.clear()
    // This campaign is the node's own, even if a transfer triggered the previous one.
    this.isTransferCandidate = false
    this.resetTimers()
    this.#setRole('pre-candidate', 'nothing heard from a leader')
    this.setLeader(null)
  }

  becomeCandidate(why: string): void {
    assert(this.role !== 'leader', 'a leader does not campaign')
    this.#leaveRole(this.term + 1)
    this.vote = this.id
    this.#setRole('candidate', why)
    this.setLeader(null)
  }

  becomeLeader(): void {
    assert(this.role === 'candidate', 'a leader was a candidate')
    this.#leaveRole(this.term)
    this.peers.clear()
    this.ages.clear()
    this.lease.clear()
    this.syncPeers()
    this.#setRole('leader', 'a majority voted for this node')
    this.setLeader(this.id)
    // A leader commits only entries of its own term by counting replicas (Raft, section 5.4.2), so append a no-op.
    this.log.append({ index: this.log.lastIndex + 1, term: this.term, kind: 'no-op', data: NO_DATA })
  }

  /** Adopts the log's latest configuration, if it has changed. */
  syncConfiguration(): void {
    const membership = this.log.configurations.current
    if (membership === this.membership) return
    this.membership = membership
    const { configuration } = membership
    this.quorum = quorumOf(configuration)
    this.self = memberOf(configuration, this.id)
    this.members = allMembers(configuration)
    if (this.self !== undefined) this.#wasMember = true
    this.isRemovalPending = this.self === undefined && this.#wasMember
    this.events.push({ kind: 'members-changed', members: toReportedMembers(configuration), index: membership.index })
    if (this.role === 'leader') this.syncPeers()
  }

  /** On the leader, maintains a `Progress` for every other member, and temporarily for removed ones. */
  syncPeers(): void {
    const { inflightMessagesMax, inflightBytesMax } = this.config.limits
    const memberIds = new Set<string>()
    // A new member is probed with the entry that added it. At an election there is no entry to send yet.
    const next = this.role === 'leader' ? this.membership.index : this.log.lastIndex + 1
    for (const member of this.members) {
      if (member.id === this.id) continue
      memberIds.add(member.id)
      let progress = this.peers.get(member.id)
      // A re-added member may have an empty disk, so its old progress is discarded.
      if (progress === undefined || progress.departsAtTick !== null) {
        progress = new Progress(member.id, next, new Inflights(inflightMessagesMax, inflightBytesMax))
        progress.isRecentlyActive = true
        progress.roundTarget = this.log.lastIndex
        progress.roundStartedAtTick = this.ticks
        this.peers.set(member.id, progress)
      }
      progress.isWitness = member.kind === 'witness'
    }
    for (const progress of this.peers.values()) {
      if (!memberIds.has(progress.id))
        progress.departsAtTick ??= this.ticks + DEPARTURE_TIMEOUTS * this.config.electionTicks
    }
  }

  /** Emits `removed` once, when the removal is committed and this node has reached the leader's commit index. */
  reportRemoval(): void {
    if (!this.isRemovalPending || this.membership.index > this.log.committed || this.log.committed < this.leaderCommit)
      return
    this.isRemovalPending = false
    this.#wasMember = false
    this.events.push({ kind: 'removed', index: this.membership.index })
  }

  #leaveRole(term: number): void {
    assert(term >= this.term, 'a term never goes back')
    if (term !== this.term) {
      this.term = term
      this.vote = null
      this.events.push({ kind: 'term-changed', term })
    }
    if (this.role === 'leader') this.#stepDown()
    this.#abandonLeaderRequests('leadership-lost')
    this.votes.clear()
    this.succession = null
    this.isTransferCandidate = false
    this.uncommittedBytes = 0
    this.resetTimers()
  }

  #stepDown(): void {
    this.droppedReads.push(...this.reads.drop())
    if (this.transfer !== null) this.transfer.isSteppedDown = true
    if (this.changeToken !== 0)
      this.controls.push({ token: this.changeToken, outcome: { kind: 'unknown', why: 'leadership-lost' } })
    this.changeToken = 0
  }

  /** Fails the reads and proposals sent to a leader that may no longer respond. */
  #abandonLeaderRequests(why: 'leadership-lost'): void {
    this.remoteReads.drop(this.droppedReads)
    this.forwarded.abandonAll(why, this.refused)
  }

  endTransfer(outcome: ControlOutcome): void {
    for (const token of this.transfer?.tokens ?? []) this.controls.push({ token, outcome })
    this.transfer = null
  }

  #setRole(role: RaftRole, why: string): void {
    if (this.role === role) return
    this.role = role
    this.events.push({ kind: 'role-changed', role, term: this.term, why })
  }

  setLeader(leaderId: string | null): void {
    if (this.leaderId === leaderId) return
    this.leaderId = leaderId
    this.succession = null
    this.#abandonLeaderRequests('leadership-lost')
    if (leaderId !== null && this.transfer?.isSteppedDown === true) {
      this.endTransfer(
        leaderId === this.transfer.target ? { kind: 'done' } : { kind: 'unknown', why: 'leadership-lost' },
      )
    }
    this.events.push({ kind: 'leader-changed', leaderId, term: this.term })
  }
}
