/** Reads from polls and files who has led. */
import { knownOr, type ClusterMoment, type Epoch, type GroupObservation, type NodeObservation } from '../observation'
import { isLeaderRole, isOrderedEpoch, isOtherSource } from '../observe/group-state'
import { incumbentOver } from '../observe/rivals'
import type { Files } from './files'
import { dataGroupOf, recordOf, type Members } from './members'
import { wasReplica } from './tenure'
import { isReplicaRole, termsOf, UNNAMED_GROUP, type Claim, type Term } from './terms'

/** The history so far. */
interface Known {
  readonly terms: readonly Term[]
  readonly members: Members
}

interface Report extends NodeObservation {
  readonly group: GroupObservation
}

/** Watchers count their own epochs, and a configuration changes with the members, whatever data a member holds. */
export function epochIn({ fence }: GroupObservation): Epoch | null {
  const epoch = knownOr(fence, null)
  return epoch && isOrderedEpoch(epoch) && epoch.kind !== 'redis-epoch' && epoch.kind !== 'configuration' ? epoch : null
}

/** The primaries of a ring, and the additional source of a replica, are meant to run beside another primary. */
export const leadsAlone = (id: string, group: GroupObservation): boolean =>
  isLeaderRole(group) && !group.sources?.length && !isOtherSource({ id, group })

/** Returns the primary of the watchers that have seen the latest failover, if they agree. */
export function namedByWatchers({ observations }: ClusterMoment): string | undefined {
  const views = observations.flatMap(({ groups: [group] }) =>
    group?.kind === 'watchers'
      ? { epoch: knownOr(group.fence, null)?.value ?? 0n, id: knownOr(group.leaderId, null) }
      : [],
  )
  return sole(views.flatMap(({ epoch, id }) => (views.some((each) => each.epoch > epoch) ? [] : (id ?? []))))
}

const sole = (ids: readonly string[]): string | undefined => (new Set(ids).size === 1 ? ids[0] : undefined)

/** A replica that has lost its source still reports it as down. */
function sourceOf({ group, peerStatus = {} }: Report): string | undefined {
  const lostIds = Object.keys(peerStatus).filter((id) => peerStatus[id] === 'down')
  return knownOr(group.leaderId, null) ?? sole(lostIds)
}

const claimOf = ({ nodeId, atMs, group }: Report): Claim => ({
  groupId: group.groupId,
  leaderId: nodeId,
  epoch: epochIn(group),
  source: 'poll',
  atMs,
  forkedAt: group.forkedAt ?? null,
  position: knownOr(group.log.last, null) ?? knownOr(group.log.committed, null),
})

/** Null unless the member reports that it leads. */
export function claimOfReport(report: NodeObservation): Claim | null {
  const group = dataGroupOf(report)
  return group && leadsAlone(report.nodeId, group) && !report.isCopy ? claimOf({ ...report, group }) : null
}

/** A primary may replicate from its own standby, or still name the failed primary that it has replaced. */
function leads({ nodeId, group, isCopy }: Report, reports: readonly Report[], history: Known): boolean {
  if (!isLeaderRole(group) || isCopy || isOtherSource({ id: nodeId, group })) return false
  return (group.sources ?? []).every((id) => {
    const source = reports.find((each) => each.nodeId === id)
    const latest = termsOf(history.terms, group.groupId).at(-1)
    return source
      ? isReplicaRole(source.group)
      : latest?.leaderId === nodeId || wasReplica(nodeId, history.members, latest)
  })
}

/** A restart may begin a new lineage, which makes no term of a former primary that returns beside its successor. */
function isRestartedRival({ nodeId, group }: Report, reports: readonly Report[], history: Known): boolean {
  const terms = termsOf(history.terms, group.groupId)
  const successor = reports.find((each) => each.nodeId === terms.at(-1)?.leaderId && each.nodeId !== nodeId)
  const own = terms.findLast(({ leaderId }) => leaderId === nodeId)?.lastPosition
  if (!own || !successor || !isLeaderRole(successor.group) || epochIn(group) !== null) return false
  return own.lineage !== knownOr(group.log.last, own).lineage
}

