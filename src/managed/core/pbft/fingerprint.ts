/**
 * A canonical string of a replica's state, by which the model checker detects states that it has visited. Replicas with
 * equal fingerprints respond identically to every protocol message. It excludes timers, checkpoints, state transfer,
 * rebuilds and pending reads. There is no symmetry reduction: the order of ids determines the primary, and messages are
 * signed.
 */
import { toHex } from '#core/base'
import type { Slot, Votes } from './slot'
import type { PbftState } from './state'
import type { CommittedEntry, PreparedCertificate, Proposal, SignatureOf } from './types'

const hex = (bytes: Uint8Array | null): string => (bytes === null ? '-' : toHex(bytes))

export function fingerprintOf(state: PbftState): string {
  const viewChanges = [...state.viewChanges].map(([sender, { frame }]) => `${sender}:${hex(frame)}`).sort()
  const suspicions = [...state.suspicions].map(([sender, { view }]) => `${sender}:${view}`).sort()
  const slots = [...state.slots.values()].sort((one, other) => one.sequence - other.sequence).map(slotOf)
  const log = [...state.log.values()].map(committedOf)
  // Not sorted: the primary orders requests by arrival.
  const pool = [...state.pool.values()].map(
    (request) =>
      `${request.item.id}:${request.source}:${request.isAssigned}:${request.sentAtTick !== null}:${request.tokens.length}`,
  )
  const peers = state.peers.map(
    ({ view, isChanging, stable, executed }) => `${view}:${isChanging}:${stable}:${executed}`,
  )
  return [
    state.view,
    state.phase,
    state.accusedView,
    hex(state.newViewFrame),
    state.isNewViewDurable,
    hex(state.ownViewChange),
    viewChanges.join(','),
    suspicions.join(','),
    state.stable.sequence,
    state.highest,
    state.lastProposed,
    state.executed,
    state.applied,
    state.committed,
    slots.join(','),
    log.join(','),
    hex(state.window.encode()),
    pool.join(','),
    state.future.frames.map(toHex).join(','),
    peers.join(','),
  ].join('/')
}

function slotOf(slot: Slot): string {
  const { sequence, proposal, prepares, commits, isPrepared, hasVoted, prepared, committed } = slot
  return [
    sequence,
    proposal === null ? '-' : proposalOf(proposal),
    votesOf(prepares),
    votesOf(commits),
    isPrepared,
    hasVoted,
    prepared === null ? '-' : certificateOf(prepared),
    committed === null ? '-' : committedOf(committed),
    slot.batchDigests.sort().join('+'),
  ].join(' ')
}

const proposalOf = ({ view, digest, signature }: Proposal): string => `${view}:${hex(digest)}:${hex(signature)}`
const votesOf = (votes: Votes): string =>
  votes.all
    .map(({ view, sender, digest, proposal }) => `${sender}:${view}:${hex(digest)}:${hex(proposal)}`)
    .sort()
    .join('+')
const signersOf = (signatures: readonly SignatureOf[]): string => signatures.map(({ replica }) => replica).join('.')
const certificateOf = ({ view, digest, proposal, prepares }: PreparedCertificate): string =>
  `${view}:${hex(digest)}:${hex(proposal)}:${signersOf(prepares)}`
const committedOf = ({ view, sequence, digest, commits }: CommittedEntry): string =>
  `${sequence}:${view}:${hex(digest)}:${signersOf(commits)}`
