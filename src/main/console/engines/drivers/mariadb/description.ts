import type { EngineSpec } from '../../engine'
import { SPEC } from '../mysql-family/spec'

export const MARIADB: EngineSpec = {
  ...SPEC,
  // As SQLAlchemy writes them.
  otherSchemes: ['pymysql', 'mysqldb', 'mariadbconnector'].map((library) => `mariadb+${library}`),
  loadLogs: () => import('../mysql-family/logs'),
  loadDiscovery: () => import('../mysql-family/discovery'),
  loadSessions: () => import('../mysql-family/sessions'),
  loadCauses: () => import('../mysql-family/causes'),
  loadReadiness: () => import('../mysql-family/readiness'),
  loadOperations: () => import('./operations'),
}
