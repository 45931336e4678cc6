/** One sentence, three answers: whether writes go on, who leads, and what is wrong. */
import { isUnknown, silenceOf } from '../observation'
import { accusationsOf } from './accusations'
import { lineupTrouble, smallerMargin, whoStandsWhere, whyWritesWait } from './configuration'
import type { Earlier } from './earlier'
import { isEngineRule } from './engine-issues'
import { stopsWrites } from './issues'
import { cutOff, PARTITION } from './link-issues'
import { lacksMajority } from './margin'
import { standbysInWords, whyPrimaryStopped } from './primary'
import { about, fenceParameters, sentence } from './sentence'
import { beginningsOf, reignKey, type Beginnings } from './since'
import { conflictsIn, storeNews, strandedUpdates, tooFewFor, whoTakesWrites } from './store'
import { nameOf, type Survey, type Voice } from './survey'
import type { HealthIssue, IssueCode, MemberState, Need, QuorumMargin, Sentence } from './types'
import { viewInWords, whyViewStopped, writesIn } from './view-words'

/** After this long a time of day no longer tells which day is meant. */
const TIME_OF_DAY_MS_MAX = 12 * 3_600_000
/** One slow answer raises these issues, so they count only after `STRAINED_MS_MIN`. */
const FLEETING: readonly IssueCode[] = ['high-latency', 'replication-lag']
const isFleeting = ({ code, measure }: HealthIssue): boolean => FLEETING.includes(code) || (isEngineRule(code) && measure !== undefined)
const STRAINED_MS_MIN = 5_000
/** Critical issues that `troubleOf` has shorter words for. */
const TOLD_AS_TROUBLE: readonly IssueCode[] = ['data-lost', 'member-damaged', 'misbehaviour']

export interface Findings {
  readonly survey: Survey
  readonly state: MemberState
  readonly margin: QuorumMargin
  readonly earlier: Earlier
  readonly issues: readonly HealthIssue[]
}

export const inOrder = (first: Sentence, ...rest: readonly Sentence[]): Sentence => ({ ...first, rest: [...(first.rest ?? []), ...rest] })
const silentIn = ({ counted }: Survey): Voice[] => counted.filter((voice) => !voice.answering)

export function worstIssue({ survey, earlier, issues }: Findings): HealthIssue | undefined {
  const lasts = survey.nowMs - (earlier.strainedSinceMs ?? survey.nowMs) >= STRAINED_MS_MIN
  const heeded = issues.filter(({ code, severity }) => severity !== 'info' && survey.thresholds.rulesOff?.includes(code) !== true)
  return issues.find(({ severity }) => severity === 'critical') ?? heeded.find((issue) => !isFleeting(issue)) ?? (lasts ? heeded[0] : undefined)
}

/** A console that listens writes down a silence again and again. */
function isUnrecorded(survey: Survey): boolean {
  const silent = silentIn(survey)
  return silent.length > 0 && silent.every(({ observation, stale }) => observation?.reachability === 'unknown' && stale)
}

export function needOf(findings: Findings): Need {
  const { survey, state, margin } = findings
  const issue = worstIssue(findings)
  if (state === 'no-quorum' || issue?.severity === 'critical' || (state === 'at-risk' && margin.canLose === 0 && !isUnrecorded(survey))) return 'needs-you'
  // From here, a cluster that has lost its power looks like one that cannot be reached.
  if (state === 'unknown' && survey.voters.some(({ stale, observation }) => !stale && observation?.reachability === 'timeout')) return 'needs-you'
  return state === 'stopped' || (state === 'quorate' && issue === undefined && conflictsIn(survey) === 0) ? 'well' : 'watch'
}

function whoLeads(survey: Survey, { reigns }: Beginnings): Sentence {
  const { reign, nowMs, lineup, rule } = survey
  if (lineup !== null) return whoStandsWhere(lineup)
  if (typeof rule === 'object') return whoTakesWrites(survey, rule)
  if (survey.view !== null) return sentence('leads.view', fenceParameters(survey.view.fence))
  if (reign === null || reign.leaderId === null) return sentence('leads.nobody')
  const words = { leader: nameOf(survey, reign.leaderId), ...fenceParameters(reign.fence) }
  if (isUnknown(reign.fence)) return sentence('leads.unfenced', words)
  if (survey.byId.get(reign.leaderId)?.voter === true && !reign.agreeing.has(reign.leaderId)) return sentence('leads.named', words)
  const sinceAtMs = reigns.get(reignKey(reign.leaderId, reign.fence)) ?? null
  if (sinceAtMs === null) return sentence('leads.now', words)
  return nowMs - sinceAtMs <= TIME_OF_DAY_MS_MAX ? sentence('leads.since', { ...words, sinceAtMs }) : sentence('leads.for', { ...words, forMs: nowMs - sinceAtMs })
}

