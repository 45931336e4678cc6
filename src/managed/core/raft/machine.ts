/**
 * Adapts `Raft` to the `ProtocolMachine` interface: encodes its messages and records, tracks where entries are stored,
 * and matches committed entries to proposal tokens.
 *
 * A _token_ is the number that identifies a pending local request. 0 means none. A _witness_ votes and acknowledges
 * entries, but stores no command data. Its commands are `stripped` entries, and its snapshots have no chunks. A _turn_
 * is one batch of inputs, after which their effects are executed.
 */
import { assert, ok, type Result } from '#core/base'
import type {
  Committed,
  Control,
  Effects,
  Frame,
  LogEntryView,
  LogRecord,
  MachineConfig,
  MachineRecovery,
  MachineStatus,
  Persist,
  ProposalRefusal,
  Protocol,
  ProtocolMachine,
  ReadAdmission,
  RecordLocation,
  RefusedProposal,
  SnapshotHead,
} from '../machine'
import type { GroupObservation, ReportedMember } from '#core/observation'
import { decodeMessage, encodeMessage } from './codec'
import { publicRole } from './describe'
import type { RaftInspector } from './inspect'
import { mayForce } from './force-members'
import { EntryLocations, type RecordMark } from '../log'
import { ProposalTokens } from './proposal-tokens'
import { Raft } from './raft'
import { toRecords } from './records'
import { LogRecovery, withRestartedTerm } from './recovery'
import type { AppendRequest } from './messages'
import { RAFT_OPTIONS, type RaftOptions } from './options'
import { encodeHardState, RECORD_TYPES } from './record-codec'
import type { Entry, Outgoing, PersistEffect, PlacedProposal, RecoveredLog, WriteCompletion } from './types'

const NO_FRAMES: readonly Frame[] = []
const NO_COMMITTED: readonly Committed[] = []
const LEADERSHIP_LOST: ProposalRefusal = { kind: 'unknown', why: 'leadership-lost' }
const TIMED_OUT: ProposalRefusal = { kind: 'unknown', why: 'timed-out' }
const BUSY: ProposalRefusal = { kind: 'busy' }
/** Election timeouts within which a forwarded proposal must be applied locally, or its outcome becomes unknown. */
const FORWARD_TIMEOUTS = 4

interface Completion {
  readonly write: WriteCompletion
  /** For each record, the log index at which its entries start or the log is reset; null for hard state. */
  readonly marks: readonly RecordMark[]
}

export const raftProtocol = (options: Partial<RaftOptions> = {}): Protocol<RaftMachine> => ({
  name: 'raft',
  recover: (config): MachineRecovery<RaftMachine> => {
    const locations = new EntryLocations(config.storage)
    const recovery = new LogRecovery(locations)
    return {
      record: (record) => recovery.record(record),
      snapshot: (head) => recovery.snapshot(head),
      finish: (): Result<RaftMachine, 'corrupt'> => {
        const { forcedMembers, restartedTerm = null } = options
        const recovered = recovery.finish()
        const log =
          recovered.ok && restartedTerm !== null ? withRestartedTerm(recovered.value, restartedTerm) : recovered
        const allowed =
          log.ok && forcedMembers ? mayForce(config.nodeId, config.members, log.value, forcedMembers) : ok()
        if (!allowed.ok) return allowed
        return log.ok ? ok(new RaftMachine(config, { ...RAFT_OPTIONS, ...options }, locations, log.value)) : log
      },
    }
  },
})

export class RaftMachine implements ProtocolMachine {
  readonly #config: MachineConfig
  readonly #raft: Raft
  readonly #locations: EntryLocations
  readonly #tokens = new ProposalTokens()
  #refused: RefusedProposal[] = []
  /**
   * True once this node has applied entries as a witness. It must then remain one, install a full snapshot, or stop.
   */
  #isStateless = false
  /**
   * Start of an old log that extended past the snapshot that replaced it. It is retained until the next snapshot: if
   * recovery found only its tail, it would mistake that for entries that follow the snapshot.
   */
  #replacedFrom: RecordLocation | null = null
  #lastAppend: { readonly message: AppendRequest; readonly frame: Uint8Array } | null = null

