/** Health issues, each with the members that report it, a likely cause and advice. */
import { textOf } from '../base'
import type { Alarm, Reachability } from '../observation'
import { ALARM_CODES, isUnknown, knownOr, unreachableReasonOf } from '../observation'
import { accusationsOf, MISBEHAVIOUR } from './accusations'
import { smallerMarginMessage, blockedWritesDiagnosis } from './configuration'
import { dependencyDownIssues } from './dependency'
import { engineIssues, violatedRules } from './engine-issues'
import { unexcusedIssues } from './excuses'
import { isrOutageDiagnosis, underReplicatedIssues } from './isr-issues'
import { isCutBetween, isCutFromLeader, linkIssues } from './link-issues'
import { lacksMajority } from './margin'
import { notObservedIssues } from './not-observed'
import { deferringToManager } from './managers'
import { failoverModeOf, primaryIssues, primaryOutageDiagnosis } from './primary'
import { hasFaultyMember, ineligibilityIssues, ineligibleMembers, STALL_DIAGNOSIS } from './promotion'
import { CONSOLE, dataLossMessage, message, unreachableParameters } from './message-builders'
import { quorumShortfallMessage } from './leaderless'
import type { GroupState, MemberState } from './group-state'
import { isJoining, joiningAmong, nameOf, primaryOf } from './group-state'
import { numberOrNull } from './topology'
import type { ClusterState, Disagreement, FollowerLag, HealthIssue, QuorumMargin, TopologyLink } from './types'
import { DEFAULT_THRESHOLDS, latencyLimitOf } from './thresholds'
import { unstableLinkIssues } from './unstable-links'
import { splitViewIssues, viewOutageDiagnosis } from './membership-view-messages'
import { limitIssues } from './limit-issues'
import { overdueStopIssues } from './planned-stops'
import { progressIssues } from './progress-issues'
import { outranksRival } from './rivals'
import { isRemote } from './visibility'
import { canaryIssues } from './writes'

export interface IssueInput {
  readonly groupState: GroupState
  readonly state: ClusterState
  readonly margin: QuorumMargin
  readonly links: readonly TopologyLink[]
  readonly disagreements: readonly Disagreement[]
  readonly lag: readonly FollowerLag[]
}

const CAUSE_OF: Readonly<Partial<Record<Reachability | 'locked' | 'no-secret', string>>> = {
  refused: 'cause.process-down',
  stopped: 'cause.stopped',
  ended: 'cause.ended',
  unknown: 'cause.not-told',
}

/** Returns the advice for a data member that is down, with what to check before it is started. */
function startAdviceOf(groupState: GroupState): string {
  const { moment, rule, memberStates, thresholds } = groupState
  // Without a response, only the engine's record tells whether the order of the starts matters.
  const [recovery] =
    Object.entries(thresholds.engineRules ?? {}).find(([, { forCause }]) => forCause === 'cause.several-down') ?? []
  if (recovery !== undefined && !memberStates.some(({ answering }) => answering)) return `advice.${recovery}`
  const hasPrimary = rule === 'primary' && primaryOf(groupState) !== undefined
  // An old primary accepts writes again: for good without automatic failover, and under watchers until they demote it.
  if (groupState.byId.get(moment.namedPrimaryId ?? '')?.answering) return 'advice.check-old-primary'
  if (hasPrimary) return failoverModeOf(groupState) === 'automatic' ? 'advice.check-rewind' : 'advice.check-old-primary'
  const isInMemory = moment.namedPrimaryId !== undefined || moment.observations.some(({ persistence }) => persistence)
  return isInMemory ? 'advice.check-saved-data' : 'advice.check-node'
}

function nodeFailed({ groupState }: IssueInput): HealthIssue[] {
  return groupState.memberStates.flatMap((member) => {
    if (member.stale || member.observation === null || groupState.unobserved.has(member.id)) return []
    const why = unreachableReasonOf(member.observation)
    if (why === 'ok' || why === 'damaged' || why === 'other-cluster') return []
    const isWatcher = member.observation.isWatcher ?? groupState.moment.watcherIds?.includes(member.id)
    const advice = isWatcher ? 'advice.check-node' : startAdviceOf(groupState)
    const parameters = unreachableParameters(member.observation)
    return [
      {
        key: `node-failed:${member.id}`,
        code: 'node-failed' as const,
        severity: 'warning' as const,
        clusterId: groupState.moment.clusterId,
        nodeId: member.id,
        by: [CONSOLE],
        sentence: message('issue.node-failed', {
          name: member.name,
          ...(why === 'tunnel-down' ? { whyKey: 'reachability.reported-down' } : parameters),
        }),
        ...(parameters.error === undefined
          ? { cause: CAUSE_OF[why] ?? 'cause.hangs-or-cut-off', advice }
          : { cause: 'cause.poll-error', advice: advice === 'advice.check-node' ? 'advice.poll-error' : advice }),
      },
    ]
  })
}