/** Names the host or zone, if all of its voters are silent and no others. */
function whoIsSilent(survey: Survey, silent: readonly Voice[]): Sentence {
  const reasons = new Set(silent.map(({ stale, observation }) => (stale || observation === null ? 'unknown' : silenceOf(observation))))
  const [reason] = reasons.size === 1 ? reasons : ['unknown']
  for (const kind of silent.length > 1 && reason !== 'stopped' && reason !== 'damaged' ? (['host', 'domain'] as const) : []) {
    const place = silent[0]?.[kind]
    if (place !== undefined && survey.counted.every((voice) => voice.answering !== (voice[kind] === place))) return about(`trouble.${kind}`, silent, { place })
  }
  return about(`trouble.${reason}`, silent)
}

function silence({ survey, earlier }: Pick<Findings, 'survey' | 'earlier'>, silent = silentIn(survey)): Sentence {
  const who = whoIsSilent(survey, silent)
  const forMs = survey.nowMs - Math.max(...silent.map(({ id }) => earlier.answeredAtMs.get(id) ?? Number.POSITIVE_INFINITY))
  return forMs < 0 || who.key === 'trouble.damaged' ? who : sentence('trouble.lasting', { ...who.parameters, whoKey: who.key, forMs })
}

const accusedIn = (survey: Survey): Pick<Voice, 'name'>[] => [...new Set(accusationsOf(survey).map((each) => each.about))].map((id) => ({ name: nameOf(survey, id) }))

/** Why voters cannot be counted on, as a clause; null if no voter stands out. */
function troubleOf(findings: Findings): Sentence | null {
  const { survey, margin } = findings
  const proofs = survey.voices.filter(({ id }) => survey.lost.has(id))
  if (proofs.length > 0) return about(`trouble.data-lost.${proofs.some(({ id }) => typeof survey.lost.get(id)?.leaderId === 'string') ? 'leader' : 'own'}`, proofs)
  if (silentIn(survey).length > 0) return silence(findings)
  const beyond = cutOff(survey)
  if (beyond.length > 0) return about('trouble.cut-off', beyond)
  if (!survey.quorum) return null
  if (survey.lineup !== null) return lineupTrouble(survey, survey.lineup)
  const apart = survey.voters.filter(({ id }) => survey.reign?.agreeing.has(id) !== true)
  if (apart.length === 0) return margin.faulty > 0 ? about('trouble.misbehaves', accusedIn(survey)) : null
  if (survey.view !== null) return about('trouble.out-of-view', apart)
  if (apart.every(({ id }) => survey.mute.has(id))) return about('trouble.mute', apart)
  const refill = apart[0]?.group?.refill
  return refill !== undefined && apart.every(({ group }) => group?.refill !== undefined) ? about('trouble.refill', apart, { waitsKey: `refill.${refill}` }) : about('trouble.disagrees', apart)
}

/** A partition, where the clause speaks of another trouble. */
const cutBesides = ({ issues }: Findings, trouble: Sentence | null): Sentence[] =>
  (trouble === null || trouble.key === 'trouble.cut-off' ? [] : issues.filter(({ key }) => key === PARTITION).map((issue) => issue.sentence))

const asSentence = (trouble: Sentence | null): Sentence[] => (trouble === null ? [] : [sentence('margin.lost', { ...trouble.parameters, troubleKey: trouble.key })])

function marginInWords({ survey, margin }: Findings, trouble: Sentence | null): Sentence[] {
  const { voters, agreeing } = margin
  const canLose = margin.canLose ?? 0
  if (survey.lineup !== null) return [...asSentence(trouble), smallerMargin(survey, canLose)]
  if (trouble !== null) return [sentence(canLose > 0 ? 'margin.more' : 'margin.none', { ...trouble.parameters, troubleKey: trouble.key, canLose })]
  if (survey.view !== null) return viewInWords(survey.view, canLose)
  if (survey.rule === 'primary') return standbysInWords(survey, canLose)
  if (typeof survey.rule === 'object') return [sentence(canLose > 0 ? 'margin.store.whole' : 'margin.store.small', { voters, canLose })]
  return [sentence(canLose > 0 ? 'margin.whole' : voters === 1 ? 'margin.single' : 'margin.small', { agreeing, voters, canLose })]
}

function whatIsWrong(findings: Findings): Sentence[] {
  const { survey, margin: { critical } } = findings
  const canLose = findings.margin.canLose ?? 0
  if (isUnrecorded(survey)) return [about('margin.unrecorded', silentIn(survey))]
  const trouble = findings.state === 'at-risk' ? troubleOf(findings) : null
  const issue = worstIssue(findings)
  const isNews = issue !== undefined && (trouble === null || issue.code === 'standby-astray' || (issue.severity === 'critical' && !TOLD_AS_TROUBLE.includes(issue.code)))
  return [
    ...(isNews ? [issue.sentence] : []),
    ...cutBesides(findings, trouble),
    ...marginInWords(findings, trouble),
    ...strandedUpdates(survey, findings.earlier.vitals.answers),
    ...storeNews(survey, trouble === null),
    // Voters that share a host or a zone are lost together, which their number does not tell.
    ...(canLose > 0 && critical.length > 0 ? [sentence(`margin.places.${critical.length === 1 ? 'one' : 'any'}`, { places: critical.join(', ') })] : []),
  ]
}

