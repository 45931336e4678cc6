import { isUnknown } from '../observation'
import { leaderText, membersText } from './matrix'
import type { GroupState } from './group-state'
import { epochLabel, epochKey, isJoining, isOrderedEpoch, isSuspended, nameOf } from './group-state'
import type { Disagreement } from './types'

type ReportersByValue = Map<string, string[]>

function addReport(views: ReportersByValue, value: string, nodeId: string): void {
  const reporters = views.get(value)
  if (reporters === undefined) views.set(value, [nodeId])
  else reporters.push(nodeId)
}

const asDisagreement = (about: Disagreement['about'], views: ReportersByValue): Disagreement[] =>
  views.size < 2 ? [] : [{ about, views: [...views].map(([value, nodeIds]) => ({ value, nodeIds })) }]

/** Finds two members that lead, or are named as leader, in the same epoch. Every consensus protocol rules that out. */
function leadersInOneEpoch(groupState: GroupState): Disagreement[] {
  const byEpoch = new Map<string, ReportersByValue>()
  for (const { id, group } of groupState.memberStates) {
    if (group === null || isUnknown(group.fence) || !isOrderedEpoch(group.fence) || typeof group.leaderId !== 'string')
      continue
    const epoch = epochKey(group.fence)
    const views: ReportersByValue = byEpoch.get(epoch) ?? new Map<string, string[]>()
    addReport(views, nameOf(groupState, group.leaderId), id)
    byEpoch.set(epoch, views)
  }
  return [...byEpoch.values()].flatMap((views) => asDisagreement('leaders-in-one-reign', views))
}

/** Finds contradictions between members that responded recently. Stale observations are ignored. */
export function disagreementsOf(groupState: GroupState): Disagreement[] {
  const leader: ReportersByValue = new Map<string, string[]>()
  const members: ReportersByValue = new Map<string, string[]>()
  const epochsByKind = new Map<string, ReportersByValue>()
  // An excluded member is the last to learn of it.
  for (const { id, group } of groupState.orderedMembership?.members ??
    groupState.memberStates.filter(
      (member) => !isJoining(member) && !member.observation?.joining && !isSuspended(member),
    )) {
    if (group === null) continue
    const reportedLeader = leaderText(groupState, group)
    // Co-primaries and their standbys name different sources, but still agree.
    const followsPrimary =
      groupState.rule === 'primary' &&
      groupState.memberStates.some((member) => member.group?.sources !== undefined) &&
      groupState.leaderTerm?.agreeing.has(id) === true
    if (!isUnknown(reportedLeader))
      addReport(leader, followsPrimary ? nameOf(groupState, groupState.leaderTerm?.leaderId ?? id) : reportedLeader, id)
    const list = membersText(groupState, group)
    // A server under watchers has no list of its own. It carries the servers that the console knew when it was polled.
    const isConsolesList = group.rule === 'primary' && group.kind === 'data'
    if (!isUnknown(list) && !isConsolesList) addReport(members, list, id)
    if (isUnknown(group.fence) || !isOrderedEpoch(group.fence) || group.followsUnnamed === true) continue
    // A node that joins or leaves reports an earlier view, and accepts no writes in it.
    if (group.rule === 'last-view' && group.role === 'learner') continue
    const views: ReportersByValue = epochsByKind.get(group.fence.kind) ?? new Map<string, string[]>()
    addReport(views, epochLabel(group.fence), id)
    epochsByKind.set(group.fence.kind, views)
  }
  return [
    ...leadersInOneEpoch(groupState),
    ...asDisagreement('leader', leader),
    ...[...epochsByKind.values()].flatMap((views) => asDisagreement('fence', views)),
    ...asDisagreement('members', members),
  ]
}
