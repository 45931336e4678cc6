/**
 * Collects view-change messages, and joins view changes that others started (OSDI 1999, sections 4.4 and 4.5.2).
 *
 * A view change's _grounds_ are the signed suspicions (complaints about the primary) that justify it. `weakSize` is f +
 * 1. The `note…` calls only record events for the simulator's invariant checks.
 */
import { assert } from '#core/base'
import { decodeFrame } from './codec'
import type { PbftState } from './state'
import { areValidGrounds, startViewChange } from './suspicions'
import type { ViewChange } from './types'
import { isValidViewChange, maybeSendNewView } from './view-entry'

/** Counts this replica's own view-change once it is durable. */
export function countOwnViewChange(state: PbftState, frame: Uint8Array, view: number): void {
  state.note({ kind: 'left', view })
  if (view !== state.view || state.phase !== 'changing' || frame !== state.ownViewChange) return
  // Use the message as it was sent: a later checkpoint may have become stable since.
  const message = decodeFrame(frame)?.message
  assert(message?.kind === 'view-change', 'the local view-change message can be decoded')
  state.viewChanges.set(state.me, { message, frame })
  maybeSendNewView(state)
}

export function receiveViewChange(
  state: PbftState,
  sender: number,
  message: ViewChange,
  frame: Uint8Array,
  isSigned: () => boolean,
): void {
  const isStale = message.view < state.view || (message.view === state.view && state.phase === 'active')
  const known = state.viewChanges.get(sender)
  if (isStale || (known && known.message.view >= message.view)) return
  if (!isSigned() || !isValidViewChange(state, message)) return
  state.viewChanges.set(sender, { message, frame })
  joinViewChange(state, message)
  maybeSendNewView(state)
}

/**
 * Joins before the local timer expires if f + 1 replicas are in later views, because one of them is correct (section
 * 4.5.2). A single view-change with valid grounds also suffices, so that its sender is never left alone.
 */
function joinViewChange(state: PbftState, message: ViewChange): void {
  const laterViews = [...state.viewChanges.values()]
    .map((each) => each.message.view)
    .filter((view) => view > state.view)
    .sort((one, other) => other - one)
  const target = laterViews[state.group.quorum.weakSize - 1]
  if (target !== undefined) return startViewChange(state, target, 'f + 1 replicas left the view', [])
  const { view, grounds } = message
  if (view > state.view && areValidGrounds(state, view - 1, grounds))
    startViewChange(state, view, 'the view was given up', grounds)
}
