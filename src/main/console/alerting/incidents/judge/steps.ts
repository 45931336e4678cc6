/** Words the step for one cause, symptom, member or loss. `next-step.ts` chooses among them. */
import type { CauseLink } from '#contract/diagnosis'
import type { JudgedCause, NamedMember, NextAction, NextStep, PendingRepair } from '#contract/judgement'
import { JUDGEMENT_MESSAGES, judgementMessage, type JudgementKey } from '#contract/judgement-messages'
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import { isListable } from '#contract/lost-writes'
import type { VerbInput } from '#contract/plans'
import { repairVerbOf, type RepairSubject } from '#contract/repair-choice'
import type { Text } from '#core/base'
import { messageText, sharedRule } from '#core/observe'
import { adviceTargetOf, type AdviceTarget } from '#core/observe/advice-targets'
import { backgroundKeyOf, causeByKind, isMismatch, stepInFiles, stepOfCause } from '#core/observe/causes'
import { stepByCode, type Step } from '#core/observe/steps'
import { alertRuleAdvising, engineRuleAdvising, stepOfAdvice } from '#console/engines/rule-records'
import { hasLostWrites } from '../failovers'
import type { Account } from '../account'
import { judgedLossOf, memberOf, stillRunningOf, type Effects } from './effects'
import type { Facts, MemberFact, SymptomFact } from './facts'

type Unprefixed<Key> = Key extends `step.${infer Code}` ? Code : never
type StepCode = Unprefixed<JudgementKey>

export interface Case extends Effects {
  readonly record: Account
  readonly facts: Facts
  readonly causes: readonly CauseLink[]
  /** The one that the judgement names. */
  readonly cause: JudgedCause | null
}

/** A step that the gate has yet to judge. */
export interface Proposal extends NextStep {
  /** What it does to its member. Without a member, `resumes` concerns all that are down or unobserved. */
  readonly effect?: 'starts' | 'resumes' | 'follows' | 'promotes' | 'confirms'
  /** It begins with removing what made an earlier attempt fail. */
  readonly followsChange?: true
}

/** Leaves out what only the gate needs. */
export const published = ({ effect: _effect, followsChange: _followsChange, ...chosen }: Proposal): NextStep => chosen

/** Gives its proposals in the order of preference. */
export type Choice = (found: Case) => Iterable<Proposal | null | undefined>

export const open = (target: AdviceTarget): NextAction => ({ kind: 'open', target })
export const operation = (verb: string, input: VerbInput = {}): NextAction => ({ kind: 'operation', verb, input })
export const offers = ({ facts }: Account, verb: string): boolean => facts?.verbs.includes(verb) === true

const factOf = ({ facts }: Account, member: NamedMember | null): MemberFact | undefined =>
  facts?.members.find(({ nodeId }) => nodeId === member?.nodeId)

const MEMBER_TARGETS: readonly AdviceTarget[] = ['member', 'logs', 'sessions']

/** A member's page needs a member, and only the engines that can end sessions list them. */
function openFor(record: Account, target: AdviceTarget, member: NamedMember | null): NextAction {
  if (member === null && MEMBER_TARGETS.includes(target)) return open('topology')
  return open(target === 'sessions' && !offers(record, 'terminate') ? 'logs' : target)
}

export const step = (
  { clusterId }: Pick<Account, 'clusterId'>,
  code: StepCode,
  action: NextAction,
  member: NamedMember | null = null,
  parameters: Readonly<Record<string, Text | number>> = {},
): Proposal => ({
  ...(stepByCode(code)?.mayRevive && { effect: 'resumes' }),
  code,
  sentence: judgementMessage(`step.${code}`, {
    name: member?.name ?? JUDGEMENT_MESSAGES['field.the-members'],
    ...parameters,
  }),
  clusterId,
  member: member && { clusterId, nodeId: member.nodeId, name: member.name },
  action,
})

/** Words the step of a cause or a rule. A driver's own wording has no message key, so it travels as text. */
function namedStep(
  place: Pick<Account, 'clusterId'>,
  { code, text }: Step,
  action: NextAction,
  member: NamedMember | null,
  parameters: Readonly<Record<string, Text | number>> = {},
): Proposal {
  const draft = step(place, 'reworded', action, member, parameters)
  const sentence = { ...draft.sentence, key: `step.${code}` }
  const own = { ...draft, code, ...(stepByCode(code)?.mayRevive && ({ effect: 'resumes' } as const)) }
  if (stepByCode(code)?.text === text) return { ...own, sentence }
  const worded = messageText(sentence, { [sentence.key]: text })
  return { ...own, sentence: judgementMessage('step.reworded', { text: worded }) }
}

