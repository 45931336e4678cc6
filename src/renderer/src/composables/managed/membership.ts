/** The shortcuts from a member of a managed cluster to the verbs that fit its state. */
import type { VerbInput } from '#contract/plans'
import { PROTOCOLS, supported, type Operation, type ProtocolName } from '#managed'
import type { TopologyNode } from '#core/observe/types'

const ACTIONS = ['lead', 'promote', 'replace', 'rebuild', 'remove'] as const
export type MemberAction = (typeof ACTIONS)[number]
export const isMemberAction = (text: string): text is MemberAction => ACTIONS.some((action) => action === text)

type Member = Pick<TopologyNode, 'id' | 'name' | 'voter' | 'role' | 'reachability'>

const isReachable = (member: Member): boolean => member.reachability === 'ok'

export const supports = (protocol: ProtocolName | null, operation: Operation): boolean =>
  protocol !== null && supported(protocol, operation).ok
export const canChangeMembers = (protocol: ProtocolName | null): boolean => supports(protocol, 'change-members')

/** Returns whether a leader is available to transfer leadership. Without one the group must hold an election first. */
export const hasReachableLeader = (members: readonly Member[]): boolean =>
  members.some((member) => member.role === 'leader' && isReachable(member))

/** Returns the actions available for a member, least disruptive first. A sharded cluster chooses its voters itself. */
export function memberActionsFor(
  member: Member,
  members: readonly Member[],
  protocol: ProtocolName | null,
  isSharded = false,
): readonly MemberAction[] {
  // With fixed membership, a damaged member is rebuilt under the same name.
  if (!canChangeMembers(protocol)) return protocol !== null && member.reachability === 'damaged' ? ['rebuild'] : []
  const canLead =
    hasReachableLeader(members) &&
    member.voter &&
    member.role !== 'leader' &&
    member.role !== 'witness' &&
    isReachable(member)
  const lead: readonly MemberAction[] = canLead ? ['lead'] : []
  const promote: readonly MemberAction[] =
    member.voter || isSharded || !PROTOCOLS[protocol ?? 'raft'].members.includes('learner') ? [] : ['promote']
  const replacement = member.reachability === 'damaged' ? 'rebuild' : 'replace'
  return [...lead, ...promote, replacement, ...(members.length > 1 ? (['remove'] as const) : [])]
}

/** Returns the verb that performs an action on a member, and its input. */
export const verbFor = (action: MemberAction, member: string): [verb: string, input: VerbInput] =>
  action === 'lead' ? ['switchover', { to: member }] : [action, { member }]
