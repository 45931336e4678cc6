/** The cluster summary: whether writes are accepted, who leads, and what is wrong. */
import { textOf } from '../base'
import {
  DOMAIN_LEVELS,
  FINDING_CODES,
  isUnknown,
  unreachableReasonOf,
  untestedIn,
  type Writes,
  isUntrusted,
} from '../observation'
import { accusationsOf } from './accusations'
import {
  membershipFailureClause,
  smallerMarginMessage,
  chainRolesMessage,
  blockedWritesDiagnosis,
} from './configuration'
import { dependencyMessages, type MarginLimit } from './dependency'
import type { DerivationState } from './derivation-state'
import { isEngineRule } from './engine-issues'
import { layoutMessages } from './layouts'
import { cutOffMembers, PARTITION_ISSUE_KEY } from './link-issues'
import { isrMessage } from './isr-issues'
import type { CriticalDomain } from './loss'
import { hiddenMinimumOf, isToleranceUnknown, lacksMajority } from './margin'
import { notObservedIssues } from './not-observed'
import { plannedStopClause } from './planned-stops'
import { coPrimariesMessage, standbyMessages, primaryOutageDiagnosis } from './primary'
import { hasFaultyMember, ineligibleMessages } from './promotion'
import { sharedRule } from './rules'
import { parametersOf, formatNames, membersMessage, epochParameters, message } from './message-builders'
import { startTimesOf, leaderTermKey, type StartTimes } from './start-times'
import {
  openConflictCount,
  leaderlessMessages,
  strandedUpdateMessages,
  quorumShortfallMessage,
  writersMessage,
} from './leaderless'
import { isSuspended, nameOf, type GroupState, type MemberState } from './group-state'
import type { HealthIssue, IssueCode, QuorumState, AttentionLevel, QuorumMargin, LocalizedMessage } from './types'
import { viewMarginMessages, viewOutageDiagnosis } from './membership-view-messages'
import { canaryMessages, writesInDoubtRule, isReadOnly, possiblyHungMembers, refusingRule } from './writes'
import { isOutOfReach, isRemote } from './visibility'

/** Beyond this age, a time of day is ambiguous. */
const TIME_OF_DAY_MS_MAX = 12 * 3_600_000
/** A single slow response raises these issues, so they count only after `TRANSIENT_GRACE_MS`. */
const isTransient = ({ code, measure }: HealthIssue): boolean =>
  sharedRule(code)?.isTransient ?? (isEngineRule(code) && measure !== undefined)
const TRANSIENT_GRACE_MS = 5_000
/** Critical issues for which `failureClause` has a shorter message. */
const COVERED_BY_FAILURE_CLAUSE: readonly IssueCode[] = ['data-lost', 'member-damaged', 'misbehaviour']
/** Issues that the margin messages already cover. */
const COVERED_BY_MARGIN_MESSAGES: readonly IssueCode[] = ['not-observed', 'cannot-take-over', 'under-replicated']

export interface SummaryInput {
  readonly groupState: GroupState
  readonly state: QuorumState
  readonly writes: Writes
  readonly margin: QuorumMargin
  readonly limit: MarginLimit | null
  readonly criticalDomains: readonly CriticalDomain[]
  readonly prior: DerivationState
  readonly issues: readonly HealthIssue[]
}

export const joinMessages = (first: LocalizedMessage, ...rest: readonly LocalizedMessage[]): LocalizedMessage => ({
  ...first,
  rest: [...(first.rest ?? []), ...rest],
})
const unreachableMembers = ({ counted }: GroupState): MemberState[] => counted.filter((member) => !member.answering)

const relevantIssues = ({ groupState, issues }: SummaryInput): HealthIssue[] =>
  issues.filter(({ code, severity }) => severity !== 'info' && groupState.thresholds.rulesOff?.includes(code) !== true)

export function worstIssue(input: SummaryInput): HealthIssue | undefined {
  const { groupState, prior, issues } = input
  const hasPersisted = groupState.nowMs - (prior.strainedSinceMs ?? groupState.nowMs) >= TRANSIENT_GRACE_MS
  const relevant = relevantIssues(input)
  // The first RTT of a one-off check includes the handshake.
  const measured = hasPersisted
    ? relevant[0]
    : relevant.find(({ code }) => groupState.thresholds.isSingleLook === true && code !== 'high-latency')
  return (
    issues.find(({ severity }) => severity === 'critical') ?? relevant.find((issue) => !isTransient(issue)) ?? measured
  )
}

