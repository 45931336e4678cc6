/** What each member of a group may hold, and what one of them lacks of another's writes. */
import {
  knownOr,
  type ClusterMoment,
  type Epoch,
  type GroupObservation,
  type NodeObservation,
  type Position,
} from '../observation'
import { isPromotable, lostAmount } from '../observe/furthest'
import { compareEpochs, isLeaderRole } from '../observe/group-state'
import { epochIn, namedByWatchers } from './claims'
import type { Amount, Files, Shortfall } from './files'
import type { LeadershipHistory } from './history'
import { dataGroupOf, recordOf, reportsPosition } from './members'
import { IDLE_BYTES_MAX } from './positions'
import { termsOf, UNNAMED_GROUP, wasReplaced, type Term } from './terms'

/** An idle Redis primary advances its log by this much with each heartbeat. No write is as short. */
const HEARTBEAT_BYTES = 14
/** A standby may have received this much of a record that its primary never finished. */
const PARTIAL_RECORD_BYTES_MAX = 1_024 ** 2

export interface Holding {
  readonly id: string
  /** The current one, or else the last. */
  readonly report: NodeObservation | undefined
  readonly group: GroupObservation | undefined
  readonly files: Files
  /**
   * What `role`, `end` and `epoch` rest on. `poll` and `files` are current, and `final` is the report just before its
   * process ended. `outdated` can prove a danger, but never safety.
   */
  readonly basis: 'poll' | 'files' | 'final' | 'outdated'
  readonly role: 'primary' | 'replica' | undefined
  readonly end: Position | undefined
  readonly epoch: Epoch | null
  readonly isEmpty: boolean
  /** No console saw how it stopped responding, so it may have had any role since its last report. */
  readonly isUnseen: boolean
  readonly isDeclaredLost: boolean
}

export interface Group {
  readonly terms: readonly Term[]
  /** Of the members that may hold its data. */
  readonly holdings: readonly Holding[]
  /** The primary that its watchers name now. */
  readonly namedId: string | undefined
}

/** What a standby has received but not applied counts too, unless it may be part of a record. */
function endOf(report: NodeObservation, group: GroupObservation): Position | undefined {
  const [last, applied] = [knownOr(group.log.last, undefined), knownOr(group.log.applied, undefined)]
  const isPartial = last?.notation === 'lsn' && applied && last.value - applied.value < PARTIAL_RECORD_BYTES_MAX
  return isPartial && isPromotable({ ...report, group }) ? applied : (last ?? applied)
}

function holdingOf(id: string, { observations }: ClusterMoment, { members }: LeadershipHistory): Holding {
  const { lastReport, fate, files = {}, isDeclaredLost = false } = recordOf(members, id)
  const poll = observations.find(({ nodeId, reachability }) => nodeId === id && reachability === 'ok')
  const report = poll ?? lastReport
  const group = dataGroupOf(report)
  const reported = {
    id,
    report,
    group,
    role: typeof group?.role === 'string' ? (isLeaderRole(group) ? 'primary' : 'replica') : undefined,
    end: report && group && endOf(report, group),
    epoch: group ? epochIn(group) : null,
    isUnseen: group === undefined || (poll === undefined && fate === 'unobserved'),
    isDeclaredLost: isDeclaredLost && poll === undefined,
  } as const
  if (reportsPosition(poll)) return { ...reported, basis: 'poll', files: {}, isEmpty: poll?.persistence?.keys === 0 }
  const role = files.role ?? reported.role
  if (files.end !== undefined || files.data === 'nothing') {
    const { end, epoch = null, data } = files
    return { ...reported, basis: 'files', files, role, end, epoch, isEmpty: data === 'nothing' }
  }
  const isFinal = poll === undefined && (fate === 'ended' || fate === 'responding')
  return { ...reported, basis: isFinal ? 'final' : 'outdated', files, role, isEmpty: false }
}

const lists = ({ members }: GroupObservation, id: string): boolean =>
  knownOr(members, []).some((each) => each.id === id)

/** Also for one that does not respond. */
export const isWatcher = (id: string, { observations }: ClusterMoment): boolean =>
  observations.some(
    ({ nodeId, isWatcher: isMarked, groups: [group] }) =>
      (group?.kind === 'watchers' && lists(group, id)) || (nodeId === id && isMarked),
  )

