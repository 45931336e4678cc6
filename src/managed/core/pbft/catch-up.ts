/**
 * Status-driven retransmission and catch-up (TOCS 2002, section 5.2). At each heartbeat, every replica broadcasts a
 * summary of its state, and the others retransmit their own messages that it lacks. Committed batches are fetched with
 * their commit certificates, so the source need not be trusted.
 *
 * A status's `executed` is the sender's commit index, and `stable` its stable checkpoint. A _slot_ is the state of one
 * sequence number. A _statement_ is a pre-prepare, prepare, commit or checkpoint. A _proposal_ is a pre-prepare without
 * its batch. A _pin_ retains a snapshot, and the log after it, for a replica that is fetching it.
 */
import { decodeBatch } from './batch'
import { advanceStable, encodeCheckpoint, isStable, ownCheckpoint } from './checkpoints'
import { encodeStatementFrame, encodeStatement } from './codec'
import { acceptCommitted } from './execution'
import { isSame } from './group'
import { FETCH_BYTES_MIN, RETRANSMIT_HEARTBEATS, STATUS_SLOTS_MAX } from './limits'
import { addBatch } from './ordering'
import { renewPin } from './pins'
import type { Slot } from './slot'
import type { PbftState, PeerState } from './state'
import { offerSnapshot } from './transfer'
import {
  SLOT_HAS,
  type Batch,
  type CommittedEntry,
  type Entries,
  type Fetch,
  type FetchBatch,
  type Status,
} from './types'

/** Rate limit on responses to one replica's fetches. */
const RESPONSES_PER_TICK_MAX = 8
/** Upper bounds, with Ed25519, on the encoded size of an entry without its batch, and of each signature. */
const ENTRY_BYTES = 64
const SIGNATURE_BYTES = 67

export function broadcastStatus(state: PbftState): void {
  const slots: number[] = []
  const end = Math.min(state.highWatermark, state.committed + STATUS_SLOTS_MAX)
  for (let sequence = state.committed + 1; sequence <= end; sequence++) {
    const slot = state.slots.get(sequence)
    const { proposal } = slot ?? {}
    const flags =
      (proposal ? SLOT_HAS.proposal : 0) |
      (slot?.isPrepared ? SLOT_HAS.prepared : 0) |
      (slot?.committed ? SLOT_HAS.committed : 0) |
      (proposal && slot?.batch(proposal.digest) ? SLOT_HAS.batch : 0)
    slots.push(flags)
  }
  const isChanging = state.phase === 'changing'
  const viewChanges = isChanging
    ? state.group.replicas.map((_, i) => state.viewChanges.get(i)?.message.view === state.view)
    : []
  const stable = state.stable.sequence
  state.broadcast({
    kind: 'status',
    view: state.view,
    isChanging,
    stable,
    executed: state.committed,
    slots,
    viewChanges,
  })
}

export function receiveStatus(state: PbftState, sender: number, status: Status): void {
  const peer = state.peers[sender]
  if (!peer) return
  peer.view = status.view
  peer.isChanging = status.isChanging
  peer.stable = status.stable
  peer.executed = status.executed
  resendViewMessages(state, sender, peer, status)
  if (status.stable < state.stable.sequence) state.sendTo(sender, { kind: 'stable', certificate: state.stable })
  for (const index of state.ownCheckpoints.keys()) {
    if (index <= status.stable || index <= state.stable.sequence) continue
    const own = ownCheckpoint(state, index)
    if (own) state.sendFrame(sender, 'checkpoint', encodeCheckpoint(state, own))
  }
  if (status.view !== state.view || status.isChanging || state.phase !== 'active') return
  for (const [i, flags] of status.slots.entries()) {
    const slot = state.slots.get(status.executed + 1 + i)
    if (slot) resend(state, sender, slot, flags)
  }
}

/** Sends a peer in an earlier view the new-view, or this replica's view-change. */
function resendViewMessages(state: PbftState, sender: number, peer: PeerState, status: Status): void {
  const isInEarlierView = status.view < state.view || (status.view === state.view && status.isChanging)
  // View-change and new-view messages are large: send at most one per heartbeat, whatever the peer reports.
  if (
    !isInEarlierView ||
    (peer.viewResentAtTick !== null && state.ticks - peer.viewResentAtTick < state.config.timing.heartbeatTicks)
  )
    return
  peer.viewResentAtTick = state.ticks
  if (state.phase === 'active') {
    if (!state.newViewFrame) return
    if (!state.isPrimary) return relayNewView(state, sender, state.newViewFrame)
    if (state.isNewViewDurable) state.sendFrame(sender, 'new-view', state.newViewFrame)
    return
  }
  if (!state.ownViewChange || !state.viewChanges.has(state.me)) return
  if (status.view < state.view || status.viewChanges[state.me] !== true)
    state.sendFrame(sender, 'view-change', state.ownViewChange)
}

/** A backup relays the new-view after a timeout, in case a Byzantine primary withholds it from some replica. */
function relayNewView(state: PbftState, to: number, frame: Uint8Array): void {
  if (state.ticks - state.viewSinceTick >= state.timeoutTicks) state.sendTo(to, { kind: 'passed-on', frame })
}

