/** Which other member a repair is planned against. The gate judges whether a member may give way to it. Pure. */
import type { Explanation } from '#contract/plans'
import { t } from '#core/base'
import type { GroupObservation } from '#core/observation'
import { groupsLedBy } from '../restart/readiness'
import { memberName, type ClusterSnapshot } from '../verb'
import type { Named } from './hook'

type View = Pick<ClusterSnapshot, 'moment' | 'derivation' | 'lastResponses' | 'succession'>

const holdsData = ({ kind = 'data' }: GroupObservation): boolean => ['data', 'shard', 'meta'].includes(kind)

const lastGroupsOf = ({ moment, lastResponses = [] }: View, memberId: string): GroupObservation[] =>
  [...moment.observations, ...lastResponses].flatMap(({ nodeId, groups }) => (nodeId === memberId ? groups : []))

/** The resolver's primary among the others that claim a group of this member; else an only claimant; else null. */
export function leaderFor(view: View, memberId: string): Named | null {
  const { moment, derivation } = view
  const own = [
    ...lastGroupsOf(view, memberId),
    ...derivation.groups.filter(({ members }) => members?.some(({ nodeId }) => nodeId === memberId)),
  ].map(({ groupId }) => groupId)
  const isOwn = (group: GroupObservation): boolean =>
    holdsData(group) && (derivation.groups.length <= 1 || own.includes(group.groupId))
  const claimants = moment.expected.filter(({ id }) => id !== memberId && groupsLedBy(moment, id).some(isOwn))
  const accepted = claimants.filter(({ id }) => view.succession?.primaryIds.includes(id))
  const [leader, rival] = accepted.length > 0 ? accepted : claimants
  return leader === undefined || rival !== undefined ? null : { id: leader.id, name: leader.name }
}

export function whyNoLeader(view: View, memberId: string): Explanation {
  const name = memberName(view, memberId)
  return groupsLedBy(view.moment, memberId).some(holdsData)
    ? { message: t`${name} is the leader.`, advice: t`Choose another member, or switch over first.` }
    : {
        message: t`${name} has no leader to follow: the cluster has either no leader or more than one.`,
        advice: t`Start the leader or fail over first. If there are two leaders, confirm one as the primary.`,
      }
}
