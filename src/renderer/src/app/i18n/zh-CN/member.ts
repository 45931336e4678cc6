import type { Translated } from '../../../ui'
import type en from '../en/member'

export default {
  member: {
    zone: '区域',
    zoneHint: '同一区域的成员画在一起，并视为会同时失效。',
    id: '成员 ID',
    copy: '复制：{what}',
    yes: '是',
    no: '否',
    extras: {
      clusterId: '集群 ID',
      stateTerm: '共识状态中的任期',
      fsyncP50Ms: '刷盘 p50',
      fsyncP99Ms: '刷盘 p99',
      recordsPerFsync: '每次刷盘的记录数',
      entriesPerFsync: '每次刷盘的条目数',
      fsyncs: '刷盘次数',
      entriesApplied: '已应用的条目',
      tentativeConfirmed: '暂定后确认',
      tentativeUndone: '暂定后撤销',
      framesRefused: '拒收的消息',
      proposalsWaiting: '等待中的提案',
      readsWaiting: '等待中的读取',
      clients: '客户端数',
      resting: '休眠中',
      strangersRefused: '拒绝的陌生连接',
      appliedHash: '状态的哈希',
      lastTerm: '最后条目的任期',
      highestTerm: '日志中的最高任期',
      snapshotsTaken: '已生成的快照',
      snapshotsInstalled: '已接收的快照',
      snapshotIndex: '最新快照位置',
      pid: '进程号',
    },
  },
} satisfies Translated<typeof en>
