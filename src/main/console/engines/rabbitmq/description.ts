import type { Expected } from '../engine'
import { EXPORTED } from './exported'
import { METRICS } from './metrics'
import { RULES } from './rules'

export const RABBITMQ: Expected = {
  id: 'rabbitmq',
  name: 'RabbitMQ',
  tls: { scheme: 'rabbitmqs' },
  defaultPort: 15672,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  needsPassword: true,
  isSidePort: true,
  greeting: { path: '/api/overview', pattern: /realm="RabbitMQ Management"/ },
  rules: RULES,
  exported: EXPORTED,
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
  ],
  metrics: METRICS,
  atHand: () => import('./at-hand'),
}
