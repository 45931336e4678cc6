import type en from '../en/options'
import type { Translated } from '../../../ui'

export default {
  options: {
    title: '选项', heading: '成员的运行选项', caption: '集群的选项', machine: '键值对、锁、队列与计数器，经由客户端会话',
    columns: { option: '选项', inForce: '当前生效', change: '更改方式' }, default: '默认', usual: '默认为{value}', next: '下次启动后为{value}', units: { entries: '条', bytes: 'KiB' },
    store: '无需共识即可合并的键值对、计数器与集合', majority: '多数', setsApart: 'R + W 不大于 {n}：读取可能错过写入，因此强一致和因果一致的请求会被拒绝。',
    ways: { 'last-write': '最后写入胜出', siblings: '保留并存版本', index: '法定人数', lease: '租约' }, on: '开启', off: '关闭', nobody: '无', preferred: '{name}，第 {place} 选择', range: '{from} 至 {to}',
    names: {
      conflicts: '冲突', read: '读法定人数（R）', write: '写法定人数（W）',
      protocol: '协议', machine: '状态机', reads: '读取', forwarding: '转发', prefer: '优先领导者', tentative: '试探执行', snapshotAfterEntries: '快照间隔', inflightBytesMax: '未确认的条目', snapshotAfterBytes: '快照间隔（按大小）', trailingEntries: '快照之后保留',
      electionTimeout: '选举超时', timeoutUnit: '视图变更超时的单位', heartbeat: '心跳', checkpointInterval: '检查点间隔', signedCommands: '命令签名',
    },
    hints: {
      'last-write': '互不知情的写入中，只显示最后一个。', siblings: '互不知情的写入全部保留，直到有人合并。',
      read: '一次读取询问多少个成员。', write: '一次写入须由多少个成员持有才予以确认。',
      index: '领导者在回答线性一致的读取之前先询问法定人数。',
      lease: '租约有效期间由领导者单独回答。这依赖各成员的时钟，其误差界限见 docs/protocols。',
      forwarding: '不领导的成员把命令和读取转交给领导者。',
      prefer: '按顺序选择成员：第一个只要可以就由它领导，其他成员推迟参选。集群启动后领导权移交给它。首选成员恢复后不会立即接任：领导权留在原处，直到下一次选举或移交。',
      tentative: '副本在提交之前就执行已准备好的批次。同一视图中有法定人数的副本给出相同答复时，客户端才采信。',
      snapshotAfterEntries: '日志每增长这么多就生成一次快照；快照之后保留其十分之一，最多 10,000 条。',
      inflightBytesMax: '在成员确认之前，领导者最多向它发送这么多数据，外加一条消息。链路较慢时应选小一些：心跳要排在先发出的数据之后。',
    },
    changes: { rolling: '逐个重启成员。', stopped: '集群停止时。', fixed: '固定。' },
    why: {
      conflicts: '所有成员必须按同一规则回答。', read: '全体成员按相同数目计算，读取才能遇到写入。', write: '此前的写入仍只在它们已到达的成员上。',
      protocol: '创建集群时选定：每种协议都有自己的日志。', machine: '由协议决定。',
      reads: '租约建立在投票成员的承诺之上：必须全体一起更改。',
      prefer: '它只推迟各成员参选的时间；更改完成后，领导权会移交给首选成员。',
      tentative: '各副本各自决定，客户端两种答复都计入。', forwarding: '成员之间可以暂时不同。', snapshotAfterEntries: '每个成员各自生成快照。',
      inflightBytesMax: '只有领导者自己的值起作用。', snapshotAfterBytes: '限制一个节点占用的磁盘和内存。', trailingEntries: '“快照间隔”的十分之一，最多 10,000 条。',
      electionTimeout: '全体相同：租约和选举都以它计量。', heartbeat: '全体相同：约为最短选举超时的三分之一。',
      timeoutUnit: '所有副本都相同。', checkpointInterval: '副本必须就检查点的位置达成一致；它由副本数决定。',
      signedCommands: '客户端共用一把随集群生成的密钥：副本无法编造它们的请求。新建的集群一律开启。',
    },
    unknown: { stopped: '没有进程在运行', 'not-reported': '成员没有说明', past: '没有记录；事件中可查选项何时更改' },
    change: '更改…', goOn: '继续…', outdated: '仍按旧值运行：{names}。',
    dialog: {
      title: '更改 {cluster} 的选项', goOnTitle: '继续更改 {cluster} 的选项', text: '此后每次启动都采用新的值。', confirm: '更改选项', goOn: '继续',
      held: '只能在集群停止时为全体成员一起更改。', plan: '将要发生的事', same: '选择其他值即可看到将要发生的事。', from: '{from} → {to}',
      stopped: '不重启任何成员。下次启动后生效。', rolling: '成员逐个重启，前一个追上进度后才轮到下一个：',
      leads: '先移交领导权；写入会短暂停顿', later: '目前停机，启动后采用新值：{names}。',
      meanwhile: '有成员重启时', failed: '选项未能更改', begun: '新选项已被接受', remembered: '选项已更改',
    },
  },
  operations: {
    label: '正在对集群进行的更改', progress: '{all} 个成员中已完成 {done} 个。', cancel: '取消', cancelFailed: '更改未能取消',
    phases: { running: '{what}正在进行。', cancelling: '{what}正在取消：等待手头的成员。', done: '{what}已完成', cancelled: '{what}已取消', failed: '{what}中止' },
    kinds: {
      options: '选项的更改', upgrade: '成员的升级', replace: '以 {name} 接替 {old}', add: '节点的添加', remove: '成员的移除', promote: '学习者的提升',
      refill: '损坏成员的重新填充', recover: '失去多数后的恢复', 'restart-terms': '任期的重新开始', shards: '分片的更改', interrupted: '被中断的变更',
    },
    steps: { waiting: '等待', 'awaiting-member': '未在运行，等待它恢复', 'awaiting-quorum': '等待集群可以暂时失去它', 'handing-over': '移交领导权', restarting: '正在重启', 'catching-up': '正在追赶', changing: '正在接替另一个成员', removing: '正在移除', done: '完成', later: '停机', failed: '在此中止' },
  },
} satisfies Translated<typeof en>
