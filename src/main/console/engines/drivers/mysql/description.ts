import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { SPEC } from './spec'

export const MYSQL: EngineSpec = {
  ...SPEC,
  // As SQLAlchemy writes them.
  otherSchemes: ['pymysql', 'mysqldb', 'mysqlconnector', 'aiomysql', 'asyncmy'].map((library) => `mysql+${library}`),
  recovery: {
    compare: t`Before allowing writes, start each member with super_read_only, and compare gtid_executed on all members.`,
    restart: t`Then make the most advanced member the primary; with Group Replication, bootstrap the group on that member only.`,
  },
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadSetup: () => import('./setup'),
  loadSessions: () => import('./sessions'),
  loadCauses: () => import('./causes'),
  loadReadiness: () => import('./readiness'),
  loadOperations: () => import('./operations'),
}
