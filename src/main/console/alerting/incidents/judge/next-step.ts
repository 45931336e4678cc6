/** Chooses the one next step: protect the data, remove the cause, restore writes, repair, then account for losses. */
import { personOf } from '#contract/approvals'
import { type CauseLink } from '#contract/diagnosis'
import type { JudgedCause, NextStep, PendingRepair, TakenAction } from '#contract/judgement'
import { restoreStoreStep } from '#contract/judgement-clusters'
import { JUDGEMENT_MESSAGES, judgementMessage } from '#contract/judgement-messages'
import { isDecision } from '#contract/plans'
import { messageText } from '#core/observe'
import { backgroundKeyOf, causeByKind, isMismatch, stepOfCause } from '#core/observe/causes'
import { stepByCode } from '#core/observe/steps'
import { alertRuleAdvising, engineRuleAdvising, traitsOf } from '#console/engines/rule-records'
import { hasLostWrites } from '../failovers'
import type { Account } from '../account'
import { memberOf, stillRunningOf, type Effects } from './effects'
import { undoChange } from './changes'
import { askHosts, recoverCluster } from './cluster-down'
import { recoverMajority } from './lost-majority'
import { replacePrimary, replaceUnfitPrimary, withStartExplained } from './lost-primary'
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
  published,
  type Proposal,
} from './steps'
import { afterReadingLog } from './unexplained-failure'
import { precededBy, refusalOf, verdictOn, withRetirement, type Verdict } from './verdicts'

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
  if (running === undefined || isOvertaken(running, found)) return []
  return [step(record, 'await-operation', { kind: 'wait', runId: running.runId }, null, { by: personOf(running.by) })]
}

/** The voters that a forced cluster has left behind would form a second one. */
const keepAbandonedDown: Choice = ({ record, toRepair, writes }) => {
  if (!record.losses?.some(({ isForced }) => isForced) || writes.state === 'stopped') return []
  const member = toRepair.find(({ state }) => state === 'down')
  const [advice, settling] = [judgementMessage('advice.loss-forced'), lossStep(record)]
  if (settling) return [{ ...settling, detail: advice }]
  return [member && { ...step(record, 'keep-down', open('topology'), member), sentence: advice }]
}

const clearLabFault: Choice = ({ record, facts }) =>
  facts.symptoms.some(({ advice }) => advice === 'advice.undo') ? [step(record, 'clear-fault', open('lab'))] : []

/** Nothing will show that `first` was done, so the step keeps its code and leads on to the repair. */
function leadingOn(first: Proposal, repair: Proposal): Proposal {
  const sentence = judgementMessage('field.then', {
    first: messageText(first.sentence, JUDGEMENT_MESSAGES),
    second: messageText(repair.sentence, JUDGEMENT_MESSAGES),
  })
  return { ...first, ...repair, code: first.code, sentence, followsChange: true }
}

/** A copy is given up only while the primary that it would follow responds. */
function* isolationsOf(isolation: Proposal, { record, facts }: Case): Iterable<Proposal> {
  const { member } = isolation
  const copy = facts.members.find(({ nodeId, isCopy, leader }) => nodeId === member?.nodeId && isCopy && leader)
  const repair = copy && member && repairStep(record, { ...member, state: 'diverged' })
  if (repair?.code === 'rejoin' && !facts.isReadOnly && !facts.run) yield leadingOn(isolation, repair)
  yield copy && !copy.objection
    ? { ...isolation, sentence: { ...isolation.sentence, key: 'step.isolate-copy' } }
    : isolation
}

const protectData: Choice = (found) => {
  const symptom = found.facts.symptoms.find(({ code }) => traitsOf(code)?.isOverriding)
  const chosen = symptom && symptomStep(found.record, symptom)
  return chosen?.code === 'isolate-member' ? isolationsOf(chosen, found) : [chosen]
}

/** The alerts of a split brain can end when the console loses sight of the primary, but the copy still takes writes. */
const isolateCopy: Choice = ({ record, facts }) => {
  const copy = record.keys.includes('two-primaries') ? facts.members.find(({ isCopy }) => isCopy) : undefined
  return [copy && step(record, 'isolate-member', open('topology'), memberOf(record, copy.nodeId))]
}

/** Until then no route leads to the new primary, and the gate lets no member follow it. */
const confirmPrimary: Choice = ({ record, facts }) => {
  const symptom = facts.symptoms.find(({ code }) => code === 'primary-unconfirmed')
  return [symptom && symptomStep(record, symptom)]
}

