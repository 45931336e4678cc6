/** NATS publishes no alerts of its own. */
import type { EngineRule } from '#contract/engines'

const COMMUNITY = 'Awesome Prometheus alerts, NATS'

export const RULES: readonly EngineRule[] = [
  {
    code: 'nats.file-store-full',
    concernsSpace: true,
    explains: ['no-leader'],
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'File store full',
        message: 'The file store of {name} is full, so it rejects messages for streams on disk.',
        cause: 'Streams hold more than max_file_store. A leader in that state refuses each message and steps down.',
        advice:
          'If the disk has room, raise max_file_store and run nats-server --signal reload. If the reload is refused, restart the server. Then set max_bytes or max_age: a stream without a leader cannot be purged.',
      },
      'zh-CN': {
        title: '文件存储已满',
        message: '{name} 的文件存储已满，因此拒绝磁盘流的消息。',
        cause: '流的数据量超过了 max_file_store。处于此状态的领导者会拒绝每条消息并退位。',
        advice:
          '若磁盘仍有余量，请调高 max_file_store 并运行 nats-server --signal reload。若重新加载被拒绝，请重启服务器。之后再设置 max_bytes 或 max_age：没有领导者的流无法清空。',
      },
    },
  },
  {
    code: 'nats.memory-store-full',
    explains: ['no-leader'],
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Memory store full',
        message: 'The memory store of {name} is full, so it rejects messages for streams in memory.',
        cause: 'Streams hold more than max_memory_store. A leader in that state refuses each message and steps down.',
        advice:
          'If the memory has room, raise max_memory_store and run nats-server --signal reload. A restart would empty its streams in memory. Then set max_bytes or max_age: a stream without a leader cannot be purged.',
      },
      'zh-CN': {
        title: '内存存储已满',
        message: '{name} 的内存存储已满，因此拒绝内存流的消息。',
        cause: '流的数据量超过了 max_memory_store。处于此状态的领导者会拒绝每条消息并退位。',
        advice:
          '若内存仍有余量，请调高 max_memory_store 并运行 nats-server --signal reload。重启会清空其内存中的流。之后再设置 max_bytes 或 max_age：没有领导者的流无法清空。',
      },
    },
  },
  {
    code: 'nats.account-full',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Account at its limit',
        message: 'Streams reject messages because their account is at its JetStream limit: {detail}.',
        cause: 'The streams of the account use all of its max_file or max_mem. Each replica counts.',
        advice:
          'Raise the limit of the account. Purge or limit its streams only if their messages are no longer needed.',
      },
      'zh-CN': {
        title: '账户已达限额',
        message: '以下账户已达 JetStream 限额，其流拒绝消息：{detail}。',
        cause: '该账户的流已用尽其 max_file 或 max_mem，每个副本都计入其中。',
        advice: '调高账户限额。仅当消息不再需要时，才清空其流或为其设置限额。',
      },
    },
  },
  {
    code: 'nats.stream-full',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Stream at its limit',
        message: 'Streams that {name} leads are at their limit and reject new messages: {detail}.',
        cause: 'The stream has reached max_msgs or max_bytes, and its discard policy is new.',
        advice:
          'Raise the limit, or let the consumers of a work queue catch up. A purge, or discard old, also deletes unread messages.',
      },
      'zh-CN': {
        title: '流已达限额',
        message: '{name} 领导的以下流已达限额，拒绝新消息：{detail}。',
        cause: '流已达到 max_msgs 或 max_bytes，且其 discard 策略为 new。',
        advice: '调高限额，或让工作队列的消费者赶上进度。清空该流或将 discard 设为 old 会连未读消息一并删除。',
      },
    },
  },
  {
    code: 'nats.write-error',
    explains: ['no-leader'],
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Stream stopped by a write error',
        message: '{name} has stopped streams or consumers after a write error: {detail}.',
        cause:
          'The server could not write to their files, and does not try again. With one replica, publishes time out.',
        advice:
          'Remove the cause that the error names, and copy store_dir. Check that the other servers are current, then restart this one. Messages in missing files are lost unless another replica has them.',
      },
      'zh-CN': {
        title: '流因写入错误而停止',
        message: '{name} 在写入出错后停止了以下流或消费者：{detail}。',
        cause: '服务器无法写入其文件，且不会重试。只有一个副本时，发布会超时。',
        advice:
          '排除错误所指的原因，并备份 store_dir。确认其他服务器已追上后，重启该服务器。若没有其他副本，缺失文件中的消息将丢失。',
      },
    },
  },
  {
    code: 'nats.source-failing',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Mirror or source fails',
        message: 'Streams that {name} leads cannot copy from their origin: {detail}.',
        cause: 'The origin is deleted, has no leader, or cannot be reached from this account.',
        advice: 'Run nats stream info on both streams, and check the link between them.',
      },
      'zh-CN': {
        title: '镜像或来源失败',
        message: '{name} 领导的以下流无法从源流复制：{detail}。',
        cause: '源流已被删除、没有领导者，或无法从该账户访问。',
        advice: '对两个流分别运行 nats stream info，并检查它们之间的链路。',
      },
    },
  },
  {
    code: 'nats.jetstream-off',
    explains: ['no-leader', 'quorum-lost'],
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'JetStream is off',
        message: '{name} runs without JetStream, and serves none of its streams.',
        cause:
          'A server switches JetStream off when its disk is full or fails, when it is removed from the meta group, or by its configuration.',
        advice:
          'Read the log of the server, remove the cause and restart it. If it was removed on purpose, stop it and remove it from the members here.',
      },
      'zh-CN': {
        title: 'JetStream 已关闭',
        message: '{name} 在运行，但 JetStream 已关闭，不再为其任何流提供服务。',
        cause: '磁盘已满或故障、被移出元数据组，或配置变更时，服务器会关闭 JetStream。',
        advice: '查看服务器日志，排除原因后重启。若是有意移除，请停止它并在此处将其从成员中删除。',
      },
    },
  },
  {
    code: 'nats.lost-servers',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isAdvice: true,
    explains: ['quorum-lost'],
    source: 'Quorate',
    translations: {
      en: {
        title: 'Lost servers',
        message: 'Groups have lost most of their replicas.',
        cause: 'Their servers are down, or were retired without being removed.',
        advice:
          'Start the missing servers. Only if they are gone for good, and meta has a leader, remove each as a system user: $JS.API.SERVER.REMOVE with its name as peer. Messages that only they held are lost.',
      },
      'zh-CN': {
        title: '服务器丢失',
        message: '部分组失去了多数副本。',
        cause: '其服务器已停止，或下线前未被移除。',
        advice:
          '启动缺失的服务器。仅当它们已永久丢失且 meta 有领导者时，才以系统用户逐个移除：请求 $JS.API.SERVER.REMOVE，peer 为服务器名称。仅存于其上的消息将丢失。',
      },
    },
  },
  {
    code: 'nats.lame-duck',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Lame duck mode',
        message: '{name} is in lame duck mode and about to shut down.',
        cause: 'It was sent the signal ldm. It transfers its leaderships and closes its clients one by one.',
        advice: 'Start it again before another server is stopped.',
      },
      'zh-CN': {
        title: '跛脚鸭模式',
        message: '{name} 处于跛脚鸭（lame duck）模式，即将关闭。',
        cause: '它收到了 ldm 信号，正在转移领导权并逐个关闭客户端连接。',
        advice: '请先重新启动它，再停止其他服务器。',
      },
    },
  },
  {
    code: 'nats.read-only-streams',
    severity: 'info',
    limit: null,
    isLayout: true,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Sealed streams and mirrors',
        message: 'Sealed streams and mirrors accept no publishes by design, such as {detail}.',
        cause: 'A sealed stream never changes again, and a mirror only copies its origin.',
        advice: 'Publish to another stream, or to the origin of the mirror.',
      },
      'zh-CN': {
        title: '已封存的流和镜像',
        message: '已封存的流和镜像按设计不接受发布，例如 {detail}。',
        cause: '已封存的流不再变化，镜像只复制其源流。',
        advice: '请发布到其他流，或发布到镜像的源流。',
      },
    },
  },
  {
    code: 'nats.file-store',
    concernsSpace: true,
    replaces: 'quota',
    severity: 'warning',
    limit: { value: 0.8, unit: 'share' },
    pendingForMs: 5 * 60_000,
    source: COMMUNITY,
    translations: {
      en: {
        title: 'File store nearly full',
        message: 'Streams use {value} of the file store of {name}; the limit is {limit}.',
        cause: 'Streams on disk have no limits, or keep messages for too long.',
        advice:
          'Raise max_file_store if the disk has room. Purge or limit the largest streams only if their messages are no longer needed.',
      },
      'zh-CN': {
        title: '文件存储将满',
        message: '流已占用 {name} 文件存储的 {value}；上限为 {limit}。',
        cause: '磁盘上的流没有限额，或消息保留时间过长。',
        advice: '若磁盘仍有余量，请调高 max_file_store。仅当消息不再需要时，才清空最大的流或为其设置限额。',
      },
    },
  },
  {
    code: 'nats.replica-silent',
    severity: 'warning',
    limit: { value: 10_000, unit: 'ms' },
    pendingForMs: 10_000,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'A replica is not responding',
        message: '{name} has not responded to a leader for {valueMs}; the limit is {limitMs}.',
        cause: 'The route between the servers is cut, or the replica is stuck.',
        advice: 'Check /routez of both servers and the log of the replica.',
      },
      'zh-CN': {
        title: '副本失联',
        message: '领导者已有 {valueMs} 未收到 {name} 的消息；上限为 {limitMs}。',
        cause: '服务器之间的路由中断，或该副本卡住。',
        advice: '查看两台服务器的 /routez，以及该副本的日志。',
      },
    },
  },
  {
    code: 'nats.memory-store',
    severity: 'warning',
    limit: { value: 0.8, unit: 'share' },
    pendingForMs: 5 * 60_000,
    source: COMMUNITY,
    translations: {
      en: {
        title: 'Memory store nearly full',
        message: 'Streams use {value} of the memory store of {name}; the limit is {limit}.',
        cause: 'Streams in memory have no limits, or keep messages for too long.',
        advice: 'Set limits on the largest streams, or raise max_memory_store.',
      },
      'zh-CN': {
        title: '内存存储将满',
        message: '流已占用 {name} 内存存储的 {value}；上限为 {limit}。',
        cause: '内存中的流没有限额，或消息保留时间过长。',
        advice: '为最大的流设置限额，或调高 max_memory_store。',
      },
    },
  },
  {
    code: 'nats.slow-consumers',
    severity: 'warning',
    limit: { value: 0, unit: 'count' },
    pendingForMs: 3 * 60_000,
    source: COMMUNITY,
    translations: {
      en: {
        title: 'Slow consumers',
        message: '{name} has recently disconnected connections that read too slowly: {value}.',
        cause: 'A client or a route takes messages more slowly than they come.',
        advice: 'Look for "Slow Consumer" in the log of the server, and check /connz?sort=pending.',
      },
      'zh-CN': {
        title: '慢消费者',
        message: '{name} 最近断开了 {value} 个读取过慢的连接。',
        cause: '某个客户端或路由接收消息的速度跟不上。',
        advice: '在服务器日志中查找“Slow Consumer”，并查看 /connz?sort=pending。',
      },
    },
  },
  {
    code: 'nats.servers-unseen',
    severity: 'info',
    limit: null,
    pendingForMs: 30_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Servers were not found',
        message:
          'Quorate has not found {value} of the servers. Specify their addresses too, or a client port with a user of the system account.',
        cause:
          'They are down, or their monitoring ports differ. A server does not report the monitoring ports of the others.',
        advice: 'Attach the cluster with the addresses of all servers.',
      },
      'zh-CN': {
        title: '未找到部分服务器',
        message: 'Quorate 未找到其中 {value} 台服务器。请同时给出它们的地址，或给出客户端端口和系统账户的用户。',
        cause: '它们已停止，或监控端口各不相同。服务器不会报告其他服务器的监控端口。',
        advice: '用所有服务器的地址接入该集群。',
      },
    },
  },
  {
    code: 'nats.streams-unseen',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    isEffect: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Streams may be missing',
        message:
          '{subject} went offline before Quorate could poll it. Streams that only it holds accept no writes, and are not listed here.',
        cause: 'No other server lists a stream that has its only replica there.',
        advice: 'Start the server again. Until then, treat the list of streams as incomplete.',
      },
      'zh-CN': {
        title: '可能遗漏了流',
        message: '{subject} 在 Quorate 轮询之前就已离线。仅存于其上的流无法写入，也未在此列出。',
        cause: '唯一副本在该服务器上的流，不会被其他服务器列出。',
        advice: '重新启动该服务器。在此之前，请将流的列表视为不完整。',
      },
    },
  },
  {
    code: 'nats.streams-unread',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Streams cannot be read',
        message: '{name} responds, but has not listed its streams recently.',
        cause: 'JetStream is stuck on a lock or a slow disk, or the server is overloaded.',
        advice: 'Request /jsz and /healthz from the server, and read its log.',
      },
      'zh-CN': {
        title: '无法读取流',
        message: '{name} 有响应，但最近未列出其流。',
        cause: 'JetStream 卡在锁或慢磁盘上，或服务器过载。',
        advice: '请求该服务器的 /jsz 和 /healthz，并查看其日志。',
      },
    },
  },
  {
    code: 'nats.groups-cut',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Too many groups',
        message: 'Quorate monitors the first {detail} streams and consumers of {name}, and omits {value}.',
        cause: 'The server has more of them than Quorate can track.',
        advice: 'Delete consumers that are no longer used.',
      },
      'zh-CN': {
        title: '组过多',
        message: 'Quorate 只监视 {name} 的前 {detail} 个流和消费者，略去了 {value} 个。',
        cause: '该服务器上的数量超过了 Quorate 的容量。',
        advice: '删除不再使用的消费者。',
      },
    },
  },
]
