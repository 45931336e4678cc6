import type en from '../en/many'
import type { Translated } from '../../../ui'

export default {
  find: '查找成员',
  findHint: '名称、角色或区域',
  found: '没有符合的成员 | 1 个成员符合 | {count} 个成员符合',
  rows: '第 {from} 至 {to} 行，共 {count} 行',
  previous: '上一页',
  next: '下一页',
  charted: '数值：全部 {count} 个成员。曲线：{names}。',
  olderEvents: '列表到此为止。要查看更早的事件，请使用筛选或移动时间条。',
} satisfies Translated<typeof en>
