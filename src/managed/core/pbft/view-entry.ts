/**
 * The new-view message (OSDI 1999, section 4.4). The primary derives the new view's pre-prepares from a quorum of view
 * changes, and every backup recomputes them before it enters the view.
 *
 * A _proposal_ is a pre-prepare without its batch. `isSigned` verifies a frame's signature, and is called only after
 * the cheaper checks. The `note…` calls only record events for the simulator's invariant checks.
 */
import { EMPTY_BATCH } from './batch'
import { advanceStable, isStable } from './checkpoints'
import { decodeFrame } from './codec'
import { isSame, type Group } from './group'
import { voteForProposal, setProposal } from './ordering'
import { newViewRecord } from './records'
import type { PbftState } from './state'
import { roleOf } from './suspicions'
import { undoTentative } from './tentative'
import type { PreparedSlot } from './trace'
import type {
  CheckpointCertificate,
  NewView,
  RelayedNewView,
  PreparedCertificate,
  Proposal,
  SignedMessage,
  ViewChange,
} from './types'

/** The checkpoint and batches that a new view inherits. */
export interface NewViewPlan {
  /** The latest stable checkpoint of the view changes: min-s. */
  readonly stable: CheckpointCertificate | null
  /** The digest of every sequence number from min-s + 1 to max-s. */
  readonly digests: readonly Uint8Array[]
  /** The certificates that were chosen. */
  readonly chosen: readonly PreparedCertificate[]
}

/** For each sequence number, the certificate of the highest view wins. */
function isHigher(one: PreparedCertificate, other: PreparedCertificate | undefined): boolean {
  return other === undefined || one.view > other.view
}

export function planNewView(group: Group, viewChanges: readonly ViewChange[]): NewViewPlan {
  let stable: CheckpointCertificate | null = null
  const chosen = new Map<number, PreparedCertificate>()
  for (const message of viewChanges) {
    if (message.stable !== null && message.stable.sequence > (stable?.sequence ?? 0)) stable = message.stable
    for (const certificate of message.prepared) {
      if (isHigher(certificate, chosen.get(certificate.sequence))) chosen.set(certificate.sequence, certificate)
    }
  }
  const low = stable?.sequence ?? 0
  const high = Math.max(low, ...chosen.keys())
  const digests: Uint8Array[] = []
  for (let sequence = low + 1; sequence <= high; sequence++) {
    // If nothing was prepared, the null request fills the gap.
    digests.push(chosen.get(sequence)?.digest ?? group.batchDigest(sequence, EMPTY_BATCH))
  }
  return { stable, digests, chosen: [...chosen.values()] }
}

/** The last sequence number that a view inherited from earlier ones: max-s. */
export function lastInheritedSequence(group: Group, { viewChanges }: NewView): number {
  const plan = planNewView(
    group,
    viewChanges.flatMap((frame) => {
      const message = decodeFrame(frame)?.message
      return message?.kind === 'view-change' ? [message] : []
    }),
  )
  return (plan.stable?.sequence ?? 0) + plan.digests.length
}

/** The replicas whose view-change for `view` has arrived, in order. */
const viewChangeSenders = (state: PbftState, view: number): number[] =>
  [...state.viewChanges]
    .filter(([, { message }]) => message.view === view)
    .map(([sender]) => sender)
    .sort((one, other) => one - other)

