/**
 * PBFT (Castro and Liskov) as a pure, synchronous `ProtocolMachine`. In each turn the driver feeds in inputs, then
 * calls `drain` for the effects.
 *
 * Safety depends on five rules:
 *
 * - Only messages signed by their sender count, and each replica counts once.
 * - A replica persists before it sends: the pre-prepare and batch before its prepare, the prepared certificate before
 *   its commit, and its view-change message before broadcasting it.
 * - It accepts one pre-prepare per view and sequence number.
 * - It enters a view only after recomputing the new-view's content itself.
 * - It discards only what a stable checkpoint covers.
 *
 * A _statement_ is a signed protocol message, such as a prepare. A _marker_ is a no-op that is ordered like a request,
 * and that linearizable reads wait for. A _token_ is the number that identifies a pending local request. types.ts
 * documents the messages.
 */
import { unreachable } from '#core/base'
import type {
  Control,
  Effects,
  LogEntryView,
  LogRecord,
  MachineStatus,
  ProtocolMachine,
  ReadAdmission,
  RecordLocation,
  SnapshotHead,
} from '../machine'
import type { GroupObservation, ReportedMember } from '#core/observation'
import { receiveBatch, receiveEntries, receiveFetch, receiveFetchBatch, receiveStable, receiveStatus } from './catch-up'
import { receiveCheckpoint, snapshotDurable, snapshotMeta, trimLog } from './checkpoints'
import { decodeFrame } from './codec'
import { control } from './control'
import { describe, entries, firstIndex, lastIndex, persistedIndex } from './describe'
import { canExecute, executeCommitted } from './execution'
import { fingerprintOf } from './fingerprint'
import type { RecordLocations } from './locations'
import { countOwnNewView, receiveNewView, receiveRelayedNewView } from './view-entry'
import {
  canPropose,
  proposeBatches,
  receiveCommit,
  receiveEvidence,
  receivePrepare,
  receivePrePrepare,
  tryCommit,
  tryPrepare,
} from './ordering'
import { Outputs, type OwnStatement, type WriteCompletion } from './outputs'
import { receiveViewQuery, receiveViewReport } from './rebuild'
import { newViewRecord, rebuildRecord, stableRecord, viewChangeRecord } from './records'
import { canForward, needsMarker, forwardRequests, placeMarker, propose, receiveRequest } from './requests'
import { installed, installRefused, receiveChunk, receiveFetchChunk, receiveOffer } from './transfer'
import type { PbftState } from './state'
import { receiveSuspicion, roleOf } from './suspicions'
import { canExecuteTentatively, executeTentatively } from './tentative'
import { tick } from './timers'
import type { Trace } from './trace'
import type { SignedMessage } from './types'
import { countOwnViewChange, receiveViewChange } from './view-change'

export class PbftMachine implements ProtocolMachine {
  readonly #state: PbftState
  readonly #locations: RecordLocations
  /** The latest view whose buffered frames have been dispatched. */
  #replayedView: number

  /** Called by `PbftRecovery`. */
  constructor(state: PbftState, locations: RecordLocations) {
    this.#state = state
    this.#locations = locations
    this.#replayedView = state.view
  }

