/** Proposes what to do about a primary that is down: wait, bring it back, or promote a replica. */
import { judgementMessage } from '#contract/judgement-messages'
import { refersToManager } from '#core/observe/managers'
import type { MemberFact } from './facts'
import { causeStep, offers, open, operation, repairStep, step, type Case, type Choice, type Proposal } from './steps'
import { canStart, precededBy, wouldLoseWrites } from './verdicts'
import { polledStopsOf } from '../write-stops'

const advises = ({ facts }: Case, key: string): boolean => facts.symptoms.some(({ advice }) => advice === key)

/** The latest leader comes first among the members. */
const lostPrimaryOf = ({ facts }: Case): MemberFact | undefined => facts.members.find(({ state }) => state === 'down')

const canFailOver = ({ record, facts }: Case): boolean =>
  record.manager === undefined && offers(record, 'failover') && facts.takeover?.candidate !== null

const mayFailOver = (found: Case): boolean => canFailOver(found) && advises(found, 'advice.promote')

/** Nobody waits for a failover that lacks its quorum, that is overdue, or whose manager has logged that it failed. */
const mayAwaitFailover = ({ facts, record }: Case): boolean =>
  facts.takeover?.lacksWatchers !== true &&
  polledStopsOf(record).at(-1)?.outlasts !== 'failover' &&
  !record.diagnosis?.chain.some(({ kind, isPresent }) => kind === 'no-candidate' && isPresent !== false)

const promoting = (proposal: Proposal): Proposal => ({ ...proposal, effect: 'promotes' })

/** `isUrgent`: the primary may return by itself and lose writes, so nobody should have to allow operations first. */
function promotionStep(found: Case, isUrgent: boolean): Proposal | null {
  const { record, facts } = found
  const { candidate, mode, shard: group, lacksWatchers } = facts.takeover ?? {}
  const allowsHand = mode === 'manual' && group === undefined
  const member = candidate ? { ...candidate, clusterId: record.clusterId } : null
  if (lacksWatchers && member) return promoting(step(record, 'restore-watchers', open('topology'), member))
  if (canFailOver(found) && !(allowsHand && isUrgent && facts.isReadOnly))
    return promoting(step(record, 'failover', operation('failover', group === undefined ? {} : { group })))
  return member && allowsHand ? promoting(step(record, 'promote-by-hand', open('replication'), member)) : null
}

/** Every member that may hold later writes is brought back before a replica is promoted. */
function* takeOver(found: Case, primary: MemberFact | undefined): Iterable<Proposal | null> {
  const { record, facts, causes, toRepair } = found
  const { manager } = record
  const { mode, shard, primaryId, missingIds = [] } = facts.takeover ?? {}
  // The incident of that primary's failure knows whether it can return.
  if (primaryId !== undefined && !facts.members.some(({ nodeId }) => nodeId === primaryId)) return
  const keepingDown = (proposal: Proposal): Proposal =>
    primary?.risk === 'sets-back' ? precededBy('step.first.sets-back', proposal, primary.name) : proposal
  if (mode === 'automatic' && mayAwaitFailover(found))
    yield keepingDown(step(record, 'await-failover', { kind: 'wait' }))
  if (manager !== undefined) yield keepingDown(step(record, 'ask-manager', open('topology'), null, { manager }))
  const promotion = promotionStep(found, primary !== undefined && wouldLoseWrites(primary))
  const missing = toRepair.filter(({ nodeId }) => missingIds.includes(nodeId) && nodeId !== primaryId)
  const resumes = causes
    .filter(({ isPresent, nodeIds }) => isPresent && missing.some(({ nodeId }) => nodeIds.includes(nodeId)))
    .map((each) => causeStep(record, each))
    .filter((each) => each?.effect === 'resumes')
  // A replica that is down would not be pointed at the new primary. One that is out of reach is only named.
  const down = shard === undefined ? toRepair.filter(({ nodeId }) => nodeId !== primaryId) : missing
  const starts = down.map((each) => repairStep(record, each)).filter((each) => each?.effect === 'starts')
  if (promotion) yield* [...resumes, ...starts, promotion]
}

/** Writes should not wait for a primary that is damaged or has lost data, whatever has ended it. */
export const replaceUnfitPrimary: Choice = (found) => {
  const primary = lostPrimaryOf(found)
  if (primary === undefined) return []
  const isDamaged = found.causes.some(
    ({ kind, nodeIds, isPresent }) =>
      (kind === 'corrupt' || kind === 'disk-error') && isPresent !== false && nodeIds.includes(primary.nodeId),
  )
  const mustStayDown = found.facts.takeover !== undefined && (primary.isDeclaredLost || wouldLoseWrites(primary))
  return mustStayDown || (isDamaged && mayFailOver(found)) ? takeOver(found, primary) : []
}

/** A primary that can be started is better than a promotion, which may lose writes. */
export function* replacePrimary(found: Case): Iterable<Proposal | null> {
  const { record, facts } = found
  const { manager } = record
  if (advises(found, 'advice.watch-failover') && mayAwaitFailover(found))
    yield step(record, 'await-failover', { kind: 'wait' })
  const needsPromotion = advises(found, 'advice.promote')
  if (manager !== undefined && (needsPromotion || facts.symptoms.some(({ advice }) => refersToManager(advice))))
    yield step(record, 'ask-manager', open('topology'), null, { manager })
  const primary = lostPrimaryOf(found)
  const isReplaceable = needsPromotion || facts.takeover?.lacksWatchers === true
  if (isReplaceable && !(primary && canStart(found, primary))) yield* takeOver(found, primary)
}

/** Says why a start comes before a failover. */
export const withStartExplained = (start: Proposal, found: Case): Proposal =>
  start.effect === 'starts' && start.member && mayFailOver(found)
    ? { ...start, sentence: judgementMessage('step.start-primary', { name: start.member.name }) }
    : start