/** Retransmits this replica's messages for `slot` that `to` lacks. It waits first, because they may be in flight. */
function resend(state: PbftState, to: number, slot: Slot, flags: number): void {
  const { proposal } = slot
  if (proposal === null || !slot.hasVoted || (flags & SLOT_HAS.committed) !== 0) return
  if (
    state.ticks - (slot.sentAtTick.get(to) ?? slot.sinceTick) <
    RETRANSMIT_HEARTBEATS * state.config.timing.heartbeatTicks
  )
    return
  slot.sentAtTick.set(to, state.ticks)
  const batch = slot.batch(proposal.digest)
  if ((flags & SLOT_HAS.batch) === 0 && state.isPrimary && batch) {
    const signed = encodeStatement(state.me, { ...proposal, kind: 'pre-prepare' })
    state.sendFrame(to, 'pre-prepare', encodeStatementFrame(signed, proposal.signature, batch))
  }
  if ((flags & SLOT_HAS.prepared) === 0 && !state.isPrimary) {
    const { signed, signature } = state.statement('prepare', proposal)
    state.sendFrame(to, 'prepare', encodeStatementFrame(signed, signature, proposal.signature))
  }
  if (!slot.isPrepared || !slot.commits.has(state.me)) return
  const { signed, signature } = state.statement('commit', proposal)
  state.sendFrame(to, 'commit', encodeStatementFrame(signed, signature, null))
}

export function receiveStable(state: PbftState, certificate: Parameters<typeof isStable>[1]): void {
  if (certificate.sequence > state.stable.sequence && isStable(state, certificate)) advanceStable(state, certificate)
}

/** At every heartbeat: if the commit index has stalled, fetches the entries that others have committed. */
export function fetchMissing(state: PbftState): void {
  const isStuck = state.committed === state.committedAtHeartbeat
  state.committedAtHeartbeat = state.committed
  fetchBatches(state)
  if (state.installing !== null || state.transfer !== null || state.isDiskBehind || !isStuck) return
  const highestKnown = Math.max(state.stable.sequence, ...state.peers.map((peer) => peer.executed))
  if (highestKnown <= state.committed) return
  const source = nextSource(state, (i) => (state.peers[i]?.executed ?? 0) > state.committed)
  if (source === null) return
  state.offersAwaited.add(source)
  state.sendTo(source, { kind: 'fetch', from: state.committed + 1 })
}

/** Picks the next peer, round-robin, that satisfies `isFit`, or else simply the next peer. */
export function nextSource(state: PbftState, isFit: (replica: number) => boolean): number | null {
  const count = state.group.replicas.length
  const order = Array.from({ length: count }, (_, i) => (state.fetchSource + 1 + i) % count).filter(
    (replica) => replica !== state.me,
  )
  const source = order.find(isFit) ?? order[0]
  if (source === undefined) return null
  state.fetchSource = source
  return source
}

/** Fetches batches that a new-view named only by digest. At least f + 1 replicas hold any prepared batch. */
function fetchBatches(state: PbftState): void {
  for (const slot of state.slots.values()) {
    const { proposal } = slot
    if (proposal === null || slot.batch(proposal.digest) !== null) continue
    state.broadcast({ kind: 'fetch-batch', sequence: slot.sequence, digest: proposal.digest })
  }
}

export function receiveFetchBatch(state: PbftState, sender: number, message: FetchBatch): void {
  const entry = state.log.get(message.sequence)
  const batch =
    entry && isSame(entry.digest, message.digest)
      ? entry.batch
      : state.slots.get(message.sequence)?.batch(message.digest)
  if (batch && mayRespond(state, sender)) state.sendTo(sender, { kind: 'batch', sequence: message.sequence, batch })
}

export function receiveBatch(state: PbftState, message: Batch): void {
  const slot = state.slots.get(message.sequence)
  if (state.phase === 'active' && slot && decodeBatch(state.group, message.batch) !== null)
    addBatch(state, slot, message.batch)
}

/** Counts a response against the peer's rate limit. Returns false if the limit is reached. */
export function mayRespond(state: PbftState, sender: number): boolean {
  const peer = state.peers[sender]
  if (!peer || peer.responseCount >= RESPONSES_PER_TICK_MAX) return false
  peer.responseCount++
  return true
}

export function receiveFetch(state: PbftState, sender: number, message: Fetch): void {
  if (message.from > state.committed || !mayRespond(state, sender)) return
  renewPin(state, sender)
  const entries: CommittedEntry[] = []
  let bytes = 0
  for (let sequence = message.from; sequence <= state.committed; sequence++) {
    const entry = state.log.get(sequence)
    if (!entry) break
    bytes += entry.batch.length + ENTRY_BYTES + SIGNATURE_BYTES * entry.commits.length
    if (entries.length > 0 && bytes > Math.max(state.config.limits.appendBytesMax, FETCH_BYTES_MIN)) break
    entries.push(entry)
  }
  if (entries.length > 0) state.sendTo(sender, { kind: 'entries', entries })
  else offerSnapshot(state, sender, message.from)
}

export function receiveEntries(state: PbftState, sender: number, message: Entries): void {
  const before = state.committed
  for (const entry of message.entries) {
    if (entry.sequence !== state.committed + 1) continue
    const matchesDigest = isSame(state.group.batchDigest(entry.sequence, entry.batch), entry.digest)
    if (!matchesDigest || !state.group.isCommitted(entry) || decodeBatch(state.group, entry.batch) === null) return
    acceptCommitted(state, entry)
  }
  const hasMore = state.committed > before && (state.peers[sender]?.executed ?? 0) > state.committed
  if (hasMore) state.sendTo(sender, { kind: 'fetch', from: state.committed + 1 })
}
