import type { EngineRule } from '#contract/engines'

export const RULES: readonly EngineRule[] = [
  {
    code: 'k8s.not-ready',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: 'Kubernetes, API health endpoints',
    translations: {
      en: {
        title: 'API server not ready',
        message: '{name} is not ready: {detail}.',
        cause: 'A check of its /readyz fails. Usually it cannot reach its storage, or it is starting or shutting down.',
        advice: 'Check what the failed check names, and read its log. A load balancer should send it no requests.',
      },
      'zh-CN': {
        title: 'API 服务器未就绪',
        message: '{name} 未就绪：{detail}。',
        cause: '它的 /readyz 有检查未通过。通常是无法连接存储，或正在启动或关闭。',
        advice: '检查未通过的检查项所指的组件，并查看其日志。负载均衡器不应向它发送请求。',
      },
    },
  },
  {
    code: 'k8s.no-renewals',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    explains: ['k8s.no-leader', 'k8s.lease-expired'],
    source: 'Quorate',
    translations: {
      en: {
        title: 'No lease is renewed',
        message: '{name} serves reads, but no lease is renewed, not even those of the API servers.',
        cause:
          'Their writes fail or hang, which /readyz does not test. etcd may be full, or an admission webhook may reject them.',
        advice: 'Read the error of the lease update in the log of an API server, and run etcdctl alarm list.',
      },
      'zh-CN': {
        title: '没有租约得到续期',
        message: '{name} 仍能响应读取，但没有任何租约得到续期，API 服务器自己的租约也不例外。',
        cause: '它们的写入失败或卡住，而 /readyz 不检查写入。可能是 etcd 已满，或准入 webhook 拒绝了写入。',
        advice: '在 API 服务器的日志中查看更新租约时的错误，并运行 etcdctl alarm list。',
      },
    },
  },
  {
    code: 'k8s.stale-cache',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    isEffect: true,
    source: 'Kubernetes, API concepts: resource versions',
    translations: {
      en: {
        title: 'Answers from a stale cache',
        message: '{name} answers from a stale cache, so its leases are ignored.',
        cause:
          'It is cut off from its storage, and still serves reads and watches from memory. Its clients may act on old data.',
        advice: 'Restore its connection to the storage, or take it out of the load balancer.',
      },
      'zh-CN': {
        title: '以过期缓存作答',
        message: '{name} 正以过期的缓存作答，因此忽略它报告的租约。',
        cause: '它与存储断开，却仍从内存提供读取和监视。其客户端可能依据旧数据行事。',
        advice: '恢复它与存储的连接，或将它移出负载均衡器。',
      },
    },
  },
  {
    code: 'k8s.no-leader',
    severity: 'critical',
    limit: null,
    pendingForMs: 5_000,
    source: 'kubernetes-mixin, KubeSchedulerDown and KubeControllerManagerDown',
    translations: {
      en: {
        title: 'Control plane component without a leader',
        message: '{subject} has no leader: its lease has expired.',
        cause:
          'Its holder has failed or hangs, and no other instance has taken over. Pods are not scheduled, or not replaced.',
        advice: 'Check the instances of that component, and their connection to the API servers.',
      },
      'zh-CN': {
        title: '控制平面组件没有领导者',
        message: '{subject} 没有领导者：其租约已过期。',
        cause: '持有者已故障或挂起，且没有其他实例接管。Pod 不会被调度或替换。',
        advice: '检查该组件的各个实例及其与 API 服务器的连接。',
      },
    },
  },
  {
    code: 'k8s.lease-expired',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Lease expired',
        message: 'The lease {subject} has expired, and nobody has taken it over.',
        cause:
          'The operator that held it has failed, hangs or was removed. It reconciles nothing, and runs no failover.',
        advice: 'Check the pods of that operator. If it was removed, delete the lease.',
      },
      'zh-CN': {
        title: '租约已过期',
        message: '租约 {subject} 已过期，且无人接管。',
        cause: '持有它的 Operator 已故障、挂起或被移除，不会再进行调谐或故障转移。',
        advice: '检查该 Operator 的 Pod。如果它已被移除，请删除该租约。',
      },
    },
  },
  {
    code: 'k8s.lease-moved',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Lease has a new holder',
        message: 'The lease {subject} has moved to {detail}.',
        cause: 'Its former holder was restarted, or did not renew it in time.',
        advice: 'If this was not planned, read the log of the former holder.',
      },
      'zh-CN': {
        title: '租约已易主',
        message: '租约 {subject} 已转移到 {detail}。',
        cause: '原持有者被重启，或未能及时续租。',
        advice: '如果这不在计划之内，请查看原持有者的日志。',
      },
    },
  },
  {
    code: 'k8s.lease-changes',
    severity: 'warning',
    limit: { value: 3, unit: 'count' },
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Frequent lease changes',
        message: 'The lease {subject} has changed its holder {value} times in 15 minutes.',
        cause: 'Its holders crash, or slow API servers keep them from renewing it.',
        advice: 'Read the log of the last holder, and check the latency of the API servers and their storage.',
      },
      'zh-CN': {
        title: '租约频繁易主',
        message: '租约 {subject} 在 15 分钟内更换了 {value} 次持有者。',
        cause: '持有者崩溃，或 API 服务器过慢导致无法续租。',
        advice: '查看上一个持有者的日志，并检查 API 服务器及其存储的延迟。',
      },
    },
  },
  {
    code: 'k8s.missing-privilege',
    isMissingGrant: true,
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Missing privilege',
        message: 'To see more, the user needs the right to {subject}.',
        cause: 'RBAC refuses this request.',
        advice: 'Grant it in a Role or ClusterRole.',
      },
      'zh-CN': {
        title: '缺少权限',
        message: '要看到更多信息，该用户需要以下权限：{subject}。',
        cause: 'RBAC 拒绝了该请求。',
        advice: '请在 Role 或 ClusterRole 中授予该权限。',
      },
    },
  },
  {
    code: 'k8s.servers-hidden',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'API servers behind one address',
        message: '{value} API servers run, but not each can be polled by itself.',
        cause: 'They are behind a load balancer, and their own addresses are unreachable or not listed.',
        advice: 'If they can be reached, name them in the address: ?servers=HOST:PORT,HOST:PORT.',
      },
      'zh-CN': {
        title: '多个 API 服务器共用一个地址',
        message: '共有 {value} 个 API 服务器在运行，但无法逐个轮询。',
        cause: '它们位于负载均衡器之后，各自的地址不可达或未列出。',
        advice: '如果可以连接，请在地址中指明：?servers=HOST:PORT,HOST:PORT。',
      },
    },
  },
  {
    code: 'k8s.lease-holders',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Lease holders',
        message: 'Leases: {detail}.',
        cause: 'Each of these components elects its leader with a lease.',
        advice: 'No action is needed.',
      },
      'zh-CN': {
        title: '租约持有者',
        message: '租约：{detail}。',
        cause: '这些组件各自通过租约选出领导者。',
        advice: '无需操作。',
      },
    },
  },
]
