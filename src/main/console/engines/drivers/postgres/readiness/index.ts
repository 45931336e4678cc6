import type { EngineReadiness } from '#console/engines/engine'
import type { PostgresControl } from '../operations/control'
import { CATALOGUE } from '../operations/set/catalogue'
import { readCatalog } from './catalog'
import { RULES } from './checks'
import { referenceOf } from '../cloudnativepg/fixes'
import { readInstance } from '../cloudnativepg/readiness'

export const READINESS: EngineReadiness<PostgresControl> = {
  ...RULES,
  catalogue: CATALOGUE,
  certificate: { file: 'ssl_cert_file', directory: 'data_directory' },
  awaitsRestart: (name, member) => member.sheet.setting(name)?.isStatic === true && !referenceOf(member),
  read: readInstance,
  readCatalog: ({ control, isLeader }, sheet) => readCatalog(control, sheet, isLeader),
}
