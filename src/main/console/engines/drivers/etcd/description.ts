import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { CHARTS } from './charts'
import { CANARY_KEY, HTTP_PORT } from './constants'
import { PROMETHEUS_SERIES } from './prometheus-series'
import { RULES } from './rules'

export const ETCD: EngineSpec = {
  id: 'etcd',
  name: 'etcd',
  tls: { scheme: 'etcds' },
  defaultPort: 2379,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  recovery: {
    restart: t`Start every member with its data directory intact. Restore a snapshot only if a majority is lost for good.`,
    fromSurvivor: t`Then restart that member once with --force-new-cluster, remove the flag, and add the others with etcdctl member add and empty data directories.`,
  },
  testedUpTo: { etcd: '3.7' },
  greeting: { path: '/version', pattern: /"etcdserver"\s*:\s*"/ },
  needsPassword: true,
  rules: RULES,
  exported: PROMETHEUS_SERIES,
  options: [{ name: HTTP_PORT, label: t`Port of /metrics, if not the client port`, usual: '' }],
  sharedRules: [
    'client-writes-failing',
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'cannot-take-over',
    'quorum-at-risk',
    'low-availability',
    'engine-alarm',
    'replication-lag',
    'leader-changes',
    'slow-disk',
    'quota',
    'clock-offset',
  ],
  terms: { keyMetrics: ['requests-per-second', 'etcd.apply-backlog', 'flush-p99-ms', 'storage-bytes'] },
  metrics: CHARTS,
  canaryTarget: CANARY_KEY,
  timeoutGuidance: {
    defaultMs: 1_000,
    minMs: 1_000,
    maxMs: 50_000,
    stepMs: 100,
    settings: (timeoutMs) => [
      '# If its values are lower, change both in the form that it already uses. etcd exits if a flag repeats a variable.',
      `# flags: --heartbeat-interval=${timeoutMs / 10} --election-timeout=${timeoutMs}`,
      `# environment: ETCD_HEARTBEAT_INTERVAL=${timeoutMs / 10} ETCD_ELECTION_TIMEOUT=${timeoutMs}`,
      `# file: heartbeat-interval: ${timeoutMs / 10}, election-timeout: ${timeoutMs}`,
    ],
    text: t`etcd recommends a heartbeat interval of about one round trip, an election timeout of at least ten round trips, and the same values on all members.`,
    source: 'https://etcd.io/docs/v3.5/tuning/',
  },
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadSetup: () => import('./setup'),
  loadFormation: () => import('./formation'),
  loadCauses: () => import('./causes'),
  loadReadiness: () => import('./readiness'),
  loadOperations: () => import('./operations'),
}
