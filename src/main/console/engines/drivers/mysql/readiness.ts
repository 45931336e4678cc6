/** The readiness checks of MySQL and Group Replication, on top of those that it shares with MariaDB. */
import type { EngineReadiness } from '../../engine'
import { between, isSet, linesOf, note, onEach, type Check, type Fix, type Member } from '../../readiness'
import type { SqlControl } from '../mysql-family/operations/control'
import { READINESS as SHARED } from '../mysql-family/readiness'
import { assign, saveAll } from '../mysql-family/readiness/assign'

const GROUP = 'group-replication-system-variables.html'
/** A member is suspected after this, and expelled later. */
const DETECTION_SECONDS = 5

const pageFor = (source: string): string =>
  /innodb/.test(source)
    ? 'innodb-parameters.html'
    : /semi/.test(source)
      ? 'replication-semisync.html'
      : source && 'replication-options.html'
const inGroup =
  (faulty: string) =>
  (it: Member, value: string): boolean =>
    value === faulty && Boolean(it.get('group_replication_group_name'))

/** Each step must be complete on all members before the next begins. */
const GTID_STEPS = [
  { name: 'enforce_gtid_consistency', value: 'WARN', waits: [] },
  {
    name: 'enforce_gtid_consistency',
    value: 'ON',
    waits: [
      note(
        'Wait under the normal load, until no error log has new warnings about GTID consistency. Such statements fail after the next step.',
        '请在正常负载下等待，直到所有错误日志中都不再出现 GTID 一致性警告。下一步之后，这类语句会失败。',
      ),
    ],
  },
  { name: 'gtid_mode', value: 'OFF_PERMISSIVE', waits: [] },
  { name: 'gtid_mode', value: 'ON_PERMISSIVE', waits: [] },
  {
    name: 'gtid_mode',
    value: 'ON',
    waits: [
      note(
        'Wait until Ongoing_anonymous_transaction_count has been 0 on every member.',
        '请等待每个成员上的 Ongoing_anonymous_transaction_count 都出现过 0。',
      ),
      note(
        'Then wait until every replica, also a delayed one, has applied all transactions without a GTID. One that lags stops at the next step.',
        '然后等待每个副本（包括延迟副本）应用完所有不带 GTID 的事务。落后的副本会在下一步停止复制。',
      ),
      note(
        'Take a new backup: binary logs without GTIDs cannot be applied afterwards.',
        '请重新备份：此后无法再应用不带 GTID 的二进制日志。',
      ),
    ],
  },
]

/** The index of its next step; -1 if that is unknown. */
function gtidStepOf(it: Member): number {
  const enforced = ['OFF', 'WARN', 'ON'].indexOf(it.get('enforce_gtid_consistency') ?? '')
  return enforced < 2
    ? enforced
    : enforced + ['OFF', 'OFF_PERMISSIVE', 'ON_PERMISSIVE', 'ON'].indexOf(it.get('gtid_mode') ?? '')
}

/** Only the next step is a command, so that pasting skips no wait. */
function enableGtids({ group }: Member): Fix {
  const at = Math.min(...group.map(gtidStepOf))
  const next = GTID_STEPS[at]
  if (next === undefined)
    return note(
      'Enabling GTIDs takes all members, and the settings of one are unknown.',
      '启用 GTID 需要所有成员参与，而有成员的设置未知。',
    )
  const later = GTID_STEPS.slice(at + 1).flatMap(({ name, value, waits }) => [
    ...waits,
    note(`then on all members: ${name} = ${value}`, `然后在所有成员上：${name} = ${value}`),
  ])
  const due = group.filter((each) => gtidStepOf(each) === at)
  return linesOf(
    note(
      'Finish each step on all members before the next. Check again for its commands.',
      '每一步都要在所有成员上完成后再进行下一步。重新检查即可得到下一步的命令。',
    ),
    next.waits,
    onEach(due, (each) => assign(next.name, next.value, each)),
    later,
  )
}

const CHECKS: readonly Check[] = [
  {
    code: 'no-gtids',
    area: 'failover',
    of: ['gtid_mode'],
    when: (it, value) => value !== 'ON' && it.group.length > 1,
    harm: ['Replicas cannot find their place in the log of a new primary', '副本无法在新主库的日志中找到自己的位置'],
    fix: enableGtids,
    source: 'replication-mode-change-online-enable-gtids.html',
    onPromotion: 'differs',
  },
  {
    code: 'not-persisted',
    area: 'restart',
    of: ['not persisted'],
    when: isSet,
    title: ['Set at run time and not persisted on {members}: {value}', '{members} 上在运行时设置且未持久化：{value}'],
    harm: ['A restart returns to the value of the option file, or the default', '重启后会恢复为配置文件中的值或默认值'],
    fix: saveAll,
    source: 'persisted-system-variables.html',
  },
  {
    code: 'too-few-acknowledgements',
    area: 'failover',
    of: ['rpl_semi_sync_source_wait_for_replica_count'],
    when: (it, value) =>
      !it.isLeader &&
      it.get('rpl_semi_sync_source_enabled') === 'ON' &&
      Number(value) > Math.max(1, it.group.length - 2),
    harm: [
      'After a failover, commits wait until they fall back to asynchronous replication',
      '故障转移后，提交会一直等待，直至退化为异步复制',
    ],
    fix: (it) => assign('rpl_semi_sync_source_wait_for_replica_count', String(Math.max(1, it.group.length - 2)), it),
    source: 'replication-semisync.html',
    onPromotion: 'differs',
  },
  {
    code: 'group-bootstrap-on',
    severity: 'critical',
    area: 'restart',
    of: ['group_replication_bootstrap_group'],
    when: inGroup('ON'),
    harm: ['When it next joins, it founds a second group', '它下次加入时会另建一个组'],
    fix: 'OFF',
    source: GROUP,
  },
  {
    code: 'group-not-on-boot',
    area: 'restart',
    of: ['group_replication_start_on_boot'],
    when: inGroup('OFF'),
    harm: ['It does not rejoin the group after a restart', '重启后它不会重新加入组'],
    needs: [
      'Its channel group_replication_recovery needs a stored login. Keep it off if a manager starts the group.',
      '其 group_replication_recovery 通道需要已保存的账号。如果由管理器启动组复制，请保持关闭。',
    ],
    fix: 'ON',
    source: GROUP,
  },
  {
    code: 'no-autorejoin',
    area: 'failover',
    of: ['group_replication_autorejoin_tries'],
    when: inGroup('0'),
    harm: ['Once expelled, it stays out', '它被驱逐后不会自行返回'],
    fix: '3',
    source: GROUP,
  },
  {
    code: 'stale-reads',
    severity: 'info',
    area: 'failover',
    of: ['group_replication_consistency'],
    when: inGroup('EVENTUAL'),
    harm: ['A new primary serves stale reads until it has applied its backlog', '新主库在应用完积压之前会返回过期数据'],
    fix: 'BEFORE_ON_PRIMARY_FAILOVER',
    source: GROUP,
  },
]

export const READINESS: EngineReadiness<SqlControl> = {
  ...SHARED,
  docs: 'https://dev.mysql.com/doc/refman/8.4/en/server-system-variables.html',
  checks: [...SHARED.checks.map((each) => ({ ...each, source: pageFor(each.source) })), ...CHECKS],
  duration(leader) {
    const expel = leader.number('group_replication_member_expel_timeout')
    const atMs = 1_000 * (DETECTION_SECONDS + expel)
    return between(atMs - 1_000, atMs + 15_000, `group_replication_member_expel_timeout ${expel}`)
  },
}
