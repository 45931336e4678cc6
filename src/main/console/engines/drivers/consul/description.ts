import type { EngineRule } from '#contract/engines'
import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { agentMetrics, agentRules, describeServers } from '../hashicorp/describe'
import { CANARY_KEY, PRODUCT } from './product'

const RAFT_BLOCKED: EngineRule = {
  code: 'consul.raft-blocked',
  states: 'symptom',
  severity: 'critical',
  limit: null,
  pendingForMs: 0,
  source: 'Quorate',
  shows: ['writes'],
  title: t`Consistent reads failing on leader`,
  message: t`{name} is the leader, but its consistent reads are failing ({detail}).`,
  cause: t`Like writes, consistent reads depend on the leader’s disk and state machine, and on a quorum.`,
  advice: t`Check the leader’s disk and log. As long as the leader keeps sending heartbeats, no other server will take over.`,
}

export const CONSUL: EngineSpec = {
  ...describeServers(PRODUCT),
  recovery: {
    restart: t`Start every server with its Raft data intact. Use peers.json only if a majority is lost for good.`,
    fromSurvivor: t`Then stop every server, list only that one in its raft/peers.json, start it, and join the other servers with empty data directories.`,
  },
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
    text: t`Consul's default timing suits small servers. It requires round-trip times below 50 ms on average, and below 100 ms at the 99th percentile.`,
    source: 'https://developer.hashicorp.com/consul/docs/reference/architecture/server',
  },
  loadLogs: () => import('../hashicorp/logs'),
  loadDiscovery: () => import('./discovery'),
  loadCauses: () => import('./causes'),
  loadOperations: () => import('./operations'),
}
