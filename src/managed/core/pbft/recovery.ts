/**
 * Restores a PBFT replica from its snapshot and records, so that it never contradicts what it sent before a crash.
 *
 * A _statement_ is a pre-prepare, prepare, commit or checkpoint. A _proposal_ is a pre-prepare without its batch. The
 * _request window_ (`window`) holds the ids of recently executed requests, to skip duplicates. It is part of each
 * checkpoint. A replica that lost its log is _rebuilding_ (`refill` in stored and reported data), and is _silent_ in
 * the views in which it may not vote yet. `isRefill` says that the replica has run before, so that an empty log means
 * data loss. The `note…` calls only record events for the simulator's invariant checks.
 */
import { assert, fail, ok, t, toHex, type Result } from '#core/base'
import type { MachineConfig, MachineRecovery, RecordLocation, RecoveredRecord, SnapshotHead } from '../machine'
import { adoptMeta, countOwnCheckpoint } from './checkpoints'
import { decodeFrame } from './codec'
import { advanceCommitted } from './execution'
import { isSame } from './group'
import { VIEW_NEVER } from './limits'
import { RecordLocations } from './locations'
import { PbftMachine } from './machine'
import { beginView, noteNewViewSent } from './view-entry'
import { setProposal } from './ordering'
import { Outputs, type RecordNeed } from './outputs'
import { decodeRecord, rebuildRecord, type PbftRecord } from './records'
import { RequestWindow } from './request-window'
import type { Slot } from './slot'
import { decodeSnapshotMeta } from './snapshot-meta'
import { PbftState } from './state'
import type { PbftOptions } from './types'

const corrupt = (what: string): Result<never, 'corrupt'> =>
  fail('corrupt', what, t`Take this node out and let a fresh one take its place.`)

export class PbftRecovery implements MachineRecovery<PbftMachine> {
  readonly #config: MachineConfig
  readonly #options: PbftOptions
  readonly #records: { readonly record: PbftRecord; readonly location: RecordLocation }[] = []
  #head: SnapshotHead | null = null

  constructor(config: MachineConfig, options: PbftOptions) {
    this.#config = config
    this.#options = options
  }

  record(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    const decoded = decodeRecord(record)
    if (decoded === null) return corrupt(`A record of type ${record.type} is none that this version of PBFT writes.`)
    this.#records.push({ record: decoded, location: record.location })
    return ok()
  }

