import type { EngineOperations } from '../../../engine'
import { MysqlControl } from './control'
import { restartHook } from './restart'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<MysqlControl> = {
  openControl: (endpoint, access) => new MysqlControl(endpoint, access),
  verbs: [SWITCHOVER],
  restartHook,
}