const restoreStore: Choice = ({ record, facts, causes }) => {
  // A store that is not attached shows only in the members' own reports.
  if (!facts.symptoms.some(({ code }) => code === 'dependency-down'))
    return facts.hasLeader
      ? []
      : facts.symptoms.map((each) => symptomStep(record, each)).filter(({ code }) => code === 'reach-store')
  const cause = causes.find(({ clusterId, isPresent }) => clusterId !== record.clusterId && isPresent !== false)
  return [(cause && causeStep(record, cause)) ?? restoreStoreStep(facts.storeId ?? record.clusterId)]
}

/** Neither a start nor a recovery helps members that are running, and that a mismatch keeps apart. */
const correctMismatch: Choice = ({ record, causes }) =>
  causes
    .filter(({ kind, clusterId, isPresent }) => isMismatch(kind) && clusterId === record.clusterId && isPresent)
    .map((cause) => causeStep(record, cause))

/** The polls name the present holder of a lock, and the diagnosis the first. */
const releaseLock: Choice = ({ record, facts }) => {
  const symptom = facts.symptoms.find(({ lock }) => lock?.sessionId !== undefined)
  return [symptom && symptomStep(record, symptom)]
}

/** Returns the link which shows that the member's container is running, so that it cannot be started. */
const idleContainerOf = ({ diagnosis }: Account, nodeId = ''): CauseLink | undefined =>
  diagnosis?.chain.findLast(
    ({ kind, nodeIds, isPresent }) => kind === 'no-server' && nodeIds.includes(nodeId) && isPresent !== false,
  )

function withoutFutileStart(proposal: Proposal, { record }: Case): Proposal {
  const { effect, member } = proposal
  const idle = effect === 'starts' && member ? idleContainerOf(record, member.nodeId) : undefined
  return (idle && member && causeStep(record, { ...idle, nodeIds: [member.nodeId] })) ?? proposal
}

function* removeCause({ record, facts, causes, toRepair }: Case): Iterable<Proposal | null> {
  const repairAt = ({ nodeIds }: CauseLink): PendingRepair | undefined =>
    toRepair.find(({ nodeId, state }) => state !== 'catching-up' && nodeIds.includes(nodeId))
  const isStillFaulty = (cause: CauseLink): boolean =>
    repairAt(cause) !== undefined ||
    facts.symptoms.some(({ nodeIds }) => nodeIds.length === 0 || nodeIds.some((id) => cause.nodeIds.includes(id)))
  const own = causes.filter(({ clusterId }) => clusterId === record.clusterId)
  const latest = own.findLast((each) => each.isPresent !== false && isStillFaulty(each))
  for (const cause of new Set([...own.filter(({ isPresent }) => isPresent), ...(latest ? [latest] : [])])) {
    const removal = causeStep(record, cause)
    const remedy = stepOfCause(cause)
    const member = repairAt(cause)
    // Nothing will show that the cause is gone, so the step must lead on to the repair.
    const leadsOn = (!cause.isPresent || remedy?.isUnverifiable) && (member?.state === 'down' || remedy?.isPreventive)
    const repair = leadsOn && member && !idleContainerOf(record, member.nodeId) ? repairStep(record, member) : null
    if (!removal || !repair || repair.code === 'reach-member') yield removal
    // A host that refuses connections is up again.
    else yield removal.code === 'start-host' ? repair : leadingOn(removal, repair)
  }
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
  return [symptom && symptomStep(record, symptom)]
}

/** While the former primary is unknown, a diverged standby has the only known copy of the lost writes. */
const saveStandby: Choice = ({ record, facts, toRepair }) => {
  const holder = toRepair.find(
    ({ nodeId, state }) =>
      (state === 'not-replicating' || state === 'diverged') &&
      record.losses?.some(({ holderId, finding }) => holderId === nodeId && finding.formerPrimaryId === null),
  )
  if (holder === undefined || !facts.hasLeader) return []
  const isolation = { ...step(record, 'isolate-standby', open('member'), holder), code: 'isolate-member' }
  const repair = repairStep(record, { ...holder, state: 'diverged' })
  return [repair && leadingOn(isolation, repair), isolation]
}

const ALTERNATIVES = ['advice.promote', 'advice.stop-overdue', 'advice.restore-standbys']

