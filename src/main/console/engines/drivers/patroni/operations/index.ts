import type { EngineOperations } from '#console/engines/engine'
import { openControl, type PatroniControl } from './control'
import { readLaunch } from './launch'
import { PAUSE, RESUME } from './pause'
import { REINITIALIZE } from './reinitialize'
import { repairHook } from './repair'
import { RESTART } from './restart'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<PatroniControl> = {
  openControl,
  verbs: [SWITCHOVER, RESTART, PAUSE, RESUME, REINITIALIZE],
  repairHook,
  readLaunch,
}