  constructor(config: MachineConfig, options: RaftOptions, locations: EntryLocations, recovered: RecoveredLog) {
    const { groupId, nodeId, members, random, snapshots, limits, timing } = config
    this.#config = config
    this.#locations = locations
    this.#isStateless = snapshots.latest()?.chunks === 0
    this.#raft = new Raft(
      { groupId, nodeId, members, random, reader: locations, snapshots, limits, options, ...timing },
      recovered,
    )
  }

  /** Read-only state for invariant checks. */
  get inspect(): RaftInspector {
    return this.#raft.inspect
  }

  tick(): void {
    this.#raft.step({ kind: 'tick' })
    this.#abandon(
      this.#tokens.expire(this.#raft.ticks - FORWARD_TIMEOUTS * this.#config.timing.electionTicks),
      TIMED_OUT,
    )
  }

  /** Handles a hint that a member's process has exited. */
  gone(memberId: string): void {
    this.#raft.step({ kind: 'gone', memberId })
  }

  /** An idle group may slow its ticks, unless they measure a lease. */
  get mayQuiesce(): boolean {
    return !this.#raft.isLeased
  }

  receive(from: string, bytes: Uint8Array): string | null {
    const message = decodeMessage(bytes)
    if (message === null) return null
    this.#raft.step({ kind: 'message', from, message })
    return message.kind
  }

  propose(commands: readonly Uint8Array[], tokens: readonly number[]): void {
    const { leaderId } = this.#raft
    const result = this.isStateless ? ({ kind: 'not-leader', leaderId } as const) : this.#raft.propose(commands, tokens)
    if (result.kind === 'forwarded') return
    let accepted = 0
    if (result.kind === 'appended' && result.accepted > 0) {
      accepted = result.accepted
      this.#tokens.appended(result.firstIndex, result.term, tokens, accepted)
    }
    const refusal: ProposalRefusal = result.kind === 'appended' ? BUSY : result
    for (let i = accepted; i < tokens.length; i++) this.#refused.push({ token: tokens[i] as number, refusal })
  }

  /** Starts a linearizable read. `here`: a follower serves it with the leader's read index instead of redirecting. */
  read(token: number, here = false): ReadAdmission {
    return this.isStateless ? { kind: 'not-leader', leaderId: this.#raft.leaderId } : this.#raft.read(token, here)
  }

  control(token: number, control: Control): void {
    this.#raft.step({ kind: 'control', token, control })
  }

  /** Records where in storage the records of a write were placed. */
  located(completion: unknown, locations: readonly RecordLocation[]): void {
    this.#locations.addAll((completion as Completion).marks, locations)
  }

  persisted(completion: unknown): void {
    this.#raft.step({ kind: 'persisted', completion: (completion as Completion).write })
  }

  applied(index: number): void {
    this.#raft.step({ kind: 'applied', index })
  }

  snapshotMeta(index: number): Uint8Array {
    return this.#raft.snapshotMeta(index)
  }

  get isStateless(): boolean {
    return this.#isStateless
  }

  snapshotDurable(head: SnapshotHead): void {
    this.#raft.step({ kind: 'snapshot-durable', index: head.index })
    this.#replacedFrom = null
    this.#locations.snapshotDurable(head.index)
    this.#locations.forgetBefore(this.#raft.log.firstIndex)
  }

  installed(head: SnapshotHead): void {
    if (this.#raft.log.lastIndex > head.index) this.#replacedFrom = this.oldestNeeded()
    this.#raft.step({ kind: 'installed', head })
    this.#isStateless = head.chunks === 0
    this.#abandon(this.#tokens.skipTo(head.index))
    this.#locations.clear()
  }

  installRefused(_head: SnapshotHead): void {
    this.#raft.step({ kind: 'install-refused' })
  }

  hardRecords(): readonly LogRecord[] {
    return [{ type: RECORD_TYPES.hardState, payload: encodeHardState(this.#raft.hardState) }]
  }

  oldestNeeded(): RecordLocation | null {
    return this.#replacedFrom ?? this.#locations.oldest()
  }

  get hasEffects(): boolean {
    return this.#raft.hasEffects || this.#refused.length > 0
  }

  drain(): Effects {
    const {
      persist,
      send,
      install,
      apply,
      safeReads,
      droppedReads,
      placed,
      refused: failedForwards,
      controls,
      events,
    } = this.#raft.drain()
    for (const proposal of placed) this.#trackForwarded(proposal, apply[0]?.index ?? null)
    const committed = this.#toCommitted(apply)
    if (!this.#tokens.isEmpty && events.some((event) => event.kind === 'role-changed' && event.role !== 'leader'))
      this.#abandon(this.#tokens.takeAll())
    if (events.some((event) => event.kind === 'leader-changed' && event.leaderId !== null))
      this.#abandon(this.#tokens.leaderChanged(this.#raft.term))
    this.#refused.push(...failedForwards)
    const refused = this.#refused
    if (refused.length > 0) this.#refused = []
    return {
      persist: persist && this.#toPersist(persist),
      send: this.#toFrames(send),
      install,
      apply: committed,
      checkpoint: false,
      refused,
      safeReads,
      droppedReads,
      controls,
      events,
    }
  }

  get members(): readonly ReportedMember[] {
    return this.#raft.members
  }

  status(): MachineStatus {
    const { log, term, role, leaderId } = this.#raft
    return {
      role: publicRole(this.#raft),
      isLeader: role === 'leader',
      term,
      leaderId,
      firstIndex: log.firstIndex,
      lastIndex: log.lastIndex,
      lastTerm: log.lastTerm,
      highestTerm: log.lastTerm,
      persistedIndex: log.persisted,
      committedIndex: log.committed,
      appliedIndex: log.applied,
    }
  }

  describe(): GroupObservation {
    return this.#raft.describe()
  }

  entries(from: number, to: number): readonly LogEntryView[] {
    return this.#raft
      .entries(from, to)
      .map(({ index, term, kind, data }) => ({ index, term, kind, command: kind === 'command' ? data : null }))
  }

  #toPersist(effect: PersistEffect): Persist {
    const { records, marks } = toRecords(effect, this.#config.limits.appendBytesMax)
    const completion: Completion = { write: effect.completion, marks }
    return { records, thenSend: this.#toFrames(effect.thenSend), completion }
  }

  #toFrames(outgoing: readonly Outgoing[]): readonly Frame[] {
    if (outgoing.length === 0) return NO_FRAMES
    const frames = outgoing.map(({ to, message }) => ({
      to,
      kind: message.kind,
      bytes: message.kind === 'append-request' ? this.#frameOfAppend(message) : encodeMessage(message),
    }))
    this.#lastAppend = null
    return frames
  }

  /** Up-to-date followers get identical messages, which are encoded only once. */
  #frameOfAppend(message: AppendRequest): Uint8Array {
    if (this.#lastAppend && isSameAppend(this.#lastAppend.message, message)) return this.#lastAppend.frame
    const frame = encodeMessage(message)
    this.#lastAppend = { message, frame }
    return frame
  }

  #toCommitted(entries: readonly Entry[]): readonly Committed[] {
    if (entries.length === 0) return NO_COMMITTED
    const lost: number[] = []
    for (const { kind } of entries) {
      if (kind === 'stripped') this.#isStateless = true
      assert(
        kind !== 'command' || !this.#isStateless,
        'a member that was a witness keeps no state: let it join under a new name with an empty folder',
      )
    }
    const committed = entries.map(({ index, term, kind, data }) => {
      const token = this.#tokens.take(index, term, lost)
      // The command committed, but a witness does not know its result.
      if (kind === 'stripped' && token !== 0) lost.push(token)
      return { index, command: kind === 'command' ? data : null, token: kind === 'stripped' ? 0 : token }
    })
    this.#abandon(lost)
    return committed
  }

  /**
   * Tracks a forwarded proposal whose index is now known. `firstToApply` is the first index of this turn's `apply`. An
   * earlier entry was applied before the leader's response arrived, so its result is lost.
   */
  #trackForwarded(proposal: PlacedProposal, firstToApply: number | null): void {
    if (proposal.index < (firstToApply ?? this.#raft.log.applied + 1)) this.#abandon([proposal.token])
    else this.#tokens.placed(proposal)
  }

  /** Fails proposals whose outcome this node will never learn. */
  #abandon(tokens: readonly number[], refusal = LEADERSHIP_LOST): void {
    for (const token of tokens) this.#refused.push({ token, refusal })
  }
}

/** Compares every entry, because an append for a witness differs only in the stripped commands. */
function isSameAppend(one: AppendRequest, other: AppendRequest): boolean {
  return (
    one.prevIndex === other.prevIndex &&
    one.term === other.term &&
    one.commit === other.commit &&
    one.entries.length === other.entries.length &&
    one.entries.every((entry, i) => entry === other.entries[i])
  )
}
