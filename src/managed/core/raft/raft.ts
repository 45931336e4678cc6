/**
 * The Raft core: pure and synchronous, modelled on etcd-io/raft with asynchronous storage writes. In each turn the
 * caller passes inputs to `step`, then calls `drain` for the effects: one write, messages, and entries to apply. Inputs
 * of a turn share that write and those messages; this batching provides the throughput.
 *
 * Safety depends on four rules:
 *
 * - A vote or acknowledgement is sent only after its write is durable (`persist.thenSend`).
 * - A write's completion carries its term and last entry, and is ignored if those entries were replaced.
 * - The leader replicates before its own write is durable, but counts itself only afterwards.
 * - Only entries of the leader's own term are committed by counting replicas.
 *
 * A _token_ is the number that identifies a pending local request. The _log base_ is the point after which the log
 * starts: a snapshot's last index, its term and its configuration. A _witness_ votes and acknowledges entries, but
 * stores no command data.
 */
import { assert, unreachable } from '#core/base'
import { frameRefused } from '../machine'
import type { GroupObservation, ReportedMember } from '#core/observation'
import { toReportedMembers } from './configuration'
import { encodeSnapshotMeta } from './configuration-codec'
import { describe } from './describe'
import {
  campaign,
  checkQuorum,
  isOwnTurn,
  mayCampaign,
  memberGone,
  ownVoteDurable,
  receiveVoteRequest,
  receiveVoteResponse,
} from './election'
import { receiveAppend, receiveHeartbeat } from './follower'
import { forceMembers } from './force-members'
import { forward, receiveProposeRequest, receiveProposeResponse } from './forwarding'
import { RaftInspector } from './inspect'
import {
  hasEntriesForWitness,
  markActive,
  propose,
  receiveAppendResponse,
  receiveHeartbeatResponse,
  replicate,
  tickLeader,
  updateCommit,
} from './leader'
import { entryBytes, type RaftLog } from './log'
import { control, leaveJointConfiguration } from './membership'
import type { Message } from './messages'
import {
  requestReadIndex,
  beginReads,
  hasReadsToBegin,
  read,
  receiveReadRequest,
  receiveReadResponse,
  expireLeaderRequests,
} from './reads'
import { installed, installRefused, receiveSnapshotChunk } from './snapshot-receiver'
import { receiveSnapshotResponse } from './snapshot-sender'
import { refusalOf } from './refusal'
import { RaftState } from './state'
import { receiveTimeoutNow, tickTransfer } from './transfer'
import type {
  Effects,
  Entry,
  HardState,
  PersistEffect,
  ProposeResult,
  RaftConfig,
  RaftInput,
  RaftRole,
  ReadAdmission,
  RecoveredLog,
  WriteCompletion,
} from './types'

const NO_ENTRIES: readonly Entry[] = []

type FollowerMessage = Extract<
  Message,
  { kind: 'append-response' | 'heartbeat-response' | 'snapshot-response' | 'read-request' | 'propose-request' }
>

export class Raft {
  readonly #state: RaftState
  /** Read-only state for invariant checks. */
  readonly inspect: RaftInspector

