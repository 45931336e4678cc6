import type { EngineSpec } from '../../engine'
import { SPEC } from './spec'

export const MARIADB: EngineSpec = {
  ...SPEC,
  // As SQLAlchemy writes them.
  otherSchemes: ['pymysql', 'mysqldb', 'mariadbconnector'].map((library) => `mariadb+${library}`),
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadSessions: () => import('./sessions'),
  loadCauses: () => import('./causes'),
  loadReadiness: () => import('./readiness'),
  loadOperations: () => import('./operations'),
}
