/** Adds a standby: a slot, a base backup into an empty directory, its own settings, and a start. */
import * as v from 'valibot'
import { joined, remedy, t } from '#core/base'
import { formatBytes } from '#core/observe'
import { shellQuote } from '#main/ssh/shell'
import { Sheet } from '#console/engines/readiness'
import type { AddHook, AddPart, Join } from '#console/operations/add/hook'
import { isListening } from '#console/operations/add/host'
import { startNewcomer } from '#console/operations/add/steps'
import { addressOf } from '#console/operations/repair/address'
import type { Target } from '#console/operations/repair/hook'
import { directoryOf, readHost, survey, type Survey } from '#console/operations/repair/host'
import { copyStep, describeSpace, NEW, rateOf } from '#console/operations/repair/replace-data'
import { HOST_TIMEOUT_MS, hostStep, provenCondition, sendsPassword } from '#console/operations/repair/steps'
import { OperationError, type Condition } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { json } from '../../columns'
import { formatConninfo, type Conninfo } from '../../conninfo'
import { readServer as readSettings } from '../../readiness/read'
import type { PostgresControl } from '../control'
import { directoriesInCommands } from '../data-directory'
import { privilegesCondition, REPLICATION } from '../privileges'
import { createSlotsStep, dropSlotsStep, type PgStep } from '../promotion-steps'
import { backupScript, copySize, rateOption, readSizes, type Sizes } from '../repair/basebackup'
import { connectionTo, exportPassword, findSource, readHistory, readSecrets, type Source } from '../repair/source'
import { hasCaughtUp, settingLine } from '../repair/steps'
import {
  allMembers,
  applicationNameOf,
  readMember,
  readResponding,
  readServer,
  type Member,
  type PgContext,
} from '../server'
import { listedCount } from '../sync-names'
import {
  CLAIM,
  discardCopy,
  emptyCondition,
  newTarget,
  portsFree,
  removeWork,
  unknownDirectory,
  type Site,
} from './directory'
import { copyOf, readOwnFiles, withRules } from './foreseen'
import { ownSettingsScript, type OwnSettings } from './settings'

interface Facts {
  readonly leader: Member
  readonly site: Site
  readonly source: Source
  readonly own: OwnSettings
  readonly found: Survey | null
  readonly sizes: Sizes
  readonly hasPassword: boolean
}

const NAME = /^[\w.-]{1,63}$/
/** One for the files, and one for the WAL. */
const BACKUP_SENDERS = 2
const SLOT_RELEASE = { timeoutMs: 90_000, intervalMs: 200 }
const PRIMARY = json(`select current_setting('listen_addresses') as "listensOn",
  (select count(*) > 2 from pg_tablespace) as "hasTablespaces",
  current_setting('max_wal_senders')::int - (select count(*)::int from pg_stat_replication) as "freeSenders"`)
const primarySchema = v.object({ listensOn: v.string(), hasTablespaces: v.boolean(), freeSenders: v.number() })

/** The first label of a host name, or all of an IP address. A port other than the primary's is added. */
function nameOf({ cluster, member, leader, request }: Join): string {
  const { host, port } = addressOf(cluster, member.id)
  const stem = /^[\d.]+$|:/.test(host) ? `standby_${host.replace(/\W/g, '_')}` : host.replace(/\..*/, '')
  return request.name ?? (port === addressOf(cluster, leader.id).port ? stem : `${stem}_${port}`).slice(-63)
}

/** A configuration outside the data directory, as on Debian, does not come with the copy. */
function ownConfigFile({ service }: Join, target: Target, leader: Member): string | undefined {
  const { config_file: primarys = '', data_directory: directory = '' } = leader.server.settings
  const file = service.configFile ?? (primarys.startsWith(`${directory}/`) ? undefined : primarys)
  return !file || file.startsWith(`${target.directory.replace(/\/+$/, '')}/`) ? undefined : file
}

const readOthers = (context: PgContext, { cluster, member, leader }: Join): Promise<Member[]> =>
  readResponding(
    context,
    allMembers(cluster).filter(({ id }) => id !== member.id && id !== leader.id),
  )

