import type { EngineSpec } from '../../engine'
import { CHARTS } from './charts'
import { PROMETHEUS_SERIES } from './prometheus-series'
import { RULES } from './rules'

export const CANARY_KEY = 'quorate/canary'
export const HTTP_PORT = 'http-port'

export const ETCD: EngineSpec = {
  id: 'etcd',
  name: 'etcd',
  tls: { scheme: 'etcds' },
  defaultPort: 2379,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  greeting: { path: '/version', pattern: /"etcdserver"\s*:\s*"/ },
  needsPassword: true,
  rules: RULES,
  exported: PROMETHEUS_SERIES,
  options: [
    {
      name: HTTP_PORT,
      label: { en: 'Port of /metrics, if not the client port', 'zh-CN': '/metrics 的端口（如不是客户端端口）' },
      usual: '',
    },
  ],
  sharedRules: [
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'cannot-take-over',
    'quorum-at-risk',
    'low-availability',
    'engine-alarm',
    'replication-lag',
    'leader-changes',
    'slow-disk',
    'quota',
    'clock-offset',
  ],
  metrics: CHARTS,
  canaryTarget: CANARY_KEY,
  loadDiscovery: () => import('./discovery'),
  loadOperations: () => import('./operations'),
}