function terminateStep(record: Account, member: NamedMember | null, session?: string): NextStep | null {
  if (member === null || session === undefined || !offers(record, 'terminate')) return null
  if (factOf(record, member)?.state === 'down') return null
  // Ids are reused, and the reference in the evidence matches no later session.
  const ref = record.diagnosis?.chain.findLast(
    ({ nodeIds, sentence }) => nodeIds.includes(member.nodeId) && sentence.parameters['session'] === session,
  )?.sentence.parameters['ref']
  const input = { member: member.nodeId, session: String(ref ?? session) }
  return step(record, 'terminate', operation('terminate', input), member, { session })
}

/** Null without a leader or while a member is down, since the plan needs them all. */
function freeSpaceStep(record: Account): NextStep | null {
  if (record.facts?.hasLeader === false || record.facts?.members.some(({ state }) => state === 'down')) return null
  const alarms = record.facts?.symptoms.filter(({ code }) => code === 'engine-alarm') ?? []
  const isFreed = alarms.length > 0 && alarms.every(({ advice }) => advice === 'advice.alarm.still-armed')
  return { ...step(record, isFreed ? 'disarm-alarm' : 'free-space', operation('free-space')), code: 'free-space' }
}

export function causeStep(record: Account, cause: CauseLink): Proposal | null {
  const { kind, clusterId, nodeIds, sentence } = cause
  const isOwn = clusterId === record.clusterId
  const member = isOwn && record.source !== 'files' ? memberOf(record, nodeIds[0]) : null
  const remedy = remedyOf(cause, member, (target) => openFor(record, target, member))
  if (remedy === null) return null
  if (kind === 'quota' && isOwn && offers(record, 'free-space')) return freeSpaceStep(record)
  // A holder that is only inferred is not one to terminate unseen.
  const session = sentence.key === 'diagnosis.lock' ? sentence.parameters['session']?.toString() : undefined
  return terminateStep(record, member, session) ?? remedy
}

/** Null for a cause that has no step of its own. */
export function remedyOf(cause: CauseLink, member: NamedMember | null = null, actionFor = open): Proposal | null {
  const { kind, clusterId, sentence } = cause
  const remedy = clusterId === LOG_FILES_CLUSTER_ID ? stepInFiles(cause) : stepOfCause(cause)
  if (remedy === undefined) return null
  const { names, setting, command = '', peer = '', declared = '' } = sentence.parameters
  const removal = namedStep(cause, remedy, actionFor(remedy.opens), member, {
    command,
    ...(isMismatch(kind) && { peer, declared }),
    ...(names && { name: names }),
  })
  return {
    ...removal,
    ...(setting &&
      !cause.advice && {
        sentence: judgementMessage('step.with-setting', {
          step: messageText(removal.sentence, JUDGEMENT_MESSAGES),
          setting,
        }),
      }),
    ...(causeByKind(kind)?.background && { detail: { key: backgroundKeyOf(kind), parameters: {} } }),
  }
}

const lacksHostAccess = (record: Account, member: NamedMember): boolean =>
  record.facts?.lacksHostAccess === true || factOf(record, member)?.lacksHostAccess === true

/** A rejoin needs a leader. Without one, the gate decides whether a former primary may start. */
function subjectOf(
  record: Account,
  facts: Facts,
  { nodeId, name, state }: PendingRepair,
  fact: MemberFact,
): RepairSubject {
  const { losses = [], failover, hasPrimary = false } = record
  if (!facts.hasLeader && state === 'down') return { state }
  const loss = losses.findLast(({ finding }) => finding.formerPrimaryId === nodeId)
  // A member that has diverged seems to rejoin at each attempt to stream.
  const hasRejoined = loss?.formerPrimary === 'rejoined' && fact.state !== 'diverged'
  const wasReplaced = loss ? !hasRejoined : failover?.from === name && failover.to !== name
  return {
    state,
    isFormerPrimary: fact.risk === 'second-primary' || fact.risk === 'loses-own' || (hasPrimary && wasReplaced),
    hasUnsavedWrites: loss?.onHost ? loss.onHost.state === 'on-disk' : loss && wasReplaced && hasLostWrites(loss),
  }
}

/** Files may hold more log than the new primary has, without any write being known as lost. */
function savingStep(
  record: Account,
  code: 'save-writes' | 'save-and-rejoin',
  action: NextAction,
  member: PendingRepair,
): NextStep {
  const isProven = record.losses?.some((each) => each.finding.formerPrimaryId === member.nodeId && hasLostWrites(each))
  return { ...step(record, isProven ? code : `${code}.unproven`, action, member), code }
}

