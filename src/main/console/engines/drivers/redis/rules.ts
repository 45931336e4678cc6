/**
 * The Redis alerts that Quorate's shared rules do not cover. Redis itself publishes no thresholds; its Prometheus
 * exporter does.
 */
import type { EngineRule } from '#contract/engines'
import { positionRegressionRule } from '../../polling/position-regression'

const MIXIN = 'redis_exporter, contrib/redis-mixin'
const QUORATE_SOURCE = 'Quorate'
const MINUTE_MS = 60_000

export const RULES: readonly EngineRule[] = [
  {
    code: 'redis.out-of-memory',
    severity: 'critical',
    limit: null,
    pendingForMs: 1_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Redis is full',
        message: '{name} has reached maxmemory, and has no key that it may evict (maxmemory-policy {detail}).',
        cause: 'The data has filled maxmemory. Commands that need memory get OOM; reads and deletions still work.',
        advice:
          'Raise maxmemory if the host has memory to spare, or delete keys. Choose a maxmemory-policy that evicts only if this data may be lost.',
      },
      'zh-CN': {
        title: 'Redis 内存已满',
        message: '{name} 已达到 maxmemory，且没有可淘汰的键（maxmemory-policy {detail}）。',
        cause: '数据已占满 maxmemory。需要内存的命令会收到 OOM；读取和删除仍可执行。',
        advice:
          '如果主机还有空闲内存，请提高 maxmemory，或删除键。仅当这些数据允许丢失时，才改用会淘汰键的 maxmemory-policy。',
      },
    },
  },
  {
    code: 'redis.paused',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Writes are paused',
        message: '{name} has paused writes ({detail}).',
        cause: 'CLIENT PAUSE was run, or a failover or a shutdown waits for a replica to catch up.',
        advice:
          'Wait for it to end. CLIENT UNPAUSE, FAILOVER ABORT or SHUTDOWN ABORT ends it sooner: check first that no replica is being promoted, or the writes that follow may be lost.',
      },
      'zh-CN': {
        title: '写入已暂停',
        message: '{name} 已暂停写入（{detail}）。',
        cause: '有人执行了 CLIENT PAUSE，或故障转移、关机正在等待副本追上。',
        advice:
          '请等待其结束。CLIENT UNPAUSE、FAILOVER ABORT 或 SHUTDOWN ABORT 可提前结束：请先确认没有副本正在被提升，否则之后的写入可能丢失。',
      },
    },
  },
  {
    code: 'redis.writes-stalled',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Writes may be paused',
        message: 'Clients of {name} wait, and no key changes.',
        cause:
          'CLIENT PAUSE holds writes back, which Redis does not report. Or the clients wait in WAIT, or for a module.',
        advice:
          'Look for the flag b in CLIENT LIST. CLIENT UNPAUSE ends a pause: check first that no switchover relies on it.',
      },
      'zh-CN': {
        title: '写入可能已暂停',
        message: '{name} 的客户端在等待，且没有键发生变化。',
        cause: 'CLIENT PAUSE 挡住了写入，而 Redis 不报告这一点；也可能是客户端在 WAIT 中或在等待某个模块。',
        advice: '请在 CLIENT LIST 中查找标志 b。CLIENT UNPAUSE 可结束暂停：请先确认没有切换操作依赖它。',
      },
    },
  },
  {
    code: 'redis.busy',
    severity: 'critical',
    limit: null,
    pendingForMs: 1_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A script blocks the primary',
        message: '{name} runs a long script, and rejects other commands with BUSY.',
        cause: 'A script, a function or a module command has run for longer than busy-reply-threshold.',
        advice:
          'Run SCRIPT KILL or FUNCTION KILL, which refuse if the script has written. Then wait, or fail over. SHUTDOWN NOSAVE loses what is not saved, also on the replicas if it restarts as their primary.',
      },
      'zh-CN': {
        title: '脚本阻塞了主节点',
        message: '{name} 正在运行耗时脚本，对其他命令返回 BUSY。',
        cause: '某个脚本、函数或模块命令的运行时间超过了 busy-reply-threshold。',
        advice:
          '请执行 SCRIPT KILL 或 FUNCTION KILL；脚本已写入时它们会拒绝执行，此时请等待或进行故障转移。SHUTDOWN NOSAVE 会丢失未保存的数据；如果它重启后仍是主节点，副本上的这些数据也会丢失。',
      },
    },
  },
  {
    code: 'redis.primary-loading',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The primary is loading its data',
        message: '{name} is loading its data, and rejects commands with LOADING.',
        cause: 'The primary has restarted, and reads its snapshot or its AOF.',
        advice: 'Wait. INFO persistence shows the progress.',
      },
      'zh-CN': {
        title: '主节点正在加载数据',
        message: '{name} 正在加载数据，对命令返回 LOADING。',
        cause: '主节点刚刚重启，正在读取快照或 AOF。',
        advice: '请等待。INFO persistence 会显示进度。',
      },
    },
  },
  {
    code: 'redis.maxclients',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    stopsSomeWrites: true,
    appendsDetail: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The primary accepts no new connections',
        message: '{name} has reached maxclients: only clients that are connected can write.',
        cause: 'Clients leave connections open, or maxclients is low.',
        advice:
          'Shrink the pool of the client that holds most, which Quorate names if it may run CLIENT LIST. Or raise maxclients from a connection that is open.',
      },
      'zh-CN': {
        title: '主节点不再接受新连接',
        message: '{name} 已达到 maxclients：只有已连接的客户端才能写入。',
        cause: '客户端未关闭连接，或 maxclients 太小。',
        advice:
          '请缩小持有连接最多的客户端的连接池（有权执行 CLIENT LIST 时，Quorate 会指出该客户端），或通过已打开的连接提高 maxclients。',
      },
    },
  },
  {
    code: 'redis.min-replicas-unknown',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    isEffect: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The primary may lack replicas',
        message: '{name} may need more good replicas than its {value}: min-replicas-to-write cannot be read.',
        cause: 'A replica is missing, or writes were rejected with NOREPLICAS before, and none has been tried since.',
        advice: 'Bring missing replicas back. Enable the canary, or grant the monitoring user +config|get.',
      },
      'zh-CN': {
        title: '主节点的副本可能不足',
        message: '{name} 有 {value} 个正常副本，可能不够：无法读取 min-replicas-to-write。',
        cause: '有副本缺失，或此前有写入因 NOREPLICAS 被拒绝，而之后还没有人尝试写入。',
        advice: '恢复缺失的副本。开启金丝雀写入，或为监控用户授予 +config|get。',
      },
    },
  },
  {
    code: 'redis.writable-replica',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A replica accepts writes',
        message: '{name} is a writable replica.',
        cause:
          'replica-read-only is off. What is written there stays there, and becomes the data of all if the replica is promoted.',
        advice: 'If that is not intended, set replica-read-only yes.',
      },
      'zh-CN': {
        title: '副本接受写入',
        message: '{name} 是可写副本。',
        cause: 'replica-read-only 已关闭。写入该副本的数据只留在那里；若它被提升，这些数据就会成为主节点的数据。',
        advice: '若非有意如此，请设置 replica-read-only yes。',
      },
    },
  },
  {
    code: 'redis.cluster-down',
    advisesPromotion: true,
    verb: 'failover',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The cluster is down',
        message:
          'The cluster is down, as reported by {reporting} of the {answering} members that respond: {reporters}.',
        cause:
          'Slots have no working primary, or these members do not reach a majority of the primaries. One lost shard stops all slots, unless cluster-require-full-coverage is off.',
        advice:
          'Start the failed primary. If it cannot return, plan a failover, which shows what may be lost. Run redis-cli --cluster check.',
      },
      'zh-CN': {
        title: '集群已下线',
        message: '在 {answering} 个有响应的成员中，有 {reporting} 个报告集群已下线：{reporters}。',
        cause:
          '部分槽位没有可用的主节点，或这些成员无法连接多数主节点。除非关闭 cluster-require-full-coverage，一个分片丢失就会使所有槽位停止服务。',
        advice:
          '启动故障的主节点。如果它无法恢复，请生成故障转移计划，计划会列出可能丢失的数据。运行 redis-cli --cluster check。',
      },
    },
  },
  {
    code: 'redis.slots-uncovered',
    severity: 'critical',
    limit: null,
    pendingForMs: 2_000,
    isEffect: true,
    stopsSomeWrites: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Slots without a primary',
        message: 'No primary serves {value} of the 16,384 slots.',
        cause: 'A primary was removed with its slots, or the cluster is not set up yet.',
        advice:
          'Run redis-cli --cluster check. Bring back the node that held their keys, if it exists. Otherwise redis-cli --cluster fix assigns the slots without those keys.',
      },
      'zh-CN': {
        title: '槽位没有主节点',
        message: '16,384 个槽位中有 {value} 个没有主节点。',
        cause: '某个主节点连同其槽位被移除，或集群尚未建好。',
        advice:
          '请执行 redis-cli --cluster check。如果持有这些键的节点仍在，请恢复它；否则可用 redis-cli --cluster fix 重新分配槽，但不含这些键。',
      },
    },
  },
  {
    code: 'redis.slots-failed',
    severity: 'warning',
    limit: { value: 0, unit: 'count' },
    pendingForMs: 5 * MINUTE_MS,
    isEffect: true,
    stopsSomeWrites: true,
    source: MIXIN,
    translations: {
      en: {
        title: 'Slots have failed',
        message: 'The primary of {value} slots has failed, as reported by {reporters}.',
        cause: 'A primary is down, and no replica has replaced it.',
        advice: 'Start the primary, and read in the log of its replicas why none was promoted.',
      },
      'zh-CN': {
        title: '槽位已失效',
        message: '据 {reporters} 报告，{value} 个槽位的主节点已失效。',
        cause: '某个主节点已停机，且没有副本接替。',
        advice: '启动该主节点，并在其副本的日志中查看为何没有副本被提升。',
      },
    },
  },
  {
    code: 'redis.slots-suspected',
    severity: 'warning',
    limit: { value: 0, unit: 'count' },
    pendingForMs: 5 * MINUTE_MS,
    isEffect: true,
    source: MIXIN,
    translations: {
      en: {
        title: 'Slots may have failed',
        message: 'The primary of {value} slots is not responding to {reporters}. No majority has confirmed that yet.',
        cause: 'A primary has just failed, or the network between the members is cut.',
        advice: 'Check the links and the port of the cluster bus.',
      },
      'zh-CN': {
        title: '槽位疑似失效',
        message: '{value} 个槽位的主节点不响应 {reporters}，但尚未得到多数派确认。',
        cause: '某个主节点刚刚失效，或成员之间的网络中断。',
        advice: '查看各链路以及集群总线端口。',
      },
    },
  },
  {
    code: 'redis.slots-moving',
    severity: 'info',
    limit: null,
    pendingForMs: 10 * MINUTE_MS,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Slots are migrating',
        message: '{name} has slots that are migrating: {value}.',
        cause: 'Slots are being moved to another shard, or such a move was interrupted.',
        advice: 'If nobody is resharding, run redis-cli --cluster fix.',
      },
      'zh-CN': {
        title: '槽位正在迁移',
        message: '{name} 有 {value} 个槽位正在迁移。',
        cause: '槽位正被迁往另一个分片，或迁移被中断。',
        advice: '如果无人在重新分片，请运行 redis-cli --cluster fix。',
      },
    },
  },
  {
    code: 'redis.no-majority',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    isEffect: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'No majority of primaries',
        message: '{name} reaches too few primaries for a failover: {detail}.',
        cause: 'A failover needs the votes of a majority of the primaries. Several are down, or the network is cut.',
        advice: 'Bring the primaries back, or repair the network between them.',
      },
      'zh-CN': {
        title: '主节点不足多数',
        message: '{name} 能联系上的主节点太少，无法故障转移：{detail}。',
        cause: '故障转移需要多数主节点投票。多个主节点已停机，或网络中断。',
        advice: '恢复主节点，或修复它们之间的网络。',
      },
    },
  },
  {
    code: 'redis.stale-node',
    severity: 'info',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The cluster remembers a replaced node',
        message: 'The entry {subject} is left over from a node that was replaced (noaddr).',
        cause: 'A node came back without its nodes.conf, and joined under a new id.',
        advice: 'Run CLUSTER FORGET with that id on each node, all within 60 s.',
      },
      'zh-CN': {
        title: '集群仍保留已被替换的节点',
        message: '条目 {subject} 是已被替换的节点遗留的（noaddr）。',
        cause: '某个节点丢失 nodes.conf 后重新启动，并以新的 ID 加入。',
        advice: '在 60 秒内，在每个节点上对该 ID 运行 CLUSTER FORGET。',
      },
    },
  },
  {
    code: 'redis.primaries-at-once',
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Votes limit failovers across shards',
        message: 'Failovers need a majority of the {detail} primaries, so {value} of them may fail at the same time.',
        cause: 'Only primaries with slots vote, and one that has failed does not.',
        advice:
          'Put the primaries on different hosts. With fewer than three, no replica can be elected in place of a failed one.',
      },
      'zh-CN': {
        title: '投票限制了跨分片的故障转移',
        message: '故障转移需要 {detail} 个主节点中的多数，因此可同时失效的主节点为 {value} 个。',
        cause: '只有持有槽位的主节点才能投票，已失效的不能。',
        advice: '把主节点放在不同的主机上。少于三个时，无法选出副本来替换失效的主节点。',
      },
    },
  },
  {
    code: 'redis.left-cluster',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A member has left the cluster',
        message: '{name} knows no other member, and has no slots.',
        cause: 'The member was removed from the cluster, or reset.',
        advice: 'Add it again with redis-cli --cluster add-node, or stop it and remove it here.',
      },
      'zh-CN': {
        title: '成员已离开集群',
        message: '{name} 未发现任何其他成员，也没有槽位。',
        cause: '该成员已被移出集群，或已被重置。',
        advice: '用 redis-cli --cluster add-node 重新加入，或将其停止并在此移除。',
      },
    },
  },
  {
    code: 'redis.sentinel-no-quorum',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    isEffect: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A sentinel cannot start a failover',
        message: 'SENTINEL CKQUORUM fails at {reporters}: {detail}.',
        cause: 'Sentinels are down or isolated, or SENTINEL RESET was run a moment ago.',
        advice: 'Bring the sentinels back. After a reset, wait until CKQUORUM returns OK before the next one.',
      },
      'zh-CN': {
        title: '哨兵无法发起故障转移',
        message: 'SENTINEL CKQUORUM 在 {reporters} 上失败：{detail}。',
        cause: '哨兵已停机或被隔离，或刚刚执行过 SENTINEL RESET。',
        advice: '恢复这些哨兵。重置之后，等 CKQUORUM 返回 OK 再重置下一个。',
      },
    },
  },
  {
    code: 'redis.sentinel-tilt',
    severity: 'warning',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A sentinel is in tilt mode',
        message: '{name} is in tilt mode, and starts no failover.',
        cause: 'Its process was held up for over 2 s, or its clock jumped. The mode ends after 30 quiet seconds.',
        advice: 'Check the load and the clock of its host.',
      },
      'zh-CN': {
        title: '哨兵处于 TILT 模式',
        message: '{name} 处于 TILT 模式，不会发起故障转移。',
        cause: '其进程停顿超过 2 秒，或其时钟发生跳变。平稳 30 秒后该模式结束。',
        advice: '查看其主机的负载和时钟。',
      },
    },
  },
  {
    code: 'redis.names-a-replica',
    severity: 'critical',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Sentinels name a replica as the primary',
        message: 'Sentinels send clients to {name}, which is a replica.',
        cause: 'The roles were changed without the sentinels, by FAILOVER or REPLICAOF.',
        advice:
          'If another server is the primary, hand the role back with FAILOVER TO on it. If none is, the sentinels elect one. Under Sentinel, change roles with a switchover in Quorate.',
      },
      'zh-CN': {
        title: '哨兵把副本当作主节点',
        message: '哨兵把客户端引向 {name}，而它是副本。',
        cause: '有人绕过哨兵，用 FAILOVER 或 REPLICAOF 更改了角色。',
        advice:
          '如果另一台服务器是主节点，请在其上用 FAILOVER TO 交还角色；如果没有主节点，哨兵会自行选举。使用哨兵时，请用 Quorate 的切换来更改角色。',
      },
    },
  },
  {
    code: 'redis.seen-as-down',
    severity: 'warning',
    limit: null,
    pendingForMs: 10_000,
    isEffect: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Sentinels do not reach a member',
        message: '{name} responds to Quorate, but is reported down by {reporters}.',
        cause:
          'The network between them is cut, the sentinels have a wrong password, or the member replies to PING with MISCONF or BUSY.',
        advice: 'Check the route from the sentinels to the member, and their auth-pass.',
      },
      'zh-CN': {
        title: '哨兵无法连接成员',
        message: '{name} 能响应 Quorate，但据 {reporters} 报告它已下线。',
        cause: '它们之间的网络中断、哨兵的密码有误，或该成员对 PING 返回 MISCONF 或 BUSY。',
        advice: '检查从哨兵到该成员的路由，以及哨兵的 auth-pass。',
      },
    },
  },
  {
    code: 'redis.replica-silent',
    severity: 'warning',
    limit: { value: 10_000, unit: 'ms' },
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A replica confirms nothing',
        message: '{name} has confirmed nothing to its primary for {valueMs}; the limit is {limitMs}.',
        cause:
          'The network between them is cut, or the replica is loading or held up. The primary lists it as online until repl-timeout.',
        advice: 'Check the route between the replica and its primary.',
      },
      'zh-CN': {
        title: '副本没有确认',
        message: '{name} 已有 {valueMs} 未向其主节点确认；上限为 {limitMs}。',
        cause: '两者之间的网络中断，或副本正在加载数据或被阻塞。在 repl-timeout 之前，主节点仍将其列为在线。',
        advice: '检查副本与其主节点之间的路由。',
      },
    },
  },
  {
    code: 'redis.sync-loop',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    appendsDetail: true,
    explains: ['standby-astray'],
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A replica keeps restarting its full sync',
        message: '{name} keeps starting its full sync again.',
        cause:
          'The snapshot cannot be made, stored or loaded, or the primary drops the replica before it has caught up.',
        advice:
          'Read in the logs of both why the last attempt ended. If it is the output buffer, and the primary has memory to spare, raise client-output-buffer-limit for replicas. If it is a timeout, raise repl-timeout. Otherwise check their disks.',
      },
      'zh-CN': {
        title: '副本反复重新开始全量同步',
        message: '{name} 反复重新开始全量同步。',
        cause: '快照无法生成、保存或加载，或主节点在副本追上之前断开了它。',
        advice:
          '请在双方的日志中查看上一次尝试结束的原因。如果是输出缓冲区且主节点还有空闲内存，请提高副本的 client-output-buffer-limit；如果是超时，请提高 repl-timeout；否则请检查双方的磁盘。',
      },
    },
  },
  {
    code: 'redis.beyond-backlog',
    severity: 'warning',
    limit: { value: 1, unit: 'share' },
    pendingForMs: MINUTE_MS,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A replica lags beyond the backlog',
        message: 'The lag of {name} is {value} of the backlog; the limit is {limit}.',
        cause:
          'The replica is slow, or the backlog is small for so many writes. After a disconnection the replica needs a full resynchronization.',
        advice: 'Raise repl-backlog-size, and check the load of the replica.',
      },
      'zh-CN': {
        title: '副本延迟超出积压缓冲区',
        message: '{name} 的延迟为积压缓冲区的 {value}；上限为 {limit}。',
        cause: '副本较慢，或积压缓冲区相对写入量太小。一旦断开，副本需要全量复制。',
        advice: '调大 repl-backlog-size，并查看副本的负载。',
      },
    },
  },
  {
    code: 'redis.system-memory',
    severity: 'warning',
    limit: { value: 0.9, unit: 'share' },
    pendingForMs: 5 * MINUTE_MS,
    source: MIXIN,
    translations: {
      en: {
        title: 'Redis fills the memory of its host',
        message: '{name} uses {value} of the memory of its host; the limit is {limit}.',
        cause: 'The data grows, and maxmemory is not set or too high.',
        advice:
          'Add memory, or delete keys. Before you set maxmemory, check maxmemory-policy: at the limit, Redis evicts keys or rejects writes.',
      },
      'zh-CN': {
        title: 'Redis 即将占满主机内存',
        message: '{name} 使用了其主机内存的 {value}；上限为 {limit}。',
        cause: '数据在增长，而 maxmemory 未设置或过高。',
        advice:
          '请增加内存或删除键。设置 maxmemory 前请先检查 maxmemory-policy：达到上限时，Redis 会淘汰键或拒绝写入。',
      },
    },
  },
  {
    code: 'redis.maxmemory',
    severity: 'warning',
    limit: { value: 0.9, unit: 'share' },
    pendingForMs: 5 * MINUTE_MS,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Redis is near maxmemory',
        message: '{name} uses {value} of maxmemory; the limit is {limit}.',
        cause: 'The data grows. At maxmemory Redis rejects writes, unless it finds keys that it may evict.',
        advice:
          'Raise maxmemory if the host has memory to spare, or delete keys. Choose a maxmemory-policy that evicts only if this data may be lost.',
      },
      'zh-CN': {
        title: 'Redis 接近 maxmemory',
        message: '{name} 使用了 maxmemory 的 {value}；上限为 {limit}。',
        cause: '数据在增长。达到 maxmemory 后，若没有可淘汰的键，Redis 会拒绝写入。',
        advice:
          '如果主机还有空闲内存，请提高 maxmemory，或删除键。仅当这些数据允许丢失时，才改用会淘汰键的 maxmemory-policy。',
      },
    },
  },
  {
    code: 'redis.clients',
    verb: 'terminate',
    severity: 'warning',
    limit: { value: 0.9, unit: 'share' },
    pendingForMs: 2 * MINUTE_MS,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Too many connections',
        message: '{name} has {value} of the connections that it allows; the limit is {limit}.',
        cause: 'Clients leave connections open, or maxclients is low.',
        advice: 'Check CLIENT LIST, or raise maxclients.',
      },
      'zh-CN': {
        title: '连接过多',
        message: '{name} 的连接数已达允许值的 {value}；上限为 {limit}。',
        cause: '客户端未关闭连接，或 maxclients 太小。',
        advice: '查看 CLIENT LIST，或调大 maxclients。',
      },
    },
  },
  {
    code: 'redis.not-saved',
    severity: 'critical',
    limit: null,
    pendingForMs: 1_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Redis cannot save',
        message: '{name} cannot save its data ({subject} is err).',
        cause:
          'The disk is full, the directory cannot be written, or there is no memory to fork. Writes get MISCONF after a failed AOF write, and by default after a failed snapshot.',
        advice:
          'Read the log of the member, and check its disk. After the repair, BGSAVE clears the error of a snapshot.',
      },
      'zh-CN': {
        title: 'Redis 无法保存',
        message: '{name} 无法保存数据（{subject} 为 err）。',
        cause:
          '磁盘已满、目录不可写，或没有足够内存来 fork。AOF 写入失败后，写入会收到 MISCONF；默认情况下快照失败后也是如此。',
        advice: '阅读该成员的日志，并查看其磁盘。修复后，BGSAVE 可清除快照的错误。',
      },
    },
  },
  {
    code: 'redis.loading',
    severity: 'warning',
    limit: null,
    pendingForMs: MINUTE_MS,
    isEffect: true,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'Redis is loading its data',
        message: '{name} is loading its data, and serves no clients.',
        cause: 'The member has restarted, or is completing a full resynchronization.',
        advice: 'Wait. INFO persistence shows the progress.',
      },
      'zh-CN': {
        title: 'Redis 正在加载数据',
        message: '{name} 正在加载数据，不为客户端服务。',
        cause: '该成员刚刚重启，或刚收到全量复制。',
        advice: '请等待。INFO persistence 会显示进度。',
      },
    },
  },
  {
    code: 'redis.login-rejected',
    severity: 'warning',
    limit: null,
    pendingForMs: 30_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'A replica is not monitored',
        message: 'Quorate cannot log in to {subject}, a replica of {name}. {detail}',
        cause: 'Users, passwords and certificates are not replicated, so they may differ on a replica.',
        advice: 'Correct what the error names. Quorate then adds the replica by itself.',
      },
      'zh-CN': {
        title: '有副本未被监控',
        message: 'Quorate 无法登录 {name} 的副本 {subject}。{detail}',
        cause: '用户、密码和证书不会被复制，因此副本上的可能不同。',
        advice: '请按错误信息修正，之后 Quorate 会自动添加该副本。',
      },
    },
  },
  {
    code: 'redis.right-missing',
    isMissingGrant: true,
    severity: 'info',
    limit: null,
    pendingForMs: 5_000,
    source: QUORATE_SOURCE,
    translations: {
      en: {
        title: 'The monitoring user lacks a permission',
        message: 'Quorate may not read everything at {reporters}. Grant it: {detail}',
        cause:
          'Without these permissions Quorate may miss sentinels and their epoch, min-replicas-to-write, or whether a failed snapshot stops writes.',
        advice: 'Run the command on each of these members.',
      },
      'zh-CN': {
        title: '监控用户缺少权限',
        message: 'Quorate 无权读取 {reporters} 上的全部信息。授权命令：{detail}',
        cause: '缺少这些权限时，Quorate 可能无法得知哨兵及其纪元、min-replicas-to-write，或快照失败是否会阻止写入。',
        advice: '在这些成员上分别运行该命令。',
      },
    },
  },
  positionRegressionRule('redis'),
]
