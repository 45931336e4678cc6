import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  shell: { tabs: { readiness: '就绪度' } },
  readiness: {
    findings: '发现的问题',
    counts: '{open} 项待处理 · {passed} 项通过 · {unchecked} 项未检查',
    check: '立即检查',
    none: '未发现问题',
    noLimit: '没有接近上限的项目。',
    unchecked: '未检查',
    needsHistory: '{n} 项预测需要更多历史数据。',
    severities: { lost: '严重', risk: '警告', neutral: '提示' },
    areas: {
      capacity: '容量',
      certificate: '证书',
      'catches-up': '复制',
      'election-timeout': '选举超时',
      leader: '领导者',
      spread: '分片',
    },
    fixes: {
      certificate: '请续签证书，并让该成员加载新证书。',
      'catches-up': '请检查副本的磁盘和网络，或降低写入速率。',
    },
    plan: '生成计划…',
    rebalance: '自动均衡',
  },
} satisfies Translated<typeof en>