async function inspect(context: PgContext, join: Join): Promise<Facts> {
  const { cluster, member, service, usual } = join
  const [leader, control, name] = [
    await readMember(context, join.leader),
    context.control(join.leader.id),
    nameOf(join),
  ]
  if (!NAME.test(name))
    throw new OperationError({
      message: t`The name ${name} has other characters than letters, digits, dots, hyphens and underscores.`,
      advice: t`Choose another with ${remedy.flag('--name')}.`,
    })
  const others = await readOthers(context, join)
  const servers = [leader, ...others].map(({ server }) => server)
  const named = service.dataDir ?? directoriesInCommands(service)[0] ?? usual.dataDir
  if (named === undefined) throw unknownDirectory(join)
  const { host, port } = addressOf(cluster, member.id)
  const { systemId, versionNumber, settings } = leader.server
  const site = {
    directory: directoryOf(join, named),
    ports: [Number(port)],
    systemId,
    major: Math.floor(versionNumber / 10_000),
  }
  const target = newTarget(join, site)
  const configFile = ownConfigFile(join, target, leader)
  // A condition says why the directory is unfit. Until then, nothing in it counts as the standby's own.
  const unproven = { ...target, proof: 'is_empty || setting() { :; }' }
  const [primary, usualSource, found, sizes] = await Promise.all([
    control.read(PRIMARY, primarySchema),
    findSource(context, unproven, leader),
    survey(context, target).catch(() => null),
    readSizes(control),
  ])
  const slot = name.toLowerCase().replace(/\W/g, '_')
  const source = { ...usualSource, conninfo: { ...usualSource.conninfo, application_name: name }, slot }
  const isClustersName =
    others.length > 0 && servers.every((each) => each.settings.cluster_name === settings.cluster_name)
  const own = {
    ...{ host, port, slot, configFile },
    clusterName: isClustersName ? (settings.cluster_name ?? '') : name,
    syncNames: (others[0] ?? leader).server.settings.synchronous_standby_names ?? '',
    primaryListensOn: primary.listensOn,
  }
  return {
    leader,
    site,
    source,
    own,
    found,
    sizes,
    hasPassword: (await exportPassword(context, unproven, source)) !== '',
  }
}

const configurationCondition = (target: Target, file: string): Condition<PostgresControl> => ({
  code: 'configuration-found',
  text: t`${file} on ${target.service.host} configures a server in ${target.directory}`,
  timeoutMs: HOST_TIMEOUT_MS,
  async check(context) {
    const script = `file=${shellQuote(file)}; [ -r "$file" ] || exit 0
named=$(postgres -D "$(dirname "$file")" -c config_file="$file" -C data_directory) || exit
[ "$named" = "$(dirname "$file")" ] || [ "$(readlink -m "$named")" = "$dir" ] || fail "$file names the data directory $named."
echo found`
    if ((await readHost(context, target, script)).includes('found')) return null
    return {
      message: t`The configuration is outside the data directory, so it does not come with the copy, and ${file} on ${target.service.host} cannot be read.`,
      advice: t`Create the new server’s configuration files, and specify postgresql.conf with ${remedy.flag('--config-file')}.`,
    }
  },
})

const nameCondition = (join: Join, name: string): Condition<PostgresControl> => ({
  code: 'name-free',
  text: t`No other standby is named ${name}`,
  timeoutMs: HOST_TIMEOUT_MS,
  async check(context) {
    const [leader, others] = await Promise.all([readMember(context, join.leader), readOthers(context, join)])
    const taken = [
      ...[leader, ...others].map(({ server }) => applicationNameOf(server)),
      ...allMembers(join.cluster).map((each) => each.name),
      ...leader.server.consumers,
    ]
    if (!taken.some((each) => each.toLowerCase() === name.toLowerCase())) return null
    return { message: t`The name ${name} is taken.`, advice: t`Choose another with ${remedy.flag('--name')}.` }
  },
})

