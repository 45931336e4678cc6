import type { Translated } from '../../../ui'
import type en from '../en/cockpit'

export default {
  cockpit: {
    view: '实验室的部分',
    views: {
      cockpit: '驾驶舱',
      links: '链路',
      options: '选项',
    },
    presentOnly: '正在显示过去的时刻。只能查看和更改当前的进程。',
    second: '再点击 {name} 另一端的成员。',
    noPid: '无进程号',
    pid: '进程号 {pid}',
    meters: '最近一分钟',
    ago: '现在 | {n} 秒前 | {n} 秒前',
    running: '负载 {rate}/s',
    full: '满负载',
    settings: '负载设置',
    asked: '目标：{rate}',
    unanswered: '无应答：{rate}/s',
    needsLoad: '启动负载，才能看到故障的代价。',
    liarNeedsLoad: '说谎者需要负载：没有请求，它就无谎可说。',
    noLoadThen: '这一分钟没有负载记录。',
    faults: '每个故障造成了什么',
    inForce: '{n} 个生效中',
    ended: '已结束',
    fault: '故障 {n}',
    none: '尚无故障。选一个工具，再点击成员或链路。',
    noneThen: '到此刻为止没有故障。',
    cost: {
      then: '此刻尚未结束。',
      counting: '已有 {span}没有领导者……',
      leaderless: '{span}没有领导者。',
      both: '{span}没有领导者，{requests}。',
      led: '未导致失去领导者。',
      ledBoth: '未导致失去领导者，{requests}。',
      unelected: { counting: '已有 {span}无法写入……', leaderless: '{span}无法写入。', both: '{span}无法写入，{requests}。', led: '写入未中断。', ledBoth: '写入未中断，{requests}。' },
      waited: '没有请求等待 | {count} 个请求等待 | {count} 个请求等待',
      failed: '{waited}，{count} 个失败',
    },
  },
} satisfies Translated<typeof en>
