/**
 * Normal-case operation (OSDI 1999, section 4.2): pre-prepare, prepare, commit.
 *
 * A _slot_ is the state of one sequence number. A _statement_ is a pre-prepare, prepare, commit or checkpoint. A
 * _proposal_ is a pre-prepare without its batch. The _pool_ holds the unexecuted requests. A _silent_ replica lost its
 * log, and may not vote in this view. A `'durable'` broadcast waits for the preceding writes. The `note…` calls only
 * record events for the simulator's invariant checks.
 */
import { toHex } from '#core/base'
import { decodeBatch, encodeBatch, ITEM_OVERHEAD_BYTES } from './batch'
import { encodeStatementFrame } from './codec'
import { acceptCommitted } from './execution'
import { isSame } from './group'
import { BATCH_ITEMS_MAX } from './limits'
import { batchRecord, preparedRecord, prePrepareRecord } from './records'
import type { Slot } from './slot'
import type { PbftState } from './state'
import type { Commit, Evidence, Item, Prepare, PreparedCertificate, PrePrepare, Proposal } from './types'
import { suspect } from './suspicions'

/** The reason reported for a view change after the primary equivocated. */
export const EQUIVOCATION_REASON = 'the primary signed two different pre-prepares'

/** True if this replica is the primary and may assign another sequence number. */
export function canPropose(state: PbftState): boolean {
  if (state.phase !== 'active' || !state.isPrimary || state.isSilent || !state.pool.hasNew) return false
  if (state.lastProposed - Math.max(state.executed, state.stable.sequence) >= state.pipelineMax) return false
  return isInWindow(state, state.lastProposed + 1)
}

/** True if `sequence` is between the watermarks. Always false while too many snapshots await the disk. */
export function isInWindow(state: PbftState, sequence: number): boolean {
  return !state.isDiskBehind && sequence > state.stable.sequence && sequence <= state.highWatermark
}

/** Orders pending requests in as many batches as the pipeline and the watermarks allow. */
export function proposeBatches(state: PbftState): void {
  while (canPropose(state)) {
    const items = takeItems(state)
    if (items.length === 0) return
    propose(state, items)
  }
}

function takeItems(state: PbftState): Item[] {
  const bytesMax = state.config.limits.appendBytesMax
  const items: Item[] = []
  let bytes = 0
  for (const request of state.pool.values()) {
    if (request.isAssigned) continue
    const size = request.item.data.length + ITEM_OVERHEAD_BYTES
    if (items.length > 0 && (bytes + size > bytesMax || items.length >= BATCH_ITEMS_MAX)) break
    bytes += size
    items.push(request.item)
    state.pool.markAssigned(request)
  }
  return items
}

function propose(state: PbftState, items: readonly Item[]): void {
  const sequence = ++state.lastProposed
  const batch = encodeBatch(items)
  const digest = state.group.batchDigest(sequence, batch)
  const { view } = state
  const { signed, signature } = state.statement('pre-prepare', { view, sequence, digest })
  const frame = encodeStatementFrame(signed, signature, batch)
  const slot = state.slot(sequence)
  slot.addBatch(digest, batch)
  setProposal(state, slot, { view, sequence, digest, signature })
  // Persist first: a restarted primary must not assign this sequence number to another batch.
  state.out.record(prePrepareRecord(frame), sequence)
  state.broadcastFrame('pre-prepare', frame, 'durable')
  state.countWhenDurable({ kind: 'pre-prepare', view, sequence, digest, signature })
}

export function setProposal(state: PbftState, slot: Slot, proposal: Proposal): void {
  slot.proposal = proposal
  slot.sinceTick = state.ticks
  state.highest = Math.max(state.highest, slot.sequence)
  state.note({ kind: 'proposed', view: proposal.view, sequence: proposal.sequence, digest: toHex(proposal.digest) })
}

/** Handles a pre-prepare of the current view. */
export function receivePrePrepare(state: PbftState, sender: number, message: PrePrepare, frame: Uint8Array): void {
  const { sequence, digest } = message
  if (sender !== state.primary || !isInWindow(state, sequence)) return
  const slot = state.slot(sequence)
  if (slot.proposal !== null) {
    if (isSame(slot.proposal.digest, digest)) return addBatch(state, slot, message.batch)
    if (state.group.isProposal(message)) reportEquivocation(state, slot.proposal, message)
    return
  }
  if (!isAcceptable(state, message) || !state.group.isProposal(message)) return
  const { view, signature } = message
  slot.addBatch(digest, message.batch)
  setProposal(state, slot, { view, sequence, digest, signature })
  state.out.record(prePrepareRecord(frame), sequence)
  voteForProposal(state, slot)
  checkVotes(state, slot)
}

