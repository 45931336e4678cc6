import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { IDENTITY } from './identity'
import { METRICS } from './metrics'
import { RULES } from './rules'

export const NATS: EngineSpec = {
  ...IDENTITY,
  hasLonePassword: true,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  options: [{ name: 'tls', label: t`Never use TLS`, checked: 'false', usual: 'auto' }],
  startsPlain: true,
  forgetsMembers: true,
  testedUpTo: { NATS: '2.15' },
  // The client port sends INFO first, and the monitoring port responds to the request. Both include the server ID.
  greeting: { path: '/varz', pattern: /"server_id":\s*"N[A-Z2-7]{55}"/ },
  rules: RULES,
  intervalMsMin: 1_000,
  sharedRules: [
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'cannot-take-over',
    'quorum-at-risk',
    'low-availability',
    'replication-lag',
    'clock-offset',
    'tls-changed',
    'member-diverged',
    'delivery-stalled',
  ],
  terms: {
    traffic: { metric: 'nats.messages-in', unit: t`msg/s` },
    keyMetrics: ['nats.messages-in', 'nats.messages-out', 'nats.connections', 'nats.file-store'],
  },
  metrics: METRICS,
  loadLogs: () => import('./logs'),
  loadDiscovery: () => import('./discovery'),
  loadCauses: () => import('./causes'),
  loadOperations: () => import('./operations'),
}
