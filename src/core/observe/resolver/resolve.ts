/** The resolver: which members of a cluster serve clients in which role, and why. */
import { clientAddressOf, type ClusterMoment } from '../../observation'
import { advanceDataLossState } from '../data-loss'
import { stateOfOnlyGroup, type DerivationState } from '../derivation-state'
import { deriveRow, groupRankingOf } from '../group-ranking'
import { groupStateOf, type GroupState, type MemberState } from '../group-state'
import type { GroupRanking, GroupRow } from '../group-table'
import { onlyGroupId, withoutGroups } from '../groups'
import { message } from '../message-builders'
import type { Thresholds } from '../types'
import { excluded, latencyOf, memberJudge, type MemberVerdict } from './members'
import { claimsToLead, epochOf, isSilent, outdatedNaming, primaryVerdict, type Evidence } from './primary'
import { UNKNOWN_LAG, type Resolution, type ResolvedMember } from './types'

export interface ResolverInput {
  /** With all of its groups. */
  readonly moment: ClusterMoment
  readonly thresholds: Thresholds
  readonly prior: DerivationState
  readonly isManaged: boolean
}

function resolvedMembers(
  { memberStates }: GroupState,
  { isManaged }: ResolverInput,
  previous: Resolution | null,
  judge: (member: MemberState) => MemberVerdict,
): ResolvedMember[] {
  return memberStates.map((member) => {
    const { id, name, observation } = member
    const address =
      (observation && clientAddressOf(observation, { isManaged })) ??
      previous?.members.find((each) => each.id === id)?.address ??
      null
    return { id, name, address, latencyMs: latencyOf(member), ...judge(member) }
  })
}

function resolveGroup(evidence: Evidence, input: ResolverInput): Resolution {
  const { groupState, previous } = evidence
  const verdict = primaryVerdict(evidence)
  const { primaries, reason, isStale } = verdict
  const [primary] = primaries
  const before = previous?.last ?? null
  const epoch = primary && (verdict.epoch ?? epochOf(primary))?.toString()
  const last = primary ? { id: primary.id, epoch: epoch ?? (before?.id === primary.id ? before.epoch : null) } : before
  const isDeposed = (member: MemberState): boolean => {
    if (primaries.includes(member) || member.id === last?.id) return false
    const was = member.id === before?.id || previous?.deposedIds.includes(member.id) === true
    return claimsToLead(member) ? was || primary !== undefined : was && member.group === null
  }
  return {
    members: resolvedMembers(groupState, input, previous, memberJudge(evidence, verdict)),
    reason,
    isStale,
    last,
    outdatedNaming: outdatedNaming(evidence, last?.id),
    deposedIds: groupState.memberStates.filter(isDeposed).map(({ id }) => id),
  }
}

/** For members that have no primary in common: each one that responds serves as `any`. */
function resolveMembership(groupState: GroupState, input: ResolverInput, previous: Resolution | null): Resolution {
  const members = resolvedMembers(groupState, input, previous, (member): MemberVerdict => {
    const serving = { roles: ['any'], lag: UNKNOWN_LAG } as const
    if (member.answering) return { ...serving, reason: message('resolve.member.responds'), isStale: false }
    if (!isSilent(member) || !(member.stale || groupState.unobserved.has(member.id))) return excluded('down')
    return previous?.members.some(({ id, roles }) => id === member.id && roles.length > 0)
      ? { ...serving, reason: message('resolve.member.stands'), isStale: true }
      : excluded('unobserved')
  })
  const isStale = groupState.memberStates.every((each) => !each.answering && isSilent(each))
  return {
    members,
    reason: message('resolve.several-groups'),
    isStale,
    last: null,
    outdatedNaming: null,
    deposedIds: [],
  }
}

/** Returns the ids of the groups that a query may name. */
export const resolvableGroupIds = ({ moment, thresholds, prior }: ResolverInput): string[] =>
  groupRankingOf(moment, thresholds, prior)?.named.map(({ row }) => row.groupId) ??
  [onlyGroupId(moment)].filter(Boolean)

/** True if the cluster has a primary and replicas only for each of its groups. */
export function needsGroup({ moment, thresholds, prior }: ResolverInput): boolean {
  const ranking = groupRankingOf(moment, thresholds, prior)
  return ranking !== null && defaultRow(fewRows(ranking)) === undefined
}

/** Watchers occur only beside a single data group, so a cluster of more groups is not searched for them. */
const fewRows = ({ named }: GroupRanking): GroupRow[] => (named.length > 2 ? [] : named.map(({ row }) => row))

/** Returns the only data group of a cluster whose other groups only watch it. */
function defaultRow(rows: readonly GroupRow[]): GroupRow | undefined {
  const [row, ...others] = rows.filter(({ kind }) => kind !== 'watchers')
  return others.length === 0 && row?.kind === 'data' ? row : undefined
}

/**
 * Resolves one group, or with `groupId` null the cluster. `previous` is the last result for the same group: it stands
 * where the console is blind. Returns null if there is no such group.
 */
export function resolveCluster(
  input: ResolverInput,
  groupId: string | null,
  previous: Resolution | null,
): Resolution | null {
  const { moment, thresholds, prior } = input
  const ranking = groupRankingOf(moment, thresholds, prior)
  if (ranking === null) {
    const only = onlyGroupId(moment)
    if (groupId !== null && only !== '' && only !== groupId) return null
    const { lost } = advanceDataLossState(moment, stateOfOnlyGroup(prior, only))
    const groupState = groupStateOf(moment, moment.atMs, thresholds, lost)
    return resolveGroup({ groupState, watchers: null, previous }, input)
  }
  const stateOf = (row: GroupRow): GroupState => deriveRow(row, moment, moment.atMs, thresholds, prior).groupState
  const rows = fewRows(ranking)
  const row =
    groupId === null
      ? defaultRow(rows)
      : (ranking.table.rows.get(groupId) ?? rows.find((each) => each.groupId === groupId))
  if (row === undefined)
    return groupId === null
      ? resolveMembership(groupStateOf(withoutGroups(moment), moment.atMs, thresholds), input, previous)
      : null
  if (row.kind === 'watchers') return resolveMembership(stateOf(row), input, previous)
  const watchers = row.kind === 'data' ? rows.find(({ kind }) => kind === 'watchers') : undefined
  return resolveGroup({ groupState: stateOf(row), watchers: watchers ? stateOf(watchers) : null, previous }, input)
}
