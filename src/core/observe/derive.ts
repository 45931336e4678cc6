/** The one entry from observations to everything that is shown. */
import { present } from '../base'
import type { Claim, ClusterMoment, Fence } from '../observation'
import { isUnknown, unknown } from '../observation'
import { needOf, sentenceOf, sentenceOfAll, type Findings } from './answers'
import { configurationOf } from './configuration'
import { disagreementsOf } from './disagreements'
import { earlierOf, recall, type Earlier } from './earlier'
import { partsOf } from './groups'
import { issuesOf } from './issues'
import { lagOf } from './lag'
import { knownData } from './lost-data'
import { marginOf, stateOf } from './margin'
import { matrixOf } from './matrix'
import { behindSentence, CONSOLE, inGroup } from './sentence'
import { storeOf } from './store'
import type { Reign, Survey, Voice } from './survey'
import { compareFences, holdersIn, surveyOf } from './survey'
import { DEFAULT_THRESHOLDS } from './thresholds'
import { topologyOf } from './topology'
import type { ClusterDerivation, ClusterState, GroupDerivation, LogPositions, Thresholds } from './types'
import { NO_EARLIER_VITALS, vitalIssuesOf } from './vital-issues'

/** Whose word a reign is: that of its leader if it can be heard, else of a member that agrees. */
function speakerOf({ byId, nowMs }: Survey, { leaderId, agreeing }: Reign): Pick<Claim<unknown>, 'by' | 'atMs'> {
  const by = leaderId !== null && agreeing.has(leaderId) ? leaderId : ([...agreeing][0] ?? CONSOLE)
  return { by, atMs: byId.get(by)?.observation?.atMs ?? nowMs }
}

function leaderClaim(survey: Survey, state: ClusterState): Claim<string | null> {
  const { reign, quorum, nowMs } = survey
  if (quorum && reign !== null) return { value: reign.leaderId, ...speakerOf(survey, reign) }
  if (state === 'unknown' || state === 'stopped') return { unknown: 'unreachable', by: CONSOLE, atMs: nowMs }
  return { value: null, by: CONSOLE, atMs: nowMs }
}

function fenceClaim(survey: Survey): Claim<Fence> {
  const { reign, quorum, nowMs } = survey
  if (quorum && reign !== null && !isUnknown(reign.fence)) return { value: reign.fence, ...speakerOf(survey, reign) }
  let best: { fence: Fence; voice: Voice } | null = null
  for (const voice of survey.voices) {
    const fence = voice.group?.fence
    if (fence === undefined || isUnknown(fence)) continue
    if (best === null || (compareFences(fence, best.fence) ?? 0) > 0) best = { fence, voice }
  }
  if (best === null) return { unknown: survey.voices.some((voice) => voice.answering) ? 'not-reported' : 'unreachable', by: CONSOLE, atMs: nowMs }
  return { value: best.fence, by: best.voice.id, atMs: best.voice.observation?.atMs ?? nowMs }
}

function positionsOf(survey: Survey): LogPositions[] {
  return holdersIn(survey).map(({ id, name, group, observation }) => {
    const none = unknown(observation === null ? 'not-measured' : 'unreachable')
    const log = group?.log
    return {
      nodeId: id, name,
      firstAvailable: log?.firstAvailable ?? none, applied: log?.applied ?? none, committed: log?.committed ?? none,
      persisted: log?.persisted ?? none, last: log?.last ?? none,
    }
  })
}

/** Of a console that is late nothing follows about the members: what was last known stays, marked as old. */
export function asOf(known: ClusterDerivation, nowMs: number, { staleAfterMs }: Pick<Thresholds, 'staleAfterMs'>): ClusterDerivation {
  const { state, topology, matrix } = known
  const behindMs = nowMs - known.atMs
  if (state === 'behind' || behindMs <= staleAfterMs || topology.nodes.every(({ heardAtMs }) => heardAtMs === null)) return known
  return {
    ...known, state: 'behind', sentence: behindSentence(state, behindMs),
    topology: { ...topology, nodes: topology.nodes.map((node) => ({ ...node, stale: true })) },
    matrix: { ...matrix, rows: matrix.rows.map((row) => ({ ...row, stale: true })) },
  }
}

interface Derived {
  readonly survey: Survey
  readonly earlier: Earlier
  readonly group: Omit<GroupDerivation, 'sentence'>
}

