import type { EngineSpec } from '../../engine'
import { agentMetrics, agentRules, describeServers } from '../hashicorp/describe'
import { PRODUCT } from './product'

export const NOMAD: EngineSpec = {
  ...describeServers(PRODUCT),
  // It needs neither a token nor a leader.
  greeting: { path: '/v1/regions', pattern: /^HTTP\/1\.\d 200 [^]*\r\n\r\n\[\s*"[\w.-]+"/ },
  rules: agentRules('nomad', 'Nomad'),
  metrics: agentMetrics('nomad'),
  loadDiscovery: () => import('./discovery'),
  loadOperations: () => import('./operations'),
}
