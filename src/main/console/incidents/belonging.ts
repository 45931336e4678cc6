/** Decides which incident a sign belongs to. Pure. */
import type { Case, Family } from './case'
import { INCIDENT_LIMITS } from './limits'
import { isCause, type Sign } from './signs'

/** An incident with the signs that it has got at this moment. */
export interface Holder {
  readonly kept: Case
  readonly signs: Sign[]
}

/** Families that cost the group votes, so that elections and waiting writes may follow. */
const DISTURBING: readonly Family[] = ['member', 'lie', 'network', 'effect', 'planned']
/** Families that have one remedy for all members. */
const SHARED: readonly Family[] = ['space', 'certificate']
/** What a member that was away or lied brings with it. A flush that a hanging member had begun looks like a slow disk. */
const OF_A_MEMBER: readonly Family[] = ['member', 'lie', 'network', 'disk', 'planned']

export const disturbs = ({ kept, signs }: Holder): boolean => [kept.head, ...signs].some(({ family }) => DISTURBING.includes(family))
export const hasCause = ({ signs }: Holder): boolean => signs.some((sign) => sign.isPresent && isCause(sign))
export const isAbout = ({ kept, signs }: Holder, nodeIds: readonly string[]): boolean =>
  [kept.head, ...signs.filter(isCause)].some((each) => each.nodeIds.some((id) => nodeIds.includes(id)))

/** True if a cause is the same disturbance as the incident. */
function sharesCause(holder: Holder, sign: Sign): boolean {
  const { head, struckAtMs, faultIds, isDraft } = holder.kept
  const isTogether = Math.abs(sign.sinceMs - struckAtMs) <= INCIDENT_LIMITS.togetherMs
  const isSameMember = isAbout(holder, sign.nodeIds)
  if (sign.faultId !== undefined) return faultIds.length > 0 && head.cause === sign.cause && isTogether && hasCause(holder)
  if (head.family === 'planned') return sign.family === 'network' && isSameMember
  // The Lab damages no data.
  if (sign.cause === 'member-damaged' && faultIds.length > 0) return false
  if ((head.family === 'member' || head.family === 'lie') && isSameMember && OF_A_MEMBER.includes(sign.family)) return true
  if (sign.family === 'planned') return false
  // The effect was noticed first.
  if (head.family === 'effect') return DISTURBING.includes(sign.family) && sign.sinceMs - struckAtMs <= INCIDENT_LIMITS.aftermathMs && (isSameMember || (isDraft && head.nodeIds.length === 0))
  // The others miss a member that hangs before the console does.
  if (head.family === 'network' && sign.family === 'member') return isSameMember && isTogether && faultIds.length === 0
  if (head.family !== sign.family) return isSameMember && head.cause === 'disk-full' && sign.cause === 'ended'
  if (sign.family === 'other') return head.cause === sign.cause && isTogether
  return SHARED.includes(sign.family) || isSameMember || (isTogether && faultIds.length === 0)
}

/** True if an effect may follow from the incident. An effect on certain members needs a cause that touches them, or one that has just come or gone. */
function explains(holder: Holder, { nodeIds, sinceMs, cause }: Sign): boolean {
  const { head, struckAtMs } = holder.kept
  if (sinceMs < holder.kept.sinceMs - INCIDENT_LIMITS.togetherMs) return false
  if (!disturbs(holder)) return head.family === 'disk' && isAbout(holder, nodeIds)
  if (nodeIds.length === 0 || isAbout(holder, nodeIds) || head.cause === cause) return true
  return head.family !== 'planned' && !holder.kept.isDraft && (sinceMs - struckAtMs <= INCIDENT_LIMITS.aftermathMs || !hasCause(holder))
}

/** `holders` are oldest first. Returns undefined if the sign is a disturbance of its own. */
export function holderOf(holders: readonly Holder[], sign: Sign): Holder | undefined {
  const knows = ({ kept }: Holder): boolean => kept.keys.includes(sign.key)
  const open = holders.filter(({ kept }) => kept.untilMs === null)
  if (!sign.isPresent) return open.findLast(knows)
  const fitting = open.filter((each) => knows(each) || (isCause(sign) ? sharesCause(each, sign) : explains(each, sign)))
  // An incident whose cause is over hands on what a lasting cause explains as well.
  const lasting = fitting.filter((each) => hasCause(each) && (isCause(sign) || !each.kept.isDraft || each.kept.head.family === 'planned'))
  const best = [lasting, fitting.filter(({ kept }) => !kept.isDraft), fitting].find((each) => each.length > 0) ?? []
  return best.findLast(knows) ?? best.at(-1) ?? (sign.family === 'network' ? holders.findLast(knows) : undefined)
}
