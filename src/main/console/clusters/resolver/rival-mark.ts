/** Writes the resolver's answer into a rival's observation, so that summary, alerts and history side with it. Pure. */
import type { ClusterMoment, NodeObservation } from '#core/observation'
import type { Resolution } from '#core/observe'
import { isOtherSource } from '#core/observe/group-state'

type Known = Pick<Resolution, 'authority' | 'last'> & Partial<Pick<Resolution, 'members'>>

/** True if the member claims to be the primary of a cluster in which any member can be promoted by hand. */
export const claimsPromotion = ({ nodeId: id, groups: [group] }: NodeObservation): boolean =>
  group?.role === 'primary' &&
  group.rule === 'primary' &&
  (group.kind ?? 'data') === 'data' &&
  !isOtherSource({ id, group })

/** `before` is the moment that the claimant's new observation is about to join. */
export function withRivalMark(
  claimant: NodeObservation,
  { authority, last, members = [] }: Known,
  before: ClusterMoment,
): NodeObservation {
  const { nodeId, groups } = claimant
  const isAnswer = (id: string): boolean => members.some((each) => each.id === id && each.roles.includes('primary'))
  if (last === null || last.id === nodeId || authority === 'election') return claimant
  // The primaries of a ring are partners.
  if (isAnswer(nodeId) || groups[0]?.sources?.includes(last.id)) return claimant
  const [previous, incumbent] = [nodeId, last.id].map((id) => before.observations.find((each) => each.nodeId === id))
  const hasOutlivedPromotion =
    previous?.rivalOf === last.id &&
    (previous.isCopy ?? (incumbent?.reachability === 'ok' && incumbent.atMs >= previous.atMs))
  return { ...claimant, rivalOf: last.id, ...(hasOutlivedPromotion && isAnswer(last.id) && { isCopy: true }) }
}
