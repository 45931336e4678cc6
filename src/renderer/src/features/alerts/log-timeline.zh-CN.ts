import type { Translated } from '../../ui'
import type en from './log-timeline.en'

export default {
  logTimeline: {
    members: '{n} 个成员',
    time: '时间',
    first: '首次出现',
    member: '成员',
    event: '事件',
    eventAndLine: '事件及其日志行',
    line: '日志行',
    count: '次数',
    meaning: '含义与处理步骤',
    state: '状态',
    from: '开始时间',
    duration: '持续时间',
    lanes: '各成员的状态随时间的变化',
    asTable: '以表格显示状态',
    events: '事件及其日志行',
    all: '显示全部 {count} 条',
    fewer: '只显示最重要的',
    omitted: '已省略：{count} 条',
    others: '其他错误和警告',
    unlinked: '与任何事故无关联',
    evidence: '证据',
    save: '保存为 Markdown…',
  },
} satisfies Translated<typeof en>
