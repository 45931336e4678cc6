/** Applies the gate's stored verdicts to a proposed step, whether Quorate or a person would carry it out. */
import type { NamedMember, NextStep } from '#contract/judgement'
import { JUDGEMENT_MESSAGES, judgementMessage, type JudgementKey } from '#contract/judgement-messages'
import type { Text } from '#core/base'
import { messageText } from '#core/observe'
import { causeByKind, stepOfCause } from '#core/observe/causes'
import { formatNames } from '#core/observe/message-builders'
import { memberOf } from './effects'
import type { MemberFact } from './facts'
import { polledStopsOf } from '../write-stops'
import { offers, open, operation, step, type Case, type Proposal } from './steps'

/** A step that may be advised, or else what would unblock it. `isRetry`: only its last attempt stands in the way. */
export type Verdict = { readonly accepted: NextStep } | { readonly instead: NextStep | null; readonly isRetry?: true }

const FAILED_RUN_STATES = ['failed', 'rolled-back', 'halted', 'abandoned']

const PRECAUTIONS: Readonly<Record<NonNullable<MemberFact['risk']>, JudgementKey>> = {
  'sets-back': 'step.first.sets-back',
  superseded: 'step.first.sets-back',
  data: 'step.first.data',
  'loses-own': 'step.first.own-writes',
  'own-writes': 'step.first.own-writes',
  'second-primary': 'step.first.second-primary',
  role: 'step.first.role',
}

/** The step keeps its code and its action. */
export const precededBy = <Step extends NextStep>(key: JudgementKey, chosen: Step, name = ''): Step => ({
  ...chosen,
  precautions: [key.replace('step.first.', ''), ...(chosen.precautions ?? [])],
  sentence: judgementMessage(key, { name, step: messageText(chosen.sentence, JUDGEMENT_MESSAGES) }),
})

const after = (first: Text, chosen: NextStep): NextStep => ({
  ...chosen,
  sentence: judgementMessage('field.then', { first, second: messageText(chosen.sentence, JUDGEMENT_MESSAGES) }),
})

const factsOf = ({ facts }: Case, ids: readonly string[] = []): MemberFact[] =>
  ids.flatMap((id) => facts.members.find(({ nodeId }) => nodeId === id) ?? [])

/** A run from before the latest stop of writes tells nothing about this one. */
function hasRunFailed({ record }: Case, verb: string, name: string | null): boolean {
  const last = record.actions?.findLast((each) => each.verb === verb && each.subject === name)
  return (
    last !== undefined &&
    last.atMs >= (polledStopsOf(record).at(-1)?.sinceMs ?? 0) &&
    FAILED_RUN_STATES.includes(last.state)
  )
}

const hasLoggedFailedStart = ({ record }: Case, nodeId: string): boolean =>
  record.diagnosis?.chain.some(
    ({ kind, nodeIds, isPresent }) =>
      (kind === 'start-failed' || causeByKind(kind)?.prevents === 'start') &&
      isPresent !== false &&
      nodeIds.includes(nodeId),
  ) === true

export const refusalOf = ({ facts }: Case, verb: string, nodeId: string | null) =>
  facts.refusals?.find((each) => each.verb === verb && each.memberId === nodeId)

/** A refused plan counts only if the member's data is in doubt too. Otherwise its obstacle is worth removing. */
export const canStart = (found: Case, { nodeId, name, mayRun, risk }: MemberFact): boolean =>
  !mayRun && !hasRunFailed(found, 'start', name) && !(risk !== undefined && refusalOf(found, 'start', nodeId))

/** Earlier releases stored `second-primary` also for a primary whose successor is down. */
export const wouldLoseWrites = ({ risk, leader }: MemberFact): boolean =>
  risk === 'sets-back' || risk === 'superseded' || (risk === 'second-primary' && leader === null)

/** While no member leads, the operator can give up the member that the step waits for. */
function withWayOut(chosen: NextStep, member: MemberFact | undefined, { record, facts }: Case): NextStep {
  if (member?.state !== 'down' || facts.hasLeader || member.isDeclaredLost || !offers(record, 'declare-lost'))
    return chosen
  const action = operation('declare-lost', { member: member.nodeId })
  return { ...chosen, wayOut: step(record, 'declare-lost', action, named(member, record)) }
}

/**
 * Beside a leader, the operator can retire the member that stays down. Only engines with a promoted primary offer
 * `declare-lost`; the `remove` of the others changes a quorum, and is no way out of an incident.
 */
