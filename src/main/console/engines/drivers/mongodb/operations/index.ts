import type { EngineOperations } from '#console/engines/engine'
import { MongoControl } from './control'
import { FACTS } from './facts'
import { readLaunch } from './launch'
import { readStart, restartHook } from './restart'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<MongoControl> = {
  openControl: (endpoint, access) => new MongoControl(endpoint, access),
  facts: FACTS,
  verbs: [SWITCHOVER],
  restartHook,
  readStart,
  readLaunch,
}
