/** How a cluster would look with one more replica, and which of its findings would be that replica's. Pure. */
import { unknown, type ClusterMoment, type GroupObservation, type NodeObservation } from '#core/observation'
import { addressHostOf } from '#core/observe'
import { buildLag, buildObservation } from '../engines/polling/observation-builders'
import type { Foreseen, Joiner, JudgedFinding } from '../operations/afterwards/outcome'

type Arrival = Pick<Joiner, 'member' | 'leaderId'> & Pick<Foreseen, 'ineligible'>

/** It streams without lag, as the leader's other replicas do. */
function withPeer(group: GroupObservation, id: string): GroupObservation {
  const { stage = 'applied', flow = unknown('not-measured') } = group.peers[0] ?? {}
  const lag = buildLag({ basis: 'leader-progress', bytes: 0n, seconds: 0, silentForMs: 0 })
  return { ...group, peers: [...group.peers, { id, stage, flow, lag, position: group.log.last }] }
}

function observationOf(leader: NodeObservation, { member, ineligible }: Arrival): NodeObservation {
  const groups = leader.groups.map(({ groupId, kind, rule, failover, fence, members, log }): GroupObservation => ({
    ...{ groupId, fence, members, log, role: 'replica', leaderId: leader.nodeId, peers: [] },
    ...(kind && { kind }),
    ...(rule && { rule }),
    ...(failover && { failover }),
    ...(ineligible && { ineligible: [{ ...ineligible, memberId: member.id }] }),
  }))
  const { clusterId, atMs, rttMs, source } = leader
  return {
    ...buildObservation({ rttMs, groups, version: unknown('not-measured') }),
    ...{ clusterId, atMs, nodeId: member.id, name: member.name, source: { ...source, endpoint: member.endpoint } },
  }
}

/** Returns the polls once the replica has caught up. */
export function withReplica(moment: ClusterMoment, arrival: Arrival): ClusterMoment {
  const { member, leaderId } = arrival
  const host = addressHostOf(member.endpoint)
  const observations = moment.observations.flatMap((each) => {
    if (each.nodeId !== leaderId) return each
    const leader = { ...each, groups: each.groups.map((group) => withPeer(group, member.id)) }
    return [leader, observationOf(each, arrival)]
  })
  return { ...moment, observations, expected: [...moment.expected, { ...member, voter: true, ...(host && { host }) }] }
}

/** The names of a new replica, of its leader, and of the other replicas. */
export interface Names {
  readonly own: string
  readonly leader: string
  readonly replicas: readonly string[]
}

/**
 * What the leader has too is the cluster's finding, and not the replica's. What all other replicas have is only shown,
 * unless it is critical or about access.
 */
export function attributed(finding: JudgedFinding, { own, leader, replicas }: Names): JudgedFinding {
  const { members, severity, harm } = finding
  if (members.includes(leader)) return { ...finding, isOwn: false, members: members.filter((name) => name !== own) }
  const isUsual = replicas.length > 0 && replicas.every((name) => members.includes(name))
  const isTolerated = isUsual && severity !== 'critical' && harm !== 'access'
  return { ...finding, isOwn: members.includes(own), harm: isTolerated ? null : harm }
}
