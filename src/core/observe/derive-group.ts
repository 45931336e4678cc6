/** What follows for one replication group, whether it is the only one of its cluster or one of thousands. */
import type { Claim, ClusterMoment, Fence, GroupKind } from '../observation'
import { isUnknown, unknown } from '../observation'
import { ailmentOf, needOf, sentenceOf, type Findings } from './answers'
import { configurationOf } from './configuration'
import { dependencyLimit, type MarginLimit } from './dependency'
import { disagreementsOf } from './disagreements'
import type { Earlier } from './earlier'
import { takesWrites } from './groups'
import { issuesOf } from './issues'
import { lagOf } from './lag'
import { knownData } from './lost-data'
import { agreeingIn, marginOf, stateOf } from './margin'
import { matrixOf } from './matrix'
import { CONSOLE, servingInWords } from './sentence'
import { storeOf } from './store'
import { compareFences, holdersIn, isLed, surveyOf, type Reign, type Survey, type Voice } from './survey'
import type {
  ClusterState,
  GroupBrief,
  GroupDerivation,
  HealthIssue,
  LogPositions,
  Need,
  Sentence,
  Thresholds,
  TopologyLink,
} from './types'
import { isReadOnly, writesOf } from './writes'

/** Whose word a reign is: that of its leader if it can be heard, else of a member that agrees. */
function speakerOf({ byId, nowMs }: Survey, { leaderId, agreeing }: Reign): Pick<Claim<unknown>, 'by' | 'atMs'> {
  const by = leaderId !== null && agreeing.has(leaderId) ? leaderId : ([...agreeing][0] ?? CONSOLE)
  return { by, atMs: byId.get(by)?.observation?.atMs ?? nowMs }
}

function leaderClaim(survey: Survey, state: ClusterState): Claim<string | null> {
  const { reign, nowMs } = survey
  if (isLed(survey) && reign !== null) return { value: reign.leaderId, ...speakerOf(survey, reign) }
  if (state === 'unknown' || state === 'stopped') return { unknown: 'unreachable', by: CONSOLE, atMs: nowMs }
  return { value: null, by: CONSOLE, atMs: nowMs }
}

function fenceClaim(survey: Survey): Claim<Fence> {
  const { reign, nowMs } = survey
  if (isLed(survey) && reign !== null && !isUnknown(reign.fence))
    return { value: reign.fence, ...speakerOf(survey, reign) }
  let best: { fence: Fence; voice: Voice } | null = null
  // A standby may still be in the reign of the primary before.
  for (const voice of isLed(survey) && survey.rule === 'primary' ? [] : survey.voices) {
    const fence = voice.group?.fence
    if (fence === undefined || isUnknown(fence)) continue
    if (best === null || (compareFences(fence, best.fence) ?? 0) > 0) best = { fence, voice }
  }
  if (best === null)
    return {
      unknown: survey.voices.some((voice) => voice.answering) ? 'not-reported' : 'unreachable',
      by: CONSOLE,
      atMs: nowMs,
    }
  return { value: best.fence, by: best.voice.id, atMs: best.voice.observation?.atMs ?? nowMs }
}

function positionsOf(survey: Survey): LogPositions[] {
  return holdersIn(survey).map(({ id, name, group, observation }) => {
    const none = unknown(observation === null ? 'not-measured' : 'unreachable')
    const log = group?.log
    return {
      nodeId: id,
      name,
      firstAvailable: log?.firstAvailable ?? none,
      applied: log?.applied ?? none,
      committed: log?.committed ?? none,
      persisted: log?.persisted ?? none,
      last: log?.last ?? none,
    }
  })
}

export interface Derived {
  readonly kind: GroupKind
  readonly survey: Survey
  readonly earlier: Earlier
  readonly group: Omit<GroupDerivation, 'groupId' | 'sentence' | 'matrix' | 'positions'>
  /** What lowers the margin from outside the group; null if nothing does. */
  readonly limit: MarginLimit | null
}

/** Lowers the margin to the limit, or makes it unknown with it. */
export function limitedTo(derived: Derived, limit: MarginLimit | null): Derived {
  const { group } = derived
  const own = group.margin.canLose
  if (limit === null || own === null || own <= (limit.canLose ?? 0)) return derived
  return { ...derived, limit, group: { ...group, margin: { ...group.margin, canLose: limit.canLose } } }
}

