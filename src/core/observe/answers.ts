/** One sentence, three answers: whether writes go on, who leads, and what is wrong. */
import { isUnknown, silenceOf, type Writes } from '../observation'
import { accusationsOf } from './accusations'
import { lineupTrouble, smallerMargin, whoStandsWhere, whyWritesWait } from './configuration'
import { dependencyInWords, type MarginLimit } from './dependency'
import type { Earlier } from './earlier'
import { isEngineRule } from './engine-issues'
import { layoutsInWords } from './layouts'
import { cutOff, PARTITION } from './link-issues'
import { lacksMajority } from './margin'
import { notObserved } from './not-observed'
import { coPrimariesInWords, standbysInWords, whyPrimaryStopped } from './primary'
import { ineligibleInWords } from './promotion'
import { about, fenceParameters, sentence } from './sentence'
import { beginningsOf, reignKey, type Beginnings } from './since'
import { conflictsIn, storeNews, strandedUpdates, tooFewFor, whoTakesWrites } from './store'
import { nameOf, type Survey, type Voice } from './survey'
import type { HealthIssue, IssueCode, MemberState, Need, QuorumMargin, Sentence } from './types'
import { viewInWords, whyViewStopped } from './view-words'
import { canaryInWords, doubtingRule, isReadOnly, mayHang, refusingRule } from './writes'

/** After this long a time of day no longer tells which day is meant. */
const TIME_OF_DAY_MS_MAX = 12 * 3_600_000
/** One slow answer raises these issues, so they count only after `STRAINED_MS_MIN`. */
const FLEETING: readonly IssueCode[] = ['high-latency', 'replication-lag']
const isFleeting = ({ code, measure }: HealthIssue): boolean =>
  FLEETING.includes(code) || (isEngineRule(code) && measure !== undefined)
const STRAINED_MS_MIN = 5_000
/** Critical issues that `troubleOf` has shorter words for. */
const TOLD_AS_TROUBLE: readonly IssueCode[] = ['data-lost', 'member-damaged', 'misbehaviour']
/** Issues that the words for the margin repeat. */
const TOLD_WITH_MARGIN: readonly IssueCode[] = ['not-observed', 'cannot-take-over']

export interface Findings {
  readonly survey: Survey
  readonly state: MemberState
  readonly writes: Writes
  readonly margin: QuorumMargin
  readonly limit: MarginLimit | null
  readonly earlier: Earlier
  readonly issues: readonly HealthIssue[]
}

export const inOrder = (first: Sentence, ...rest: readonly Sentence[]): Sentence => ({
  ...first,
  rest: [...(first.rest ?? []), ...rest],
})
const silentIn = ({ counted }: Survey): Voice[] => counted.filter((voice) => !voice.answering)

const heededIn = ({ survey, issues }: Findings): HealthIssue[] =>
  issues.filter(({ code, severity }) => severity !== 'info' && survey.thresholds.rulesOff?.includes(code) !== true)

export function worstIssue(findings: Findings): HealthIssue | undefined {
  const { survey, earlier, issues } = findings
  const lasts = survey.nowMs - (earlier.strainedSinceMs ?? survey.nowMs) >= STRAINED_MS_MIN
  const heeded = heededIn(findings)
  // The first round trip of a single look includes its handshake.
  const measured = lasts
    ? heeded[0]
    : heeded.find(({ code }) => survey.thresholds.isSingleLook === true && code !== 'high-latency')
  return (
    issues.find(({ severity }) => severity === 'critical') ?? heeded.find((issue) => !isFleeting(issue)) ?? measured
  )
}

/** A console that listens writes down a silence again and again. */
function isUnrecorded(survey: Survey): boolean {
  const silent = silentIn(survey)
  return silent.length > 0 && silent.every(({ observation, stale }) => observation?.reachability === 'unknown' && stale)
}