/** The new primary sends the new-view once it has a quorum of view changes, including its own. */
export function maybeSendNewView(state: PbftState): void {
  if (state.phase !== 'changing' || !state.isPrimary || !state.viewChanges.has(state.me)) return
  const senders = viewChangeSenders(state, state.view)
  if (senders.length < state.group.quorum.size || !senders.includes(state.me)) return
  const chosen = [state.me, ...senders.filter((sender) => sender !== state.me)].slice(0, state.group.quorum.size)
  const selected = chosen.map((sender) => state.viewChanges.get(sender))
  const plan = planNewView(
    state.group,
    selected.flatMap((each) => (each ? [each.message] : [])),
  )
  const { view } = state
  const low = plan.stable?.sequence ?? 0
  const proposals = plan.digests.map((digest, i): Proposal => {
    const subject = { view, sequence: low + 1 + i, digest }
    return { ...subject, signature: state.statement('pre-prepare', subject).signature }
  })
  const message: NewView = {
    kind: 'new-view',
    view,
    viewChanges: selected.flatMap((each) => (each ? [each.frame] : [])),
    proposals,
  }
  const frame = state.frame(message)
  // Persist first: a restarted primary must not send a different new-view for the same view.
  state.broadcastFrame('new-view', frame, 'durable')
  enterView(state, message, frame, plan)
  state.countWhenDurable({ kind: 'new-view', view, sequence: 0, digest: state.stable.digest, signature: frame })
  noteViewEntered(
    state,
    view,
    chosen,
    selected.flatMap((each) => (each ? [each.message] : [])),
    plan,
  )
}

/** Called once this primary's own new-view is durable. */
export function countOwnNewView(state: PbftState, frame: Uint8Array): void {
  noteNewViewSent(state, frame)
  if (frame === state.newViewFrame) state.isNewViewDurable = true
}

/** For invariant checks: a new-view counts as its primary sending every pre-prepare in it. */
export function noteNewViewSent(state: PbftState, frame: Uint8Array): void {
  const message = state.isWatched ? decodeFrame(frame)?.message : null
  // The message is sent even if the primary left the view before it became durable.
  if (message?.kind !== 'new-view' || state.group.primaryOf(message.view) !== state.me) return
  state.note({ kind: 'opened', view: message.view })
  for (const proposal of message.proposals) state.noteSent('pre-prepare', proposal)
}

export function receiveNewView(
  state: PbftState,
  sender: number,
  message: NewView,
  frame: Uint8Array,
  isSigned: () => boolean,
): void {
  const { view } = message
  if (
    view < state.view ||
    view === 0 ||
    (view === state.view && state.phase === 'active') ||
    sender !== state.group.primaryOf(view)
  )
    return
  if (!isSigned()) return
  const plan = checkedPlan(state, message)
  if (plan !== null) enterView(state, message, frame, plan)
}

/** A new-view carries the primary's signature, so any replica may relay it to one that the primary skipped. */
export function receiveRelayedNewView(state: PbftState, { frame }: RelayedNewView): void {
  const decoded = decodeFrame(frame)
  if (decoded?.message.kind === 'new-view')
    receiveNewView(state, decoded.sender, decoded.message, frame, () => state.group.isSigned(decoded))
}

/**
 * Recomputes the plan from the embedded view changes. Null if one is invalid, or the new-view deviates from the plan.
 */
function checkedPlan(state: PbftState, message: NewView): NewViewPlan | null {
  const embedded: ViewChange[] = []
  const senders = new Set<number>()
  for (const bytes of message.viewChanges) {
    const decoded = decodeFrame(bytes)
    if (decoded?.message.kind !== 'view-change' || senders.has(decoded.sender)) return null
    if (decoded.message.view !== message.view || !isKnownOrValid(state, decoded, decoded.message, bytes)) return null
    senders.add(decoded.sender)
    embedded.push(decoded.message)
  }
  if (senders.size < state.group.quorum.size) return null
  const plan = planNewView(state.group, embedded)
  const low = plan.stable?.sequence ?? 0
  const matchesPlan =
    plan.digests.length === message.proposals.length &&
    plan.digests.every((digest, i) => {
      const proposal = message.proposals[i]
      return (
        proposal?.view === message.view &&
        proposal.sequence === low + 1 + i &&
        isSame(proposal.digest, digest) &&
        state.group.isProposal(proposal)
      )
    })
  if (!matchesPlan) return null
  noteViewEntered(state, message.view, [...senders], embedded, plan)
  return plan
}

