/** The figures that are shown of each member. */
import type { EngineMetric } from '../../../../contract/engines'
import type { IssueCode } from '../../../../core/observe'
import { VITALS, type EngineMetricName, type VitalName } from '../../../../core/observation'

const UNITS = { ...VITALS, 'rtt-ms': 'ms', 'storage-bytes': 'bytes' } as const
export type Percentile = 'p50' | 'p99'

export interface Row {
  readonly id: string
  readonly metric: keyof typeof UNITS | EngineMetricName
  /** Of a metric that only one engine has: its unit and its words. */
  readonly own?: EngineMetric
  /** How the values of members make that of the cluster. */
  readonly whole: 'sum' | 'highest' | 'lowest'
  /** The rule that judges it. */
  readonly issue?: IssueCode
  /** Rows with a percentile are compared, so they share one scale. */
  readonly percentile?: Percentile
}

export const recentRows = (percentile: Percentile): readonly Row[] => [
  { id: 'flush', metric: `flush-${percentile}-ms`, whole: 'highest', issue: 'slow-disk', percentile },
  { id: 'commit', metric: `commit-${percentile}-ms`, whole: 'highest', percentile },
  { id: 'requests', metric: 'requests-per-second', whole: 'sum' },
  { id: 'pending', metric: 'proposals-pending', whole: 'sum' },
  { id: 'failed', metric: 'proposals-failed-per-second', whole: 'sum' },
  { id: 'leaders', metric: 'leader-changes-per-hour', whole: 'highest', issue: 'leader-changes' },
  { id: 'answer', metric: 'rtt-ms', whole: 'highest' },
  { id: 'memory', metric: 'memory-bytes', whole: 'sum' },
  { id: 'files', metric: 'open-files', whole: 'sum' },
  { id: 'clock', metric: 'clock-offset-ms', whole: 'highest', issue: 'clock-offset' },
]

export const DATABASE: Row = { id: 'database', metric: 'storage-bytes', whole: 'highest', issue: 'quota' }
export const CERTIFICATE: Row = {
  id: 'certificate',
  metric: 'certificate-ends-at',
  whole: 'lowest',
  issue: 'certificate-expiry',
}
export const COMING_ROWS: readonly Row[] = [
  DATABASE,
  CERTIFICATE,
  { id: 'snapshot', metric: 'snapshot-taken-at', whole: 'highest' },
]

export const unitOf = ({ metric, own }: Row) => own?.unit ?? UNITS[metric as keyof typeof UNITS]

/** The rows for the metrics that an engine declares, and those that the console measures itself. */
export function engineRows(metrics: readonly (EngineMetric | VitalName)[], percentile: Percentile): readonly Row[] {
  const shared = recentRows(percentile)
  const rowsOf = (each: EngineMetric | VitalName | 'rtt-ms'): readonly Row[] =>
    typeof each === 'string'
      ? shared.filter(({ metric }) => metric === each.replace(/p50|p99|sustained/, percentile))
      : [{ id: each.name, metric: each.name, own: each, whole: each.whole, ...(each.rule && { issue: each.rule }) }]
  return [...new Set([...metrics, 'rtt-ms' as const, 'clock-offset-ms' as const].flatMap(rowsOf))]
}
