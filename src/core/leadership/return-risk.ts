/** What the return of a member that does not respond, or the promotion of one that does, would put at stake. */
import { isDown, type ClusterMoment } from '../observation'
import { furthestReplica, isPromotable } from '../observe/furthest'
import { isLeaderRole } from '../observe/group-state'
import { leadsAlone } from './claims'
import type { Amount, Shortfall } from './files'
import type { LeadershipHistory } from './history'
import {
  amountBeyond,
  groupAround,
  isBounded,
  isSuperseded,
  shortfallOf,
  surplusOver,
  type Group,
  type Holding,
} from './holdings'
import { reportsPosition } from './members'
import { wasReplaced } from './terms'

/** The members that hold writes which the would-be primary lacks, the furthest first. */
interface Loss {
  readonly holderIds: readonly string[]
  readonly amount?: Amount
}

export type ReturnRisk =
  | { readonly kind: 'sound' }
  /** It would lead with less than others hold. `superseded`: they hold a later term. `data`: that is unknown. */
  | ({ readonly kind: 'sets-back' | 'superseded' | 'data' } & Loss)
  /** It holds writes that `leaderId` lacks, and the engine rewinds or overwrites it. */
  | { readonly kind: 'loses-own'; readonly leaderId: string; readonly amount?: Amount }
  /** `role`: it may be a second primary. `own-writes`: it may lose writes of its own. */
  | { readonly kind: 'second-primary' | 'role' | 'own-writes'; readonly leaderId: string }

const SOUND: ReturnRisk = { kind: 'sound' }

/** True if a member takes its role from its own configuration, and accepts writes before anything demotes it. */
const keepsRole = ({ group, report }: Holding): boolean =>
  group?.kind !== 'shard' &&
  (report?.persistence !== undefined || (group?.failover === 'manual' && report?.manager === undefined))

const hasLed = ({ id, group }: Holding): boolean => group?.rule === 'primary' && leadsAlone(id, group)

/** What the member holds beyond the leader's history, as far as that is proven. */
function ownWritesOf(own: Holding, leader: Holding, group: Group): Amount | undefined {
  if (own.end === undefined || amountBeyond(own.end, leader.end) !== undefined) return undefined
  // A standby may report its former timeline for a while after it has begun to follow.
  if (own.report?.persistence === undefined && own.group?.leaderId === leader.id) return undefined
  const surplus = surplusOver(leader, own, group)
  if (surplus !== undefined) return surplus === 'none' ? undefined : surplus
  // A restart begins a new history even if it keeps the data, so only the keys show that the leader was emptied.
  const keys = own.report?.persistence?.keys ?? 0
  const kept = leader.report?.persistence?.keys ?? keys
  return kept < keys / 2 ? { count: keys - kept, unit: 'keys' } : undefined
}

/** True if the member's files hold nothing that the leader lacks. */
function isFoundHeld(own: Holding, leader: Holding, group: Group): boolean {
  if (own.isEmpty || own.files.heldBy?.includes(leader.id)) return true
  return own.basis === 'files' && (amountBeyond(own.end, leader.end) ?? surplusOver(leader, own, group)) === 'none'
}

/** By a comparison of the files, where those show no position. */
function isFoundAhead({ files: { shortfalls, heldBy } }: Holding, leader: Holding): boolean {
  const shortfall = shortfalls?.[leader.id]
  return shortfall === 'diverged' || (shortfall === 'none' && heldBy?.includes(leader.id) === false)
}

/** A promotion may have left the member's writes behind, and an unseen restart may have emptied the leader. */
function mayBeAhead(own: Holding, leader: Holding, group: Group, isUnseen: boolean): boolean {
  if (own.end?.lineage === leader.end?.lineage || (own.end === undefined && !isUnseen)) return false
  const isCompared = !isUnseen && surplusOver(leader, own, group) !== undefined
  return !isCompared && (leader.group?.forkedAt !== undefined || (isUnseen && leader.report?.persistence !== undefined))
}

function besideLeader(own: Holding, leader: Holding, group: Group): ReturnRisk {
  const leaderId = leader.id
  const wasPrimary = hasLed(own) || (own.files.role === 'primary' && !own.group?.sources?.length)
  const mayLead = keepsRole(leader) && own.files.role !== 'replica'
  if (mayLead && wasPrimary) return { kind: 'second-primary', leaderId }
  const overwrites = leader.report?.persistence !== undefined || !keepsRole(leader)
  const isOverwritten = overwrites && !isFoundHeld(own, leader, group)
  const amount = isOverwritten ? ownWritesOf(own, leader, group) : undefined
  if (amount) return { kind: 'loses-own', leaderId, amount }
  if (isOverwritten && isFoundAhead(own, leader)) return { kind: 'loses-own', leaderId }
  if (isOverwritten && wasPrimary) return { kind: 'own-writes', leaderId }
  const isStreaming = leader.group?.peers.some(({ id, position }) => id === own.id && 'value' in position) === true
  const isUnseen = own.isUnseen && !isStreaming
  if (mayLead && isUnseen) return { kind: 'role', leaderId }
  return isOverwritten && mayBeAhead(own, leader, group, isUnseen) ? { kind: 'own-writes', leaderId } : SOUND
}