  tick(): void {
    tick(this.#state)
    this.#replay()
  }

  /** Returns the message kind for metrics, even if the message is ignored; null if it is malformed. */
  receive(from: string, bytes: Uint8Array): string | null {
    const decoded = decodeFrame(bytes)
    if (decoded === null) return null
    // The transport's sender must be the signer. Other replicas' messages are relayed only inside certificates.
    if (this.#state.group.positionOf(from) !== decoded.sender || decoded.sender === this.#state.me)
      return decoded.message.kind
    const peer = this.#state.peers[decoded.sender]
    if (!peer) return decoded.message.kind
    peer.lastContactTick = this.#state.ticks
    this.#dispatch(decoded, bytes)
    this.#replay()
    return decoded.message.kind
  }

  /** Dispatches the frames that were buffered for the view just entered. */
  #replay(): void {
    const state = this.#state
    while (state.phase === 'active' && this.#replayedView !== state.view) {
      this.#replayedView = state.view
      for (const { frame } of state.future.take(state.view)) {
        const decoded = decodeFrame(frame)
        if (decoded) this.#dispatch(decoded, frame)
      }
    }
  }

  #dispatch(decoded: SignedMessage, frame: Uint8Array): void {
    const state = this.#state
    const { sender, message } = decoded
    switch (message.kind) {
      case 'pre-prepare':
      case 'prepare':
      case 'commit':
        if (message.view > state.view || (message.view === state.view && state.phase === 'changing'))
          state.future.add(sender, message.view, frame)
        if (message.view !== state.view || state.phase === 'changing') return
        if (message.kind === 'pre-prepare') return receivePrePrepare(state, sender, message, frame)
        return message.kind === 'prepare'
          ? receivePrepare(state, sender, message)
          : receiveCommit(state, sender, message)
      case 'checkpoint':
        return receiveCheckpoint(state, sender, message)
      case 'view-change':
        return receiveViewChange(state, sender, message, frame, () => state.group.isSigned(decoded))
      case 'new-view':
        return receiveNewView(state, sender, message, frame, () => state.group.isSigned(decoded))
      case 'request':
      case 'status':
      case 'fetch':
      case 'entries':
      case 'stable':
      case 'offer':
      case 'fetch-chunk':
      case 'chunk':
      case 'fetch-batch':
      case 'batch':
      case 'evidence':
      case 'suspicion':
      case 'passed-on':
      case 'ask-view':
      case 'tell-view':
        if (state.group.isSigned(decoded)) this.#dispatchSigned(decoded)
        return
      default:
        return unreachable(message)
    }
  }