/** Returns the group whose data the member may hold. It has no holding of a watcher. */
export function groupAround(memberId: string, moment: ClusterMoment, history: LeadershipHistory): Group {
  const all = [...new Set([...moment.expected.map(({ id }) => id), ...moment.observations.map(({ nodeId }) => nodeId)])]
    .map((id) => holdingOf(id, moment, history))
    .filter(({ id, report, group }) => group !== undefined || !(report?.groups.length || isWatcher(id, moment)))
  const groupIdOf = ({ id, group }: Holding): string | undefined =>
    (group ?? all.find((each) => each.group && (each.group.kind !== 'shard' || lists(each.group, id)))?.group)?.groupId
  const own = all.find(({ id }) => id === memberId)
  const groupId = own && groupIdOf(own)
  return {
    terms: termsOf(history.terms, groupId ?? history.terms.at(-1)?.groupId ?? UNNAMED_GROUP),
    holdings: own ? all.filter((each) => groupIdOf(each) === groupId) : [],
    namedId: namedByWatchers(moment),
  }
}

/** The index of the latest term whose writes the member holds; -1 if that is unknown. */
function termIndexOf({ id, end, epoch, basis, role }: Holding, terms: readonly Term[]): number {
  const led = terms.findLastIndex(({ leaderId, sources }) => leaderId === id && sources.some((each) => each !== 'log'))
  const byData = terms.findLastIndex((term) =>
    epoch && term.epoch
      ? compareEpochs(epoch, term.epoch) === 0
      : end !== undefined && end.streams === undefined && end.lineage === term.lastPosition?.lineage,
  )
  const isRead = basis === 'poll' || basis === 'files'
  if (isRead && byData >= 0) return byData
  return basis === 'poll' && role === 'replica' ? byData : Math.max(led, byData)
}

/** Returns where the member's history leaves `lineage`; undefined unless it is known to descend from that. */
function forkFrom({ end, files, group }: Holding, lineage: string, terms: readonly Term[]): Position | undefined {
  const own = [...(files.forks ?? []), ...(group?.forkedAt && files.end === undefined ? [group.forkedAt] : [])]
  let current = end?.lineage
  for (const { lastPosition, forkedAt } of terms.toReversed()) {
    if (forkedAt === null || lastPosition?.lineage !== current) continue
    own.push(forkedAt)
    current = forkedAt.lineage
  }
  return own.find((each) => each.lineage === lineage && lineage !== end?.lineage)
}

/** How far `position` is beyond `base`, heartbeats aside. Undefined if they are not comparable. */
export function amountBeyond(position: Position | undefined, base: Position | undefined): Amount | 'none' | undefined {
  const gap = position && base && lostAmount(base, position)
  if (position === undefined || gap === undefined || gap === null) return undefined
  const isHeartbeat = position.unit === 'bytes' && gap <= HEARTBEAT_BYTES
  return gap === 0n || isHeartbeat ? 'none' : { count: Number(gap), unit: position.unit }
}

/** Returns what `other` holds beyond the point at which the history of `own` has left it. */
export const surplusOver = (own: Holding, other: Holding, { terms }: Group): ReturnType<typeof amountBeyond> =>
  amountBeyond(other.end, other.end && forkFrom(own, other.end.lineage, terms))

/** True if `own` holds a later term than `other`. Undefined if nothing orders the two. */
function isLater(own: Holding, other: Holding, group: Group): boolean | undefined {
  const [one, two] = [termIndexOf(own, group.terms), termIndexOf(other, group.terms)]
  if (one >= 0 && two >= 0) return one > two
  if (surplusOver(own, other, group) !== undefined) return true
  if (surplusOver(other, own, group) !== undefined) return false
  const order = own.epoch && other.epoch && compareEpochs(own.epoch, other.epoch)
  return order === null ? undefined : order > 0
}

/** True if `other` holds a term that `own` has never seen. */
export const isSuperseded = (own: Holding, other: Holding, group: Group): boolean => isLater(other, own, group) === true

