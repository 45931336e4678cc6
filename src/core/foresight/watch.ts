/**
 * Runs the detectors on the metrics of one cluster. Its memory is bounded, and nearly independent of the cluster's
 * size.
 */
import { UNIT_MS } from '../base'
import { knownOr, type NodeObservation } from '../observation'
import { AnomalyDetector, LEARNING_SAMPLES, type Anomaly } from './anomalies'
import { SiblingDetector, type Outlier } from './siblings'
import {
  readingsOf,
  SIGNALS,
  type EngineSignals,
  type Readings,
  type Signal,
  type SignalName,
  type WatchedMoment,
} from './signals'
import { median } from './statistics'

export interface MetricAnomaly extends Omit<Anomaly, 'kind'> {
  readonly kind: Anomaly['kind'] | Outlier['kind']
  readonly metric: string
  readonly signal: SignalName
  /** Null for the sum of all members. */
  readonly nodeId: string | null
  /** When the value was last seen to deviate. */
  lastAtMs: number
}

const SAMPLE_EVERY_MS = UNIT_MS.s
/**
 * A series is made of the medians of steps. They grow with its age up to this length, so that learning takes under two
 * minutes, and 10,000 samples still cover a day.
 */
const STEP_MS_MAX = 10 * UNIT_MS.s
/** Longer than any poll interval. */
const GAP_MS = 90 * UNIT_MS.s
const LOAD_FACTOR = 3
const RECENT = { max: 64, forMs: 15 * UNIT_MS.min } as const
/** A finding continues if its value deviates again within this time. */
const RESUMES_WITHIN_MS = 15 * UNIT_MS.s
/** Findings that begin later than this after an incident are its effects. */
const AFTERMATH_MS = 30 * UNIT_MS.s
const CHANGES_LISTED_MAX = 6

interface Sample {
  readonly nodeId: string | null
  readonly value: number
}

interface Watched {
  readonly siblings: SiblingDetector
  readonly past: AnomalyDetector
  steps: number
  stepMs: number
  step: (Sample & { readonly atMs: number })[]
}

/** Of the two ends of the worst link, the one whose links are worse on the whole is named. */
function highestOf(values: Readings['values']): Sample {
  let highest = { nodeId: '', value: -Infinity, total: 0 }
  for (const [nodeId, each] of values) {
    const [value, total] = [Math.max(...each), sumOf(each)]
    if (value > highest.value || (value === highest.value && total > highest.total)) highest = { nodeId, value, total }
  }
  return highest
}

/** A latency or backlog that falls is no concern. Load varies by nature, so it must leave its range by a factor. */
const isNotable = ({ value, usual }: Anomaly, past: Signal['past']): boolean =>
  past === 'sum' ? value > LOAD_FACTOR * usual.high || value < usual.low / LOAD_FACTOR : value > usual.high

const sumOf = (values: readonly number[]): number => values.reduce((sum, each) => sum + each, 0)
const valueOf = (values: readonly number[]): number => (values.length === 1 ? (values[0] ?? NaN) : median(values))

export class ClusterWatch {
  /** The latest findings, in the order in which they were noticed. */
  recent: readonly MetricAnomaly[] = []
  private readonly engineSignals: EngineSignals
  private readonly metrics = new Map<string, Watched>()
  private responses = new Map<string, NodeObservation>()
  private sampledAtMs = -Infinity

  constructor(engineSignals: EngineSignals = []) {
    this.engineSignals = engineSignals
  }

  /** Returns the new findings. Takes a sample at most once a second, and only once most members have reported anew. */
  add(moment: WatchedMoment): MetricAnomaly[] {
    const { atMs, observations } = moment
    const passedMs = atMs - this.sampledAtMs
    if (passedMs < 0 || passedMs > GAP_MS) this.interrupt()
    else if (passedMs < SAMPLE_EVERY_MS) return []
    const fresh = observations.filter((each) => each.atMs > this.sampledAtMs)
    if (2 * fresh.length <= observations.filter(({ reachability }) => reachability === 'ok').length) return []
    this.sampledAtMs = atMs
    this.recent = this.recent.filter(({ noticedAtMs }) => noticedAtMs <= atMs && atMs - noticedAtMs < RECENT.forMs)

    const found: MetricAnomaly[] = []
    for (const [metric, readings] of readingsOf(moment, this.responses, this.engineSignals))
      found.push(...this.test(metric, readings, moment))
    this.recent = [...this.recent, ...found].slice(-RECENT.max)
    this.responses = new Map(
      observations.flatMap((each) => {
        const response = each.reachability === 'ok' ? each : this.responses.get(each.nodeId)
        return response === undefined ? [] : [[each.nodeId, response]]
      }),
    )
    return found
  }

