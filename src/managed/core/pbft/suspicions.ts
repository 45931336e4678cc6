/**
 * Starts view changes, using suspicions like Zyzzyva's "I hate the primary" message (Kotla et al., SOSP 2007).
 *
 * A replica that leaves a view must never vote in it again, so one that left alone would be useless until the next view
 * change. Instead it broadcasts a suspicion and keeps participating. It leaves once it has f + 1 suspicions, which
 * include a correct replica's and convince all others to follow. Its view-change message then carries its prepared
 * certificates (OSDI 1999, section 4.4).
 *
 * A view change's _grounds_ are the signed suspicions (complaints about the primary) that justify it. A _rebuilding_
 * replica is one that lost its log.
 */
import { encodeBody, encodeGrounds, encodeStatementFrame } from './codec'
import { viewChangeRecord } from './records'
import type { PbftState } from './state'
import { undoTentative } from './tentative'
import type { SignatureOf, ViewChange } from './types'

/** Broadcasts a suspicion of the current view: immediately, then once per heartbeat while calls continue. */
export function suspect(state: PbftState, why: string): void {
  const { view } = state
  const isAlreadySent = state.suspicions.get(state.me)?.view === view
  if (isAlreadySent && state.ticks % state.config.timing.heartbeatTicks !== 0) return
  const signed = encodeBody(state.me, { kind: 'suspicion', view })
  const signature = state.group.sign(signed)
  state.suspicions.set(state.me, { view, signature })
  state.broadcastFrame('suspicion', encodeStatementFrame(signed, signature, null), 'now')
  // Resend the evidence too: replicas without it have no reason to suspect the primary.
  if (isAlreadySent && state.evidence !== null && state.accusedView === view) state.broadcast(state.evidence)
  leaveIfSuspected(state, view, why)
}

export function receiveSuspicion(state: PbftState, sender: number, view: number, signature: Uint8Array): void {
  if (view < state.view || view <= (state.suspicions.get(sender)?.view ?? -1)) return
  state.suspicions.set(sender, { view, signature })
  leaveIfSuspected(state, view, 'f + 1 replicas gave up on the view')
}

function leaveIfSuspected(state: PbftState, view: number, why: string): void {
  const grounds = [...state.suspicions]
    .flatMap(([replica, each]): SignatureOf[] => (each.view === view ? [{ replica, signature: each.signature }] : []))
    .sort((one, other) => one.replica - other.replica)
  if (isEnough(state, view, grounds)) startViewChange(state, view + 1, why, grounds)
}

export const areValidGrounds = (state: PbftState, view: number, grounds: readonly SignatureOf[]): boolean =>
  isEnough(state, view, grounds) && state.group.areSuspicions(view, grounds)

/** Requires f + 1 suspicions, so that one is correct, or one from the current primary, which may always resign. */
function isEnough(state: PbftState, view: number, grounds: readonly SignatureOf[]): boolean {
  if (grounds.length >= state.group.quorum.weakSize) return true
  return view === state.view && state.phase === 'active' && grounds.some(({ replica }) => replica === state.primary)
}

/** Moves to `view`, and stops accepting messages of earlier views. */
export function startViewChange(state: PbftState, view: number, why: string, grounds: readonly SignatureOf[]): void {
  // Its view-change would omit the prepared certificates that it lost. It waits for the others' new-view instead.
  if (state.isRebuilding) return
  const oldRole = roleOf(state)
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
  if (oldRole !== 'candidate') state.out.events.push({ kind: 'role-changed', role: 'candidate', term: view, why })
  state.out.events.push({ kind: 'leader-changed', leaderId: null, term: view })
  const signed = encodeBody(state.me, ownViewChange(state))
  const frame = encodeStatementFrame(signed, state.group.sign(signed), encodeGrounds(grounds))
  state.ownViewChange = frame
  state.out.record(viewChangeRecord(frame), 'view')
  state.broadcastFrame('view-change', frame, 'durable')
  state.countWhenDurable({ kind: 'view-change', view, sequence: 0, digest: state.stable.digest, signature: frame })
  dropOldViewChanges(state)
}

/** Maps the replica's state to the role names that all protocols share. */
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
