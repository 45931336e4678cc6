import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { defineBrokerMetrics } from '../../polling/broker-metrics'
import { describeServers, logMetrics } from '../hashicorp/describe'
import { CANARY_PATH, PRODUCT } from './product'
import { RULES } from './rules'

const COMMON = describeServers(PRODUCT)

export const VAULT: EngineSpec = {
  ...COMMON,
  recovery: {
    restart: t`Start and unseal every server, with its Raft data intact. Use peers.json only if a majority is lost for good.`,
    fromSurvivor: t`Then stop every server, list only that one in its raft/peers.json, start and unseal it, and join the other servers with empty data directories.`,
  },
  testedUpTo: { Vault: '2.0', OpenBao: '' },
  greeting: { path: '/v1/sys/health', pattern: /"initialized":\s*\w+,\s*"sealed":/ },
  // Each poll of the active node is an entry in its audit log.
  intervalMsMin: 1_000,
  rules: RULES,
  canaryTarget: CANARY_PATH,
  sharedRules: [...COMMON.sharedRules, 'cannot-take-over'],
  terms: { roles: { leader: t`Active`, follower: t.context('vault')`Standby | Standbys` } },
  metrics: [
    ...logMetrics('vault'),
    ...defineBrokerMetrics([
      [
        'vault.heartbeat-age',
        'ms',
        'highest',
        t`Last heartbeat`,
        t`The time since a standby last reached the active node (last_request_forwarding_heartbeat_ms in sys/health).`,
      ],
      [
        'vault.echo',
        'ms',
        'highest',
        t`Heartbeat latency`,
        t`The round-trip time from a standby to the active node (echo_duration_ms in sys/health).`,
      ],
      [
        'vault.sealed',
        'count',
        'sum',
        t`Sealed members`,
        t`The value is 1 while the member is sealed (the sealed field in sys/health).`,
      ],
    ]),
    'clock-offset-ms',
  ],
  timeoutGuidance: {
    defaultMs: 5_000,
    minMs: 1_000,
    maxMs: 10_000,
    stepMs: 1_000,
    settings: (timeoutMs) => [`# in its storage "raft" block, at least: performance_multiplier = ${timeoutMs / 1_000}`],
    text: t`Vault's multiplier scales Raft's timing. It is 5 by default and at most 10, and 1 is recommended for production.`,
    source: 'https://developer.hashicorp.com/vault/docs/configuration/storage/raft',
  },
  loadLogs: () => import('../hashicorp/logs'),
  loadDiscovery: () => import('./discovery'),
  loadCauses: () => import('./causes'),
  loadOperations: () => import('./operations'),
}
