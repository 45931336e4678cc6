/** Parses the required series from /metrics (Prometheus text format) and ignores all other lines. Pure. */
import type { NodeObservation } from '#core/observation'
import { detached, matchingLines } from '../../polling/text'
import { METRIC_LINES_MAX } from './limits'

const SCALAR_METRICS = {
  requests: 'grpc_server_started_total',
  confirmed: 'grpc_server_handled_total',
  pending: 'etcd_server_proposals_pending',
  failed: 'etcd_server_proposals_failed_total',
  leaderChanges: 'etcd_server_leader_changes_seen_total',
  quotaBytes: 'etcd_server_quota_backend_bytes',
  snapshots: 'etcd_debugging_snap_save_total_duration_seconds_count',
  memoryBytes: 'process_resident_memory_bytes',
  openFiles: 'process_open_fds',
  openFilesMax: 'process_max_fds',
  startedAt: 'process_start_time_seconds',
  keys: 'etcd_debugging_mvcc_keys_total',
  watchers: 'etcd_debugging_mvcc_watcher_total',
  committed: 'etcd_server_proposals_committed_total',
  applied: 'etcd_server_proposals_applied_total',
  hasLeader: 'etcd_server_has_leader',
  isLeader: 'etcd_server_is_leader',
  isLearner: 'etcd_server_is_learner',
  sizeBytes: 'etcd_mvcc_db_total_size_in_bytes',
  inUseBytes: 'etcd_mvcc_db_total_size_in_use_in_bytes',
} as const
const WAL_FSYNC = 'etcd_disk_wal_fsync_duration_seconds_bucket'
const BACKEND_COMMIT = 'etcd_disk_backend_commit_duration_seconds_bucket'
/** Metrics that are keyed by the value of one label. */
const LABELS: Readonly<Record<string, RegExp>> = {
  etcd_server_id: /\bserver_id="([0-9a-f]{1,16})"/,
  etcd_server_version: /\bserver_version="([\w.+-]{1,32})"/,
  etcd_network_active_peers: /\bRemote="([0-9a-f]{1,16})"/,
  etcd_network_snapshot_send_failures: /\bTo="([0-9a-f]{1,16})"/,
  etcd_network_peer_received_bytes_total: /\bFrom="([0-9a-f]{1,16})"/,
}

export type ScalarMetricName = keyof typeof SCALAR_METRICS
/** Cumulative histogram counts, keyed by upper bound in seconds. */
export type Buckets = ReadonlyMap<number, number>
export interface Metrics extends Readonly<Partial<Record<ScalarMetricName, number>>> {
  readonly flush: Buckets
  readonly commit: Buckets
  /** The failed requests of clients, by method and code: "Put PermissionDenied". */
  readonly errors: Readonly<Record<string, number>>
  readonly serverId: string | undefined
  readonly version: string | undefined
  /** By peer: 1 while connected. Drops to 0 after 5 s without messages. */
  readonly activePeers: ReadonlyMap<string, number>
  /** By peer: bytes of Raft messages received. Only a leader and its followers exchange any. */
  readonly receivedBytes: ReadonlyMap<string, number>
  /** By peer: the snapshots that could not be sent to it. */
  readonly failedSnapshots: ReadonlyMap<string, number>
}

/** These select the successful writes, and the errors that have occurred, among hundreds of series. */
const CONFIRMED_WRITES = String.raw`(?=\{grpc_code="OK",grpc_method="(?:Put|Txn|DeleteRange|LeaseGrant|LeaseRevoke|Lock|Unlock|Campaign|Proclaim)")`
const OCCURRED_ERRORS = String.raw`(?=\{grpc_code="(?!OK"))(?![^\n}]*\} 0)`
const ERROR_LABELS = /^\{grpc_code="(?!OK")(\w{1,32})",grpc_method="(\w{1,32})"/
const NAMES = [...Object.values(SCALAR_METRICS), ...Object.keys(LABELS), WAL_FSYNC, BACKEND_COMMIT].map((name) =>
  name === SCALAR_METRICS.confirmed ? `${name}(?:${CONFIRMED_WRITES}|${OCCURRED_ERRORS})` : name,
)
const SAMPLE_LINE = new RegExp(`^(${NAMES.join('|')})(\\{[^\\n}]{0,512}\\})? (\\S{1,32})(?: \\d{1,20})?$`, 'ym')
/** RPCs that do not count as client requests: streams, and the console's own Status and MemberList calls. */
const EXCLUDED_RPCS = /grpc_type="(?!unary")|grpc_method="(?:Status|MemberList)"/

