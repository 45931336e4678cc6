/** The findings about replication: the peaks of lag, and the clients of a former leader. */
import type { ActivityFinding, ActivityQuery } from '#contract/activity'
import type { Span } from '#contract/availability'
import { raisesAlert, type EngineAlertRule, type EngineRule } from '#contract/engines'
import type { SeriesPoints } from '#contract/history'
import { followingIn, lagPeaksIn, workAtPeak, type ActivityBucket, type LagPeak, type LagSamples } from '#core/activity'
import { UNIT_MS } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, LAG_HISTORY_METRICS, LAG_UNITS, lagHistoryOf, lagLinesIn, lagStageOf } from '#core/observe'
import { violatedRules } from '#core/observe/engine-issues'
import { fullMomentAt, type Past } from '../../clusters/history/reading/past'

type ReadBuckets = (span: Span) => readonly ActivityBucket[]

export type ReplicationRule = Pick<EngineAlertRule, 'code' | 'title' | 'limit'>

const POINTS_MAX = 1_000
const PEAKS_MAX = 3
const FOLLOWERS_MAX = 10
const ELECTIONS_MAX = 20
/** Buckets are read for at most this long around a peak or a change of leader. */
const AROUND_MS = 10 * UNIT_MS.min

const recordedLag = (past: Past, clusterId: string, { fromMs, toMs }: Span): readonly SeriesPoints[] =>
  past.samples.query({
    clusterId,
    metrics: [...LAG_HISTORY_METRICS],
    nodeIds: null,
    fromMs,
    toMs,
    pointsMax: POINTS_MAX,
  })

/** One series for each replica and unit, whichever member reported it. */
function lagSamples(past: Past, clusterId: string, span: Span): LagSamples[] {
  const all = recordedLag(past, clusterId, span)
  return LAG_UNITS.flatMap((unit) =>
    lagLinesIn(all, unit).map(({ nodeId, atMs, values }) => ({
      nodeId,
      unit,
      points: atMs.map((at, i) => ({ atMs: at, value: values[i] ?? 0 })),
    })),
  )
}

/** A point stands for a step of time, and the stage must be read at the very poll that had the peak. */
function exactTimeOf(past: Past, clusterId: string, peak: LagPeak, stepMs: number): number {
  const { points = [] } =
    lagSamples(past, clusterId, { fromMs: peak.atMs, toMs: peak.atMs + stepMs }).find(
      ({ nodeId, unit }) => nodeId === peak.nodeId && unit === peak.unit,
    ) ?? {}
  return points.find(({ value }) => value >= peak.value)?.atMs ?? peak.atMs
}

/** The rules that say more of a replica than that it lags. Those that state a cause come first. */
export const replicationRules = (rules: readonly EngineRule[]): ReplicationRule[] =>
  rules
    .filter(raisesAlert)
    .filter(({ shows, measuresLag }) => shows.includes('replication') && !measuresLag)
    .sort((one, other) => Number(other.states === 'cause') - Number(one.states === 'cause'))
    .map(({ code, title, limit }) => ({ code, title, limit }))

function violatedBy(
  nodeId: string,
  observations: readonly NodeObservation[],
  rules: readonly ReplicationRule[],
): ReplicationRule | undefined {
  const thresholds = { ...DEFAULT_THRESHOLDS, engineRules: Object.fromEntries(rules.map((each) => [each.code, each])) }
  const codes = observations.flatMap((each) =>
    violatedRules(each, thresholds).flatMap(([{ rule, about = each.nodeId }]) => (about === nodeId ? rule : [])),
  )
  return rules.find(({ code }) => codes.includes(code))
}

export function lagFindings(
  past: Past,
  query: ActivityQuery & { readonly rules: readonly ReplicationRule[] },
  before: Span,
  buckets: ReadBuckets,
): ActivityFinding[] {
  const { clusterId, fromMs, toMs, nodeId: wantedId } = query
  const stepMs = Math.ceil((2 * (toMs - before.fromMs)) / POINTS_MAX)
  const peaks = lagPeaksIn(lagSamples(past, clusterId, { fromMs: before.fromMs, toMs }), fromMs)
    .filter(({ nodeId }) => nodeId === (wantedId ?? nodeId))
    .slice(0, PEAKS_MAX)
  if (peaks.length === 0) return []
  const recorded = recordedLag(past, clusterId, query)
  return peaks.map((peak) => {
    const { nodeId, unit, value, onsetMs } = peak
    const atMs = exactTimeOf(past, clusterId, peak, stepMs)
    const { observations } = fullMomentAt(past, clusterId, atMs + Math.ceil((2 * stepMs) / POINTS_MAX))
    const { stage } = lagStageOf(observations, nodeId) ?? {}
    // A lag may still grow for a moment after its cause has gone.
    const rising = fullMomentAt(past, clusterId, Math.ceil((onsetMs + atMs) / 2)).observations
    const rule = violatedBy(nodeId, [...observations, ...rising], query.rules)
    const issue = rule && { code: rule.code, title: rule.title }
    const around = buckets({ fromMs: onsetMs - UNIT_MS.min, toMs: Math.min(atMs + 1, onsetMs + AROUND_MS) })
    const work = workAtPeak({ ...peak, atMs }, around)
    const { unit: charted, peak: top } = lagHistoryOf(recorded, (id) => id === nodeId)
    const longest = charted === 'seconds' && top && { seconds: top.value, isEstimate: top.isEstimate }
    return {
      kind: 'lag',
      nodeId,
      atMs,
      value,
      unit,
      ...(longest && { longest }),
      ...(stage && { stage }),
      ...(issue && { issue }),
      ...work,
    }
  })
}

/** A long period is searched around its last change of leader, or else at its end. */
export function followFindings(past: Past, query: ActivityQuery, buckets: ReadBuckets): ActivityFinding[] {
  const { clusterId, nodeId } = query
  // The buckets of one member do not show where its clients went.
  if (nodeId !== undefined) return []
  const filter = { clusterId, nodeIds: [], kinds: ['leader-elected'], severities: [], text: '' }
  const { events } = past.events.list({ ...filter, fromMs: query.fromMs, toMs: query.toMs }, null, ELECTIONS_MAX)
  const toMs = Math.min(query.toMs, (events[0]?.atMs ?? Infinity) + 2 * AROUND_MS)
  const fromMs = Math.max(query.fromMs, toMs - 3 * AROUND_MS)
  const elections = events
    .flatMap(({ atMs, nodeId: leaderId }) => (leaderId !== null && atMs >= fromMs ? { atMs, leaderId } : []))
    .reverse()
  return followingIn(buckets({ fromMs: fromMs - AROUND_MS, toMs }), fromMs, elections)
    .slice(0, FOLLOWERS_MAX)
    .map((each) => ({ kind: 'follow', ...each }))
}
