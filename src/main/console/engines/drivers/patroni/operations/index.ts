import type { EngineOperations } from '#console/engines/engine'
import { addHook } from './add'
import { filesReaderOf } from '../../postgres/operations/files-reading'
import { targetOf } from '../../postgres/operations/repair/directory'
import { openControl, type PatroniControl } from './control'
import { FACTS } from './facts'
import { configuredDirectory, locate, portTest } from './files'
import { readLaunch } from './launch'
import { PAUSE, RESUME } from './pause'
import { REINITIALIZE } from './reinitialize'
import { removeHook } from './remove'
import { repairHook } from './repair'
import { RESTART } from './restart'
import { lookUpSetting, SET_HOOK } from './set'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<PatroniControl> = {
  openControl,
  facts: FACTS,
  addHook,
  verbs: [SWITCHOVER, RESTART, PAUSE, RESUME, REINITIALIZE],
  repairHook,
  setHook: SET_HOOK,
  lookUpSetting,
  removeHook,
  locate: async (context, repair) => targetOf(repair, (await locate(context, repair)).identity),
  readFiles: filesReaderOf({ findDirectory: configuredDirectory, portTest, isUnderPatroni: true }),
  readLaunch,
}
