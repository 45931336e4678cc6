export default {
  tuning: {
    title: '调优',
    note: '依据最近一小时的延迟和当前的负载。',
    ask: '获取建议',
    topics: { 'election-timeout': '选举超时', leader: '领导者', spread: '分片' },
    verdicts: { change: '建议调整', fine: '合适', 'too-early': '数据不足', unknown: '未知' },
    plan: '生成计划…',
    rebalance: '自动均衡',
  },
}