/** True if the batch is within limits, matches its digest, and contains only authentic requests. */
function isAcceptable(state: PbftState, { sequence, digest, batch }: PrePrepare): boolean {
  const { appendBytesMax, commandBytesMax } = state.config.limits
  if (batch.length > appendBytesMax + commandBytesMax + BATCH_ITEMS_MAX * ITEM_OVERHEAD_BYTES) return false
  if (!isSame(state.group.batchDigest(sequence, batch), digest)) return false
  const items = decodeBatch(state.group, batch)
  return items !== null && items.every((item) => isAuthentic(state, item))
}

/** Verifies the client's signature. A marker (a replica's no-op for reads) has none. */
export function isAuthentic(state: PbftState, item: Item): boolean {
  return item.kind === 'marker' || state.authenticate(item.data)
}

/**
 * Votes for the slot's pre-prepare once that is durable. A backup sends a prepare; the primary's pre-prepare is itself
 * its vote.
 */
export function voteForProposal(state: PbftState, slot: Slot): void {
  const { proposal } = slot
  if (proposal === null || slot.batch(proposal.digest) === null || state.isSilent) return
  const { view, sequence, digest } = proposal
  if (state.isPrimary) {
    state.countWhenDurable({ kind: 'pre-prepare', view, sequence, digest, signature: proposal.signature })
    return
  }
  const { signed, signature } = state.statement('prepare', proposal)
  state.broadcastFrame('prepare', encodeStatementFrame(signed, signature, proposal.signature), 'durable')
  state.countWhenDurable({ kind: 'prepare', view, sequence, digest, signature })
}

/** Supplies the batch for a pre-prepare from a new-view, which carries only digests. */
export function addBatch(state: PbftState, slot: Slot, batch: Uint8Array): void {
  const { proposal } = slot
  if (proposal === null || slot.batch(proposal.digest) !== null) return
  if (!isSame(state.group.batchDigest(slot.sequence, batch), proposal.digest)) return
  slot.addBatch(proposal.digest, batch)
  state.out.record(batchRecord(slot.sequence, batch), slot.sequence)
  voteForProposal(state, slot)
}

/** Handles a prepare of the current view. */
export function receivePrepare(state: PbftState, sender: number, message: Prepare): void {
  if (sender === state.primary || !isInWindow(state, message.sequence)) return
  const slot = state.slot(message.sequence)
  if (slot.prepares.has(sender)) return reportTwoVotes(state, sender, slot, message)
  // Already prepared: skip the signature verification.
  if (slot.isPrepared && slot.proposal !== null && isSame(slot.proposal.digest, message.digest)) return
  if (!state.group.isStatement(sender, message, message.signature)) return
  slot.prepares.add({
    view: message.view,
    sender,
    digest: message.digest,
    signature: message.signature,
    proposal: message.proposal,
  })
  checkVotes(state, slot)
}

/** Reports the sender if its second vote is validly signed and conflicts with its first. */
function reportTwoVotes(state: PbftState, sender: number, slot: Slot, message: Prepare | Commit): void {
  const votes = message.kind === 'prepare' ? slot.prepares : slot.commits
  const known = votes.all.find((vote) => vote.sender === sender)
  if (!known || isSame(known.digest, message.digest) || !state.group.isStatement(sender, message, message.signature))
    return
  const { kind, view, sequence } = message
  state.contradiction(
    sender,
    `It signed two different ${kind}s for view ${view}, sequence number ${sequence}.`,
    { ...known, kind, sequence },
    message,
  )
}

/**
 * Checks for equivocation, then tries to prepare and commit. A prepare for a different digest carries the primary's
 * signature, which proves the primary faulty if it is valid.
 */
