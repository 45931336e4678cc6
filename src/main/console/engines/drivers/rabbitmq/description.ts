import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { PROMETHEUS_SERIES } from './prometheus-series'
import { METRICS } from './metrics'
import { RULES } from './rules'

export const RABBITMQ: EngineSpec = {
  id: 'rabbitmq',
  name: 'RabbitMQ',
  tls: { scheme: 'rabbitmqs' },
  defaultPort: 15672,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  needsPassword: true,
  isSidePort: true,
  recovery: {
    restart: t`Start all nodes within five minutes of each other, since each waits for its peers. Use force_boot only if the last node to stop is lost for good.`,
  },
  testedUpTo: { RabbitMQ: '4.2' },
  greeting: { path: '/api/overview', pattern: /realm="RabbitMQ Management"/ },
  rules: RULES,
  exported: PROMETHEUS_SERIES,
  intervalMsMin: 2_000,
  sharedRules: [
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'cannot-take-over',
    'quorum-at-risk',
    'low-availability',
    'link-failed',
    'replication-lag',
    'clock-offset',
    'delivery-stalled',
  ],
  metrics: METRICS,
  loadLogs: () => import('./logs'),
  loadCauses: () => import('./causes'),
  loadDiscovery: () => import('./discovery'),
}
