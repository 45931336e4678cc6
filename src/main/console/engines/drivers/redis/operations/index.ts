import type { EngineOperations } from '#console/engines/engine'
import { addHook } from './add'
import { RedisControl } from './control'
import { FACTS } from './facts'
import { FAILOVER } from './failover'
import { readFiles } from './files-reading'
import { readLaunch } from './launch'
import { removeHook } from './remove'
import { locate, repairHook } from './repair'
import { restartHook } from './restart'
import { setHook } from './set'
import { lookUpSetting } from './set/by-hand'
import { readStart } from './start-reading'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<RedisControl> = {
  openControl: (endpoint, access) => new RedisControl(endpoint, access),
  facts: FACTS,
  addHook,
  verbs: [SWITCHOVER, FAILOVER],
  restartHook,
  repairHook,
  removeHook,
  setHook,
  lookUpSetting,
  locate,
  readStart,
  readFiles,
  readLaunch,
}
