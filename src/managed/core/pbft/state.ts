/**
 * The mutable state of one PBFT replica, with helpers to sign and send. The other modules here operate on it.
 *
 * A _statement_ is a pre-prepare, prepare, commit or checkpoint. A _proposal_ is a pre-prepare without its batch. A
 * _suspicion_ is a signed call for a view change. A _marker_ is a no-op request that linearizable reads wait for. The
 * `note…` calls only record events for the simulator's invariant checks.
 */
import { backoff, toHex } from '#core/base'
import type { MachineConfig } from '../machine'
import { encodeBody, encodeStatement, encodeStatementFrame, type Unsigned } from './codec'
import { EMPTY_BATCH } from './batch'
import { FutureFrames } from './future-frames'
import { Group } from './group'
import {
  CHECKPOINT_INTERVAL_MAX,
  CHECKPOINTS_UNWRITTEN_MAX,
  DOUBLINGS_MAX,
  NEW_VIEW_BYTES_MAX,
  PIPELINE_MAX,
  REPORTS_REMEMBERED,
  TIMEOUT_ELECTIONS,
} from './limits'
import { Outputs, type OwnStatement } from './outputs'
import { proofOf, type SignedStatement } from './proof'
import { RequestPool } from './request-pool'
import { RequestWindow } from './request-window'
import { Slot } from './slot'
import { Trace, type TraceEntry } from './trace'
import type {
  Checkpoint,
  CheckpointCertificate,
  CommittedEntry,
  Evidence,
  MessageKind,
  Offer,
  PbftOptions,
  Proposal,
  SignatureOf,
  Statement,
  StatementKind,
  ViewChange,
} from './types'
import type { SnapshotMeta } from './snapshot-meta'

export const INITIAL: CheckpointCertificate = { sequence: 0, digest: new Uint8Array(32), signatures: [] }

/** What is known about a peer, mostly from its last status message (the heartbeat). */
export interface PeerState {
  /** Null if no message has arrived yet. */
  lastContactTick: number | null
  view: number
  isChanging: boolean
  stable: number
  executed: number
  /** Responses to its fetches in this tick, for rate limiting. */
  responseCount: number
  /** The tick at which a view-change or new-view was last retransmitted to it. */
  viewResentAtTick: number | null
}

/** An incoming state transfer. */
export interface Transfer {
  readonly source: number
  readonly offer: Offer
  readonly meta: SnapshotMeta
  readonly chunks: (Uint8Array | null)[]
  bytes: number
  received: number
  readonly sinceTick: number
  progressTick: number
}

/** A snapshot that this replica offered to another replica (pins.ts). */
export interface Pin {
  readonly offer: Offer
  readonly chunks: readonly (Uint8Array | null)[]
  usedAtTick: number
}

/** Estimated bytes of a prepared certificate and of a signature in it. */
const CERTIFICATE_BYTES = 140
const SIGNATURE_BYTES = 67

/** The largest power of two up to the limit for which a quorum of full view changes fits in a new-view frame. */
export function defaultCheckpointInterval(quorum: number): number {
  let interval = CHECKPOINT_INTERVAL_MAX
  while (
    interval > 2 &&
    2 * interval * quorum * (CERTIFICATE_BYTES + SIGNATURE_BYTES * (quorum - 1)) > NEW_VIEW_BYTES_MAX
  )
    interval /= 2
  return interval
}

export class PbftState {
  readonly config: MachineConfig
  readonly group: Group
  readonly authenticate: (command: Uint8Array) => boolean
  readonly checkpointInterval: number
  /** The distance between the low and high watermarks. */
  readonly windowSize: number
  readonly pipelineMax: number
  readonly isTentative: boolean
  /** Unexecuted requests. */
  readonly pool: RequestPool
  /** Buffered messages of views not entered yet. */
  readonly future: FutureFrames
  readonly peers: PeerState[]
  /** Whether events are recorded in `trace`. */
  readonly isWatched: boolean
  readonly trace = new Trace()
  out = new Outputs()
  ticks = 0

  view = 0
  phase: 'active' | 'changing' = 'active'
  /** Ticks without progress in this phase. */
  timer = 0
  /** Doublings of the timeout. Each view change adds one, and fast execution removes them. */
  attempts = 0
  /** Commit time: ticks from the pre-prepare to the execution, as last measured. */
  commitTicks = 0
  viewSinceTick = 0
  /** The latest view whose primary was proven to equivocate, and the evidence. */
  accusedView = -1
  evidence: Evidence | null = null
  /** The current view's new-view message; null in view 0 and during a view change. */
  newViewFrame: Uint8Array | null = null
  /** On the primary: its new-view is durable, and may be retransmitted. */
  isNewViewDurable = false
  ownViewChange: Uint8Array | null = null
  /** Each replica's latest suspicion, for this view or a later one. */
  readonly suspicions = new Map<number, { readonly view: number; readonly signature: Uint8Array }>()
  /** Each replica's latest valid view-change, for this view or a later one. */
  readonly viewChanges = new Map<number, { readonly message: ViewChange; readonly frame: Uint8Array }>()

