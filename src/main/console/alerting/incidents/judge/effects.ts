/** What an incident has done to one cluster: to its writes, its data and its members. */
import type { CauseLink } from '#contract/diagnosis'
import type { LostWrites } from '#contract/incidents'
import type { JudgedLoss, NamedMember, PendingRepair, WriteImpact } from '#contract/judgement'
import { causeByKind } from '#core/observe/causes'
import { hasLostWrites, isAccountedFor } from '../failovers'
import type { Account, RecordedLoss } from '../account'
import { loggedStopOf } from '../write-stops'
import { Claim, proof, proofsOfLoss, proofsOfRepair } from './claims'
import type { SymptomFact } from './facts'
import { claimWrites } from './writes'

export interface Effects {
  readonly writes: WriteImpact
  readonly lostWrites: JudgedLoss | null
  readonly toRepair: readonly PendingRepair[]
}

export function memberOf({ clusterId, facts, past }: Account, nodeId?: string | null): NamedMember | null {
  const found = (facts ?? past)?.members?.find((each) => each.nodeId === nodeId)
  return found ? { clusterId, nodeId: found.nodeId, name: found.name } : null
}

/** Returns the link about those of the cluster's members whose process runs, although they do not respond. */
export const stillRunningOf = ({ clusterId, diagnosis }: Account): CauseLink | undefined =>
  diagnosis?.chain.find((link) => link.kind === 'still-running' && link.clusterId === clusterId)

/** A count of transactions in the former primary's files outranks the polls, which give only a lower bound. */
function judgeLoss(
  { verdict, atLeast, unit, onHost, atMostBytes }: LostWrites,
  member: NamedMember | null,
): JudgedLoss {
  const where = { state: onHost?.state ?? null, member }
  if (onHost?.count && (onHost.unit === 'transactions' || (verdict === 'lost' && onHost.count >= (atLeast ?? 0))))
    return { verdict: 'lost', count: onHost.count, unit: onHost.unit, isLowerBound: !!onHost.isLowerBound, ...where }
  return verdict === 'lost'
    ? { verdict, count: atLeast, unit: unit === 'entries' ? 'transactions' : unit, isLowerBound: true, ...where }
    : { verdict, count: null, unit: null, isLowerBound: false, ...where, ...(atMostBytes && { atMostBytes }) }
}

export function judgedLossOf(record: Account, loss: RecordedLoss): JudgedLoss {
  const { finding, onHost, isIdle, sentence } = loss
  const [nodeId, { name }] = [finding.formerPrimaryId, sentence.parameters]
  const named = nodeId !== null && name !== undefined ? { clusterId: record.clusterId, nodeId, name: `${name}` } : null
  const verdict = isIdle ? 'none-known' : finding.verdict
  return judgeLoss({ ...finding, verdict, ...(onHost && { onHost }) }, memberOf(record, nodeId) ?? named)
}

export const UNCOUNTED = { count: null, unit: null, isLowerBound: false, state: null, member: null } as const

/** Adds up the failovers and shards that count in the same unit. */
function lostWritesOf(record: Account): JudgedLoss | null {
  const { losses = [], facts } = record
  if (losses.some((each) => each.isWipe && hasLostWrites(each))) return { verdict: 'lost', ...UNCOUNTED }
  const lost = losses.filter(hasLostWrites).map((each) => judgedLossOf(record, each))
  const first = lost.find(({ unit }) => unit === 'transactions') ?? lost[0]
  if (first !== undefined)
    return {
      ...first,
      count: lost.reduce((sum, { unit, count }) => sum + (unit === first.unit ? (count ?? 0) : 0), 0),
      isLowerBound: lost.some(({ unit, isLowerBound }) => isLowerBound || unit !== first.unit),
    }
  if (facts?.hasLostData === true || record.head.cause === 'data-lost') return { verdict: 'lost', ...UNCOUNTED }
  const unprovenIds = facts?.unprovenIds?.filter((id) => !isAccountedFor(id, losses)) ?? []
  const doubted = losses.find(
    ({ finding }) => finding.verdict === 'unknown' || unprovenIds.includes(finding.formerPrimaryId ?? ''),
  )
  if (doubted)
    return judgedLossOf(record, { ...doubted, isIdle: false, finding: { ...doubted.finding, verdict: 'unknown' } })
  if (losses[0] && unprovenIds.length === 0) return judgedLossOf(record, losses[0])
  // Errors in a file tell nothing of writes.
  const mayLoseWrites = record.past?.mayLoseWrites ?? record.source === 'files'
  const isUnknown = unprovenIds.length > 0 || mayLoseWrites || facts?.downEngine !== undefined
  return isUnknown ? { verdict: 'unknown', ...UNCOUNTED } : null
}