/** True if nothing shows that the member's term was meant to replace the one before, as after a drill. */
function standsAlone(own: Holding, { terms, holdings }: Group): boolean {
  const at = termIndexOf(own, terms)
  const isWitnessed = terms[at]?.sources.some((each) => each === 'poll' || each === 'operation') === true
  const follows = (each: Holding): boolean =>
    termIndexOf(each, terms) === at || (each.basis === 'poll' && each.report?.peerStatus?.[own.id] !== undefined)
  return own.role !== 'replica' && !isWitnessed && !holdings.some((each) => each !== own && follows(each))
}

/** True unless the member may hold more than is known of it. A primary wrote on after its last report. */
export function isBounded({ id, basis, role, files }: Holding, { terms }: Group): boolean {
  if (basis === 'poll' || basis === 'files') return true
  const isSuspected = terms.at(-1)?.leaderId === id
  return basis === 'final' && role === 'replica' && files.role !== 'primary' && !isSuspected
}

/** For a server that keeps its data in memory, and whose files were not read or show no position. */
function unsavedOf({ report, files }: Holding, other: Holding): Shortfall {
  const count = files.data === 'all' || files.data === 'outdated' ? 0 : report?.persistence?.unsavedChanges
  return count && other.basis === 'poll' ? { count, unit: 'changes' } : 'unknown'
}

function byPositions(own: Holding, other: Holding, group: Group): Shortfall {
  const lacked = amountBeyond(other.end, own.end)
  if (own.basis !== 'poll' && own.basis !== 'files') {
    // The log of a primary that is no shorter than at its last report has all that its replicas ever got.
    const isWhole = own.files.data === 'all' && own.basis === 'final'
    if (isWhole && own.role === 'primary' && (isBounded(other, group) || isLater(own, other, group))) return 'none'
    if (own.role === 'replica' && own.basis === 'final' && typeof lacked === 'object') return lacked
    return isWhole && lacked === 'none' && isBounded(other, group) ? 'none' : unsavedOf(own, other)
  }
  if (typeof lacked === 'object') return typeof amountBeyond(own.end, other.end) === 'object' ? 'diverged' : lacked
  const surplus = lacked ?? surplusOver(own, other, group)
  // Two members that were promoted apart may have written different data at the same positions.
  const areTwins = lacked === 'none' && own.role === 'primary' && other.role === 'primary' && other.epoch !== null
  if (surplus === 'none' && isBounded(other, group)) return areTwins ? 'unknown' : 'none'
  // What a replaced primary wrote after its last report is beyond the fork too.
  const hasForked =
    lacked === undefined && (surplus !== undefined || (own.epoch !== null && isLater(own, other, group)))
  const isOnOldBranch = other.basis !== 'outdated' || (!other.isUnseen && wasReplaced(other.id, group))
  return hasForked && isOnOldBranch ? 'diverged' : 'unknown'
}

/**
 * Returns what would be lost of the writes that `other` holds, if `own` led. Writes on a branch that a failover has
 * left are lost already, and the rejoin of their holder saves them.
 */
export function shortfallOf(own: Holding, other: Holding, group: Group): Exclude<Shortfall, 'diverged'> {
  if (other.isEmpty || other.report?.isCopy) return 'none'
  // Their polls were taken at different times.
  if (own.basis === 'poll' && other.basis === 'poll' && other.group?.leaderId === own.id) return 'none'
  const keys = other.report?.persistence?.keys
  if (own.isEmpty) return keys && other.basis === 'poll' ? { count: keys, unit: 'keys' } : 'some'
  const compared = other.files.heldBy?.includes(own.id) ? 'none' : (own.files.shortfalls?.[other.id] ?? 'unknown')
  if (compared === 'none' || typeof compared === 'object') return compared
  if (compared === 'some' || isSuperseded(own, other, group)) return 'some'
  const found = compared === 'diverged' ? compared : byPositions(own, other, group)
  if (found !== 'diverged') return found
  const surplus = isBounded(other, group) ? surplusOver(own, other, group) : undefined
  // While both run, the operator can still choose the replica instead.
  if (own.basis === 'poll' && other.basis === 'poll' && other.role === 'replica' && surplus) return surplus
  if (group.namedId === own.id) return 'none'
  const isSlight = surplus === 'none' || (surplus !== undefined && surplus.count <= IDLE_BYTES_MAX)
  return isLater(own, other, group) && (isSlight || !standsAlone(own, group)) ? 'none' : 'unknown'
}
