import type { EngineRule } from '#contract/engines'

const OPERATOR = 'RabbitMQ, rules of the cluster operator'

export const RULES: readonly EngineRule[] = [
  {
    code: 'rabbitmq.memory-alarm',
    severity: 'critical',
    limit: null,
    stopsWrites: true,
    pendingForMs: 0,
    source: OPERATOR,
    translations: {
      en: {
        title: 'Memory alarm',
        message: '{name} has raised its memory alarm, so all nodes block publishers.',
        cause: 'Messages pile up, or there are too many connections or queues for its memory.',
        advice: 'Run rabbitmq-diagnostics memory_breakdown on the node, and check the longest queues.',
      },
      'zh-CN': {
        title: '内存告警',
        message: '{name} 触发了内存告警，所有节点都已阻止发布者。',
        cause: '消息堆积，或连接、队列过多而内存不足。',
        advice: '在该节点上运行 rabbitmq-diagnostics memory_breakdown，并查看最长的队列。',
      },
    },
  },
  {
    code: 'rabbitmq.disk-alarm',
    concernsSpace: true,
    severity: 'critical',
    limit: null,
    stopsWrites: true,
    pendingForMs: 0,
    source: OPERATOR,
    translations: {
      en: {
        title: 'Disk alarm',
        message: '{name} has too little free disk space, so all nodes block publishers.',
        cause: 'Messages pile up, or an unacknowledged message keeps the log of a queue from being truncated.',
        advice:
          'Free disk space on the node, but delete no file of RabbitMQ’s data directory. Check the longest queues.',
      },
      'zh-CN': {
        title: '磁盘告警',
        message: '{name} 的可用磁盘空间不足，所有节点都已阻止发布者。',
        cause: '消息堆积，或未确认的消息使队列日志无法截断。',
        advice: '释放该节点的磁盘空间，但不要删除 RabbitMQ 数据目录中的文件。查看最长的队列。',
      },
    },
  },
  {
    code: 'rabbitmq.queue-down',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queue down',
        message: 'Queues without a replica are down and reject publishes: {detail}.',
        cause: 'The only node of the queue is down, its virtual host has stopped there, or the queue has crashed.',
        advice:
          'Start the node or the virtual host again. To survive this, replace a classic queue with a quorum queue.',
      },
      'zh-CN': {
        title: '队列不可用',
        message: '以下没有副本的队列不可用，拒绝发布：{detail}。',
        cause: '队列所在的唯一节点已停止、其虚拟主机在该节点上已停止，或队列已崩溃。',
        advice: '重新启动该节点或虚拟主机。若要避免此类故障，请用仲裁队列替换经典队列。',
      },
    },
  },
  {
    code: 'rabbitmq.queue-full',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queue at its length limit',
        message: 'Queues on {name} are at their length limit and reject publishes: {detail}.',
        cause: 'The queue has reached max-length or max-length-bytes, and its overflow is reject-publish.',
        advice: 'Let its consumers catch up, or raise the limit. A purge deletes messages that nobody has received.',
      },
      'zh-CN': {
        title: '队列已达长度上限',
        message: '{name} 上的以下队列已达长度上限，拒绝发布：{detail}。',
        cause: '队列已达到 max-length 或 max-length-bytes，且其 overflow 为 reject-publish。',
        advice: '让消费者赶上进度，或调高上限。清空队列会删除尚未投递的消息。',
      },
    },
  },
  {
    code: 'rabbitmq.vhost-down',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Virtual host down',
        message: 'Virtual hosts are down on {name}, which refuses their clients: {detail}.',
        cause:
          'The virtual host has crashed on this node, often because its message store is damaged or the disk was full.',
        advice: 'Remove the cause that the log of the node names, then run: rabbitmqctl restart_vhost -n NODE -p VHOST',
      },
      'zh-CN': {
        title: '虚拟主机不可用',
        message: '以下虚拟主机在 {name} 上已停止，该节点拒绝其客户端：{detail}。',
        cause: '虚拟主机在该节点上崩溃，常见原因是消息存储损坏或磁盘曾写满。',
        advice: '排除该节点日志所指的原因，然后运行：rabbitmqctl restart_vhost -n NODE -p VHOST',
      },
    },
  },
  {
    code: 'rabbitmq.commits-stuck',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queue does not commit',
        message: 'Queues that {name} leads have not committed their last entries for 10 s: {detail}.',
        cause: 'The leader or most members do not store the entries: they hang, are cut off, or wait for their disks.',
        advice: 'Run rabbitmq-queues quorum_status QUEUE, and read the logs of the members that are behind.',
      },
      'zh-CN': {
        title: '队列无法提交',
        message: '{name} 领导的以下队列已有 10 秒未能提交最新条目：{detail}。',
        cause: '领导者或多数成员未能存储条目：它们已卡住、被隔离，或在等待磁盘。',
        advice: '运行 rabbitmq-queues quorum_status QUEUE，并查看落后成员的日志。',
      },
    },
  },
  {
    code: 'rabbitmq.commits-slow',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queue commits slowly',
        message: 'Queues that {name} leads take seconds to commit, so publishers may time out: {detail}.',
        cause: 'Few of their entries wait, so the disks or links of most members are slow.',
        advice: 'Check the flush latency of the members’ disks, and what else writes to them.',
      },
      'zh-CN': {
        title: '队列提交缓慢',
        message: '{name} 领导的以下队列提交需要数秒，发布者可能超时：{detail}。',
        cause: '等待的条目很少，因此是多数成员的磁盘或链路缓慢。',
        advice: '检查各成员磁盘的刷盘延迟，以及还有什么在写入这些磁盘。',
      },
    },
  },
  {
    code: 'rabbitmq.majority-stopped',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queue without a running majority',
        message: 'Queues lack a majority because members are stopped on running nodes: {detail}.',
        cause: 'The processes of these members have crashed or were stopped, or their nodes are in maintenance mode.',
        advice:
          'Run rabbitmq-queues quorum_status QUEUE and read the logs of the nodes with noproc. End a finished maintenance with rabbitmq-upgrade revive. Otherwise restart one node at a time, after rabbitmq-queues check_if_node_is_quorum_critical has shown what else that stops.',
      },
      'zh-CN': {
        title: '队列没有运行中的多数成员',
        message: '以下队列的成员在运行中的节点上已停止，因此缺少多数：{detail}。',
        cause: '这些成员的进程已崩溃或被停止，或其节点处于维护模式。',
        advice:
          '运行 rabbitmq-queues quorum_status QUEUE，并查看状态为 noproc 的节点的日志。若维护已完成，请运行 rabbitmq-upgrade revive。否则先用 rabbitmq-queues check_if_node_is_quorum_critical 确认还会影响哪些队列，再逐个重启节点。',
      },
    },
  },
  {
    code: 'rabbitmq.member-stopped',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queue member stopped',
        message: '{name} runs, but its members of these queues do not: {detail}.',
        cause: 'The process of the member has crashed or was stopped, or the node is in maintenance mode.',
        advice:
          'Run rabbitmq-queues quorum_status QUEUE and read the log of the node. End a finished maintenance with rabbitmq-upgrade revive. Before a restart, see what else it would stop: rabbitmq-queues check_if_node_is_quorum_critical',
      },
      'zh-CN': {
        title: '队列成员已停止',
        message: '{name} 在运行，但其上以下队列的成员未运行：{detail}。',
        cause: '成员进程已崩溃或被停止，或该节点处于维护模式。',
        advice:
          '运行 rabbitmq-queues quorum_status QUEUE 并查看该节点的日志。若维护已完成，请运行 rabbitmq-upgrade revive。重启前请先确认还会影响哪些队列：rabbitmq-queues check_if_node_is_quorum_critical',
      },
    },
  },
  {
    code: 'rabbitmq.members-missing',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queue lacks members',
        message:
          'RabbitMQ counts a bare majority or less for these queues, although more of their nodes run: {detail}.',
        cause: 'Members are stopped on running nodes, or are not voters yet. RabbitMQ does not report which.',
        advice: 'Run rabbitmq-queues quorum_status QUEUE, or rabbitmq-streams stream_status STREAM.',
      },
      'zh-CN': {
        title: '队列缺少成员',
        message: '尽管有更多节点在运行，RabbitMQ 认为以下队列至多仅有勉强的多数：{detail}。',
        cause: '部分成员在运行中的节点上已停止，或尚未成为投票成员。RabbitMQ 未说明是哪些。',
        advice: '运行 rabbitmq-queues quorum_status QUEUE 或 rabbitmq-streams stream_status STREAM。',
      },
    },
  },
  {
    code: 'rabbitmq.single-member',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Quorum queue without a replica',
        message: 'Quorum queues have only one member, although the cluster has more nodes: {detail}.',
        cause: 'The queue was declared before the other nodes joined, or with x-quorum-initial-group-size 1.',
        advice:
          'Unless that is intended, run for two nodes with disk space for a copy: rabbitmq-queues add_member -p VHOST QUEUE NODE',
      },
      'zh-CN': {
        title: '仲裁队列没有副本',
        message: '集群有多个节点，但以下仲裁队列只有一个成员：{detail}。',
        cause: '队列在其他节点加入之前就已声明，或声明时 x-quorum-initial-group-size 为 1。',
        advice: '若非有意为之，请对两个磁盘足以容纳副本的节点运行：rabbitmq-queues add_member -p VHOST QUEUE NODE',
      },
    },
  },
  {
    code: 'rabbitmq.unreplicated',
    severity: 'info',
    limit: null,
    isLayout: true,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queues on one node',
        message: 'Queues that live on one node only: {value}.',
        cause: 'A classic queue has no replica, unless it is mirrored on 3.x. It is down while its node is.',
        advice: 'Use quorum queues for messages that must survive the failure of a node.',
      },
      'zh-CN': {
        title: '仅在一个节点上的队列',
        message: '仅存在于一个节点上的队列：{value} 个。',
        cause: '经典队列没有副本（3.x 的镜像队列除外），其节点停止时队列也不可用。',
        advice: '对必须在节点故障后保留的消息，请使用仲裁队列。',
      },
    },
  },
  {
    code: 'rabbitmq.maintenance',
    severity: 'info',
    limit: null,
    isLayout: true,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Maintenance mode',
        message: '{subject} is in maintenance mode.',
        cause: 'rabbitmq-upgrade drain has closed its ports and stopped its members of quorum queues.',
        advice: 'When the work is done, restart the node or run: rabbitmq-upgrade revive',
      },
      'zh-CN': {
        title: '维护模式',
        message: '{subject} 处于维护模式。',
        cause: 'rabbitmq-upgrade drain 已关闭其端口，并停止了其上的仲裁队列成员。',
        advice: '维护完成后，重启该节点或运行：rabbitmq-upgrade revive',
      },
    },
  },
  {
    code: 'rabbitmq.counts-nodes',
    severity: 'info',
    limit: null,
    isLayout: true,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Fault tolerance counts nodes',
        message: 'Fault tolerance counts running nodes, not the members of queues.',
        cause: 'From 3.13 only the check node-is-quorum-critical shows a stopped member, and it cannot be read.',
        advice: 'Let the user reach /api/health/checks/node-is-quorum-critical.',
      },
      'zh-CN': {
        title: '容错余量按节点计算',
        message: '容错余量按运行中的节点计算，而非按队列成员。',
        cause: '自 3.13 起，只有 node-is-quorum-critical 检查能反映已停止的成员，而该检查无法读取。',
        advice: '请允许该用户访问 /api/health/checks/node-is-quorum-critical。',
      },
    },
  },
  {
    code: 'rabbitmq.files-alarm',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: OPERATOR,
    translations: {
      en: {
        title: 'File descriptor alarm',
        message: '{name} has run out of file descriptors and accepts no new connections.',
        cause: 'Clients leak connections, or the limit of open files is low.',
        advice: 'Check the connections of the node, and raise its limit of open files.',
      },
      'zh-CN': {
        title: '文件描述符告警',
        message: '{name} 的文件描述符已耗尽，不再接受新连接。',
        cause: '客户端泄漏连接，或打开文件数上限过低。',
        advice: '查看该节点的连接，并提高其打开文件数上限。',
      },
    },
  },
  {
    code: 'rabbitmq.partition',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Network partition',
        message: '{name} reports a partition from {detail}.',
        cause:
          'The nodes were partitioned for a while, and both sides continued independently with Mnesia. This cannot happen with Khepri, the only metadata store from 4.3.',
        advice:
          'Repair the network, and choose the side to trust. Restarting the other side discards its changes, so save its definitions and messages first.',
      },
      'zh-CN': {
        title: '网络分区',
        message: '{name} 报告与 {detail} 之间存在分区。',
        cause:
          '节点曾一度失去联系，两侧各自使用 Mnesia 继续运行。使用 Khepri（4.3 起唯一的元数据存储）时不会出现这种情况。',
        advice: '修复网络并选定可信的一侧。重启另一侧会丢弃其变更，请先保存其定义和消息。',
      },
    },
  },
  {
    code: 'rabbitmq.memory',
    severity: 'warning',
    limit: { value: 0.9, unit: 'share' },
    pendingForMs: 2 * 60_000,
    source: 'Grafana, RabbitMQ mixin',
    translations: {
      en: {
        title: 'Memory near the alarm',
        message: '{name} uses {value} of the memory at which it blocks publishers; the limit is {limit}.',
        cause: 'Messages pile up, or there are many connections or queues.',
        advice: 'Run rabbitmq-diagnostics memory_breakdown on the node.',
      },
      'zh-CN': {
        title: '内存接近告警线',
        message: '{name} 已用内存达到阻止发布者阈值的 {value}；上限为 {limit}。',
        cause: '消息堆积，或连接、队列较多。',
        advice: '在该节点上运行 rabbitmq-diagnostics memory_breakdown。',
      },
    },
  },
  {
    code: 'rabbitmq.disk',
    concernsSpace: true,
    severity: 'warning',
    limit: { value: 0.8, unit: 'share' },
    pendingForMs: 60_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Disk near the alarm',
        message:
          'The reserve of {name} is {value} of its free disk space; the limit is {limit}. At 100 % publishers are blocked.',
        cause: 'Messages pile up, or other data fills the disk.',
        advice: 'Free disk space on the node, and check the longest queues.',
      },
      'zh-CN': {
        title: '磁盘接近告警线',
        message: '{name} 的预留空间已占其可用磁盘空间的 {value}；上限为 {limit}。达到 100 % 时将阻止发布者。',
        cause: '消息堆积，或其他数据占满磁盘。',
        advice: '释放该节点的磁盘空间，并查看最长的队列。',
      },
    },
  },
  {
    code: 'rabbitmq.files',
    severity: 'warning',
    limit: { value: 0.8, unit: 'share' },
    pendingForMs: 10 * 60_000,
    source: OPERATOR,
    translations: {
      en: {
        title: 'Many open files',
        message: '{name} uses {value} of its file descriptors; the limit is {limit}.',
        cause: 'Clients leak connections, or the limit of open files is low.',
        advice: 'Check the connections of the node, and raise its limit of open files.',
      },
      'zh-CN': {
        title: '打开的文件过多',
        message: '{name} 已使用 {value} 的文件描述符；上限为 {limit}。',
        cause: '客户端泄漏连接，或打开文件数上限过低。',
        advice: '查看该节点的连接，并提高其打开文件数上限。',
      },
    },
  },
  {
    code: 'rabbitmq.queues-unread',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queues cannot be read',
        message: '{name} does not list its queues: {detail}',
        cause: 'Another node hangs, and this one waits for it. Or the list is too large.',
        advice:
          'Run rabbitmq-diagnostics ping for each node. Stop a node only if it does not respond to its peers either.',
      },
      'zh-CN': {
        title: '无法读取队列',
        message: '{name} 未列出其队列：{detail}',
        cause: '另一节点卡住，本节点在等待它；或列表过大。',
        advice: '对每个节点运行 rabbitmq-diagnostics ping。仅当某节点对其他节点也无响应时，才停止它。',
      },
    },
  },
  {
    code: 'rabbitmq.queues-hidden',
    isMissingGrant: true,
    severity: 'info',
    limit: null,
    pendingForMs: 60_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Queues are hidden',
        message: 'The user may not see {value} of the queues, so they are not monitored.',
        cause: 'The user has no permission in some virtual hosts.',
        advice:
          "For each virtual host that rabbitmqctl list_user_permissions USER omits, run: rabbitmqctl set_permissions -p VHOST USER '^$' '^$' '^$'",
      },
      'zh-CN': {
        title: '部分队列不可见',
        message: '该用户无权查看其中 {value} 个队列，因此它们未被监视。',
        cause: '该用户在某些虚拟主机中没有权限。',
        advice:
          "对 rabbitmqctl list_user_permissions USER 未列出的每个虚拟主机运行：rabbitmqctl set_permissions -p VHOST USER '^$' '^$' '^$'",
      },
    },
  },
  {
    code: 'rabbitmq.queues-cut',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Too many queues',
        message: 'Quorate monitors the first {detail} queues and omits {value}.',
        cause: 'The cluster has more durable queues than Quorate can track.',
        advice: 'Grant the user permissions only in the virtual hosts that matter most.',
      },
      'zh-CN': {
        title: '队列过多',
        message: 'Quorate 只监视前 {detail} 个队列，略去了 {value} 个。',
        cause: '集群的持久队列数超过了 Quorate 的容量。',
        advice: '只在最重要的虚拟主机中为该用户授权。',
      },
    },
  },
]