function noteViewEntered(
  state: PbftState,
  view: number,
  senders: readonly number[],
  viewChanges: readonly ViewChange[],
  plan: NewViewPlan,
): void {
  if (!state.isWatched) return
  const slotOf = (certificate: PreparedCertificate): PreparedSlot => ({
    sequence: certificate.sequence,
    view: certificate.view,
  })
  const given = viewChanges.flatMap(({ prepared }) => prepared.map(slotOf))
  state.note({
    kind: 'entered',
    view,
    senders: senders.map((sender) => state.group.idOf(sender)),
    given,
    chosen: plan.chosen.map(slotOf),
  })
}

/** True if every certificate is valid and lies between the message's watermarks. */
export function isValidViewChange(state: PbftState, message: ViewChange): boolean {
  const { view, stable, prepared } = message
  if (view === 0) return false
  if (stable !== null && !isStable(state, stable)) return false
  const low = stable?.sequence ?? 0
  let last = low
  for (const certificate of prepared) {
    if (certificate.sequence <= last || certificate.sequence > low + state.windowSize || certificate.view >= view)
      return false
    last = certificate.sequence
  }
  return prepared.every((certificate) => isKnown(state, certificate) || state.group.isPrepared(certificate))
}

/** This replica's own certificate (the same object) needs no verification. */
const isKnown = (state: PbftState, certificate: PreparedCertificate): boolean =>
  state.slots.get(certificate.sequence)?.prepared === certificate

function isKnownOrValid(state: PbftState, decoded: SignedMessage, message: ViewChange, bytes: Uint8Array): boolean {
  const known = state.viewChanges.get(decoded.sender)
  if (known && isSame(known.frame, bytes)) return true
  return state.group.isSigned(decoded) && isValidViewChange(state, message)
}

function enterView(state: PbftState, message: NewView, frame: Uint8Array, { stable }: NewViewPlan): void {
  const oldRole = roleOf(state)
  const isLater = message.view !== state.view
  undoTentative(state)
  if (stable !== null) advanceStable(state, stable)
  beginView(state, message, frame)
  state.out.record(newViewRecord(frame), 'view')
  if (isLater) state.out.events.push({ kind: 'term-changed', term: message.view })
  const role = roleOf(state)
  if (role !== oldRole)
    state.out.events.push({ kind: 'role-changed', role, term: message.view, why: 'a new view began' })
  state.out.events.push({ kind: 'leader-changed', leaderId: state.group.idOf(state.primary), term: message.view })
  for (const { sequence } of message.proposals) {
    const slot = state.slots.get(sequence)
    if (slot?.proposal?.view === message.view) voteForProposal(state, slot)
  }
  completeLeadershipTransfer(state)
}

/** Initialises the view's state from its new-view. Recovery also uses it. */
export function beginView(state: PbftState, message: NewView, frame: Uint8Array): void {
  state.view = message.view
  state.phase = 'active'
  state.timer = 0
  state.viewSinceTick = state.ticks
  state.newViewFrame = frame
  state.isNewViewDurable = false
  state.ownViewChange = null
  for (const slot of state.slots.values()) slot.beginView()
  for (const [sender, each] of state.viewChanges)
    if (each.message.view <= message.view) state.viewChanges.delete(sender)
  for (const [sender, each] of state.suspicions) if (each.view < message.view) state.suspicions.delete(sender)
  state.highest = state.executed
  state.lastProposed = Math.max(state.stable.sequence, state.executed, message.proposals.at(-1)?.sequence ?? 0)
  for (const proposal of message.proposals) {
    if (proposal.sequence > state.stable.sequence) setProposal(state, state.slot(proposal.sequence), proposal)
  }
  state.pool.beginView()
}

/** Completes an operator's leadership transfer once its view has begun. */
function completeLeadershipTransfer(state: PbftState): void {
  const pending = state.transferLeadership
  if (pending === null || state.view < pending.view) return
  state.transferLeadership = null
  state.out.controls.push({ token: pending.token, outcome: { kind: 'done' } })
}
