import type { EngineReadiness } from '#console/engines/engine'
import type { PostgresControl } from '../operations/control'
import { CATALOGUE } from '../operations/set/catalogue'
import { readCatalog } from './catalog'
import { RULES } from './checks'
import { readInstance } from '../cloudnativepg/readiness'

export const READINESS: EngineReadiness<PostgresControl> = {
  ...RULES,
  catalogue: CATALOGUE,
  read: readInstance,
  readCatalog: ({ control, isLeader }, sheet) => readCatalog(control, sheet, isLeader),
}
