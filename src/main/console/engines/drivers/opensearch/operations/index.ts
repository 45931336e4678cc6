import { MemberConnection } from '#console/engines/connection/member-connection'
import type { EngineOperations } from '#console/engines/engine'
import { Api } from '../api'
import { RESTART, STOP_AND_START } from './restart'

export const OPERATIONS: EngineOperations<Api> = {
  openControl: (endpoint, access) => new Api(new MemberConnection(endpoint, access)),
  verbs: [RESTART],
  restartHook: STOP_AND_START,
}
