import type en from '../en/shards'
import type { Translated } from '../../../ui'

export default {
  shards: {
    group: '组 {group}', slots: '{n} 个槽位', shape: '{nodes} 个节点上的 {n} 个组',
    none: '此刻没有已知的槽位表', noneHint: '只有创建时启用了分片的集群才有槽位表，并且至少要有一个成员应答。',
    elected: '配置组领导者', roles: '角色和任期均指配置组。其他各组见“分片”页面。',
    rolesInBrief: '配置组中的角色',
    create: {
      nodes: '节点', shards: '分片', counts: '不分片 | 1 个组 | {n} 个组', noneHint: '所有键由一个组保存，以后不能再添加组。', hint: '键分布在各个三成员的组中，以后可以添加组。',
      tolerance: '每个组可容忍失去 1 个成员', commit: '提交方式', commits: { 'two-phase': '两阶段', 'three-phase': '三阶段' }, warning: '三阶段提交仅供学习。网络分区期间，一个组可能提交另一个组已中止的事务。',
    },
    ring: {
      title: '槽位环', note: '每组一条环道', where: '这个键在哪里？', rest: '其余', slot: '槽位 {slot}', lives: '位于组 {group}', inGroups: '分布在 {n} 个组',
      owned: '组 {group} 拥有 {n} 个槽位。', unreachable: '该组重新有领导者之前无法读写。', moves: '正在迁往组 {group}。', willMove: '将迁往组 {group}。',
      legend: { owns: '拥有槽位', moves: '正在迁移', comes: '将要迁移', stopped: '无法写入' },
    },
    stopped: { title: '组 {groups} 已失去多数。', configuration: '配置组已失去多数。', start: '启动 {names}', text: '{names} 没有应答。恢复多数后，等待中的操作会自行继续。', damaged: '{names} 已损坏，无法启动。如果能恢复的其他成员太少，请在实验室的“选项”中恢复该集群。' },
    table: {
      note: '上限为平均值加一成', add: '添加组…', balance: '均衡…', move: '迁移…', moveHere: '将槽位迁到此组…', remove: '移除…', consensus: '查看其共识', actions: '组 {group} 的操作',
      group: '组', slots: '槽位', bound: '上限 {n}', keys: '键', size: '大小', writes: '写入/秒', short: '缺 {n} 个', configuration: '配置组', keeps: '保存槽位表和锁',
      coming: '即将成为成员', learner: '跟随但不投票',
      states: { going: '{name} 领导', lost: '{answering}/{voters} 应答', leaderless: '没有领导者', starting: '启动中', stopped: '已停止', unknown: '未知', empty: '新建', ending: '即将结束' },
    },
    members: {
      transfer: '此操作只更换配置组的领导者。', remove: '其他节点会先接替它在各组中的位置。',
      asking: '正在向成员询问将会丢失什么。', emptied: '组 {group} 已没有任何成员：其 {n} 个槽位中的所有键都会丢失。', halfDone: '事务 {id} 可能只完成了一半。恢复后请检查这些键：{keys}。', more: '可能只完成一半的事务比成员列出的更多。',
    },
    move: { title: '迁移槽位', hint: '槽位从 0 到 1023，写法如 0-41,300。', wrong: '这不是有效的槽位。', to: '迁往', show: '查看计划' },
    plan: {
      even: '无需均衡：没有组的槽位超过上限，副本和领导者也已分布均匀。',
      titles: { add: '计划：添加组', remove: '计划：移除组 {group}', move: '计划：将槽位迁往组 {to}', balance: '计划：均衡', continue: '计划：继续', undo: '计划：撤销' },
      note: '尚未做任何更改', start: '开始', discard: '放弃', slots: '迁移 {n} 个槽位', cost: '需复制约 {bytes}，耗时约 {time}。客户端可继续写入。', unknown: '其大小未知。',
      added: '组 {group} 将在 {names} 上启动。', removed: '组 {group} 的槽位迁空后即结束。', replicas: '组 {group} 的成员将由 {from} 变为 {to}。', leader: '{name} 将领导组 {group}。',
    },
    moves: {
      titles: { create: '成员变更', add: '组 {group} 加入', remove: '组 {group} 退出', move: '槽位迁移', balance: '均衡', undo: '撤销' },
      note: '客户端可继续写入', last: '最近一次变更', running: '进行中', left: '还需 {time}', done: '已完成', stopped: '已停止', waits: '正在等待{what}', moved: '{all} 个槽位中已迁移 {moved} 个。',
      leg: '{n} 个：{from} → {to}', states: { done: '已迁移', moving: '{share}', waiting: '待迁移', stuck: '等待中', 'taken-back': '已撤回' },
      ending: '组 {group} 将在有领导者、且其事务和 Saga 都结束后终止。',
      felt: '在 {span}的负载中，最慢的请求耗时 {time}；{failed} 次写入失败或未获应答。', feltNothing: '在 {span}的负载中，没有请求得到应答。',
      groupsLeft: '以下组的成员或领导者尚待变更：{groups}。', cancelHint: '取消会就此停止：已迁移的槽位保持不动，“撤销”可将其迁回。', undo: '撤销…', continue: '继续…',
    },
  },
  transactions: {
    unknown: '未知：最近没有成员应答。',
    doubt: {
      title: '悬而未决', note: '已同意、结果未知，且不得猜测', none: '没有悬而未决的事务。', last: '上一个等待了 {time}。', unheard: '有应答的组中没有悬而未决的事务。未应答：{groups}。',
      columns: { id: '编号', since: '已等待', keys: '锁定的键', yes: '已同意', waits: '等待' }, groups: '组 {groups}', decides: '组 {group}（协调者）', more: '至少还有 {n} 个悬而未决。',
    },
    drawing: {
      summary: '已同意并锁定键的组：{holders}。它们在等待组 {group}。', decides: '做决定', saidYes: '已同意', takesPart: '参与', begin: '开始', prepare: '准备', yes: '同意', waits: '等待结果', now: '现在',
      cannotDecide: '未达法定人数：既不能决定，也不能答复', cannotTell: '未达法定人数的组无法记下结果', undecided: '尚未告知结果', holdsNone: '未报告锁定任何键',
      locked: '{key} 被锁定，直到结果确定 | {key} 及另外 {more} 个键被锁定，直到结果确定',
    },
    saga: {
      title: 'Saga 事务', note: '未完成的，以及最近结束的', none: '最近没有运行过 Saga。', keeper: '日志由组 {group} 保存', others: '其他客户端所见', step: '第 {n} 步', inGroup: '位于组 {group}',
      more: '未列出：{unfinished} 个未完成，{finished} 个最近结束。',
      hint: '撤销永不放弃。没有应答的步骤会被反复询问，结果确定后才撤销。',
      states: { running: '运行中', 'turning-back': '回退中', done: '已完成', undone: '已撤销' },
      steps: { waiting: '尚未开始。', doing: '正在执行。', done: '已完成。', undoing: '正在撤销。', undone: '已撤销。', toUndo: '已完成，尚待撤销。', never: '从未开始。' },
      waits: { doing: '正在执行：等待{what}。', undoing: '正在撤销：等待{what}。' },
      failed: { mismatch: '失败：某个键的值与期望不符。', 'limit-reached': '失败：已达到上限。' },
      seen: { waiting: '无', doing: '可能看到其写入', done: '其写入', failed: '无', undoing: '可能仍看到其写入', undone: '撤销前可见其写入' },
    },
    run: {
      title: '运行', kind: '运行什么', kinds: { transaction: '事务', saga: 'Saga 事务' }, example: '示例', text: '请求（JSON）', run: '运行', read: '写入前读到：',
      examples: { accounts: '开两个账户', transfer: 'Ann 付款给 Ben', trip: '预订行程', turnsBack: '会回退的行程' },
      outcomes: {
        transaction: {
          done: '已在组 {groups} 中提交。', mismatch: '未执行：{key} 的值与期望不符。', 'limit-reached': '未执行：{key} 已达到上限。',
          locked: '未执行：事务 {id} 锁定了其中一个键。', unknown: '结果未知：它仍可能提交。{id}',
        },
        saga: { done: '所有步骤均已完成（{id}）。', undone: 'Saga 已回退，所有步骤均已撤销（{id}）。', running: 'Saga 会继续运行，无需此窗口（{id}）。', unknown: '不知道 Saga 是否已开始。{id}' },
      },
    },
  },
} satisfies Translated<typeof en>