export function needOf(findings: Findings): Need {
  const { survey, writes, margin, limit } = findings
  const state =
    findings.state === 'quorate' && (limit?.isAtRisk === true || limit?.canLose === null) ? 'at-risk' : findings.state
  const issue = worstIssue(findings) ?? (survey.thresholds.isSingleLook === true ? heededIn(findings)[0] : undefined)
  const isAsMeant = writes === 'accepted' || isReadOnly(survey)
  if (state !== 'stopped' && !isAsMeant && writes !== 'unknown') return 'needs-you'
  if (issue?.severity === 'critical' || (state === 'at-risk' && margin.canLose === 0 && !isUnrecorded(survey)))
    return 'needs-you'
  // From here, a cluster that has lost its power looks like one that cannot be reached.
  if (
    state === 'unknown' &&
    survey.voters.some(({ stale, observation }) => !stale && observation?.reachability === 'timeout')
  )
    return 'needs-you'
  return state === 'stopped' || (state === 'quorate' && isAsMeant && issue === undefined && conflictsIn(survey) === 0)
    ? 'well'
    : 'watch'
}

function whoLeads(survey: Survey, { reigns }: Beginnings): Sentence {
  const { reign, nowMs, lineup, rule } = survey
  if (lineup !== null) return whoStandsWhere(lineup)
  if (typeof rule === 'object') return whoTakesWrites(survey, rule)
  if (survey.view !== null) return sentence('leads.view', fenceParameters(survey.view.fence))
  if (reign === null || reign.leaderId === null) return sentence('leads.nobody')
  const several = coPrimariesInWords(survey)
  if (several !== null) return several
  const words = { leader: nameOf(survey, reign.leaderId), ...fenceParameters(reign.fence) }
  if (isUnknown(reign.fence)) return sentence('leads.unfenced', words)
  if (survey.byId.get(reign.leaderId)?.voter === true && !reign.agreeing.has(reign.leaderId))
    return sentence('leads.named', words)
  const sinceAtMs = reigns.get(reignKey(reign.leaderId, reign.fence)) ?? null
  if (sinceAtMs === null) return sentence('leads.now', words)
  return nowMs - sinceAtMs <= TIME_OF_DAY_MS_MAX
    ? sentence('leads.since', { ...words, sinceAtMs })
    : sentence('leads.for', { ...words, forMs: nowMs - sinceAtMs })
}

/** Names the host or zone, if all of its voters are silent and no others. */
function whoIsSilent(survey: Survey, silent: readonly Voice[]): Sentence {
  const reasons = new Set(
    silent.map(({ stale, observation }) =>
      stale || observation === null || observation.reachability === 'tunnel-down' ? 'unknown' : silenceOf(observation),
    ),
  )
  const [reason] = reasons.size === 1 ? reasons : ['unknown']
  for (const kind of silent.length > 1 && reason !== 'stopped' && reason !== 'damaged'
    ? (['host', 'domain'] as const)
    : []) {
    const place = silent[0]?.[kind]
    if (place !== undefined && survey.counted.every((voice) => voice.answering !== (voice[kind] === place)))
      return about(`trouble.${kind}`, silent, { place })
  }
  return about(`trouble.${reason}`, silent)
}

function silence({ survey, earlier }: Pick<Findings, 'survey' | 'earlier'>, silent: readonly Voice[]): Sentence {
  const who = whoIsSilent(survey, silent)
  const forMs =
    survey.nowMs - Math.max(...silent.map(({ id }) => earlier.answeredAtMs.get(id) ?? Number.POSITIVE_INFINITY))
  return forMs < 0 || who.key === 'trouble.damaged'
    ? who
    : sentence('trouble.lasting', { ...who.parameters, whoKey: who.key, forMs })
}

const accusedIn = (survey: Survey): Pick<Voice, 'name'>[] =>
  [...new Set(accusationsOf(survey).map((each) => each.about))].map((id) => ({ name: nameOf(survey, id) }))

/** Why voters cannot be counted on, as a clause; null if no voter stands out. */
function troubleOf(findings: Findings): Sentence | null {
  const { survey, margin } = findings
  const proofs = survey.voices.filter(({ id }) => survey.lost.has(id))
  if (proofs.length > 0)
    return about(
      `trouble.data-lost.${proofs.some(({ id }) => typeof survey.lost.get(id)?.leaderId === 'string') ? 'leader' : 'own'}`,
      proofs,
    )
  const failed = silentIn(survey).filter(({ id }) => !survey.unobserved.has(id))
  if (failed.length > 0) return silence(findings, failed)
  const beyond = cutOff(survey)
  if (beyond.length > 0) return about('trouble.cut-off', beyond)
  if (!survey.quorum) return null
  if (survey.lineup !== null) return silentIn(survey).length > 0 ? null : lineupTrouble(survey, survey.lineup)
  const apart = survey.voters.filter(({ id }) => survey.reign?.agreeing.has(id) !== true && !survey.unobserved.has(id))
  if (apart.length === 0) return margin.faulty > 0 ? about('trouble.misbehaves', accusedIn(survey)) : null
  if (survey.view !== null) return about('trouble.out-of-view', apart)
  if (apart.every(({ id }) => survey.mute.has(id))) return about('trouble.mute', apart)
  const refill = apart[0]?.group?.refill
  return refill !== undefined && apart.every(({ group }) => group?.refill !== undefined)
    ? about('trouble.refill', apart, { waitsKey: `refill.${refill}` })
    : about('trouble.disagrees', apart)
}