/** True if all unreachable members are only gaps in the recording. A running console records every failed poll. */
function isUnrecorded(groupState: GroupState): boolean {
  const unreachable = unreachableMembers(groupState)
  return (
    unreachable.length > 0 &&
    unreachable.every(({ observation, stale }) => observation?.reachability === 'unknown' && stale)
  )
}

export function attentionLevelOf(input: SummaryInput): AttentionLevel {
  const { groupState, writes, margin, limit } = input
  const state = input.state === 'quorate' && (limit?.isAtRisk ?? limit?.canLose === null) ? 'at-risk' : input.state
  const issue =
    worstIssue(input) ?? (groupState.thresholds.isSingleLook === true ? relevantIssues(input)[0] : undefined)
  const isAsIntended = writes === 'accepted' || isReadOnly(groupState)
  if (state !== 'stopped' && !isAsIntended && writes !== 'unknown') return 'needs-you'
  if (issue?.severity === 'critical' || (state === 'at-risk' && margin.canLose === 0 && !isUnrecorded(groupState)))
    return 'needs-you'
  // From the console, a cluster that has lost power looks the same as an unreachable one.
  if (
    state === 'unknown' &&
    groupState.voters.some(({ stale, observation }) => !stale && observation?.reachability === 'timeout')
  )
    return 'needs-you'
  return state === 'stopped' ||
    (state === 'quorate' && isAsIntended && issue === undefined && openConflictCount(groupState) === 0)
    ? 'well'
    : 'watch'
}

function leadershipMessage(groupState: GroupState, { leaderTerms }: StartTimes): LocalizedMessage {
  const { leaderTerm, nowMs, orderedMembership, rule } = groupState
  if (orderedMembership !== null) return chainRolesMessage(orderedMembership)
  if (typeof rule === 'object') return writersMessage(groupState, rule)
  if (groupState.view !== null) return message('leads.view', epochParameters(groupState.view.fence))
  if (leaderTerm === null || leaderTerm.leaderId === null) return message('leads.nobody')
  const several = coPrimariesMessage(groupState)
  if (several !== null) return several
  const params = { leader: nameOf(groupState, leaderTerm.leaderId), ...epochParameters(leaderTerm.fence) }
  if (isUnknown(leaderTerm.fence)) return message('leads.unfenced', params)
  if (groupState.byId.get(leaderTerm.leaderId)?.voter === true && !leaderTerm.agreeing.has(leaderTerm.leaderId))
    return message('leads.named', params)
  const sinceAtMs = leaderTerms.get(leaderTermKey(leaderTerm.leaderId, leaderTerm.fence)) ?? null
  if (sinceAtMs === null) return message('leads.now', params)
  return nowMs - sinceAtMs <= TIME_OF_DAY_MS_MAX
    ? message('leads.since', { ...params, sinceAtMs })
    : message('leads.for', { ...params, forMs: nowMs - sinceAtMs })
}

/** Describes unreachable members. Names the failure domain if exactly its voters are unreachable. */
function unreachableClause(groupState: GroupState, unreachable: readonly MemberState[]): LocalizedMessage {
  const reasons = new Set(
    unreachable.map(({ stale, observation }) =>
      stale || observation === null || observation.reachability === 'tunnel-down'
        ? 'unknown'
        : unreachableReasonOf(observation),
    ),
  )
  const [reason] = reasons.size === 1 ? reasons : ['unknown']
  // Any other reason shows that the host is up.
  const mayBeDomainDown = reason === 'timeout' || reason === 'ended' || reason === 'unknown'
  for (const level of unreachable.length > 1 && mayBeDomainDown ? DOMAIN_LEVELS : []) {
    const place = unreachable[0]?.location[level]
    if (
      place !== undefined &&
      groupState.counted.every(({ answering, location }) => answering !== (location[level] === place))
    )
      return membersMessage(`trouble.${level === 'zone' ? 'domain' : level}`, unreachable, { place })
  }
  return membersMessage(`trouble.${reason}`, unreachable)
}

