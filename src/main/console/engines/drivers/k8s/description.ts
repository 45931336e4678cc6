import type { EngineSpec } from '../../engine'
import { defineBrokerMetrics } from '../../polling/broker-metrics'
import { RULES } from './rules'

export const KUBERNETES: EngineSpec = {
  id: 'k8s',
  name: 'Kubernetes',
  defaultPort: 6443,
  // The kubeconfig has the certificates and credentials.
  tls: { scheme: 'k8s' },
  fields: [],
  addressOption: 'context',
  options: [
    { name: 'context', label: { en: 'Context', 'zh-CN': '上下文' }, usual: 'current-context' },
    {
      name: 'servers',
      label: { en: 'API servers (optional)', 'zh-CN': 'API 服务器（可选）' },
      usual: 'host:6443,host:6443',
    },
  ],
  testedUpTo: { Kubernetes: '1.34' },
  greeting: { path: '/version', pattern: /"gitVersion":|"kind":\s*"Status"/ },
  // Only the driver can make a connection, so it runs the whole connection test.
  isSeedName: () => true,
  forgetsMembers: true,
  intervalMsMin: 1_000,
  loadLogs: () => import('./logs'),
  rules: RULES,
  sharedRules: ['quorum-lost', 'quorum-at-risk', 'low-availability', 'clock-offset'],
  terms: { roles: { primary: { en: 'API server', 'zh-CN': 'API 服务器' } } },
  metrics: [
    ...defineBrokerMetrics([
      [
        'k8s.ready',
        'count',
        'sum',
        ['Ready API servers', '1 while the API server is ready: the status of /readyz.'],
        ['就绪的 API 服务器', 'API 服务器就绪时为 1：/readyz 的状态。'],
      ],
      [
        'k8s.readiness-time',
        'ms',
        'highest',
        ['Readiness check', 'The duration of /readyz, which includes a request to the storage.'],
        ['就绪检查', '/readyz 的耗时，其中包含一次对存储的请求。'],
      ],
      [
        'k8s.read-time',
        'ms',
        'highest',
        ['Consistent read', 'The duration of a consistent list of the leases.'],
        ['一致性读', '以一致性读列出租约的耗时。'],
      ],
      [
        'k8s.leases',
        'count',
        'highest',
        ['Held leases', 'Leader election leases that have a holder and have not expired.'],
        ['被持有的租约', '有持有者且未过期的领导者选举租约。'],
      ],
      [
        'k8s.renewal-age',
        'ms',
        'highest',
        ['Lease renewal', 'The time since the scheduler or the controller manager renewed its lease: renewTime.'],
        ['租约续期', '调度器或控制器管理器距上次续租的时间：renewTime。'],
      ],
    ]),
    'clock-offset-ms',
  ],
}
