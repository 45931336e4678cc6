/** Words the step for one cause, symptom, member or loss. `next-step.ts` chooses among them. */
import { CAUSE_MESSAGES } from '#contract/cause-messages'
import type { CauseLink } from '#contract/diagnosis'
import type { NamedMember, NextAction, NextStep, PendingRepair } from '#contract/judgement'
import { JUDGEMENT_MESSAGES, judgementMessage } from '#contract/judgement-messages'
import { isListable } from '#contract/lost-writes'
import type { VerbInput } from '#contract/plans'
import { repairVerbOf } from '#contract/repair-choice'
import { sharedRule, type LocalizedMessage } from '#core/observe'
import { adviceTargetOf, type AdviceTarget } from '#core/observe/advice-targets'
import { hasLostWrites } from '../failovers'
import type { BaseIncidentRecord } from '../incident-record'
import { judgedLossOf, memberOf } from './effects'
import type { SymptomFact } from './facts'
import { REMEDY_BY_ADVICE, REMEDY_BY_CAUSE, type NamedRemedy, type StepCode } from './remedies'
import { engineRuleAdvising } from './rules'

export const open = (target: AdviceTarget): NextAction => ({ kind: 'open', target })
export const operation = (verb: string, input: VerbInput = {}): NextAction => ({ kind: 'operation', verb, input })
export const offers = ({ facts }: BaseIncidentRecord, verb: string): boolean => facts?.verbs.includes(verb) === true

const MEMBER_TARGETS: readonly AdviceTarget[] = ['member', 'logs', 'sessions']

/** A member's page needs a member, and only the engines that can end sessions list them. */
function openFor(record: BaseIncidentRecord, target: AdviceTarget, member: NamedMember | null): NextAction {
  if (member === null && MEMBER_TARGETS.includes(target)) return open('topology')
  return open(target === 'sessions' && !offers(record, 'terminate') ? 'logs' : target)
}

export const step = (
  { clusterId }: Pick<BaseIncidentRecord, 'clusterId'>,
  code: StepCode,
  action: NextAction,
  member: NamedMember | null = null,
  parameters: LocalizedMessage['parameters'] = {},
): NextStep => ({
  code,
  sentence: judgementMessage(`step.${code}`, {
    name: member?.name ?? JUDGEMENT_MESSAGES['field.the-members'],
    ...parameters,
  }),
  clusterId,
  member: member && { clusterId, nodeId: member.nodeId, name: member.name },
  action,
})

export const remedyFor = ({ kind, sentence }: CauseLink): NamedRemedy | undefined =>
  REMEDY_BY_CAUSE.get(sentence.key.slice('diagnosis.'.length)) ?? REMEDY_BY_CAUSE.get(kind)

const remedyAdvisedBy = ({ advice }: SymptomFact): NamedRemedy | undefined =>
  REMEDY_BY_ADVICE.get(advice.replace(engineRuleAdvising(advice) ? /^advice\.[^.]+\./ : /^advice\./, ''))

function terminateStep(record: BaseIncidentRecord, member: NamedMember | null, session?: string): NextStep | null {
  if (member === null || session === undefined || !offers(record, 'terminate')) return null
  // Ids are reused, and the reference in the evidence matches no later session.
  const ref = record.diagnosis?.chain.findLast(
    ({ nodeIds, sentence }) => nodeIds.includes(member.nodeId) && sentence.parameters['session'] === session,
  )?.sentence.parameters['ref']
  const input = { member: member.nodeId, session: String(ref ?? session) }
  return step(record, 'terminate', operation('terminate', input), member, { session })
}

function freeSpaceStep(record: BaseIncidentRecord): NextStep {
  const alarms = record.facts?.symptoms.filter(({ code }) => code === 'engine-alarm') ?? []
  const isFreed = alarms.length > 0 && alarms.every(({ advice }) => advice === 'advice.alarm.still-armed')
  return { ...step(record, isFreed ? 'disarm-alarm' : 'free-space', operation('free-space')), code: 'free-space' }
}