/** Critical, because its clients get no error. */
function otherCluster({ groupState }: IssueInput): HealthIssue[] {
  return groupState.memberStates
    .filter(({ stale, observation }) => !stale && observation?.isOtherCluster)
    .map(({ id, name, observation }) => ({
      key: `other-cluster:${id}`,
      code: 'other-cluster',
      severity: 'critical',
      clusterId: groupState.moment.clusterId,
      nodeId: id,
      by: [CONSOLE],
      sentence: message('issue.other-cluster', { name, endpoint: observation?.source.endpoint ?? '' }),
      cause: 'cause.other-cluster',
      advice: 'advice.other-cluster',
    }))
}

/** Critical although the others continue, because the member never recovers by itself. */
function memberDamaged({ groupState }: IssueInput): HealthIssue[] {
  return groupState.memberStates
    .filter((member) => !member.stale && member.observation?.reachability === 'damaged')
    .map((member) => ({
      key: `member-damaged:${member.id}`,
      code: 'member-damaged',
      severity: 'critical',
      clusterId: groupState.moment.clusterId,
      nodeId: member.id,
      by: [CONSOLE],
      sentence: message('issue.member-damaged', { name: member.name }),
      cause: 'cause.damaged',
      advice: 'advice.refill',
    }))
}

function dataLost({ groupState }: IssueInput): HealthIssue[] {
  return [...groupState.lost.values()].map((found) => ({
    key: `data-lost:${found.nodeId}`,
    code: 'data-lost',
    severity: 'critical',
    clusterId: groupState.moment.clusterId,
    nodeId: found.nodeId,
    by: found.leaderId === null ? [found.nodeId] : [found.nodeId, found.leaderId],
    sentence: dataLossMessage(groupState, found),
    cause: 'cause.data-lost',
    advice: found.leaderId === null ? 'advice.replace-member' : 'advice.save-data',
  }))
}

function highLatency({ groupState, links }: IssueInput): HealthIssue[] {
  const { clusterId } = groupState.moment
  const limit = groupState.thresholds.highLatencyMs
  const slow = (member: MemberState): HealthIssue[] => {
    const ownLimit = latencyLimitOf(member.observation, groupState.thresholds)
    const value = member.answering && member.observation !== null ? numberOrNull(member.observation.rttMs) : null
    if (value === null || value <= ownLimit) return []
    return [
      {
        key: `high-latency:${member.id}`,
        code: 'high-latency',
        severity: 'warning',
        clusterId,
        nodeId: member.id,
        by: [CONSOLE],
        sentence: message('issue.high-latency.node', {
          name: member.name,
          rttMs: Math.round(value),
          limitMs: ownLimit,
        }),
        cause: 'cause.overload-or-distance',
        advice: 'advice.check-load',
        measure: { value, limit: ownLimit, unit: 'ms' },
      },
    ]
  }
  const slowLinks = links.flatMap((link): HealthIssue[] => {
    const value = numberOrNull(link.rttMs)
    if (value === null || value <= limit || link.state === 'down' || groupState.byId.get(link.to)?.answering !== true)
      return []
    return [
      {
        key: `high-latency:${[link.from, link.to].sort().join('<>')}`,
        code: 'high-latency',
        severity: 'warning',
        clusterId,
        nodeId: link.from,
        peerId: link.to,
        by: [link.from],
        sentence: message('issue.high-latency.link', {
          from: nameOf(groupState, link.from),
          to: nameOf(groupState, link.to),
          rttMs: Math.round(value),
          limitMs: limit,
        }),
        cause: 'cause.overload-or-distance',
        advice: 'advice.check-network',
        measure: { value, limit, unit: 'ms' },
      },
    ]
  })
  // Both ends measure the same RTT.
  return [
    ...groupState.memberStates.flatMap(slow),
    ...slowLinks.filter(({ key }, at) => slowLinks.findIndex((each) => each.key === key) === at),
  ]
}

