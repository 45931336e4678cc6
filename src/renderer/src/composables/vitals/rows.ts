/** The figures that are shown of each member. */
import type { IssueCode } from '../../../../core/observe'
import { VITALS } from '../../../../core/observation'

export const UNITS = { ...VITALS, 'rtt-ms': 'ms', 'storage-bytes': 'bytes' } as const
export type Percentile = 'p50' | 'p99'

export interface Row {
  readonly id: string
  readonly metric: keyof typeof UNITS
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
export const CERTIFICATE: Row = { id: 'certificate', metric: 'certificate-ends-at', whole: 'lowest', issue: 'certificate-expiry' }
export const COMING_ROWS: readonly Row[] = [DATABASE, CERTIFICATE, { id: 'snapshot', metric: 'snapshot-taken-at', whole: 'highest' }]
