/** Chooses the one next step: protect the data, remove the cause, restore writes, repair, then account for losses. */
import { personOf } from '#contract/approvals'
import type { CauseLink } from '#contract/diagnosis'
import type { NextStep, PendingRepair, TakenAction } from '#contract/judgement'
import { restoreStoreStep } from '#contract/judgement-clusters'
import { JUDGEMENT_MESSAGES, judgementMessage } from '#contract/judgement-messages'
import { messageText, withoutManagerName } from '#core/observe'
import { stepOfCause } from '#core/observe/causes'
import { stepByCode } from '#core/observe/steps'
import { alertRuleAdvising, engineRuleAdvising, traitsOf } from '#console/engines/rule-records'
import { hasLostWrites } from '../failovers'
import type { BaseIncidentRecord } from '../incident-record'
import { memberOf, type Effects } from './effects'
import { askHosts, recoverCluster } from './cluster-down'
import { recoverMajority } from './lost-majority'
import { replaceDamagedPrimary, replacePrimary, replaceUnsavedPrimary, withStartExplained } from './lost-primary'
import { precededBy, withPrecaution } from './precautions'
import {
  causeStep,
  isUnstarted,
  lossStep,
  offers,
  open,
  repairStep,
  step,
  symptomStep,
  type Case,
  type Choice,
} from './steps'
import { afterReadingLog } from './unexplained-failure'

/** These may copy data for hours. */
const COPYING_VERBS = ['rejoin', 'reinitialize']

/** The repair of one member does not end a later stop of writes, or a split brain between others. */
function isOvertaken({ verb, atMs, subject }: TakenAction, { facts, writes }: Case): boolean {
  const repairedId = facts.members.find(({ name }) => name === subject)?.nodeId ?? ''
  const isSplit = facts.symptoms.some(({ code, nodeIds }) => code === 'two-primaries' && !nodeIds.includes(repairedId))
  const yieldsToStart = facts.verbs.includes('start') && facts.run?.blocks.includes('start') === false
  return (
    (COPYING_VERBS.includes(verb) || yieldsToStart) &&
    (isSplit || (writes.state === 'stopped' && (writes.sinceMs ?? 0) > atMs))
  )
}

const awaitOperation: Choice = (found) => {
  const { record } = found
  const running = record.actions?.findLast(({ state }) => state === 'running' || state === 'rolling-back')
  if (running === undefined || isOvertaken(running, found)) return null
  return step(record, 'await-operation', { kind: 'wait', runId: running.runId }, null, { by: personOf(running.by) })
}

const clearLabFault: Choice = ({ record, facts }) =>
  facts.symptoms.some(({ advice }) => advice === 'advice.undo') ? step(record, 'clear-fault', open('lab')) : null

/** Nothing will show that `first` was done, so the step keeps its code and leads on to the repair. */
function leadingOn(first: NextStep, repair: NextStep): NextStep {
  const sentence = judgementMessage('field.then', {
    first: messageText(first.sentence, JUDGEMENT_MESSAGES),
    second: messageText(repair.sentence, JUDGEMENT_MESSAGES),
  })
  return { ...first, sentence, member: repair.member, action: repair.action }
}

/** A copy is given up only while the primary that it would follow responds. */
function withRejoinOfCopy(isolation: NextStep, { record, facts }: Case): NextStep {
  const { member } = isolation
  if (!facts.members.some(({ nodeId, isCopy, leader }) => nodeId === member?.nodeId && isCopy && leader))
    return isolation
  const repair = member && repairStep(record, { ...member, state: 'diverged' })
  if (repair?.code === 'rejoin' && !facts.isReadOnly && !facts.run) return leadingOn(isolation, repair)
  return repair?.code === 'unblock-repair'
    ? isolation
    : { ...isolation, sentence: { ...isolation.sentence, key: 'step.isolate-copy' } }
}

const protectData: Choice = (found) => {
  const symptom = found.facts.symptoms.find(({ code }) => traitsOf(code)?.isOverriding)
  const chosen = symptom && symptomStep(found.record, symptom)
  return chosen?.code === 'isolate-member' ? withRejoinOfCopy(chosen, found) : chosen
}

/** The alerts of a split brain can end when the console loses sight of the primary, but the copy still takes writes. */
const isolateCopy: Choice = ({ record, facts }) => {
  const copy = record.keys.includes('two-primaries') ? facts.members.find(({ isCopy }) => isCopy) : undefined
  return copy && step(record, 'isolate-member', open('topology'), memberOf(record, copy.nodeId))
}

/** Until then no route leads to the new primary, and the gate lets no member follow it. */
const confirmPrimary: Choice = ({ record, facts }) => {
  const symptom = facts.symptoms.find(({ code }) => code === 'primary-unconfirmed')
  return symptom && symptomStep(record, symptom)
}

const restoreStore: Choice = ({ record, facts, causes }) => {
  // A store that is not attached shows only in the members' own reports.
  if (!facts.symptoms.some(({ code }) => code === 'dependency-down'))
    return facts.hasLeader
      ? null
      : facts.symptoms.map((each) => symptomStep(record, each)).find(({ code }) => code === 'reach-store')
  const cause = causes.find(({ clusterId, isPresent }) => clusterId !== record.clusterId && isPresent !== false)
  return (cause && causeStep(record, cause)) ?? restoreStoreStep(facts.storeId ?? record.clusterId)
}

