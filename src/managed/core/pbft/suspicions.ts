/**
 * Who gives up on a view (after the "I hate the primary" message of Zyzzyva, Kotla et al., SOSP 2007). A replica that
 * leaves a view must never speak in it again, so one that left alone would be lost to its group until the next view
 * change. It says its suspicion first, goes on taking part, and leaves with f + 1 suspicions: a correct one among them,
 * and proof that makes everyone follow. As it leaves, it proves what was prepared in the view and before (OSDI 1999,
 * section 4.4).
 */
import { encodeBody, encodeGrounds, encodeStatementFrame } from './codec'
import { viewChangeRecord } from './records'
import type { PbftState } from './state'
import { undoTentative } from './tentative'
import type { SignatureOf, ViewChange } from './types'

/** Says so at once, and again at every heartbeat as long as it is called. */
export function suspect(state: PbftState, why: string): void {
  const { view } = state
  const isSaid = state.suspicions.get(state.me)?.view === view
  if (isSaid && state.ticks % state.config.timing.heartbeatTicks !== 0) return
  const signed = encodeBody(state.me, { kind: 'suspicion', view })
  const signature = state.group.sign(signed)
  state.suspicions.set(state.me, { view, signature })
  state.broadcastFrame('suspicion', encodeStatementFrame(signed, signature, null), 'now')
  // Who lacks the proof has no reason to give up on a liar.
  if (isSaid && state.evidence !== null && state.accusedView === view) state.broadcast(state.evidence)
  leaveIfGivenUp(state, view, why)
}

export function receiveSuspicion(state: PbftState, sender: number, view: number, signature: Uint8Array): void {
  if (view < state.view || view <= (state.suspicions.get(sender)?.view ?? -1)) return
  state.suspicions.set(sender, { view, signature })
  leaveIfGivenUp(state, view, 'f + 1 replicas gave up on the view')
}

function leaveIfGivenUp(state: PbftState, view: number, why: string): void {
  const grounds = [...state.suspicions]
    .flatMap(([replica, each]): SignatureOf[] => (each.view === view ? [{ replica, signature: each.signature }] : []))
    .sort((one, other) => one.replica - other.replica)
  if (isEnough(state, view, grounds)) startViewChange(state, view + 1, why, grounds)
}

export const isGivenUp = (state: PbftState, view: number, grounds: readonly SignatureOf[]): boolean =>
  isEnough(state, view, grounds) && state.group.areSuspicions(view, grounds)

/**
 * f + 1, so a correct one among them; or the primary of the present view, which gives up nothing but its own office.
 */
function isEnough(state: PbftState, view: number, grounds: readonly SignatureOf[]): boolean {
  if (grounds.length >= state.group.quorum.weakSize) return true
  return view === state.view && state.phase === 'active' && grounds.some(({ replica }) => replica === state.primary)
}

/** Leaves the present view for `view`: from now on nothing is accepted in earlier ones. `grounds`: see the message. */
export function startViewChange(state: PbftState, view: number, why: string, grounds: readonly SignatureOf[]): void {
  // What it prepared and has forgotten would be missing in its word: the others decide, and it follows with their
  // new-view.
  if (state.isRefilling) return
  const wasRole = roleOf(state)
  undoTentative(state)
  state.view = view
  state.phase = 'changing'
  state.timer = 0
  state.attempts++
  state.newViewFrame = null
  state.isNewViewDurable = false
  for (const slot of state.slots.values()) slot.beginView()
  state.highest = state.executed
  state.out.events.push({ kind: 'term-changed', term: view })
  if (wasRole !== 'candidate') state.out.events.push({ kind: 'role-changed', role: 'candidate', term: view, why })
  state.out.events.push({ kind: 'leader-changed', leaderId: null, term: view })
  const signed = encodeBody(state.me, ownViewChange(state))
  const frame = encodeStatementFrame(signed, state.group.sign(signed), encodeGrounds(grounds))
  state.ownViewChange = frame
  state.out.record(viewChangeRecord(frame), 'view')
  state.broadcastFrame('view-change', frame, 'durable')
  state.ownWhenDurable({ kind: 'view-change', view, sequence: 0, digest: state.stable.digest, signature: frame })
  dropOldViewChanges(state)
}

export function roleOf(state: PbftState): 'leader' | 'follower' | 'candidate' {
  if (state.phase === 'changing') return 'candidate'
  return state.isPrimary ? 'leader' : 'follower'
}

function ownViewChange(state: PbftState): ViewChange {
  const prepared = [...state.slots.values()].flatMap((slot) => (slot.prepared ? [slot.prepared] : []))
  prepared.sort((one, other) => one.sequence - other.sequence)
  return {
    kind: 'view-change',
    view: state.view,
    stable: state.stable.sequence === 0 ? null : state.stable,
    prepared,
    grounds: [],
  }
}

function dropOldViewChanges(state: PbftState): void {
  for (const [sender, { message }] of state.viewChanges) if (message.view < state.view) state.viewChanges.delete(sender)
  for (const [sender, { view }] of state.suspicions) if (view < state.view) state.suspicions.delete(sender)
}