function unreachableClauseWithDuration(
  { groupState, prior }: Pick<SummaryInput, 'groupState' | 'prior'>,
  unreachable: readonly MemberState[],
): LocalizedMessage {
  const planned = plannedStopClause(unreachable)
  if (planned) return planned
  const who = unreachableClause(groupState, unreachable)
  // A member may have worked until just before its first failed poll. One that never responded has no known start.
  const sinceMs = ({ id, observation }: MemberState): number =>
    prior.respondedAtMs.has(id) ? (prior.failedAtMs.get(id) ?? observation?.atMs ?? Infinity) : Infinity
  const lastMs = Math.max(...unreachable.map(sinceMs))
  const forMs = groupState.nowMs - lastMs
  const haveFailedApart = unreachable.some((each) => lastMs - sinceMs(each) > groupState.thresholds.staleAfterMs)
  return forMs <= 0 || who.key === 'trouble.damaged'
    ? who
    : message(haveFailedApart ? 'trouble.lasting-apart' : 'trouble.lasting', {
        ...who.parameters,
        whoKey: who.key,
        forMs,
      })
}

const accusedMembers = (groupState: GroupState): Pick<MemberState, 'name'>[] =>
  [...new Set(accusationsOf(groupState).map((each) => each.about))].map((id) => ({ name: nameOf(groupState, id) }))

/** Returns a clause on why some voters cannot be relied on; null if none stands out. */
function failureClause(input: SummaryInput): LocalizedMessage | null {
  const { groupState, margin } = input
  const proofs = groupState.memberStates.filter(({ id }) => groupState.lost.has(id))
  if (proofs.length > 0)
    return membersMessage(
      `trouble.data-lost.${proofs.some(({ id }) => typeof groupState.lost.get(id)?.leaderId === 'string') ? 'leader' : 'own'}`,
      proofs,
    )
  const failed = unreachableMembers(groupState).filter(({ id }) => !groupState.unobserved.has(id))
  if (failed.length > 0) return unreachableClauseWithDuration(input, failed)
  const partitioned = cutOffMembers(groupState)
  if (partitioned.length > 0) return membersMessage('trouble.cut-off', partitioned)
  if (!groupState.quorum || groupState.isr) return null
  if (groupState.orderedMembership !== null)
    return unreachableMembers(groupState).length > 0
      ? null
      : membershipFailureClause(groupState, groupState.orderedMembership)
  const disagreeing = groupState.counted.filter(
    ({ id }) => groupState.leaderTerm?.agreeing.has(id) !== true && !groupState.unobserved.has(id),
  )
  if (disagreeing.length === 0)
    return margin.faulty > 0 ? membersMessage('trouble.misbehaves', accusedMembers(groupState)) : null
  if (groupState.view !== null) return membersMessage('trouble.out-of-view', disagreeing)
  if (disagreeing.every(({ id }) => groupState.mute.has(id))) return membersMessage('trouble.mute', disagreeing)
  if (typeof groupState.rule === 'object' && disagreeing.every(({ group }) => group?.writesRefused !== undefined))
    return membersMessage('trouble.not-ready', disagreeing)
  const rebuildStep = disagreeing[0]?.group?.refill
  return rebuildStep !== undefined && disagreeing.every(({ group }) => group?.refill !== undefined)
    ? membersMessage('trouble.refill', disagreeing, { waitsKey: `refill.${rebuildStep}` })
    : membersMessage('trouble.disagrees', disagreeing)
}

/** Returns the message for a partition, if the clause describes a different failure. */
const partitionMessages = ({ issues }: SummaryInput, failure: LocalizedMessage | null): LocalizedMessage[] =>
  failure === null || failure.key === 'trouble.cut-off'
    ? []
    : issues.filter(({ key }) => key === PARTITION_ISSUE_KEY).map((issue) => issue.sentence)

const clauseAsMessages = (failure: LocalizedMessage | null): LocalizedMessage[] =>
  failure === null ? [] : [message('margin.lost', { ...failure.parameters, troubleKey: failure.key })]

const unobservedMessages = (groupState: GroupState): LocalizedMessage[] =>
  notObservedIssues({ groupState }).map((issue) => issue.sentence)

