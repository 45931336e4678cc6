/** Decides which incident a sign belongs to. Pure. */
import { isOutage, type Case, type Family, type Head } from './case'
import { INCIDENT_LIMITS } from './limits'
import { isCause, isWarning, NOT_OBSERVED, type Sign } from './signs'

/** An incident with the signs that it has got at this moment. */
export interface Holder {
  readonly kept: Case
  readonly signs: Sign[]
}

/** Families that cost the group votes, so that elections and waiting writes may follow. */
const DISTURBING: readonly Family[] = ['member', 'lie', 'network', 'effect', 'planned']
/** Families that have one remedy for all members. */
export const SHARED: readonly Family[] = ['space', 'certificate']
/**
 * What a member that was away or lied brings with it. A flush that a hanging member had begun looks like a slow disk.
 */
const OF_A_MEMBER: readonly Family[] = ['member', 'lie', 'network', 'disk', 'planned']
/** Blindness without a cause on the console's side. */
const MERELY_SILENT = ['issue.not-observed.unreachable', 'issue.not-observed.unread']

export const DEPENDENCY_DOWN = 'dependency-down'

export const isBlind = ({ cause }: Pick<Head, 'cause'>): boolean => cause === NOT_OBSERVED
const isDisturbing = ({ family, cause, stopsWrites }: Head | Sign): boolean =>
  DISTURBING.includes(family) || stopsWrites === true || cause === DEPENDENCY_DOWN
/** A member that is out of sight may well have failed. Of a whole cluster that is, nothing is known. */
export const disturbs = ({ kept, signs }: Holder): boolean =>
  isBlind(kept.head) ? kept.blindness?.isWhole !== true : [kept.head, ...signs].some(isDisturbing)
export const hasCause = ({ signs }: Holder): boolean => signs.some((sign) => sign.isPresent && isCause(sign))
export const isAbout = ({ kept, signs }: Holder, nodeIds: readonly string[]): boolean =>
  [kept.head, ...signs.filter(isCause)].some((each) => each.nodeIds.some((id) => nodeIds.includes(id)))

/** Only warnings are left of it, so anything graver is another disturbance. */
const isSpent = ({ kept }: Holder, sign: Sign): boolean =>
  kept.wellSinceMs === null &&
  !isWarning(sign) &&
  sign.sinceMs - (kept.graveAtMs ?? kept.sinceMs) > INCIDENT_LIMITS.aftermathMs

/** What the other members notice of one member at the time when it goes out of sight. */
function goesWithBlindness(holder: Holder, sign: Sign): boolean {
  const isWhole = isBlind(sign) ? sign.alert?.severity === 'critical' : !disturbs(holder)
  return (
    !isWhole &&
    isAbout(holder, sign.nodeIds) &&
    Math.abs(sign.sinceMs - holder.kept.sinceMs) <= INCIDENT_LIMITS.aftermathMs
  )
}

/** A frozen member is only out of sight until the others give it up. */
const confirmsFailure = (holder: Holder, sign: Sign): boolean =>
  sign.family === 'member' &&
  MERELY_SILENT.includes(holder.kept.head.sentence.key) &&
  disturbs(holder) &&
  isAbout(holder, sign.nodeIds)

/** A member that was away has come back: what fails on it now is another disturbance. */
function isBeyond({ kept: { head, wellSinceMs, faultIds }, signs }: Holder, sign: Sign): boolean {
  if (
    head.family !== 'member' ||
    sign.faultId !== undefined ||
    signs.some(({ isPresent, family }) => isPresent && family === 'member')
  )
    return false
  return sign.family === 'member'
    ? wellSinceMs !== null && (sign.cause !== head.cause || faultIds.length > 0)
    : sign.isSure
}

/** True if a cause is the same disturbance as the incident. */
function sharesCause(holder: Holder, sign: Sign): boolean {
  const { head, struckAtMs, faultIds, isDraft } = holder.kept
  const isTogether = Math.abs(sign.sinceMs - struckAtMs) <= INCIDENT_LIMITS.togetherMs
  const isSameMember = isAbout(holder, sign.nodeIds)
  if (sign.faultId !== undefined)
    return faultIds.length > 0 && head.cause === sign.cause && isTogether && hasCause(holder)
  if (isBlind(head))
    return (
      isBlind(sign) || (sign.family === 'network' && goesWithBlindness(holder, sign)) || confirmsFailure(holder, sign)
    )
  if (isBlind(sign))
    return (
      (head.family === 'effect' || head.family === 'network' || head.cause === 'silent') &&
      goesWithBlindness(holder, sign)
    )
  if (head.family === 'planned') return sign.family === 'network' && isSameMember
  // The Lab damages no data.
  if (sign.cause === 'member-damaged' && faultIds.length > 0) return false
  if ((head.family === 'member' || head.family === 'lie') && isSameMember && OF_A_MEMBER.includes(sign.family))
    return true
  if (sign.family === 'planned') return false
  const isSoonAfter = sign.sinceMs - struckAtMs <= INCIDENT_LIMITS.aftermathMs
  // An engine may refuse writes because members are missing, and may have several reasons at once.
  if (
    sign.stopsWrites &&
    disturbs(holder) &&
    (isOutage(holder.kept) || (isSoonAfter && isCause(head) && hasCause(holder)))
  )
    return true
  if (head.stopsWrites && isCause(head) && isTogether && isDisturbing(sign)) return true
  // The effect was noticed first.
  if (head.family === 'effect')
    return (
      isDisturbing(sign) &&
      isSoonAfter &&
      (isSameMember || isOutage(holder.kept) || (isDraft && head.nodeIds.length === 0))
    )
  // The others miss a member that hangs before the console does.
  if (head.family === 'network' && sign.family === 'member') return isSameMember && isTogether && faultIds.length === 0
  if (head.family !== sign.family) return isSameMember && head.cause === 'disk-full' && sign.cause === 'ended'
  if (sign.family === 'other') return head.sentence.key === sign.sentence.key && isTogether
  if (sign.cause === 'partition' && faultIds.length === 0 && sign.sinceMs - struckAtMs > INCIDENT_LIMITS.aftermathMs)
    return false
  return SHARED.includes(sign.family) || isSameMember || (isTogether && faultIds.length === 0)
}

