import type { EngineRule } from '#contract/engines'
import type { EngineSpec } from '../../engine'
import { agentMetrics, agentRules, describeServers } from '../hashicorp/describe'
import { CANARY_KEY, PRODUCT } from './product'

const RAFT_BLOCKED: EngineRule = {
  code: 'consul.raft-blocked',
  severity: 'critical',
  limit: null,
  pendingForMs: 0,
  source: 'Quorate',
  translations: {
    en: {
      title: 'Leader serves no consistent reads',
      message: '{name} leads, but its consistent reads fail ({detail}).',
      cause: 'Such a read waits where writes do: for the disk and the state machine of the leader, and for a quorum.',
      advice: 'Check the disk of the leader, and read its log. While it sends heartbeats, no other server takes over.',
    },
    'zh-CN': {
      title: '领导者无法提供一致性读',
      message: '{name} 是领导者，但其一致性读失败（{detail}）。',
      cause: '一致性读与写入等待同样的资源：领导者的磁盘、状态机以及法定人数。',
      advice: '检查领导者的磁盘并查看其日志。只要它仍在发送心跳，其他服务器就不会接管。',
    },
  },
}

export const CONSUL: EngineSpec = {
  ...describeServers(PRODUCT),
  testedUpTo: { Consul: '1.7' },
  // It needs neither a token nor a leader.
  greeting: { path: '/v1/catalog/datacenters', pattern: /^HTTP\/1\.\d 200 [^]*\r\n\r\n\[\s*"[\w.-]+"/ },
  rules: [...agentRules('consul', 'Consul'), RAFT_BLOCKED],
  canaryTarget: CANARY_KEY,
  metrics: agentMetrics('consul'),
  timeoutGuidance: {
    defaultMs: 5_000,
    minMs: 1_000,
    maxMs: 10_000,
    stepMs: 1_000,
    settings: (timeoutMs) => [`# in its performance block, at least: raft_multiplier = ${timeoutMs / 1_000}`],
    text: {
      en: "Consul's default timing suits small servers. It asks for round trips below 50 ms on average, and below 100 ms in 99 % of cases.",
      'zh-CN': 'Consul 的默认时间参数面向小型服务器。它要求往返时间平均低于 50 ms，99% 的情况下低于 100 ms。',
    },
    source: 'https://developer.hashicorp.com/consul/docs/reference/architecture/server',
  },
  loadLogs: () => import('../hashicorp/logs'),
  loadDiscovery: () => import('./discovery'),
  loadCauses: () => import('../hashicorp/causes'),
  loadOperations: () => import('./operations'),
}
