import type { EngineOperations } from '../../../engine'
import { EtcdControl } from './control'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<EtcdControl> = {
  openControl: (endpoint, access) => new EtcdControl(endpoint, access),
  verbs: [SWITCHOVER],
}
