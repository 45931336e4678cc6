import type { EngineRule } from '#contract/engines'

const OWN = { limit: null, source: 'Quorate' }

const PUBLISH_ADDRESS: EngineRule = {
  ...OWN,
  code: 'opensearch.publish-address',
  severity: 'info',
  pendingForMs: 0,
  isAdvice: true,
  forCause: 'cause.route',
  explains: ['not-observed'],
  translations: {
    en: {
      title: 'Publish address unreachable',
      message: 'The console cannot reach the publish address of a node.',
      cause: 'Each node is polled at its http.publish_address.',
      advice:
        'If the console cannot reach the http.publish_address of a node, list an address for every node, attach through an SSH host, or set http.publish_host.',
    },
    'zh-CN': {
      title: '发布地址不可达',
      message: '控制台无法访问某个节点的发布地址。',
      cause: '每个节点都通过其 http.publish_address 轮询。',
      advice:
        '若控制台无法访问节点的 http.publish_address，请列出每个节点的地址、通过 SSH 主机接入，或设置 http.publish_host。',
    },
  },
}

export const RULES: readonly EngineRule[] = [
  {
    ...OWN,
    code: 'opensearch.flood-stage',
    concernsSpace: true,
    severity: 'critical',
    pendingForMs: 0,
    translations: {
      en: {
        title: 'Flood stage block',
        message: 'The flood stage watermark blocks writes to {detail}.',
        cause:
          'A disk with one of their shards is nearly full. The block covers the whole index, and the health stays green.',
        advice: 'Add disk space, or delete whole indices. The block lifts by itself below the high watermark.',
      },
      'zh-CN': {
        title: '洪水位写入阻止',
        message: '洪水位水位线阻止了对 {detail} 的写入。',
        cause: '存放其分片的某块磁盘几乎已满。阻止作用于整个索引，而健康状态仍为绿色。',
        advice: '请扩容磁盘或删除整个索引。低于高水位线后阻止会自动解除。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.index-blocked',
    severity: 'warning',
    pendingForMs: 0,
    translations: {
      en: {
        title: 'Index blocked',
        message: 'An index block rejects writes to {detail}.',
        cause:
          'index.blocks.write or index.blocks.read_only is set, and no lifecycle policy or rollover accounts for it.',
        advice: 'Unless that is intended, set it to null with PUT /INDEX/_settings.',
      },
      'zh-CN': {
        title: '索引被阻止',
        message: '索引级阻止拒绝了对 {detail} 的写入。',
        cause: '设置了 index.blocks.write 或 index.blocks.read_only，且并非生命周期策略或滚动更新所致。',
        advice: '如非有意为之，请通过 PUT /INDEX/_settings 将其设为 null。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.cluster-blocked',
    severity: 'critical',
    pendingForMs: 0,
    stopsWrites: true,
    translations: {
      en: {
        title: 'Cluster blocked',
        message: 'A cluster block rejects all writes: {detail}.',
        cause: 'A setting under cluster.blocks is on, or the cluster waits for gateway.recover_after_data_nodes.',
        advice: 'Set it to null with PUT /_cluster/settings, or start the missing nodes.',
      },
      'zh-CN': {
        title: '集群被阻止',
        message: '集群级阻止拒绝了所有写入：{detail}。',
        cause: 'cluster.blocks 下的某项设置已开启，或集群正在等待 gateway.recover_after_data_nodes。',
        advice: '请通过 PUT /_cluster/settings 将其设为 null，或启动缺失的节点。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.creation-blocked',
    concernsSpace: true,
    severity: 'warning',
    pendingForMs: 0,
    translations: {
      en: {
        title: 'Index creation blocked',
        message: 'No index can be created: {detail}.',
        cause: 'All disks are above the high watermark, or cluster.blocks.create_index is set.',
        advice: 'Free disk space or reset the setting before the next rollover.',
      },
      'zh-CN': {
        title: '索引创建被阻止',
        message: '无法创建索引：{detail}。',
        cause: '所有磁盘均超过高水位线，或设置了 cluster.blocks.create_index。',
        advice: '请在下次滚动更新之前释放磁盘空间或重置该设置。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.no-manager',
    severity: 'warning',
    pendingForMs: 30_000,
    isEffect: true,
    translations: {
      en: {
        title: 'No cluster manager',
        message: 'No cluster manager is known to {reporters}.',
        cause: 'A majority of the voters is down, or cannot be reached over the transport.',
        advice: 'Start the missing voters, and check the transport port and discovery.seed_hosts.',
      },
      'zh-CN': {
        title: '没有集群管理节点',
        message: '{reporters} 找不到集群管理节点。',
        cause: '多数投票节点已宕机，或无法通过传输端口访问。',
        advice: '请启动缺失的投票节点，并检查传输端口和 discovery.seed_hosts。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.detached',
    severity: 'critical',
    pendingForMs: 10_000,
    stopsSomeWrites: true,
    explains: ['members-disagree'],
    translations: {
      en: {
        title: 'Node outside the cluster',
        message: '{name} has left the cluster but still takes requests, so writes through it hang or fail.',
        cause: 'It is cut off from the cluster manager, or cannot write to its disk.',
        advice: 'Take it out of clients and load balancers, or stop it. Then check its disk and its transport port.',
      },
      'zh-CN': {
        title: '节点脱离集群',
        message: '{name} 已离开集群但仍在接收请求，经由它的写入会挂起或失败。',
        cause: '它与集群管理节点断开，或无法写入磁盘。',
        advice: '请将它从客户端和负载均衡器中移除，或将其停止。然后检查其磁盘和传输端口。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.peer-silent',
    severity: 'warning',
    pendingForMs: 10_000,
    translations: {
      en: {
        title: 'Node silent on the transport',
        message: '{name} does not respond to {reporters}, so writes to the shards that they share may hang.',
        cause: 'The network between them fails, or the node is overloaded. The health stays green until it is removed.',
        advice: 'Check the transport port between these nodes, and the pauses of the garbage collector.',
      },
      'zh-CN': {
        title: '节点在传输层无响应',
        message: '{name} 未响应 {reporters}，对它们共有分片的写入可能挂起。',
        cause: '它们之间的网络故障，或该节点过载。在它被移除之前健康状态仍为绿色。',
        advice: '请检查这些节点之间的传输端口以及垃圾回收停顿。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.unassigned',
    severity: 'warning',
    pendingForMs: 60_000,
    translations: {
      en: {
        title: 'Unassigned shards',
        message: 'Unassigned shard copies: {value}, such as {detail}.',
        cause: 'No node may take the copy, or none has its data.',
        advice:
          'Remove the named obstacle, or bring back the node with the data. After ALLOCATION_FAILED, send POST /_cluster/reroute?retry_failed=true.',
      },
      'zh-CN': {
        title: '未分配的分片',
        message: '未分配的分片副本：{value} 个，例如 {detail}。',
        cause: '没有节点可以接收该副本，或没有节点持有其数据。',
        advice:
          '请排除所述障碍，或恢复持有数据的节点。若为 ALLOCATION_FAILED，请发送 POST /_cluster/reroute?retry_failed=true。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.watermark',
    concernsSpace: true,
    severity: 'warning',
    pendingForMs: 60_000,
    translations: {
      en: {
        title: 'Disk above a watermark',
        message: 'The disk of {name} is {value} % full, beyond the watermark {detail}.',
        cause:
          'Beyond low a node gets no further replicas, beyond high its shards move away, and at flood_stage writes are blocked.',
        advice: 'Add disk space or nodes, or delete old indices.',
      },
      'zh-CN': {
        title: '磁盘超过水位线',
        message: '{name} 的磁盘已使用 {value} %，超过水位线 {detail}。',
        cause: '超过 low 后节点不再接收副本，超过 high 后分片会迁出，达到 flood_stage 时写入被阻止。',
        advice: '请扩容磁盘、增加节点或删除旧索引。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.allocation-limited',
    severity: 'warning',
    pendingForMs: 600_000,
    translations: {
      en: {
        title: 'Shard allocation limited',
        message: 'cluster.routing.allocation.enable is {detail}, so lost replicas are not rebuilt.',
        cause: 'A restart is in progress, or has left the setting behind.',
        advice: 'Once no restart runs, set it to null with PUT /_cluster/settings.',
      },
      'zh-CN': {
        title: '分片分配受限',
        message: 'cluster.routing.allocation.enable 为 {detail}，丢失的副本不会重建。',
        cause: '重启正在进行，或重启后遗留了该设置。',
        advice: '确认没有重启在进行后，通过 PUT /_cluster/settings 将其设为 null。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.voters-excluded',
    severity: 'warning',
    pendingForMs: 600_000,
    translations: {
      en: {
        title: 'Voting exclusions left',
        message: 'Excluded from voting: {detail}.',
        cause: 'An exclusion stays until it is cleared, and can shrink three voters to one.',
        advice: 'Send DELETE /_cluster/voting_config_exclusions?wait_for_removal=false.',
      },
      'zh-CN': {
        title: '遗留的投票排除项',
        message: '已被排除在投票之外：{detail}。',
        cause: '排除项在清除之前一直有效，可能使三个投票节点缩减为一个。',
        advice: '请发送 DELETE /_cluster/voting_config_exclusions?wait_for_removal=false。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.heap',
    severity: 'warning',
    pendingForMs: 120_000,
    limit: { value: 0.9, unit: 'share' },
    translations: {
      en: {
        title: 'Heap nearly full',
        message: '{name} uses {value} of its heap (warning from {limit}).',
        cause: 'It has too many shards or too large requests. At 95 % the circuit breaker rejects requests.',
        advice: 'Reduce the shards or the load, or raise the heap.',
      },
      'zh-CN': {
        title: '堆内存将满',
        message: '{name} 已使用 {value} 的堆内存（告警阈值 {limit}）。',
        cause: '分片过多或请求过大。达到 95 % 时断路器会拒绝请求。',
        advice: '请减少分片或负载，或增大堆内存。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.relayed',
    severity: 'info',
    pendingForMs: 0,
    isLayout: true,
    translations: {
      en: {
        title: 'Behind a load balancer',
        message:
          '{name} is a load balancer or a hosted service, so what each node itself sees is unknown. If you can, attach the nodes by their own addresses, or through an SSH host.',
        cause: 'The nodes hide their addresses, or the console cannot reach them.',
        advice: 'Attach the nodes by their own addresses, or through an SSH host.',
      },
      'zh-CN': {
        title: '位于负载均衡器之后',
        message:
          '{name} 是负载均衡器或托管服务，无法得知各节点自身的视图。如有可能，请使用节点自己的地址或通过 SSH 主机接入。',
        cause: '节点隐藏了地址，或控制台无法访问这些地址。',
        advice: '请使用节点自己的地址或通过 SSH 主机接入。',
      },
    },
  },
  {
    ...OWN,
    code: 'opensearch.voters-hidden',
    severity: 'info',
    pendingForMs: 0,
    isLayout: true,
    translations: {
      en: {
        title: 'Voters hidden',
        message: 'The service hides its voters, so their quorum is unknown.',
        cause: 'The cluster state has no cluster_coordination.',
        advice: "Watch the cluster managers with the provider's own metrics.",
      },
      'zh-CN': {
        title: '投票节点被隐藏',
        message: '该服务隐藏了投票节点，无法得知其法定人数。',
        cause: '集群状态中没有 cluster_coordination。',
        advice: '请使用服务商自己的指标监控集群管理节点。',
      },
    },
  },
  PUBLISH_ADDRESS,
  { ...PUBLISH_ADDRESS, code: 'opensearch.publish-address-unread', forCause: 'cause.unread' },
]
