import type { EngineSpec } from '../../engine'
import { SPEC } from './spec'

export const MYSQL: EngineSpec = {
  ...SPEC,
  // As SQLAlchemy writes them.
  otherSchemes: ['pymysql', 'mysqldb', 'mysqlconnector', 'aiomysql', 'asyncmy'].map((library) => `mysql+${library}`),
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadSessions: () => import('./sessions'),
  loadCauses: () => import('./causes'),
  loadReadiness: () => import('./readiness'),
  loadOperations: () => import('./operations'),
}