function lowAvailability({ groupState, state, margin }: IssueInput): HealthIssue[] {
  // With a margin of zero or less, other issues are more informative.
  if (state !== 'at-risk' || (margin.canLose ?? 0) === 0 || groupState.rule === 'primary' || groupState.isr) return []
  const value =
    (margin.answering +
      (groupState.view?.unasked ?? 0) +
      groupState.voters.filter(({ id }) => groupState.unobserved.has(id)).length) /
    margin.voters
  const limit = groupState.thresholds.lowAvailabilityShare
  if (value >= limit) return []
  return [
    {
      key: 'low-availability',
      code: 'low-availability',
      severity: 'warning',
      clusterId: groupState.moment.clusterId,
      by: [CONSOLE],
      sentence: message('issue.low-availability', {
        answering: margin.answering,
        voters: margin.voters,
        share: Math.round(value * 100),
      }),
      cause: 'cause.several-down',
      advice: 'advice.restore-members',
      measure: { value, limit, unit: 'share' },
    },
  ]
}

type Diagnosis = Pick<HealthIssue, 'sentence' | 'cause' | 'advice'>

const withNeeded = (key: string, counts: HealthIssue['sentence']['parameters']): HealthIssue['sentence'] =>
  message(counts['needed'] === 1 ? `${key}-one` : key, counts)

/** Explains why a majority that responds has no leader. */
function electionDiagnosis({ partition, voters }: GroupState): Omit<Diagnosis, 'sentence'> {
  if (partition?.isCertain === true) return { cause: 'cause.no-majority-side', advice: 'advice.check-network' }
  const takesNoPart = ({ answering, group }: MemberState): boolean =>
    !answering || group === null || group.role === 'learner' || (isUnknown(group.role) && group.leaderId === null)
  return voters.every(takesNoPart)
    ? { cause: 'cause.no-election', advice: 'advice.no-election' }
    : { cause: 'cause.election-not-won', advice: 'advice.check-links' }
}

/** Explains why writes have stopped. */
function outageDiagnosis(
  groupState: GroupState,
  counts: HealthIssue['sentence']['parameters'],
): Diagnosis & { readonly code: 'quorum-lost' | 'no-leader' } {
  const { orderedMembership, rule } = groupState
  if (orderedMembership !== null)
    return {
      code: lacksMajority(groupState) || orderedMembership.members[0]?.answering === true ? 'quorum-lost' : 'no-leader',
      ...blockedWritesDiagnosis(groupState),
    }
  if (groupState.isr) return isrOutageDiagnosis(groupState, groupState.isr)
  if (rule === 'primary') return primaryOutageDiagnosis(groupState)
  if (rule === 'last-view') return viewOutageDiagnosis(groupState)
  if (typeof rule === 'object')
    return {
      code: 'quorum-lost',
      sentence: quorumShortfallMessage(groupState, rule),
      cause: 'cause.several-down',
      advice: 'advice.restore-members',
    }
  // The group's quorum rule is known only from a responding member.
  if (counts['answering'] === 0)
    return {
      code: 'quorum-lost',
      sentence: message('issue.quorum-lost-all', { voters: groupState.voters.length }),
      cause: 'cause.several-down',
      advice: 'advice.restore-members',
    }
  return lacksMajority(groupState)
    ? {
        code: 'quorum-lost',
        sentence: withNeeded('issue.quorum-lost', counts),
        cause: 'cause.majority-down',
        advice: groupState.voters.some(({ observation }) => isRemote(observation))
          ? 'advice.restore-attached'
          : 'advice.restore-majority',
      }
    : { code: 'no-leader', sentence: message('issue.no-leader', counts), ...electionDiagnosis(groupState) }
}

/** True if the only voter that is missing cannot tell who leads, and its engine warns of that. */
function isOneWithoutLeader({ counted, leaderTerm, thresholds }: GroupState): boolean {
  const [only, other] = counted.filter(({ id }) => leaderTerm?.agreeing.has(id) !== true)
  if (other !== undefined || !only?.group || !only.observation) return false
  return (
    isUnknown(only.group.leaderId) &&
    only.group.writesRefused === undefined &&
    violatedRules(only.observation, thresholds).some(
      ([{ about }, { severity = 'info' }]) => about === undefined && severity !== 'info',
    )
  )
}