export function deriveGroup(
  kind: GroupKind,
  moment: ClusterMoment,
  asOfMs: number,
  thresholds: Thresholds,
  earlier: Earlier,
): Derived {
  const survey = surveyOf(moment, asOfMs, thresholds, knownData(moment, earlier).lost)
  const state = stateOf(survey, earlier)
  const margin = marginOf(survey, state)
  return limitedTo(
    {
      kind,
      survey,
      earlier,
      limit: null,
      group: {
        state,
        writes: writesOf(survey, state, margin),
        ...(isReadOnly(survey) && { isReadOnly: true }),
        leader: leaderClaim(survey, state),
        fence: fenceClaim(survey),
        margin,
        disagreements: disagreementsOf(survey),
        lag: lagOf(survey, earlier),
        ...(survey.lineup !== null && { configuration: configurationOf(survey, survey.lineup) }),
        ...(typeof survey.rule === 'object' && { store: storeOf(survey, survey.rule) }),
        ...(survey.lineup === null &&
          (survey.rule === 'primary' || survey.rule === 'last-view') && { rule: survey.rule }),
      },
    },
    takesWrites(kind) ? dependencyLimit(survey) : null,
  )
}

export const inFull = ({ survey, group }: Derived): Omit<GroupDerivation, 'groupId' | 'sentence'> => ({
  ...group,
  matrix: matrixOf(survey),
  positions: positionsOf(survey),
})

export const findingsOf = (
  { survey, earlier, limit, group: { state, writes, margin } }: Derived,
  issues: Findings['issues'],
): Findings => ({ survey, state, writes, margin, limit, earlier, issues })

/** The group with `writes` of the whole cluster, which a rule or an alarm among its issues may stop. */
export function withWrites(derived: Derived, issues: readonly HealthIssue[], ofGroups = derived.group.writes): Derived {
  const isLimited = ofGroups === 'accepted' && issues.some(({ stopsSomeWrites }) => stopsSomeWrites)
  const writes = issues.some(({ stopsWrites }) => stopsWrites) ? 'refused' : isLimited ? 'partial' : ofGroups
  return { ...derived, group: { ...derived.group, writes } }
}

/** Issues whose words speak of writes. */
export const ABOUT_WRITES: readonly string[] = ['quorum-lost', 'no-leader', 'quorum-at-risk']

/** The issues of the group alone. With `links`, those of its members and links as well. */
export function issuesIn(
  { kind, survey, group }: Derived,
  links: readonly TopologyLink[] | null = null,
): HealthIssue[] {
  const issues = issuesOf({ ...group, survey, links: links ?? [] }, links === null ? 'group' : 'both')
  return takesWrites(kind)
    ? issues
    : issues.map((issue) =>
        ABOUT_WRITES.includes(issue.code) ? { ...issue, sentence: servingInWords(kind, group.margin) } : issue,
      )
}

export const sentenceIn = (derived: Derived, issues: readonly HealthIssue[]): Sentence =>
  takesWrites(derived.kind)
    ? sentenceOf(findingsOf(derived, issues))
    : servingInWords(derived.kind, derived.group.margin)

/** One more loss stops no writes in a group that takes none. */
export function needIn(derived: Derived, issues: readonly HealthIssue[]): Need {
  const findings = findingsOf(derived, issues)
  return needOf(
    takesWrites(derived.kind) || findings.state !== 'at-risk'
      ? findings
      : { ...findings, margin: { ...findings.margin, canLose: null } },
  )
}

export function briefOf(groupId: string, derived: Derived, need: Need): GroupBrief {
  const { kind, survey, group } = derived
  const [issues, agreeing] = [issuesIn(derived), agreeingIn(survey)]
  const members = survey.voices.map(({ id, name, group: word, answering }) => ({
    nodeId: id,
    name,
    role: word?.role ?? unknown(answering ? 'not-reported' : 'unreachable'),
    agrees: agreeing.has(id),
  }))
  const ailment = ailmentOf(findingsOf(derived, issues))
  return {
    ...group,
    groupId,
    kind,
    need,
    members,
    sentence: sentenceIn(derived, issues),
    ailment: takesWrites(kind) || group.state !== 'no-quorum' ? ailment : servingInWords(kind, group.margin),
  }
}
