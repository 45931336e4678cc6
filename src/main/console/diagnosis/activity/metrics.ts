/** Finds the recorded metrics of members and their hosts that differed most from the time before. */
import type { ActivityFinding } from '#contract/activity'
import type { Span } from '#contract/availability'
import type { EngineMetric } from '#contract/engines'
import type { Metric, SeriesPoints } from '#contract/history'
import { HOSTS_HISTORY_ID } from '#contract/hosts'
import { rounded, sumOf } from '#core/activity'
import { t } from '#core/base'
import { sshHostOf } from '#core/observe'
import type { ReadSamples } from './recorded'

export interface ComparedMetric extends Pick<EngineMetric, 'title' | 'unit' | 'isUncompared'> {
  readonly name: Metric
}

export interface MemberHost {
  readonly name: string
  readonly nodeIds?: readonly string[]
}

interface Subjects {
  /** The engine's own. */
  readonly metrics: readonly ComparedMetric[]
  readonly hosts: readonly MemberHost[]
  readonly nodeId: string | undefined
}

const FINDINGS_MAX = 3
const POINTS = 120
/** A metric must change by this factor, and by the amount of its unit. */
const FACTOR_MIN = 2
const CHANGE_MIN: Readonly<Record<EngineMetric['unit'], number>> = {
  count: 5,
  rate: 10,
  bytes: 64 * 1024 * 1024,
  'bytes-per-second': 256 * 1024,
  ms: 10,
  share: 0.25,
}

const MEMBER_METRICS: readonly ComparedMetric[] = [
  { name: 'rtt-ms', unit: 'ms', title: t`Response time` },
  { name: 'flush-p50-ms', unit: 'ms', title: t`Flush time` },
  { name: 'requests-per-second', unit: 'rate', title: t`Requests` },
  { name: 'proposals-pending', unit: 'count', title: t`Pending proposals` },
]

const HOST_METRICS: readonly ComparedMetric[] = [
  { name: 'host-cpu-share', unit: 'share', title: t`The host’s CPU use` },
  { name: 'host-memory-share', unit: 'share', title: t`The host’s memory use` },
  { name: 'host-io-ms', unit: 'ms', title: t`The host’s disk latency` },
  { name: 'host-received-per-second', unit: 'bytes-per-second', title: t`The host’s incoming traffic` },
  { name: 'host-sent-per-second', unit: 'bytes-per-second', title: t`The host’s outgoing traffic` },
]

const meanOf = ({ last }: SeriesPoints): number => rounded(sumOf(last, (value) => value) / last.length)
const idOf = ({ key }: SeriesPoints): string => `${key.metric} ${key.nodeId} ${key.peerId}`

/** At most one for each metric, the largest change first. */
export function changedMetrics(
  samples: ReadSamples,
  subjects: Subjects,
  period: Span,
  before: Span,
): ActivityFinding[] {
  const changesIn = (compared: readonly ComparedMetric[], source: { readonly clusterId?: string }) => {
    const metrics = compared.map(({ name }) => name)
    const read = ({ fromMs, toMs }: Span) => samples({ ...source, metrics, fromMs, toMs: toMs - 1, pointsMax: POINTS })
    const earlier = new Map(read(before).map((series) => [idOf(series), meanOf(series)]))
    return read(period).flatMap((series) => {
      const [metric, was] = [compared.find(({ name }) => name === series.key.metric), earlier.get(idOf(series))]
      if (metric === undefined || was === undefined) return []
      const { name, title, unit } = metric
      return {
        kind: 'metric',
        metric: name,
        title,
        unit,
        nodeId: series.key.nodeId,
        now: meanOf(series),
        before: was,
      } as const
    })
  }
  const ofHosts = changesIn(HOST_METRICS, { clusterId: HOSTS_HISTORY_ID }).flatMap((change) =>
    subjects.hosts
      .filter(({ name }) => name === change.nodeId || name === sshHostOf(change.nodeId))
      .flatMap(({ nodeIds = [] }) => nodeIds.map((nodeId) => ({ ...change, nodeId }))),
  )
  const ranked = [...changesIn([...subjects.metrics, ...MEMBER_METRICS], {}), ...ofHosts]
    .filter(({ nodeId }) => nodeId === (subjects.nodeId ?? nodeId))
    .flatMap((finding) => {
      const [low, high] = [Math.min(finding.now, finding.before), Math.max(finding.now, finding.before)]
      const isLarge = high >= FACTOR_MIN * low && high - low >= CHANGE_MIN[finding.unit]
      return isLarge ? { finding, factor: high / (low + CHANGE_MIN[finding.unit]) } : []
    })
    .sort((one, other) => other.factor - one.factor)
    .map(({ finding }) => finding)
  return ranked.filter((each) => each === ranked.find(({ metric }) => metric === each.metric)).slice(0, FINDINGS_MAX)
}
