/** The readiness checks of MySQL and Group Replication, on top of those that it shares with MariaDB. */
import { t } from '#core/base'
import type { EngineReadiness } from '../../engine'
import { between, isSet, linesOf, onEach, type Check, type Fix, type Member } from '../../readiness'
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
      t`Run under normal load until no error log shows new GTID consistency warnings. Statements that cause those warnings will fail after the next step.`,
    ],
  },
  { name: 'gtid_mode', value: 'OFF_PERMISSIVE', waits: [] },
  { name: 'gtid_mode', value: 'ON_PERMISSIVE', waits: [] },
  {
    name: 'gtid_mode',
    value: 'ON',
    waits: [
      t`Wait until Ongoing_anonymous_transaction_count has been 0 on every member.`,
      t`Then wait until every replica, including delayed ones, has applied all transactions without a GTID. A lagging replica will stop at the next step.`,
      t`Take a new backup: binary logs without GTIDs cannot be applied afterwards.`,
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
  if (next === undefined) return t`Enabling GTIDs involves all members, and one member’s settings are unknown.`
  const later = GTID_STEPS.slice(at + 1).flatMap(({ name, value, waits }) => [
    ...waits,
    t`then on all members: ${name} = ${value}`,
  ])
  const due = group.filter((each) => gtidStepOf(each) === at)
  return linesOf(
    t`Finish each step on all members before starting the next. Run the check again to get the next step’s commands.`,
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
    harm: t`After a failover, replicas will not be able to find their position in the new primary’s binary log`,
    fix: enableGtids,
    isFixAddressed: true,
    source: 'replication-mode-change-online-enable-gtids.html',
    onPromotion: 'differs',
  },
  {
    code: 'not-persisted',
    area: 'restart',
    of: ['not persisted'],
    when: isSet,
    title: t`Set at run time and not persisted on {members}: {value}`,
    harm: t`After a restart, the setting will revert to the value in the option file, or to the default`,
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
    harm: t`After a failover, commits will block until the new primary falls back to asynchronous replication`,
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
    harm: t`The next time the member tries to join, it will bootstrap a second group`,
    fix: 'OFF',
    source: GROUP,
  },
  {
    code: 'group-not-on-boot',
    area: 'restart',
    of: ['group_replication_start_on_boot'],
    when: inGroup('OFF'),
    harm: t`The member will not rejoin the group after a restart`,
    needs: t`The member’s group_replication_recovery channel needs stored credentials. Leave this setting off if a cluster manager starts the group.`,
    fix: 'ON',
    source: GROUP,
  },
  {
    code: 'no-autorejoin',
    area: 'failover',
    of: ['group_replication_autorejoin_tries'],
    when: inGroup('0'),
    harm: t`If the member is expelled, it will not rejoin automatically`,
    fix: '3',
    source: GROUP,
  },
  {
    code: 'stale-reads',
    severity: 'info',
    area: 'failover',
    of: ['group_replication_consistency'],
    when: inGroup('EVENTUAL'),
    harm: t`After a failover, the new primary will serve stale reads until it has applied its backlog`,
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
