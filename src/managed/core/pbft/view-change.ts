/** What others say as they leave a view (OSDI 1999, sections 4.4 and 4.5.2), and who follows them. */
import { assert } from '#core/base'
import { decodeFrame } from './codec'
import type { PbftState } from './state'
import { isGivenUp, startViewChange } from './suspicions'
import type { ViewChange } from './types'
import { isValidViewChange, maybeSendNewView } from './view-entry'

/** This replica's own, once it is durable. */
export function countOwnViewChange(state: PbftState, frame: Uint8Array, view: number): void {
  state.note({ kind: 'left', view })
  if (view !== state.view || state.phase !== 'changing' || frame !== state.ownViewChange) return
  // As it was said: a checkpoint may have become stable since.
  const message = decodeFrame(frame)?.message
  assert(message?.kind === 'view-change', 'an own view change decodes')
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
  const isOver = message.view < state.view || (message.view === state.view && state.phase === 'active')
  const known = state.viewChanges.get(sender)
  if (isOver || (known && known.message.view >= message.view)) return
  if (!isSigned() || !isValidViewChange(state, message)) return
  state.viewChanges.set(sender, { message, frame })
  joinViewChange(state, message)
  maybeSendNewView(state)
}

/**
 * f + 1 replicas in later views hold a correct one among them: its word is enough, before the timer here (section
 * 4.5.2). One is enough that shows why it left: nobody who had to leave stays alone.
 */
function joinViewChange(state: PbftState, message: ViewChange): void {
  const later = [...state.viewChanges.values()]
    .map((each) => each.message.view)
    .filter((view) => view > state.view)
    .sort((one, other) => other - one)
  const target = later[state.group.quorum.weakSize - 1]
  if (target !== undefined) return startViewChange(state, target, 'f + 1 replicas left the view', [])
  const { view, grounds } = message
  if (view > state.view && isGivenUp(state, view - 1, grounds))
    startViewChange(state, view, 'the view was given up', grounds)
}