  /** Call it while samples are left out, so that nothing is compared across that time. */
  interrupt(): void {
    this.sampledAtMs = -Infinity
    this.responses.clear()
    for (const watched of this.metrics.values()) {
      watched.siblings.interrupt()
      watched.step = []
    }
  }

  private test(metric: string, { signal, values }: Readings, { atMs, observations }: WatchedMoment): MetricAnomaly[] {
    const { changeMin, siblings, past } = SIGNALS[signal]
    const watched = this.metrics.get(metric) ?? {
      siblings: new SiblingDetector(changeMin),
      past: new AnomalyDetector(changeMin),
      steps: 0,
      stepMs: 0,
      step: [],
    }
    this.metrics.set(metric, watched)
    const total = (): number => sumOf([...values.values()].flat())
    const ongoing = this.recent.filter((each) => each.metric === metric && atMs - each.lastAtMs <= RESUMES_WITHIN_MS)
    for (const each of ongoing) {
      const value = each.nodeId === null ? total() : Math.max(...(values.get(each.nodeId) ?? []))
      const isHigh = each.value > each.usual.high
      const halfway = (each.value + (isHigh ? each.usual.high : each.usual.low)) / 2
      if (isHigh ? value > halfway : value < halfway) each.lastAtMs = atMs
    }

    const groups = new Map<unknown, Map<string, number>>()
    for (const { nodeId, groups: own } of siblings === null ? [] : observations) {
      const [value, role] = [values.get(nodeId), siblings === 'role' && own[0] && knownOr(own[0].role, null)]
      if (value) groups.set(role, (groups.get(role) ?? new Map<string, number>()).set(nodeId, valueOf(value)))
    }
    const isOngoing = ({ nodeId }: Sample): boolean => ongoing.some((each) => each.nodeId === nodeId)
    // A silence grows by itself, so it is reported once.
    const found: (Omit<MetricAnomaly, 'metric' | 'signal' | 'lastAtMs'> & Sample)[] = watched.siblings
      .add(atMs, groups.values())
      .filter((each) => signal !== 'silence' || each.sinceMs < atMs)

    // Without one of its terms, a sum is unknown.
    const isKnown = past === 'highest' || (past === 'sum' && observations.every((each) => each.reachability === 'ok'))
    const sample = past === 'sum' ? { nodeId: null, value: total() } : highestOf(values)
    const change = isKnown ? addToSeries(watched, sample, atMs) : null
    if (change && isNotable(change, past) && !isOngoing(change) && found.length === 0) found.push(change)
    return found.map((each) => {
      const silentMs = signal === 'silence' ? valueOf(values.get(each.nodeId ?? '') ?? [0]) : 0
      return { ...each, sinceMs: Math.round(Math.min(each.sinceMs, atMs - silentMs)), metric, signal, lastAtMs: atMs }
    })
  }
}

function addToSeries(watched: Watched, { nodeId, value }: Sample, atMs: number): (Anomaly & Sample) | null {
  const { step } = watched
  step.push({ nodeId, value, atMs })
  const fromMs = step[0]?.atMs ?? atMs
  if (atMs - fromMs + SAMPLE_EVERY_MS < watched.stepMs) return null
  const middle = step.sort((one, other) => one.value - other.value)[(step.length - 1) >> 1] ?? { nodeId, value }
  watched.step = []
  watched.stepMs = Math.min(STEP_MS_MAX, SAMPLE_EVERY_MS * Math.floor(++watched.steps / LEARNING_SAMPLES))
  const anomaly = watched.past.add({ atMs: fromMs, value: middle.value })
  return anomaly && { ...anomaly, noticedAtMs: atMs, nodeId: middle.nodeId }
}

/**
 * What changed first around an incident: the findings that lasted until it began or began with it, earliest first, and
 * one for each metric of a member.
 */
export function changedFirst(
  findings: readonly MetricAnomaly[],
  sinceMs: number,
  untilMs: number | null,
): MetricAnomaly[] {
  const toMs = Math.min(untilMs ?? Infinity, sinceMs + AFTERMATH_MS)
  return findings
    .filter((each) => each.lastAtMs >= sinceMs - RESUMES_WITHIN_MS && each.sinceMs <= toMs)
    .sort((one, other) => one.sinceMs - other.sinceMs)
    .filter(
      (each, at, all) => all.findIndex((other) => other.metric === each.metric && other.nodeId === each.nodeId) === at,
    )
    .slice(0, CHANGES_LISTED_MAX)
}