/** A saturated console discards timeouts, so a short gap in a member's data may be the console's own. */
const STALE_PENDING_MS = 30_000

function quorumIssues({ groupState, state, margin, disagreements }: IssueInput): HealthIssue[] {
  const { clusterId } = groupState.moment
  const by = groupState.voters.filter((member) => member.answering).map((member) => member.id)
  const measure = { value: margin.agreeing, limit: margin.needed, unit: 'voters' } as const
  const counts = {
    answering: margin.answering,
    agreeing: margin.agreeing,
    voters: margin.voters,
    needed: margin.needed,
  }
  if (state === 'no-quorum') {
    const outage = outageDiagnosis(groupState, counts)
    return [
      { ...outage, key: outage.code, severity: 'critical', clusterId, by: by.length > 0 ? by : [CONSOLE], measure },
    ]
  }
  // Each standby that is unreachable or not replicating has its own issue.
  if (state !== 'at-risk' || margin.canLose !== 0 || groupState.rule === 'primary' || groupState.isr) return []
  // A single cause has its own, more specific issue.
  const unreachable = groupState.counted.filter((member) => !member.answering && !member.stale).length
  const others =
    groupState.partition !== null ||
    margin.faulty > 0 ||
    groupState.lost.size > 0 ||
    disagreements.some(({ about }) => about !== 'members')
  if (
    unreachable + Number(others) === 1 ||
    isOneWithoutLeader(groupState) ||
    (unreachable === 0 && !others && (ineligibleMembers(groupState).size > 0 || hasFaultyMember(groupState)))
  )
    return []
  const isOnlyStale = unreachable === 0 && !others && groupState.counted.some((each) => each.stale && each.observation)
  return [
    {
      key: 'quorum-at-risk',
      code: 'quorum-at-risk',
      severity: 'warning',
      clusterId,
      by,
      sentence:
        groupState.orderedMembership === null
          ? withNeeded('issue.quorum-at-risk', counts)
          : smallerMarginMessage(groupState, 0),
      cause:
        typeof groupState.rule === 'object' || groupState.view !== null
          ? 'cause.several-down'
          : 'cause.members-missing',
      advice: 'advice.restore-members',
      measure,
      ...(isOnlyStale && { pendingForMsMin: STALE_PENDING_MS }),
    },
  ]
}

const viewsText = (groupState: GroupState, { views }: Disagreement): string =>
  views.map(({ value, nodeIds }) => `${nodeIds.map((id) => nameOf(groupState, id)).join(', ')}: ${value}`).join('; ')

/** True for a voter that responds but does not follow the leader. */
const isNotFollowing = ({ leaderTerm }: GroupState, member: MemberState | undefined): boolean =>
  member?.voter === true && member.answering && leaderTerm?.agreeing.has(member.id) === false

/** True if some of the reports are much older than others, and so may be from before a change. */
function spansChange({ byId }: GroupState, { views }: Disagreement): boolean {
  const agesMs = views.flatMap(({ nodeIds }) => nodeIds.map((id) => byId.get(id)?.ageMs ?? 0))
  return Math.max(...agesMs) - Math.min(...agesMs) > DEFAULT_THRESHOLDS.staleAfterMs / 2
}

function disagreementIssues({ groupState, state, disagreements }: IssueInput): HealthIssue[] {
  if (groupState.rule === 'primary') return []
  const issueOf = (
    about: Disagreement['about'],
    severity: HealthIssue['severity'],
    cause: string,
    advice: string,
  ): HealthIssue[] => {
    const found = disagreements.find((each) => each.about === about)
    if (found === undefined) return []
    // Members cannot agree without a leader, or while cut off from it.
    const stillDiffer =
      found.views.filter(({ nodeIds }) => nodeIds.some((id) => !isCutFromLeader(groupState, id))).length > 1
    if (severity !== 'critical' && (state === 'no-quorum' || !stillDiffer)) return []
    const affected =
      about === 'leader' || about === 'fence'
        ? { nodeIds: groupState.voters.filter((member) => isNotFollowing(groupState, member)).map(({ id }) => id) }
        : {}
    return [
      {
        key: `members-disagree:${about}`,
        code: 'members-disagree',
        severity,
        clusterId: groupState.moment.clusterId,
        ...affected,
        by: found.views.flatMap(({ nodeIds }) => nodeIds),
        sentence: message(`issue.members-disagree.${about}`, { views: viewsText(groupState, found) }),
        cause,
        advice,
        ...(severity !== 'critical' && spansChange(groupState, found) && { pendingForMsMin: STALE_PENDING_MS }),
      },
    ]
  }
  const leader = issueOf('leader', 'warning', 'cause.partition-or-election', 'advice.compare-matrix')
  return [
    ...issueOf('leaders-in-one-reign', 'critical', 'cause.protocol-violated', 'advice.stop-writes'),
    // Members in different epochs usually name different leaders too: raise one alert, not two.
    ...(leader.length > 0
      ? leader
      : issueOf('fence', 'warning', 'cause.partition-or-election', 'advice.compare-matrix')),
    ...issueOf('members', 'warning', 'cause.membership-change', 'advice.compare-matrix'),
  ]
}

