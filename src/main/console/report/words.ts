const en = {
  title: 'Incident report', cluster: 'Cluster', began: 'Began', ended: 'Ended', open: 'not yet', withoutWrites: 'Without writes', cause: 'Likely cause', advice: 'What to do',
  timeline: 'Timeline', topology: 'Topology', charts: 'Charts', before: 'Before', during: 'During', after: 'After', latest: 'Latest', time: 'Time', what: 'What happened',
  writes: 'Writes', accepted: 'accepted', refused: 'refused', partial: 'partly refused', unknown: 'unknown', leads: 'leads', follows: 'follows', down: 'no answer', unseen: 'not observed',
  notRecorded: 'The history holds nothing of this time.', leftOut: 'Further entries, which are in the list of events: ', moreMembers: 'Members that are not drawn: ',
  shaded: 'The time of the incident is shaded.', arrows: 'An arrow leads from a member to the one that follows it.',
  resolution: 'The lanes are sampled; a shorter state may be missing. Longest step: ', made: 'Made by Quorate', zone: 'Times are in',
  'rtt-ms': 'Response time of the members', 'committed-index': 'Committed position, above the lowest shown', 'lag-bytes': 'Replication lag', 'lag-entries': 'Replication lag, in entries',
  'requests-per-second': 'Requests per second', 'commit-p99-ms': 'Commit time, 99th percentile',
}

export type ReportWords = Readonly<Record<keyof typeof en, string>>

export const WORDS = {
  en,
  'zh-CN': {
    title: '事故报告', cluster: '集群', began: '开始', ended: '结束', open: '尚未结束', withoutWrites: '无法写入时长', cause: '可能原因', advice: '处理建议',
    timeline: '时间线', topology: '拓扑', charts: '图表', before: '之前', during: '期间', after: '之后', latest: '最新', time: '时间', what: '经过',
    writes: '写入', accepted: '正常', refused: '被拒绝', partial: '部分被拒绝', unknown: '未知', leads: '领导', follows: '跟随', down: '无应答', unseen: '未观测到',
    notRecorded: '历史中没有这段时间的记录。', leftOut: '其余条目见事件列表：', moreMembers: '未画出的成员：',
    shaded: '阴影部分是事故持续的时间。', arrows: '箭头从一个成员指向跟随它的成员。',
    resolution: '泳道按采样绘制，更短的状态可能没有显示。最长间隔：', made: '由 Quorate 生成，版本', zone: '时区',
    'rtt-ms': '成员的响应时间', 'committed-index': '已提交位置（相对于图中最低值）', 'lag-bytes': '复制延迟', 'lag-entries': '复制延迟（条目数）',
    'requests-per-second': '每秒请求数', 'commit-p99-ms': '提交耗时（第 99 百分位）',
  },
} as const satisfies Record<string, ReportWords>