/** The polls name the present holder of a lock, and the diagnosis the first. */
const releaseLock: Choice = ({ record, facts }) => {
  const symptom = facts.symptoms.find(({ lock }) => lock?.sessionId !== undefined)
  return symptom && symptomStep(record, symptom)
}

/** While no member leads, a former primary would take over again, without the writes of its successor. */
function revivesFormerPrimary(cause: CauseLink, { hasLeader, members }: Case['facts']): boolean {
  const wasReplaced = (id: string): boolean =>
    members.some(({ nodeId, risk }) => nodeId === id && (risk === 'superseded' || risk === 'second-primary'))
  return (
    !hasLeader && stepOfCause(cause)?.mayRevive === true && cause.nodeIds.length > 0 && cause.nodeIds.every(wasReplaced)
  )
}

const removeCause: Choice = ({ record, facts, causes, toRepair }) => {
  const repairAt = ({ nodeIds }: CauseLink): PendingRepair | undefined =>
    toRepair.find(({ nodeId, state }) => state !== 'catching-up' && nodeIds.includes(nodeId))
  const stillAils = (cause: CauseLink): boolean =>
    repairAt(cause) !== undefined ||
    facts.symptoms.some(({ nodeIds }) => nodeIds.length === 0 || nodeIds.some((id) => cause.nodeIds.includes(id)))
  const own = causes.filter((each) => each.clusterId === record.clusterId && !revivesFormerPrimary(each, facts))
  const cause =
    own.find((each) => each.isPresent && stepOfCause(each)) ??
    own.findLast((each) => each.isPresent !== false && stillAils(each))
  const removal = cause && causeStep(record, cause)
  if (!removal || (cause.isPresent && !stepOfCause(cause)?.isUnverifiable)) return removal
  // Nothing will show that the cause is gone, so the step must lead on to the repair.
  const member = repairAt(cause)
  const repair = member && (member.state === 'down' || stepOfCause(cause)?.isPreventive) && repairStep(record, member)
  if (!repair || repair.code === 'reach-member') return removal
  // A host that refuses connections is up again.
  return removal.code === 'start-host' ? repair : leadingOn(removal, repair)
}

/** For a stop that bringing a member back does not end. */
const restoreWrites: Choice = ({ record, facts, toRepair }) => {
  const down = toRepair.filter(({ state }) => state === 'down')
  const hasQuorum = !facts.symptoms.some(({ code }) => code === 'quorum-lost' || code === 'no-leader')
  const symptom = facts.symptoms.find((each) => {
    const { advice, stopsWrites, isEffect } = each
    const rule = engineRuleAdvising(advice)
    if (rule?.verb === 'bootstrap') return offers(record, 'bootstrap') && (rule.kind === 'advice' || down.length === 0)
    if (!stopsWrites || isEffect) return false
    return (
      alertRuleAdvising(advice)?.concernsSpace ??
      (down.length === 0 || (hasQuorum && stepByCode(symptomStep(record, each).code)?.freesLeader))
    )
  })
  return symptom && symptomStep(record, symptom)
}

/** While the former primary is unknown, a diverged standby has the only known copy of the lost writes. */
const saveStandby: Choice = ({ record, facts, toRepair }) => {
  const holder = toRepair.find(
    ({ nodeId, state }) =>
      (state === 'not-replicating' || state === 'diverged') &&
      record.losses?.some(({ holderId, finding }) => holderId === nodeId && finding.formerPrimaryId === null),
  )
  if (holder === undefined || !facts.hasLeader) return null
  const isolation = { ...step(record, 'isolate-standby', open('member'), holder), code: 'isolate-member' }
  const repair = repairStep(record, { ...holder, state: 'diverged' })
  return repair ? leadingOn(isolation, repair) : isolation
}

/** These bring no member back, so any other repair comes first. */
const HELD_STEPS = ['reach-member', 'unblock-repair', 'keep-down']

/** A member that merely does not replicate is left to its symptom, which may know a gentler way than a rebuild. */
const repairMember: Choice = (found) => {
  const { record, causes, toRepair } = found
  const isConnecting = (id: string): boolean =>
    found.facts.members.some((each) => each.nodeId === id && each.isConnecting)
  const needsRepair = ({ nodeId, state }: PendingRepair): boolean =>
    state !== 'not-replicating' ||
    causes.some(({ kind, nodeIds }) => kind === 'log-removed' && nodeIds.includes(nodeId)) ||
    record.losses?.some(
      (loss) => loss.finding.formerPrimaryId === nodeId && (hasLostWrites(loss) || !isConnecting(nodeId)),
    ) === true
  // Nothing tells which side of differing contents is right.
  const isDisputed = ({ nodeId }: PendingRepair): boolean =>
    record.facts?.symptoms.some(({ code, nodeIds }) => code === 'member-diverged' && nodeIds.includes(nodeId)) === true
  const steps = toRepair.flatMap((each) => (needsRepair(each) && !isDisputed(each) && repairStep(record, each)) || [])
  const first = steps.find(({ code }) => !HELD_STEPS.includes(code)) ?? steps[0]
  const unstarted = found.facts.symptoms.find(isUnstarted)
  if (unstarted && steps.length === 1 && first?.code === 'reach-member') return symptomStep(record, unstarted)
  const chosen = first && withStartExplained(first, found)
  const alternative = record.facts?.symptoms.find(({ advice }) =>
    ['advice.promote', 'advice.stop-overdue', 'advice.restore-standbys'].includes(advice),
  )
  return chosen && alternative
    ? { ...chosen, detail: { key: alternative.advice, parameters: alternative.parameters } }
    : chosen
}

