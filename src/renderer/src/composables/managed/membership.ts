/** A membership change or leadership transfer requested for a managed cluster. */
import type { MemberKind, Operation, ProtocolName } from '../../../../core/machine'
import { quorumSizeOf } from '../../../../core/observe'
import { PROTOCOLS, supported } from '../../../../core/protocols'
import type { TopologyNode } from '../../../../core/observe/types'

export type MembershipRequest =
  /** `member` defaults to a voter. */
  | { readonly kind: 'add'; readonly member?: MemberKind }
  | { readonly kind: 'recover' }
  | { readonly kind: 'remove' | 'promote' | 'replace' | 'refill'; readonly nodeId: string }
  /** A null `nodeId` selects the most up-to-date voter. */
  | { readonly kind: 'transfer'; readonly nodeId: string | null }

const ACTIONS = ['lead', 'promote', 'replace', 'refill', 'remove'] as const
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
  if (!canChangeMembers(protocol)) return protocol !== null && member.reachability === 'damaged' ? ['refill'] : []
  const canLead =
    hasReachableLeader(members) &&
    member.voter &&
    member.role !== 'leader' &&
    member.role !== 'witness' &&
    isReachable(member)
  const lead: readonly MemberAction[] = canLead ? ['lead'] : []
  const promote: readonly MemberAction[] =
    member.voter || isSharded || !PROTOCOLS[protocol ?? 'raft'].members.includes('learner') ? [] : ['promote']
  const replacement = member.reachability === 'damaged' ? 'refill' : 'replace'
  return [...lead, ...promote, replacement, ...(members.length > 1 ? (['remove'] as const) : [])]
}

export const membershipRequestOf = (action: MemberAction, nodeId: string): MembershipRequest => ({
  kind: action === 'lead' ? 'transfer' : action,
  nodeId,
})

export interface FaultTolerance {
  readonly voters: number
  readonly answering: number
  /** How many more voters may fail before writes stop; negative if they have stopped. */
  readonly canLose: number
}

export interface MembershipImpact {
  readonly now: FaultTolerance
  readonly after: FaultTolerance
  /** Names of the remaining voters that are unreachable now. */
  readonly silent: readonly string[]
}

function faultToleranceOf(voters: readonly Member[], more = 0): FaultTolerance {
  const count = voters.length + more
  const answering = voters.filter(isReachable).length + more
  return { voters: count, answering, canLose: answering - quorumSizeOf('majority', count) }
}

/** Returns the fault tolerance before and after a change; null if the voters stay the same. */
export function membershipImpactOf(request: MembershipRequest, members: readonly Member[]): MembershipImpact | null {
  const voters = members.filter((member) => member.voter)
  const named = 'nodeId' in request ? request.nodeId : null
  const remaining = voters.filter((member) => member.id !== named)
  const unreachableNames = (list: readonly Member[]): readonly string[] =>
    list.filter((member) => !isReachable(member)).map(({ name }) => name)
  switch (request.kind) {
    case 'add':
      return request.member === 'learner'
        ? null
        : { now: faultToleranceOf(voters), after: faultToleranceOf(voters, 1), silent: unreachableNames(voters) }
    case 'promote': {
      const promoted = members.filter((member) => member.voter || member.id === named)
      return { now: faultToleranceOf(voters), after: faultToleranceOf(promoted), silent: unreachableNames(promoted) }
    }
    case 'remove':
      return remaining.length === voters.length
        ? null
        : { now: faultToleranceOf(voters), after: faultToleranceOf(remaining), silent: unreachableNames(remaining) }
    // The new member counts as reachable: it catches up before it replaces the old one.
    case 'refill':
    case 'replace':
      return remaining.length === voters.length
        ? null
        : { now: faultToleranceOf(voters), after: faultToleranceOf(remaining, 1), silent: unreachableNames(remaining) }
    case 'recover':
      return {
        now: faultToleranceOf(voters),
        after: faultToleranceOf(voters.filter(isReachable)),
        silent: unreachableNames(voters),
      }
    case 'transfer':
      return null
  }
}

/**
 * Like `membershipImpactOf`, with a configuration group: all members vote in it, and one member with data must remain.
 */
export function impactWithWitnesses(
  request: MembershipRequest,
  members: readonly Member[],
  witnesses: readonly string[],
): MembershipImpact | null {
  const voters = members.map((member) => ({ ...member, voter: true }))
  const votes = membershipImpactOf(request, voters)
  if (votes === null) return null
  const withData = voters.filter(({ id }) => !witnesses.includes(id))
  const now = withData.filter(isReachable).length
  const after =
    (request.kind === 'add' && request.member === 'witness' ? null : membershipImpactOf(request, withData))?.after
      .answering ?? now
  const limited = (tolerance: FaultTolerance, copies: number): FaultTolerance => ({
    ...tolerance,
    canLose: Math.min(tolerance.canLose, copies - 1),
  })
  return { ...votes, now: limited(votes.now, now), after: limited(votes.after, after) }
}

/** Like `membershipImpactOf`, for a leaderless cluster: each member accepts writes alone, so one must remain. */
export function leaderlessImpactOf(request: MembershipRequest, members: readonly Member[]): MembershipImpact | null {
  const counted = membershipImpactOf(request, members)
  const alone = (tolerance: FaultTolerance): FaultTolerance => ({ ...tolerance, canLose: tolerance.answering - 1 })
  return counted && { ...counted, now: alone(counted.now), after: alone(counted.after) }
}
