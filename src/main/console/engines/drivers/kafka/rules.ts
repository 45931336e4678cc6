/** Offline and under-replicated partitions, and a lost quorum, raise the shared rules. */
import type { EngineRule } from '#contract/engines'

export const RULES: readonly EngineRule[] = [
  {
    code: 'kafka.commits-stuck',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Writes hang',
        message: 'Writes with acks=all hang at {name}, as on {detail}.',
        cause:
          'The high watermark stands behind the log end: an in-sync replica does not fetch, and has not been removed from the ISR.',
        advice:
          'Check the followers and their network path to this leader. It drops a follower after replica.lag.time.max.ms, but only with an active controller.',
      },
      'zh-CN': {
        title: '写入挂起',
        message: '{name} 上 acks=all 的写入已挂起，例如 {detail}。',
        cause: '高水位停在日志末端之前：某个同步副本不再拉取，且尚未被移出 ISR。',
        advice:
          '请检查跟随者及其到该领导者的网络。领导者在 replica.lag.time.max.ms 之后移除跟随者，但这需要活动控制器。',
      },
    },
  },
  {
    code: 'kafka.deposed-leader',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Writes to a former leader',
        message: 'Producers still write to {name}, which no longer leads {detail}.',
        cause:
          'It is cut off from the controllers, and has not learnt of the new leader. Writes with acks=all hang, and those with acks=1 will be lost.',
        advice: 'Restore its network path to the controllers, or stop it, so that producers move to the new leader.',
      },
      'zh-CN': {
        title: '写入原领导者',
        message: '生产者仍在写入 {name}，但它已不再领导 {detail}。',
        cause: '它与控制器失联，不知道已有新领导者。acks=all 的写入会挂起，acks=1 的写入将会丢失。',
        advice: '请恢复它到控制器的网络，或将其停止，让生产者转向新领导者。',
      },
    },
  },
  {
    code: 'kafka.no-controller',
    severity: 'critical',
    limit: null,
    pendingForMs: 3_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'No active controller',
        message: 'The brokers reach no active controller, so the next failure of a broker stops its partitions.',
        cause:
          'The controllers, or ZooKeeper, have lost their quorum or are cut off. Leaders and in-sync replicas cannot change.',
        advice: 'Restore the controllers or ZooKeeper first. Restart no broker until then: it would not start.',
      },
      'zh-CN': {
        title: '没有活动控制器',
        message: '各 broker 无法连接活动控制器，再有 broker 故障，其分区就会停止写入。',
        cause: '控制器或 ZooKeeper 失去了法定人数，或已被隔离。领导者和同步副本无法变更。',
        advice: '请先恢复控制器或 ZooKeeper。在此之前不要重启 broker，否则它无法启动。',
      },
    },
  },
  {
    code: 'kafka.internal-topic',
    severity: 'critical',
    limit: null,
    pendingForMs: 3_000,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Internal topic unavailable',
        message: 'The internal topic {subject} refuses writes on {value} of its partitions.',
        cause:
          'Consumer groups commit to __consumer_offsets, and transactions to __transaction_state. Those on these partitions fail, whichever topics they use.',
        advice: 'Start the brokers that hold its replicas.',
      },
      'zh-CN': {
        title: '内部主题不可用',
        message: '内部主题 {subject} 有 {value} 个分区拒绝写入。',
        cause:
          '消费者组提交到 __consumer_offsets，事务提交到 __transaction_state。落在这些分区上的都会失败，与所用主题无关。',
        advice: '请启动持有其副本的 broker。',
      },
    },
  },
  {
    code: 'kafka.log-dir-failed',
    concernsSpace: true,
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    appendsDetail: true,
    explains: ['under-replicated'],
    source: 'Quorate',
    translations: {
      en: {
        title: 'Log directory failed',
        message: 'A log directory of {name} has failed.',
        cause: 'After an I/O error or a full disk, the broker takes all replicas in that directory offline.',
        advice:
          'Free space or replace the disk, then restart the broker. The directory stays offline until the restart. Do not delete segment files by hand.',
      },
      'zh-CN': {
        title: '日志目录故障',
        message: '{name} 的一个日志目录已故障。',
        cause: '发生 I/O 错误或磁盘写满后，broker 会将该目录中的所有副本下线。',
        advice: '请释放空间或更换磁盘，然后重启该 broker。重启之前目录一直离线。不要手动删除日志段文件。',
      },
    },
  },
  {
    code: 'kafka.disk-full',
    concernsSpace: true,
    severity: 'warning',
    limit: { value: 0.85, unit: 'share' },
    pendingForMs: 10_000,
    replaces: 'quota',
    source: 'Quorate',
    translations: {
      en: {
        title: 'Disk nearly full',
        message: 'The disk of {detail} on {name} is {value} full (warning from {limit}).',
        cause: 'A full disk takes its log directory offline, and the last one stops the broker.',
        advice:
          'Enlarge the disk, or move partitions away. Lower retention.ms or retention.bytes only where the old records are no longer needed.',
      },
      'zh-CN': {
        title: '磁盘即将写满',
        message: '{name} 上 {detail} 所在磁盘已用 {value}（达到 {limit} 即告警）。',
        cause: '磁盘写满会使其日志目录离线；最后一个目录离线时 broker 会退出。',
        advice: '请扩容磁盘或迁走分区。仅在不再需要旧记录时才调低 retention.ms 或 retention.bytes。',
      },
    },
  },
  {
    code: 'kafka.fenced',
    severity: 'critical',
    limit: null,
    pendingForMs: 5_000,
    isEffect: true,
    explains: ['members-disagree'],
    source: 'Quorate',
    translations: {
      en: {
        title: 'Broker fenced',
        message: '{name} runs, but the controller has fenced it.',
        cause:
          'Its heartbeats do not arrive, or it is shutting down. Clients that still ask it may be sent to former leaders.',
        advice: 'Check its network path to the controllers or ZooKeeper, and its log.',
      },
      'zh-CN': {
        title: 'Broker 已被隔离',
        message: '{name} 仍在运行，但已被控制器隔离。',
        cause: '其心跳未送达，或它正在关闭。仍向它查询的客户端可能被引向原领导者。',
        advice: '请检查它到控制器或 ZooKeeper 的网络及其日志。',
      },
    },
  },
  {
    code: 'kafka.stale-metadata',
    severity: 'warning',
    limit: { value: 3_000, unit: 'ms' },
    pendingForMs: 10_000,
    isEffect: true,
    explains: ['members-disagree'],
    source: 'Quorate',
    translations: {
      en: {
        title: 'Stale metadata',
        message: 'The metadata of {name} has been behind that of other brokers for {valueMs}.',
        cause:
          'It does not receive or apply the changes of the active controller, so it may send clients to former leaders.',
        advice: 'Check its network path to the controllers, the disk of its metadata log, and its log.',
      },
      'zh-CN': {
        title: '元数据过期',
        message: '{name} 的元数据已落后于其他 broker {valueMs}。',
        cause: '它没有收到或应用活动控制器的变更，可能把客户端引向原领导者。',
        advice: '请检查它到控制器的网络、元数据日志所在磁盘及其日志。',
      },
    },
  },
  {
    code: 'kafka.topics-hidden',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    isMissingGrant: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Topics hidden',
        message:
          'ACLs hide topics, such as {detail}. Their state is unknown until the user has Describe on all topics.',
        cause: 'Kafka leaves out the topics that a user may not describe, without an error.',
        advice:
          'Run kafka-acls.sh --bootstrap-server BROKER --add --allow-principal User:NAME --operation Describe --operation DescribeConfigs --topic "*". That gives no access to records.',
      },
      'zh-CN': {
        title: '主题被隐藏',
        message: 'ACL 隐藏了部分主题，例如 {detail}。在该用户获得所有主题的 Describe 权限之前，其状态未知。',
        cause: 'Kafka 会略去用户无权查看的主题，且不报错。',
        advice:
          '请运行 kafka-acls.sh --bootstrap-server BROKER --add --allow-principal User:NAME --operation Describe --operation DescribeConfigs --topic "*"。这不会授予读取记录的权限。',
      },
    },
  },
  {
    code: 'kafka.missing-acls',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    isMissingGrant: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Missing ACLs',
        message: 'Grant the monitoring user these ACLs, without which values stay unknown: {detail}.',
        cause:
          'The controllers and log directories need Describe on the cluster, and min.insync.replicas needs DescribeConfigs on its topic.',
        advice:
          'Run kafka-acls.sh --bootstrap-server BROKER --add --allow-principal User:NAME --operation Describe --operation DescribeConfigs --cluster --topic "*". If a hosted service does not allow that, turn this rule off.',
      },
      'zh-CN': {
        title: '缺少 ACL',
        message: '请为监控用户授予以下 ACL，否则相关数值未知：{detail}。',
        cause: '控制器和日志目录需要集群的 Describe 权限，min.insync.replicas 需要主题的 DescribeConfigs 权限。',
        advice:
          '请运行 kafka-acls.sh --bootstrap-server BROKER --add --allow-principal User:NAME --operation Describe --operation DescribeConfigs --cluster --topic "*"。若托管服务不允许，请关闭此规则。',
      },
    },
  },
  {
    code: 'kafka.still-registered',
    severity: 'info',
    limit: null,
    pendingForMs: 600_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Retired broker still registered',
        message: 'These brokers are down and hold no replica: {detail}.',
        cause: 'A broker stays registered after its last partition has moved away.',
        advice: 'Only if it is gone for good, run kafka-cluster.sh unregister --id ID.',
      },
      'zh-CN': {
        title: '已下线的 broker 仍在注册表中',
        message: '以下 broker 已停止且不持有副本：{detail}。',
        cause: '最后一个分区迁走后，broker 仍保持注册。',
        advice: '仅当它永久下线时，才运行 kafka-cluster.sh unregister --id ID。',
      },
    },
  },
  {
    code: 'kafka.controllers-hidden',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Controllers hidden',
        message:
          'The controllers are hidden, so their quorum is unknown: grant Describe on the cluster, or watch them at your provider.',
        cause: 'The brokers refuse DescribeQuorum, as those of hosted services do.',
        advice: 'Grant Describe on the cluster, or rely on the monitoring of your provider.',
      },
      'zh-CN': {
        title: '控制器被隐藏',
        message: '控制器被隐藏，其法定人数未知：请授予集群的 Describe 权限，或在服务商处查看。',
        cause: 'Broker 拒绝 DescribeQuorum，托管服务通常如此。',
        advice: '请授予集群的 Describe 权限，或依靠服务商的监控。',
      },
    },
  },
  {
    code: 'kafka.on-zookeeper',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'On ZooKeeper',
        message: 'Its failovers need ZooKeeper.',
        cause: 'The brokers do not reveal the state of their ZooKeeper.',
        advice: 'Attach that ZooKeeper, and make this cluster depend on it.',
      },
      'zh-CN': {
        title: '使用 ZooKeeper',
        message: '其故障转移依赖 ZooKeeper。',
        cause: 'Broker 不会透露其 ZooKeeper 的状态。',
        advice: '请接入该 ZooKeeper，并让此集群依赖它。',
      },
    },
  },
]
