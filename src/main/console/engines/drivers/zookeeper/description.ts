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
  greeting: { send: 'srvr', pattern: /^(Zookeeper version: |This ZooKeeper instance is not|srvr is not executed)/ },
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
  metrics: CHARTS,
  loadDiscovery: () => import('./discovery'),
}
