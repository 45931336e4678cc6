import type { EngineSpec } from '../../engine'
import { isSeedName, SRV_SCHEME, translateParameters } from './address'
import { METRICS } from './metrics'
import { RULES } from './rules'

/** An OP_MSG with `{ isMaster: 1, $db: 'admin' }`, which every version answers without a login. */
const IS_MASTER =
  '\x37\0\0\0\x01\0\0\0\0\0\0\0\xdd\x07\0\0\0\0\0\0\0' +
  '\x22\0\0\0\x10isMaster\0\x01\0\0\0\x02$db\0\x06\0\0\0admin\0\0'

export const CANARY = { database: 'quorate', collection: 'canary' } as const

export const MONGODB: EngineSpec = {
  id: 'mongodb',
  name: 'MongoDB',
  otherSchemes: [SRV_SCHEME],
  defaultPort: 27017,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  tls: { parameter: 'tls', values: { false: null, insecure: 'none', 'verify-ca': 'ca', true: 'full' } },
  synonyms: { ssl: 'tls' },
  options: [
    { name: 'database', label: { en: 'Database', 'zh-CN': '数据库' }, usual: 'admin', isPath: true },
    { name: 'auth-source', label: { en: 'Authentication database', 'zh-CN': '认证数据库' }, usual: '' },
    { name: 'auth-mechanism', label: { en: 'Authentication mechanism', 'zh-CN': '认证机制' }, usual: 'SCRAM-SHA-256' },
    { name: 'replica-set', label: { en: 'Replica set name', 'zh-CN': '副本集名称' }, usual: '' },
    { name: 'srv', label: { en: 'DNS name with SRV records', 'zh-CN': '带 SRV 记录的 DNS 名称' }, usual: '' },
  ],
  translateParameters,
  isSeedName,
  testedUpTo: { MongoDB: '8.3' },
  greeting: { send: IS_MASTER, pattern: /^.{12}\xdd\cG\0\0.*maxWireVersion\0/s },
  rules: RULES,
  terms: {
    roles: {
      leader: { en: 'Primary', 'zh-CN': '主节点' },
      follower: { en: 'Secondary | Secondaries', 'zh-CN': '从节点' },
      witness: { en: 'Arbiter', 'zh-CN': '仲裁节点' },
    },
    position: { en: 'Optime', 'zh-CN': 'Optime' },
    traffic: { metric: 'mongodb.writes', unit: { en: 'writes/s', 'zh-CN': '写入/秒' } },
    keyMetrics: ['mongodb.writes', 'mongodb.commit-lag', 'mongodb.connections', 'mongodb.oplog-window'],
  },
  metrics: METRICS,
  canaryTarget: `${CANARY.database}.${CANARY.collection}`,
  sharedRules: [
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'cannot-take-over',
    'member-diverged',
    'quorum-at-risk',
    'low-availability',
    'leader-changes',
    'clock-offset',
  ],
  timeoutGuidance: {
    defaultMs: 10_000,
    minMs: 10_000,
    maxMs: 120_000,
    stepMs: 1_000,
    reportedAs: 'electionTimeoutMillis',
    settings: (timeoutMs) => [`c = rs.conf(); c.settings.electionTimeoutMillis = ${timeoutMs}; rs.reconfig(c)`],
    text: {
      en: 'MongoDB calls an election after 10 s without the primary by default, and notes that network latency prolongs it.',
      'zh-CN': 'MongoDB 默认在与主节点失联 10 秒后发起选举，并指出网络延迟会延长选举时间。',
    },
    source: 'https://www.mongodb.com/docs/manual/core/replica-set-elections/',
  },
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadSessions: () => import('./sessions'),
  loadCauses: () => import('./causes'),
  loadReadiness: () => import('./readiness'),
  loadOperations: () => import('./operations'),
}