  /** During a rebuild (rebuild.ts), the first view in which this replica may vote. Otherwise 0. */
  votesFromView = 0
  /** During a rebuild: the nonce of the view query, and the lowest view that each replica reported for it. */
  nonce: Uint8Array | null = null
  readonly reportedViews = new Map<number, number>()

  /** The last stable checkpoint: the low watermark. */
  stable: CheckpointCertificate = INITIAL
  /** The latest stable checkpoint whose certificate is durable. */
  durableStable = 0
  readonly slots = new Map<number, Slot>()
  /** The highest sequence number that has a pre-prepare in this view. */
  highest = 0
  /** The last sequence number that this replica assigned as primary. */
  lastProposed = 0
  /** Consecutive committed entries: those still to execute, and recent ones for lagging replicas. */
  readonly log = new Map<number, CommittedEntry>()
  logBytes = 0
  /** The last sequence number passed to the driver for execution. */
  executed = 0
  applied = 0
  /** The batch that was executed tentatively, and is neither committed nor rolled back yet. */
  tentative: { readonly sequence: number; readonly digest: Uint8Array } | null = null
  /** Everything up to here is committed. */
  committed = 0
  /** The request window: ids of recently executed requests, to skip duplicates. */
  window = new RequestWindow()
  /** Checkpoint messages above the stable checkpoint, by sender. */
  readonly checkpoints = new Map<number, Checkpoint[]>()
  /** Index of the latest durable snapshot. Checkpoint messages are signed only up to it. */
  durableSnapshot = 0
  /** The latest checkpoint announced to others, for invariant checks. */
  lastAnnounced = 0
  /** This replica's own checkpoint digests, from the stable checkpoint on. */
  readonly ownCheckpoints = new Map<number, Uint8Array>()
  /** Encoded request windows at checkpoints whose snapshot is not written yet. */
  readonly windowsAt = new Map<number, Uint8Array>()

  transfer: Transfer | null = null
  /** State transfers that timed out since the last successful one. */
  transferTimeouts = 0
  /** The index of the snapshot that the driver is installing. */
  installing: number | null = null
  installSource = 0
  /** The replica last chosen to fetch from. */
  fetchSource = 0
  /** Replicas that were sent a fetch, and have not offered a snapshot since. */
  readonly offersAwaited = new Set<number>()
  /** `committed` at the previous heartbeat, to detect a stall. */
  committedAtHeartbeat = 0
  /** Pinned snapshots, by the replica that fetches them. */
  readonly pins = new Map<number, Pin>()

  /** Reads that wait for the next marker. */
  readsForNext: number[] = []
  readsWaiting = 0
  /** The read marker in flight. */
  markerId: string | null = null
  readonly #reported = new Set<string>()
  transferLeadership: { readonly token: number; readonly view: number; readonly sinceTick: number } | null = null

  constructor(config: MachineConfig, options: PbftOptions) {
    this.config = config
    const voters = config.members.filter((member) => member.voter).map((member) => member.id)
    this.group = new Group(config.groupId, config.nodeId, voters, options.signer)
    this.authenticate = options.authenticate ?? (() => true)
    this.isWatched = options.isWatched ?? false
    this.checkpointInterval = options.checkpointInterval ?? defaultCheckpointInterval(this.group.quorum.size)
    this.windowSize = options.windowSize ?? 2 * this.checkpointInterval
    this.pipelineMax = options.pipelineMax ?? PIPELINE_MAX
    this.isTentative = options.tentative === true
    const count = this.group.replicas.length
    this.pool = new RequestPool(count)
    this.future = new FutureFrames(count)
    this.peers = Array.from({ length: count }, () => ({
      lastContactTick: null,
      view: 0,
      isChanging: false,
      stable: 0,
      executed: 0,
      responseCount: 0,
      viewResentAtTick: null,
    }))
  }

  get me(): number {
    return this.group.me
  }

  get primary(): number {
    return this.group.primaryOf(this.view)
  }

  get isPrimary(): boolean {
    return this.primary === this.me
  }

  /** True if this replica lost its log and does not fully participate yet. */
  get isRebuilding(): boolean {
    return this.votesFromView > 0
  }

  /** True if it must not vote: before losing its log, it may have voted in this view or left it. */
  get isSilent(): boolean {
    return this.view < this.votesFromView
  }

  get highWatermark(): number {
    return this.stable.sequence + this.windowSize
  }

