import type { EngineReadiness } from '../../../engine'
import type { MariadbControl } from '../operations/control'
import { RULES } from './checks'
import { readServer } from './read'

export const READINESS: EngineReadiness<MariadbControl> = { ...RULES, read: readServer }
