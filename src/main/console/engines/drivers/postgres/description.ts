import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { CANARY_TABLE, DEFAULTS, ENGINE, SSL_REQUEST } from './constants'
import { METRICS } from './metrics'
import { roleCheck } from './role-check'
import { isSeedName, OPTIONS, RESOURCE } from './cloudnativepg/address'
import { OPERATOR_RULES } from './cloudnativepg/rules'

export const POSTGRES: EngineSpec = {
  ...ENGINE,
  // SQLAlchemy appends the name of its client library.
  otherSchemes: ['', '+psycopg', '+psycopg2', '+asyncpg', '+pg8000'].map((library) => `postgresql${library}`),
  defaultUser: DEFAULTS.user,
  synonyms: { dbname: 'database', sslrootcert: 'ca', sslcert: 'certificate', sslkey: 'key' },
  options: [
    { name: 'database', label: t`Database`, usual: DEFAULTS.database, isPath: true },
    { name: 'cleartext', label: t`Allow clear-text authentication`, checked: 'allow', usual: 'refuse' },
    ...OPTIONS,
  ],
  resource: RESOURCE,
  isSeedName,
  rules: [...ENGINE.rules, ...OPERATOR_RULES],
  recovery: {
    compare: t`Before starting any member, compare their timelines and WAL positions with pg_controldata.`,
    restart: t`Then start the most advanced member, promote it if it is a standby, and start the others as its standbys.`,
  },
  testedUpTo: { PostgreSQL: '18' },
  greeting: { send: SSL_REQUEST, pattern: /^[SN]$/ },
  startsPlain: true,
  forgetsMembers: true,
  terms: {
    roles: { primary: t`Primary`, standby: t`Standby | Standbys` },
    position: t`LSN`,
    stages: { persisted: t`Flushed`, applied: t`Replayed` },
    traffic: { metric: 'postgres.transactions', unit: t`tx/s` },
    writeMetric: 'postgres.wal-rate',
    keyMetrics: ['postgres.writes', 'replication.lag', 'postgres.connections', 'storage-bytes'],
  },
  metrics: METRICS,
  canaryTarget: CANARY_TABLE,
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
  roleCheck,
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
