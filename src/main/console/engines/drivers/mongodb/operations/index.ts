import type { EngineOperations } from '../../../engine'
import { MongoControl } from './control'
import { findRollbackFiles } from './rollback-files'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<MongoControl> = {
  openControl: (endpoint, access) => new MongoControl(endpoint, access),
  repairHook: { findLostWrites: findRollbackFiles },
  verbs: [SWITCHOVER],
}
