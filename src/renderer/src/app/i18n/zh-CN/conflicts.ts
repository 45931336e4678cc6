import type en from '../en/conflicts'
import type { Translated } from '../../../ui'

export default {
  open: '待你处理', settled: '已解决', filter: '键的开头', more: '还有更多。输入键的开头即可查找。',
  none: '没有冲突', noneSuch: '没有此类键的冲突', noneHint: '同一个键的两次写入互不知情时才会冲突。计数器和集合从不冲突。',
  unavailable: '无法读取冲突', stale: '所示内容可能已过时', unheard: '{names} 没有应答：可能还有其他冲突。',
  verdicts: {
    open: '{versions} 个版本，位于 {names}', joined: '{versions} 个版本已在 {name} 合并', 'higher-name': '{name} 胜出：时间戳相同，其名称较大',
    'later-stamp': '{name} 胜出：时间戳较大，写入晚 {span}', 'against-clocks': '{name} 胜出：时间戳较大，尽管按时钟早写入 {span}',
  },
  storyNote: '谁写了什么，时间以各自的时钟为准', moment: '查看当时', met: '{at} 相遇', deleted: '已删除', empty: '空', kept: '保留',
  whyWon: '谁胜出，为什么', whyOpen: '为什么没有值胜出', whyOpenNote: '这些写入互未取代，且此集群保留并存版本',
  columns: { version: '版本', value: '值', written: '写入时间', member: '成员', client: '客户端', stamp: '时间戳' },
  merge: '合并为一个值', mergeNote: '只取代上面的版本；其他版本会与之并存', keep: '保留版本 {number}', newValue: '写入新值',
  write: '合并', written: '{key} 的版本已合并', unconfirmed: '合并未得到确认',
  news: '又来了一个版本，已添加到上方。合并也会取代它。', seen: '我已看到', moreSiblings: '其余并存版本太大，无法一并显示。它们会保留，可随后合并。',
  then: '此刻的冲突', thenNote: '值不会被记录。回到实时即可查看并合并。', which: '键（版本数）',
  keys: { next: '下一个冲突', previous: '上一个冲突' },
} satisfies Translated<typeof en>