const findingsOf = ({ survey, earlier, group: { state, margin } }: Derived, issues: Findings['issues']): Findings => ({ survey, state, margin, earlier, issues })

function deriveGroup(groupId: string, moment: ClusterMoment, asOfMs: number, thresholds: Thresholds, earlier: Earlier): Derived {
  const survey = surveyOf(moment, asOfMs, thresholds, knownData(moment, earlier).lost)
  const state = stateOf(survey, earlier)
  const margin = marginOf(survey, state)
  return { survey, earlier, group: {
    groupId, state, leader: leaderClaim(survey, state), fence: fenceClaim(survey), margin,
    matrix: matrixOf(survey), disagreements: disagreementsOf(survey), positions: positionsOf(survey), lag: lagOf(survey, earlier),
    ...(survey.lineup !== null && { configuration: configurationOf(survey, survey.lineup) }), ...(typeof survey.rule === 'object' && { store: storeOf(survey, survey.rule) }),
  } }
}

/** From the state that needs an operator first to the one that needs none. */
export const WORST_FIRST: readonly ClusterState[] = ['no-quorum', 'at-risk', 'unknown', 'behind', 'starting', 'stopped', 'quorate']

const byUrgency = ({ group: left }: Derived, { group: right }: Derived): number =>
  WORST_FIRST.indexOf(left.state) - WORST_FIRST.indexOf(right.state) || (left.margin.canLose ?? 0) - (right.margin.canLose ?? 0)

/** Several groups: members and links are looked at once, everything else in each group. */
function deriveAll(moment: ClusterMoment, groups: readonly Derived[], worst: Derived): ClusterDerivation {
  const { groupId, ...words } = worst.group
  const { nowMs, thresholds } = worst.survey
  const shown = { ...moment, observations: moment.observations.map((each) => ({ ...each, groups: each.groups.filter((group) => group.groupId === groupId) })) }
  const survey = surveyOf(shown, nowMs, thresholds)
  const topology = topologyOf(survey)
  const issues = [
    ...groups.flatMap((each) => issuesOf({ ...each.group, survey: each.survey, links: [] }, 'group').map((issue) => (
      { ...issue, key: `${issue.key}@${each.group.groupId}`, sentence: inGroup(each.group.groupId, issue.sentence) }))),
    ...issuesOf({ ...words, survey, links: topology.links }, 'members'),
    ...vitalIssuesOf(survey, NO_EARLIER_VITALS),
  ]
  const findings = findingsOf(worst, issues)
  const told = groups.map((each) => ({ ...each.group, sentence: sentenceOf(findingsOf(each, [])) }))
  return { clusterId: moment.clusterId, atMs: nowMs, ...words, need: needOf(findings), sentence: sentenceOfAll(findings, told), topology, groups: told, issues }
}

/**
 * Derives state, margin, topology, matrix, lag and issues of a cluster as of `nowMs` (console clock), or as of the moment where that is older:
 * a console writes down every answer and every silence, so a moment that nothing renews is the console's own delay. `earlier` gives
 * durations and trends: a list of moments (oldest first), or what `remember` has kept of them.
 */
export function derive(
  moment: ClusterMoment,
  nowMs: number,
  thresholds: Thresholds = DEFAULT_THRESHOLDS,
  earlier: Earlier | readonly ClusterMoment[] = [],
): ClusterDerivation {
  const before: Earlier = 'answeredAtMs' in earlier ? earlier : recall(earlier, thresholds)
  const asOfMs = Math.min(nowMs, moment.atMs)
  const groups = [...partsOf(moment, before.groups)].map(([id, part]) => deriveGroup(id, part, asOfMs, thresholds, earlierOf(before, id))).sort(byUrgency)
  const worst = present(groups[0], 'a cluster has a part')
  if (groups.length > 1) return asOf(deriveAll(moment, groups, worst), nowMs, thresholds)
  const { groupId: _only, ...words } = worst.group
  const topology = topologyOf(worst.survey)
  const issues = [...issuesOf({ ...words, survey: worst.survey, links: topology.links }, 'both'), ...vitalIssuesOf(worst.survey, before.vitals)]
  const findings = findingsOf(worst, issues)
  return asOf({ clusterId: moment.clusterId, atMs: asOfMs, ...words, need: needOf(findings), sentence: sentenceOf(findings), topology, issues, groups: [] }, nowMs, thresholds)
}