const tablespacesCondition = (leader: Member): Condition<PostgresControl> => ({
  code: 'no-tablespaces',
  text: t`${leader.name} has no tablespaces`,
  async check(context) {
    if (!(await context.control(leader.id).read(PRIMARY, primarySchema)).hasTablespaces) return null
    return {
      message: t`${leader.name} has tablespaces, which a copy would write outside the data directory.`,
      advice: t`Run pg_basebackup --write-recovery-conf on the new host yourself, and start the server. Quorate finds the new member by itself.`,
    }
  },
})

const roomCondition = ({ leader, source: { slot } }: Facts): Condition<PostgresControl> => ({
  code: 'room-for-standby',
  text: t`${leader.name} has a free replication slot, and ${BACKUP_SENDERS} free WAL senders`,
  async check(context) {
    const { slots, settings } = await readServer(context, leader)
    if (slots.some(({ name }) => name === slot))
      return {
        message: t`${leader.name} already has a slot ${slot}.`,
        advice: t`Drop the slot if nothing needs it, or choose another name with ${remedy.flag('--name')}.`,
      }
    const { freeSenders } = await context.control(leader.id).read(PRIMARY, primarySchema)
    const limit =
      slots.length >= Number(settings.max_replication_slots)
        ? 'max_replication_slots'
        : freeSenders < BACKUP_SENDERS && 'max_wal_senders'
    if (!limit) return null
    return {
      message: t`${limit} on ${leader.name} leaves no room for another standby.`,
      advice: t`Raise ${limit} on all members first.`,
    }
  },
})

const admitsCondition = (target: Target, { leader, source }: Facts): Condition<PostgresControl> => ({
  code: 'replication-admitted',
  text: t`${leader.name} admits replication from ${target.service.host}`,
  timeoutMs: HOST_TIMEOUT_MS,
  check: (context) =>
    readHistory(context, target, source, leader).then(
      () => null,
      (error: unknown) => (error instanceof OperationError ? error.explanation : Promise.reject(error as Error)),
    ),
})

/** The sender of a copy or a standby that has just ended may still hold the slot. */
const slotStep = ({ leader, source: { slot } }: Facts): PgStep => ({
  ...createSlotsStep(leader, [slot]),
  id: 'create-slot',
  title: t`Create the slot ${slot} on ${leader.name}`,
  timeoutMs: SLOT_RELEASE.timeoutMs + HOST_TIMEOUT_MS,
  async undo(context) {
    const isReleased = async (): Promise<boolean> =>
      !(await readServer(context, leader)).slots.some(({ name, isActive }) => name === slot && isActive)
    await waitUntil(isReleased, { ...SLOT_RELEASE, signal: context.signal })
    await dropSlotsStep(leader, [slot]).send?.(context)
  },
})

/** PG_VERSION comes last: without it, nothing starts the server with its source's settings. */
function installStep(target: Target, { leader, site, source, own }: Facts): PgStep {
  const assign = (secrets: Conninfo): string =>
    `conninfo=${settingLine('primary_conninfo', formatConninfo({ ...source.conninfo, ...secrets }))}`
  const script = `${NEW}; [ -d "$new" ] || [ -e "$work/claimed" ] || fail "$new is gone."
${CLAIM}
[ -e "$new/PG_VERSION" ] || exit 0
${portsFree(site)}
mkdir -p "$dir"; unbar; entries "$new" ! -name PG_VERSION -exec mv -n -t "$dir" {} +
${ownSettingsScript(own, leader.server)}
sync -f "$dir"; mv "$new/PG_VERSION" "$dir"; rm -rf "$new"; sync -f "$dir"`
  return hostStep(target, {
    id: 'configure',
    title: t`Make ${target.member.name} a standby of ${leader.name}, with its own settings`,
    script,
    command: `${assign({})} # and any password\n${script}`,
    secrets: async (context) => assign(await readSecrets(context, target, source)),
    undo: (context) => discardCopy(context, target, site),
  })
}

