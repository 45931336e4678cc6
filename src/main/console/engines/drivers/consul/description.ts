import type { EngineSpec } from '../../engine'
import { agentMetrics, agentRules, describeServers } from '../hashicorp/describe'

export const CONSUL: EngineSpec = {
  ...describeServers({ id: 'consul', name: 'Consul', defaultPort: 8500, tokenVariable: 'CONSUL_HTTP_TOKEN' }),
  testedUpTo: { Consul: '1.7' },
  // It needs neither a token nor a leader.
  greeting: { path: '/v1/catalog/datacenters', pattern: /^HTTP\/1\.\d 200 [^]*\r\n\r\n\[\s*"[\w.-]+"/ },
  rules: agentRules('consul', 'Consul'),
  metrics: agentMetrics('consul'),
  timeoutGuidance: {
    defaultMs: 5_000,
    minMs: 1_000,
    maxMs: 10_000,
    stepMs: 1_000,
    settings: (timeoutMs) => [`performance { raft_multiplier = ${timeoutMs / 1_000} }`],
    text: {
      en: "Consul's default timing suits small servers. It asks for round trips below 50 ms on average, and below 100 ms in 99 % of cases.",
      'zh-CN': 'Consul 的默认时间参数面向小型服务器。它要求往返时间平均低于 50 ms，99% 的情况下低于 100 ms。',
    },
    source: 'https://developer.hashicorp.com/consul/docs/reference/architecture/server',
  },
  loadDiscovery: () => import('./discovery'),
}
