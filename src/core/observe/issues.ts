/** Conditions that call for attention, each with whose word it rests on, a likely cause and what to do. */
import type { Alarm, Reachability } from '../observation'
import { ALARM_CODES, isUnknown, silenceOf } from '../observation'
import { accusationsOf, MISBEHAVIOUR } from './accusations'
import { smallerMargin, whyWritesWait } from './configuration'
import { dependencyDown } from './dependency'
import { engineIssues } from './engine-issues'
import { isCutBetween, isCutFromLeader, linkFailed } from './link-issues'
import { lacksMajority } from './margin'
import { notObserved } from './not-observed'
import { failoverIn, primaryIssues, whyPrimaryStopped } from './primary'
import { cannotTakeOver, ineligibleIn } from './promotion'
import { CONSOLE, lossInWords, sentence } from './sentence'
import { tooFewFor } from './store'
import type { Survey, Voice } from './survey'
import { isJoining, nameOf } from './survey'
import { figure } from './topology'
import type { ClusterState, Disagreement, FollowerLag, HealthIssue, QuorumMargin, TopologyLink } from './types'
import { splitViews, whyViewStopped } from './view-words'
import { canaryIssues } from './writes'

export interface IssueInput {
  readonly survey: Survey
  readonly state: ClusterState
  readonly margin: QuorumMargin
  readonly links: readonly TopologyLink[]
  readonly disagreements: readonly Disagreement[]
  readonly lag: readonly FollowerLag[]
}

const CAUSE_OF: Readonly<Partial<Record<Reachability | 'no-secret', string>>> = {
  refused: 'cause.process-down',
  stopped: 'cause.stopped',
  ended: 'cause.ended',
  unknown: 'cause.not-told',
}

function nodeFailed({ survey }: IssueInput): HealthIssue[] {
  // Without automatic failover, nothing keeps an old primary from taking writes again.
  const look =
    survey.rule === 'primary' && failoverIn(survey) !== 'automatic' ? 'advice.check-old-primary' : 'advice.check-node'
  return survey.voices.flatMap((voice) => {
    const why = voice.observation && silenceOf(voice.observation)
    if (voice.stale || why === null || why === 'ok' || why === 'damaged' || survey.unobserved.has(voice.id)) return []
    return [
      {
        key: `node-failed:${voice.id}`,
        code: 'node-failed' as const,
        severity: 'warning' as const,
        clusterId: survey.moment.clusterId,
        nodeId: voice.id,
        by: [CONSOLE],
        sentence: sentence('issue.node-failed', {
          name: voice.name,
          whyKey: `reachability.${why === 'tunnel-down' ? 'reported-down' : why}`,
        }),
        cause: CAUSE_OF[why] ?? 'cause.hangs-or-cut-off',
        advice: look,
      },
    ]
  })
}

/** Critical although the others go on: it never comes back by itself. */
function memberDamaged({ survey }: IssueInput): HealthIssue[] {
  return survey.voices
    .filter((voice) => !voice.stale && voice.observation?.reachability === 'damaged')
    .map((voice) => ({
      key: `member-damaged:${voice.id}`,
      code: 'member-damaged',
      severity: 'critical',
      clusterId: survey.moment.clusterId,
      nodeId: voice.id,
      by: [CONSOLE],
      sentence: sentence('issue.member-damaged', { name: voice.name }),
      cause: 'cause.damaged',
      advice: 'advice.refill',
    }))
}

function dataLost({ survey }: IssueInput): HealthIssue[] {
  return [...survey.lost.values()].map((found) => ({
    key: `data-lost:${found.nodeId}`,
    code: 'data-lost',
    severity: 'critical',
    clusterId: survey.moment.clusterId,
    nodeId: found.nodeId,
    by: found.leaderId === null ? [found.nodeId] : [found.nodeId, found.leaderId],
    sentence: lossInWords(survey, found),
    cause: 'cause.data-lost',
    advice: found.leaderId === null ? 'advice.replace-member' : 'advice.save-data',
  }))
}

