/**
 * A replica that lost its log comes back under its own name and key, although it has forgotten what it signed. Why this
 * is safe: docs/internals/adr/0013-a-refilled-replica-is-silent-first.md. In short: up to the highest view that a
 * quorum of the others tells of it may have spoken, and have left each of them, so there it follows and says nothing.
 * From the next view on it prepares and commits. It leaves no view before a stable checkpoint covers all that the view
 * began with: only a view change has to tell of earlier ones. Checkpoints it signs throughout: it has the state that
 * they are of.
 */
import { mayAnswer } from './catch-up'
import { decodeFrame } from './codec'
import { isSame } from './group'
import { answer } from './ordering'
import { refillRecord } from './records'
import { markerOf, orderMarker } from './requests'
import type { PbftState } from './state'
import { suspect } from './suspicions'
import type { AskView, TellView } from './types'
import { beginningOf } from './view-entry'

/** At every heartbeat. */
export function goOnRefilling(state: PbftState): void {
  if (!state.isRefilling) return
  if (!state.isSilent) {
    if (isCovered(state)) speakFrom(state, 0)
    // In an idle group the next checkpoint would never come.
    else if (state.markerId === null) orderMarker(state)
    return
  }
  if (state.isPrimary) suspect(state, 'the primary is refilled and may not order anything')
  state.question ??= markerOf(state.me, state.config.random)
  state.broadcast({ kind: 'ask-view', question: state.question })
}

/** Nobody who has forgotten views may answer. */
export function receiveAskView(state: PbftState, sender: number, { question }: AskView): void {
  if (!state.isRefilling && mayAnswer(state, sender))
    state.sendTo(sender, { kind: 'tell-view', question, view: state.view })
}

/**
 * Who spoke in a view, or left for the one after it, could do so only because a quorum had left for that view. Any
 * other quorum has a correct replica in common with that one, and it is there still or further on. Of each replica the
 * lowest answer counts, and of all the lowest quorum: a liar that names a high view gains nothing that its silence
 * would not.
 */
export function receiveTellView(state: PbftState, sender: number, { question, view }: TellView): void {
  if (!state.isSilent || state.question === null || !isSame(question, state.question)) return
  state.toldViews.set(sender, Math.min(view, state.toldViews.get(sender) ?? view))
  const highest = [...state.toldViews.values()].sort((one, other) => one - other)[state.group.quorum.size - 1]
  if (highest !== undefined && highest + 1 < state.speaksFrom) speakFrom(state, highest + 1)
}

function speakFrom(state: PbftState, view: number): void {
  const wasSilent = state.isSilent
  state.speaksFrom = view
  state.out.record(refillRecord(view), 'refill')
  if (wasSilent && !state.isSilent) for (const slot of state.slots.values()) answer(state, slot)
}

/**
 * A stable checkpoint covers all that was committed in earlier views, with or without this replica's word, and the
 * state is here again.
 */
function isCovered(state: PbftState): boolean {
  const message = state.newViewFrame === null ? null : decodeFrame(state.newViewFrame)?.message
  return (
    message?.kind === 'new-view' &&
    Math.min(state.stable.sequence, state.durableSnapshot) >= beginningOf(state.group, message)
  )
}
