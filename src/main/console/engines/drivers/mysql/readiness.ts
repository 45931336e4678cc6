/** The readiness checks of MySQL and Group Replication, on top of those that it shares with MariaDB. */
import type { EngineReadiness } from '../../engine'
import { between, isSet, type Check, type Member } from '../../readiness'
import type { MariadbControl } from '../mariadb/operations/control'
import { READINESS as SHARED } from '../mariadb/readiness'
import { saveAll } from '../mariadb/readiness/checks'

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

const CHECKS: readonly Check[] = [
  {
    code: 'no-gtids',
    area: 'failover',
    of: ['gtid_mode'],
    when: (it, value) => value !== 'ON' && it.group.length > 1,
    harm: ['Replicas cannot find their place in the log of a new primary', '副本无法在新主库的日志中找到自己的位置'],
    fix: () =>
      ['-- each line on all members before the next', 'SET PERSIST enforce_gtid_consistency = ON;']
        .concat(['OFF_PERMISSIVE', 'ON_PERMISSIVE', 'ON'].map((mode) => `SET PERSIST gtid_mode = ${mode};`))
        .join('\n'),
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
    fix: '1',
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

export const READINESS: EngineReadiness<MariadbControl> = {
  ...SHARED,
  docs: 'https://dev.mysql.com/doc/refman/8.4/en/server-system-variables.html',
  checks: [...SHARED.checks.map((each) => ({ ...each, source: pageFor(each.source) })), ...CHECKS],
  duration(leader) {
    const expel = leader.number('group_replication_member_expel_timeout')
    const atMs = 1_000 * (DETECTION_SECONDS + expel)
    return between(atMs - 1_000, atMs + 15_000, `group_replication_member_expel_timeout ${expel}`)
  },
}