function highLatency({ survey, links }: IssueInput): HealthIssue[] {
  const { clusterId } = survey.moment
  const limit = survey.thresholds.highLatencyMs
  const slow = (voice: Voice): HealthIssue[] => {
    const value = voice.answering && voice.observation !== null ? figure(voice.observation.rttMs) : null
    if (value === null || value <= limit) return []
    return [
      {
        key: `high-latency:${voice.id}`,
        code: 'high-latency',
        severity: 'warning',
        clusterId,
        nodeId: voice.id,
        by: [CONSOLE],
        sentence: sentence('issue.high-latency.node', { name: voice.name, rttMs: Math.round(value), limitMs: limit }),
        cause: 'cause.overload-or-distance',
        advice: 'advice.check-load',
        measure: { value, limit, unit: 'ms' },
      },
    ]
  }
  const slowLinks = links.flatMap((link): HealthIssue[] => {
    const value = figure(link.rttMs)
    if (value === null || value <= limit || link.state === 'down' || survey.byId.get(link.to)?.answering !== true)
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
        sentence: sentence('issue.high-latency.link', {
          from: nameOf(survey, link.from),
          to: nameOf(survey, link.to),
          rttMs: Math.round(value),
          limitMs: limit,
        }),
        cause: 'cause.overload-or-distance',
        advice: 'advice.check-network',
        measure: { value, limit, unit: 'ms' },
      },
    ]
  })
  // Both ends measure the same round trip.
  return [
    ...survey.voices.flatMap(slow),
    ...slowLinks.filter(({ key }, at) => slowLinks.findIndex((each) => each.key === key) === at),
  ]
}

