import type { EngineReadiness } from '#console/engines/engine'
import type { SqlControl } from '../operations/control'
import { RULES } from './checks'
import { readServer } from './read'

export const READINESS: EngineReadiness<SqlControl> = { ...RULES, read: readServer }
