import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { CANARY_TABLE } from '../postgres/constants'
import { POSTGRES } from '../postgres/description'
import { RULES as DATABASE_RULES } from '../postgres/rules'
import { PROMETHEUS_SERIES } from './prometheus-series'
import { METRICS } from './metrics'
import { authorityCheck, roleCheck } from './role-check'
import { RULES } from './rules'
import { compareWithOthers } from './standby-cluster'

/** These rules do not apply: Patroni decides who the members are, and which of them are synchronous. */
const NOT_UNDER_PATRONI = ['postgres.sync-lost', 'postgres.unlisted']
const DATABASE_METRICS = [
  'writes',
  'transactions',
  'connections',
  'retained-wal',
  'xid-age',
  'longest-transaction',
  'commit-waits',
].map((name) => `postgres.${name}`)

export const PATRONI: EngineSpec = {
  id: 'patroni',
  name: 'Patroni',
  isManager: true,
  tls: { scheme: 'patronis' },
  defaultPort: 8008,
  fields: ['ca', 'certificate', 'key', 'serverName'],
  forgetsMembers: true,
  takesDbAuth: true,
  options: [
    ...(POSTGRES.options ?? [])
      .filter(({ needsPods }) => !needsPods)
      .map(({ name, label, usual }) => ({ name, label, usual })),
    { name: 'sslmode', label: t`TLS to the database (sslmode)`, usual: 'allow' },
    { name: 'sslrootcert', label: t`Database CA certificate (full path)`, usual: '' },
  ],
  recovery: {
    compare: t`Before starting any member, compare their timelines and WAL positions with pg_controldata.`,
    restart: t`Then, with the DCS running, start Patroni on the most advanced member, and on the others once that member is the leader.`,
  },
  testedUpTo: { Patroni: '4.1' },
  greeting: { path: '/patroni', pattern: /"patroni"\s*:\s*\{/ },
  exported: PROMETHEUS_SERIES,
  rules: [...RULES, ...DATABASE_RULES.filter(({ code }) => !NOT_UNDER_PATRONI.includes(code))],
  sharedRules: [
    'client-writes-failing',
    'entry-failing',
    'writes-slow',
    'quorum-lost',
    'no-leader',
    'two-primaries',
    'standby-astray',
    'cannot-take-over',
    'quorum-at-risk',
    'clock-offset',
    'tls-changed',
  ],
  terms: {
    ...POSTGRES.terms,
    database: POSTGRES.name,
    writeMetric: 'patroni.wal-rate',
    keyMetrics: ['postgres.writes', 'replication.lag', 'postgres.connections', 'storage-bytes'],
  },
  metrics: [
    ...METRICS,
    ...(POSTGRES.metrics ?? []).filter(
      (metric) => typeof metric !== 'string' && DATABASE_METRICS.includes(metric.name),
    ),
  ],
  canaryTarget: CANARY_TABLE,
  compareWithOthers,
  roleCheck,
  authorityCheck,
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadSetup: () => import('./setup'),
  loadSessions: () => import('./sessions'),
  loadCauses: () => import('./causes'),
  loadFormation: () => import('./formation'),
  loadReadiness: () => import('./readiness'),
  loadBackups: () => import('./backups'),
  loadOperations: () => import('./operations'),
}
