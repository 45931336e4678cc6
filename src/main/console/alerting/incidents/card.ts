/** Builds the card of one cluster's incident from its account, and from what a console has tracked of it. */
import type { Incident, IncidentChange, IncidentCost } from '#contract/incidents'
import { judgementMessage } from '#contract/judgement-messages'
import { withoutManagerName, type LocalizedMessage } from '#core/observe'
import { TIMING } from '../../diagnosis/causes/capture'
import type { Account } from './account'
import { countsOf, incidentMessage, type IncidentRecord } from './incident-record'
import { judge } from './judge'
import { changesBefore } from './judge/changes'
import { INCIDENT_LIMITS } from './limits'
import { estimatedMsOf, firstPolledMs, isOutage, outageOf } from './write-stops'
import { describeLoss } from './writes-on-host'

/** An incident in log files has only an account. */
type Tracked = Account & Pick<IncidentRecord, 'id'> & Partial<IncidentRecord>

/** The durations of an open incident are rounded to these steps, so that its card does not change constantly. */
const DURATION_ROUNDING_MS = { below: 120_000, fine: 10_000, coarse: 60_000 } as const

function describeRequests({ requests = null }: Tracked): LocalizedMessage | null {
  if (requests === null) return null
  const { writesWaited: count, writesFailed: failed } = requests
  return incidentMessage(
    failed > 0 ? 'incident.cost.failed' : count > 0 ? 'incident.cost.waited' : 'incident.cost.none',
    { count, failed },
  )
}

function describeRefusal(account: Account): (LocalizedMessage | null)[] {
  const refusals = account.stops.filter(({ why }) => why === 'refused')
  if (refusals.length === 0) return []
  const key = `incident.refusal.${refusals.every(({ isPartial }) => isPartial) ? 'some' : 'all'}` as const
  return [
    account.head.stopsWrites ? null : (refusals[0]?.reason ?? null),
    outageOf(account, 'refused')
      ? incidentMessage(key)
      : incidentMessage(`${key}.over`, { forMs: estimatedMsOf(account, 'refused') }),
  ]
}

export function describeUnobservedTime({ blindness: unobserved, wellSinceMs }: Tracked): LocalizedMessage | null {
  if (unobserved === undefined) return null
  const stepMs =
    wellSinceMs !== null
      ? 1
      : unobserved.forMs < DURATION_ROUNDING_MS.below
        ? DURATION_ROUNDING_MS.fine
        : DURATION_ROUNDING_MS.coarse
  const forMs = unobserved.forMs - (unobserved.forMs % stepMs)
  return forMs === 0
    ? null
    : unobserved.isWhole
      ? incidentMessage('incident.not-observed', { forMs })
      : incidentMessage('incident.not-observed.members', { ...unobserved.members, forMs })
}

/** An incident that the polls opened after a gap has counted only the console's later pauses. */
function unseenMsOf({ unseenMs = 0, sinceMs, past, parts }: Tracked): number {
  if (past === undefined || past.gap.reason === 'unattached' || sinceMs < past.gap.fromMs) return unseenMs
  const { fromMs, toMs } = past.gap
  const countedMs = parts
    .filter(({ kind, atMs }) => kind === 'unseen' && atMs < toMs)
    .reduce((sum, { sentence }) => sum + Number(sentence.parameters['forMs']), 0)
  return unseenMs + Math.max(0, Math.round(toMs - fromMs) - countedMs)
}

/** Describes the impact on writes, in chronological order. */
function describeWrites(record: Tracked): (LocalizedMessage | null)[] {
  const { hasNoElections, hasPrimary, outcome, laterOutcomes = [], losses = [] } = record
  const isLeaderless = outageOf(record, 'no-leader') !== undefined
  return [
    (!isLeaderless || outcome !== null) && estimatedMsOf(record, 'no-leader') >= INCIDENT_LIMITS.needMs
      ? incidentMessage('incident.outage')
      : null,
    outcome,
    ...laterOutcomes,
    isLeaderless
      ? incidentMessage(
          hasNoElections ? 'incident.waiting' : hasPrimary ? 'incident.leaderless.primary' : 'incident.leaderless',
        )
      : null,
    ...describeRefusal(record),
    ...losses.flatMap(describeLoss).filter(({ key }) => key !== record.head.sentence.key),
  ]
}

function costOf(record: Tracked): IncidentCost {
  const { stops, hasPrimary, requests = null } = record
  const isRefused = stops.some(({ why, isPartial }) => why === 'refused' && !isPartial)
  const why = isRefused ? undefined : 'no-leader'
  return {
    leaderlessMs: estimatedMsOf(record, why),
    leaderlessSinceMs: outageOf(record, why)?.sinceMs ?? null,
    requests: requests && { ...requests },
    ...((record.hasNoElections ?? isRefused) && { hasNoElections: true }),
    ...(hasPrimary && { hasPrimary }),
  }
}

function lostWritesOf({ losses = [] }: Tracked): Pick<Incident, 'lostWrites'> {
  const lostWrites = losses.flatMap(({ finding, onHost, isWipe }) =>
    isWipe ? [] : { ...finding, ...(onHost && { onHost }) },
  )
  return lostWrites.length === 0 ? {} : { lostWrites }
}

