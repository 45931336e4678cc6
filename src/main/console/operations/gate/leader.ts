/** A member gives way only to the primary that the resolver has accepted. Pure. */
import type { Explanation } from '#contract/plans'
import { isUnknown, type GroupObservation } from '#core/observation'
import { ofKind } from '../effects'
import { groupsLedBy, responds } from '../restart/readiness'
import { bySurface, joined, listedNames, t } from '#core/base'
import { argumentFor, memberName, type ClusterSnapshot } from '../verb'
import { replicasOf } from './replication'
import type { Rule } from './situation'

const ledLast = ({ moment, lastResponses = [] }: ClusterSnapshot, memberId: string): GroupObservation | undefined =>
  [...moment.observations, ...lastResponses]
    .flatMap(({ nodeId, groups }) => (nodeId === memberId ? groups : []))
    .find(({ role }) => role === 'leader' || role === 'primary')

/** True unless the epoch in which the member has led last is provably before the leader's. */
function mayBeLater(cluster: ClusterSnapshot, memberId: string, leaderId: string): boolean {
  const own = ledLast(cluster, memberId)?.fence
  const other = ledLast(cluster, leaderId)?.fence
  if (own === undefined) return false
  if (other === undefined || isUnknown(own) || isUnknown(other) || own.kind !== other.kind || own.kind === 'writer')
    return responds(cluster.moment, memberId)
  return own.value > other.value || (own.value === other.value && responds(cluster.moment, memberId))
}

export function whyNotFollow(cluster: ClusterSnapshot, memberId: string, leaderId: string): Explanation | null {
  const { moment, info, succession } = cluster
  const name = memberName(cluster, memberId)
  const leader = memberName(cluster, leaderId)
  const leads = groupsLedBy(moment, memberId).length > 0
  const isAccepted = succession?.primaryIds.includes(leaderId) === true && !succession.primaryIds.includes(memberId)
  const replicas = leads || !responds(moment, memberId) ? replicasOf(moment, memberId) : []
  // An incumbent stays the resolver's answer without any replica. Against a later primary, only the user can decide.
  const isDisputed =
    mayBeLater(cluster, memberId, leaderId) &&
    replicasOf(moment, leaderId).length === 0 &&
    !succession?.abandonedIds.includes(memberId)
  if (isAccepted && replicas.length === 0 && !isDisputed) return null
  const names = replicas.map((id) => memberName(cluster, id)).join(', ')
  const confirm = `quorate resolve ${argumentFor(info)} --confirm ${leader}`
  const mayLead = names !== '' || ledLast(cluster, memberId) !== undefined
  return {
    message: joined(
      names ? t`${name} is still the replication source for ${listedNames(names)}.` : undefined,
      mayLead
        ? t`Quorate cannot confirm that ${leader} took over from ${name}, and not the other way round.`
        : t`${leader} is not confirmed as the primary.`,
    ),
    advice:
      isAccepted && names
        ? t`Rejoin ${listedNames(names)} first.`
        : bySurface(
            t`Decide whose writes to keep. To keep ${leader}’s writes, confirm it as the primary: ${confirm}`,
            t`Decide whose writes to keep. To keep ${leader}’s writes, confirm it as the primary.`,
          ),
  }
}

/** Null while the leader of a plan still leads. */
export function whyLeaderGone(view: Pick<ClusterSnapshot, 'moment'>, leaderId: string): Explanation | null {
  if (groupsLedBy(view.moment, leaderId).length > 0) return null
  const leader = memberName(view, leaderId)
  return {
    message: t`${leader} is no longer the only leader.`,
    advice: t`Once the cluster has one leader, plan the repair again. Any data already saved is retained.`,
  }
}

export const ANOTHER_LEADS: Rule = {
  code: 'another-leads',
  text: t`Another member is recognised as the leader`,
  concerns: ({ kind }) => kind === 'follows' || kind === 'replaces-data',
  whyNot: (effects, { cluster }) =>
    ofKind(effects, 'follows', 'replaces-data').flatMap(
      ({ memberId, leaderId }) => whyLeaderGone(cluster, leaderId) ?? whyNotFollow(cluster, memberId, leaderId) ?? [],
    ),
}