function replicationLag({ groupState, lag }: IssueInput): HealthIssue[] {
  const limit = groupState.thresholds.lagEntries
  return lag.flatMap((each): HealthIssue[] => {
    if (
      isUnknown(each.entries) ||
      each.entries <= BigInt(Math.floor(limit)) ||
      groupState.byId.get(each.nodeId)?.answering !== true
    )
      return []
    const why = ineligibleMembers(groupState).get(each.nodeId)
    if (why?.reason === 'delayed') return []
    if (
      isCutFromLeader(groupState, each.nodeId) ||
      isCutBetween(groupState, each.nodeId, each.by) ||
      isNotFollowing(groupState, groupState.byId.get(each.nodeId)) ||
      isJoining(groupState.byId.get(each.nodeId))
    )
      return []
    const value = Number(each.entries)
    return [
      {
        key: `replication-lag:${each.nodeId}`,
        code: 'replication-lag',
        severity: 'warning',
        clusterId: groupState.moment.clusterId,
        nodeId: each.nodeId,
        by: [each.by],
        sentence: message('issue.replication-lag', { name: each.name, entries: value, limit }),
        ...(why?.isStalled || why?.reason === 'replay-stopped'
          ? STALL_DIAGNOSIS
          : { cause: 'cause.slow-follower', advice: 'advice.check-follower' }),
        measure: { value, limit, unit: 'entries' },
      },
    ]
  })
}

/** The engines' codes of alarms that stop writes or make reads untrustworthy. */
const CRITICAL_ALARM = /^(nospace|no-space|corrupt|disk-failed)$/i

/** True if the alarm makes the whole cluster reject writes, although it has a leader. */
const stopsWrites = ({ code }: Alarm): boolean => code === 'NOSPACE' || code === 'CORRUPT'

/** One full member would raise the alarm again, and disarming also ends every other alarm. */
const mayDisarm = ({ answering, observation }: MemberState): boolean =>
  answering &&
  observation !== null &&
  observation.alarms.every(({ code }) => code === 'NOSPACE') &&
  Number(knownOr(observation.storage.usedBytes, NaN)) <
    DEFAULT_THRESHOLDS.quotaShare * Number(knownOr(observation.storage.quotaBytes, NaN))

/** Every member repeats a cluster-wide alarm, so it becomes a single issue. */
function clusterAlarms({ groupState }: IssueInput): HealthIssue[] {
  const alarmsOf = (member: MemberState): Alarm[] =>
    (member.answering ? (member.observation?.alarms ?? []) : []).filter(stopsWrites)
  return [...new Set(groupState.memberStates.flatMap(alarmsOf).map(({ code }) => code))].map((alarm) => {
    const by = groupState.memberStates
      .filter((member) => alarmsOf(member).some(({ code }) => code === alarm))
      .map(({ id }) => id)
    const kind = groupState.memberStates.every(mayDisarm) ? 'still-armed' : alarm.toLowerCase()
    return {
      key: `engine-alarm:${alarm}`,
      code: 'engine-alarm',
      severity: 'critical',
      clusterId: groupState.moment.clusterId,
      nodeIds: by,
      by,
      sentence: message(`issue.alarm.${kind}`, { alarm }),
      cause: `cause.alarm.${kind}`,
      advice: `advice.alarm.${kind}`,
      stopsWrites: true,
    }
  })
}