function marginMessages(
  { groupState, margin, limit }: SummaryInput,
  failure: LocalizedMessage | null,
): LocalizedMessage[] {
  const { voters, agreeing } = margin
  const canLose = margin.canLose ?? 0
  if (groupState.isr)
    return [
      isrMessage(groupState, groupState.isr),
      ...clauseAsMessages(failure),
      ...(limit?.messages ?? [
        margin.canLose === null ? message('margin.not-known') : message('margin.plain', { canLose }),
      ]),
    ]
  if (isToleranceUnknown(groupState)) {
    const setting = hiddenMinimumOf(groupState)
    const unknown = setting ? message('margin.setting-hidden', { setting }) : message('margin.not-known')
    return [...clauseAsMessages(failure), ...unobservedMessages(groupState), unknown]
  }
  const hasUnreached = groupState.memberStates.some(
    ({ voter, observation }) => observation?.unreachedPeers ?? (!voter && observation?.isWatcher),
  )
  if (hasUnreached || groupState.counted.some(({ id }) => groupState.unobserved.has(id))) {
    return [
      ...clauseAsMessages(failure),
      ...unobservedMessages(groupState),
      ...(limit?.messages ?? [
        canLose > 0 && !margin.isUpperBound ? message('margin.at-least', { canLose }) : message('margin.not-known'),
      ]),
    ]
  }
  if (limit !== null && (failure !== null || groupState.rule !== 'primary'))
    return [
      ...(failure === null ? [message('margin.agree', { agreeing, voters })] : clauseAsMessages(failure)),
      ...limit.messages,
    ]
  if (groupState.orderedMembership !== null)
    return [...clauseAsMessages(failure), smallerMarginMessage(groupState, canLose)]
  if (failure !== null)
    return [
      message(canLose > 0 ? 'margin.more' : 'margin.none', { ...failure.parameters, troubleKey: failure.key, canLose }),
    ]
  if (canLose === 0 && groupState.rule !== 'primary' && hasFaultyMember(groupState))
    return [message('margin.used-up', { agreeing, voters })]
  if (groupState.view !== null) return viewMarginMessages(groupState.view, canLose)
  if (groupState.rule === 'primary') return standbyMessages(groupState, canLose, limit?.messages ?? null)
  if (typeof groupState.rule === 'object')
    return [message(canLose > 0 ? 'margin.store.whole' : 'margin.store.small', { voters, canLose })]
  return [
    message(canLose > 0 ? 'margin.whole' : voters === 1 ? 'margin.single' : 'margin.small', {
      agreeing,
      voters,
      canLose,
    }),
  ]
}

/**
 * Names the weakest failure domains: members that share one fail together, which the count alone does not show. Once
 * any loss stops writes, that is nothing new.
 */
export function criticalDomainMessages(
  { criticalDomains, margin: { canLose } }: SummaryInput,
  key: 'margin.domain.alone' | 'margin.domain.but' = 'margin.domain.alone',
): LocalizedMessage[] {
  const weakest = criticalDomains.filter(({ level }) => level === criticalDomains[0]?.level)
  if (weakest[0] === undefined || canLose === null || canLose <= 0) return []
  return [
    message(key, {
      ...(key === 'margin.domain.but' && { count: canLose }),
      places: formatNames(weakest),
      domainKey: `domain.${weakest[0].level}.${weakest.length === 1 ? 'one' : 'any'}`,
      stopsKey: `domain.stops.${weakest.some(({ isPartial }) => isPartial) ? 'some' : 'all'}`,
    }),
  ]
}

const suspensionMessages = ({ issues, groupState: { byId } }: SummaryInput): LocalizedMessage[] =>
  issues.flatMap(({ code, nodeId, sentence }) => {
    const member = byId.get(nodeId ?? '')
    return isSuspended(member) && member?.group?.writesRefused === code ? [sentence] : []
  })

const explanationOf = ({ issues }: SummaryInput, issue: HealthIssue | undefined): LocalizedMessage[] =>
  issues.filter(({ key }) => key === issue?.explainedBy).map(({ sentence }) => sentence)