function manualStep(record: Account, member: PendingRepair, subject: RepairSubject, action: NextAction): NextStep {
  const { facts, manager, head } = record
  if (subject.hasUnsavedWrites) return savingStep(record, 'save-writes', action, member)
  if (facts?.isInPods && manager !== undefined) return step(record, 'check-pod', open('logs'), member, { manager })
  if (subject.isFormerPrimary) return step(record, 'rejoin-by-hand', action, member)
  if (member.state !== 'down') return step(record, 'rebuild-by-hand', action, member)
  const start = step(record, 'start-by-hand', action, member)
  // It may have been replaced while nobody observed, and no plan checks a start by hand.
  return facts?.hasLeader && head.advice === 'advice.check-old-primary' && !factOf(record, member)?.risk
    ? { ...start, sentence: judgementMessage('step.start-beside-primary', { name: member.name }) }
    : start
}

function plannedStep(record: Account, member: PendingRepair, subject: RepairSubject, verb: string): NextStep {
  const { nodeId, state } = member
  const input = { member: nodeId, ...(verb === 'rejoin' && state === 'damaged' && { rebuild: true }) }
  const wording = verb === 'start' || (verb === 'rejoin' && state !== 'damaged') ? verb : 'rebuild'
  const isUnsafeToStart = wording === 'rejoin' && subject.isFormerPrimary && factOf(record, member)?.state === 'down'
  const mustSave = wording === 'start' && factOf(record, member)?.risk === 'own-writes'
  if (mustSave) return { ...step(record, 'start-saving', operation(verb, input), member), code: verb }
  const chosen = subject.hasUnsavedWrites
    ? savingStep(record, 'save-and-rejoin', operation(verb, input), member)
    : step(record, isUnsafeToStart ? 'rejoin-former' : wording, operation(verb, input), member)
  return { ...chosen, code: verb }
}

const EFFECTS: Readonly<Record<string, Proposal['effect']>> = {
  start: 'starts',
  'start-by-hand': 'starts',
  rejoin: 'follows',
  reinitialize: 'follows',
  'rejoin-by-hand': 'follows',
  'rebuild-by-hand': 'follows',
}

/** Null while the member is catching up. */
export function repairStep(record: Account, member: PendingRepair): Proposal | null {
  const { facts } = record
  const fact = factOf(record, member)
  if (facts === undefined || fact === undefined || member.state === 'catching-up') return null
  const waiting = stillRunningOf(record)
  if (waiting?.nodeIds.includes(member.nodeId)) return causeStep(record, waiting)
  if (fact.mayRun) return step(record, 'reach-member', open('member'), member)
  const subject = subjectOf(record, facts, member, fact)
  const verb = repairVerbOf(subject, facts.verbs)
  const repair =
    verb === null || (lacksHostAccess(record, member) && (verb === 'start' || verb === 'rejoin'))
      ? manualStep(record, member, subject, open(verb ? 'host-access' : 'member'))
      : plannedStep(record, member, subject, verb)
  const effect = EFFECTS[repair.code]
  return effect ? { ...repair, effect } : repair
}

/**
 * A rejoin may discard data, although a password or a setting may be all that is wrong. Without a failover, only an
 * outdated epoch speaks for one, and only once the member's log has been read.
 */
function awaitsEvidence(record: Account, { isRecent, advice }: SymptomFact, member: NamedMember): boolean {
  const { failover, diagnosis } = record
  const { state, isConnecting } = factOf(record, member) ?? {}
  // A former primary that has a source has been demoted already, so a rejoin would meet the same obstacle.
  const isDemoted = isConnecting === true && failover?.from === member.name
  if ((state === 'catching-up' || isDemoted) && advice === 'advice.standby.detached') return true
  const isUnread = diagnosis?.unread.some(({ code, members }) => code === 'pending' && members.includes(member.name))
  return (
    !failover &&
    state === 'not-replicating' &&
    (advice === 'advice.standby.detached' || isRecent === true || isUnread === true)
  )
}

/** A member also rejects the right password when it is ill, as with a full disk. */
export const rejectsLoginAlone = ({ advice, isOnlyMember }: SymptomFact): boolean =>
  advice === 'advice.fix-login' && isOnlyMember === true

/** A member that was added and never started seems to hang. */
export const isUnstarted = ({ advice }: SymptomFact): boolean => engineRuleAdvising(advice)?.verb === 'remove'