export function withRetirement(chosen: NextStep, { record, facts }: Case): NextStep {
  const down = facts.members.filter(({ state, isWatcher }) => state === 'down' && !isWatcher)
  const member = down.find(({ nodeId }) => nodeId === chosen.member?.nodeId)
  const isOffered = facts.hasLeader && offers(record, 'remove') && offers(record, 'declare-lost')
  if (!member || !isOffered || chosen.wayOut || chosen.action.kind === 'wait' || facts.writes === 'refused')
    return chosen
  const action = operation('remove', { member: member.nodeId })
  return { ...chosen, wayOut: step(record, 'retire', action, named(member, record)) }
}

const named = ({ nodeId, name }: MemberFact, { clusterId }: Case['record']): NamedMember => ({
  clusterId,
  nodeId,
  name,
})

/** The member stays down, until the one that holds more has returned or taken over. */
function keepDown(member: MemberFact, found: Case): NextStep {
  const { record } = found
  const holder = factsOf(found, member.holderIds).find(({ state }) => state === 'down')
  if (holder === undefined) {
    const kept = step(record, 'keep-down', open('topology'), named(member, record))
    return member.risk ? precededBy(PRECAUTIONS[member.risk], kept, member.name) : kept
  }
  const waiting = step(record, 'restore-holder', open('member'), named(holder, record), { other: member.name })
  return withWayOut(waiting, holder, found)
}

function withForfeits(chosen: NextStep, member: MemberFact, found: Case): NextStep {
  const forfeited = factsOf(found, member.forfeitedIds)
  return forfeited.length === 0 ? chosen : precededBy('step.first.forfeit', chosen, formatNames(forfeited))
}

/** The verb `start` reads the member's files, checks its role, and saves the writes that only it holds. */
function withPrecaution(chosen: NextStep, { risk, name }: MemberFact): NextStep {
  const isLeftToPlan = chosen.action.kind === 'operation' && risk !== 'data'
  return risk === undefined || isLeftToPlan ? chosen : precededBy(PRECAUTIONS[risk], chosen, name)
}

/** A return that is in doubt waits for the safe return of a member that may hold more. */
function hasSaferWay({ risk, holderIds }: MemberFact, found: Case): boolean {
  const canResume = ({ nodeId }: MemberFact): boolean =>
    found.causes.some((each) => each.isPresent && each.nodeIds.includes(nodeId) && stepOfCause(each)?.mayRevive)
  const canReturn = (each: MemberFact): boolean =>
    each.state === 'down' && each.risk === undefined && (canStart(found, each) || canResume(each))
  return risk === 'data' && factsOf(found, holderIds).some(canReturn)
}

/** True if the member's data is in doubt, or holds up the return of another. */
const isAwaited = ({ nodeId, risk }: MemberFact, { facts }: Case): boolean =>
  risk !== undefined || facts.members.some(({ holderIds }) => holderIds?.includes(nodeId))

function onStart(proposal: Proposal, member: MemberFact, found: Case): Verdict {
  const { record } = found
  const { nodeId, name, startObjection, undoes } = member
  if (wouldLoseWrites(member)) return { instead: keepDown(member, found) }
  const guarded = (chosen: NextStep): NextStep => {
    const careful = withForfeits(withPrecaution(chosen, member), member, found)
    return undoes ? after(undoes, careful) : careful
  }
  if (startObjection) {
    const blocked = step(record, 'unblock-start', open('member'), named(member, record), { reason: startObjection })
    return { instead: withWayOut(blocked, member, found) }
  }
  const again = { ...proposal, sentence: judgementMessage('step.start-again', { name }) }
  if (hasRunFailed(found, 'start', name) && !proposal.followsChange)
    return { instead: withWayOut(guarded(again), member, found), isRetry: true }
  // Clients can write to a log, so a line in it never leads on to a step that loses writes.
  const isReworded = hasLoggedFailedStart(found, nodeId) && !record.diagnosis?.quotedNodeIds?.includes(nodeId)
  const careful = guarded(isReworded && !proposal.followsChange ? again : proposal)
  // The failure of a plain start through Quorate changes the step by itself.
  const isPlain = proposal.action.kind === 'operation' && proposal.code === 'start' && !isAwaited(member, found)
  const chosen = isPlain ? careful : withWayOut(careful, member, found)
  return hasSaferWay(member, found) ? { instead: chosen } : { accepted: chosen }
}

