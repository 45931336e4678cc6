import type { EngineOperations } from '#console/engines/engine'
import { SqlControl } from '../../mysql-family/operations/control'
import { FACTS } from '../../mysql-family/operations/facts'
import { filesReaderOf } from '../../mysql-family/operations/files-reading'
import { locatorOf } from '../../mysql-family/operations/installation'
import { removeHookOf } from '../../mysql-family/operations/remove'
import { repairHookOf } from '../../mysql-family/operations/repair'
import { readContainerLaunch } from '../../mysql-family/operations/start-options'
import { startReaderOf } from '../../mysql-family/operations/start-reading'
import { DIALECT } from '../dialect'
import { MYSQL_COPIER } from './clone'
import { BOOTSTRAP } from './group-bootstrap'
import { withUnpolledMembers } from '../../mysql-family/unpolled-member'
import { MYSQL_REPAIR } from './repair'
import { restartHook } from './restart'
import { lookUpSetting, setHook } from './set'
import { FAILOVER, SWITCHOVER } from './verbs'

export const OPERATIONS: EngineOperations<SqlControl> = {
  openControl: (endpoint, access) => new SqlControl(endpoint, access, DIALECT),
  facts: FACTS,
  verbs: [SWITCHOVER, FAILOVER, BOOTSTRAP],
  repairHook: withUnpolledMembers(MYSQL_REPAIR, (dialect) => repairHookOf(dialect, MYSQL_COPIER)),
  restartHook,
  removeHook: removeHookOf(MYSQL_REPAIR.replication),
  setHook,
  lookUpSetting,
  locate: locatorOf(MYSQL_REPAIR),
  readFiles: filesReaderOf(MYSQL_REPAIR),
  readLaunch: readContainerLaunch,
  readStart: startReaderOf(MYSQL_REPAIR),
}
