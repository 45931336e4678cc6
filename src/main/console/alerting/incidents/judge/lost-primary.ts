/** The steps for a group that has lost its primary: wait, start it again, or promote a replica. */
import type { NextStep } from '#contract/judgement'
import { judgementMessage } from '#contract/judgement-messages'
import { refersToManager } from '#core/observe/managers'
import { formatNames } from '#core/observe/message-builders'
import type { BaseIncidentRecord } from '../incident-record'
import type { MemberFact } from './facts'
import { precededBy, withPrecaution } from './precautions'
import { offers, open, operation, repairStep, step, type Case, type Choice } from './steps'

const FAILED_RUN_STATES = ['failed', 'rolled-back', 'halted', 'abandoned']

/** A start from before the latest stop of writes tells nothing about this one. */
function hasFailedToStart({ actions, facts }: BaseIncidentRecord, name: string): boolean {
  const last = actions?.findLast(({ verb, subject }) => verb === 'start' && subject === name)
  return last !== undefined && last.atMs >= (facts?.stop?.sinceMs ?? 0) && FAILED_RUN_STATES.includes(last.state)
}

const advises = ({ facts }: Case, key: string): boolean => facts.symptoms.some(({ advice }) => advice === key)

const canFailOver = ({ record, facts }: Case): boolean =>
  record.manager === undefined && offers(record, 'failover') && facts.takeover?.candidate !== null

const mayFailOver = (found: Case): boolean => canFailOver(found) && advises(found, 'advice.promote')

/** A member that is missing may hold later writes, so a plan refuses to promote without it. */
function afterMissingMembers(promotion: NextStep, found: Case, primary: MemberFact | undefined): NextStep {
  const { record, toRepair } = found
  const missing = toRepair.filter(({ nodeId, state }) => state === 'down' && nodeId !== primary?.nodeId)
  const start = missing
    .flatMap((each) => (hasFailedToStart(record, each.name) ? [] : (repairStep(record, each) ?? [])))
    .find(({ code }) => code === 'start')
  if (missing.length > 0) return start ?? precededBy('step.first.missing', promotion, formatNames(missing))
  return found.facts.takeover?.mayLackReplicas ? precededBy('step.first.unlisted', promotion) : promotion
}

function failoverStep(found: Case, primary: MemberFact | undefined): NextStep {
  const group = found.facts.takeover?.shard
  const action = operation('failover', group === undefined ? {} : { group })
  return afterMissingMembers(step(found.record, 'failover', action), found, primary)
}

/** Writes should not wait for the repair of a disk, and without a primary there is nothing to rebuild from. */
export const replaceDamagedPrimary: Choice = (found) => {
  const [primary] = found.facts.members
  const isDamaged =
    primary?.state === 'down' &&
    found.causes.some(
      ({ kind, nodeIds, isPresent }) =>
        (kind === 'corrupt' || kind === 'disk-error') && isPresent !== false && nodeIds.includes(primary.nodeId),
    )
  return isDamaged && mayFailOver(found) ? failoverStep(found, primary) : null
}

function takeoverStep(found: Case, primary: MemberFact): NextStep | null {
  const { record, facts } = found
  const { manager, clusterId } = record
  const { candidate, mode, shard } = facts.takeover ?? {}
  if (mode === 'automatic' && facts.stop?.outlasts !== 'failover')
    return step(record, 'await-failover', { kind: 'wait' })
  if (manager !== undefined) return step(record, 'ask-manager', open('topology'), null, { manager })
  const allowsHand = mode === 'manual' && shard === undefined
  if (canFailOver(found) && !(allowsHand && facts.isReadOnly)) return failoverStep(found, primary)
  if (!candidate || !allowsHand) return null
  const promotion = step(record, 'promote-by-hand', open('replication'), { ...candidate, clusterId })
  return afterMissingMembers(promotion, found, primary)
}

/** A primary that would return with less than its replicas hold stays down, whatever has ended it. */
export const replaceUnsavedPrimary: Choice = (found) => {
  const primary = found.facts.members.find(({ risk, mayRun }) => risk === 'sets-back' && !mayRun)
  const chosen = primary && takeoverStep(found, primary)
  return chosen && withPrecaution(chosen, primary)
}

/** A primary that can be started is better than a promotion, which may lose writes. */
export const replacePrimary: Choice = (found) => {
  const { record, facts } = found
  const { manager } = record
  if (advises(found, 'advice.watch-failover') && facts.stop?.outlasts !== 'failover')
    return step(record, 'await-failover', { kind: 'wait' })
  if (
    manager !== undefined &&
    (facts.symptoms.some(({ advice }) => refersToManager(advice)) || advises(found, 'advice.promote'))
  )
    return step(record, 'ask-manager', open('topology'), null, { manager })
  // The latest leader comes first.
  const down = facts.members.find(({ state }) => state === 'down')
  const canStart = down?.mayRun === false && down.risk !== 'superseded' && !hasFailedToStart(record, down.name)
  return !canStart && mayFailOver(found) ? failoverStep(found, down) : null
}

/** The sentences of a start that has no precaution before it. */
const PLAIN_STARTS = ['step.start', 'step.start-by-hand', 'step.start-beside-primary']

/** Says why a start comes before a failover, or that one has failed already. A precaution matters more than either. */
export function withStartExplained(chosen: NextStep, found: Case): NextStep {
  const name = chosen.member?.name
  if (name === undefined || !PLAIN_STARTS.includes(chosen.sentence.key)) return chosen
  if (hasFailedToStart(found.record, name))
    return { ...chosen, sentence: judgementMessage('step.start-again', { name }) }
  return mayFailOver(found) ? { ...chosen, sentence: judgementMessage('step.start-primary', { name }) } : chosen
}