/** A partition, where the clause speaks of another trouble. */
const cutBesides = ({ issues }: Findings, trouble: Sentence | null): Sentence[] =>
  trouble === null || trouble.key === 'trouble.cut-off'
    ? []
    : issues.filter(({ key }) => key === PARTITION).map((issue) => issue.sentence)

const asSentence = (trouble: Sentence | null): Sentence[] =>
  trouble === null ? [] : [sentence('margin.lost', { ...trouble.parameters, troubleKey: trouble.key })]

const unobservedInWords = (survey: Survey): Sentence[] => notObserved({ survey }).map((issue) => issue.sentence)

function marginInWords({ survey, margin, limit }: Findings, trouble: Sentence | null): Sentence[] {
  const { voters, agreeing } = margin
  const canLose = margin.canLose ?? 0
  if (survey.counted.some(({ id }) => survey.unobserved.has(id))) {
    return [
      ...asSentence(trouble),
      ...unobservedInWords(survey),
      ...(limit?.sentences ?? [canLose > 0 ? sentence('margin.at-least', { canLose }) : sentence('margin.not-known')]),
    ]
  }
  if (limit !== null && (trouble !== null || survey.rule !== 'primary'))
    return [
      ...(trouble === null ? [sentence('margin.agree', { agreeing, voters })] : asSentence(trouble)),
      ...limit.sentences,
    ]
  if (survey.lineup !== null) return [...asSentence(trouble), smallerMargin(survey, canLose)]
  if (trouble !== null)
    return [
      sentence(canLose > 0 ? 'margin.more' : 'margin.none', {
        ...trouble.parameters,
        troubleKey: trouble.key,
        canLose,
      }),
    ]
  if (survey.view !== null) return viewInWords(survey.view, canLose)
  if (survey.rule === 'primary') return standbysInWords(survey, canLose, limit?.sentences ?? null)
  if (typeof survey.rule === 'object')
    return [sentence(canLose > 0 ? 'margin.store.whole' : 'margin.store.small', { voters, canLose })]
  return [
    sentence(canLose > 0 ? 'margin.whole' : voters === 1 ? 'margin.single' : 'margin.small', {
      agreeing,
      voters,
      canLose,
    }),
  ]
}

function whatIsWrong(findings: Findings): Sentence[] {
  const {
    survey,
    margin: { critical },
  } = findings
  const canLose = findings.margin.canLose ?? 0
  if (isUnrecorded(survey)) return [about('margin.unrecorded', silentIn(survey))]
  const trouble = findings.state === 'at-risk' ? troubleOf(findings) : null
  const issue = worstIssue(findings)
  const isNews =
    issue !== undefined &&
    !TOLD_WITH_MARGIN.includes(issue.code) &&
    (trouble === null ||
      issue.code === 'standby-astray' ||
      (issue.severity === 'critical' && !TOLD_AS_TROUBLE.includes(issue.code)))
  return [
    ...(isNews ? [issue.sentence] : []),
    ...cutBesides(findings, trouble),
    ...marginInWords(findings, trouble),
    ...ineligibleInWords(survey),
    ...strandedUpdates(survey, findings.earlier.vitals.answers),
    ...storeNews(survey, trouble === null),
    // Voters that share a host or a zone are lost together, which their number does not tell.
    ...(canLose > 0 && critical.length > 0
      ? [sentence(`margin.places.${critical.length === 1 ? 'one' : 'any'}`, { places: critical.join(', ') })]
      : []),
  ]
}

