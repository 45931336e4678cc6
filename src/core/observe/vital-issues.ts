/**
 * What the health figures of members call for: a slow disk, a quota, a certificate, a clock, and leaders that change
 * too often.
 */
import { knownOr, NO_SPACE, vitalOf, type NodeObservation } from '../observation'
import type { Survey } from './survey'
import type { HealthIssue, Thresholds } from './types'

const DAY_MS = 86_400_000
const LIMITS = { leaderChangesWithinMs: 15 * 60_000, leaderChangesKeptMax: 1_000, plannedBeforeMs: 2_000 } as const

export interface EarlierVitals {
  /** The last answer of each member. Silence renews no certificate and frees no space. */
  readonly answers: ReadonlyMap<string, NodeObservation>
  /** Who led last; null if nobody has, or that member was stopped on purpose. */
  readonly leaderId: string | null
  readonly leaderChangesAtMs: readonly number[]
  /** When the user last changed the cluster through Quorate; null: never. */
  readonly plannedAtMs: number | null
}

export const NO_EARLIER_VITALS: EarlierVitals = {
  answers: new Map(),
  leaderId: null,
  leaderChangesAtMs: [],
  plannedAtMs: null,
}

/**
 * A change of leader that the user asked for does not count. It may be seen just before its command is done, or just
 * after.
 */
export const withPlannedChange = (earlier: EarlierVitals, nowMs: number): EarlierVitals => ({
  ...earlier,
  plannedAtMs: nowMs,
  leaderChangesAtMs: earlier.leaderChangesAtMs.filter((atMs) => nowMs - atMs > LIMITS.plannedBeforeMs),
})

export function rememberVitals(
  earlier: EarlierVitals,
  { voices, byId, quorum, reign, nowMs, thresholds }: Survey,
): EarlierVitals {
  const answers = new Map<string, NodeObservation>()
  for (const { id, observation } of voices) {
    const answer = observation?.reachability === 'ok' ? observation : earlier.answers.get(id)
    if (answer !== undefined && observation?.reachability !== 'stopped') answers.set(id, answer)
  }
  const before = byId.get(earlier.leaderId ?? '')?.observation?.reachability === 'stopped' ? null : earlier.leaderId
  const leaderId = (quorum ? reign?.leaderId : null) ?? before
  const recent = earlier.leaderChangesAtMs.filter((atMs) => nowMs - atMs < LIMITS.leaderChangesWithinMs)
  const isPlanned = Math.abs(nowMs - (earlier.plannedAtMs ?? Infinity)) <= thresholds.staleAfterMs
  return {
    ...earlier,
    answers,
    leaderId,
    leaderChangesAtMs:
      before === null || before === leaderId || isPlanned
        ? recent
        : [...recent, nowMs].slice(-LIMITS.leaderChangesKeptMax),
  }
}

type Finding = Pick<HealthIssue, 'code' | 'sentence' | 'cause' | 'advice' | 'measure'> & {
  readonly severity?: 'critical'
}

function slowDisk(said: NodeObservation, { slowDiskMs: limit }: Thresholds): Finding | null {
  const value = knownOr(vitalOf(said, 'flush-sustained-ms'), 0)
  return value <= limit
    ? null
    : {
        code: 'slow-disk',
        sentence: { key: 'issue.slow-disk', parameters: { flushMs: Math.round(value), limitMs: limit } },
        cause: 'cause.slow-disk',
        advice: 'advice.relieve-disk',
        measure: { value, limit, unit: 'ms' },
      }
}

function quota({ storage }: NodeObservation, { quotaShare: limit }: Thresholds): Finding | null {
  const value = Number(knownOr(storage.usedBytes, Number.NaN)) / Number(knownOr(storage.quotaBytes, Number.NaN))
  return !Number.isFinite(value) || value < limit
    ? null
    : {
        code: 'quota',
        sentence: {
          key: 'issue.quota.share',
          parameters: { share: Math.floor(value * 100), limit: Math.round(limit * 100) },
        },
        cause: 'cause.database-grows',
        advice: 'advice.compact',
        measure: { value, limit, unit: 'share' },
      }
}

const DISK_FULL: Finding = {
  code: 'quota',
  severity: 'critical',
  sentence: { key: 'issue.quota.disk-full', parameters: {} },
  cause: 'cause.disk-fills',
  advice: 'advice.free-disk-and-start',
}

function certificate(said: NodeObservation, { certificateDays: limit }: Thresholds, nowMs: number): Finding | null {
  const leftMs = knownOr(vitalOf(said, 'certificate-ends-at'), Infinity) - nowMs
  return leftMs >= limit * DAY_MS
    ? null
    : {
        code: 'certificate-expiry',
        sentence: {
          key: `issue.certificate-expiry.${leftMs > 0 ? 'soon' : 'over'}`,
          parameters: { spanMs: Math.round(Math.abs(leftMs)) },
        },
        cause: 'cause.not-renewed',
        advice: 'advice.renew-certificate',
        measure: { value: leftMs / DAY_MS, limit, unit: 'days' },
        ...(leftMs <= 0 && { severity: 'critical' }),
      }
}

function clock(said: NodeObservation, { clockOffsetMs: limit }: Thresholds): Finding | null {
  const aheadMs = knownOr(vitalOf(said, 'clock-offset-ms'), 0)
  const value = Math.abs(aheadMs)
  return value <= limit
    ? null
    : {
        code: 'clock-offset',
        sentence: {
          key: `issue.host-clock.${aheadMs > 0 ? 'ahead' : 'behind'}`,
          parameters: { offMs: value, limitMs: limit },
        },
        cause: 'cause.clock',
        advice: 'advice.check-clock',
        measure: { value, limit, unit: 'ms' },
      }
}

function leaderChanges(
  { moment, thresholds: { leaderChanges: limit } }: Survey,
  { leaderId, leaderChangesAtMs: { length: count } }: EarlierVitals,
): HealthIssue[] {
  return leaderId === null || count <= limit
    ? []
    : [
        {
          key: 'leader-changes',
          code: 'leader-changes',
          severity: 'warning',
          clusterId: moment.clusterId,
          by: [leaderId],
          sentence: {
            key: 'issue.leader-changes',
            parameters: { count, withinMs: LIMITS.leaderChangesWithinMs, limit },
          },
          cause: 'cause.late-heartbeats',
          advice: 'advice.steady-leader',
          measure: { value: count, limit, unit: 'changes' },
        },
      ]
}

export function vitalIssuesOf(survey: Survey, earlier: EarlierVitals): HealthIssue[] {
  const {
    thresholds,
    nowMs,
    moment: { clusterId },
  } = survey
  const known = rememberVitals(earlier, survey)
  const ofMembers = survey.voices.flatMap(({ id, name, answering, observation }) => {
    const said = known.answers.get(id)
    const isFull = observation?.reachability === 'ended' && observation.alarms.some(({ code }) => code === NO_SPACE)
    const findings = [
      isFull ? DISK_FULL : said && quota(said, thresholds),
      said && certificate(said, thresholds, nowMs),
      ...(said && answering ? [slowDisk(said, thresholds), clock(said, thresholds)] : []),
    ]
    return findings.flatMap((found): HealthIssue[] =>
      found
        ? [
            {
              key: `${found.code}:${id}`,
              severity: 'warning',
              clusterId,
              nodeId: id,
              by: [id],
              ...found,
              sentence: { ...found.sentence, parameters: { name, ...found.sentence.parameters } },
            },
          ]
        : [],
    )
  })
  return [...ofMembers, ...leaderChanges(survey, known)]
}