/** The step that runs the verb of a symptom's rule; null where that is not offered, or not certainly right. */
function verbStep(record: Account, symptom: SymptomFact, member: NamedMember | null): Proposal | null {
  const { code, advice, parameters, lock } = symptom
  const rule = engineRuleAdvising(advice)
  const isSpaceAlarm = advice === 'advice.alarm.nospace' || advice === 'advice.alarm.still-armed'
  const verb = isSpaceAlarm ? 'free-space' : (rule ?? sharedRule(code))?.verb
  if (verb === 'terminate') return terminateStep(record, member, lock?.sessionId)
  const { behind: other, isHeir } = factOf(record, member) ?? {}
  // It lacks the writes of the last primary, which confirming it would give up.
  if (verb === 'confirm-primary' && 'last' in parameters && !isHeir)
    return step(record, 'isolate-member', open('topology'), member)
  if (verb === 'confirm-primary' && other !== undefined)
    return { ...step(record, 'stop-copy', open('topology'), member, { other }), code: 'isolate-member' }
  if (verb === undefined || !offers(record, verb)) return null
  if (verb === 'free-space') return freeSpaceStep(record)
  if (verb === 'bootstrap') return step(record, verb, operation(verb))
  if (verb === 'restart') return step(record, 'restart-all', operation(verb, { all: true }))
  if (member === null || 'manager' in parameters) return null
  if (verb === 'confirm-primary')
    return { ...step(record, verb, operation(verb, { member: member.nodeId }), member), effect: 'confirms' }
  if (verb === 'rejoin' && awaitsEvidence(record, symptom, member))
    return step(record, 'read-log', open('logs'), member)
  if (verb === 'rejoin' && !lacksHostAccess(record, member)) return repairStep(record, { ...member, state: 'diverged' })
  // Only a slot that is already invalid can be dropped without harm.
  if (verb !== 'drop-slot' || alertRuleAdvising(advice)?.severity !== 'critical') return null
  const slot = String(parameters['subject'])
  return step(record, verb, operation(verb, { member: member.nodeId, slot }), member, { slot })
}

/** Of several primaries, the step is about the one that has to give way. */
function subjectIdOf({ facts }: Account, { code, nodeIds }: SymptomFact): string | undefined {
  const rival = facts?.members.find(({ nodeId, isRival }) => isRival && nodeIds.includes(nodeId))
  return code === 'two-primaries' && rival ? rival.nodeId : nodeIds[0]
}

const RUN_REQUESTS: Readonly<Record<string, 'continue' | 'undo' | 'show' | 'wait'>> = {
  'advice.unfinished.wait': 'wait',
  'advice.unfinished.auto-continue': 'continue',
  'advice.unfinished.continue': 'continue',
  'advice.unfinished.decide': 'continue',
  'advice.unfinished.auto-undo': 'undo',
  'advice.unfinished.undo': 'undo',
  'advice.unfinished.overtaken': 'show',
}

/** Null unless the symptom's advice is about an unfinished operation. */
function runAction({ advice, parameters: { id } }: SymptomFact): NextAction | null {
  const request = RUN_REQUESTS[advice]
  if (request === undefined || typeof id !== 'string') return null
  return request === 'wait' ? { kind: 'wait', runId: id } : { kind: 'open', target: 'operations', run: { id, request } }
}

export function symptomStep(record: Account, symptom: SymptomFact): Proposal {
  const { code, advice, parameters } = symptom
  const rule = engineRuleAdvising(advice)
  const member = memberOf(record, subjectIdOf(record, symptom))
  if (rejectsLoginAlone(symptom)) return step(record, 'check-login', open('logs'), member)
  const reason = record.facts?.symptoms.find((each) => each.code === symptom.explainedBy && !each.explainedBy)
  if (reason?.isStall) return step(record, 'relieve-replica', open('replication'), memberOf(record, reason.nodeIds[0]))
  if (reason) return symptomStep(record, reason)
  // A lock queue that has taken every worker shows only as a stall.
  if (advice === 'advice.progress.stalled' && record.facts?.lock)
    return step(record, 'release-lock', openFor(record, 'sessions', member), member)
  const remedy = stepOfAdvice(advice)
  // The slots of a member that has failed stay assigned, so its return covers no others.
  const uncovered = record.facts?.symptoms.find((each) => stepOfAdvice(each.advice)?.code === 'cover-slots')
  if (uncovered && remedy?.code === 'restore-members') return symptomStep(record, uncovered)
  const target =
    rule?.opens ?? remedy?.opens ?? adviceTargetOf(advice) ?? (rule?.verb === 'terminate' ? 'sessions' : 'member')
  const [action, detail] = [runAction(symptom) ?? openFor(record, target, member), { key: advice, parameters }]
  const own = verbStep(record, symptom, member) ?? (remedy && namedStep(record, remedy, action, member))
  return own ? { ...own, detail } : { code, sentence: detail, clusterId: record.clusterId, member, action }
}

/** Null once the loss is acknowledged. */
export function lossStep(record: Account): NextStep | null {
  if (!record.awaitsAcknowledgement) return null
  const loss = record.losses?.findLast(hasLostWrites)
  const member = loss ? judgedLossOf(record, loss).member : null
  return loss?.onHost && isListable(loss.onHost) && !loss.isListed
    ? step(record, 'review-lost-writes', open('lost-writes'), member)
    : step(record, 'acknowledge', { kind: 'acknowledge' }, member)
}