function plan(join: Join, facts: Facts): AddPart<PostgresControl, Sheet> {
  const [{ member, request }, { leader, site, source, found, sizes, own }] = [join, facts]
  const [target, { bytes }, name] = [newTarget(join, site), copySize(sizes), nameOf(join)]
  const { settings, timeline, versionNumber } = leader.server
  const copy = copyStep<PostgresControl>(target, bytes, {
    bytes,
    secrets: (context) => exportPassword(context, target, source),
    script: backupScript(connectionTo(source), `--slot=${source.slot} ${rateOption(rateOf(request))}`),
  })
  const isUp = async (context: PgContext): Promise<boolean> => {
    const state = await context.control(member.id).state()
    if (state !== 'primary') return state === 'standby' || state === 'unavailable' || state === 'rejecting'
    throw new OperationError({
      message: t`${member.name} is running as a second primary, from a directory other than ${site.directory}.`,
      advice: t`Correct its start command, and make a new plan.`,
    })
  }
  return {
    summary: joined(
      t`${member.name} becomes a standby of ${leader.name}, named ${name}, with a copy of about ${formatBytes(sizes.data)} in ${site.directory}.`,
      found ? describeSpace(found, bytes) : undefined,
    ),
    undo: t`Until the standby has caught up, a rollback stops it, and removes its copy and its slot.`,
    warnings: [
      ...(facts.hasPassword ? [sendsPassword(join, source.conninfo['user'] ?? '')] : []),
      ...(listedCount(settings.synchronous_standby_names ?? '', [name]) > 0
        ? [t`synchronous_standby_names matches ${name}, so commits may wait for it once it has caught up.`]
        : []),
      ...(settings.archive_mode === 'always' && own.configFile === undefined
        ? [t`archive_mode is always, so the standby will run the primary’s archive command too.`]
        : []),
    ],
    conditions: [
      emptyCondition(target, site),
      provenCondition(target),
      ...(own.configFile === undefined ? [] : [configurationCondition(target, own.configFile)]),
      nameCondition(join, name),
      tablespacesCondition(leader),
      roomCondition(facts),
      admitsCondition(target, facts),
      privilegesCondition([leader], [REPLICATION], versionNumber),
    ],
    steps: [
      slotStep(facts),
      {
        ...copy,
        async undo(context) {
          await copy.undo?.(context)
          await removeWork(context, target)
        },
      },
      installStep(target, facts),
      startNewcomer(join, target, { isUp }),
    ],
    isJudgedLast: true,
    async foresee(context, members) {
      if (await isListening(context, join)) {
        const sheet = new Sheet()
        await readSettings(context.control(member.id), sheet, { isLeader: false, operatorUser: null })
        return { sheet }
      }
      const files = own.configFile === undefined ? null : await readOwnFiles(context, target, own.configFile)
      const sheet = copyOf(members.leader.sheet, files?.settings ?? {}, {
        'standby name': name,
        cluster_name: own.clusterName,
        primary_slot_name: own.slot,
        synchronous_standby_names: own.syncNames,
      })
      return withRules(context, sheet, files?.rules ?? null, members, settings.data_directory ?? '')
    },
    files: { dataDir: site.directory, ...(own.configFile && { configFile: own.configFile }) },
    async hasCaughtUp(context) {
      // It admits nobody until it has replayed the WAL of its copy.
      if ((await context.control(member.id).state()) === 'unavailable') {
        const status = await readHost(context, target, 'sed -n 8p "$dir/postmaster.pid" || :')
        if (status.includes('starting')) return false
      }
      return hasCaughtUp(context, member, leader, timeline)
    },
    cleanUp: (context) => removeWork(context, target),
  }
}

export const addHook: AddHook<PostgresControl, Facts> = {
  inputs: { dataDir: 'optional', name: 'optional', maxRate: 'optional' },
  inContainer: (leaderHost) =>
    t`Its entrypoint must copy the primary into an empty data directory, instead of running initdb: \`pg_basebackup -h ${leaderHost} -U USER -D "$PGDATA" -R -C -S NAME\`.`,
  inspect,
  plan,
}