/** A member that merely does not replicate is left to its symptom, which may know a gentler way than a rebuild. */
const repairMember: Choice = (found) => {
  const { record, facts, causes, toRepair } = found
  const isConnecting = (id: string): boolean => facts.members.some((each) => each.nodeId === id && each.isConnecting)
  const needsRepair = ({ nodeId, state }: PendingRepair): boolean =>
    state !== 'not-replicating' ||
    causes.some(({ kind, nodeIds }) => kind === 'log-removed' && nodeIds.includes(nodeId)) ||
    record.losses?.some(
      (loss) => loss.finding.formerPrimaryId === nodeId && (hasLostWrites(loss) || !isConnecting(nodeId)),
    ) === true
  // Nothing tells which side of differing contents is right.
  const isDisputed = ({ nodeId }: PendingRepair): boolean =>
    facts.symptoms.some(({ code, nodeIds }) => code === 'member-diverged' && nodeIds.includes(nodeId))
  const steps = toRepair.flatMap((each) => (needsRepair(each) && !isDisputed(each) && repairStep(record, each)) || [])
  // A member whose start is refused beside a leader may still rejoin it.
  const rejoins = toRepair
    .filter(({ nodeId }) => facts.hasLeader && refusalOf(found, 'start', nodeId)?.isUnknown === false)
    .map((each) => repairStep(record, { ...each, state: 'not-replicating' }))
  const unstarted = facts.symptoms.find(isUnstarted)
  if (unstarted && steps.length === 1 && steps[0]?.code === 'reach-member') return [symptomStep(record, unstarted)]
  const alternative = facts.symptoms.find(({ advice }) => ALTERNATIVES.includes(advice))
  const detail = alternative && { key: alternative.advice, parameters: alternative.parameters }
  // A member that is out of reach cannot be repaired yet, so any other comes first.
  const proposals = steps
    .sort((one, other) => Number(one.code === 'reach-member') - Number(other.code === 'reach-member'))
    .map((each) => ({ ...withStartExplained(each, found), ...(detail && { detail }) }))
  return [...proposals, ...rejoins]
}

const restoreBackup: Choice = ({ record, facts: { members, hasLeader, takeover } }) =>
  !hasLeader && !takeover?.candidate && members.some(({ isDeclaredLost }) => isDeclaredLost)
    ? [step(record, 'restore-backup', open('topology'))]
    : []

/** The advice of a rule would take such a member for stopped. */
const awaitJoin: Choice = ({ record }) => {
  const waiting = stillRunningOf(record)
  return [waiting && causeStep(record, waiting)]
}

const followAdvice: Choice = ({ record, facts: { symptoms } }) => [symptoms[0] && symptomStep(record, symptoms[0])]

/** Any other member that is left here has no primary to follow, so waiting would not repair it. */
const awaitCatchUp: Choice = ({ record, toRepair: [member] }) => {
  if (member?.state === 'catching-up') return [step(record, 'await-catch-up', { kind: 'wait' }, member)]
  return [member && step(record, member.state === 'down' ? 'keep-down' : 'read-log', open('logs'), member)]
}

/** For an incident that is open without a confirmed symptom: its members are out of sight, or it is about to end. */
function watchingStep(record: Account): NextStep {
  const { facts, wellSinceMs } = record
  const unobserved = facts?.members.find(({ isUnobserved }) => isUnobserved)
  return wellSinceMs === null && (unobserved !== undefined || facts?.writes === 'unknown')
    ? step(record, 'check-directly', open('topology'), memberOf(record, unobserved?.nodeId))
    : step(record, 'await-end', { kind: 'wait' })
}

const REMEDIES: readonly Choice[] = [
  awaitOperation,
  clearLabFault,
  protectData,
  keepAbandonedDown,
  restoreStore,
  correctMismatch,
  askHosts,
  recoverMajority,
  recoverCluster,
  confirmPrimary,
  isolateCopy,
  releaseLock,
  undoChange,
  replaceUnfitPrimary,
  removeCause,
  replacePrimary,
  restoreWrites,
  saveStandby,
  repairMember,
]
/** These know less than a remedy that is blocked. */
const FALLBACKS: readonly Choice[] = [restoreBackup, awaitJoin, followAdvice, awaitCatchUp]