function lowAvailability({ survey, state, margin }: IssueInput): HealthIssue[] {
  // At the edge of the quorum and beyond it, other issues say more.
  if (state !== 'at-risk' || (margin.canLose ?? 0) === 0 || survey.rule === 'primary') return []
  const value =
    (margin.answering +
      (survey.view?.unasked ?? 0) +
      survey.voters.filter(({ id }) => survey.unobserved.has(id)).length) /
    margin.voters
  const limit = survey.thresholds.lowAvailabilityShare
  if (value >= limit) return []
  return [
    {
      key: 'low-availability',
      code: 'low-availability',
      severity: 'warning',
      clusterId: survey.moment.clusterId,
      by: [CONSOLE],
      sentence: sentence('issue.low-availability', {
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

type Words = Pick<HealthIssue, 'sentence' | 'cause' | 'advice'>

const withNeeded = (key: string, counts: HealthIssue['sentence']['parameters']): HealthIssue['sentence'] =>
  sentence(counts['needed'] === 1 ? `${key}-one` : key, counts)

/** Why writes have stopped. */
function outageOf(
  survey: Survey,
  counts: HealthIssue['sentence']['parameters'],
): Words & { readonly code: 'quorum-lost' | 'no-leader' } {
  const { lineup, rule } = survey
  if (lineup !== null)
    return {
      code: lacksMajority(survey) || lineup.members[0]?.answering === true ? 'quorum-lost' : 'no-leader',
      ...whyWritesWait(survey),
    }
  if (rule === 'primary') return whyPrimaryStopped(survey)
  if (rule === 'last-view') return whyViewStopped(survey)
  if (typeof rule === 'object')
    return {
      code: 'quorum-lost',
      sentence: tooFewFor(survey, rule),
      cause: 'cause.several-down',
      advice: 'advice.restore-members',
    }
  // Only a member that answers tells by which rule the group decides.
  if (counts['answering'] === 0)
    return {
      code: 'quorum-lost',
      sentence: sentence('issue.quorum-lost-all', { voters: survey.voters.length }),
      cause: 'cause.several-down',
      advice: 'advice.restore-members',
    }
  return lacksMajority(survey)
    ? {
        code: 'quorum-lost',
        sentence: withNeeded('issue.quorum-lost', counts),
        cause: 'cause.majority-down',
        advice: 'advice.restore-majority',
      }
    : {
        code: 'no-leader',
        sentence: sentence('issue.no-leader', counts),
        cause: 'cause.election-not-won',
        advice: 'advice.check-links',
      }
}

function quorumIssues({ survey, state, margin, disagreements }: IssueInput): HealthIssue[] {
  const { clusterId } = survey.moment
  const by = survey.voters.filter((voice) => voice.answering).map((voice) => voice.id)
  const measure = { value: margin.agreeing, limit: margin.needed, unit: 'voters' } as const
  const counts = {
    answering: margin.answering,
    agreeing: margin.agreeing,
    voters: margin.voters,
    needed: margin.needed,
  }
  if (state === 'no-quorum') {
    const outage = outageOf(survey, counts)
    return [
      { ...outage, key: outage.code, severity: 'critical', clusterId, by: by.length > 0 ? by : [CONSOLE], measure },
    ]
  }
  // Each standby that is away or astray has an issue of its own.
  if (state !== 'at-risk' || margin.canLose !== 0 || survey.rule === 'primary') return []
  // A single cause has an issue of its own, which says more.
  const silent = survey.counted.filter((voice) => !voice.answering && !voice.stale).length
  const others =
    survey.partition !== null ||
    margin.faulty > 0 ||
    survey.lost.size > 0 ||
    disagreements.some(({ about }) => about !== 'members')
  if (silent + Number(others) === 1 || (silent === 0 && !others && ineligibleIn(survey).size > 0)) return []
  return [
    {
      key: 'quorum-at-risk',
      code: 'quorum-at-risk',
      severity: 'warning',
      clusterId,
      by,
      sentence: survey.lineup === null ? withNeeded('issue.quorum-at-risk', counts) : smallerMargin(survey, 0),
      cause: typeof survey.rule === 'object' || survey.view !== null ? 'cause.several-down' : 'cause.members-missing',
      advice: 'advice.restore-members',
      measure,
    },
  ]
}

const viewsText = (survey: Survey, { views }: Disagreement): string =>
  views.map(({ value, nodeIds }) => `${nodeIds.map((id) => nameOf(survey, id)).join(', ')}: ${value}`).join('; ')

/** A voter that answers and does not follow the leader. */
const isApart = ({ reign }: Survey, voice: Voice | undefined): boolean =>
  voice?.voter === true && voice.answering && reign?.agreeing.has(voice.id) === false

function disagreementIssues({ survey, state, disagreements }: IssueInput): HealthIssue[] {
  if (survey.rule === 'primary') return []
  const issueOf = (
    about: Disagreement['about'],
    severity: HealthIssue['severity'],
    cause: string,
    advice: string,
  ): HealthIssue[] => {
    const found = disagreements.find((each) => each.about === about)
    if (found === undefined) return []
    // Without a leader, or cut off from it, members cannot agree.
    const stillDiffer =
      found.views.filter(({ nodeIds }) => nodeIds.some((id) => !isCutFromLeader(survey, id))).length > 1
    if (severity !== 'critical' && (state === 'no-quorum' || !stillDiffer)) return []
    const apart =
      about === 'leader' || about === 'fence'
        ? { nodeIds: survey.voters.filter((voice) => isApart(survey, voice)).map(({ id }) => id) }
        : {}
    return [
      {
        key: `members-disagree:${about}`,
        code: 'members-disagree',
        severity,
        clusterId: survey.moment.clusterId,
        ...apart,
        by: found.views.flatMap(({ nodeIds }) => nodeIds),
        sentence: sentence(`issue.members-disagree.${about}`, { views: viewsText(survey, found) }),
        cause,
        advice,
      },
    ]
  }
  const leader = issueOf('leader', 'warning', 'cause.partition-or-election', 'advice.compare-matrix')
  return [
    ...issueOf('leaders-in-one-reign', 'critical', 'cause.protocol-violated', 'advice.stop-writes'),
    // Members in different fences usually name different leaders too: one alert, not two.
    ...(leader.length > 0
      ? leader
      : issueOf('fence', 'warning', 'cause.partition-or-election', 'advice.compare-matrix')),
    ...issueOf('members', 'warning', 'cause.membership-change', 'advice.compare-matrix'),
  ]
}

function replicationLag({ survey, lag }: IssueInput): HealthIssue[] {
  const limit = survey.thresholds.lagEntries
  return lag.flatMap((each): HealthIssue[] => {
    if (
      isUnknown(each.entries) ||
      each.entries <= BigInt(Math.floor(limit)) ||
      survey.byId.get(each.nodeId)?.answering !== true
    )
      return []
    if (ineligibleIn(survey).get(each.nodeId)?.reason === 'delayed') return []
    if (
      isCutFromLeader(survey, each.nodeId) ||
      isCutBetween(survey, each.nodeId, each.by) ||
      isApart(survey, survey.byId.get(each.nodeId)) ||
      isJoining(survey.byId.get(each.nodeId))
    )
      return []
    const value = Number(each.entries)
    return [
      {
        key: `replication-lag:${each.nodeId}`,
        code: 'replication-lag',
        severity: 'warning',
        clusterId: survey.moment.clusterId,
        nodeId: each.nodeId,
        by: [each.by],
        sentence: sentence('issue.replication-lag', { name: each.name, entries: value, limit }),
        cause: 'cause.slow-follower',
        advice: 'advice.check-follower',
        measure: { value, limit, unit: 'entries' },
      },
    ]
  })
}

/** Alarms that stop writes or forbid trust in what is read, by the codes that engines give them. */
const CRITICAL_ALARM = /^(nospace|no-space|corrupt|disk-failed)$/i

/** The whole cluster refuses writes under it, although it has a leader. */
const stopsWrites = ({ code }: Alarm): boolean => code === 'NOSPACE' || code === 'CORRUPT'

/** Every member repeats an alarm of the whole cluster: it is one issue. */
function clusterAlarms({ survey }: IssueInput): HealthIssue[] {
  const alarmsOf = (voice: Voice): Alarm[] =>
    (voice.answering ? (voice.observation?.alarms ?? []) : []).filter(stopsWrites)
  return [...new Set(survey.voices.flatMap(alarmsOf).map(({ code }) => code))].map((alarm) => {
    const by = survey.voices.filter((voice) => alarmsOf(voice).some(({ code }) => code === alarm)).map(({ id }) => id)
    const kind = alarm.toLowerCase()
    return {
      key: `engine-alarm:${alarm}`,
      code: 'engine-alarm',
      severity: 'critical',
      clusterId: survey.moment.clusterId,
      nodeIds: by,
      by,
      sentence: sentence(`issue.alarm.${kind}`, { alarm }),
      cause: `cause.alarm.${kind}`,
      advice: `advice.alarm.${kind}`,
      stopsWrites: true,
    }
  })
}

const STRANGER = { cause: 'cause.other-build', advice: 'advice.compare-members' }
const EXPLAINED = new Map<string, Omit<Words, 'sentence'>>([
  [ALARM_CODES.clockAhead, { cause: 'cause.clock', advice: 'advice.check-clock' }],
  [ALARM_CODES.unknownGroup, STRANGER],
  [ALARM_CODES.unknownMember, STRANGER],
])

function engineAlarms({ survey }: IssueInput): HealthIssue[] {
  return survey.voices.flatMap((voice) =>
    (voice.answering ? (voice.observation?.alarms ?? []) : [])
      .filter((alarm) => !stopsWrites(alarm) && (alarm.code !== MISBEHAVIOUR || alarm.about === undefined))
      .map((alarm) => ({
        key: `engine-alarm:${voice.id}:${alarm.code}`,
        code: 'engine-alarm' as const,
        severity: CRITICAL_ALARM.test(alarm.code) ? ('critical' as const) : ('warning' as const),
        clusterId: survey.moment.clusterId,
        nodeId: voice.id,
        by: [voice.id],
        sentence: sentence('issue.engine-alarm', { name: voice.name, alarm: alarm.code, text: alarm.text }),
        cause: 'cause.engine-says',
        advice: 'advice.see-engine',
        ...EXPLAINED.get(alarm.code),
      })),
  )
}

/** One for each member that is accused, whoever accuses it. */
function misbehaviour({ survey }: IssueInput): HealthIssue[] {
  const accusations = accusationsOf(survey)
  return [...new Set(accusations.map(({ about }) => about))].map((about) => {
    const found = accusations.filter((each) => each.about === about)
    const by = found.map((each) => each.by)
    return {
      key: `misbehaviour:${about}`,
      code: 'misbehaviour',
      severity: 'critical',
      clusterId: survey.moment.clusterId,
      nodeId: about,
      by,
      sentence: sentence('issue.misbehaviour', {
        name: nameOf(survey, about),
        by: by.map((id) => nameOf(survey, id)).join(', '),
        text: found[0]?.text ?? '',
      }),
      cause: 'cause.lies',
      advice: 'advice.replace-liar',
    }
  })
}

const OF_GROUPS = [
  dataLost,
  quorumIssues,
  splitViews,
  primaryIssues,
  cannotTakeOver,
  disagreementIssues,
  lowAvailability,
  replicationLag,
]
const ALL = [
  dataLost,
  dependencyDown,
  notObserved,
  nodeFailed,
  memberDamaged,
  quorumIssues,
  splitViews,
  primaryIssues,
  disagreementIssues,
  linkFailed,
  lowAvailability,
  highLatency,
  replicationLag,
  misbehaviour,
  clusterAlarms,
  engineAlarms,
  engineIssues,
  cannotTakeOver,
  canaryIssues,
]

/**
 * Finds the issues of the members and links, of one group, or of both. A cluster that was stopped on purpose has none.
 */
export function issuesOf(input: IssueInput, about: 'members' | 'group' | 'both'): HealthIssue[] {
  if (input.state === 'stopped') return []
  return ALL.filter((find) => about === 'both' || OF_GROUPS.includes(find) === (about === 'group')).flatMap((find) =>
    find(input),
  )
}