const blocksReplication = ({ kind, isPresent }: CauseLink): boolean =>
  isPresent === true &&
  causeByKind(kind)?.step !== undefined &&
  causeByKind(kind)?.leadsTo?.every((each) => each === 'replication') === true

/** Returns each member that needs a repair, with the link that says so where no poll does. */
function repairsOf({ clusterId, facts, untilMs }: Account, chain: readonly CauseLink[]) {
  if (untilMs !== null || facts === undefined) return []
  const causes = chain.filter(({ isCause }) => isCause)
  return facts.members
    .flatMap(({ nodeId, name, state: seen }) => {
      const isAiling = seen === 'down' || facts.symptoms.some(({ nodeIds }) => nodeIds.includes(nodeId))
      const own = causes.filter(
        (each) => each.clusterId === clusterId && each.nodeIds.includes(nodeId) && each.isPresent !== false,
      )
      const damage = isAiling ? own.findLast(({ kind }) => causeByKind(kind)?.leaves) : undefined
      // A member that cannot follow seems to catch up at each attempt.
      const block = seen === 'catching-up' ? own.find(blocksReplication) : undefined
      const isCutOff = facts.symptoms.some((each) => each.isCutOff && each.nodeIds.includes(nodeId))
      const polled = seen ?? (isCutOff ? 'cut-off' : null)
      const state = causeByKind(damage?.kind ?? '')?.leaves ?? (block ? 'not-replicating' : polled)
      return state === null ? [] : { repair: { clusterId, nodeId, name, state }, link: damage ?? block }
    })
    .sort((one, other) => Number(one.repair.state === 'catching-up') - Number(other.repair.state === 'catching-up'))
}

/**
 * Returns the symptom of the members that still cannot follow, once those whose failure began the incident run again.
 * A failover stays the subject of its incident.
 */
export function remainingSymptom(
  { head, facts, failover }: Account,
  { toRepair, writes }: Effects,
): SymptomFact | undefined {
  if (head.family !== 'member' || facts === undefined || failover !== undefined || writes.state === 'stopped')
    return undefined
  if (facts.members.some(({ state }) => state === 'down') || facts.symptoms.some(({ code }) => code === head.cause))
    return undefined
  const brokenIds = toRepair.flatMap(({ nodeId, state }) => (state === 'catching-up' ? [] : nodeId))
  const symptoms = facts.symptoms.filter(({ nodeIds }) => nodeIds.some((id) => brokenIds.includes(id)))
  const [first] = symptoms
  const nodeIds = symptoms.flatMap((each) => (each.code === first?.code ? each.nodeIds : []))
  return first && { ...first, nodeIds: [...new Set(nodeIds)] }
}

/** True while an alert, an injected fault or a lasting cause of the incident holds. */
export const isFaultPresent = ({ untilMs, facts }: Account, chain: readonly CauseLink[]): boolean =>
  untilMs === null && (!!facts?.symptoms.length || chain.some(({ isCause, isPresent }) => isCause && isPresent))

function claimRepairs(record: Account, chain: readonly CauseLink[]): Claim<readonly PendingRepair[]> {
  const { untilMs, isDetached, isCutShort, wellSinceMs, facts, source } = record
  const repairs = repairsOf(record, chain)
  const proofs = repairs.flatMap(({ repair, link }) => proofsOfRepair(record, repair, link))
  // An incident that ends because nobody looks any more has not been repaired.
  const isWatched =
    !record.abandonedKeys?.length &&
    (untilMs === null ? !facts?.members.some(({ isUnobserved }) => isUnobserved) : !isDetached && !isCutShort)
  // No poll has seen the end of what only the logs show.
  const mayLast = source === 'files' || (source === 'gap' && loggedStopOf(record)?.untilMs === null)
  const isClear = !mayLast && !isFaultPresent(record, chain) && (untilMs !== null || !facts?.isFiring)
  if (repairs.length === 0 && isWatched && isClear) proofs.push(proof(record, wellSinceMs ?? untilMs, 'proof.no-fault'))
  return new Claim(
    repairs.map(({ repair }) => repair),
    proofs,
    [],
  )
}

export function claimEffects(record: Account, chain: readonly CauseLink[]) {
  const loss = lostWritesOf(record)
  return {
    writes: claimWrites(record, chain),
    loss: new Claim<JudgedLoss | null>(loss, proofsOfLoss(record), loss && { verdict: 'unknown', ...UNCOUNTED }),
    toRepair: claimRepairs(record, chain),
  }
}
