/** Reads the figures that are wanted from the text of /metrics (the format of Prometheus). Pure. Any other line is ignored. */
import { METRIC_LINES_MAX } from './limits'

const FIGURES = {
  requests: 'grpc_server_started_total',
  pending: 'etcd_server_proposals_pending',
  failed: 'etcd_server_proposals_failed_total',
  leaderChanges: 'etcd_server_leader_changes_seen_total',
  quotaBytes: 'etcd_server_quota_backend_bytes',
  snapshots: 'etcd_debugging_snap_save_total_duration_seconds_count',
  memoryBytes: 'process_resident_memory_bytes',
  openFiles: 'process_open_fds',
  startedAt: 'process_start_time_seconds',
} as const
const FLUSH = 'etcd_disk_wal_fsync_duration_seconds_bucket'
const COMMIT = 'etcd_disk_backend_commit_duration_seconds_bucket'

export type Figure = keyof typeof FIGURES
/** By upper bound in seconds: how many took at most that long. */
export type Buckets = ReadonlyMap<number, number>
export type Metrics = { readonly [Name in Figure]?: number } & { readonly flush: Buckets; readonly commit: Buckets }

const LINE = new RegExp(`^(${[...Object.values(FIGURES), FLUSH, COMMIT].join('|')})(\\{[^\\n}]{0,512}\\})? (\\S{1,32})(?: \\d{1,20})?$`, 'gm')
/** A stream is no request, and the console asks for Status and MemberList itself. */
const NO_REQUEST = /grpc_type="(?!unary")|grpc_method="(?:Status|MemberList)"/

export function parseMetrics(text: string): Metrics {
  const [sums, flush, commit] = [new Map<string, number>(), new Map<number, number>(), new Map<number, number>()]
  let lines = 0
  for (const [, name = '', labels = '', digits] of text.matchAll(LINE)) {
    if ((lines += 1) > METRIC_LINES_MAX) break
    const value = Number(digits)
    if (!(value >= 0 && value <= Number.MAX_SAFE_INTEGER)) continue
    const bound = Number(/\ble="([^"]+)"/.exec(labels)?.[1]?.replace('+Inf', 'Infinity'))
    if (name !== FLUSH && name !== COMMIT) sums.set(name, (sums.get(name) ?? 0) + (NO_REQUEST.test(labels) ? 0 : value))
    else if (bound > 0) (name === FLUSH ? flush : commit).set(bound, value)
  }
  return { ...Object.fromEntries(Object.entries(FIGURES).map(([figure, name]) => [figure, sums.get(name)])), flush, commit }
}

/** What was added between two readings, lowest bound first. Empty if a count fell. */
export function bucketsBetween(before: Buckets | undefined, after: Buckets): Buckets {
  const added = [...after].map(([bound, count]) => [bound, count - (before?.get(bound) ?? Infinity)] as const)
  return new Map(added.every(([, count]) => count >= 0) ? added.sort(([one], [other]) => one - other) : [])
}

/** Estimates as `histogram_quantile` of Prometheus does. Null if nothing was counted. */
export function percentileMs(buckets: Buckets, share: number): number | null {
  const rank = (buckets.get(Infinity) ?? 0) * share
  let [lower, below] = [0, 0]
  for (const [bound, count] of rank > 0 ? buckets : []) {
    if (count >= rank) return 1_000 * (bound === Infinity ? lower : lower + ((bound - lower) * (rank - below)) / (count - below))
    lower = bound
    below = count
  }
  return null
}
