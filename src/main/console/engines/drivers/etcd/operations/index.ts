import type { EngineOperations } from '#console/engines/engine'
import { ADD, PROMOTE } from './add'
import { BACKUP } from './save-snapshot'
import { EtcdControl } from './control'
import { FACTS } from './facts'
import { DEFRAGMENT } from './defragment'
import { FREE_SPACE } from './free-space'
import { REMOVE } from './remove'
import { readLaunch } from './first-start'
import { locate, readStart, repairHook } from './repair'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<EtcdControl> = {
  openControl: (endpoint, access) => new EtcdControl(endpoint, access),
  facts: FACTS,
  repairHook,
  locate,
  readStart,
  readLaunch,
  verbs: [SWITCHOVER, ADD, PROMOTE, REMOVE, DEFRAGMENT, FREE_SPACE, BACKUP],
}