/** Nothing can be checked or copied on a member that is out of reach. */
function withPrecautionOnceReached(chosen: NextStep, member: MemberFact): NextStep {
  if (chosen.code !== 'reach-member' || member.risk === undefined) return withPrecaution(chosen, member)
  const returning = { ...chosen, sentence: judgementMessage('step.let-return', { name: member.name }) }
  return after(messageText(chosen.sentence, JUDGEMENT_MESSAGES), withPrecaution(returning, member))
}

/** A member that hangs keeps the data in its memory, so only a later term speaks against its return. */
function onResume(proposal: Proposal, members: readonly MemberFact[], found: Case): Verdict {
  const refused = members.filter((each) => wouldLoseWrites(each) || each.isDeclaredLost)
  const [first] = refused
  if (first && refused.length === members.length)
    return { instead: first.isDeclaredLost ? null : keepDown(first, found) }
  const member = first ?? members.find(({ risk }) => risk !== undefined) ?? members[0]
  if (member === undefined) return { accepted: proposal }
  const careful = withForfeits(withPrecautionOnceReached(proposal, member), member, found)
  const chosen = proposal.member ? withWayOut(careful, member, found) : careful
  return proposal.member && hasSaferWay(member, found) ? { instead: chosen } : { accepted: chosen }
}

function onFollow(proposal: Proposal, member: MemberFact, found: Case): Verdict {
  const { record, facts } = found
  const { objection, leader, state } = member
  if (objection)
    return { instead: step(record, 'unblock-repair', open('topology'), named(member, record), { reason: objection }) }
  // A cluster without a single leader can still be copied from by hand, as long as it accepts writes.
  if (leader !== null || (proposal.action.kind !== 'operation' && facts.hasLeader)) return { accepted: proposal }
  return { instead: state === 'down' ? keepDown(member, found) : null }
}

/** A plan refuses to promote while a member that may hold later writes is missing. */
function onPromotion(proposal: Proposal, found: Case): Verdict {
  const { takeover, members } = found.facts
  const primary = members.find(({ nodeId }) => nodeId === takeover?.primaryId)
  const missing = factsOf(found, takeover?.missingIds).filter((each) => each !== primary)
  const checked =
    missing.length > 0
      ? precededBy('step.first.missing', proposal, formatNames(missing))
      : takeover?.mayLackReplicas
        ? precededBy('step.first.unlisted', proposal)
        : proposal
  const isUnfit = primary?.risk === 'sets-back' && !primary.mayRun
  return { accepted: isUnfit ? precededBy('step.first.sets-back', checked, primary.name) : checked }
}

function onEffect(proposal: Proposal, found: Case): Verdict {
  const { effect } = proposal
  if (effect === undefined || proposal.clusterId !== found.record.clusterId) return { accepted: proposal }
  if (effect === 'promotes') return onPromotion(proposal, found)
  const members = found.facts.members.filter(({ nodeId, state, isUnobserved }) =>
    proposal.member ? nodeId === proposal.member.nodeId : state === 'down' || isUnobserved,
  )
  if (effect === 'resumes') return onResume(proposal, members, found)
  const [member] = members
  if (member === undefined) return { accepted: proposal }
  if (effect === 'confirms') return { accepted: withForfeits(withPrecaution(proposal, member), member, found) }
  if (member.isDeclaredLost) return { instead: null }
  return effect === 'starts' ? onStart(proposal, member, found) : onFollow(proposal, member, found)
}

/** A plan that was refused, or a run that has failed, is not advised again until something has changed. */
function afterAttempts(chosen: NextStep, found: Case): Verdict {
  const { action, member } = chosen
  if (action.kind !== 'operation') return { accepted: chosen }
  const nodeId = action.input.member ?? null
  const refusal = refusalOf(found, action.verb, nodeId)
  if (refusal?.isUnknown) return { accepted: after(refusal.reason, chosen) }
  if (refusal) return { instead: after(refusal.reason, chosen), isRetry: true }
  const subject = nodeId === null ? null : (memberOf(found.record, nodeId) ?? member)?.name
  const hasFailed = action.verb !== 'start' && hasRunFailed(found, action.verb, subject ?? null)
  return hasFailed ? { instead: precededBy('step.first.failed', chosen), isRetry: true } : { accepted: chosen }
}

export function verdictOn(proposal: Proposal, found: Case): Verdict {
  const verdict = onEffect(proposal, found)
  return 'accepted' in verdict ? afterAttempts(verdict.accepted, found) : verdict
}
