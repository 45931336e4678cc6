import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { CANARY, DEFAULT_USER } from './constants'
import { METRICS } from './metrics'
import { authorityCheck, roleCheck } from './role-check'
import { RULES } from './rules'

export const REDIS: EngineSpec = {
  id: 'redis',
  name: 'Redis',
  tls: { scheme: 'rediss' },
  defaultPort: 6379,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  defaultUser: DEFAULT_USER,
  hasLonePassword: true,
  otherSchemes: ['valkey'],
  options: [{ name: 'master', label: t`Name of the primary at the sentinels`, usual: '' }],
  secondPassword: t`Password of the sentinels, if it differs`,
  recovery: {
    loadPosition: () => import('./stored-position'),
    compare: t`Before starting any member, back up and compare their RDB and AOF files: a primary that starts empty erases its replicas.`,
    restart: t`Then start the member with the newest data as primary, followed by its replicas and any sentinels.`,
  },
  testedUpTo: { Redis: '8.8', Valkey: '9.1', KeyDB: '' },
  greeting: {
    send: 'PING\r\n',
    pattern: /^(\+PONG|-(NOAUTH|NOPERM|DENIED|LOADING|BUSY|MASTERDOWN|MISCONF|ERR max number of clients))/,
  },
  forgetsMembers: true,
  hasUntrustedMembers: true,
  rules: RULES,
  terms: {
    roles: { replica: t.context('redis')`Replica | Replicas`, watcher: t`Sentinel | Sentinels` },
    position: t`Offset`,
    traffic: { unit: t`ops/s` },
    writeMetric: 'redis.replication-rate',
    keyMetrics: ['redis.writes', 'redis.replication-rate', 'redis.maxclients-used', 'redis.used-memory'],
  },
  metrics: METRICS,
  canaryTarget: CANARY.key,
  sharedRules: [
    'client-writes-failing',
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'two-primaries',
    'standby-astray',
    'cannot-take-over',
    'member-diverged',
    'quorum-at-risk',
    'low-availability',
    'link-failed',
    'leader-changes',
    'clock-offset',
  ],
  roleCheck,
  authorityCheck,
  timeoutGuidance: {
    defaultMs: 30_000,
    minMs: 1_000,
    maxMs: 120_000,
    stepMs: 1_000,
    reportedAs: 'down-after-milliseconds',
    settings: (timeoutMs) => [`SENTINEL SET <name> down-after-milliseconds ${timeoutMs}`],
    text: t`A sentinel considers a server down after down-after-milliseconds without a valid reply. Set it on every sentinel.`,
    source: 'https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/',
  },
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadSessions: () => import('./sessions'),
  loadCauses: () => import('./causes'),
  loadReadiness: () => import('./readiness'),
  loadOperations: () => import('./operations'),
}