const followAdvice: Choice = ({ record, facts: { symptoms } }) => symptoms[0] && symptomStep(record, symptoms[0])

/** Any other member that is left here has no primary to follow, so waiting would not repair it. */
const awaitCatchUp: Choice = ({ record, toRepair: [member] }) => {
  if (member?.state === 'catching-up') return step(record, 'await-catch-up', { kind: 'wait' }, member)
  return member && step(record, member.state === 'down' ? 'keep-down' : 'read-log', open('logs'), member)
}

/** For an incident that is open without a confirmed symptom: its members are out of sight, or it is about to end. */
function watchingStep(record: BaseIncidentRecord): NextStep {
  const { facts, wellSinceMs } = record
  const unobserved = facts?.members.find(({ isUnobserved }) => isUnobserved)
  return wellSinceMs === null && (unobserved !== undefined || facts?.writes === 'unknown')
    ? step(record, 'check-directly', open('topology'), memberOf(record, unobserved?.nodeId))
    : step(record, 'await-end', { kind: 'wait' })
}

const CHOICES = [
  awaitOperation,
  clearLabFault,
  protectData,
  restoreStore,
  askHosts,
  recoverMajority,
  recoverCluster,
  confirmPrimary,
  isolateCopy,
  releaseLock,
  replaceUnsavedPrimary,
  replaceDamagedPrimary,
  removeCause,
  replacePrimary,
  restoreWrites,
  saveStandby,
  repairMember,
  followAdvice,
  awaitCatchUp,
]

/** Adds what has to come before the chosen step. */
function withPrerequisites(chosen: NextStep, { record, facts }: Case): NextStep {
  const { code, action, member, clusterId } = chosen
  if (clusterId !== record.clusterId) return chosen
  // The logs may show that the member was the primary, and holds the only copy of some writes.
  const isStart = code === 'start-by-hand' || (action.kind === 'operation' && action.verb === 'start')
  if (isStart && facts.isCatchingUp) return step(record, 'await-logs', { kind: 'wait' }, member)
  if (action.kind === 'operation' && facts.run?.blocks.includes(action.verb)) {
    const { sentence } = precededBy('step.first.operation', chosen, personOf(facts.run.by))
    return { ...chosen, code: 'await-operation', sentence, action: { kind: 'wait', runId: facts.run.id } }
  }
  // A confirmation sends nothing to a member.
  if (action.kind === 'operation' && action.verb !== 'confirm-primary' && facts.isReadOnly)
    return precededBy('step.first.allow', chosen)
  if (!stepByCode(code)?.mayRevive) return chosen
  const atRisk = facts.members.filter(({ risk }) => risk !== undefined)
  return withPrecaution(chosen, atRisk.find(({ nodeId }) => nodeId === member?.nodeId) ?? atRisk[0])
}

/** Advice in incidents of earlier releases that belongs to no rule. This list never grows. */
const RECORDED_LOG_ADVICE = ['advice.recovering', 'advice.watch-leader', 'advice.watch-primary']

/** An earlier release has recorded only the advice of a rule. */
function recordedStep(record: BaseIncidentRecord): NextStep {
  const { cause: code, nodeIds } = record.head
  const advice = withoutManagerName((record.current ?? record.head).advice)
  if (RECORDED_LOG_ADVICE.includes(advice))
    return { ...step(record, 'read-log', open('topology')), detail: { key: advice, parameters: {} } }
  return symptomStep(record, { code, nodeIds, advice, parameters: {}, isEffect: false, stopsWrites: false })
}

export function nextStepOf(
  record: BaseIncidentRecord,
  effects: Effects,
  causes: readonly CauseLink[],
): NextStep | null {
  const { facts, untilMs } = record
  if (untilMs === null) {
    if (facts === undefined) return recordedStep(record)
    const found = { ...effects, record, facts, causes }
    for (const choose of CHOICES) {
      const chosen = choose(found)
      if (chosen) return withPrerequisites(afterReadingLog(chosen, found), found)
    }
    if (effects.writes.state === 'stopped') return step(record, 'await-writes', { kind: 'wait' })
  }
  const preventable = causes.findLast((each) => stepOfCause(each)?.isPreventive)
  return (
    lossStep(record) ??
    (preventable && causeStep(record, preventable)) ??
    (untilMs === null ? watchingStep(record) : null)
  )
}