/** Null unless several members take writes apart from each other. That says more than whether writes go on. */
export function splitBrain({ issues }: Findings): Sentence | null {
  const issue = issues.find(({ code }) => code === 'two-primaries')
  return issue === undefined ? null : inOrder(sentence('writes.split'), issue.sentence)
}

/** The issue of a rule, or its title if the rule is switched off or the issues are those of one group. */
const ruleInWords = ({ issues }: Findings, rule: string | undefined): Sentence[] =>
  rule === undefined
    ? []
    : [issues.find(({ code }) => code === rule)?.sentence ?? sentence('writes.rule', { ruleKey: `rule.${rule}` })]

/** Why the engine refuses writes, beside any lack of a leader; empty if it gives no reason. */
export function whyRefused(findings: Findings): Sentence[] {
  const { key, parameters } = findings.issues.find(({ stopsWrites }) => stopsWrites)?.sentence ?? {}
  if (key === undefined || parameters === undefined) return ruleInWords(findings, refusingRule(findings.survey))
  return [sentence(key.replace(/^issue\.alarm\./, 'writes.alarm.'), parameters)]
}

function withQuorum(findings: Findings, beginnings: Beginnings): Sentence {
  const { survey, margin } = findings
  const most = margin.voters - margin.needed
  if (margin.faulty > most) return about('state.overrun', accusedIn(survey), { most })
  const split = splitBrain(findings)
  if (split !== null) return split
  const leads = whoLeads(survey, beginnings)
  if (isReadOnly(survey)) return inOrder(sentence('writes.read-only'), leads, ...whatIsWrong(findings))
  if (findings.writes === 'refused') return inOrder(sentence('writes.stopped'), leads, ...whyRefused(findings))
  if (findings.writes === 'accepted') return inOrder(sentence('writes.go-on'), leads, ...whatIsWrong(findings))
  const [doubt, hung] = [
    findings.issues.find(({ stopsSomeWrites }) => stopsSomeWrites)?.code ?? doubtingRule(survey),
    mayHang(survey),
  ]
  const headline =
    findings.writes === 'partial'
      ? sentence('writes.partial')
      : hung.length > 0
        ? about('writes.unless-hung', hung)
        : sentence('writes.unknown')
  const issues = findings.issues.filter(({ code }) => code !== doubt)
  return inOrder(headline, leads, ...ruleInWords(findings, doubt), ...whatIsWrong({ ...findings, issues }))
}

function whyStopped({ survey, margin: { answering, voters } }: Findings): Sentence {
  if (survey.lineup !== null) return whyWritesWait(survey).sentence
  if (survey.rule === 'last-view') return whyViewStopped(survey).sentence
  if (survey.rule === 'primary') return whyPrimaryStopped(survey).sentence
  return typeof survey.rule === 'object'
    ? tooFewFor(survey, survey.rule)
    : sentence(lacksMajority(survey) ? 'leads.too-few' : 'leads.undecided', { answering, voters })
}

function withoutQuorum(findings: Findings, { outage }: Beginnings): Sentence {
  const { survey, margin } = findings
  const lacksReaders = typeof survey.rule === 'object' && margin.agreeing >= survey.rule.write
  const forMs = survey.nowMs - (outage?.sinceMs ?? survey.nowMs)
  const [trouble, refusal] = [troubleOf(findings), whyRefused(findings)]
  return (
    splitBrain(findings) ??
    inOrder(
      lacksReaders
        ? sentence('writes.unread')
        : forMs > 0
          ? sentence('writes.stopped-for', { forMs })
          : sentence('writes.stopped'),
      ...(refusal.length > 0 && !lacksMajority(survey) ? refusal : [whyStopped(findings)]),
      ...findings.issues.flatMap((issue) => (issue.code === 'dependency-down' ? [issue.sentence] : [])),
      ...cutBesides(findings, trouble),
      ...asSentence(trouble),
      ...unobservedInWords(survey),
    )
  )
}