function problemMessages(input: SummaryInput): LocalizedMessage[] {
  const { groupState, margin, limit } = input
  if (isUnrecorded(groupState)) return [membersMessage('margin.unrecorded', unreachableMembers(groupState))]
  const failure = input.state === 'at-risk' ? failureClause(input) : null
  const issue = worstIssue(input)
  const showsIssue =
    issue !== undefined &&
    !COVERED_BY_MARGIN_MESSAGES.includes(issue.code) &&
    (failure === null ||
      issue.code === 'standby-astray' ||
      (issue.severity === 'critical' && !COVERED_BY_FAILURE_CLAUSE.includes(issue.code)))
  const messages = criticalDomainMessages(input, 'margin.domain.but')
  // The other margin messages say more than the number, so they stay.
  const isCombined =
    messages.length > 0 &&
    (limit?.messages.every(({ key }) => key === 'margin.plain') ?? true) &&
    groupState.unobserved.size === 0 &&
    groupState.orderedMembership === null &&
    typeof groupState.rule === 'string' &&
    (groupState.view?.unasked ?? 0) === 0
  return [
    ...new Set([...(showsIssue ? [issue.sentence, ...explanationOf(input, issue)] : []), ...suspensionMessages(input)]),
    ...partitionMessages(input, failure),
    ...marginMessages(isCombined ? { ...input, limit: { canLose: margin.canLose, messages } } : input, failure),
    ...ineligibleMessages(groupState),
    ...strandedUpdateMessages(groupState, input.prior.metricIssues.responses),
    ...leaderlessMessages(groupState, failure === null),
    ...(isCombined ? [] : criticalDomainMessages(input)),
  ]
}

/** Returns null unless several members accept writes independently. That takes priority over the write status. */
export function splitBrainMessage({ issues }: SummaryInput): LocalizedMessage | null {
  const issue = issues.find(({ code }) => code === 'two-primaries')
  return issue === undefined ? null : joinMessages(message('writes.split'), issue.sentence)
}

/**
 * Returns the message of a rule's issue, or the rule's title if the rule is disabled or the issues are those of one
 * group.
 */
const ruleMessages = ({ issues }: SummaryInput, rule: string | undefined): LocalizedMessage[] =>
  rule === undefined
    ? []
    : [issues.find(({ code }) => code === rule)?.sentence ?? message('writes.rule', { ruleKey: `rule.${rule}` })]

/** Returns why the engine rejects writes, apart from a missing leader; empty if it gives no reason. */
export function refusalMessages(input: SummaryInput): LocalizedMessage[] {
  const sentence = input.issues.find(({ stopsWrites }) => stopsWrites)?.sentence
  if (sentence === undefined) return ruleMessages(input, refusingRule(input.groupState))
  return [message(sentence.key.replace(/^issue\.alarm\./, 'writes.alarm.'), parametersOf(sentence))]
}

const hasWaitingWrites = ({ memberStates }: GroupState): boolean =>
  memberStates.some(({ observation }) =>
    observation?.progress?.findings?.some(({ kind }) => kind === 'stalled' || FINDING_CODES[kind] === 'writes-waiting'),
  )

function summaryWithQuorum(input: SummaryInput, startTimes: StartTimes): LocalizedMessage {
  const { groupState, margin } = input
  const most = margin.voters - margin.needed
  if (margin.faulty > most) return membersMessage('state.overrun', accusedMembers(groupState), { most })
  const split = splitBrainMessage(input)
  if (split !== null) return split
  const leads = leadershipMessage(groupState, startTimes)
  if (isReadOnly(groupState)) return joinMessages(message('writes.read-only'), leads, ...problemMessages(input))
  // Without a leader, `leads` says which members accept writes.
  const hasNoLeader = groupState.view !== null || typeof groupState.rule === 'object'
  if (input.writes === 'refused')
    return joinMessages(message('writes.stopped'), ...(hasNoLeader ? [] : [leads]), ...refusalMessages(input))
  if (input.writes === 'accepted') return joinMessages(message('writes.go-on'), leads, ...problemMessages(input))
  const [doubt, hung] = [
    input.issues.find(({ stopsSomeWrites }) => stopsSomeWrites)?.code ?? writesInDoubtRule(groupState),
    possiblyHungMembers(groupState),
  ]
  const headline =
    input.writes === 'partial'
      ? message(hasWaitingWrites(groupState) ? 'writes.blocked' : 'writes.partial')
      : hung.length > 0
        ? membersMessage('writes.unless-hung', hung)
        : message('writes.unknown')
  const issues = input.issues.filter(({ code }) => code !== doubt)
  return joinMessages(headline, leads, ...ruleMessages(input, doubt), ...problemMessages({ ...input, issues }))
}

function outageMessage({ groupState, margin: { answering, voters } }: SummaryInput): LocalizedMessage {
  if (groupState.orderedMembership !== null) return blockedWritesDiagnosis(groupState).sentence
  if (groupState.isr) return isrMessage(groupState, groupState.isr)
  if (groupState.rule === 'last-view') return viewOutageDiagnosis(groupState).sentence
  if (groupState.rule === 'primary') return primaryOutageDiagnosis(groupState).sentence
  return typeof groupState.rule === 'object'
    ? quorumShortfallMessage(groupState, groupState.rule)
    : message(lacksMajority(groupState) ? 'leads.too-few' : 'leads.undecided', { answering, voters })
}