export function causeStep(record: BaseIncidentRecord, cause: CauseLink): NextStep | null {
  const [remedy, { kind, clusterId, nodeIds, sentence }] = [remedyFor(cause), cause]
  if (remedy === undefined) return null
  const isOwn = clusterId === record.clusterId
  const member = isOwn ? memberOf(record, nodeIds[0]) : null
  const { names, session, command = '' } = sentence.parameters
  if (kind === 'quota' && isOwn && offers(record, 'free-space')) return freeSpaceStep(record)
  // A holder that is only inferred is not one to terminate unseen.
  const terminating = sentence.key === 'diagnosis.lock' ? terminateStep(record, member, session?.toString()) : null
  const key = `diagnosis.remedy.${kind}`
  return (
    terminating ?? {
      ...step(cause, remedy.code, openFor(record, remedy.opens, member), member, {
        command,
        ...(names && { name: names }),
      }),
      ...(key in CAUSE_MESSAGES && { detail: { key, parameters: {} } }),
    }
  )
}

const lacksHostAccess = ({ facts }: BaseIncidentRecord, { nodeId }: NamedMember): boolean =>
  facts !== undefined &&
  (facts.lacksHostAccess || facts.members.some((each) => each.nodeId === nodeId && each.lacksHostAccess))

/** Null while the member is catching up, or has no primary to rejoin. */
export function repairStep(record: BaseIncidentRecord, member: PendingRepair): NextStep | null {
  const [{ facts, losses = [], failover, cost }, { nodeId, name, state }] = [record, member]
  if (facts === undefined || state === 'catching-up') return null
  const loss = losses.findLast(({ finding }) => finding.formerPrimaryId === nodeId)
  const wasReplaced = loss ? loss.formerPrimary !== 'rejoined' : failover?.from === name && failover.to !== name
  // It would start as a primary without the writes of its successor, which may only be cut off.
  if (cost.hasPrimary && wasReplaced && !facts.hasLeader && failover?.to !== name) return null
  const isFormerPrimary = cost.hasPrimary && wasReplaced && facts.hasLeader
  const hasUnsavedWrites = loss?.onHost ? loss.onHost.state === 'on-disk' : loss && wasReplaced && hasLostWrites(loss)
  if (facts.members.some((each) => each.nodeId === nodeId && each.mayRun))
    return step(record, 'reach-member', open('member'), member)
  const verb = repairVerbOf({ state, isFormerPrimary, hasUnsavedWrites }, facts.verbs)
  if (verb === null || (lacksHostAccess(record, member) && (verb === 'start' || verb === 'rejoin'))) {
    const { manager } = record
    if (facts.isInPods && manager !== undefined && !hasUnsavedWrites)
      return step(record, 'check-pod', open('logs'), member, { manager })
    const byHand = isFormerPrimary ? 'rejoin-by-hand' : state === 'down' ? 'start-by-hand' : 'rebuild-by-hand'
    const chosen = step(
      record,
      hasUnsavedWrites ? 'save-writes' : byHand,
      open(verb ? 'host-access' : 'member'),
      member,
    )
    // It may have been replaced while nobody observed, and no plan checks a start by hand.
    return chosen.code === 'start-by-hand' && facts.hasLeader && record.head.advice === 'advice.check-old-primary'
      ? { ...chosen, sentence: judgementMessage('step.start-beside-primary', { name }) }
      : chosen
  }
  const input = { member: nodeId, ...(verb === 'rejoin' && state === 'damaged' && { rebuild: true }) }
  const wording = verb === 'start' || (verb === 'rejoin' && state !== 'damaged') ? verb : 'rebuild'
  return { ...step(record, hasUnsavedWrites ? 'save-and-rejoin' : wording, operation(verb, input), member), code: verb }
}

/** A rejoin may discard data, and the log may yet show that a password or a setting is all that is wrong. */
function awaitsEvidence(record: BaseIncidentRecord, { isRecent }: SymptomFact, { nodeId, name }: NamedMember): boolean {
  const { facts, failover, diagnosis } = record
  const isUnexplained = !failover && facts?.members.find((each) => each.nodeId === nodeId)?.state === 'not-replicating'
  const isUnread = diagnosis?.unread.some(({ code, members }) => code === 'pending' && members.includes(name))
  return isUnexplained && (isRecent === true || isUnread === true)
}