const UNKNOWN_PEER_DIAGNOSIS = { cause: 'cause.other-build', advice: 'advice.compare-members' }
const ALARM_DIAGNOSES = new Map<string, Omit<Diagnosis, 'sentence'>>([
  [ALARM_CODES.clockAhead, { cause: 'cause.clock', advice: 'advice.check-clock' }],
  [ALARM_CODES.unknownGroup, UNKNOWN_PEER_DIAGNOSIS],
  [ALARM_CODES.unknownMember, UNKNOWN_PEER_DIAGNOSIS],
])

function engineAlarms({ groupState }: IssueInput): HealthIssue[] {
  return groupState.memberStates.flatMap((member) =>
    (member.answering ? (member.observation?.alarms ?? []) : [])
      .filter((alarm) => !stopsWrites(alarm) && (alarm.code !== MISBEHAVIOUR || alarm.about === undefined))
      .map((alarm) => ({
        key: `engine-alarm:${member.id}:${alarm.code}`,
        code: 'engine-alarm' as const,
        severity: CRITICAL_ALARM.test(alarm.code) ? ('critical' as const) : ('warning' as const),
        clusterId: groupState.moment.clusterId,
        nodeId: member.id,
        by: [member.id],
        sentence: message('issue.engine-alarm', { name: member.name, alarm: alarm.code, text: textOf(alarm, 'text') }),
        cause: 'cause.engine-says',
        advice: 'advice.see-engine',
        ...ALARM_DIAGNOSES.get(alarm.code),
      })),
  )
}

/** Returns one issue per accused member, regardless of the accusers. */
function misbehaviour({ groupState }: IssueInput): HealthIssue[] {
  const accusations = accusationsOf(groupState)
  return [...new Set(accusations.map(({ about }) => about))].map((about) => {
    const found = accusations.filter((each) => each.about === about)
    const by = found.map((each) => each.by)
    return {
      key: `misbehaviour:${about}`,
      code: 'misbehaviour',
      severity: 'critical',
      clusterId: groupState.moment.clusterId,
      nodeId: about,
      by,
      sentence: message('issue.misbehaviour', {
        name: nameOf(groupState, about),
        by: by.map((id) => nameOf(groupState, id)).join(', '),
        text: found[0]?.text ?? '',
      }),
      cause: 'cause.lies',
      advice: 'advice.replace-liar',
    }
  })
}

/** A driver tells a former primary by positions alone, which look the same after a drill. */
const deposesIncumbent = ({ code, nodeId = '' }: HealthIssue, { moment }: GroupState): boolean =>
  code.endsWith('.former-primary') && outranksRival(nodeId, moment.observations)

const GROUP_DETECTORS = [
  dataLost,
  quorumIssues,
  splitViewIssues,
  primaryIssues,
  underReplicatedIssues,
  ineligibilityIssues,
  disagreementIssues,
  lowAvailability,
  replicationLag,
]
const ALL_DETECTORS = [
  dataLost,
  dependencyDownIssues,
  notObservedIssues,
  nodeFailed,
  overdueStopIssues,
  memberDamaged,
  otherCluster,
  quorumIssues,
  splitViewIssues,
  primaryIssues,
  underReplicatedIssues,
  disagreementIssues,
  linkIssues,
  unstableLinkIssues,
  lowAvailability,
  highLatency,
  replicationLag,
  misbehaviour,
  clusterAlarms,
  engineAlarms,
  engineIssues,
  progressIssues,
  limitIssues,
  ineligibilityIssues,
  canaryIssues,
]

/**
 * Finds the issues of the members and links, of one group, or of both. A cluster that was stopped on purpose has none.
 */
export function issuesOf(input: IssueInput, about: 'members' | 'group' | 'both'): HealthIssue[] {
  if (input.state === 'stopped') return []
  const { memberStates, moment, thresholds } = input.groupState
  const issues = ALL_DETECTORS.filter(
    (find) => about === 'both' || GROUP_DETECTORS.includes(find) === (about === 'group'),
  )
    .flatMap((find) => find(input))
    .filter((issue) => !deposesIncumbent(issue, input.groupState))
    .map((issue) => deferringToManager(issue, input.groupState))
  const memberIds = joiningAmong(memberStates).map(({ id }) => id)
  if (memberIds.length === 0) return issues
  return [...unexcusedIssues(issues, [{ effect: 'joining', memberIds, untilMs: Infinity }], moment, thresholds)]
}
