/**
 * Reads the figures that are wanted from the text of /metrics (the format of Prometheus). Pure. Any other line is
 * ignored.
 */
import type { NodeObservation } from '../../../../core/observation'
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
const FLUSH = 'etcd_disk_wal_fsync_duration_seconds_bucket'
const COMMIT = 'etcd_disk_backend_commit_duration_seconds_bucket'
/** Metrics that are read by the value of one label. */
const LABELS: Readonly<Record<string, RegExp>> = {
  etcd_server_id: /\bserver_id="([0-9a-f]{1,16})"/,
  etcd_server_version: /\bserver_version="([\w.+-]{1,32})"/,
  etcd_network_active_peers: /\bRemote="([0-9a-f]{1,16})"/,
  etcd_network_peer_received_bytes_total: /\bFrom="([0-9a-f]{1,16})"/,
}

export type Figure = keyof typeof FIGURES
/** By upper bound in seconds: how many took at most that long. */
export type Buckets = ReadonlyMap<number, number>
export interface Metrics extends Readonly<Partial<Record<Figure, number>>> {
  readonly flush: Buckets
  readonly commit: Buckets
  readonly serverId: string | undefined
  readonly version: string | undefined
  /** By peer: 1 while a connection to it stands. It falls to 0 after 5 s of silence. */
  readonly activePeers: ReadonlyMap<string, number>
  /** By peer: the bytes of its Raft messages. Only a leader and its followers exchange any. */
  readonly receivedBytes: ReadonlyMap<string, number>
}

const NAMES = [...Object.values(FIGURES), ...Object.keys(LABELS), FLUSH, COMMIT]
const LINE = new RegExp(`^(${NAMES.join('|')})(\\{[^\\n}]{0,512}\\})? (\\S{1,32})(?: \\d{1,20})?$`, 'gm')
/** A stream is no request, and the console asks for Status and MemberList itself. */
const NO_REQUEST = /grpc_type="(?!unary")|grpc_method="(?:Status|MemberList)"/

export function parseMetrics(text: string): Metrics {
  const [sums, flush, commit] = [new Map<string, number>(), new Map<number, number>(), new Map<number, number>()]
  const labelled = new Map(Object.keys(LABELS).map((name) => [name, new Map<string, number>()]))
  let lines = 0
  for (const [, name = '', labels = '', digits] of text.matchAll(LINE)) {
    if ((lines += 1) > METRIC_LINES_MAX) break
    const value = Number(digits)
    if (!(value >= 0 && value <= Number.MAX_SAFE_INTEGER)) continue
    const label = LABELS[name]?.exec(labels)?.[1]
    const bound = Number(/\ble="([^"]+)"/.exec(labels)?.[1]?.replace('+Inf', 'Infinity'))
    if (label !== undefined) labelled.get(name)?.set(label, value)
    else if (name !== FLUSH && name !== COMMIT)
      sums.set(name, (sums.get(name) ?? 0) + (NO_REQUEST.test(labels) ? 0 : value))
    else if (bound > 0) (name === FLUSH ? flush : commit).set(bound, value)
  }
  const byLabel = (name: string): ReadonlyMap<string, number> => labelled.get(name) ?? new Map()
  return {
    ...Object.fromEntries(Object.entries(FIGURES).map(([figure, name]) => [figure, sums.get(name)])),
    flush,
    commit,
    serverId: [...byLabel('etcd_server_id').keys()][0],
    version: [...byLabel('etcd_server_version').keys()][0],
    activePeers: byLabel('etcd_network_active_peers'),
    receivedBytes: byLabel('etcd_network_peer_received_bytes_total'),
  }
}

export type PeerStatus = NonNullable<NodeObservation['peerStatus']>

/**
 * A connection outlives a frozen peer by seconds, so a peer is up only if it has sent messages between two readings.
 */
export function peerStatusOf(before: Metrics | undefined, { activePeers, receivedBytes }: Metrics): PeerStatus {
  const status: Record<string, 'up' | 'down'> = {}
  for (const [id, connections] of activePeers) {
    if (connections === 0) status[id] = 'down'
    else if ((receivedBytes.get(id) ?? 0) > (before?.receivedBytes.get(id) ?? Infinity)) status[id] = 'up'
  }
  return status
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
    if (count >= rank)
      return 1_000 * (bound === Infinity ? lower : lower + ((bound - lower) * (rank - below)) / (count - below))
    lower = bound
    below = count
  }
  return null
}