/** Null unless several members take writes apart from each other. That says more than whether writes go on. */
export function splitBrain({ issues }: Findings): Sentence | null {
  const issue = issues.find(({ code }) => code === 'two-primaries')
  return issue === undefined ? null : inOrder(sentence('writes.split'), issue.sentence)
}

function withQuorum(findings: Findings, beginnings: Beginnings): Sentence {
  const { survey, margin } = findings
  const most = margin.voters - margin.needed
  if (margin.faulty > most) return about('state.overrun', accusedIn(survey), { most })
  const split = splitBrain(findings)
  if (split !== null) return split
  const leads = whoLeads(survey, beginnings)
  const alarm = survey.voices.flatMap(({ answering, observation }) => (answering ? (observation?.alarms ?? []) : [])).find(stopsWrites)
  if (alarm !== undefined) return inOrder(sentence('writes.stopped'), leads, sentence(`writes.alarm.${alarm.code.toLowerCase()}`, { alarm: alarm.code }))
  const refusal = findings.issues.find((issue) => issue.stopsWrites)
  if (refusal !== undefined) return inOrder(sentence('writes.stopped'), leads, refusal.sentence)
  return inOrder(writesIn(survey), leads, ...whatIsWrong(findings))
}

function whyStopped({ survey, margin: { answering, voters } }: Findings): Sentence {
  if (survey.lineup !== null) return whyWritesWait(survey).sentence
  if (survey.rule === 'last-view') return whyViewStopped(survey).sentence
  if (survey.rule === 'primary') return whyPrimaryStopped(survey).sentence
  return typeof survey.rule === 'object' ? tooFewFor(survey, survey.rule) : sentence(lacksMajority(survey) ? 'leads.too-few' : 'leads.undecided', { answering, voters })
}

function withoutQuorum(findings: Findings, { outage }: Beginnings): Sentence {
  const { survey, margin } = findings
  const lacksReaders = typeof survey.rule === 'object' && margin.agreeing >= survey.rule.write
  const forMs = survey.nowMs - (outage?.sinceMs ?? survey.nowMs)
  const trouble = troubleOf(findings)
  return splitBrain(findings) ?? inOrder(
    lacksReaders ? sentence('writes.unread') : forMs > 0 ? sentence('writes.stopped-for', { forMs }) : sentence('writes.stopped'),
    whyStopped(findings),
    ...cutBesides(findings, trouble),
    ...asSentence(trouble),
  )
}

function notKnown(survey: Survey, margin: QuorumMargin, earlier: Earlier): Sentence {
  if (margin.answering > 0 && survey.rule === 'primary') return sentence('state.unknown.primary', { answering: margin.answering })
  if (margin.answering > 0) return sentence('state.unknown.partly', { answering: margin.answering, voters: margin.voters })
  if (survey.voices.some(({ observation }) => observation?.lacksSecret)) return sentence('state.unknown.no-secret')
  const rejecting = survey.voters.filter(({ stale, observation }) => !stale && observation?.reachability === 'auth-failed')
  if (rejecting.length > 0) return about('state.unknown.rejected', rejecting)
  const answers = [...earlier.answeredAtMs.values()]
  for (const { observation } of survey.voices) if (observation?.reachability === 'ok') answers.push(observation.atMs)
  if (answers.length === 0) {
    return sentence(survey.voices.some((voice) => !voice.stale) ? 'state.unknown.no-answer' : 'state.unknown.never', {})
  }
  const forMs = Math.max(0, survey.nowMs - Math.max(...answers))
  if (earlier.lastSeen === null) return sentence('state.unknown.silent', { forMs })
  return sentence('state.unknown.last-seen', { forMs, lastKey: `last.${earlier.lastSeen}` })
}

export function sentenceOf(findings: Findings): Sentence {
  const { survey, state, margin, earlier } = findings
  if (state === 'starting') return sentence('state.starting', { answering: margin.answering, voters: margin.voters })
  if (state === 'stopped') return sentence('state.stopped', { voters: margin.voters })
  if (state === 'unknown') return notKnown(survey, margin, earlier)
  return (state === 'no-quorum' ? withoutQuorum : withQuorum)(findings, beginningsOf(survey, state, earlier))
}

/** Says who is silent; nothing if `silent` is empty. */
export const silenceInWords = (findings: Pick<Findings, 'survey' | 'earlier'>, silent: Voice[]): Sentence[] => asSentence(silent.length > 0 ? silence(findings, silent) : null)

/** What is wrong with a group, in one sentence; null if nothing is. */
export function ailmentOf(findings: Findings): Sentence | null {
  const { state, issues } = findings
  if (state === 'no-quorum') return whyStopped(findings)
  if (state !== 'quorate' && state !== 'at-risk') return sentenceOf(findings)
  return issues.find(({ severity }) => severity === 'critical')?.sentence ?? asSentence(state === 'at-risk' ? troubleOf(findings) : null)[0] ?? issues[0]?.sentence ?? null
}
