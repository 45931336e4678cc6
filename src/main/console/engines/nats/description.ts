import type { Expected } from '../engine'
import { METRICS } from './metrics'
import { RULES } from './rules'

export const NATS: Expected = {
  id: 'nats',
  name: 'NATS',
  tls: { scheme: 'tls' },
  defaultPort: 4222,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  startsPlain: true,
  forgetsMembers: true,
  // The client port speaks first, and the monitoring port answers the question. Both name the server.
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
  ],
  metrics: METRICS,
  atHand: () => import('./at-hand'),
}
