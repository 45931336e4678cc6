import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  lastKnown: {
    title: '最后已知状态',
    age: '记录于 {age}。当前状态尚不清楚。',
    omitted: '另有 {n} 个',
    was: {
      down: '当时不可用',
      'partly-down': '当时部分不可用',
      'at-risk': '当时有风险',
      degraded: '当时已降级',
      unknown: '当时未知',
      healthy: '当时健康',
      stopped: '当时已停止',
    },
  },
} satisfies Translated<typeof en>
