/** Chooses the verb that repairs a member. The plan of that verb still checks that it is safe. */
import type { TopologyNode } from '#core/observe'
import type { RepairState } from './judgement'

export interface RepairSubject {
  readonly state: RepairState
  /** Another member has replaced it as primary. */
  readonly isFormerPrimary?: boolean | undefined
  /** It may hold the only copy of lost writes. */
  readonly hasUnsavedWrites?: boolean | undefined
}

/** Null if the member is well, or if nothing is known about it. */
export function repairStateOf(node: TopologyNode): RepairState | null {
  const { reachability, isUnobserved, isRefilling, joining, fault } = node
  if (joining) return 'catching-up'
  if (isUnobserved) return null
  if (reachability === 'damaged') return 'damaged'
  if (reachability !== 'ok') return 'down'
  if (fault?.reason === 'diverged') return 'diverged'
  if (fault?.reason === 'disconnected' || fault?.reason === 'replay-stopped') return 'not-replicating'
  return isRefilling || fault?.reason === 'syncing' ? 'catching-up' : null
}

/** The gentlest first. */
const VERBS: Readonly<Record<RepairState, readonly string[]>> = {
  down: ['start'],
  diverged: ['rejoin', 'reinitialize'],
  'not-replicating': ['rejoin', 'reinitialize'],
  damaged: ['rebuild', 'rejoin', 'reinitialize'],
  'catching-up': [],
  'cut-off': [],
}

/** Null if none of the offered verbs fits. Only `rejoin` saves lost writes before anything can erase them. */
export function repairVerbOf(subject: RepairSubject, offered: readonly string[]): string | null {
  const { state, isFormerPrimary, hasUnsavedWrites } = subject
  if (state === 'catching-up') return null
  const verbs = hasUnsavedWrites ? ['rejoin'] : [...(isFormerPrimary ? ['rejoin'] : []), ...VERBS[state]]
  return verbs.find((verb) => offered.includes(verb)) ?? null
}