  #dispatchSigned({ sender, message, signature }: SignedMessage): void {
    const state = this.#state
    switch (message.kind) {
      case 'request':
        return receiveRequest(state, sender, message)
      case 'status':
        return receiveStatus(state, sender, message)
      case 'fetch':
        return receiveFetch(state, sender, message)
      case 'entries':
        return receiveEntries(state, sender, message)
      case 'stable':
        return receiveStable(state, message.certificate)
      case 'offer':
        return receiveOffer(state, sender, message)
      case 'fetch-chunk':
        return receiveFetchChunk(state, sender, message)
      case 'chunk':
        return receiveChunk(state, sender, message)
      case 'fetch-batch':
        return receiveFetchBatch(state, sender, message)
      case 'batch':
        return receiveBatch(state, message)
      case 'evidence':
        return receiveEvidence(state, message)
      case 'suspicion':
        return receiveSuspicion(state, sender, message.view, signature)
      case 'passed-on':
        return receiveRelayedNewView(state, message)
      case 'ask-view':
        return receiveViewQuery(state, sender, message)
      case 'tell-view':
        return receiveViewReport(state, sender, message)
      default:
        return
    }
  }

  propose(commands: readonly Uint8Array[], tokens: readonly number[]): void {
    propose(this.#state, commands, tokens)
  }

  read(token: number): ReadAdmission {
    const state = this.#state
    if (state.readsWaiting >= state.config.limits.readsWaitingMax) return { kind: 'busy' }
    state.readsForNext.push(token)
    state.readsWaiting++
    return { kind: 'waiting' }
  }

  control(token: number, request: Control): void {
    const outcome = control(this.#state, token, request)
    if (outcome) this.#state.out.controls.push({ token, outcome })
  }

  /** Records where in storage the records of a write were placed, and how long each is needed. */
  located(completion: unknown, locations: readonly RecordLocation[]): void {
    for (const [i, need] of (completion as WriteCompletion).needs.entries()) {
      const location = locations[i]
      if (location !== undefined) this.#locations.add(need, location)
    }
  }

  persisted(completion: unknown): void {
    const { own, stable } = completion as WriteCompletion
    this.#state.durableStable = Math.max(this.#state.durableStable, stable)
    for (const statement of own) this.#countOwn(statement)
    this.#replay()
  }

  /** Counts this replica's own message, now durable. For a view-change or new-view, `signature` is the whole frame. */
  #countOwn(own: OwnStatement): void {
    const state = this.#state
    if (own.kind === 'view-change') return countOwnViewChange(state, own.signature, own.view)
    if (own.kind === 'new-view') return countOwnNewView(state, own.signature)
    state.noteSent(own.kind, own)
    const slot = state.slots.get(own.sequence)
    if (!slot || own.view !== state.view || state.phase !== 'active') return
    const vote = { view: own.view, sender: state.me, digest: own.digest, signature: own.signature }
    if (own.kind === 'prepare') slot.prepares.add({ ...vote, proposal: slot.proposal?.signature ?? null })
    if (own.kind === 'commit') slot.commits.add({ ...vote, proposal: null })
    else slot.hasVoted = true
    tryPrepare(state, slot)
    tryCommit(state, slot)
  }

  applied(index: number): void {
    this.#state.applied = Math.max(this.#state.applied, index)
    trimLog(this.#state)
  }

  snapshotMeta(index: number, snapshot: Uint8Array): Uint8Array {
    return snapshotMeta(this.#state, index, snapshot)
  }

  snapshotDurable(head: SnapshotHead): void {
    this.#locations.finishRewrite()
    snapshotDurable(this.#state, head)
  }

  installed(head: SnapshotHead): void {
    this.#locations.finishRewrite()
    installed(this.#state, head)
  }

  installRefused(head: SnapshotHead): void {
    installRefused(this.#state, head)
  }

  /** The records to rewrite after a snapshot, because older ones are then freed. */
  hardRecords(): readonly LogRecord[] {
    const { ownViewChange, newViewFrame, stable, isRebuilding, votesFromView } = this.#state
    this.#locations.beginRewrite()
    const records: LogRecord[] = []
    if (newViewFrame) records.push(newViewRecord(newViewFrame))
    if (ownViewChange) records.push(viewChangeRecord(ownViewChange))
    if (stable.sequence > 0) records.push(stableRecord(stable))
    if (isRebuilding) records.push(rebuildRecord(votesFromView))
    return records
  }

  oldestNeeded(): RecordLocation | null {
    // Records are freed only once the checkpoint's certificate is durable. Otherwise a crash could lose both.
    return this.#locations.oldest(this.#state.durableStable)
  }

  get hasEffects(): boolean {
    const state = this.#state
    return (
      state.out.hasAny ||
      canExecute(state) ||
      canExecuteTentatively(state) ||
      canPropose(state) ||
      canForward(state) ||
      needsMarker(state)
    )
  }

  drain(): Effects {
    const state = this.#state
    placeMarker(state)
    proposeBatches(state)
    forwardRequests(state)
    executeCommitted(state)
    executeTentatively(state)
    const { out } = state
    state.out = new Outputs()
    const isWriting = out.records.length > 0 || out.thenSend.length > 0 || out.own.length > 0
    const completion: WriteCompletion = { own: out.own, needs: out.needs, stable: state.stable.sequence }
    return {
      persist: isWriting ? { records: out.records, thenSend: out.thenSend, completion } : null,
      send: out.send,
      undoTentative: out.undoTentative,
      install: out.install,
      apply: out.apply,
      checkpoint: out.isCheckpointDue,
      refused: out.refused,
      safeReads: out.safeReads,
      droppedReads: out.droppedReads,
      controls: out.controls,
      events: out.events,
      tentative: out.tentative,
    }
  }

  get members(): readonly ReportedMember[] {
    return this.#state.config.members
  }

  status(): MachineStatus {
    const state = this.#state
    const role = roleOf(state)
    return {
      role,
      isLeader: role === 'leader',
      term: state.view,
      leaderId: state.phase === 'active' ? state.group.idOf(state.primary) : null,
      firstIndex: firstIndex(state),
      lastIndex: lastIndex(state),
      persistedIndex: persistedIndex(state),
      committedIndex: state.committed,
      appliedIndex: state.applied,
    }
  }

  describe(): GroupObservation {
    return describe(this.#state)
  }

  entries(from: number, to: number): readonly LogEntryView[] {
    return entries(this.#state, from, to)
  }

  /** Sequence numbers in (low, high] are accepted. */
  get watermarks(): { readonly low: number; readonly high: number } {
    return { low: this.#state.stable.sequence, high: this.#state.highWatermark }
  }

  /** False during a view change. */
  get isInView(): boolean {
    return this.#state.phase === 'active'
  }

  /** True if this replica must not vote in the current view, because it lost the record of its earlier votes. */
  get isSilent(): boolean {
    return this.#state.isSilent
  }

  /** True if this replica lost its log and does not fully participate yet. */
  get isRebuilding(): boolean {
    return this.#state.isRebuilding
  }

  get view(): number {
    return this.#state.view
  }

  /** How many may be faulty, and how many make a quorum. */
  get quorum(): { readonly faultsMax: number; readonly size: number } {
    return this.#state.group.quorum
  }

  /** A canonical string of the state, for the model checker. */
  get fingerprint(): string {
    return fingerprintOf(this.#state)
  }

  /** Protocol events for the simulator's invariants. Empty in production. */
  get trace(): Trace {
    return this.#state.trace
  }
}
