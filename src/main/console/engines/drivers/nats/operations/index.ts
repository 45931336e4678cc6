import type { EngineOperations } from '#console/engines/engine'
import { NatsControl } from './control'
import { SWITCHOVER } from './switchover'

export const OPERATIONS: EngineOperations<NatsControl> = {
  openControl: (endpoint, access) => new NatsControl(endpoint, access),
  verbs: [SWITCHOVER],
}
