/** The readiness checks of Patroni, on top of those of PostgreSQL. */
import * as v from 'valibot'
import { commandLine } from '#contract/receivers'
import { t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { EngineReadiness } from '../../engine'
import { parseBoundedJson } from '../../polling/bounded-json'
import {
  ALL_SETTINGS,
  assigned,
  between,
  HARMS,
  isShared,
  listOf,
  named,
  NEEDS,
  spelledOut,
  type Check,
  type Fix,
  type Line,
  type Member,
} from '../../readiness'
import { RELOAD } from '../postgres/alter-system'
import { fileOf, isAltered } from '../postgres/readiness/assign'
import {
  DERIVED,
  EXPECTED,
  ROLE_BOUND,
  MISSING_SLOT,
  RULES,
  serverChecks,
  STANDBY_LIMITS,
} from '../postgres/readiness/checks'
import { readCatalog } from '../postgres/readiness/catalog'
import { readServer } from '../postgres/readiness/read'
import { isVersionAtLeast } from '../../versions'
import { commitsWaitOn, foresee, FORESEEN, isOn, NEVER_SYNCHRONOUS, synchronousCandidates } from './foresee'
import type { PatroniControl } from './operations/control'
import { APPLICATION_NAME_MAX } from './operations/members'
import { CATALOGUE, DEFAULT_LAG_BYTES, TTL_MIN, USABLE_LAG_BYTES } from './operations/own-settings'
import { isNeverSynchronous } from './promotion'

const page = (name: string): string => `https://patroni.readthedocs.io/en/latest/${name}.html`
const DYNAMIC = page('dynamic_configuration')
/** Patroni passes these on the command line, with their values from the DCS. */
const GLOBAL = named(`${STANDBY_LIMITS} max_replication_slots wal_level wal_log_hints track_commit_timestamp`)
const DEFAULTS = {
  ttl: 30,
  loop_wait: 10,
  retry_timeout: 10,
  maximum_lag_on_failover: DEFAULT_LAG_BYTES,
  failsafe_mode: false,
  check_timeline: false,
  synchronous_mode: false,
  synchronous_mode_strict: false,
  synchronous_node_count: 1,
  postgresql: { use_pg_rewind: false, use_slots: true },
}

const edit = (...pairs: readonly string[]): string =>
  `patronictl edit-config --force ${pairs.map((each) => `-s ${shellQuote(each)}`).join(' ')}`
const patronictl = (verb: string, it: Member, flag: string): string =>
  commandLine(['patronictl', verb, it.get('scope') ?? '', it.name, flag])
const restart = (it: Member): Line[] => [
  ...(it.isLeader
    ? [t`Restart the standbys first. This restart stops writes, unless you switch over beforehand.`]
    : []),
  patronictl('restart', it, '--pending'),
]
const locally = (it: Member, key: string, value: string): Line[] => [
  t`in its patroni.yml: ${key}: ${value}`,
  patronictl('reload', it, '--force'),
]
const isOff = (_: Member, value: string): boolean => !isOn(value)
/** Such a version has no failsafe mode, and ignores the settings that say `primary`. */
const isBefore3 = (it: Member): boolean => !isVersionAtLeast(it.get('patroni version') ?? '3', '3')
const leastTtl = (it: Member): number => it.number('patroni.loop_wait') + 2 * it.number('patroni.retry_timeout')

const REMOVES_DATA = t`If a former primary cannot be rewound, Patroni deletes its data directory, including its unreplicated writes`

function assign(name: string, value: string, it: Member): Fix {
  if (name.startsWith('patroni.')) {
    const own = name.slice('patroni.'.length)
    return assigned(name, value, it, edit(`${isBefore3(it) ? own.replace(/^primary_/, 'master_') : own}=${value}`))
  }
  if (name === 'listen_addresses')
    return t`Patroni takes this value from postgresql.listen in patroni.yml. Change it there, and restart the member.`
  const key = `postgresql.parameters.${name}`
  const inStore = it.get(`patroni.${key}`)
  const { isStatic, saved, value: running } = it.sheet.setting(name) ?? {}
  const then = isStatic && running !== value ? restart(it) : []
  const inAll = assigned(name, value, it, [edit(`${key}=${JSON.stringify(value)}`), ...then])
  if (GLOBAL.test(name)) {
    if (isAltered(it, name)) return [`ALTER SYSTEM RESET ${name};`, RELOAD]
    if (inStore === value && running !== value) return then
    if (name === 'wal_log_hints') return inAll
    return t`Patroni takes ${name} from the dynamic configuration. After raising it there, restart the standbys first; after lowering it, restart the primary first.`
  }
  const file = fileOf(it, name)
  // Patroni rewrites postgresql.conf, and no other file.
  if (file !== undefined && !file.endsWith('/postgresql.conf')) return spelledOut(RULES.assign(name, value, it))
  // A value that only some members have comes from their own files, which override the store.
  if (!isShared(it, name) || saved !== undefined || (file !== undefined && !inStore))
    return [...locally(it, key, JSON.stringify(value)), ...then]
  return inAll
}

const enableSynchronousMode = (it: Member): Fix =>
  synchronousCandidates(it).length > 0
    ? assign('patroni.synchronous_mode', 'true', it)
    : t`First add or start a standby that does not have the tag nosync.`

/** The standbys that stream from the leader, and that Patroni would both make synchronous and promote. */
const confirming = (leader: Member): Member[] =>
  synchronousCandidates(leader).filter(
    (each) =>
      !isOn(each.get('tags.nofailover')) &&
      listOf(leader.get('streaming')).includes(each.name.slice(0, APPLICATION_NAME_MAX)),
  )

const CHECKS: readonly Check[] = [
  {
    code: 'ttl-too-short',
    area: 'failover',
    of: ['patroni.ttl', 'patroni.loop_wait', 'patroni.retry_timeout'],
    when: (it, value) => Number(value) < leastTtl(it),
    title: t`ttl is below loop_wait + 2 × retry_timeout`,
    harm: t`The leader key can expire while the primary is running, unless Patroni lowers loop_wait and retry_timeout`,
    fix: (it) => assign('patroni.ttl', String(Math.max(TTL_MIN, leastTtl(it))), it),
    source: DYNAMIC,
  },
  {
    code: 'no-failsafe',
    severity: 'info',
    area: 'failover',
    of: ['patroni.failsafe_mode'],
    when: (it, value) => !isBefore3(it) && isOff(it, value),
    title: t`failsafe_mode is off`,
    harm: t`A DCS outage would demote the primary`,
    needs: t`Each member must be able to reach the REST API of all others.`,
    fix: 'true',
    source: page('dcs_failsafe_mode'),
  },
  {
    code: 'rewind-off',
    area: 'failover',
    of: ['patroni.postgresql.use_pg_rewind'],
    when: isOff,
    title: t`use_pg_rewind is off in the dynamic configuration`,
    harm: t`After a failover, a diverged former primary cannot rejoin, or has its data deleted and copied again`,
    needs: t`pg_rewind needs wal_log_hints or data checksums. A rewind discards the former primary’s unreplicated writes.`,
    fix: 'true',
    source: DYNAMIC,
  },
  {
    code: 'removes-after-failed-rewind',
    area: 'durability',
    of: ['patroni.postgresql.remove_data_directory_on_rewind_failure'],
    when: (_, value) => isOn(value),
    title: t`remove_data_directory_on_rewind_failure is on`,
    harm: REMOVES_DATA,
    fix: 'false',
    source: page('yaml_configuration'),
  },
  {
    code: 'removes-diverged',
    area: 'durability',
    of: ['patroni.postgresql.remove_data_directory_on_diverged_timelines'],
    when: (_, value) => isOn(value),
    title: t`remove_data_directory_on_diverged_timelines is on`,
    harm: REMOVES_DATA,
    fix: 'false',
    source: page('yaml_configuration'),
  },
  {
    code: 'slots-off',
    area: 'restart',
    of: ['patroni.postgresql.use_slots'],
    when: (it, value) => !isOn(value) && !it.group.some((each) => each.get('restore_command')),
    title: t`use_slots is off`,
    harm: t`A standby that falls behind by more than wal_keep_size needs a full copy`,
    needs: NEEDS.disk,
    fix: 'true',
    source: DYNAMIC,
  },
  {
    code: 'slow-crash-failover',
    severity: 'info',
    area: 'failover',
    of: ['patroni.primary_start_timeout'],
    when: (_, value) => Number(value) > 60,
    title: t`primary_start_timeout is {value} s`,
    harm: t`If PostgreSQL crashes while Patroni keeps running, a failover can be delayed for the whole timeout`,
    fix: '60',
    source: DYNAMIC,
  },
  {
    code: 'asynchronous',
    severity: 'info',
    area: 'durability',
    of: ['patroni.synchronous_mode'],
    when: isOff,
    title: t`Replication is asynchronous`,
    harm: HARMS.asynchronous,
    needs: t`After this change, each commit will wait for a standby, and only that standby can be promoted.`,
    fix: enableSynchronousMode,
    source: page('replication_modes'),
  },
  {
    code: 'unmanaged-synchronous',
    area: 'durability',
    of: ['synchronous_standby_names', 'patroni.synchronous_mode'],
    // Patroni clears its own list when a plan turns the mode off.
    when: (it, value) =>
      value !== '' &&
      !isOn(it.get('patroni.synchronous_mode') ?? 'on') &&
      !isOn(it.get('running patroni.synchronous_mode')),
    title: t`synchronous_standby_names is set on {members} without synchronous_mode`,
    harm: t`Patroni may promote a standby that lacks acknowledged commits`,
    fix: enableSynchronousMode,
    source: page('replication_modes'),
    onPromotion: 'differs',
  },
  {
    code: 'synchronous-unconfirmed',
    area: 'durability',
    of: ['patroni.synchronous_mode', 'patroni.synchronous_node_count'],
    when: (it, value) =>
      it.isLeader && isOn(value) && confirming(it).length < (it.number('patroni.synchronous_node_count') || 1),
    title: t`{members} has fewer synchronous standbys than synchronous_mode needs`,
    harm: t`Commits are confirmed by fewer standbys, or hang with synchronous_mode_strict`,
    fix: t`First add or start a standby that does not have the tag nosync.`,
    source: page('replication_modes'),
  },
  {
    code: 'lag-limit',
    area: 'failover',
    of: ['patroni.maximum_lag_on_failover'],
    when: (it, value) =>
      !isOn(it.get('patroni.synchronous_mode')) && (Number(value) < USABLE_LAG_BYTES || Number(value) > 2 ** 30),
    title: t`maximum_lag_on_failover is {value} bytes`,
    harm: t`A failover may lose that much WAL, and standbys with more lag are not promoted`,
    fix: String(DEFAULT_LAG_BYTES),
    source: DYNAMIC,
  },
  {
    code: 'delayed-candidate',
    area: 'failover',
    of: ['recovery_min_apply_delay', 'tags.nofailover'],
    when: (it, value) =>
      value !== '0' && !it.isLeader && !isOn(it.get('tags.nofailover')) && it.number('tags.failover_priority') > 0,
    harm: t`Patroni may promote this standby, and writes would then wait until it has replayed its WAL`,
    fix: (it) => locally(it, 'tags.nofailover', 'true'),
    source: page('yaml_configuration'),
    onPromotion: 'differs',
  },
  {
    code: 'pending-restart',
    area: 'restart',
    of: ['pending_restart'],
    when: (it, value) => value === 'true' && ![...it.sheet.settings.values()].some(({ saved }) => saved !== undefined),
    harm: t`The next restart will change the member’s settings`,
    needs: t`First check that the pending values are intended; patronictl list shows them.`,
    fix: restart,
    source: page('patroni_configuration'),
  },
  {
    ...MISSING_SLOT,
    fix: t`Use patronictl edit-config to add the slot under slots, with type: logical and the database and plugin that pg_replication_slots shows on the primary.`,
    source: DYNAMIC,
  },
]

export const READINESS: EngineReadiness<PatroniControl> = {
  ...RULES,
  catalogue: CATALOGUE,
  certificate: { file: 'ssl_cert_file', directory: 'data_directory' },
  checks: [...serverChecks(assign), ...CHECKS],
  expected: named(`${EXPECTED} patroni.* tags.*`),
  // Patroni writes its recovery_conf only on standbys.
  roleBound: named(
    `${ROLE_BOUND} recovery_target* (restore|recovery_end|archive_cleanup)_command promote_trigger_file`,
  ),
  isAutomatic: (name, get) =>
    DERIVED.test(name) || (name === 'synchronous_standby_names' && isOn(get('patroni.synchronous_mode'))),
  comment: (commands) => (commands.some((each) => each.startsWith('patronictl')) ? '#' : '--'),
  assign,
  foresee,
  commitsWaitOn,
  // The lease was renewed up to two loops ago. The race and the promotion follow its end.
  duration(leader) {
    const ttlMin = isVersionAtLeast(leader.get('patroni version') ?? '', '3.2') ? TTL_MIN : 0
    const [ttl, loop] = [Math.max(ttlMin, leader.number('patroni.ttl')), leader.number('patroni.loop_wait')]
    const min = Math.max(ttl - 2 * loop, Math.min(7, ttl / 2))
    return between(1_000 * min, 1_000 * Math.min(ttl + 7, min + ttl), `ttl ${ttl}, loop_wait ${loop}`)
  },
  async read({ control, access, observation, ...source }, sheet) {
    const status = await control.status()
    const { tags, pending_restart: isPending, patroni } = status
    sheet.note(NEVER_SYNCHRONOUS, isNeverSynchronous(status, tags))
    const streaming = status.replication.filter(({ state }) => state === 'streaming')
    sheet.note('streaming', streaming.map((each) => each.application_name).join(', '))
    sheet.setAll('tags', tags)
    sheet.prefixes.push('tags.')
    sheet.note('patroni version', patroni.version)
    sheet.note('scope', patroni.scope)
    sheet.note('pending_restart', isPending)
    await sheet.attempt({ code: 'dcs', title: t`The dynamic configuration`, grant: null }, async () => {
      const config = v.parse(v.record(v.string(), v.unknown()), parseBoundedJson(await control.config()))
      sheet.setAll('patroni', { ...DEFAULTS, primary_start_timeout: config['master_start_timeout'] ?? 300 })
      sheet.setAll('patroni', config)
      sheet.prefixes.push('patroni.')
      for (const name of FORESEEN) sheet.note(`running ${name}`, sheet.setting(name)?.value ?? '')
    })
    const grant = "CREATE ROLE quorate LOGIN PASSWORD '<PASSWORD>' IN ROLE pg_monitor; -- attach with --db-user quorate"
    await sheet.attempt({ ...ALL_SETTINGS, grant: access.dbAuth ? null : grant }, () =>
      control.inDatabase(observation.clientAddress, (database) => readServer(database, sheet, source)),
    )
  },
  async readCatalog({ control, observation, isLeader }, sheet, settings) {
    if (settings.gaps.some(({ isUnread }) => isUnread)) return
    await control.inDatabase(observation.clientAddress, (database) => readCatalog(database, sheet, isLeader))
  },
}
