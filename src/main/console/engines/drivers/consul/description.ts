import type { EngineSpec } from '../../engine'
import { agentMetrics, agentRules, describeServers } from '../hashicorp/describe'

export const CONSUL: EngineSpec = {
  ...describeServers({ id: 'consul', name: 'Consul', defaultPort: 8500, tokenVariable: 'CONSUL_HTTP_TOKEN' }),
  // It needs neither a token nor a leader.
  greeting: { path: '/v1/catalog/datacenters', pattern: /^HTTP\/1\.\d 200 [^]*\r\n\r\n\[\s*"[\w.-]+"/ },
  rules: agentRules('consul', 'Consul'),
  metrics: agentMetrics('consul'),
  loadDiscovery: () => import('./discovery'),
}