function notKnown(survey: Survey, margin: QuorumMargin, earlier: Earlier): Sentence {
  const alone = survey.voters.filter(({ answering, observation }) => answering && observation?.isUnidentified)
  if (alone.length > 0) return about('state.unknown.alone', alone)
  if (margin.answering > 0 && survey.rule === 'primary')
    return sentence('state.unknown.primary', { answering: margin.answering })
  if (margin.answering > 0)
    return sentence('state.unknown.partly', { answering: margin.answering, voters: margin.voters })
  if (survey.voices.some(({ observation }) => observation?.lacksSecret)) return sentence('state.unknown.no-secret')
  const rejecting = survey.voters.filter(
    ({ stale, observation }) => !stale && observation?.reachability === 'auth-failed',
  )
  if (rejecting.length > 0) return about('state.unknown.rejected', rejecting)
  const unidentified = survey.voices.filter(
    ({ observation }) => observation?.isUnidentified && observation.reachability !== 'tunnel-down',
  )
  const unread = unidentified.find(({ observation }) => observation?.reachability === 'unknown')?.observation?.reason
  if (unread !== undefined) return sentence('state.unknown.unread', { reason: unread })
  if (unidentified.length > 0) return about('state.unknown.unidentified', unidentified)
  const answers = [...earlier.answeredAtMs.values()]
  for (const { observation } of survey.voices) if (observation?.reachability === 'ok') answers.push(observation.atMs)
  if (answers.length === 0) {
    return sentence(survey.voices.some((voice) => !voice.stale) ? 'state.unknown.no-answer' : 'state.unknown.never', {})
  }
  const forMs = Math.max(0, survey.nowMs - Math.max(...answers))
  if (earlier.lastSeen === null) return sentence('state.unknown.silent', { forMs })
  return sentence('state.unknown.last-seen', { forMs, lastKey: `last.${earlier.lastSeen}` })
}

const NAMING_THE_CAUSE = [
  'state.unknown.no-secret',
  'state.unknown.rejected',
  'state.unknown.unidentified',
  'state.unknown.unread',
]

export function sentenceOf(findings: Findings): Sentence {
  const { survey, state, margin, earlier } = findings
  if ((state === 'starting' || state === 'unknown') && findings.writes === 'refused')
    return inOrder(sentence('writes.stopped'), ...whyRefused(findings))
  if (state === 'starting') return sentence('state.starting', { answering: margin.answering, voters: margin.voters })
  if (state === 'stopped') return sentence('state.stopped', { voters: margin.voters })
  if (state === 'unknown') {
    const why = notKnown(survey, margin, earlier)
    return NAMING_THE_CAUSE.includes(why.key) || survey.unobserved.size === 0
      ? why
      : inOrder(why, ...unobservedInWords(survey))
  }
  return (state === 'no-quorum' ? withoutQuorum : withQuorum)(findings, beginningsOf(survey, state, earlier))
}

/**
 * Adds the intended layouts and the last test write to the summary of a cluster that takes writes. `members` is the
 * survey of all members.
 */
export function withNotes(summary: Sentence, { writes, limit, issues }: Findings, members: Survey): Sentence {
  if ((writes !== 'accepted' && summary.key !== 'writes.read-only') || summary.key === 'writes.split') return summary
  const dependency =
    limit === null && !issues.some(({ code }) => code === 'dependency-down') ? dependencyInWords(members) : []
  const notes = [...layoutsInWords(members), ...dependency, ...canaryInWords(members)]
  return notes.length === 0 ? summary : inOrder(summary, ...notes)
}

/** Says who of `silent` has failed, and who is only out of the console's sight. */
export function silenceInWords(findings: Pick<Findings, 'survey' | 'earlier'>, silent: readonly Voice[]): Sentence[] {
  const failed = silent.filter(({ id }) => !findings.survey.unobserved.has(id))
  return [
    ...asSentence(failed.length > 0 ? silence(findings, failed) : null),
    ...(failed.length < silent.length ? unobservedInWords(findings.survey) : []),
  ]
}

/** What is wrong with a group, in one sentence; null if nothing is. */
export function ailmentOf(findings: Findings): Sentence | null {
  const { state, issues } = findings
  if (state === 'no-quorum') return whyStopped(findings)
  if (state !== 'quorate' && state !== 'at-risk') return sentenceOf(findings)
  return (
    ruleInWords(findings, refusingRule(findings.survey) ?? doubtingRule(findings.survey))[0] ??
    issues.find(({ severity }) => severity === 'critical')?.sentence ??
    asSentence(state === 'at-risk' ? troubleOf(findings) : null)[0] ??
    issues[0]?.sentence ??
    null
  )
}
