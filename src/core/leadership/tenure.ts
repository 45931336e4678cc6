/** Follows the primary of each term from poll to poll, for what a failover may lose of its writes. */
import {
  isUnknown,
  knownOr,
  type ClusterMoment,
  type GroupObservation,
  type NodeObservation,
  type Position,
} from '../observation'
import { epochLabel, shareWrites } from '../observe/group-state'
import { dataGroupOf, recordOf, type Members } from './members'
import {
  blankTerm,
  formerTermOf,
  isOnlyLogged,
  isReplicaRole,
  termsOf,
  type Copy,
  type Tenure,
  type Term,
} from './terms'

/** `committedAtMs` is rounded down to the second. */
const ROUNDING_MS = 1_000

const committedIn = ({ log }: GroupObservation): Position | null =>
  isUnknown(log.committed) ? knownOr(log.last, null) : log.committed

const fenceIn = ({ fence }: GroupObservation): Pick<Term, 'fence'> =>
  isUnknown(fence) ? {} : { fence: epochLabel(fence) }

/** Returns what one report shows of a term, outside any history. */
export const termOfReport = (leaderId: string | null, group: GroupObservation | undefined): Term => ({
  ...blankTerm(group?.groupId ?? ''),
  ...(group && { ...fenceIn(group), forkedAt: group.forkedAt ?? null, lastPosition: knownOr(group.log.last, null) }),
  leaderId,
})

/** True if the member was last seen as a replica, or has followed the primary of `former`. */
export function wasReplica(memberId: string, members: Members, former: Term | undefined): boolean {
  const before = dataGroupOf(recordOf(members, memberId).lastReport)
  return isReplicaRole(before) || former?.tenure?.copies.some((each) => each.memberId === memberId) === true
}

function withReport(tenure: Tenure | undefined, { atMs, progress }: NodeObservation, group: GroupObservation): Tenure {
  const position = committedIn(group)
  if (tenure && (position === null || tenure.atMs === atMs)) return tenure
  const showsCommits = progress?.committedAtMs !== undefined
  const wasBusy = (progress?.committedAtMs ?? -Infinity) > (tenure?.atMs ?? atMs) - ROUNDING_MS
  const written = tenure && showsCommits && !wasBusy ? tenure.written : position
  return { atMs, position, written, showsCommits, wasBusy, copies: tenure?.copies ?? [] }
}

function copiesOf({ leaderId, groupId }: Term, known: readonly Copy[], { observations }: ClusterMoment): Copy[] {
  return observations.flatMap(({ nodeId: memberId, groups }) => {
    const copy = known.find((each) => each.memberId === memberId)
    const group = groups.find((each) => each.groupId === groupId)
    const follows = group?.leaderId === leaderId || (group?.leaderId === null && copy?.isFollowing === true)
    if (follows && isReplicaRole(group) && !group.isFedFromArchive)
      return { memberId, applied: knownOr(group.log.applied, copy?.applied ?? null), isFollowing: true }
    return copy ? { ...copy, isFollowing: false } : []
  })
}

interface Poll {
  readonly moment: ClusterMoment
  /** With the claims of this poll. */
  readonly terms: readonly Term[]
  /** As they were before it. */
  readonly members: Members
}

function begun(term: Term, report: NodeObservation, group: GroupObservation, { terms, members }: Poll): Term {
  const former = formerTermOf(term, terms)
  const isPromoted = term.tenure === undefined && wasReplica(report.nodeId, members, former)
  const fromLineage = former?.tenure?.position?.lineage ?? null
  return {
    ...term,
    ...fenceIn(group),
    ...(isPromoted && { promotion: { atMs: report.atMs, fromLineage } }),
    tenure: withReport(undefined, report, group),
  }
}

/** The stored tenure of a healthy primary is old, so after a gap the last recorded position takes its place. */
function failed(term: Term, tenure: Tenure, { nodeId, atMs }: NodeObservation, { members }: Poll): Term {
  const isWatched = recordOf(members, nodeId).fate === 'responding'
  const position = isWatched ? tenure.position : term.lastPosition
  return { ...term, tenure: { ...tenure, position, failure: { atMs, isWatched, hasReturned: false } } }
}

/** A position is frozen at the first failure: what a restart writes, such as a checkpoint, is no loss. */
function withLeader(term: Term, poll: Poll): Term {
  const { groupId, leaderId, tenure } = term
  const report = poll.moment.observations.find(({ nodeId }) => nodeId === leaderId)
  const reported = report?.groups.find(
    (each) => each.groupId === groupId && each.rule === 'primary' && each.role === 'primary',
  )
  if (report === undefined || (tenure ?? reported) === undefined) return term
  const later = termsOf(poll.terms.slice(poll.terms.indexOf(term) + 1), groupId).filter((each) => !isOnlyLogged(each))
  const group = later.some((each) => each.leaderId === leaderId && each.sources.includes('poll')) ? undefined : reported
  if (tenure === undefined) return group && !group.route ? begun(term, report, group, poll) : term
  if (tenure.failure === undefined)
    return group
      ? { ...term, ...fenceIn(group), tenure: withReport(tenure, report, group) }
      : failed(term, tenure, report, poll)
  if (group && later.length === 0) return begun(term, report, group, poll)
  const hasReturned = report.groups.length > 0
  return hasReturned ? { ...term, tenure: { ...tenure, failure: { ...tenure.failure, hasReturned } } } : term
}

/** True if the leader has joined the former primary, as in a ring, and not replaced it. */
function hasJoined(term: Term, { terms, moment }: Poll): boolean {
  const former = formerTermOf(term, terms)
  if (!former?.leaderId || former.tenure === undefined || former.tenure.failure) return false
  const own = dataGroupOf(moment.observations.find(({ nodeId }) => nodeId === term.leaderId))
  return own?.sources?.includes(former.leaderId) === true || shareWrites(former.leaderId, term.leaderId, moment)
}

function withCopies(term: Term, moment: ClusterMoment): Term {
  const { tenure } = term
  if (tenure === undefined || tenure.failure?.hasReturned) return term
  return { ...term, tenure: { ...tenure, copies: copiesOf(term, tenure.copies, moment) } }
}

/** A primary that has returned after its replacement has nothing more to show. */
const isClosed = (term: Term, terms: readonly Term[]): boolean =>
  term.tenure?.failure?.hasReturned === true &&
  term !== terms.findLast((each) => each.groupId === term.groupId && !isOnlyLogged(each))

export function withTenures(poll: Poll): Term[] {
  const terms = poll.terms.map((term) =>
    term.sources.includes('poll') && !isClosed(term, poll.terms)
      ? withCopies(withLeader(term, poll), poll.moment)
      : term,
  )
  return terms.map((term) => {
    if (term.promotion === undefined || !hasJoined(term, { ...poll, terms })) return term
    const { promotion: _promotion, ...joined } = term
    return joined
  })
}