  constructor(config: RaftConfig, recovered: RecoveredLog) {
    assert(
      config.electionTicks > config.heartbeatTicks && config.heartbeatTicks > 0,
      'an election timeout is longer than a heartbeat',
    )
    const { reads, leaseDriftTicks, forcedMembers, restartedTerm } = config.options
    assert(
      reads !== 'lease' || (leaseDriftTicks >= 1 && config.electionTicks - leaseDriftTicks > config.heartbeatTicks),
      'the drift bound is at least one tick, and the lease minus that bound outlasts a heartbeat',
    )
    this.#state = new RaftState(config, recovered)
    this.inspect = new RaftInspector(this.#state)
    // Operator recovery: `forcedMembers` overrides a lost quorum, and `restartedTerm` resets exhausted terms.
    if (forcedMembers !== null) forceMembers(this.#state, forcedMembers)
    // Advance to the next term, so that it is persisted before any message carries it.
    if (recovered.hardState.term === restartedTerm)
      this.#state.becomeFollower(restartedTerm + 1, null, 'its terms were restarted')
  }

  get role(): RaftRole {
    return this.#state.role
  }

  get term(): number {
    return this.#state.term
  }

  get leaderId(): string | null {
    return this.#state.leaderId
  }

  /** True if the group uses lease reads. */
  get isLeased(): boolean {
    return this.#state.config.options.reads === 'lease'
  }

  /** Ticks since startup. */
  get ticks(): number {
    return this.#state.ticks
  }

  /** The members of the current configuration. */
  get members(): readonly ReportedMember[] {
    return toReportedMembers(this.#state.membership.configuration)
  }

  /** Term, vote and commit index. They must be rewritten after a snapshot, because older records are then freed. */
  get hardState(): HardState {
    return this.#state.hardStateNow
  }

  get log(): Pick<RaftLog, 'firstIndex' | 'lastIndex' | 'lastTerm' | 'persisted' | 'committed' | 'applied'> {
    return this.#state.log
  }

  /** Returns the entries in [from, to) that are in the log. */
  entries(from: number, to: number): readonly Entry[] {
    const { log } = this.#state
    const found: Entry[] = []
    const end = Math.min(to, log.lastIndex + 1)
    for (let at = Math.max(from, log.firstIndex); at < end;) {
      const run = log.slice(at, end, Infinity)
      for (const entry of run) found.push(entry)
      at += run.length
    }
    return found
  }

  step(input: RaftInput): void {
    switch (input.kind) {
      case 'tick':
        return this.#tick()
      case 'gone':
        return memberGone(this.#state, input.memberId)
      case 'message':
        return this.#receive(input.from, input.message)
      case 'persisted':
        return this.#persisted(input.completion)
      case 'applied':
        return this.#state.log.appliedTo(input.index)
      case 'snapshot-durable':
        return this.#compact(input.index)
      case 'installed':
        return installed(this.#state, input.head)
      case 'install-refused':
        return installRefused(this.#state)
      case 'control':
        return control(this.#state, input.token, input.control)
      default:
        return unreachable(input)
    }
  }

  /**
   * The leader appends the commands, and this turn's effects write and replicate them. A follower forwards them if
   * `forwardProposals` is set, and tracks them by `tokens`.
   */
  propose(commands: readonly Uint8Array[], tokens: readonly number[] = []): ProposeResult {
    return this.#state.role === 'leader' ? propose(this.#state, commands) : forward(this.#state, commands, tokens)
  }

  /**
   * Starts a linearizable read. `token` is returned in `safeReads` or `droppedReads`. `here`: a follower serves it with
   * the leader's read index instead of redirecting.
   */
  read(token: number, here = false): ReadAdmission {
    return read(this.#state, token, here)
  }

  /** Leaves a committed joint configuration, if the leader does not do so automatically. False if there is none. */
  leaveJoint(): boolean {
    return leaveJointConfiguration(this.#state)
  }

  /** Returns the metadata for a snapshot at the applied `index`. */
  snapshotMeta(index: number): Uint8Array {
    const { log } = this.#state
    const term = log.term(index)
    assert(term !== undefined && index <= log.applied, 'the snapshot index is applied and still in the log')
    return encodeSnapshotMeta({ term, configuration: log.configurations.asOf(index).configuration })
  }

  /** True if `drain` would return any effect. */
  get hasEffects(): boolean {
    const state = this.#state
    return (
      state.log.hasUnpersisted ||
      (state.log.hasToApply && state.installing === null) ||
      state.isHardStateChanged ||
      state.sendNow.length > 0 ||
      state.sendWhenDurable.length > 0 ||
      state.safeReads.length > 0 ||
      state.droppedReads.length > 0 ||
      state.events.length > 0 ||
      state.base !== null ||
      state.install !== null ||
      state.placedProposals.length > 0 ||
      state.refused.length > 0 ||
      state.controls.length > 0 ||
      hasReadsToBegin(state) ||
      (state.role === 'leader' && hasEntriesForWitness(state))
    )
  }

  /** Returns the effects of all inputs since the last call. The caller must execute all of them. */
  drain(): Effects {
    const state = this.#state
    if (state.role === 'leader') {
      replicate(state)
      beginReads(state)
    } else {
      requestReadIndex(state)
    }
    if (state.isRemovalPending) state.reportRemoval()
    const effects: Effects = {
      persist: this.#takePersist(),
      send: state.sendNow,
      install: state.install,
      apply: this.#takeCommitted(),
      safeReads: state.safeReads,
      droppedReads: state.droppedReads,
      placed: state.placedProposals,
      refused: state.refused,
      controls: state.controls,
      events: state.events,
    }
    state.install = null
    // Expose this turn's confirmed reads to the invariant checks.
    state.served = state.serving
    if (state.served.length > 0) state.serving = []
    if (effects.send.length > 0) state.sendNow = []
    if (effects.safeReads.length > 0) state.safeReads = []
    if (effects.droppedReads.length > 0) state.droppedReads = []
    if (effects.placed.length > 0) state.placedProposals = []
    if (effects.refused.length > 0) state.refused = []
    if (effects.controls.length > 0) state.controls = []
    if (effects.events.length > 0) state.events = []
    return effects
  }

  describe(): GroupObservation {
    return describe(this.#state)
  }

  #takePersist(): PersistEffect | null {
    const state = this.#state
    const entries = state.log.takeUnpersisted()
    const hardState = state.takeHardState(entries.length > 0)
    const { base } = state
    const thenSend = state.sendWhenDurable
    if (entries.length === 0 && hardState === null && base === null && thenSend.length === 0) return null
    state.base = null
    if (thenSend.length > 0) state.sendWhenDurable = []
    // Writes complete in order, so this completion also covers the entries of earlier writes.
    const completion = { term: state.term, vote: state.vote, index: state.log.lastIndex, logTerm: state.log.lastTerm }
    return { hardState, base, entries, thenSend, completion }
  }

  #tick(): void {
    const state = this.#state
    state.ticks++
    state.electionElapsed++
    state.isCommitHintDue = true
    if (state.role === 'leader') {
      if (state.electionElapsed >= state.config.electionTicks) {
        state.electionElapsed = 0
        checkQuorum(state)
      }
      // CheckQuorum may have made it step down.
      if ((state.role as RaftRole) === 'leader') tickLeader(state)
    } else {
      // `isOwnTurn`: the leader's process has exited, and this member is next in line to campaign early.
      if ((state.electionElapsed >= state.electionTimeoutTicks || isOwnTurn(state)) && mayCampaign(state))
        campaign(state)
      expireLeaderRequests(state)
      if (state.transfer !== null) tickTransfer(state)
    }
  }

  #persisted(completion: WriteCompletion): void {
    const state = this.#state
    state.durable = completion
    // ABA problem: the last entry of a write from an earlier term may have been replaced and then appended again. Every
    // term change causes a new write, whose completion reports what is durable.
    if (completion.term !== state.term) return
    const hasAdvanced = state.log.persistedTo(completion.index, completion.logTerm)
    if (state.role === 'candidate') ownVoteDurable(state)
    else if (state.role === 'leader' && hasAdvanced) updateCommit(state)
  }

  /** A snapshot at `index` is durable. */
  #compact(index: number): void {
    const { log, config } = this.#state
    log.compact(index, config.limits.trailingEntriesMax)
  }

  #takeCommitted(): readonly Entry[] {
    const state = this.#state
    if (state.installing !== null) return NO_ENTRIES
    const entries = state.log.takeCommitted(state.config.limits.applyBytesMax)
    if (state.uncommittedBytes > 0) {
      // Entries of earlier terms were never added to the count.
      for (const entry of entries)
        if (entry.term === state.term && entry.kind === 'command') state.uncommittedBytes -= entryBytes(entry)
    }
    return entries
  }

  #receive(from: string, message: Message): void {
    const state = this.#state
    if (from === state.id) return
    const refusal = refusalOf(state, from, message)
    if (refusal !== null) return void state.events.push(frameRefused(from, refusal))
    switch (message.kind) {
      case 'pre-vote-request':
      case 'vote-request':
        return receiveVoteRequest(state, from, message)
      case 'pre-vote-response':
      case 'vote-response':
        return receiveVoteResponse(state, from, message)
      case 'append-request':
      case 'heartbeat-request':
      case 'snapshot-chunk':
        if (message.term < state.term) return this.#deposeStaleLeader(from)
        if (message.term > state.term) state.becomeFollower(message.term, from, `${from} leads a later term`)
        if (message.kind === 'append-request') return receiveAppend(state, from, message)
        return message.kind === 'heartbeat-request'
          ? receiveHeartbeat(state, from, message)
          : receiveSnapshotChunk(state, from, message)
      case 'timeout-now':
        return receiveTimeoutNow(state, from, message)
      case 'read-response':
      case 'propose-response': {
        if (message.term !== state.term || from !== state.leaderId) return
        return message.kind === 'read-response'
          ? receiveReadResponse(state, message)
          : receiveProposeResponse(state, message)
      }
      default:
        return this.#receiveAtLeader(from, message)
    }
  }

  /** Handles messages from a follower to the leader. */
  #receiveAtLeader(from: string, message: FollowerMessage): void {
    const state = this.#state
    if (message.term > state.term) return state.becomeFollower(message.term, null, `${from} is in a later term`)
    if (message.term < state.term || state.role !== 'leader') return
    const progress = markActive(state, from)
    if (progress === undefined) return
    switch (message.kind) {
      case 'append-response':
        return receiveAppendResponse(state, progress, message)
      case 'heartbeat-response':
        return receiveHeartbeatResponse(state, progress, message)
      case 'snapshot-response':
        return receiveSnapshotResponse(state, progress, message)
      case 'read-request':
        return receiveReadRequest(state, from, message)
      case 'propose-request':
        return receiveProposeRequest(state, progress, message)
      default:
        return unreachable(message)
    }
  }

  /**
   * With PreVote and CheckQuorum, a partitioned member with a higher term is ignored by the others, and rejects their
   * leader. Responding with the higher term makes that leader step down, and the next election reunites the group.
   */
  #deposeStaleLeader(from: string): void {
    const { term } = this.#state
    this.#state.sendDurable(from, {
      kind: 'append-response',
      term,
      rejected: false,
      index: 0,
      hintIndex: 0,
      hintTerm: 0,
    })
  }
}