/** A stall is reported only once it has lasted, and its incident begins with it. */
function startOf(record: Tracked): Pick<Incident, 'sinceMs' | 'noticedAtMs'> {
  const noticedAtMs = record.sinceMs
  const sinceMs = Math.round(Math.min(firstPolledMs(record), record.past?.sinceMs ?? Infinity))
  return noticedAtMs - sinceMs > INCIDENT_LIMITS.newsMs ? { sinceMs, noticedAtMs } : { sinceMs: noticedAtMs }
}

/** True if the failed members are back, and only have to catch up. */
const isRecovering = (record: Tracked, { toRepair }: Incident['judgement']): boolean =>
  record.untilMs === null &&
  record.recovery?.areBack === true &&
  !isOutage(record) &&
  toRepair.every(({ state }) => state === 'catching-up') &&
  record.facts?.symptoms.some(({ code }) => code === 'two-primaries') !== true

/** Engines and their managers rewrite configuration files as they fail over, which is no reason for the failure. */
function isPartOfFailover({ kind, atMs, afterMs }: IncidentChange, { past, diagnosis }: Tracked): boolean {
  if (past === undefined || kind !== 'file-changed' || afterMs !== undefined || atMs <= (past.sinceMs ?? 0))
    return false
  const promotions = [...past.takeovers, ...(diagnosis?.chain ?? []).filter((each) => each.kind === 'promoted')]
  return promotions.some((each) => atMs >= each.atMs - TIMING.slackMs && atMs <= each.atMs + TIMING.togetherMs)
}

function changesOf(record: Tracked): Pick<Incident, 'changedFirst' | 'omittedChanges' | 'uncompared'> {
  const { omitted = 0, uncompared = [] } = record.comparison ?? {}
  const changes = changesBefore(record)
    .filter((each) => !isPartOfFailover(each, record))
    .sort((one, other) => one.atMs - other.atMs)
  return {
    ...(changes.length > 0 && { changedFirst: changes }),
    ...(omitted > 0 && { omittedChanges: omitted }),
    ...(uncompared.length > 0 && { uncompared }),
  }
}

/** A record is mutated in place, so the card gets copies of its mutable fields. */
export function toIncidentCard(record: Tracked): Incident {
  const { id, clusterId, head, untilMs, staysOpen, faultIds, times, partOf, manager, past, isStartUnknown } = record
  const { failover, notes, acknowledgements, paging, alertIds = [], diagnosis } = record
  const judgement = judge(record)
  const unseenMs = unseenMsOf(record)
  const what = [
    head.lineIds ? null : head.sentence,
    times > 1
      ? incidentMessage(head.family === 'network' ? 'incident.flaps' : 'incident.repeats', { count: times })
      : null,
    record.isOverdue ? incidentMessage('incident.switchover-overdue') : null,
    ...describeWrites(record),
    describeRequests(record),
    manager === undefined ? null : { key: 'manager.present', parameters: { manager } },
    describeUnobservedTime(record),
    past ? incidentMessage(past.sinceMs === null ? 'incident.reconstructed.undated' : 'incident.reconstructed') : null,
    unseenMs > 0 ? incidentMessage('incident.unseen', { forMs: unseenMs }) : null,
    record.isCutShort && record.untilMs !== null ? incidentMessage('incident.cut-short') : null,
    record.abandonedKeys?.length ? judgementMessage('proof.rule-disabled') : null,
    record.isDetached ? incidentMessage('incident.detached') : null,
  ]
  const takeovers = (past?.takeovers ?? []).map((each) => ({ ...each, kind: 'election' as const }))
  return {
    id,
    clusterId,
    ...startOf(record),
    ...(untilMs === null && record.isOutOfSight && { isOutOfSight: true }),
    ...(isStartUnknown && { isStartUnknown }),
    ...(past && { reconstructed: past.gap }),
    untilMs: staysOpen ? null : untilMs,
    ...(untilMs !== null && staysOpen && { recoveredAtMs: untilMs }),
    judgement,
    ...(failover && failover.from !== failover.to && { failover }),
    ...(paging && paging.escalationIds.length > 0 && { escalationIds: [...paging.escalationIds] }),
    need: judgement.severity === 'critical' || record.needsYou ? 'needs-you' : 'watch',
    cause: head.cause,
    nodeIds: [...head.nodeIds],
    advice: withoutManagerName(head.advice),
    ...(record.facts?.lags && { laggingIds: record.facts.lags.map(({ nodeId }) => nodeId) }),
    faultIds: [...faultIds],
    alertIds: [...alertIds],
    what: what.filter((each) => each !== null),
    ...(isRecovering(record, judgement) && { isRecovering: true }),
    ...(diagnosis && { diagnosis }),
    cost: costOf(record),
    parts: [...record.parts, ...takeovers].sort((one, other) => one.atMs - other.atMs),
    isSilenced: record.isSilenced === true,
    counts: { ...(record.counts ?? countsOf(record)) },
    ...changesOf(record),
    ...(acknowledgements && { acknowledgements }),
    ...(notes && { notes }),
    ...lostWritesOf(record),
    ...(partOf !== undefined && { partOf }),
  }
}
