import { t } from '#core/base'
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
    { name: 'context', label: t`Context`, usual: 'current-context' },
    { name: 'servers', label: t`API servers (optional)`, usual: 'host:6443,host:6443' },
  ],
  recovery: { restart: t`Bring etcd back first, then the kubelet and the API server on every control plane node.` },
  testedUpTo: { Kubernetes: '1.34' },
  greeting: { path: '/version', pattern: /"gitVersion":|"kind":\s*"Status"/ },
  // Only the driver can make a connection, so it runs the whole connection test.
  isSeedName: () => true,
  forgetsMembers: true,
  intervalMsMin: 1_000,
  loadLogs: () => import('./logs'),
  rules: RULES,
  sharedRules: ['quorum-lost', 'quorum-at-risk', 'low-availability', 'clock-offset'],
  terms: { roles: { primary: t`API server` } },
  metrics: [
    ...defineBrokerMetrics([
      [
        'k8s.ready',
        'count',
        'sum',
        t`Ready API servers`,
        t`The value is 1 while /readyz reports that the API server is ready.`,
      ],
      [
        'k8s.readiness-time',
        'ms',
        'highest',
        t`Readiness check`,
        t`Response time of /readyz, which includes a request to the storage backend.`,
      ],
      ['k8s.read-time', 'ms', 'highest', t`Consistent read`, t`Time taken to list the leases with a consistent read.`],
      [
        'k8s.leases',
        'count',
        'highest',
        t`Held leases`,
        t`Leader election leases that have a holder and have not expired.`,
      ],
      [
        'k8s.renewal-age',
        'ms',
        'highest',
        t`Lease renewal`,
        t`Time since the scheduler or the controller manager last renewed its lease (renewTime).`,
      ],
    ]),
    'clock-offset-ms',
  ],
}
