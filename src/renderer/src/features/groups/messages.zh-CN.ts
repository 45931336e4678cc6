import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  groups: {
    tabs: { data: '组', shard: '分片', queue: '队列', stream: '流', consumer: '消费者' },
    nouns: { data: '个组', shard: '个分片', queue: '个队列', stream: '个流', consumer: '个消费者' },
    cards: {
      label: '成员',
      leads: '领导',
      memberOf: '参与',
      leading: '请先切换',
      free: '可以重启',
      silent: '没有响应',
      needed: '{count} {nouns}依赖它：请勿重启',
    },
    chips: {
      label: '仅显示',
      all: '全部',
      stopped: '未达法定人数',
      edge: '有风险',
      reduced: '已降级',
      lagging: '落后',
      unknown: '未知',
    },
    orders: { label: '排序', worst: '最差的在前', name: '名称' },
    columns: { members: '成员', canLose: '可容忍故障', behind: '复制延迟', wrong: '问题' },
    marks: { leads: '领导者', claims: '自称领导者', follows: '跟随者', apart: '没有跟随', silent: '未报告' },
    detail: { said: '各成员报告的状态', saysNothing: '未报告此组', cause: '可能的原因', advice: '该怎么做' },
    scope: {
      label: '显示的组',
      worst: '最差的：{name}',
      all: '查找其他组',
      largestLag: '图表显示成员在各组中的最大延迟；超过 100 个组时，只统计最差的 100 个。',
    },
    filter: '按名称筛选',
    keys: '在各行间移动，并打开一行',
    none: '无',
    stopped: '已停止',
    noneMatch: '没有符合筛选条件的项。',
    held: '顺序已改变。离开表格之前，各行保持原位。',
    single: '此集群此刻没有组列表',
    unavailable: '无法加载此组',
    ofMember: '它还属于更多的组。组列表中有每个组的信息。',
  },
} satisfies Translated<typeof en>