  /** True if so many snapshots await the disk that further execution would exhaust memory. */
  get isDiskBehind(): boolean {
    return this.windowsAt.size >= CHECKPOINTS_UNWRITTEN_MAX
  }

  /** True if execution is waiting for catch-up or for the disk, which is not the primary's fault. */
  get isBehind(): boolean {
    return (
      this.isDiskBehind || this.installing !== null || this.transfer !== null || this.executed < this.stable.sequence
    )
  }

  /** Ticks without progress until this replica suspects the primary. */
  get timeoutTicks(): number {
    return backoff(TIMEOUT_ELECTIONS * this.config.timing.electionTicks, Math.min(this.attempts, DOUBLINGS_MAX))
  }

  /** Returns the state of a sequence number, creating it if needed. Every slot knows the null request's batch. */
  slot(sequence: number): Slot {
    let slot = this.slots.get(sequence)
    if (!slot) {
      slot = new Slot(sequence)
      slot.addBatch(this.group.batchDigest(sequence, EMPTY_BATCH), EMPTY_BATCH)
      this.slots.set(sequence, slot)
    }
    return slot
  }

  /** Signs and encodes any message other than a statement. */
  frame(message: Unsigned): Uint8Array {
    const signed = encodeBody(this.me, message)
    return encodeStatementFrame(signed, this.group.sign(signed), null)
  }

  /** Signs a statement. `signed` is the bytes that the signature covers. */
  statement(
    kind: StatementKind,
    subject: Omit<Statement, 'kind'>,
  ): { readonly signed: Uint8Array; readonly signature: Uint8Array } {
    const { view, sequence, digest } = subject
    const signed = encodeStatement(this.me, { kind, view, sequence, digest })
    return { signed, signature: this.group.sign(signed) }
  }

  sendFrame(to: number, kind: MessageKind, bytes: Uint8Array): void {
    if (to !== this.me) this.out.send.push({ to: this.group.idOf(to), kind, bytes })
  }

  sendTo(to: number, message: Unsigned): void {
    if (to !== this.me) this.sendFrame(to, message.kind, this.frame(message))
  }

  broadcastFrame(kind: MessageKind, bytes: Uint8Array, when: 'now' | 'durable'): void {
    const frames = when === 'now' ? this.out.send : this.out.thenSend
    for (const [i, to] of this.group.replicas.entries()) if (i !== this.me) frames.push({ to, kind, bytes })
  }

  broadcast(message: Unsigned): void {
    this.broadcastFrame(message.kind, this.frame(message), 'now')
  }

  /** Counts this replica's own message once all writes so far are durable. */
  countWhenDurable(statement: OwnStatement): void {
    this.out.own.push(statement)
  }

  /** Reports misbehaviour, suppressing recent duplicates, because a Byzantine replica may repeat itself. */
  misbehaviour(replica: number, what: string, proof?: Uint8Array): void {
    const key = `${replica} ${what}`
    if (this.#reported.has(key)) return
    if (this.#reported.size >= REPORTS_REMEMBERED) this.#reported.clear()
    this.#reported.add(key)
    this.out.events.push({
      kind: 'misbehaviour',
      nodeId: this.group.idOf(replica),
      what,
      ...(proof === undefined ? {} : { proof }),
    })
  }

  /** Reports, with proof, that a replica signed two conflicting statements. */
  contradiction(replica: number, what: string, one: SignedStatement, other: SignedStatement): void {
    this.misbehaviour(replica, what, proofOf(replica, one, other))
  }

  note(entry: TraceEntry): void {
    if (this.isWatched) this.trace.note(entry)
  }

  noteCertificate(
    kind: 'prepared' | 'committed',
    subject: Omit<Proposal, 'signature'>,
    signatures: readonly SignatureOf[],
  ): void {
    if (!this.isWatched) return
    const signers = signatures.map(({ replica }) => this.group.idOf(replica))
    const primary = this.group.idOf(this.group.primaryOf(subject.view))
    this.trace.note({
      kind,
      view: subject.view,
      primary,
      sequence: subject.sequence,
      digest: toHex(subject.digest),
      signers,
    })
  }

  noteAnnounced(sequence: number): void {
    if (sequence <= this.lastAnnounced) return
    this.lastAnnounced = sequence
    this.note({ kind: 'checkpoint-sent', sequence })
  }

  noteTentative(sequence: number, view: number, digest: Uint8Array): void {
    if (this.isWatched) this.trace.note({ kind: 'executed-tentatively', view, sequence, digest: toHex(digest) })
  }

  noteSent(statement: StatementKind, subject: Omit<Proposal, 'signature'>): void {
    if (this.isWatched)
      this.trace.note({
        kind: 'said',
        statement,
        view: subject.view,
        sequence: subject.sequence,
        digest: toHex(subject.digest),
      })
  }
}
