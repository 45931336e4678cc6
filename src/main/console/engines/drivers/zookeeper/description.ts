import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { CHARTS } from './charts'
import { RULES } from './rules'

export const ZOOKEEPER: EngineSpec = {
  id: 'zookeeper',
  name: 'ZooKeeper',
  tls: { scheme: 'zookeepers' },
  otherSchemes: ['zk'],
  defaultPort: 2181,
  fields: ['ca', 'certificate', 'key', 'serverName'],
  recovery: {
    fromSurvivor: t`Then stop every server, replace the others’ version-2 folders with copies of that server’s, keep each myid, and start them all.`,
  },
  testedUpTo: { ZooKeeper: '3.8' },
  greeting: {
    send: 'srvr',
    pattern: /^((Zookeeper|ClickHouse Keeper) version: |This (ZooKeeper )?instance is not|srvr is not executed)/,
  },
  rules: RULES,
  sharedRules: [
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'cannot-take-over',
    'quorum-at-risk',
    'low-availability',
    'replication-lag',
    'leader-changes',
  ],
  terms: {
    position: t`zxid`,
    keyMetrics: ['requests-per-second', 'zookeeper.latency', 'zookeeper.connections', 'zookeeper.znodes'],
  },
  metrics: CHARTS,
  timeoutGuidance: {
    defaultMs: 10_000,
    minMs: 10_000,
    maxMs: 120_000,
    stepMs: 2_000,
    settings: (timeoutMs) => [
      `# with tickTime=2000, at least: syncLimit=${timeoutMs / 2_000}`,
      '# Keep its tickTime, which also bounds the session timeouts of clients.',
    ],
    text: t`ZooKeeper drops a follower that has not synced with the leader for syncLimit ticks. Its sample configuration has 5 ticks of 2 s.`,
    source: 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html',
  },
  loadLogs: () => import('./logs'),
  loadCauses: () => import('./causes'),
  loadDiscovery: () => import('./discovery'),
}
