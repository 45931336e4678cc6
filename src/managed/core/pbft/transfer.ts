/**
 * State transfer: a replica fetches a checkpoint's snapshot if the entries that it needs were discarded. f + 1 signed
 * checkpoints prove a state, because one is from a correct replica. The low watermark still needs a quorum.
 *
 * The source responds to a `fetch` with an _offer_ (the snapshot's header and certificate), and the replica then
 * requests the chunks. A _pin_ retains a snapshot, and the log after it, for a replica that is fetching it. The
 * _request window_ (`window`) holds the ids of recently executed requests, to skip duplicates. It is part of each
 * checkpoint. `weakSize` is f + 1.
 */
import { backoff, toHex } from '#core/base'
import type { SnapshotHead } from '../machine'
import { advanceStable, announceCheckpoint, certificateOf, isStable } from './checkpoints'
import { advanceCommitted, settleCovered } from './execution'
import { isSame } from './group'
import {
  CHUNKS_OUTSTANDING_MAX,
  TRANSFER_DOUBLINGS_MAX,
  TRANSFER_HEARTBEATS_MAX,
  TRANSFER_STALL_DOUBLINGS_MAX,
  TRANSFER_STALL_HEARTBEATS,
} from './limits'
import { pinSnapshot, renewPin } from './pins'
import { RequestWindow } from './request-window'
import { decodeSnapshotMeta, encodeSnapshotMeta, type SnapshotMeta } from './snapshot-meta'
import type { PbftState, Transfer } from './state'
import { undoTentative } from './tentative'
import type { Chunk, FetchChunk, Offer } from './types'

/** Offers the latest snapshot, once it is certified, to a replica that lacks entry `from`. */
export function offerSnapshot(state: PbftState, to: number, from: number): void {
  // The replica may be fetching the earlier offer by now: repeat that offer as long as the log continues it.
  const earlierOffer = state.pins.get(to)?.offer
  if (earlierOffer && earlierOffer.index >= from && state.log.has(earlierOffer.index + 1))
    return state.sendTo(to, earlierOffer)
  const head = state.config.snapshots.latest()
  const meta = head === null ? null : decodeSnapshotMeta(head.meta)
  if (head === null || meta === null || head.index < from) return
  const digest = state.group.checkpointDigest(meta.sequence, meta.stateDigest, meta.window)
  const certificate = certificateOf(state, head.index, digest, state.group.quorum.weakSize) ?? meta.certificate
  if (certificate === null) return
  const stable = state.stable.sequence === 0 ? null : state.stable
  const { index, stateBytes, stateHash, chunks } = head
  const offer: Offer = {
    kind: 'offer',
    index,
    meta: encodeSnapshotMeta({ ...meta, certificate, stable }),
    stateBytes,
    stateHash,
    chunks,
  }
  pinSnapshot(state, to, head, offer)
  state.sendTo(to, offer)
}

export function receiveOffer(state: PbftState, sender: number, offer: Offer): void {
  // Ignore unsolicited offers, or a Byzantine replica could stall this one with snapshots that never arrive.
  if (!state.offersAwaited.has(sender)) return
  if (state.installing !== null || state.transfer !== null || offer.index <= state.committed) return
  state.offersAwaited.delete(sender)
  const { snapshotBytesMax, snapshotChunkBytes } = state.config.limits
  // Ignore a snapshot that is too large, or whose chunks would average over 64 times the local chunk size.
  if (
    offer.stateBytes > snapshotBytesMax ||
    offer.chunks < Math.ceil(offer.stateBytes / Math.max(1, 64 * snapshotChunkBytes))
  )
    return
  const meta = decodeSnapshotMeta(offer.meta)
  if (meta === null || !isCertified(state, offer, meta)) return
  if (meta.stable !== null && isStable(state, meta.stable)) advanceStable(state, meta.stable)
  const chunks = new Array<Uint8Array | null>(offer.chunks).fill(null)
  state.transfer = {
    source: sender,
    offer,
    meta,
    chunks,
    bytes: 0,
    received: 0,
    sinceTick: state.ticks,
    progressTick: state.ticks,
  }
  for (let chunk = 0; chunk < Math.min(offer.chunks, CHUNKS_OUTSTANDING_MAX); chunk++)
    requestChunk(state, state.transfer, chunk)
  if (offer.chunks === 0) complete(state, state.transfer)
}

function isCertified(state: PbftState, offer: Offer, meta: SnapshotMeta): boolean {
  const { certificate } = meta
  if (
    certificate?.sequence !== offer.index ||
    meta.sequence !== offer.index ||
    RequestWindow.decode(meta.window) === null
  )
    return false
  if (offer.index % state.checkpointInterval !== 0) return false
  const digest = state.group.checkpointDigest(meta.sequence, meta.stateDigest, meta.window)
  return isSame(digest, certificate.digest) && state.group.isCheckpoint(certificate, state.group.quorum.weakSize)
}

function requestChunk(state: PbftState, transfer: Transfer, chunk: number): void {
  state.sendTo(transfer.source, { kind: 'fetch-chunk', index: transfer.offer.index, chunk })
}

export function receiveFetchChunk(state: PbftState, sender: number, message: FetchChunk): void {
  const pin = renewPin(state, sender)
  const data = pin?.offer.index === message.index ? pin.chunks[message.chunk] : storedChunk(state, message)
  if (data) state.sendTo(sender, { kind: 'chunk', index: message.index, chunk: message.chunk, data })
}

