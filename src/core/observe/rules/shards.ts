/** Transactions and slot migrations of a sharded cluster. */
import type { SharedRule } from './rule'

export const SHARD_RULES = [
  {
    code: 'transaction-in-doubt',
    severity: 'varies',
    pendingForMs: 1_000,
    resolveAfterMs: 2_000,
    notify: true,
    needs: 'engine',
    translations: {
      en: {
        title: 'Transaction in doubt',
        description: 'It holds locks on keys, and its outcome is unknown.',
        'issue.transaction-in-doubt':
          '{count} transaction is in doubt and waits for group {group}. | {count} transactions are in doubt; the first waits for group {group}.',
        'cause.undecided': 'Its client exited during the commit, or the groups cannot reach each other.',
        'advice.await-coordinator':
          'Wait: the coordinator resolves it automatically. If it stays, check the links between the members.',
      },
      'zh-CN': {
        title: '未决事务',
        description: '它锁定了键，而结果未知。',
        'issue.transaction-in-doubt': '{count} 个事务悬而未决，最早的一个在等待组 {group}。',
        'cause.undecided': '客户端在提交期间退出，或各组之间无法通信。',
        'advice.await-coordinator': '请等待：协调者会自行结束它。若一直存在，请检查成员之间的链路。',
      },
    },
  },
  {
    code: 'saga-stuck',
    pendingForMs: 3_000,
    resolveAfterMs: 2_000,
    notify: true,
    needs: 'engine',
    translations: {
      en: {
        title: 'Saga stuck',
        description: 'A step can be neither completed nor compensated.',
        'issue.saga-stuck':
          'A saga ({id}) waits for {waitsKey}. | {count} sagas wait; the first ({id}) for {waitsKey}.',
        'cause.undo-refused': 'Another client changed the key after the step was done.',
        'advice.allow-undo':
          'Set the key to the value that the compensation expects. The saga then resumes automatically.',
      },
      'zh-CN': {
        title: 'Saga 受阻',
        description: '某个步骤既无法完成也无法补偿。',
        'issue.saga-stuck': '{count} 个 Saga 受阻：{id} 在等待{waitsKey}。',
        'cause.undo-refused': '该步骤完成后，其他客户端修改了这个键。',
        'advice.allow-undo': '将该键改回补偿操作所期望的值，Saga 随后会自行继续。',
      },
    },
  },
  {
    code: 'move-waits',
    pendingForMs: 5_000,
    resolveAfterMs: 2_000,
    notify: true,
    needs: 'engine',
    translations: {
      en: {
        title: 'Migration blocked',
        description: 'Slots are waiting for a group or a transaction.',
        'issue.move-waits':
          'The move of {count} slot from group {from} to group {to} waits for {waitsKey}. | The move of {count} slots from group {from} to group {to} waits for {waitsKey}.',
      },
      'zh-CN': {
        title: '迁移受阻',
        description: '槽位在等待某个组或事务。',
        'issue.move-waits': '{count} 个槽位从组 {from} 到组 {to} 的迁移在等待{waitsKey}。',
      },
    },
  },
  {
    code: 'move-taken-back',
    severity: 'info',
    pendingForMs: 0,
    resolveAfterMs: 2_000,
    notify: true,
    needs: 'engine',
    translations: {
      en: {
        title: 'Migration rolled back',
        description: 'A slot migration failed.',
        'cause.move-failed':
          'The move could not be finished. The slots stay with their old group, and nothing is lost.',
        'advice.continue-move': 'Fix the cause, then continue on the Shards page.',
      },
      'zh-CN': {
        title: '迁移已回滚',
        description: '槽位迁移失败。',
        'cause.move-failed': '迁移未能完成。槽位仍属于原来的组，没有数据丢失。',
        'advice.continue-move': '排除原因后，在“分片”页面继续。',
      },
    },
  },
  {
    code: 'group-over-bound',
    severity: 'info',
    pendingForMs: 5_000,
    resolveAfterMs: 2_000,
    notify: false,
    needs: 'engine',
    translations: {
      en: {
        title: 'Group over its slot limit',
        description: 'It has over 10 % more slots than the mean.',
        'issue.group-over-bound': 'Group {group} has {slots} slots; the bound is {limit}.',
        'cause.uneven': 'Slots were moved by hand, or a move was cancelled.',
        'advice.balance': 'Balance the groups on the Shards page.',
      },
      'zh-CN': {
        title: '组的槽位超出上限',
        description: '其槽位比平均值多出 10% 以上。',
        'issue.group-over-bound': '组 {group} 有 {slots} 个槽位，上限为 {limit}。',
        'cause.uneven': '槽位曾被手动迁移，或迁移被取消。',
        'advice.balance': '在“分片”页面均衡各组。',
      },
    },
  },
] as const satisfies readonly SharedRule[]
