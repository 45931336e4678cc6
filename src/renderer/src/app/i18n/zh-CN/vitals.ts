import type en from '../en/vitals'
import type { Translated } from '../../../ui'

export default {
  health: {
    title: '成员健康状况', toolbar: '图表显示的内容', percentile: '百分位', lines: '曲线', members: '各成员', whole: '整个集群',
    nextMembers: '第 {from} 至 {to} 个成员，共 {count} 个：显示下一组', lift: '突出 {name} 的曲线', elected: '当选者', noElection: '没有选举记录。',
    primary: '主节点', primaryNow: '现任主节点', noNewPrimary: '没有主节点更换的记录。', unreported: '没有成员报告：{names}。',
    legend: { leader: '现任领导者', risk: '超出限值', plain: '其他', silent: '无应答' },
    rows: {
      flush: '刷盘', commit: '提交', requests: '请求', pending: '待决提案', failed: '失败提案', leaders: '领导者更换', answer: '应答时间',
      memory: '内存', files: '文件描述符', clock: '时钟偏差', database: '数据库', certificate: '证书有效期', snapshot: '快照距今',
    },
    hints: {
      flush: '日志持久化耗时', commit: '与刷盘同一刻度', requests: '来自客户端', pending: '尚未决定', failed: '被拒绝或超时',
      leaders: '每小时次数，以各成员的统计为限', answer: '回答控制台询问的耗时', memory: '常驻内存', files: '打开的文件和套接字',
      clock: '与本机至少相差', database: '磁盘占用', certificate: '剩余时间', snapshot: '指成员自身的快照，而非备份',
    },
    none: { flush: '未知：当时没有刷盘。', commit: '未知：当时没有可计时的提交。', snapshot: '未知：尚未观察到快照。', certificate: '未知：连接未使用 TLS。', stopped: '集群已停止。' },
    forecast: { noQuota: '未报告配额', noTrend: '无明显趋势', full: '已满', fullIn: '{span}后用尽', fullOn: '{day}用尽' },
    coming: '未来趋势', reach: '回看 {back}，前瞻 {ahead}', now: '现在', quota: '配额', trend: '趋势起点', ofQuota: '占配额 {quota} 的 {share}；{forecast}', firstEnd: '最早到期：{day}',
    unknown: '未知', endless: '永久', expired: '已到期', old: '{span}前', idle: '空闲', together: '合计', highest: '最高：{name}',
    noPoints: '这段时间没有记录。', noHistory: '无法读取历史记录。',
  },
} satisfies Translated<typeof en>
