/**
 * Rebuilds a replica that lost its log. It returns with the same id and key, but has forgotten what it signed, so it
 * rejoins in stages (ADR 13 has the safety argument):
 *
 * - It queries the views of a quorum of the others. It may have voted in, or left, any view up to the highest of those,
 *   so there it is _silent_: it follows without voting.
 * - From the next view on, it sends prepares and commits.
 * - It sends no view-change until a stable checkpoint covers all that the view inherited, because only that message
 *   must report on earlier views.
 *
 * It signs checkpoints throughout, because it does hold their state.
 *
 * A _marker_ is a random no-op request. In stored data and messages, a rebuild is called `refill`.
 */
import { mayRespond } from './catch-up'
import { decodeFrame } from './codec'
import { isSame } from './group'
import { voteForProposal } from './ordering'
import { rebuildRecord } from './records'
import { markerOf, orderMarker } from './requests'
import type { PbftState } from './state'
import { suspect } from './suspicions'
import type { ViewQuery, ViewReport } from './types'
import { lastInheritedSequence } from './view-entry'

/** At every heartbeat, queries the others' views while silent, and afterwards works towards the covering checkpoint. */
export function advanceRebuild(state: PbftState): void {
  if (!state.isRebuilding) return
  if (!state.isSilent) {
    if (isCovered(state)) voteFrom(state, 0)
    // An idle group would never reach the next checkpoint, so order no-op markers.
    else if (state.markerId === null) orderMarker(state)
    return
  }
  if (state.isPrimary) suspect(state, 'the primary is refilled and may not order anything')
  state.nonce ??= markerOf(state.me, state.config.random)
  state.broadcast({ kind: 'ask-view', nonce: state.nonce })
}

/** A replica that is itself being rebuilt has forgotten its view, and must not respond. */
export function receiveViewQuery(state: PbftState, sender: number, { nonce }: ViewQuery): void {
  if (!state.isRebuilding && mayRespond(state, sender))
    state.sendTo(sender, { kind: 'tell-view', nonce, view: state.view })
}

/**
 * Bounds the views in which this replica may have voted. It could vote in a view, or leave it, only after a quorum had
 * moved to that view. Any other quorum shares a correct replica with that one, which is still in that view or a later
 * one. Each replica's lowest response counts, and the lowest quorum of those, so a Byzantine replica gains no more by
 * reporting a high view than by staying silent.
 */
export function receiveViewReport(state: PbftState, sender: number, { nonce, view }: ViewReport): void {
  if (!state.isSilent || state.nonce === null || !isSame(nonce, state.nonce)) return
  state.reportedViews.set(sender, Math.min(view, state.reportedViews.get(sender) ?? view))
  const highest = [...state.reportedViews.values()].sort((one, other) => one - other)[state.group.quorum.size - 1]
  if (highest !== undefined && highest + 1 < state.votesFromView) voteFrom(state, highest + 1)
}

/** Sets and persists the first view in which this replica may vote. 0 ends the rebuild. */
function voteFrom(state: PbftState, view: number): void {
  const wasSilent = state.isSilent
  state.votesFromView = view
  state.out.record(rebuildRecord(view), 'refill')
  if (wasSilent && !state.isSilent) for (const slot of state.slots.values()) voteForProposal(state, slot)
}

/**
 * True once both the stable checkpoint and the local snapshot cover everything committed in earlier views, with or
 * without this replica's votes.
 */
function isCovered(state: PbftState): boolean {
  const message = state.newViewFrame === null ? null : decodeFrame(state.newViewFrame)?.message
  return (
    message?.kind === 'new-view' &&
    Math.min(state.stable.sequence, state.durableSnapshot) >= lastInheritedSequence(state.group, message)
  )
}