const isReplicaNow = ({ basis, report, group }: Holding): boolean =>
  basis === 'poll' && report !== undefined && group !== undefined && isPromotable({ ...report, group })

/** False only if the member is known to return as a replica, and nothing would then promote it ahead of the others. */
function mayLead(own: Holding, { holdings, namedId }: Group): boolean {
  const isAutomatic =
    namedId !== undefined ||
    holdings.some(({ group, report }) => group && ((group.failover ?? 'automatic') !== 'manual' || report?.manager))
  // Only a shard's member stores every change of its role.
  const isReplica = own.files.role === 'replica' || (own.group?.kind === 'shard' && own.role === 'replica')
  const isUnknown = holdings.every(({ group }) => group === undefined)
  const isOnlyCandidate = own.group?.kind !== 'shard' && !holdings.some((each) => isReplicaNow(each) && !each.isEmpty)
  return !isReplica || ((isAutomatic || isUnknown) && isOnlyCandidate)
}

function furthestFirst(holdings: readonly Holding[]): string[] {
  const replicas = holdings.flatMap(({ basis, report, group }) =>
    basis === 'poll' && report && group ? { ...report, group } : [],
  )
  return [...new Set([furthestReplica(replicas)?.nodeId ?? [], ...holdings.map(({ id }) => id)].flat())]
}

/** What would be lost of the writes of `others`, if the member led. */
function riskOfLeading(own: Holding, others: readonly Holding[], group: Group): ReturnRisk {
  const lacking = others
    .map((other) => ({ other, shortfall: shortfallOf(own, other, group) }))
    .filter(({ shortfall }) => shortfall !== 'none')
  const proven = lacking.filter(({ shortfall }) => shortfall !== 'unknown')
  const holders = (proven.length > 0 ? proven : lacking).map(({ other }) => other)
  if (holders.length === 0) return SOUND
  const holderIds = furthestFirst(holders)
  if (proven.length === 0) return { kind: 'data', holderIds }
  const amount = proven.find(({ other }) => other.id === holderIds[0])?.shortfall
  const isReplaced = holders.some((other) => isSuperseded(own, other, group)) && !own.isEmpty
  return { kind: isReplaced ? 'superseded' : 'sets-back', holderIds, ...(typeof amount === 'object' && { amount }) }
}

/** A process that only hangs or is cut off still has what it had, whatever its files hold. */
function riskOfResuming(own: Holding, others: readonly Holding[], group: Group): ReturnRisk {
  if (riskOfLeading({ ...own, basis: 'files' }, others, group).kind === 'sound') return SOUND
  const risk = riskOfLeading(own, others, group)
  if (risk.kind === 'superseded' || own.files.role === 'replica' || group.terms.at(-1)?.leaderId !== own.id) return risk
  const rivals = others.filter(({ role, basis }) => role !== 'replica' || basis === 'outdated')
  const unknownIds = rivals.flatMap((other) =>
    wasReplaced(other.id, group) || shortfallOf(own, other, group) === 'none' ? [] : other.id,
  )
  return unknownIds.length > 0 ? { kind: 'data', holderIds: unknownIds } : SOUND
}

export interface Stakes {
  readonly risk: ReturnRisk
  /** The members that were declared lost, and may hold writes that the member lacks. */
  readonly forfeitedIds: readonly string[]
}

function stakesOf(own: Holding, group: Group, riskOf: typeof riskOfLeading): Stakes {
  const others = group.holdings.filter((each) => each !== own)
  const forfeited = others.filter((each) => each.isDeclaredLost && shortfallOf(own, each, group) !== 'none')
  const kept = others.filter(({ isDeclaredLost }) => !isDeclaredLost)
  return { risk: riskOf(own, kept, group), forfeitedIds: forfeited.map(({ id }) => id) }
}

/** True where members are promoted. An election keeps every acknowledged write by itself. */
function hasPrimary({ holdings, namedId }: Group): boolean {
  const rules = holdings.flatMap(({ group }) => (group ? (group.rule ?? 'majority') : []))
  if (rules.length > 0) return rules.includes('primary')
  // Only the drivers of engines that promote read files.
  return namedId !== undefined || holdings.some(({ files }) => files.role ?? files.failure)
}

