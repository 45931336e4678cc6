import type { EngineOperations } from '../../../engine'
import { MariadbControl } from '../../mariadb/operations/control'
import { DIALECT } from '../dialect'
import { restartHook } from './restart'
import { FAILOVER, SWITCHOVER } from './verbs'

export const OPERATIONS: EngineOperations<MariadbControl> = {
  openControl: (endpoint, access) => new MariadbControl(endpoint, access, DIALECT),
  verbs: [SWITCHOVER, FAILOVER],
  restartHook,
}
