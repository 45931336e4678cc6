import type { EngineSpec } from '../../engine'
import { SPEC } from './spec'

export const MYSQL: EngineSpec = {
  ...SPEC,
  loadDiscovery: () => import('./discovery'),
  loadOperations: () => import('./operations'),
}
