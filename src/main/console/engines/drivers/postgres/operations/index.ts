import type { EngineOperations } from '#console/engines/engine'
import { addHook } from './add'
import { PostgresControl } from './control'
import { FACTS } from './facts'
import { DROP_SLOT } from './drop-slot'
import { FAILOVER } from './failover'
import { readFiles } from './files-reading'
import { readLaunch } from './launch'
import { removeHook } from './remove'
import { locate, repairHook } from './repair'
import { restartHook } from './restart'
import { SET_HOOK } from './set'
import { lookUpSetting } from './set/by-hand'
import { SWITCHOVER } from './switchover'
import { adaptVerbs } from '../cloudnativepg/verbs'

export const OPERATIONS: EngineOperations<PostgresControl> = {
  openControl: (endpoint, access) => new PostgresControl(endpoint, access),
  facts: FACTS,
  addHook,
  verbs: [SWITCHOVER, FAILOVER, DROP_SLOT],
  adaptVerbs,
  restartHook,
  repairHook,
  setHook: SET_HOOK,
  lookUpSetting,
  removeHook,
  locate,
  readFiles,
  readLaunch,
}
