export default {
  'evidence.commits': '{agoMs}前观察到提交。',
  'evidence.canary': '已由金丝雀写入确认。',
  'evidence.idle': '未观察到提交，也没有写入受阻的迹象。',
  'evidence.obstacle': '近期未观察到提交。',
  'evidence.unseen': '未发现障碍。Quorate 无法观察到提交。',
  'writes.blocked': '部分写入被阻塞。',
  'rule.leader-unobserved': '未观察到写入到达跟随者：领导者可能空闲，也可能已卡住',
  'progress.plain': '{findingKey}。',
  'progress.rejects-clients': '到 {name} 的新连接失败：{evidence}。',
  'progress.explained': '{findingKey}：{evidence}。',
  'progress.writes.some': '写入在等待',
  'progress.writes.counted': '{count} 个写入在等待',
}
