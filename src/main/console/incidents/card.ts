/** What the card of an incident says. */
import { INCIDENT_PART_KINDS, type Incident, type IncidentCost } from '../../../contract/incidents'
import type { Sentence } from '../../../core/observe'
import { words, type Case, type OwnCase } from './case'
import { INCIDENT_LIMITS } from './limits'

/** While it lasts, a card changes only this often for the time that passes. */
const COARSE_MS = { below: 120_000, fine: 10_000, coarse: 60_000 } as const

function requestsInWords({ requests }: Case['cost']): Sentence | null {
  if (requests === null) return null
  const { writesWaited: count, writesFailed: failed } = requests
  return words(failed > 0 ? 'incident.cost.failed' : count > 0 ? 'incident.cost.waited' : 'incident.cost.none', {
    count,
    failed,
  })
}

function refusalInWords({ refusal, head }: OwnCase): (Sentence | null)[] {
  if (refusal === undefined) return []
  const { sentence, sinceMs, forMs, isWhole } = refusal
  const key = `incident.refusal.${isWhole ? 'all' : 'some'}` as const
  return [head.stopsWrites ? null : sentence, sinceMs === null ? words(`${key}.over`, { forMs }) : words(key)]
}

function blindnessInWords({ blindness, wellSinceMs }: OwnCase): Sentence | null {
  if (blindness === undefined) return null
  const stepMs = wellSinceMs !== null ? 1 : blindness.forMs < COARSE_MS.below ? COARSE_MS.fine : COARSE_MS.coarse
  const forMs = blindness.forMs - (blindness.forMs % stepMs)
  return forMs === 0
    ? null
    : blindness.isWhole
      ? words('incident.not-observed', { forMs })
      : words('incident.not-observed.members', { ...blindness.members, forMs })
}

/** What became of writes, in the order in which it happened. */
function writesInWords(kept: OwnCase): (Sentence | null)[] {
  const { cost, outcome, laterOutcomes = [], losses = [] } = kept
  const isLeaderless = cost.leaderlessSinceMs !== null
  return [
    (!isLeaderless || outcome !== null) && cost.leaderlessMs >= INCIDENT_LIMITS.needMs
      ? words('incident.outage')
      : null,
    outcome,
    ...laterOutcomes,
    isLeaderless
      ? words(
          cost.hasNoElections
            ? 'incident.waiting'
            : cost.hasPrimary
              ? 'incident.leaderless.primary'
              : 'incident.leaderless',
        )
      : null,
    ...refusalInWords(kept),
    ...losses.map(({ sentence }) => sentence),
  ]
}

function costOf({ cost, refusal }: OwnCase): IncidentCost {
  const copy = { ...cost, requests: cost.requests && { ...cost.requests } }
  if (refusal?.isWhole !== true) return copy
  return {
    ...copy,
    hasNoElections: true,
    leaderlessMs: cost.leaderlessMs + refusal.forMs,
    leaderlessSinceMs: cost.leaderlessSinceMs ?? refusal.sinceMs,
  }
}

const lostWritesOf = ({ losses }: OwnCase): Pick<Incident, 'lostWrites'> =>
  losses === undefined ? {} : { lostWrites: losses.map(({ finding }) => finding) }

const byCluster = ({ dependents = [] }: Case) =>
  [...new Set(dependents.map(({ kept }) => kept.clusterId))].map(
    (id) => [id, dependents.filter(({ kept }) => kept.clusterId === id)] as const,
  )

function dependentsInWords(owner: Case): Sentence[] {
  return byCluster(owner).flatMap(([, all]) => {
    const names = { cluster: all[0]?.name ?? '', store: all[0]?.storeName ?? '' }
    const [first, ...rest] = all.flatMap(({ kept }) => writesInWords(kept)).filter((each) => each !== null)
    return first === undefined
      ? [words('incident.dependent', names)]
      : [words('incident.dependent.struck', { ...first.parameters, ...names, firstKey: first.key }), ...rest]
  })
}

function dependentsOf(owner: Case): Pick<Incident, 'dependents'> {
  const entries = byCluster(owner).map(([clusterId, all]) => {
    const costs = all.map(({ kept }) => costOf(kept))
    const leaderlessSinceMs = costs.find((each) => each.leaderlessSinceMs !== null)?.leaderlessSinceMs ?? null
    const lostWrites = all.flatMap(({ kept }) => lostWritesOf(kept).lostWrites ?? [])
    return {
      clusterId,
      leaderlessMs: costs.reduce((sum, each) => sum + each.leaderlessMs, 0),
      leaderlessSinceMs,
      ...(lostWrites.length > 0 && { lostWrites }),
    }
  })
  return entries.length === 0 ? {} : { dependents: entries }
}

/**
 * A case changes in place, so the card gets copies of what may change. It lasts as long as any of its dependents does.
 */
export function cardOf(kept: Case): Incident {
  const { id, clusterId, head, faultIds, cost, times, unseenMs, partOf } = kept
  const others = kept.dependents?.map((each) => each.kept) ?? []
  const all = [kept, ...others]
  const what = [
    head.sentence,
    times > 1 ? words(head.family === 'network' ? 'incident.flaps' : 'incident.repeats', { count: times }) : null,
    kept.isOverdue ? words('incident.switchover-overdue') : null,
    ...writesInWords(kept),
    requestsInWords(cost),
    blindnessInWords(kept),
    ...dependentsInWords(kept),
    unseenMs > 0 ? words('incident.unseen', { forMs: unseenMs }) : null,
    kept.isCutShort && kept.untilMs !== null ? words('incident.cut-short') : null,
    kept.isDetached ? words('incident.detached') : null,
  ]
  const untilMs = Math.max(...all.map((each) => each.untilMs ?? Infinity))
  const parts = [
    ...kept.parts,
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
    advice: kept.losses?.some(({ finding }) => finding.verdict === 'lost') ? 'advice.save-former-primary' : head.advice,
    cost: costOf(kept),
    parts: parts.sort((one, other) => one.atMs - other.atMs),
    isSilenced: all.every(({ isSilenced }) => isSilenced),
    counts: Object.fromEntries(
      INCIDENT_PART_KINDS.map((kind) => [kind, all.reduce((sum, { counts }) => sum + counts[kind], 0)]),
    ) as Incident['counts'],
    ...lostWritesOf(kept),
    ...dependentsOf(kept),
    ...(partOf !== undefined && { partOf }),
  }
}