function summaryWithoutQuorum(input: SummaryInput, { outage }: StartTimes): LocalizedMessage {
  const { groupState, margin } = input
  const lacksReaders = typeof groupState.rule === 'object' && margin.agreeing >= groupState.rule.write
  const forMs = groupState.nowMs - (outage?.sinceMs ?? groupState.nowMs)
  const isNoneReady =
    typeof groupState.rule === 'object' && groupState.voters.every(({ group }) => group?.writesRefused !== undefined)
  const [failure, refusal] = [failureClause(input), refusalMessages(input)]
  const leaderless = input.issues.find(({ code }) => code === 'no-leader')
  return (
    splitBrainMessage(input) ??
    joinMessages(
      lacksReaders
        ? message('writes.unread')
        : forMs > 0
          ? message('writes.stopped-for', { forMs })
          : message('writes.stopped'),
      ...(refusal.length > 0 && (!lacksMajority(groupState) || isNoneReady)
        ? refusal
        : [outageMessage(input), ...explanationOf(input, leaderless)]),
      ...input.issues.flatMap((issue) => (issue.code === 'dependency-down' ? [issue.sentence] : [])),
      ...partitionMessages(input, failure),
      ...clauseAsMessages(failure),
      ...unobservedMessages(groupState),
    )
  )
}

function unknownStateMessage(groupState: GroupState, margin: QuorumMargin, prior: DerivationState): LocalizedMessage {
  if (margin.answering > 0 && untestedIn(groupState.moment))
    return message('state.unknown.untested', { answering: margin.answering, voters: margin.voters })
  const alone = groupState.voters.filter(({ answering, observation }) => answering && observation?.isUnidentified)
  if (alone.length > 0) return membersMessage('state.unknown.alone', alone)
  if (margin.answering > 0 && groupState.rule === 'primary')
    return message('state.unknown.primary', { answering: margin.answering })
  if (
    margin.answering >= margin.needed &&
    groupState.rule === 'majority' &&
    groupState.voters.some(({ group }) => group !== null && isUnknown(group.leaderId))
  )
    return message('state.unknown.leader', { answering: margin.answering, voters: margin.voters })
  if (margin.answering > 0 && groupState.memberStates.every(({ answering, group }) => answering && group === null))
    return message('state.unknown.no-groups')
  if (margin.answering > 0)
    return message('state.unknown.partly', { answering: margin.answering, voters: margin.voters })
  const lacking = groupState.memberStates.find(({ observation }) => observation?.lacksSecret)?.observation
  if (lacking) return message(lacking.lacksSecret === 'locked' ? 'state.unknown.locked' : 'state.unknown.no-secret')
  const unreached = groupState.voters.filter((each) => isOutOfReach(each, groupState.unobserved))
  if (unreached.length > 0) return message('state.unknown.out-of-reach')
  const untrusted = groupState.voters.filter(({ observation }) => isUntrusted(observation))
  if (untrusted.length > 0) return membersMessage('state.unknown.untrusted', untrusted)
  const rejecting = groupState.voters.filter(
    ({ stale, observation }) => !stale && observation?.reachability === 'auth-failed',
  )
  if (rejecting.length > 0) return membersMessage('state.unknown.rejected', rejecting)
  const unidentified = groupState.memberStates.filter(
    ({ observation }) => observation?.isUnidentified && observation.reachability !== 'tunnel-down',
  )
  const unread = unidentified.find(({ observation }) => observation?.reachability === 'unknown')?.observation
  const reason = unread ? textOf(unread, 'reason') : undefined
  if (reason !== undefined) return message('state.unknown.unread', { reason })
  if (unidentified.length > 1) return membersMessage('state.unknown.all-unidentified', unidentified)
  if (unidentified.length > 0) return membersMessage('state.unknown.unidentified', unidentified)
  const responseTimes = [...prior.respondedAtMs.values()]
  for (const { observation } of groupState.memberStates)
    if (observation?.reachability === 'ok') responseTimes.push(observation.atMs)
  if (responseTimes.length === 0) {
    return message(
      groupState.memberStates.some((member) => !member.stale) ? 'state.unknown.no-answer' : 'state.unknown.never',
      {},
    )
  }
  const forMs = Math.max(0, groupState.nowMs - Math.max(...responseTimes))
  if (prior.lastSeen === null) return message('state.unknown.silent', { forMs })
  return message('state.unknown.last-seen', { forMs, lastKey: `last.${prior.lastSeen}` })
}

