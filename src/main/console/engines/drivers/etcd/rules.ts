/** The alerts of etcd's mixin that Quorate's shared rules do not cover, and the reasons why etcd rejects writes. */
import type { EngineRule } from '#contract/engines'
import { knownOr, type Reading, type MemberMetrics } from '#core/observation'

const SOURCE = 'etcd, contrib/mixin'
const QUORATE_RULE = { limit: null, source: 'Quorate' } as const
const NOTICE = { ...QUORATE_RULE, severity: 'info', pendingForMs: 60_000 } as const
const LAYOUT = { ...NOTICE, isLayout: true } as const

export const RULES: readonly EngineRule[] = [
  {
    code: 'etcd.slow-commits',
    severity: 'warning',
    limit: { value: 250, unit: 'ms' },
    pendingForMs: 10 * 60_000,
    source: SOURCE,
    translations: {
      en: {
        title: 'Slow database commits',
        message: 'The slowest database commits of {name} take {valueMs}; the limit is {limitMs}.',
        cause: 'The disk is slow or shared, or the database is being defragmented.',
        advice: 'Check the flush times of the member and other work on its disk.',
      },
      'zh-CN': {
        title: '数据库提交缓慢',
        message: '{name} 最慢的数据库提交耗时 {valueMs}；上限为 {limitMs}。',
        cause: '磁盘较慢或被共用，或数据库正在整理碎片。',
        advice: '查看该成员的刷盘耗时，以及其磁盘上的其他负载。',
      },
    },
  },
  {
    code: 'etcd.failed-proposals',
    severity: 'warning',
    limit: { value: 5, unit: 'count' },
    pendingForMs: 15 * 60_000,
    isEffect: true,
    source: SOURCE,
    translations: {
      en: {
        title: 'Proposals fail',
        message: '{value} proposals of {name} fail each second; the limit is {limit}.',
        cause: 'Requests end before they are applied: commits are slow, there is no leader, or clients cancel them.',
        advice: 'Check the flush times, the leader changes and the links of the member.',
      },
      'zh-CN': {
        title: '提案失败',
        message: '{name} 每秒有 {value} 个提案失败；上限为 {limit}。',
        cause: '请求在应用之前就已结束：提交缓慢、没有领导者，或客户端取消了请求。',
        advice: '查看刷盘耗时、领导者的更换情况，以及该成员的链路。',
      },
    },
  },
  {
    code: 'etcd.quota-reached',
    verb: 'free-space',
    severity: 'critical',
    stopsWrites: true,
    pendingForMs: 0,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Database at its quota',
        message: 'The database of {reporters} has reached its quota. The next write raises the alarm NOSPACE.',
        cause:
          'The data has grown, old revisions are not compacted, or the alarm was disarmed before a defragmentation.',
        advice:
          'If no client needs past revisions, compact and defragment (quorate plan CLUSTER free-space). Otherwise check the free disk space, and raise --quota-backend-bytes.',
      },
      'zh-CN': {
        title: '数据库达到配额',
        message: '{reporters} 的数据库已达到配额。下一次写入将触发 NOSPACE 告警。',
        cause: '数据增长、旧版本未压缩，或在碎片整理之前就解除了告警。',
        advice:
          '如果没有客户端需要历史版本，请压缩并整理碎片（quorate plan CLUSTER free-space）；否则先确认磁盘空间充足，再调高 --quota-backend-bytes。',
      },
    },
  },
  {
    code: 'etcd.too-many-requests',
    severity: 'critical',
    pendingForMs: 1_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Leader rejects requests',
        message: '{name} has more than 5,000 committed entries to apply, and rejects writes with "too many requests".',
        cause: 'Clients write faster than the member applies, or a slow disk or an expensive request holds it up.',
        advice:
          'Reduce the load. Look for "apply request took too long" in its log, and check its backend commit times.',
      },
      'zh-CN': {
        title: '领导者拒绝请求',
        message: '{name} 有超过 5,000 条已提交的条目尚未应用，对写入返回“too many requests”。',
        cause: '客户端写入快于该成员的应用速度，或慢磁盘、高开销请求拖住了它。',
        advice: '降低负载。在其日志中查找“apply request took too long”，并查看后端提交耗时。',
      },
    },
  },
  {
    code: 'etcd.leader-stalled',
    appendsDetail: true,
    severity: 'critical',
    pendingForMs: 2_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Leader makes no progress',
        message: 'Writes wait at {name}, which has confirmed none for seconds.',
        cause: 'Its entries do not reach the disks of a majority in time, or it cannot apply them.',
        advice: 'Check the disk of the leader, then the disks and links of the followers.',
      },
      'zh-CN': {
        title: '领导者没有进展',
        message: '写入在 {name} 上等待，它已有数秒未确认任何写入。',
        cause: '它的条目未能及时写入多数派的磁盘，或它无法应用这些条目。',
        advice: '先查看领导者的磁盘，再查看跟随者的磁盘和链路。',
      },
    },
  },
  {
    code: 'etcd.slow-election',
    severity: 'warning',
    pendingForMs: 2_000,
    explains: ['no-leader'],
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Slow disk without a leader',
        message: 'Flushes are slow on {reporters}, where no leader is known ({detail}).',
        cause: 'Each vote is flushed to disk first, so an election can time out before the votes arrive.',
        advice: 'Relieve those disks, or move the data directories to faster ones.',
      },
      'zh-CN': {
        title: '磁盘缓慢且没有领导者',
        message: '{reporters} 刷盘缓慢，且没有已知的领导者（{detail}）。',
        cause: '每张选票都要先刷盘，因此选举可能在选票到达之前超时。',
        advice: '请减轻这些磁盘的负载，或将数据目录移到更快的磁盘。',
      },
    },
  },
  {
    code: 'etcd.follower-stalled',
    severity: 'warning',
    pendingForMs: 5_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Follower acknowledges nothing',
        message: '{name} has acknowledged no new entries for seconds, so it adds nothing to the quorum.',
        cause: 'Its disk hangs, or the entries of the leader do not reach it.',
        advice: 'Check the disk of its WAL and its link to the leader. Stop no other member until it has caught up.',
      },
      'zh-CN': {
        title: '跟随者不再确认',
        message: '{name} 已有数秒未确认新条目，因此对法定人数没有贡献。',
        cause: '它的磁盘卡住，或领导者的条目到不了它。',
        advice: '查看其 WAL 所在的磁盘，以及它到领导者的链路。在它追上之前，不要停止其他成员。',
      },
    },
  },
  {
    code: 'etcd.apply-behind',
    severity: 'warning',
    pendingForMs: 5_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Member applies too slowly',
        message: '{name} does not keep up with applying committed entries. Writes that are sent to it fail.',
        cause:
          'Its disk is slow, it is being defragmented, it restores a snapshot, or an expensive request holds it up.',
        advice: 'Send clients to the other members. Check its backend commit times and its log.',
      },
      'zh-CN': {
        title: '成员应用过慢',
        message: '{name} 来不及应用已提交的条目。发往它的写入会失败。',
        cause: '它的磁盘较慢、正在整理碎片、正在恢复快照，或被高开销请求拖住。',
        advice: '让客户端改连其他成员。查看它的后端提交耗时和日志。',
      },
    },
  },
  {
    code: 'etcd.member-unstarted',
    verb: 'remove',
    severity: 'warning',
    pendingForMs: 0,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Member was never started',
        message: 'The member {subject} was added and has never started.',
        cause:
          'Its process was not started after member add, or its peer URL is wrong. A voter counts toward the quorum from the moment it is added.',
        advice:
          'Start it with --initial-cluster-state existing, or remove it with quorate plan CLUSTER remove MEMBER, which needs a quorum. Add new members as learners.',
      },
      'zh-CN': {
        title: '成员从未启动',
        message: '成员 {subject} 已被添加，但从未启动。',
        cause: '执行 member add 后没有启动它的进程，或它的 peer URL 有误。投票成员从添加那一刻起就计入法定人数。',
        advice:
          '用 --initial-cluster-state existing 启动它，或用 quorate plan CLUSTER remove MEMBER 移除它（需要法定人数）。新成员请先以学习者身份添加。',
      },
    },
  },
  {
    code: 'etcd.alarms-unknown',
    severity: 'warning',
    pendingForMs: 10_000,
    ...QUORATE_RULE,
    translations: {
      en: {
        title: 'Alarms are unknown',
        message: '{name} shows no status, and /health does not confirm that it is free of alarms.',
        cause: 'An alarm may be raised, which /health does not name in etcd 3.4, or that page cannot be read.',
        advice: 'Run etcdctl alarm list.',
      },
      'zh-CN': {
        title: '告警状态未知',
        message: '{name} 不提供状态，/health 也未确认它没有告警。',
        cause: '可能已触发告警（etcd 3.4 的 /health 不给出告警名称），或该页面无法读取。',
        advice: '运行 etcdctl alarm list。',
      },
    },
  },
  {
    code: 'etcd.peer-certificate',
    ...NOTICE,
    pendingForMs: 0,
    explains: ['certificate-expiry'],
    translations: {
      en: {
        title: 'Peer certificate expires',
        message: 'The certificate that {name} shows to other members expires within 14 days, or has expired.',
        cause:
          'The peer certificate was not renewed. Open connections outlive it, but a member that restarts afterwards cannot rejoin.',
        advice:
          'Replace the file of --peer-cert-file on each member. Once it has expired, restart no member before that.',
      },
      'zh-CN': {
        title: '对等证书到期',
        message: '{name} 向其他成员出示的证书将在 14 天内到期，或已经过期。',
        cause: '对等证书未续期。已建立的连接不受影响，但过期后重启的成员无法重新加入。',
        advice: '在每个成员上替换 --peer-cert-file 指定的文件。如已过期，替换之前不要重启任何成员。',
      },
    },
  },
  {
    code: 'etcd.status-denied',
    isMissingGrant: true,
    ...NOTICE,
    translations: {
      en: {
        title: 'Status needs the role root',
        message:
          'The login is accepted, but this version of etcd shows its status only to the role root. Quorate reads /metrics instead.',
        cause: 'Status takes root in 3.4.42 to 3.4.45, 3.5.28 to 3.5.31 and 3.6.0 to 3.6.11.',
        advice: 'Upgrade to 3.5.32 or 3.6.12, grant the role root, or disable this rule.',
      },
      'zh-CN': {
        title: '读取状态需要 root 角色',
        message: '登录已被接受，但此版本的 etcd 只向 root 角色提供状态。Quorate 改为读取 /metrics。',
        cause: '在 3.4.42 至 3.4.45、3.5.28 至 3.5.31 和 3.6.0 至 3.6.11 中，Status 需要 root。',
        advice: '升级到 3.5.32 或 3.6.12，授予 root 角色，或关闭此规则。',
      },
    },
  },
  {
    code: 'etcd.no-token',
    isEffect: true,
    ...NOTICE,
    translations: {
      en: {
        title: 'No token available',
        message:
          'Quorate gets no token from {reporters}: the login lacks a quorum, or is too slow. It reads /metrics instead.',
        cause: 'etcd commits each login through Raft. This does not mean that the password is wrong.',
        advice: 'Check the quorum and the load. Quorate retries the login automatically.',
      },
      'zh-CN': {
        title: '无法获得令牌',
        message: '登录缺少法定人数或过慢，因此 Quorate 无法从 {reporters} 获得令牌，改为读取 /metrics。',
        cause: 'etcd 通过 Raft 提交每次登录。这并不说明密码有误。',
        advice: '请检查法定人数和负载。Quorate 会自行重试登录。',
      },
    },
  },
  {
    code: 'etcd.no-metrics',
    ...NOTICE,
    opens: 'credentials',
    translations: {
      en: {
        title: 'No metrics',
        message:
          '{name} does not serve its /metrics at port {detail}, so lag, quota and charts are missing. Set the port with the option http-port.',
        cause:
          'With --listen-client-http-urls the client port speaks only gRPC. A proxy or a firewall may also be in the way.',
        advice:
          'Attach the cluster with http-port set to the port of --listen-client-http-urls or --listen-metrics-urls.',
      },
      'zh-CN': {
        title: '没有指标',
        message: '{name} 未在端口 {detail} 提供它的 /metrics，因此缺少延迟、配额和图表。请用 http-port 选项指定端口。',
        cause: '使用 --listen-client-http-urls 时，客户端端口只提供 gRPC。也可能是代理或防火墙挡住了。',
        advice: '接入集群时，把 http-port 设为 --listen-client-http-urls 或 --listen-metrics-urls 的端口。',
      },
    },
  },
  {
    code: 'etcd.members-unknown',
    isEffect: true,
    ...NOTICE,
    translations: {
      en: {
        title: 'Members are unknown',
        message: '{name} does not list the other members. Specify their addresses too.',
        cause: 'A learner never lists the members, and a voter may do so only with a token.',
        advice: 'Specify the addresses of all members.',
      },
      'zh-CN': {
        title: '成员未知',
        message: '{name} 没有给出其他成员。请同时给出它们的地址。',
        cause: '学习者从不列出成员，投票成员则可能需要令牌才会列出。',
        advice: '请给出所有成员的地址。',
      },
    },
  },
  {
    code: 'etcd.proxy',
    ...NOTICE,
    translations: {
      en: {
        title: 'gRPC proxy in front',
        message: '{name} is a gRPC proxy, which hides the members. Specify the address of a member.',
        cause: 'The proxy lists itself in place of the members, and passes each call on to any of them.',
        advice: 'Specify the address of a member.',
      },
      'zh-CN': {
        title: '前置 gRPC 代理',
        message: '{name} 是 gRPC 代理，它隐藏了各成员。请给出某个成员的地址。',
        cause: '代理把自己列为成员，并把每次调用转给任意一个成员。',
        advice: '请给出某个成员的地址。',
      },
    },
  },
  {
    code: 'etcd.learner',
    verb: 'promote',
    ...LAYOUT,
    translations: {
      en: {
        title: 'Learner',
        message: '{name} is a learner, and does not vote.',
        cause: 'It was added with --learner.',
        advice: 'To make it a voter, run quorate plan CLUSTER promote MEMBER once it has caught up.',
      },
      'zh-CN': {
        title: '学习者',
        message: '{name} 是学习者，不参与投票。',
        cause: '它是用 --learner 添加的。',
        advice: '如需让它投票，请在它追上后运行 quorate plan CLUSTER promote MEMBER。',
      },
    },
  },
]

export const metricReadings = (metrics: MemberMetrics): Reading[] =>
  (
    [
      ['etcd.slow-commits', 'commit-p99-ms'],
      ['etcd.failed-proposals', 'proposals-failed-per-second'],
    ] as const
  ).flatMap(([rule, name]) => {
    const value = knownOr(metrics[name] ?? 0, 0)
    return value > 0 ? [{ rule, value }] : []
  })
