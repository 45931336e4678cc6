/**
 * Pull-based snapshot transfer. The receiver requests a few chunks at a time, so the sender needs no state.
 *
 * A member offers its snapshot when a peer's `learn` message requests slots that it has discarded. The _chosen index_
 * (`chosen`) is the slot up to which all values are known to be chosen. A snapshot's _head_ is its header. Its pipeline
 * window (`alpha`) must equal the receiver's.
 */
import type { ReceivedSnapshot } from '../machine'
import type { PaxosState } from './state'
import type { IncomingSnapshot, SnapshotChunk, SnapshotOffer, SnapshotRequest } from './types'
import { decodeSnapshotMeta } from './configuration-codec'

/** The most outstanding chunk requests. */
const CHUNKS_IN_FLIGHT_MAX = 4

/** Responds to a peer that requested trimmed slots. */
export function offerSnapshot(state: PaxosState, to: string): void {
  const head = state.config.snapshots.latest()
  if (head === null) return
  const { index, stateBytes, chunks, stateHash, meta } = head
  state.send(to, { kind: 'snapshot-offer', index, stateBytes, chunks, stateHash, meta })
  const flow = state.proposer?.flows.get(to)
  if (flow) flow.state = 'snapshot'
}

export function receiveSnapshotOffer(state: PaxosState, from: string, offer: SnapshotOffer): void {
  const { limits } = state.config
  const { incoming } = state.transfer
  if (offer.index <= state.log.chosen || state.isInstalling || offer.stateBytes > limits.snapshotBytesMax) return
  // One transfer at a time. Only a newer snapshot from the same sender replaces it.
  if (incoming && (incoming.from !== from || offer.index <= incoming.head.index)) return
  if (offer.chunks > Math.max(1, offer.stateBytes) || decodeSnapshotMeta(offer.meta)?.alpha !== state.options.alpha)
    return
  const { index, stateBytes, chunks, stateHash, meta } = offer
  state.transfer.incoming = {
    from,
    head: { index, stateBytes, chunks, stateHash, meta: meta.slice() },
    chunks: [],
    received: 0,
    bytes: 0,
    nextToRequest: 0,
    progressTick: state.ticks,
  }
  requestChunks(state)
}

function requestChunks(state: PaxosState): void {
  const { incoming } = state.transfer
  if (!incoming) return
  if (incoming.received === incoming.head.chunks) return finish(state, incoming)
  while (
    incoming.nextToRequest < incoming.head.chunks &&
    incoming.nextToRequest - incoming.received < CHUNKS_IN_FLIGHT_MAX
  ) {
    requestChunk(state, incoming, incoming.nextToRequest++)
  }
}

function requestChunk(state: PaxosState, incoming: IncomingSnapshot, chunk: number): void {
  state.send(incoming.from, { kind: 'snapshot-request', index: incoming.head.index, chunk })
}

export function receiveSnapshotRequest(state: PaxosState, from: string, request: SnapshotRequest): void {
  const { snapshots } = state.config
  const head = snapshots.latest()
  if (head === null || request.chunk >= head.chunks) return
  const data = head.index === request.index ? snapshots.read(head, request.chunk) : null
  // A newer snapshot has replaced the requested one: offer that instead.
  if (data === null) return offerSnapshot(state, from)
  state.send(from, { kind: 'snapshot-chunk', index: request.index, chunk: request.chunk, data })
}

export function receiveSnapshotChunk(state: PaxosState, from: string, { index, chunk, data }: SnapshotChunk): void {
  const { incoming } = state.transfer
  if (
    !incoming ||
    incoming.from !== from ||
    incoming.head.index !== index ||
    chunk >= incoming.head.chunks ||
    incoming.chunks[chunk]
  )
    return
  if (incoming.bytes + data.length > incoming.head.stateBytes) {
    state.transfer.incoming = null
    return
  }
  incoming.chunks[chunk] = data
  incoming.received++
  incoming.bytes += data.length
  incoming.progressTick = state.ticks
  requestChunks(state)
}

/** Passes the complete snapshot on for installation, unless its size is wrong or it is no longer needed. */
function finish(state: PaxosState, incoming: IncomingSnapshot): void {
  state.transfer.incoming = null
  if (incoming.bytes !== incoming.head.stateBytes || incoming.head.index <= state.log.chosen) return
  const received: ReceivedSnapshot = { head: incoming.head, chunks: incoming.chunks as Uint8Array[] }
  state.install = received
  state.isInstalling = true
}

export function tickSnapshotTransfer(state: PaxosState): void {
  const { incoming } = state.transfer
  if (!incoming) return
  const { electionTicks, heartbeatTicks } = state.config.timing
  const silentTicks = state.ticks - incoming.progressTick
  if (incoming.head.index <= state.log.chosen || silentTicks >= 2 * electionTicks) {
    // The slots were learnt otherwise, or the sender is down. The next `learn` may yield another offer.
    state.transfer.incoming = null
  } else if (silentTicks > 0 && silentTicks % (2 * heartbeatTicks) === 0) {
    for (let chunk = 0; chunk < incoming.nextToRequest; chunk++)
      if (!incoming.chunks[chunk]) requestChunk(state, incoming, chunk)
  }
}
