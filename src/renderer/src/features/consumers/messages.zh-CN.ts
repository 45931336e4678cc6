import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  consumers: {
    columns: {
      name: '消费者组',
      state: '状态',
      members: '成员',
      partitions: '分区',
      lag: '积压（条）',
      trend: '趋势',
      still: '未提交时长',
      issue: '问题',
    },
    committed: '已提交偏移量',
    end: '末端偏移量',
    consumer: '消费者',
    perSecond: '{value}/秒',
    steady: '平稳',
    noTrend: '趋势需要三次完整的读数。',
    noLag: '尚未提交偏移量，或领导者未报告末端偏移量。',
    source: '由其协调器 {coordinator} 于 {when} 报告。协议：{protocol}。',
    none: '没有可见的消费者组',
    noneHint: '组有了成员或偏移量，且监控用户有权查看时，才会显示。',
    gone: '所选时间没有列出此组。',
    more: '另有 {n} 个未显示。',
    silent: '若仍有组由 {names} 协调，它们未被列出。',
  },
} satisfies Translated<typeof en>