export function parseMetrics(text: string): Metrics {
  const [sums, flush, commit] = [new Map<string, number>(), new Map<number, number>(), new Map<number, number>()]
  const labelled = new Map(Object.keys(LABELS).map((name) => [name, new Map<string, number>()]))
  const errors: Record<string, number> = {}
  for (const [, name = '', labels = '', digits] of matchingLines(text, SAMPLE_LINE, METRIC_LINES_MAX)) {
    const value = Number(digits)
    if (!(value >= 0 && value <= Number.MAX_SAFE_INTEGER)) continue
    const error = ERROR_LABELS.exec(labels)
    if (error !== null) {
      if (!EXCLUDED_RPCS.test(labels)) errors[`${error[2]} ${error[1]}`] = value
      continue
    }
    const label = LABELS[name]?.exec(labels)?.[1]
    const bound = Number(/\ble="([^"]+)"/.exec(labels)?.[1]?.replace('+Inf', 'Infinity'))
    if (label !== undefined) labelled.get(name)?.set(detached(label), value)
    else if (name !== WAL_FSYNC && name !== BACKEND_COMMIT)
      sums.set(name, (sums.get(name) ?? 0) + (EXCLUDED_RPCS.test(labels) ? 0 : value))
    else if (bound > 0) (name === WAL_FSYNC ? flush : commit).set(bound, value)
  }
  const byLabel = (name: string): ReadonlyMap<string, number> => labelled.get(name) ?? new Map()
  return {
    ...Object.fromEntries(Object.entries(SCALAR_METRICS).map(([key, name]) => [key, sums.get(name)])),
    flush,
    commit,
    errors,
    serverId: [...byLabel('etcd_server_id').keys()][0],
    version: [...byLabel('etcd_server_version').keys()][0],
    activePeers: byLabel('etcd_network_active_peers'),
    failedSnapshots: byLabel('etcd_network_snapshot_send_failures'),
    receivedBytes: byLabel('etcd_network_peer_received_bytes_total'),
  }
}

export type PeerStatus = NonNullable<NodeObservation['peerStatus']>

/** A connection outlives a frozen peer by seconds, so a peer is up only if it has sent messages between two scrapes. */
export function peerStatusOf(before: Metrics | undefined, { activePeers, receivedBytes }: Metrics): PeerStatus {
  const status: Record<string, 'up' | 'down'> = {}
  for (const [id, connections] of activePeers) {
    if (connections === 0) status[id] = 'down'
    else if ((receivedBytes.get(id) ?? 0) > (before?.receivedBytes.get(id) ?? Infinity)) status[id] = 'up'
  }
  return status
}

/** Returns the increase of each bucket between two scrapes, lowest bound first. Empty if a count decreased. */
export function bucketDeltas(before: Buckets | undefined, after: Buckets): Buckets {
  const added = [...after].map(([bound, count]) => [bound, count - (before?.get(bound) ?? Infinity)] as const)
  return new Map(added.every(([, count]) => count >= 0) ? added.sort(([one], [other]) => one - other) : [])
}

/** Estimates a quantile like Prometheus' `histogram_quantile`. Null if the histogram is empty. */
export function percentileMs(buckets: Buckets, quantile: number): number | null {
  const rank = (buckets.get(Infinity) ?? 0) * quantile
  let [lower, below] = [0, 0]
  for (const [bound, count] of rank > 0 ? buckets : []) {
    if (count >= rank)
      return 1_000 * (bound === Infinity ? lower : lower + ((bound - lower) * (rank - below)) / (count - below))
    lower = bound
    below = count
  }
  return null
}
