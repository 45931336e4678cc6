import type { PrometheusMapping } from '../../prometheus-series'

const WAL_FSYNC = 'etcd_disk_wal_fsync_duration_seconds_bucket'
const BACKEND_COMMIT = 'etcd_disk_backend_commit_duration_seconds_bucket'

/** Lag is omitted: members are scraped seconds apart, which would hide a follower lag of milliseconds. */
export const PROMETHEUS_SERIES: PrometheusMapping = {
  identity: { metric: 'etcd_server_id', labels: ['server_id'] },
  metrics: {
    'flush-p50-ms': { metric: WAL_FSYNC, as: { percentile: 0.5 } },
    'flush-p99-ms': { metric: WAL_FSYNC, as: { percentile: 0.99 } },
    'commit-p50-ms': { metric: BACKEND_COMMIT, as: { percentile: 0.5 } },
    'commit-p99-ms': { metric: BACKEND_COMMIT, as: { percentile: 0.99 } },
    'requests-per-second': {
      metric: 'grpc_server_started_total',
      where: 'grpc_type="unary",grpc_method!~"Status|MemberList"',
      as: 'per-second',
    },
    'proposals-pending': { metric: 'etcd_server_proposals_pending' },
    'proposals-failed-per-second': { metric: 'etcd_server_proposals_failed_total', as: 'per-second' },
    'leader-changes-per-hour': { metric: 'etcd_server_leader_changes_seen_total', as: 'per-hour' },
    'memory-bytes': { metric: 'process_resident_memory_bytes' },
    'open-files': { metric: 'process_open_fds' },
    'storage-bytes': { metric: 'etcd_mvcc_db_total_size_in_bytes' },
  },
}