/**
 * True if an effect may follow from the incident. An effect on certain members needs a cause that touches them, or one
 * that has just come or gone.
 */
function explains(holder: Holder, sign: Sign): boolean {
  const { nodeIds, sinceMs, cause } = sign
  const { head, struckAtMs } = holder.kept
  if (sinceMs < holder.kept.sinceMs - INCIDENT_LIMITS.togetherMs) return false
  if (isBlind(head)) return isOutage(holder.kept) || goesWithBlindness(holder, sign)
  if (!disturbs(holder)) return head.family === 'disk' && isAbout(holder, nodeIds)
  // A store that is down explains everything. A refusal that an engine calls an effect follows from a member that has
  // been missing for long.
  if (head.cause === DEPENDENCY_DOWN || (sign.stopsWrites && (cause !== 'canary-refused' || isOutage(holder.kept))))
    return true
  if (nodeIds.length === 0 || isAbout(holder, nodeIds) || head.cause === cause) return true
  return (
    head.family !== 'planned' &&
    (!holder.kept.isDraft || head.cause === 'partition') &&
    (sinceMs - struckAtMs <= INCIDENT_LIMITS.aftermathMs || !hasCause(holder))
  )
}

const knows = ({ kept }: Holder, { key }: Sign): boolean => kept.keys.includes(key)

/** A link continues its last incident. Anything else does so from its third failure on: twice may be chance. */
function repeated(holders: readonly Holder[], sign: Sign): Holder | undefined {
  const ended = holders.filter(
    (each) =>
      each.kept.untilMs !== null &&
      knows(each, sign) &&
      each.kept.head.family === sign.family &&
      each.kept.faultIds.length > 0 === (sign.faultId !== undefined),
  )
  if (sign.family === 'network') return ended.findLast((each) => isAbout(each, sign.nodeIds))
  const alike = ended.filter(({ kept }) => sign.faultId === undefined && kept.head.cause === sign.cause)
  return alike.reduce((sum, { kept }) => sum + kept.times, 1) >= INCIDENT_LIMITS.flapsSure ? alike.at(-1) : undefined
}

/** The newest cause that lasts gets an effect. A time without writes stays with the cause that began it. */
function holderOfEffect(open: readonly Holder[], sign: Sign): Holder | undefined {
  const fitting = open.filter((each) => knows(each, sign) || explains(each, sign))
  const isCredible = ({ kept }: Holder): boolean =>
    !kept.isDraft ||
    kept.head.family === 'planned' ||
    Math.abs(kept.sinceMs - sign.sinceMs) <= INCIDENT_LIMITS.togetherMs
  // A link that fails again explains the election that was noticed before it.
  const again = fitting.findLast((each) => each.kept.times > 1 && hasCause(each) && isAbout(each, sign.nodeIds))
  return (
    again ??
    fitting.findLast(
      (each) => isOutage(each.kept) || (hasCause(each) && isCredible(each)) || (!sign.alert && knows(each, sign)),
    ) ??
    fitting.findLast(({ kept }) => !kept.isDraft) ??
    fitting.at(-1)
  )
}

/** `holders` are oldest first. Returns undefined if the sign is a disturbance of its own. */
export function holderOf(holders: readonly Holder[], sign: Sign): Holder | undefined {
  const open = holders.filter((each) => each.kept.untilMs === null && !isSpent(each, sign))
  if (!sign.isPresent) return open.findLast((each) => knows(each, sign))
  if (!isCause(sign)) return holderOfEffect(open, sign)
  const fitting = open.filter((each) => !isBeyond(each, sign) && (knows(each, sign) || sharesCause(each, sign)))
  // An incident whose cause is over hands on what a lasting cause explains as well.
  const own = fitting.filter(
    (each) =>
      hasCause(each) ||
      (knows(each, sign) &&
        each.kept.head.cause === sign.cause &&
        each.kept.wellSinceMs === null &&
        !each.kept.isDraft),
  )
  const best = own.length > 0 ? own : fitting
  return (
    best.findLast((each) => knows(each, sign)) ??
    best.findLast(({ kept }) => !kept.isDraft) ??
    repeated(
      holders.filter(({ kept }) => !kept.isDraft || best.length === 0),
      sign,
    ) ??
    best.at(-1)
  )
}