/** A member also rejects the right password when it is ill, as with a full disk. */
export const rejectsLoginAlone = ({ advice, isOnlyMember }: SymptomFact): boolean =>
  advice === 'advice.fix-login' && isOnlyMember === true

/** A member that was added and never started seems to hang. */
export const isUnstarted = ({ advice }: SymptomFact): boolean => engineRuleAdvising(advice)?.verb === 'remove'

/** The step that runs the verb of a symptom's rule; null where that is not offered, or not certainly right. */
function verbStep(record: BaseIncidentRecord, symptom: SymptomFact, member: NamedMember | null): NextStep | null {
  const { code, advice, parameters, lock } = symptom
  const rule = engineRuleAdvising(advice)
  const isSpaceAlarm = advice === 'advice.alarm.nospace' || advice === 'advice.alarm.still-armed'
  const verb = isSpaceAlarm ? 'free-space' : (rule ?? sharedRule(code))?.verb
  if (verb === 'terminate') return terminateStep(record, member, lock?.sessionId)
  // It lacks the writes of the last primary, which confirming it would give up.
  if (verb === 'confirm-primary' && 'last' in parameters)
    return step(record, 'isolate-member', open('topology'), member)
  if (verb === undefined || !offers(record, verb)) return null
  if (verb === 'free-space') return freeSpaceStep(record)
  if (verb === 'bootstrap') return step(record, verb, operation(verb))
  if (member === null || 'manager' in parameters) return null
  if (verb === 'confirm-primary') return step(record, verb, operation(verb, { member: member.nodeId }), member)
  if (verb === 'rejoin' && awaitsEvidence(record, symptom, member))
    return step(record, 'read-log', open('logs'), member)
  if (verb === 'rejoin' && !lacksHostAccess(record, member)) return repairStep(record, { ...member, state: 'diverged' })
  // Only a slot that is already invalid can be dropped without harm.
  if (verb !== 'drop-slot' || rule?.severity !== 'critical') return null
  const slot = String(parameters['subject'])
  return step(record, verb, operation(verb, { member: member.nodeId, slot }), member, { slot })
}

export function symptomStep(record: BaseIncidentRecord, symptom: SymptomFact): NextStep {
  const { code, nodeIds, advice, parameters } = symptom
  const [rule, member] = [engineRuleAdvising(advice), memberOf(record, nodeIds[0])]
  if (rejectsLoginAlone(symptom)) return step(record, 'check-login', open('logs'), member)
  const reason = record.facts?.symptoms.find((each) => each.code === symptom.explainedBy && !each.explainedBy)
  if (reason?.isStall) return step(record, 'relieve-replica', open('replication'), memberOf(record, reason.nodeIds[0]))
  if (reason) return symptomStep(record, reason)
  // A lock queue that has taken every worker shows only as a stall.
  if (advice === 'advice.progress.stalled' && record.facts?.lock)
    return step(record, 'release-lock', openFor(record, 'sessions', member), member)
  const remedy = remedyAdvisedBy(symptom)
  // The slots of a member that has failed stay assigned, so its return covers no others.
  const uncovered = record.facts?.symptoms.find((each) => remedyAdvisedBy(each)?.code === 'cover-slots')
  if (uncovered && remedy?.code === 'restore-members') return symptomStep(record, uncovered)
  const target =
    rule?.opens ?? remedy?.opens ?? adviceTargetOf(advice) ?? (rule?.verb === 'terminate' ? 'sessions' : 'member')
  const [action, detail] = [openFor(record, target, member), { key: advice, parameters }]
  const own = verbStep(record, symptom, member) ?? (remedy && step(record, remedy.code, action, member))
  return own ? { ...own, detail } : { code, sentence: detail, clusterId: record.clusterId, member, action }
}

/** Null once the loss is acknowledged. */
export function lossStep(record: BaseIncidentRecord): NextStep | null {
  if (!record.awaitsAcknowledgement) return null
  const loss = record.losses?.findLast(hasLostWrites)
  const member = loss ? judgedLossOf(record, loss).member : null
  return loss?.onHost && isListable(loss.onHost) && !loss.isListed
    ? step(record, 'review-lost-writes', open('lost-writes'), member)
    : step(record, 'acknowledge', { kind: 'acknowledge' }, member)
}