  snapshot(head: SnapshotHead): Result<undefined, 'corrupt'> {
    if (decodeSnapshotMeta(head.meta)?.sequence !== head.index)
      return corrupt('A snapshot does not say what PBFT needs to go on from it.')
    if (this.#head === null || head.index >= this.#head.index) this.#head = head
    return ok()
  }

  finish(): Result<PbftMachine, 'corrupt'> {
    const state = new PbftState(this.#config, this.#options)
    if (this.#head !== null && !restoreSnapshot(state, this.#head))
      return corrupt('A snapshot does not say what PBFT needs to go on from it.')
    const records = this.#records.map(({ record }) => record)
    for (const record of records)
      if (record.kind === 'stable' && record.certificate.sequence > state.stable.sequence)
        state.stable = record.certificate
    // Records rewritten with a snapshot may follow newer ones. The value only decreases, so the minimum is current.
    const rebuildViews = records.flatMap((record) => (record.kind === 'refill' ? [record.votesFromView] : []))
    if (rebuildViews.length > 0) state.votesFromView = Math.min(...rebuildViews)
    restoreView(state, records)
    for (const record of records) restoreRecord(state, record)
    const startsRebuild = this.#options.isRefill === true && records.length === 0 && this.#head === null
    if (startsRebuild) state.votesFromView = VIEW_NEVER
    for (const slot of state.slots.values()) restoreOwnVotes(state, slot)
    advanceCommitted(state)
    for (const sequence of state.slots.keys()) if (sequence <= state.stable.sequence) state.slots.delete(sequence)
    state.lastProposed = Math.max(state.stable.sequence, state.executed, state.highest)
    state.durableStable = state.stable.sequence
    state.isNewViewDurable = state.newViewFrame !== null
    if (state.newViewFrame) noteNewViewSent(state, state.newViewFrame)
    const locations = new RecordLocations()
    for (const { record, location } of this.#records) locations.add(needOf(record), location)
    const { sequence, digest } = state.stable
    if (sequence > 0) state.note({ kind: 'stable', sequence, digest: toHex(digest) })
    // Discard the effects of the replay.
    state.out = new Outputs()
    // Record the start of a rebuild: the log will no longer be empty at the next start.
    if (startsRebuild) state.out.record(rebuildRecord(VIEW_NEVER), 'refill')
    countOwnCheckpoint(state)
    return ok(new PbftMachine(state, locations))
  }
}

/** Restores the state at a snapshot. Returns false if its metadata is malformed. */
function restoreSnapshot(state: PbftState, head: SnapshotHead): boolean {
  const window = RequestWindow.decode(decodeSnapshotMeta(head.meta)?.window ?? Uint8Array.of(0))
  if (window === null) return false
  state.window = window
  state.executed = head.index
  state.applied = head.index
  state.committed = head.index
  return adoptMeta(state, head)
}

/** Restores the latest view that this replica entered or sent a view-change for. */
function restoreView(state: PbftState, records: readonly PbftRecord[]): void {
  for (const record of records) {
    if (record.kind === 'view-change' && record.view > state.view) {
      state.view = record.view
      state.phase = 'changing'
      state.ownViewChange = record.frame
      state.newViewFrame = null
    } else if (record.kind === 'new-view') {
      const { view } = record.message
      if (view > state.view || (view === state.view && state.phase === 'changing'))
        beginView(state, record.message, record.frame)
    }
  }
  if (state.phase === 'active') return
  // Pre-prepares from an earlier new-view are void.
  for (const slot of state.slots.values()) slot.beginView()
  state.highest = state.executed
  state.note({ kind: 'left', view: state.view })
  assert(state.ownViewChange !== null, 'a replica that is changing views has its own view-change message')
  const message = decodeFrame(state.ownViewChange)?.message
  if (message?.kind === 'view-change') state.viewChanges.set(state.me, { message, frame: state.ownViewChange })
}

function restoreRecord(state: PbftState, record: PbftRecord): void {
  switch (record.kind) {
    case 'pre-prepare': {
      const { view, sequence, digest, signature, batch } = record.message
      if (sequence <= state.stable.sequence) return
      const slot = state.slot(sequence)
      slot.addBatch(digest, batch)
      if (state.phase === 'active' && view === state.view)
        setProposal(state, slot, { view, sequence, digest, signature })
      return
    }
    case 'batch':
      if (record.sequence > state.stable.sequence) {
        state.slot(record.sequence).addBatch(state.group.batchDigest(record.sequence, record.batch), record.batch)
      }
      return
    case 'prepared': {
      const { certificate } = record
      if (certificate.sequence <= state.stable.sequence) return
      const slot = state.slot(certificate.sequence)
      if (slot.prepared === null || certificate.view >= slot.prepared.view) slot.prepared = certificate
      return
    }
    case 'committed': {
      const { entry } = record
      if (entry.sequence > state.committed) state.slot(entry.sequence).committed = entry
      return
    }
    case 'view-change':
    case 'new-view':
    case 'stable':
    case 'refill':
  }
}

/**
 * Restores this replica's votes that the durable records imply. They were sent or about to be, and are retransmitted
 * when a status message shows them missing.
 */
function restoreOwnVotes(state: PbftState, slot: Slot): void {
  const { proposal } = slot
  if (proposal === null || state.phase !== 'active' || state.isSilent || slot.batch(proposal.digest) === null) return
  const { view, digest } = proposal
  slot.hasVoted = true
  state.noteSent(state.isPrimary ? 'pre-prepare' : 'prepare', proposal)
  if (!state.isPrimary) {
    const { signature } = state.statement('prepare', proposal)
    slot.prepares.add({ view, sender: state.me, digest, signature, proposal: proposal.signature })
  }
  if (slot.prepared?.view !== view || !isSame(slot.prepared.digest, digest)) return
  slot.isPrepared = true
  state.noteSent('commit', proposal)
  const { signature } = state.statement('commit', proposal)
  slot.commits.add({ view, sender: state.me, digest, signature, proposal: null })
}

/** How long a record is needed: until its sequence number is stable, or until a newer record of the returned kind. */
function needOf(record: PbftRecord): RecordNeed {
  switch (record.kind) {
    case 'pre-prepare':
      return record.message.sequence
    case 'batch':
      return record.sequence
    case 'prepared':
      return record.certificate.sequence
    case 'committed':
      return record.entry.sequence
    case 'view-change':
    case 'new-view':
      return 'view'
    case 'stable':
      return 'stable'
    case 'refill':
      return 'refill'
  }
}
