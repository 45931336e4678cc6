import type { EngineOperations } from '../../../engine'
import { MariadbControl } from './control'
import { FAILOVER } from './failover'
import { restartHook } from './restart'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<MariadbControl> = {
  openControl: (endpoint, access) => new MariadbControl(endpoint, access),
  verbs: [SWITCHOVER, FAILOVER],
  restartHook,
}