/** Adds what has to come before the chosen step. */
function withPrerequisites(chosen: NextStep, { effect }: Proposal, { record, facts }: Case): NextStep {
  const { action, member, clusterId } = chosen
  if (clusterId !== record.clusterId) return chosen
  // Logs and files may show that the member lacks writes, or holds the only copy of some.
  if (effect === 'starts' && facts.isCatchingUp) return step(record, 'await-logs', { kind: 'wait' }, member)
  if (effect === 'starts' && facts.isReadingFiles) return step(record, 'await-files', { kind: 'wait' }, member)
  if (action.kind === 'open' && action.run && action.run.request !== 'show' && facts.isReadOnly)
    return precededBy('step.first.allow', chosen)
  if (action.kind !== 'operation') return chosen
  if (facts.run?.blocks.includes(action.verb)) {
    const { sentence } = precededBy('step.first.operation', chosen, personOf(facts.run.by))
    return { ...chosen, code: 'await-operation', sentence, action: { kind: 'wait', runId: facts.run.id } }
  }
  return facts.isReadOnly && !isDecision(action.verb) ? precededBy('step.first.allow', chosen) : chosen
}

/** Returns the first proposal that the gate accepts, or else what unblocks one, preferably after a failed attempt. */
function firstAccepted(choices: readonly Choice[], found: Case): NextStep | undefined {
  const blocked: (Exclude<Verdict, { accepted: NextStep }> & { proposal: Proposal })[] = []
  for (const choose of choices)
    for (const proposed of choose(found)) {
      if (!proposed) continue
      const proposal = withoutFutileStart(proposed, found)
      const verdict = verdictOn(proposal, found)
      if ('accepted' in verdict) return withPrerequisites(afterReadingLog(verdict.accepted, found), proposal, found)
      if (verdict.instead) blocked.push({ ...verdict, proposal })
    }
  const first = blocked.find(({ isRetry }) => isRetry) ?? blocked[0]
  return first?.instead ? withPrerequisites(afterReadingLog(first.instead, found), first.proposal, found) : undefined
}

/** The end of a file is no end of the fault, so its remedy still holds. No page shows such a cluster. */
function stepForFiles(record: Account, causes: readonly CauseLink[]): Proposal {
  const { diagnosis, untilMs, past } = record
  // A member that is still down needs a start that succeeds, whatever has ended it.
  const obstacle = causes.findLast(({ kind }) => causeByKind(kind)?.prevents === 'start' && untilMs === past?.gap.toMs)
  const cause = obstacle ?? causes[0] ?? diagnosis?.chain.find(({ kind }) => causeByKind(kind)?.repair)
  const lasting = cause?.isPresent === false ? undefined : cause
  const { leaves, background } = causeByKind(lasting?.kind ?? '') ?? {}
  // A console would repair such a member by an operation, which its background describes.
  const detail = lasting && leaves && background && { detail: { key: backgroundKeyOf(lasting.kind), parameters: {} } }
  const chosen = (lasting && causeStep(record, lasting)) ?? {
    ...step(record, 'check-present', { kind: 'wait' }),
    ...detail,
  }
  return { ...chosen, action: { kind: 'wait' } }
}

function proposedStep(
  record: Account,
  effects: Effects,
  causes: readonly CauseLink[],
  cause: JudgedCause | null,
): Proposal | null {
  const { facts, untilMs, source } = record
  if (source === 'files') return stepForFiles(record, causes)
  if (untilMs === null && facts !== undefined) {
    // A member that is only cut off needs no repair of its own.
    const toRepair = effects.toRepair.filter(({ state }) => state !== 'cut-off')
    const found = { ...effects, toRepair, record, facts, causes, cause }
    const chosen = firstAccepted(REMEDIES, found) ?? firstAccepted(FALLBACKS, found)
    if (chosen) return withRetirement(chosen, found)
    if (effects.writes.state === 'stopped') return step(record, 'await-writes', { kind: 'wait' })
  }
  if (record.abandonedKeys?.length)
    return (
      lossStep(record) ?? step(record, 'check-directly', open('topology'), memberOf(record, record.head.nodeIds[0]))
    )
  const preventable = causes.findLast((each) => stepOfCause(each)?.isPreventive)
  return (
    lossStep(record) ??
    (preventable && causeStep(record, preventable)) ??
    (untilMs === null ? watchingStep(record) : null)
  )
}

export function nextStepOf(...given: Parameters<typeof proposedStep>): NextStep | null {
  const chosen = proposedStep(...given)
  return chosen && published(chosen)
}
