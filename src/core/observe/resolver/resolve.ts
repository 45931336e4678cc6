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
import { authorityOf } from './authority'
import { isSilent, isWitnessedDown, type Evidence } from './evidence'
import { excluded, latencyOf, memberJudge, senderOf, type MemberVerdict } from './members'
import { promotedPrimary } from './primary'
import { electedLeader, isLeaderless, writingMembers } from './quorum'
import { successionAfter } from './succession'
import { UNKNOWN_LAG, type Authority, type OutsideEvidence, type Resolution, type ResolvedMember } from './types'
import { standing, type PrimaryVerdict } from './verdict'

export interface ResolverInput extends OutsideEvidence {
  /** With all of its groups. */
  readonly moment: ClusterMoment
  readonly thresholds: Thresholds
  readonly prior: DerivationState
  readonly isManaged: boolean
}

function resolvedMembers(
  groupState: GroupState,
  { isManaged }: ResolverInput,
  previous: Resolution | null,
  judge: (member: MemberState) => MemberVerdict,
): ResolvedMember[] {
  return groupState.memberStates.map((member) => {
    const { id, name, observation } = member
    const before = previous?.members.find((each) => each.id === id)
    const address = (observation && clientAddressOf(observation, { isManaged })) ?? before?.address ?? null
    const senderId = senderOf(member, groupState)?.id ?? before?.senderId
    return { id, name, address, senderId, latencyMs: latencyOf(member), ...judge(member) }
  })
}

function primaryVerdict(evidence: Evidence, authority: Authority | null): PrimaryVerdict {
  const { groupState } = evidence
  if (isLeaderless(groupState)) return writingMembers(evidence)
  if (groupState.rule === 'primary' || authority !== 'election') return promotedPrimary(evidence, authority)
  // The rule is known only from a member's report.
  return groupState.memberStates.some(({ group }) => group !== null) ? electedLeader(evidence) : standing(evidence)
}

function resolveGroup(observed: Evidence, input: ResolverInput): Resolution {
  const evidence = { ...observed, designation: input.designation, proxyStatus: input.proxyStatus }
  const authority = authorityOf(evidence)
  const verdict = primaryVerdict(evidence, authority)
  const succession = successionAfter(evidence, authority, verdict)
  const judge = memberJudge(evidence, verdict, succession.abandonedIds)
  const members = resolvedMembers(evidence.groupState, input, evidence.previous, judge)
  return { members, reason: verdict.reason, isStale: verdict.isStale, ...succession }
}

/** For members that have no primary in common: each one that responds serves as `any`. */
function resolveMembership(groupState: GroupState, input: ResolverInput, previous: Resolution | null): Resolution {
  const members = resolvedMembers(groupState, input, previous, (member): MemberVerdict => {
    const serving = { roles: ['any'], lag: UNKNOWN_LAG } as const
    if (member.answering) return { ...serving, reason: message('resolve.member.responds'), isStale: false }
    if (!isSilent(member) || isWitnessedDown(member, { groupState, watchers: null, previous })) return excluded('down')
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
    authority: null,
    abandonedIds: [],
    rivalIds: [],
  }
}

/** Returns the ids of the groups that a query may name. */
export const resolvableGroupIds = ({ moment, thresholds, prior }: ResolverInput): string[] =>
  groupRankingOf(moment, thresholds, prior)?.named.map(({ row }) => row.groupId) ??
  [onlyGroupId(moment)].filter(Boolean)

/** True if the cluster has a primary and replicas only for each of its groups. */
export function needsGroup({ moment, thresholds, prior }: ResolverInput): boolean {
  const ranking = groupRankingOf(moment, thresholds, prior)
  return ranking !== null && (defaultRow(fewRows(ranking)) ?? loneWatchers(fewRows(ranking))) === undefined
}

/** Returns the group that a query without one means; '' if none is known. */
export function defaultGroupId({ moment, thresholds, prior }: ResolverInput): string {
  const ranking = groupRankingOf(moment, thresholds, prior)
  return ranking === null ? onlyGroupId(moment) : (defaultRow(fewRows(ranking))?.groupId ?? '')
}

/** A console that has reached only watchers since it started knows no other group. */
const loneWatchers = (rows: readonly GroupRow[]): GroupRow | undefined =>
  rows.find(({ kind }) => rows.length === 1 && kind === 'watchers')

/** Watchers occur only beside a single data group, so a cluster of more groups is not searched for them. */
const fewRows = ({ named }: GroupRanking): GroupRow[] => (named.length > 2 ? [] : named.map(({ row }) => row))

/** Returns the only data group of a cluster whose other groups only watch it. */
function defaultRow(rows: readonly GroupRow[]): GroupRow | undefined {
  const [row, ...others] = rows.filter(({ kind }) => kind !== 'watchers')
  return others.length === 0 && row?.kind === 'data' ? row : undefined
}

/** A ranking belongs to one moment, which may be resolved with several memories. */
const groupStates = new WeakMap<GroupRanking, Map<GroupRow, GroupState>>()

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
  const states = groupStates.get(ranking) ?? new Map<GroupRow, GroupState>()
  groupStates.set(ranking, states)
  const stateOf = (row: GroupRow): GroupState => {
    const state = states.get(row) ?? deriveRow(row, moment, moment.atMs, thresholds, prior).groupState
    states.set(row, state)
    return state
  }
  const rows = fewRows(ranking)
  const lone = groupId === null ? loneWatchers(rows) : undefined
  if (lone !== undefined) {
    const expected = moment.expected.filter(({ id }) => !lone.ids.includes(id))
    const observations = moment.observations.filter(({ nodeId }) => !lone.ids.includes(nodeId))
    const groupState = groupStateOf({ ...moment, expected, observations }, moment.atMs, thresholds)
    return resolveGroup({ groupState, watchers: stateOf(lone), previous }, input)
  }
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