/** A former primary that returns keeps its place among the terms, unless the resolver accepts it again. */
function isLatest(own: Report, reports: readonly Report[], { members }: Known): boolean {
  const { nodeId, group, rivalOf } = own
  const epoch = epochIn(group)
  const before = dataGroupOf(recordOf(members, nodeId).lastReport)
  const wasPromoted = before !== undefined && !isLeaderRole(before) && epoch === null
  const isDisputed = reports.some(
    (each) => each !== own && (isLeaderRole(each.group) || (epochIn(each.group)?.value ?? 0n) > (epoch?.value ?? 0n)),
  )
  return wasPromoted || (group.rule === 'primary' && rivalOf === undefined && !isDisputed)
}

/** A replica in an epoch proves that somebody has led it. A source that responds speaks for itself. */
const claimsByEpoch = (groupId: string, replicas: readonly Report[], members: readonly Report[]): Claim[] =>
  replicas.flatMap((replica) => {
    const [epoch, sourceId = null] = [epochIn(replica.group), sourceOf(replica)]
    const leaderId = members.some(({ nodeId }) => nodeId === sourceId) ? null : sourceId
    return epoch ? { groupId, leaderId, epoch, source: 'peer' } : []
  })

/** Without epochs and a leader that responds, only the name that its watchers or replicas give shows a term. */
function namedLeader(groupId: string, replicas: readonly Report[], moment: ClusterMoment, history: Known): Claim[] {
  const leaderId = namedByWatchers(moment) ?? sole(replicas.flatMap((each) => sourceOf(each) ?? []))
  if (leaderId === undefined || replicas.some(({ nodeId, group }) => nodeId === leaderId || epochIn(group))) return []
  // They may still name a primary that was replaced, or a cascading source.
  const { lastReport, fate } = recordOf(history.members, leaderId)
  const last = dataGroupOf(lastReport)
  const isNews = last === undefined || (!isLeaderRole(last) && fate === 'unobserved')
  return isNews ? [{ groupId, leaderId, source: 'peer', isLatest: true }] : []
}

export function claimsIn(moment: ClusterMoment, history: Known): Claim[] {
  const { observations } = moment
  const reports = observations.flatMap((each): Report[] => {
    const group = dataGroupOf(each)
    // A copy that was promoted beside a working primary has replaced nobody.
    return group && incumbentOver(each, observations) === undefined ? [{ ...each, group }] : []
  })
  const groupIds = new Set(reports.map(({ group }) => group.groupId))
  if (groupIds.size === 0) groupIds.add(history.terms.at(-1)?.groupId ?? UNNAMED_GROUP)
  return [...groupIds].flatMap((groupId) => {
    const members = reports.filter(({ group }) => group.groupId === groupId)
    const own = members.flatMap((each) => {
      if (!leads(each, members, history)) return []
      const claim = { ...claimOf(each), isLatest: isLatest(each, members, history) }
      return claim.isLatest || !isRestartedRival(each, members, history) ? claim : []
    })
    const replicas = members.filter(({ group }) => group.rule === 'primary' && !isLeaderRole(group))
    const isLed = members.some(({ group }) => isLeaderRole(group))
    return [
      ...own,
      ...claimsByEpoch(groupId, replicas, members),
      ...(isLed ? [] : namedLeader(groupId, replicas, moment, history)),
    ]
  })
}

/**
 * The successor in a switchover may fail before its first poll as primary, and then shows only as the lock's holder.
 * The next failover is from that successor.
 */
export function claimOfLockHolder(terms: readonly Term[], { observations }: ClusterMoment): Claim | null {
  const holderId = observations.find(
    ({ nodeId, groups }) => groups.length === 0 && observations.some(({ lockHolderId }) => lockHolderId === nodeId),
  )?.nodeId
  const former = terms.findLast(({ tenure, isPlanned }) => tenure ?? isPlanned)
  if (!former?.tenure?.failure || !holderId || !wasReplica(holderId, {}, former)) return null
  return { groupId: former.groupId, leaderId: holderId, source: 'operation', isPlanned: true, isLatest: true }
}

/** Only an epoch places what files show among the terms. */
export function claimOfFiles(history: Known, memberId: string, files: Files): Claim | null {
  const { lastReport } = recordOf(history.members, memberId)
  if (files.epoch === undefined || lastReport?.isCopy) return null
  const groupId = dataGroupOf(lastReport)?.groupId ?? history.terms.at(-1)?.groupId ?? UNNAMED_GROUP
  const { epoch, role, forks } = files
  return role === 'primary'
    ? { groupId, leaderId: memberId, epoch, source: 'files', forkedAt: forks?.at(-1) ?? null }
    : { groupId, leaderId: null, epoch, source: 'peer' }
}
