import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { agentMetrics, agentRules, describeServers } from '../hashicorp/describe'
import { PRODUCT } from './product'

export const NOMAD: EngineSpec = {
  ...describeServers(PRODUCT),
  recovery: {
    restart: t`Start every server with its Raft data intact. Use peers.json only if a majority is lost for good.`,
    fromSurvivor: t`Then stop every server, list only that one in its raft/peers.json, start it, and join the other servers with empty data directories.`,
  },
  testedUpTo: { Nomad: '1.11' },
  // It needs neither a token nor a leader.
  greeting: { path: '/v1/regions', pattern: /^HTTP\/1\.\d 200 [^]*\r\n\r\n\[\s*"[\w.-]+"/ },
  rules: agentRules('nomad', 'Nomad'),
  metrics: agentMetrics('nomad'),
  timeoutGuidance: {
    defaultMs: 1_000,
    minMs: 1_000,
    maxMs: 10_000,
    stepMs: 1_000,
    settings: (timeoutMs) => [`# in its server block, at least: raft_multiplier = ${timeoutMs / 1_000}`],
    text: t`Nomad's multiplier scales Raft's timing. It is 1 by default and at most 10; with a higher value, a failed leader takes longer to detect.`,
    source: 'https://developer.hashicorp.com/nomad/docs/configuration/server',
  },
  loadLogs: () => import('../hashicorp/logs'),
  loadDiscovery: () => import('./discovery'),
  loadCauses: () => import('./causes'),
  loadOperations: () => import('./operations'),
}
