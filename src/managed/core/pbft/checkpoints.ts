/**
 * Checkpoints, watermarks and garbage collection (OSDI 1999, section 4.3).
 *
 * The _request window_ (`window`) holds the ids of recently executed requests, to skip duplicates. It is part of each
 * checkpoint. `windowsAt` saves it for each checkpoint until the snapshot is written. Checkpoints belong to no view,
 * and are signed with view 0. A _pin_ retains a snapshot, and the log after it, for a replica that is fetching it. The
 * `note…` calls only record events for the simulator's invariant checks.
 */
import { assert, toHex } from '#core/base'
import type { SnapshotHead } from '../machine'
import { encodeStatementFrame } from './codec'
import { advanceCommitted } from './execution'
import { isSame } from './group'
import { CHECKPOINTS_PER_SENDER_MAX } from './limits'
import { isEntryPinned } from './pins'
import { stableRecord } from './records'
import { decodeSnapshotMeta, encodeSnapshotMeta } from './snapshot-meta'
import type { PbftState } from './state'
import type { Checkpoint, CheckpointCertificate, SignatureOf } from './types'

/** Returns a snapshot's metadata, and records the checkpoint digest that this replica will sign. */
export function snapshotMeta(state: PbftState, index: number, snapshot: Uint8Array): Uint8Array {
  const savedWindow = state.windowsAt.get(index)
  assert(
    savedWindow !== undefined || index === state.executed,
    'a snapshot is taken at a checkpoint or at the last executed index',
  )
  const window = savedWindow ?? state.window.encode()
  const stateDigest = state.group.stateDigest(snapshot)
  const digest = state.group.checkpointDigest(index, stateDigest, window)
  state.ownCheckpoints.set(index, digest)
  state.note({ kind: 'checkpointed', sequence: index, digest: toHex(digest) })
  const stable = state.stable.sequence === 0 ? null : state.stable
  return encodeSnapshotMeta({ sequence: index, stateDigest, window, certificate: null, stable })
}

/** A checkpoint is announced only once its state would survive a crash. */
export function snapshotDurable(state: PbftState, head: SnapshotHead): void {
  for (const index of state.windowsAt.keys()) if (index <= head.index) state.windowsAt.delete(index)
  state.durableSnapshot = head.index
  announceCheckpoint(state, head.index)
}

/** Broadcasts this replica's checkpoint message for `index`. */
export function announceCheckpoint(state: PbftState, index: number): void {
  const checkpoint = ownCheckpoint(state, index)
  if (checkpoint === null) return
  state.broadcastFrame('checkpoint', encodeCheckpoint(state, checkpoint), 'now')
  countCheckpoint(state, state.me, checkpoint)
}

/**
 * Counts this replica's own checkpoint after a restart; without it, a bare quorum could never make it stable. The
 * others get it in response to their status messages.
 */
export function countOwnCheckpoint(state: PbftState): void {
  const checkpoint = ownCheckpoint(state, state.durableSnapshot)
  if (checkpoint !== null) countCheckpoint(state, state.me, checkpoint)
}

/** Returns this replica's signed checkpoint; null if `index` is not a checkpoint or its snapshot is not durable. */
export function ownCheckpoint(state: PbftState, index: number): Checkpoint | null {
  if (index > state.durableSnapshot) return null
  const digest = state.ownCheckpoints.get(index)
  if (digest === undefined || index % state.checkpointInterval !== 0 || index < state.stable.sequence) return null
  const { signature } = state.statement('checkpoint', { view: 0, sequence: index, digest })
  return { kind: 'checkpoint', sequence: index, digest, signature }
}

export function encodeCheckpoint(state: PbftState, { sequence, digest }: Checkpoint): Uint8Array {
  state.noteAnnounced(sequence)
  const { signed, signature } = state.statement('checkpoint', { view: 0, sequence, digest })
  return encodeStatementFrame(signed, signature, null)
}

export function receiveCheckpoint(state: PbftState, sender: number, message: Checkpoint): void {
  const { sequence, digest, signature } = message
  if (sequence <= state.stable.sequence || sequence % state.checkpointInterval !== 0) return
  const known = state.checkpoints.get(sender)?.find((each) => each.sequence === sequence)
  if (known && isSame(known.digest, digest)) return
  if (!state.group.isStatement(sender, { kind: 'checkpoint', view: 0, sequence, digest }, signature)) return
  if (known) {
    const subject = { kind: 'checkpoint', view: 0, sequence } as const
    return state.contradiction(
      sender,
      `It signed two different states for sequence number ${sequence}.`,
      { ...subject, digest: known.digest, signature: known.signature },
      { ...subject, digest, signature },
    )
  }
  countCheckpoint(state, sender, message)
}