const KEYS_NAMING_THE_CAUSE = [
  'state.unknown.locked',
  'state.unknown.no-secret',
  'state.unknown.rejected',
  'state.unknown.untrusted',
  'state.unknown.unidentified',
  'state.unknown.all-unidentified',
  'state.unknown.unread',
]

/** Only its manager stops an attached cluster as a whole. */
function stoppedMessage({ voters: [first] }: GroupState, { voters }: QuorumMargin): LocalizedMessage {
  const by = isRemote(first?.observation ?? null) && first?.observation?.plannedStop?.by
  return by ? message('state.stopped-by', { by }) : message('state.stopped', { voters })
}

export function summaryOf(input: SummaryInput): LocalizedMessage {
  const { groupState, state, margin, prior } = input
  if ((state === 'starting' || state === 'unknown') && input.writes === 'refused')
    return joinMessages(message('writes.stopped'), ...refusalMessages(input))
  if (state === 'starting') return message('state.starting', { answering: margin.answering, voters: margin.voters })
  if (state === 'stopped') return stoppedMessage(groupState, margin)
  if (state === 'unknown' && groupState.isr)
    return joinMessages(message('writes.unknown'), isrMessage(groupState, groupState.isr))
  if (state === 'unknown') {
    const why = unknownStateMessage(groupState, margin, prior)
    if (why.key === 'state.unknown.no-groups')
      return joinMessages(
        why,
        ...relevantIssues(input)
          .slice(0, 2)
          .map(({ sentence }) => sentence),
      )
    return KEYS_NAMING_THE_CAUSE.includes(why.key) || groupState.unobserved.size === 0
      ? why
      : joinMessages(why, ...unobservedMessages(groupState))
  }
  return (state === 'no-quorum' ? summaryWithoutQuorum : summaryWithQuorum)(
    input,
    startTimesOf(groupState, state, prior),
  )
}

/**
 * Appends the intended layouts and the last test write to the summary of a cluster that accepts writes. `members` is
 * the state of all members.
 */
export function withNotes(
  summary: LocalizedMessage,
  { writes, limit, issues, margin }: SummaryInput,
  members: GroupState,
): LocalizedMessage {
  if ((writes !== 'accepted' && summary.key !== 'writes.read-only') || summary.key === 'writes.split') return summary
  const dependency =
    limit === null && !issues.some(({ code }) => code === 'dependency-down') ? dependencyMessages(members) : []
  const bound =
    margin.isUpperBound && margin.canLose && members.unobserved.size === 0 ? [message('margin.at-most')] : []
  const notes = [...bound, ...layoutMessages(members), ...dependency, ...canaryMessages(members)]
  return notes.length === 0 ? summary : joinMessages(summary, ...notes)
}

/** Describes which of the `unreachable` members have failed, and which only the console cannot reach. */
export function unreachableMessages(
  input: Pick<SummaryInput, 'groupState' | 'prior'>,
  unreachable: readonly MemberState[],
): LocalizedMessage[] {
  const failed = unreachable.filter(({ id }) => !input.groupState.unobserved.has(id))
  return [
    ...clauseAsMessages(failed.length > 0 ? unreachableClauseWithDuration(input, failed) : null),
    ...(failed.length < unreachable.length ? unobservedMessages(input.groupState) : []),
  ]
}

/** Returns a group's main problem as one message; null if it is healthy. */
export function symptomOf(input: SummaryInput): LocalizedMessage | null {
  const { state, issues } = input
  const { isr } = input.groupState
  if (state === 'no-quorum' || (isr && state === 'unknown')) return outageMessage(input)
  if (state !== 'quorate' && state !== 'at-risk') return summaryOf(input)
  return (
    ruleMessages(input, refusingRule(input.groupState) ?? writesInDoubtRule(input.groupState))[0] ??
    issues.find(({ severity }) => severity === 'critical')?.sentence ??
    (isr?.condition === 'under-replicated' ? isrMessage(input.groupState, isr) : undefined) ??
    clauseAsMessages(state === 'at-risk' ? failureClause(input) : null)[0] ??
    issues[0]?.sentence ??
    null
  )
}
