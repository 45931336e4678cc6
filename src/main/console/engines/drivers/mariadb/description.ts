import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { SPEC } from '../mysql-family/spec'

export const MARIADB: EngineSpec = {
  ...SPEC,
  // As SQLAlchemy writes them.
  otherSchemes: ['pymysql', 'mysqldb', 'mariadbconnector'].map((library) => `mariadb+${library}`),
  recovery: {
    compare: t`Before starting any member, compare their positions: the last GTID in the binary log or, with Galera, the result of mariadbd --wsrep-recover.`,
    restart: t`Then start the most advanced member first; with Galera, run galera_new_cluster on that member only.`,
  },
  loadLogs: () => import('../mysql-family/logs'),
  loadDiscovery: () => import('../mysql-family/discovery'),
  loadSetup: () => import('./setup'),
  loadSessions: () => import('../mysql-family/sessions'),
  loadCauses: () => import('../mysql-family/causes'),
  loadFormation: () => import('./formation'),
  loadReadiness: () => import('../mysql-family/readiness'),
  loadOperations: () => import('./operations'),
}