function countCheckpoint(state: PbftState, sender: number, checkpoint: Checkpoint): void {
  if (checkpoint.sequence <= state.stable.sequence) return
  const known = state.checkpoints.get(sender) ?? []
  if (!known.some(({ sequence }) => sequence === checkpoint.sequence)) {
    state.checkpoints.set(
      sender,
      [...known, checkpoint].sort((one, other) => one.sequence - other.sequence).slice(-CHECKPOINTS_PER_SENDER_MAX),
    )
  }
  const certificate = certificateOf(state, checkpoint.sequence, checkpoint.digest, state.group.quorum.size)
  if (certificate) advanceStable(state, certificate)
}

/** Returns a certificate of at least `size` matching checkpoint messages, or null if there are fewer. */
export function certificateOf(
  state: PbftState,
  sequence: number,
  digest: Uint8Array,
  size: number,
): CheckpointCertificate | null {
  if (state.stable.sequence === sequence) return isSame(state.stable.digest, digest) ? state.stable : null
  const signatures: SignatureOf[] = []
  for (const [replica, all] of state.checkpoints) {
    const found = all.find((each) => each.sequence === sequence && isSame(each.digest, digest))
    if (found) signatures.push({ replica, signature: found.signature })
  }
  return signatures.length >= size
    ? { sequence, digest, signatures: signatures.sort((one, other) => one.replica - other.replica) }
    : null
}

/** True if the certificate has a quorum of valid signatures for a checkpoint's sequence number. */
export function isStable(state: PbftState, certificate: CheckpointCertificate): boolean {
  return (
    certificate.sequence % state.checkpointInterval === 0 &&
    certificate.sequence > 0 &&
    state.group.isCheckpoint(certificate, state.group.quorum.size)
  )
}

/** Advances the low watermark. The caller has validated `certificate`. */
export function advanceStable(state: PbftState, certificate: CheckpointCertificate): void {
  const { sequence, digest } = certificate
  if (sequence <= state.stable.sequence) return
  const own = state.ownCheckpoints.get(sequence)
  assert(
    own === undefined || isSame(own, digest),
    'the state of a correct replica is the one that a quorum vouches for',
  )
  state.stable = certificate
  state.out.record(stableRecord(certificate), 'stable')
  state.note({ kind: 'stable', sequence, digest: toHex(digest) })
  for (const each of state.slots.keys()) if (each <= sequence) state.slots.delete(each)
  for (const each of state.ownCheckpoints.keys()) if (each < sequence) state.ownCheckpoints.delete(each)
  for (const [sender, all] of state.checkpoints)
    state.checkpoints.set(
      sender,
      all.filter((each) => each.sequence > sequence),
    )
  state.lastProposed = Math.max(state.lastProposed, sequence)
  trimLog(state)
}

/** Discards entries that are both stable and applied, except for a bounded tail for slightly lagging replicas. */
export function trimLog(state: PbftState): void {
  const { trailingEntriesMax, logWindowBytesMax } = state.config.limits
  const end = Math.min(state.stable.sequence, state.applied)
  for (const [sequence, entry] of state.log) {
    const isRetained = sequence > end - trailingEntriesMax && state.logBytes <= logWindowBytesMax
    if (sequence > end || isRetained || isEntryPinned(state, sequence)) return
    state.log.delete(sequence)
    state.logBytes -= entry.batch.length
  }
}

/** Adopts a snapshot's checkpoint and the valid certificates in its metadata. Returns false if that is malformed. */
export function adoptMeta(state: PbftState, head: SnapshotHead): boolean {
  const meta = decodeSnapshotMeta(head.meta)
  if (meta === null || meta.sequence !== head.index) return false
  const digest = state.group.checkpointDigest(meta.sequence, meta.stateDigest, meta.window)
  state.ownCheckpoints.set(meta.sequence, digest)
  state.durableSnapshot = head.index
  for (const certificate of [meta.stable, meta.certificate]) {
    if (certificate && certificate.sequence > state.stable.sequence && isStable(state, certificate))
      advanceStable(state, certificate)
  }
  advanceCommitted(state)
  return true
}
