import type en from '../en/compare'
import type { Translated } from '../../../ui'

export default {
  compare: {
    title: '并排比较', oneRun: '单次运行', heading: '相同的负载，相同的故障', note: '点击任一数字可打开对应的运行。符合需求的最佳值带下划线。',
    size: '{n}（PBFT 需要 {more}）', load: '负载', loadOf: '{writers} 个写入者，{readers} 个读取者，{valueBytes} B', withFaults: '依次注入四个故障',
    copy: '复制为表格', stop: '停止', again: '重新运行', kind: '类型', strip: '{seconds} 秒内的写入', unknown: '未知',
    ranWith: '{nodes} 个成员，种子 {seed}', open: '打开 {name} 的运行（种子 {seed}）', waits: '此运行正在排队。', notRun: '此运行未执行。', broken: '不变式被破坏：打开该运行',
    columns: { writes: '写入', median: '延迟', p99: '延迟', without: '写入中断', lost: '丢失的写入', stale: '过期读取', bytes: '最忙成员发送' },
    units: { writes: '每秒', median: '中位数，毫秒', p99: 'p99，毫秒', without: '秒', lost: '已确认', stale: '占比 %', bytes: '字节/写入' },
    needsHeading: '你需要哪些保证？',
    needs: { durable: '丢失磁盘也不丢失已确认的写入', fresh: '每次读取都返回最新的写入', locks: '可以使用锁和队列', liars: '成员说谎也不会造成损害' },
    unmet: { durable: '只有一份副本就确认', fresh: '没有强一致读取', locks: '没有锁和队列', liars: '信任每个成员' },
    findings: '这些运行说明了什么',
    bands: { killed: '领导者被终止。', cut: '领导者被隔离。', stalled: '另一个成员的磁盘停顿。', lost: 'n3 先被隔离，随后丢失。' },
    pause: '{name} {seconds} 秒', paused: '写入中断：{list}。', wentOn: '{list} 继续写入。', lostBy: '丢失了已确认的写入：{list}。',
    method: '一条消息约需 5 毫秒，一次刷盘约需 4 毫秒，计算不耗时。每次读取都请求最近确认的写入。字节数统计到第一个故障为止。没有领导者时，故障作用于 n1。',
  },
} satisfies Translated<typeof en>