/** Reads a chunk without a pin, as after a restart; null if the snapshot is no longer the newest. */
function storedChunk(state: PbftState, { index, chunk }: FetchChunk): Uint8Array | null {
  const head = state.config.snapshots.latest()
  return head?.index === index && chunk < head.chunks ? state.config.snapshots.read(head, chunk) : null
}

export function receiveChunk(state: PbftState, sender: number, message: Chunk): void {
  const { transfer } = state
  if (!transfer || sender !== transfer.source || message.index !== transfer.offer.index) return
  if (message.chunk >= transfer.chunks.length || transfer.chunks[message.chunk] !== null) return
  transfer.chunks[message.chunk] = message.data
  transfer.bytes += message.data.length
  transfer.received++
  transfer.progressTick = state.ticks
  if (transfer.bytes > transfer.offer.stateBytes) return reject(state, transfer, 'longer than it offered')
  const next = transfer.received + CHUNKS_OUTSTANDING_MAX - 1
  if (next < transfer.chunks.length) requestChunk(state, transfer, next)
  if (transfer.received === transfer.chunks.length) complete(state, transfer)
}

/** Verifies the assembled state against the certified digest, and passes it on for installation. */
function complete(state: PbftState, transfer: Transfer): void {
  const { offer, meta } = transfer
  const chunks = transfer.chunks.filter((chunk) => chunk !== null)
  const whole = new Uint8Array(transfer.bytes)
  let at = 0
  for (const chunk of chunks) {
    whole.set(chunk, at)
    at += chunk.length
  }
  const isProven = transfer.bytes === offer.stateBytes && isSame(state.group.stateDigest(whole), meta.stateDigest)
  if (!isProven) return reject(state, transfer, 'not the one that was certified')
  state.transfer = null
  // The missing entries arrived during the transfer.
  if (offer.index <= state.executed) return
  const { index, stateBytes, stateHash } = offer
  const head: SnapshotHead = { index, meta: offer.meta, stateBytes, stateHash, chunks: chunks.length }
  undoTentative(state)
  state.installing = index
  state.installSource = transfer.source
  state.out.install = { head, chunks }
}

/** Blames the source, which signed every chunk. The next heartbeat tries another source. */
function reject(state: PbftState, transfer: Transfer, why: string): void {
  state.misbehaviour(transfer.source, `The state that it sent for sequence number ${transfer.offer.index} is ${why}.`)
  state.transfer = null
}

/** At every heartbeat, requests missing chunks again, and abandons a source that is silent or too slow. */
export function watchTransfer(state: PbftState): void {
  const { transfer } = state
  if (!transfer) return
  const silentTicks = state.ticks - transfer.progressTick
  const { heartbeatTicks } = state.config.timing
  const { transferTimeouts } = state
  // A source that seems to be silent may be far away: both bounds grow until a transfer succeeds.
  const silentHeartbeatsMax = backoff(
    TRANSFER_STALL_HEARTBEATS,
    Math.min(transferTimeouts, TRANSFER_STALL_DOUBLINGS_MAX),
  )
  const heartbeatsMax = backoff(TRANSFER_HEARTBEATS_MAX, Math.min(transferTimeouts, TRANSFER_DOUBLINGS_MAX))
  if (
    silentTicks >= silentHeartbeatsMax * heartbeatTicks ||
    state.ticks - transfer.sinceTick >= heartbeatsMax * heartbeatTicks
  ) {
    state.transferTimeouts++
    state.transfer = null
    return
  }
  if (silentTicks < heartbeatTicks) return
  const missing = transfer.chunks.flatMap((chunk, i) => (chunk === null ? [i] : [])).slice(0, CHUNKS_OUTSTANDING_MAX)
  for (const chunk of missing) requestChunk(state, transfer, chunk)
}

/** The state is certified, but the hash that its source sent is wrong. The next heartbeat tries another source. */
export function installRefused(state: PbftState, head: SnapshotHead): void {
  if (state.installing !== head.index) return
  state.installing = null
  state.misbehaviour(
    state.installSource,
    `The hash that it sent with the state of sequence number ${head.index} is another state's.`,
  )
}

/** Resumes from the snapshot, now that it is durable and the state is restored. */
export function installed(state: PbftState, head: SnapshotHead): void {
  const meta = decodeSnapshotMeta(head.meta)
  const window = meta === null ? null : RequestWindow.decode(meta.window)
  if (state.installing !== head.index || meta === null || window === null) return
  state.installing = null
  state.transferTimeouts = 0
  state.executed = head.index
  state.applied = head.index
  state.committed = Math.max(state.committed, head.index)
  state.window = window
  state.lastProposed = Math.max(state.lastProposed, head.index)
  const digest = state.group.checkpointDigest(meta.sequence, meta.stateDigest, meta.window)
  state.ownCheckpoints.set(head.index, digest)
  state.durableSnapshot = head.index
  // The installed snapshot supersedes these pending local ones.
  for (const index of state.windowsAt.keys()) if (index <= head.index) state.windowsAt.delete(index)
  if (meta.certificate && isStable(state, meta.certificate)) advanceStable(state, meta.certificate)
  advanceCommitted(state)
  settleCovered(state)
  state.note({ kind: 'installed', sequence: head.index, digest: toHex(digest) })
  state.timer = 0
  announceCheckpoint(state, head.index)
  // Only the source has pinned the log that follows this snapshot.
  state.sendTo(state.installSource, { kind: 'fetch', from: state.committed + 1 })
}
