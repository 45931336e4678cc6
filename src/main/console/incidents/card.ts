/** Builds the card of an incident from its record. */
import { INCIDENT_PART_KINDS, type Incident, type IncidentCost } from '../../../contract/incidents'
import { withoutManagerName, type LocalizedMessage } from '../../../core/observe'
import { incidentMessage, type IncidentRecord, type BaseIncidentRecord } from './incident-record'
import { INCIDENT_LIMITS } from './limits'

/** The durations of an open incident are rounded to these steps, so that its card does not change constantly. */
const DURATION_ROUNDING_MS = { below: 120_000, fine: 10_000, coarse: 60_000 } as const

function describeRequests({ requests }: IncidentRecord['cost']): LocalizedMessage | null {
  if (requests === null) return null
  const { writesWaited: count, writesFailed: failed } = requests
  return incidentMessage(
    failed > 0 ? 'incident.cost.failed' : count > 0 ? 'incident.cost.waited' : 'incident.cost.none',
    { count, failed },
  )
}

function describeRefusal({ refusal, head }: BaseIncidentRecord): (LocalizedMessage | null)[] {
  if (refusal === undefined) return []
  const { sentence, sinceMs, forMs, isWhole } = refusal
  const key = `incident.refusal.${isWhole ? 'all' : 'some'}` as const
  return [
    head.stopsWrites ? null : sentence,
    sinceMs === null ? incidentMessage(`${key}.over`, { forMs }) : incidentMessage(key),
  ]
}

function describeUnobservedTime({ blindness: unobserved, wellSinceMs }: BaseIncidentRecord): LocalizedMessage | null {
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

/** Describes the impact on writes, in chronological order. */
function describeWrites(record: BaseIncidentRecord): (LocalizedMessage | null)[] {
  const { cost, outcome, laterOutcomes = [], losses = [] } = record
  const isLeaderless = cost.leaderlessSinceMs !== null
  return [
    (!isLeaderless || outcome !== null) && cost.leaderlessMs >= INCIDENT_LIMITS.needMs
      ? incidentMessage('incident.outage')
      : null,
    outcome,
    ...laterOutcomes,
    isLeaderless
      ? incidentMessage(
          cost.hasNoElections
            ? 'incident.waiting'
            : cost.hasPrimary
              ? 'incident.leaderless.primary'
              : 'incident.leaderless',
        )
      : null,
    ...describeRefusal(record),
    ...losses.map(({ sentence }) => sentence),
  ]
}

function costOf({ cost, refusal }: BaseIncidentRecord): IncidentCost {
  const copy = { ...cost, requests: cost.requests && { ...cost.requests } }
  if (refusal?.isWhole !== true) return copy
  return {
    ...copy,
    hasNoElections: true,
    leaderlessMs: cost.leaderlessMs + refusal.forMs,
    leaderlessSinceMs: cost.leaderlessSinceMs ?? refusal.sinceMs,
  }
}

const lostWritesOf = ({ losses }: BaseIncidentRecord): Pick<Incident, 'lostWrites'> =>
  losses === undefined ? {} : { lostWrites: losses.map(({ finding }) => finding) }

const dependentsByCluster = ({ dependents = [] }: IncidentRecord) =>
  [...new Set(dependents.map(({ kept: record }) => record.clusterId))].map(
    (id) => [id, dependents.filter(({ kept: record }) => record.clusterId === id)] as const,
  )

function describeDependents(owner: IncidentRecord): LocalizedMessage[] {
  return dependentsByCluster(owner).flatMap(([, all]) => {
    const names = { cluster: all[0]?.name ?? '', store: all[0]?.storeName ?? '' }
    const [first, ...rest] = all.flatMap(({ kept: record }) => describeWrites(record)).filter((each) => each !== null)
    return first === undefined
      ? [incidentMessage('incident.dependent', names)]
      : [incidentMessage('incident.dependent.struck', { ...first.parameters, ...names, firstKey: first.key }), ...rest]
  })
}

function dependentsOf(owner: IncidentRecord): Pick<Incident, 'dependents'> {
  const entries = dependentsByCluster(owner).map(([clusterId, all]) => {
    const costs = all.map(({ kept: record }) => costOf(record))
    const leaderlessSinceMs = costs.find((each) => each.leaderlessSinceMs !== null)?.leaderlessSinceMs ?? null
    const lostWrites = all.flatMap(({ kept: record }) => lostWritesOf(record).lostWrites ?? [])
    return {
      clusterId,
      ...(all[0] && { incidentId: all[0].kept.id }),
      leaderlessMs: costs.reduce((sum, each) => sum + each.leaderlessMs, 0),
      leaderlessSinceMs,
      ...(lostWrites.length > 0 && { lostWrites }),
    }
  })
  return entries.length === 0 ? {} : { dependents: entries }
}

/**
 * A record is mutated in place, so the card gets copies of its mutable fields. The incident stays open as long as any
 * of its dependents does.
 */
export function toIncidentCard(record: IncidentRecord): Incident {
  const { id, clusterId, head, faultIds, cost, times, unseenMs, partOf, manager } = record
  const defers = manager !== undefined && head.advice === 'advice.promote'
  const others = record.dependents?.map((each) => each.kept) ?? []
  const all = [record, ...others]
  const what = [
    head.sentence,
    times > 1
      ? incidentMessage(head.family === 'network' ? 'incident.flaps' : 'incident.repeats', { count: times })
      : null,
    record.isOverdue ? incidentMessage('incident.switchover-overdue') : null,
    ...describeWrites(record),
    describeRequests(cost),
    manager === undefined ? null : { key: 'manager.present', parameters: { manager } },
    describeUnobservedTime(record),
    ...describeDependents(record),
    unseenMs > 0 ? incidentMessage('incident.unseen', { forMs: unseenMs }) : null,
    record.isCutShort && record.untilMs !== null ? incidentMessage('incident.cut-short') : null,
    record.isDetached ? incidentMessage('incident.detached') : null,
  ]
  const untilMs = Math.max(...all.map((each) => each.untilMs ?? Infinity))
  const parts = [
    ...record.parts,
    ...others.flatMap((each) => each.parts.map((part) => ({ ...part, clusterId: each.clusterId }))),
  ]
  return {
    id,
    clusterId,
    sinceMs: Math.min(...all.map(({ sinceMs }) => sinceMs)),
    untilMs: untilMs === Infinity ? null : untilMs,
    need: all.some(({ needsYou }) => needsYou) ? 'needs-you' : 'watch',
    cause: head.cause,
    nodeIds: [...head.nodeIds],
    faultIds: [...faultIds],
    alertIds: all.flatMap(({ alertIds }) => alertIds),
    what: what.filter((each) => each !== null),
    likelyCause: head.likelyCause,
    advice: record.losses?.some(({ finding }) => finding.verdict === 'lost')
      ? 'advice.save-former-primary'
      : defers
        ? 'advice.manager.unnamed'
        : withoutManagerName(head.advice),
    cost: costOf(record),
    parts: parts.sort((one, other) => one.atMs - other.atMs),
    isSilenced: all.every(({ isSilenced }) => isSilenced),
    counts: Object.fromEntries(
      INCIDENT_PART_KINDS.map((kind) => [kind, all.reduce((sum, { counts }) => sum + counts[kind], 0)]),
    ) as Incident['counts'],
    ...(record.changedFirst && { changedFirst: record.changedFirst }),
    ...lostWritesOf(record),
    ...dependentsOf(record),
    ...(partOf !== undefined && { partOf }),
  }
}
