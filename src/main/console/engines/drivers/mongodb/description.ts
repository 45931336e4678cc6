import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { isSeedName, SRV_SCHEME, translateParameters } from './address'
import { CANARY } from './constants'
import { METRICS } from './metrics'
import { RULES } from './rules'

/** An OP_MSG with `{ isMaster: 1, $db: 'admin' }`, which every version answers without a login. */
const IS_MASTER =
  '\x37\0\0\0\x01\0\0\0\0\0\0\0\xdd\x07\0\0\0\0\0\0\0' +
  '\x22\0\0\0\x10isMaster\0\x01\0\0\0\x02$db\0\x06\0\0\0admin\0\0'

export const MONGODB: EngineSpec = {
  id: 'mongodb',
  name: 'MongoDB',
  otherSchemes: [SRV_SCHEME],
  defaultPort: 27017,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  tls: { parameter: 'tls', values: { false: null, insecure: 'none', 'verify-ca': 'ca', true: 'full' } },
  synonyms: { ssl: 'tls' },
  options: [
    { name: 'database', label: t`Database`, usual: 'admin', isPath: true },
    { name: 'auth-source', label: t`Authentication database`, usual: '' },
    { name: 'auth-mechanism', label: t`Authentication mechanism`, usual: 'SCRAM-SHA-256' },
    { name: 'replica-set', label: t`Replica set name`, usual: '' },
    { name: 'srv', label: t`DNS name with SRV records`, usual: '' },
  ],
  translateParameters,
  isSeedName,
  recovery: {
    restart: t`Start every member with its dbPath intact. Force a reconfiguration only if a majority is lost for good.`,
    fromSurvivor: t`Then run rs.reconfig() with force: true on that member, listing only the surviving members, and add the others with an empty dbPath.`,
  },
  testedUpTo: { MongoDB: '8.3' },
  greeting: { send: IS_MASTER, pattern: /^.{12}\xdd\cG\0\0.*maxWireVersion\0/s },
  rules: RULES,
  terms: {
    roles: { leader: t.context('mongodb')`Primary`, follower: t`Secondary | Secondaries`, witness: t`Arbiter` },
    position: t`Optime`,
    traffic: { metric: 'mongodb.writes', unit: t`writes/s` },
    keyMetrics: ['mongodb.documents-written', 'mongodb.commit-lag', 'mongodb.connections', 'mongodb.oplog-window'],
  },
  metrics: METRICS,
  canaryTarget: `${CANARY.database}.${CANARY.collection}`,
  sharedRules: [
    'client-writes-failing',
    'writes-slow',
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'cannot-take-over',
    'member-diverged',
    'quorum-at-risk',
    'low-availability',
    'leader-changes',
    'clock-offset',
    'tls-changed',
  ],
  timeoutGuidance: {
    defaultMs: 10_000,
    minMs: 10_000,
    maxMs: 120_000,
    stepMs: 1_000,
    reportedAs: 'electionTimeoutMillis',
    settings: (timeoutMs) => [`c = rs.conf(); c.settings.electionTimeoutMillis = ${timeoutMs}; rs.reconfig(c)`],
    text: t`By default, MongoDB calls an election once the primary has been unreachable for 10 s. Its manual notes that network latency prolongs elections.`,
    source: 'https://www.mongodb.com/docs/manual/core/replica-set-elections/',
  },
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadSetup: () => import('./setup'),
  loadSessions: () => import('./sessions'),
  loadCauses: () => import('./causes'),
  loadFormation: () => import('./formation'),
  loadReadiness: () => import('./readiness'),
  loadOperations: () => import('./operations'),
}