/** `mayRun`: the member's process may still exist, and would go on instead of starting from its files. */
export function returnRiskOf(
  memberId: string,
  moment: ClusterMoment,
  history: LeadershipHistory,
  mayRun = false,
): Stakes {
  const group = groupAround(memberId, moment, history)
  const own = group.holdings.find(({ id }) => id === memberId)
  const alone = (risk: ReturnRisk): Stakes => ({ risk, forfeitedIds: [] })
  if (own === undefined || !hasPrimary(group)) return alone(SOUND)
  const isPolled = (id: string): boolean =>
    moment.observations.some((each) => each.nodeId === id && each.groups.length > 0)
  const claimants = group.holdings.filter(
    (each) => each !== own && isPolled(each.id) && each.group && isLeaderRole(each.group),
  )
  const leader = claimants.find(({ report }) => report?.rivalOf === undefined) ?? claimants[0]
  if (leader !== undefined) return alone(besideLeader(own, leader, group))
  if (own.report?.isCopy) return alone({ kind: 'superseded', holderIds: [own.report.rivalOf ?? ''] })
  return mayLead(own, group) ? stakesOf(own, group, mayRun ? riskOfResuming : riskOfLeading) : alone(SOUND)
}

/** For a member that responds, and is to become the primary or be confirmed as that. */
export function promotionRiskOf(memberId: string, moment: ClusterMoment, history: LeadershipHistory): Stakes {
  const group = groupAround(memberId, moment, history)
  const own = group.holdings.find(({ id }) => id === memberId)
  return own ? stakesOf(own, group, riskOfLeading) : { risk: SOUND, forfeitedIds: [] }
}

/** Returns the latest leader, if that has replaced the member and may still hold writes that the member lacks. */
export function successorOf(memberId: string, moment: ClusterMoment, history: LeadershipHistory): string | undefined {
  const group = groupAround(memberId, moment, history)
  const [own, last] = [memberId, group.terms.at(-1)?.leaderId].map((id) =>
    group.holdings.find((each) => each.id === id),
  )
  if (!own || !last || last.isDeclaredLost || !wasReplaced(memberId, group)) return undefined
  return shortfallOf(own, last, group) === 'none' ? undefined : last.id
}

/**
 * True if a promotion need not wait for a member that does not respond: it was declared lost, or its process is gone
 * and the candidate holds all that it has.
 */
export function isAccountedFor(
  memberId: string,
  candidateId: string,
  moment: ClusterMoment,
  history: LeadershipHistory,
): boolean {
  const group = groupAround(candidateId, moment, history)
  const [own, other] = [candidateId, memberId].map((id) => group.holdings.find((each) => each.id === id))
  if (!own || !other) return false
  const isGone = moment.observations.some(({ nodeId, reachability }) => nodeId === memberId && isDown(reachability))
  const isRead = other.basis === 'files' || other.files.shortfalls !== undefined
  return other.isDeclaredLost || (isGone && isRead && shortfallOf(own, other, group) === 'none')
}

/**
 * Returns what a member holds that the leader lacks. Of one that does not respond, only its files or its last moment as
 * a replica can show that there is nothing.
 */
export function soleWritesOf(
  memberId: string,
  leaderId: string,
  moment: ClusterMoment,
  history: LeadershipHistory,
): Exclude<Shortfall, 'diverged'> {
  const group = groupAround(memberId, moment, history)
  const [own, leader] = [memberId, leaderId].map((id) => group.holdings.find((each) => each.id === id))
  if (!own || !leader) return 'unknown'
  if (own.isEmpty || own.files.heldBy?.includes(leaderId)) return 'none'
  const reasons = [own.group, ...moment.observations.flatMap(({ groups }) => groups), moment].flatMap(
    (each) => each?.ineligible ?? [],
  )
  const hasDiverged = reasons.some((each) => each.memberId === memberId && each.reason === 'diverged')
  // Their polls were taken at different times, and a standby may report its former timeline for a while.
  const isFed = group.holdings.some(
    (each) =>
      each.basis === 'poll' && each.group?.peers.some(({ id, position }) => id === memberId && 'value' in position),
  )
  const isInLine = own.end?.lineage === leader.end?.lineage && typeof own.group?.leaderId === 'string'
  if (own.basis === 'poll' && own.role === 'replica' && !hasDiverged && (isFed || isInLine)) return 'none'
  const beyond = amountBeyond(own.end, leader.end) ?? surplusOver(leader, own, group)
  if (typeof beyond === 'object') return beyond
  if (hasDiverged || isFoundAhead(own, leader)) return 'some'
  return beyond === 'none' && isBounded(own, group) ? 'none' : 'unknown'
}

/** The members whose files matter now: they report no position, and their group does not elect its leader. */
export const unreadHolderIds = (moment: ClusterMoment, history: LeadershipHistory): string[] =>
  moment.observations.flatMap((observation) => {
    if (reportsPosition(observation)) return []
    const { holdings } = groupAround(observation.nodeId, moment, history)
    const isElected = holdings.some(({ group }) => group !== undefined && group.rule !== 'primary')
    return holdings.length === 0 || isElected ? [] : observation.nodeId
  })
