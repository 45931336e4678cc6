import { MemberConnection } from '#console/engines/connection/member-connection'
import type { EngineOperations } from '#console/engines/engine'
import { maintenanceConditions } from './conditions'
import { Control } from './control'
import { REBALANCE } from './rebalance'
import { RESTART, START, STOP } from './restart'

export const OPERATIONS: EngineOperations<Control> = {
  openControl: (endpoint, access) => new Control(new MemberConnection(endpoint, access)),
  verbs: [REBALANCE, RESTART, START, STOP],
  maintenanceConditions,
}
