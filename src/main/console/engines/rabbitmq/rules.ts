import type { EngineRule } from '../../../../contract/engines'

const OPERATOR = 'RabbitMQ, rules of the cluster operator'

export const RULES: readonly EngineRule[] = [{
  code: 'rabbitmq.memory-alarm', severity: 'critical', limit: null, stopsWrites: true, pendingForMs: 0, source: OPERATOR,
  words: {
    en: {
      title: 'Memory alarm', says: '{name} has raised its memory alarm, so all nodes block publishers.',
      cause: 'Messages pile up, or there are too many connections or queues for its memory.', advice: 'Run rabbitmq-diagnostics memory_breakdown on the node, and look at the longest queues.',
    },
    'zh-CN': {
      title: '内存告警', says: '{name} 触发了内存告警，所有节点都已阻止发布者。',
      cause: '消息堆积，或连接、队列过多而内存不足。', advice: '在该节点上运行 rabbitmq-diagnostics memory_breakdown，并查看最长的队列。',
    },
  },
}, {
  code: 'rabbitmq.disk-alarm', severity: 'critical', limit: null, stopsWrites: true, pendingForMs: 0, source: OPERATOR,
  words: {
    en: {
      title: 'Disk alarm', says: '{name} has too little free disk space, so all nodes block publishers.',
      cause: 'Messages pile up, or an unacknowledged message keeps the log of a queue from being cut.', advice: 'Free disk space on the node, and look at the longest queues.',
    },
    'zh-CN': {
      title: '磁盘告警', says: '{name} 的可用磁盘空间不足，所有节点都已阻止发布者。',
      cause: '消息堆积，或未确认的消息使队列日志无法截断。', advice: '释放该节点的磁盘空间，并查看最长的队列。',
    },
  },
}, {
  code: 'rabbitmq.files-alarm', severity: 'critical', limit: null, pendingForMs: 0, source: OPERATOR,
  words: {
    en: {
      title: 'File descriptor alarm', says: '{name} has run out of file descriptors and takes no new connections.',
      cause: 'Clients leak connections, or the limit of open files is low.', advice: 'Look at the connections of the node, and raise its limit of open files.',
    },
    'zh-CN': {
      title: '文件描述符告警', says: '{name} 的文件描述符已耗尽，不再接受新连接。',
      cause: '客户端泄漏连接，或打开文件数上限过低。', advice: '查看该节点的连接，并提高其打开文件数上限。',
    },
  },
}, {
  code: 'rabbitmq.partition', severity: 'critical', limit: null, pendingForMs: 0, source: 'Quorate',
  words: {
    en: {
      title: 'Network partition', says: '{name} reports a partition from {detail}.',
      cause: 'The nodes lost each other for a while, and both sides went on alone.', advice: 'Choose the side to trust, then restart the nodes of the other side.',
    },
    'zh-CN': {
      title: '网络分区', says: '{name} 报告与 {detail} 之间存在分区。',
      cause: '节点曾一度失去联系，两侧各自继续运行。', advice: '选定可信的一侧，然后重启另一侧的节点。',
    },
  },
}, {
  code: 'rabbitmq.memory', severity: 'warning', limit: { value: 0.9, unit: 'share' }, pendingForMs: 2 * 60_000, source: 'Grafana, RabbitMQ mixin',
  words: {
    en: {
      title: 'Memory near the alarm', says: '{name} uses {value} of the memory at which it blocks publishers; the limit is {limit}.',
      cause: 'Messages pile up, or there are many connections or queues.', advice: 'Run rabbitmq-diagnostics memory_breakdown on the node.',
    },
    'zh-CN': {
      title: '内存接近告警线', says: '{name} 已用内存达到阻止发布者阈值的 {value}；上限为 {limit}。',
      cause: '消息堆积，或连接、队列较多。', advice: '在该节点上运行 rabbitmq-diagnostics memory_breakdown。',
    },
  },
}, {
  code: 'rabbitmq.disk', severity: 'warning', limit: { value: 0.8, unit: 'share' }, pendingForMs: 60_000, source: 'Quorate',
  words: {
    en: {
      title: 'Disk near the alarm', says: 'The reserve of {name} is {value} of its free disk space; the limit is {limit}. At 100 % publishers are blocked.',
      cause: 'Messages pile up, or other data fills the disk.', advice: 'Free disk space on the node, and look at the longest queues.',
    },
    'zh-CN': {
      title: '磁盘接近告警线', says: '{name} 的预留空间已占其可用磁盘空间的 {value}；上限为 {limit}。达到 100 % 时将阻止发布者。',
      cause: '消息堆积，或其他数据占满磁盘。', advice: '释放该节点的磁盘空间，并查看最长的队列。',
    },
  },
}, {
  code: 'rabbitmq.files', severity: 'warning', limit: { value: 0.8, unit: 'share' }, pendingForMs: 10 * 60_000, source: OPERATOR,
  words: {
    en: {
      title: 'Many open files', says: '{name} uses {value} of its file descriptors; the limit is {limit}.',
      cause: 'Clients leak connections, or the limit of open files is low.', advice: 'Look at the connections of the node, and raise its limit of open files.',
    },
    'zh-CN': {
      title: '打开的文件过多', says: '{name} 已使用 {value} 的文件描述符；上限为 {limit}。',
      cause: '客户端泄漏连接，或打开文件数上限过低。', advice: '查看该节点的连接，并提高其打开文件数上限。',
    },
  },
}, {
  code: 'rabbitmq.queues-unread', severity: 'warning', limit: null, pendingForMs: 30_000, isEffect: true, source: 'Quorate',
  words: {
    en: {
      title: 'Queues cannot be read', says: '{name} does not list its queues: {detail}',
      cause: 'Another node hangs, and this one waits a second for it at each queue. Or the list is too large.', advice: 'Look for a node that does not answer, and end its process.',
    },
    'zh-CN': {
      title: '无法读取队列', says: '{name} 未列出其队列：{detail}',
      cause: '另一节点卡住，本节点在每个队列上都要等它一秒；或列表过大。', advice: '查找无应答的节点，并结束其进程。',
    },
  },
}, {
  code: 'rabbitmq.queues-hidden', severity: 'info', limit: null, pendingForMs: 60_000, source: 'Quorate',
  words: {
    en: {
      title: 'Queues are hidden', says: 'The user may not see {value} of the queues, so they are not watched.',
      cause: 'The user has no permission in some virtual hosts.', advice: "For each virtual host, run: rabbitmqctl set_permissions -p VHOST USER '^$' '^$' '^$'",
    },
    'zh-CN': {
      title: '部分队列不可见', says: '该用户无权查看其中 {value} 个队列，因此它们未被监视。',
      cause: '该用户在某些虚拟主机中没有权限。', advice: "对每个虚拟主机运行：rabbitmqctl set_permissions -p VHOST USER '^$' '^$' '^$'",
    },
  },
}, {
  code: 'rabbitmq.queues-cut', severity: 'warning', limit: null, pendingForMs: 0, source: 'Quorate',
  words: {
    en: {
      title: 'Too many queues', says: 'Quorate watches the first {detail} quorum queues and leaves out {value}.',
      cause: 'The cluster has more quorum queues than Quorate holds.', advice: 'Give the user permissions only in the virtual hosts that matter most.',
    },
    'zh-CN': {
      title: '队列过多', says: 'Quorate 只监视前 {detail} 个仲裁队列，略去了 {value} 个。',
      cause: '集群的仲裁队列数超过了 Quorate 的容量。', advice: '只在最重要的虚拟主机中为该用户授权。',
    },
  },
}]
