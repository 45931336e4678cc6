import type { EngineOperations } from '#console/engines/engine'
import { SqlControl } from '../../mysql-family/operations/control'
import { FACTS } from '../../mysql-family/operations/facts'
import { MARIADB_COPIER } from './copier/mariadb-copier'
import { failoverOf } from '../../mysql-family/operations/failover'
import { BOOTSTRAP } from './galera-bootstrap'
import { isGalera } from '../../mysql-family/operations/layout'
import { MARIADB_REPLICATION } from './mariadb-dialect'
import { withUnpolledMembers } from '../../mysql-family/unpolled-member'
import { MARIADB_REPAIR } from './mariadb-repair'
import { filesReaderOf } from '../../mysql-family/operations/files-reading'
import { locatorOf } from '../../mysql-family/operations/installation'
import { removeHookOf } from '../../mysql-family/operations/remove'
import { repairHookOf } from '../../mysql-family/operations/repair'
import { mayBeFailedPrimary, restartHookOf, restartReplica } from '../../mysql-family/operations/restart'
import { readContainerLaunch } from '../../mysql-family/operations/start-options'
import { lookUpSetting, setHook } from './set'
import { startReaderOf } from '../../mysql-family/operations/start-reading'
import { switchoverOf } from '../../mysql-family/operations/switchover'

export const OPERATIONS: EngineOperations<SqlControl> = {
  openControl: (endpoint, access) => new SqlControl(endpoint, access),
  facts: FACTS,
  verbs: [switchoverOf(MARIADB_REPLICATION), failoverOf(MARIADB_REPLICATION), BOOTSTRAP],
  repairHook: withUnpolledMembers(MARIADB_REPAIR, (dialect) => repairHookOf(dialect, MARIADB_COPIER)),
  removeHook: removeHookOf(MARIADB_REPLICATION),
  setHook,
  lookUpSetting,
  locate: locatorOf(MARIADB_REPAIR),
  readFiles: filesReaderOf(MARIADB_REPAIR),
  readLaunch: readContainerLaunch,
  readStart: startReaderOf(MARIADB_REPAIR),
  restartHook: restartHookOf(MARIADB_REPAIR, (follower) => {
    if (isGalera(follower.cluster)) return {}
    return mayBeFailedPrimary(follower) ? null : restartReplica(follower)
  }),
}
