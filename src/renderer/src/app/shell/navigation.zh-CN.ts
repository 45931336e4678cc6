import type { Translated } from '../../ui'
import type en from './navigation.en'

export default {
  navigation: {
    oneHour: '仅显示时间范围内的一小时',
    alerts: '告警',
    views: '{tab}的视图',
    learn: '学习',
    guide: '指南',
    guideWords: '帮助 手册 文档',
    receivers: '告警接收器',
    expand: '展开侧边栏',
    collapse: '收起侧边栏',
    toggle: '展开或收起侧边栏',
  },
} satisfies Translated<typeof en>
