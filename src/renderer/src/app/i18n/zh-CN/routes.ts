import type en from '../en/routes'
import type { Translated } from '../../../ui'

export default {
  route: {
    line: {
      heading: '复制链', note: '写入从链头进入，到达链尾即提交。', first: '链头',
      roles: { leading: '链头', following: '后续成员', learning: '不在配置中' }, changes: '这段时间内链头更换了 {n} 次',
    },
    star: {
      heading: '主节点与备份节点', note: '所有成员都持有后，写入才提交。', first: '主节点',
      roles: { leading: '主节点', following: '备份节点', learning: '不在配置中' }, changes: '这段时间内主节点更换了 {n} 次',
    },
    requests: '请求', entriesBehind: '落后 {amount} 条', behind: '落后 {amount}', roundTrip: '往返 {span}', noRoundTrip: '未测得往返', disk: '磁盘 {span}',
    diskOf: '{name} 的磁盘', others: '不在配置中', write: '一次写入的历程', writeNote: '由各成员最近一分钟的测量值拼合而成', idle: '已有 {span}没有写入；以下是最后几次的情况', client: '客户端',
    told: '{span}后得知', whole: '整次写入', waited: '写入在等待什么', noWrites: '这段时间内没有测得写入', noWritesHint: '请在实验室启动负载，或选择更长的时间段。', unmeasured: '尚未测得走完这条路线的写入。',
    pace: '{name} 的磁盘决定了速度。', paceText: '写入要等待每个成员；{name} 需要 {slow}，其他成员至多 {others}。', timeline: '配置时间线', configuration: '配置',
    belongs: {
      heading: '成员名单', members: '持有数据的成员', 'configuration-group': '配置组', holders: '{count} 个中至少要留下一个', votes: 'Raft：成员名单须由 {voters} 个中的 {needed} 个同意',
      canLose: '可失去 {n} 个', lost: '数量不足', unchanged: '到此刻为止没有记录到配置变更。',
    },
  },
  pairs: {
    heading: '谁已收到谁的更新', note: '行是写入方，列是尚未确认的一方。', updates: '更新', writtenAt: '写入于', towards: '正发往 {name}',
    chart: '从 {from} 到 {to} 的延迟', charts: '图表', unheard: '已 {span}无消息', unconfirmed: '{amount} 个未确认', oldestAgo: '最早的已 {span}', requests: '自身每秒请求数',
    cost: '失去一块磁盘的代价', costNote: '只存在于一块磁盘上的已确认更新', onlyOn: '仅在 {name}', peak: '这段时间的峰值：{at} 有 {amount} 个仅在 {name} 上。', oneDisk: '只在一块磁盘上', diskOf: '所属成员',
    oldest: '最早', safe: '{write} 块磁盘都持有后，写入才被确认。', unsafe: '一块磁盘持有后写入即被确认。在到达第二块磁盘之前，它会随该磁盘一同丢失。', heldUp: '清理正在等待 {names}。',
    heldUpText: '更新会保留到每个成员都收到为止：目前 {amount} 个。',
  },
  leaderless: {
    timeline: '各成员何时接受请求', events: '领导者', none: '此集群无需领导者。', heading: '没有领导者时如何一致',
    givenUp: '{name} 没有应答，且可能持有已确认写入的唯一副本。这些写入将永久丢失。',
    givenUpTogether: '{names} 已停止或正在填充，且可能是已确认写入仅有的持有者。这些写入将永久丢失。',
    meet: '写入到达 {voters} 个成员中的 {write} 个，读取询问 {read} 个，因此每次读取都会遇到所有已确认的写入。', miss: '写入到达 {voters} 个成员中的 {write} 个，读取询问 {read} 个，因此读取可能暂时看不到已确认的写入。',
    merge: '这里没有共同的日志：成员相互交换并合并各自的数据。', open: '有并存版本的键', settled: '启动以来按规则解决', kept: '为其他成员保留', hash: '状态哈希',
  },
} satisfies Translated<typeof en>
