/** The verdict on who the primary is, and the one that applies while nothing is known. */
import type { MemberState } from '../group-state'
import { membersMessage, message } from '../message-builders'
import type { LocalizedMessage } from '../types'
import { isSilent, isWitnessedDown, mayBeCutOff, wasPrimary, type Evidence } from './evidence'

export interface PrimaryVerdict {
  /** Several only where several accept writes by design. */
  readonly primaries: readonly MemberState[]
  readonly reason: LocalizedMessage
  readonly isStale: boolean
  /** The epoch in which the authority named it. The primary itself may learn that later. */
  readonly epoch?: bigint | null
}

export const chosen = (
  member: MemberState,
  why: string,
  more: LocalizedMessage['parameters'] = {},
): PrimaryVerdict => ({
  primaries: [member],
  reason: message(`resolve.primary.${why}`, { name: member.name, ...more }),
  isStale: false,
})

export const several = (primaries: readonly MemberState[]): PrimaryVerdict => ({
  primaries,
  reason: membersMessage('resolve.primary.several', primaries),
  isStale: false,
})

export const nobody = (reason: LocalizedMessage, isStale = false): PrimaryVerdict => ({
  primaries: [],
  reason,
  isStale,
})

/** Returns the previous primaries that are silent, as far as no witness speaks against them. */
export function standing(evidence: Evidence, otherwise = 'resolve.none.leader'): PrimaryVerdict {
  const { memberStates } = evidence.groupState
  const primaries = memberStates.filter(
    (member) => isSilent(member) && wasPrimary(member, evidence) && !isWitnessedDown(member, evidence),
  )
  if (primaries.length > 0)
    return { primaries, reason: membersMessage('resolve.primary.stands', primaries), isStale: true }
  const isBlind = mayBeCutOff(evidence) || memberStates.every(isSilent)
  return isBlind ? nobody(message('resolve.none.unobserved'), true) : nobody(message(otherwise))
}