function checkVotes(state: PbftState, slot: Slot): void {
  const own = slot.proposal
  if (own === null) return
  for (const vote of slot.prepares.all) {
    if (vote.view !== own.view || vote.proposal === null || isSame(vote.digest, own.digest)) continue
    const other = { view: own.view, sequence: own.sequence, digest: vote.digest, signature: vote.proposal }
    if (state.group.isProposal(other)) return reportEquivocation(state, own, other)
  }
  tryPrepare(state, slot)
  tryCommit(state, slot)
}

/** Reports two conflicting pre-prepares. In the current view, also broadcasts them and calls for a view change. */
export function reportEquivocation(state: PbftState, one: Proposal, other: Proposal): void {
  if (state.accusedView === one.view) return
  const primary = state.group.primaryOf(one.view)
  const what = `It signed two different pre-prepares for view ${one.view}, sequence number ${one.sequence}.`
  state.contradiction(primary, what, { ...one, kind: 'pre-prepare' }, { ...other, kind: 'pre-prepare' })
  // Do not act on other views: a Byzantine replica could produce unlimited evidence for them.
  if (one.view !== state.view) return
  state.accusedView = one.view
  state.evidence = { kind: 'evidence', one: proposalOf(one), other: proposalOf(other) }
  state.broadcast(state.evidence)
  // During a view change, wait until the view is entered, so as to be at most one view ahead of a quorum.
  if (state.phase === 'active') suspect(state, EQUIVOCATION_REASON)
}

const proposalOf = ({ view, sequence, digest, signature }: Proposal): Proposal => ({
  view,
  sequence,
  digest,
  signature,
})

export function receiveEvidence(state: PbftState, { one, other }: Evidence): void {
  if (one.view !== other.view || one.sequence !== other.sequence || isSame(one.digest, other.digest)) return
  if (state.accusedView === one.view || !state.group.isProposal(one) || !state.group.isProposal(other)) return
  reportEquivocation(state, one, other)
}

/** Handles a commit of the current view. */
export function receiveCommit(state: PbftState, sender: number, message: Commit): void {
  if (!isInWindow(state, message.sequence)) return
  const slot = state.slot(message.sequence)
  if (slot.commits.has(sender)) return reportTwoVotes(state, sender, slot, message)
  if (slot.committed !== null && isSame(slot.committed.digest, message.digest)) return
  if (!state.group.isStatement(sender, message, message.signature)) return
  slot.commits.add({ view: message.view, sender, digest: message.digest, signature: message.signature, proposal: null })
  tryCommit(state, slot)
}

/**
 * A slot is prepared with the pre-prepare and matching prepares from quorum - 1 backups (2f), which need not include
 * this replica.
 */
export function tryPrepare(state: PbftState, slot: Slot): void {
  const { proposal } = slot
  const needed = state.group.quorum.size - 1
  if (proposal === null || slot.isPrepared || !slot.hasVoted || slot.prepares.all.length < needed) return
  const prepares = slot.prepares.for(proposal.digest).filter(({ replica }) => replica !== state.primary)
  if (prepares.length < needed) return
  const { view, sequence, digest } = proposal
  const certificate: PreparedCertificate = {
    view,
    sequence,
    digest,
    proposal: proposal.signature,
    prepares: prepares.slice(0, needed),
  }
  slot.isPrepared = true
  slot.prepared = certificate
  const { signed, signature } = state.statement('commit', proposal)
  state.out.record(preparedRecord(certificate), sequence)
  state.broadcastFrame('commit', encodeStatementFrame(signed, signature, null), 'durable')
  state.countWhenDurable({ kind: 'commit', view, sequence, digest, signature })
  state.noteCertificate('prepared', certificate, certificate.prepares)
}

/** A slot is committed with a quorum of matching commits and their batch, regardless of the pre-prepare. */
export function tryCommit(state: PbftState, slot: Slot): void {
  const isQuorum = (votes: readonly unknown[]): boolean => votes.length >= state.group.quorum.size
  if (slot.committed !== null || slot.sequence <= state.committed || !isQuorum(slot.commits.all)) return
  for (const { digest, view } of slot.commits.all) {
    const commits = slot.commits.for(digest)
    if (!isQuorum(commits)) continue
    const batch = slot.batch(digest)
    if (batch === null) continue
    return acceptCommitted(state, {
      view,
      sequence: slot.sequence,
      digest,
      commits: commits.slice(0, state.group.quorum.size),
      batch,
    })
  }
}
