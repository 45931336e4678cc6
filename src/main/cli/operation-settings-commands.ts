/** `quorate cluster mode`, `manager`, `operator` and `service`: what operations may do on a cluster. */
import path from 'node:path'
import { Argument, type Command } from 'commander'
import * as v from 'valibot'
import { needsApproval } from '#contract/approvals'
import type { ClusterInfo } from '#contract/clusters'
import {
  managerSettingSchema,
  MODES,
  serviceArguments,
  serviceFlag,
  serviceSchema,
  type ManagerStatus,
  type Mode,
  type NewLogin,
  type OperationSettings,
  type Service,
} from '#contract/operation-settings'
import type { MemberFactsReport } from '#contract/member-facts'
import { commandLine } from '#contract/receivers'
import { fail, filterByName, ok, type Result, THIS_MACHINE } from '#core/base'
import { engineOf } from '#console/engines'
import { verbatim } from '../terminal/screen'
import { clusterOutcome } from './attached-clusters'
import type { Context } from './context'
import { factLines, factsJson } from './member-facts'
import { defineCommand } from './define-command'
import { detectServices, type DetectFlags } from './detect-services'
import type { Intent } from './open-console'
import { must, failed, type Outcome } from './outcome'
import { engineTokenFile, secretFileOf, tokenFileOption } from './engine-token'
import { readPassword } from './password-file'
import { pasteable } from './pasteable'
import { isRemote } from './running-console'
import { acceptNewOption, allowCommandsOption, sshConfigOption, sshOptions } from './ssh-options'
import { useTunnels } from './tunnels'

interface Flags {
  readonly data: string
  readonly none?: boolean
}

interface OperatorFlags extends Flags {
  readonly user?: string
  readonly passwordFile?: string
  readonly tokenFile?: string
  readonly replicationUser?: string
  readonly replicationPasswordFile?: string
}

type CriticalFlags = Flags & { readonly approval?: boolean }
type ServiceFlags = Flags & DetectFlags & Partial<Service> & { readonly logFile?: string[]; readonly detect?: boolean }
type Member = { readonly id: string; readonly name: string; readonly endpoint: string }

const usageError = (message: string, hint: string): Outcome => failed({ code: 'usage', message, hint })

const runMode = async (context: Context, _cluster: string, mode: Mode | undefined): Promise<Outcome> => {
  const cluster = await context.cluster()
  const clusterId = cluster.id
  const settings = await (mode === undefined
    ? context.call('operations.settings', { clusterId })
    : context.call('operations.setMode', { clusterId, mode }))
  const meaning = settings.mode === 'operate' ? 'may change it' : 'does not change it'
  return clusterOutcome(`${cluster.name} is in ${settings.mode} mode: Quorate ${meaning}.`, cluster, {
    mode: settings.mode,
  })
}

function describeManager(cluster: string, { setting, manager, isOwn }: ManagerStatus): string {
  if (isOwn) return `${cluster} is managed by ${manager?.name ?? 'its engine'} itself, and Quorate operates through it.`
  if (setting === 'none') return `${cluster} is declared to have no manager: Quorate ignores any signs of one.`
  if (manager === null) return `Quorate detects no manager for ${cluster}.`
  const effect = manager.failsOver ? `fails over${manager.isOptIn ? ' if that is enabled' : ''}` : 'assigns fixed roles'
  return `${cluster} is managed by ${manager.name} (${manager.source}), which ${effect}.`
}

async function runManager(context: Context, _cluster: string, manager: string | undefined): Promise<Outcome> {
  const { issues } = v.safeParse(v.optional(managerSettingSchema), manager)
  if (issues) return usageError(issues[0].message, 'For example: quorate cluster manager CLUSTER Orchestrator')
  const cluster = await context.cluster('attached')
  const clusterId = cluster.id
  const status = await (manager === undefined
    ? context.call('operations.manager', { clusterId })
    : context.call('operations.setManager', { clusterId, manager }))
  return clusterOutcome(describeManager(cluster.name, status), cluster, { ...status })
}

async function runCritical(
  context: Context<CriticalFlags>,
  _cluster: string,
  mark: string | undefined,
): Promise<Outcome> {
  const { flags } = context
  if (mark === 'off' && flags.approval === true)
    return usageError('Only a critical cluster can require approval.', 'Use: on --approval')
  const isChange = mark !== undefined || flags.approval !== undefined
  const cluster = await context.cluster()
  const critical = mark === undefined ? cluster.critical || flags.approval === true : mark === 'on'
  const change = { clusterId: cluster.id, critical, ...(flags.approval !== undefined && { approval: flags.approval }) }
  if (isChange) await context.call('clusters.mark', change)
  const approval = needsApproval({ ...cluster, ...change })
  const rule = approval ? ' Changes need the approval of a second person.' : ''
  return clusterOutcome(`${cluster.name} is ${critical ? '' : 'not '}marked critical.${rule}`, cluster, {
    critical,
    approval,
  })
}

/** Returns undefined if neither a user nor a file is given. */
async function readLogin(
  flag: string,
  user: string | undefined,
  file: string | undefined,
  defaultPassword = '',
): Promise<Result<NewLogin | undefined>> {
  if (user === undefined && file === undefined) return ok(undefined)
  if (!user) return fail('usage', 'A login requires a user.', `Specify the user with ${flag} NAME.`)
  const password = await readPassword(file)
  if (!password.ok) return password
  return ok({
    user,
    password: password.value ?? defaultPassword,
    ...(file !== undefined && !isRemote() && { passwordFile: path.resolve(file) }),
  })
}

function loginsOutcome(cluster: ClusterInfo, settings: OperationSettings): Outcome {
  const { operatorUser, replicationUser, lacksSecret, isLocked, isInMemory } = settings
  const lines = [
    `Operations on ${cluster.name} use ${operatorUser === null ? 'the monitoring login' : `the login ${operatorUser}`}.`,
    replicationUser !== null && `A demoted primary replicates as ${replicationUser}.`,
    isLocked && 'The saved passwords are locked. Unlock them with `quorate unlock`.',
    lacksSecret
      ? 'A password is unavailable. Provide it again with --password-file or --replication-password-file.'
      : isInMemory &&
        'This console has no secret store, so it will lose the password when it stops. Provide the password in a regular file, which the console can read again after a restart.',
  ]
  return clusterOutcome(lines.filter(Boolean).join('\n'), cluster, {
    operator: { user: operatorUser, replicationUser, lacksSecret, isInMemory },
  })
}

const hasLogin = (flags: OperatorFlags): boolean =>
  (flags.user ??
    flags.passwordFile ??
    engineTokenFile(flags) ??
    flags.replicationUser ??
    flags.replicationPasswordFile) !== undefined

async function runOperator(context: Context<OperatorFlags>, environment: NodeJS.ProcessEnv): Promise<Outcome> {
  const { flags } = context
  const { user, replicationUser, replicationPasswordFile, none = false } = flags
  const setsLogin = hasLogin(flags)
  if (none && setsLogin) return usageError('--none removes both logins.', 'Specify either --none or a login.')
  const cluster = await context.cluster('attached')
  const engine = engineOf({ engine: cluster.kind })
  const file = must(secretFileOf(engine, flags))
  const defaultUser = file === undefined ? undefined : engine?.defaultUser
  const operator = must(await readLogin('--user', user ?? defaultUser, file, environment['QUORATE_PASSWORD']))
  const replication = must(await readLogin('--replication-user', replicationUser, replicationPasswordFile))
  const settings = await (none || setsLogin
    ? context.call('operations.setLogins', {
        clusterId: cluster.id,
        ...(none && { operator: null, replication: null }),
        ...(operator && { operator }),
        ...(replication && { replication }),
      })
    : context.call('operations.settings', { clusterId: cluster.id }))
  return loginsOutcome(cluster, settings)
}

/** Undefined: the commands stay as they are. Null: they are removed. */
function parseService(flags: ServiceFlags): Result<Partial<Service> | null | undefined> {
  const given = Object.entries({ ...flags, logFiles: flags.logFile, sshConfig: sshOptions(flags).sshConfig })
  const fields = Object.fromEntries(given.filter(([key, value]) => key in serviceSchema.entries && value !== undefined))
  const keys = Object.keys(fields)
  if (flags.detect)
    return flags.none || flags.host === '' || keys.some((key) => key !== 'host' && key !== 'sshConfig')
      ? fail(
          'usage',
          '--detect finds these settings automatically.',
          'Combine --detect only with --host, --yes and the SSH options.',
        )
      : ok(undefined)
  if (keys.length === 0) return ok(flags.none === true ? null : undefined)
  if (flags.none === true) return fail('usage', '--none removes the commands.', 'Specify either --none or commands.')
  if ((flags.stop === undefined) !== (flags.start === undefined))
    return fail(
      'usage',
      `--${flags.stop === undefined ? 'stop' : 'start'} is missing.`,
      'Specify --stop and --start together.',
    )
  const parsed = v.safeParse(
    v.object({ ...serviceSchema.entries, host: v.exactOptional(serviceSchema.entries.host) }),
    fields,
  )
  if (parsed.success) return ok(parsed.output)
  const [{ path: keyPath, type, message }] = parsed.issues
  const flag = serviceFlag(String(keyPath?.[0].key))
  return type === 'regex' ? fail('usage', `${flag} is invalid.`, message) : lacking(flag)
}

const lacking = (flag: string) =>
  fail(
    'usage',
    `${flag} is missing, empty or too long.`,
    `Specify at least --host (${THIS_MACHINE} for this machine), or use --detect.`,
  )

/** On the same host, what is not given stays. New commands replace the settings that they run with. */
function merged(before: Service | undefined, given: Service): Service {
  if (before?.host !== given.host) return given
  const replaced = [
    ...(given.stop === undefined ? [] : ['pgdata', ...(before.dataDir ? [] : ['sshConfig', 'binDir', 'runAs'])]),
    ...((given.pgdata ?? given.dataDir) ? ['pgdata', 'dataDir'] : []),
  ]
  return { ...Object.fromEntries(Object.entries(before).filter(([key]) => !replaced.includes(key))), ...given }
}

function findMember(members: readonly Member[], text: string, cluster: ClusterInfo): Result<Member> {
  const byId = members.filter(({ id }) => id === text)
  const [found, another] =
    byId.length > 0 ? byId : filterByName(members, text, (each) => [each.id, each.name, each.endpoint])
  const hint = `Specify one of ${members.map((each) => `${each.name} (${each.endpoint})`).join(', ')}.`
  if (found === undefined) return fail('not-found', `${cluster.name} has no member ${text}.`, hint)
  return another === undefined ? ok(found) : fail('usage', `Several members are called ${text}.`, hint)
}

function servicesOutcome(
  cluster: ClusterInfo,
  members: readonly Member[],
  { services }: OperationSettings,
  reports: readonly MemberFactsReport[] = [],
): Outcome {
  const reportOf = (id: string) => reports.find(({ nodeId }) => nodeId === id)
  const lines = members.map(({ id, name }) => {
    const service = services[id]
    const saved = service ? verbatim(commandLine(serviceArguments(service).flat())) : 'no host commands'
    return [`${name}: ${saved}`, ...factLines(reportOf(id))].join('\n')
  })
  return clusterOutcome(lines.join('\n'), cluster, {
    services: members.flatMap(({ id, name }) =>
      services[id] ? [{ member: { id, name }, ...services[id], ...factsJson(reportOf(id)) }] : [],
    ),
  })
}

/** The cluster's own SSH configuration is the default. */
async function withSshConfig({ attempt }: Context, clusterId: string, service: Service): Promise<Service> {
  const stored = await attempt('engines.target', { clusterId })
  const sshConfig = service.sshConfig ?? (stored.ok ? stored.value.target.sshConfig : undefined)
  return { ...service, ...(sshConfig !== undefined && { sshConfig }) }
}

/** Connects once, so that an unknown key or a rejected login shows now, and not in the middle of an operation. */
async function connectionWarning({ host, sshConfig }: Service, flags: ServiceFlags): Promise<Pick<Outcome, 'stderr'>> {
  if (host === THIS_MACHINE) return {}
  const tried = await useTunnels({ via: host, ...(sshConfig && { sshConfig }) }, flags, flags.data, () =>
    Promise.resolve(ok(null)),
  )
  if (tried.ok) return {}
  const { message, hint = '' } = tried.error
  return { stderr: `Warning: the host is saved, but cannot be reached now. ${message} ${hint}\n` }
}

async function runService(
  context: Context<ServiceFlags>,
  _cluster: string,
  memberName: string | undefined,
): Promise<Outcome> {
  const { flags } = context
  const parsed = must(parseService(flags))
  if (parsed !== undefined && memberName === undefined)
    return usageError('Host commands are set per member.', 'Specify the member after the cluster name.')
  const cluster = await context.cluster('attached')
  const clusterId = cluster.id
  const view = await context.call('clusters.view', { clusterId })
  const before = await context.call('operations.settings', { clusterId })
  const { expected } = view.moment
  const former = Object.keys(before.services).filter((id) => !expected.some((each) => each.id === id))
  const members = [...expected, ...former.map((id) => ({ id, name: id, endpoint: 'no longer a member' }))]
  const show = async (some: readonly Member[], settings = before): Promise<Outcome> =>
    servicesOutcome(cluster, some, settings, await context.call('operations.facts', { clusterId }))
  if (memberName === undefined) return flags.detect ? detectServices(context, cluster, undefined, flags) : show(members)
  const member = must(findMember(members, memberName, cluster))
  if (flags.detect) return detectServices(context, cluster, member.id, flags)
  if (parsed === undefined) return show([member])
  const own = before.services[member.id]
  const given = parsed && { ...parsed, host: parsed.host ?? own?.host ?? must<string>(lacking('--host')) }
  const service = given && (await withSshConfig(context, clusterId, merged(own, given)))
  // Scripts may pass a flag that has no effect, so the result names that flag, and the command succeeds.
  const saved = await context.call('operations.setService', {
    clusterId,
    nodeId: member.id,
    service,
    keepsUnused: true,
  })
  const outcome = await show([member], saved)
  if (!service || own?.daemon !== undefined) return outcome
  // A server reaches the host with its own SSH set-up, which this machine cannot test.
  const warning = isRemote() ? {} : await connectionWarning(service, flags)
  const isHostAlone = Object.keys(service).every((key) => key === 'host' || key === 'sshConfig')
  if (warning.stderr || !isHostAlone) return { ...outcome, ...warning }
  const detect = commandLine(['quorate', 'cluster', 'service', cluster.name, member.name, '--detect'])
  return {
    ...outcome,
    stderr: `Only the host is saved. To detect and approve its logs and commands, run: ${pasteable(detect)}\n`,
  }
}

const ANY_CLUSTER = ['<cluster>', 'name or id of a cluster'] as const
const CLUSTER = ['<cluster>', 'name or id of an attached cluster'] as const

const savesIfGiven = (_flags: unknown, [, value]: readonly unknown[]): Intent =>
  value === undefined ? 'reads' : 'saves'

export function operationSettingsCommands(environment: NodeJS.ProcessEnv): Command[] {
  return [
    defineCommand({
      name: 'mode',
      description: 'show or set whether Quorate may change a cluster; attached ones start read-only',
      intent: savesIfGiven,
      run: runMode,
    })
      .argument(...ANY_CLUSTER)
      .addArgument(new Argument('[mode]', 'default: show it').choices(MODES)),
    defineCommand({
      name: 'manager',
      description: 'show or declare which operator, failover manager or hosted service assigns member roles',
      intent: savesIfGiven,
      run: runManager,
    })
      .argument(...CLUSTER)
      .argument(
        '[manager]',
        'manager name, none to ignore any signs of a manager, or auto to detect it; default: show the current setting',
      ),
    defineCommand({
      name: 'critical',
      description:
        "show or set whether you must type the cluster's name to apply a plan that pauses writes or loses data",
      intent: (flags, words) => (flags.approval === undefined ? savesIfGiven(flags, words) : 'saves'),
      run: runCritical,
    })
      .argument(...ANY_CLUSTER)
      .addArgument(new Argument('[mark]', 'default: show it').choices(['on', 'off']))
      .option('--approval', 'also require `quorate approve` from a second person for every change')
      .option('--no-approval', 'stop requiring approval; this needs approval too'),
    defineCommand({
      name: 'operator',
      description: 'show or set the login for changes; without one, operations use the monitoring login',
      intent: (flags) => (flags.none || hasLogin(flags) ? 'saves' : 'reads'),
      run: (context: Context<OperatorFlags>) => runOperator(context, environment),
    })
      .argument(...CLUSTER)
      .option('--user <name>', 'the user that operations run as')
      .option('--password-file <file>', "file containing the user's password; default: QUORATE_PASSWORD")
      .addOption(tokenFileOption('file containing the token used for changes'))
      .option('--replication-user <name>', 'the user that a demoted primary replicates as')
      .option('--replication-password-file <file>', "file containing the replication user's password")
      .option('--none', 'remove both logins'),
    defineCommand({
      name: 'service',
      description: 'show, set or detect the SSH host of a member, with its unit, files and host commands',
      intent: (flags) => (flags.detect || flags.none || flags.host !== undefined ? 'saves' : 'reads'),
      run: runService,
    })
      .argument(...CLUSTER)
      .argument('[member]', 'id, name or address; default: show all')
      .option('--host <host>', 'the host in your SSH configuration that runs the member, or local:// for this machine')
      .option('--stop <command>', 'command that stops the member, and exits when it has stopped')
      .option('--start <command>', 'command that starts the member in the background, and exits')
      .option(
        '--detect',
        "detect and propose each member's host, then its unit or container, data directory and log files",
      )
      .option('--yes', 'with --detect: approve the hosts and the detected settings without a prompt')
      .option('--unit <unit>', "the member's systemd unit")
      .option('--container <name>', "the member's container")
      .option('--log-file <file>', 'a log file on the host; repeatable', (file, files: string[] = []) => [
        ...files,
        file,
      ])
      .option('--config-file <file>', "the member's configuration file on the host")
      .option('--data-dir <directory>', "the member's data directory on the host")
      .option('--pgdata <directory>', 'alias for --data-dir')
      .option('--bin-dir <directory>', "directory containing the engine's binaries")
      .option('--run-as <user>', 'the system user that owns the data')
      .option('--none', "remove the member's host access")
      .addOption(sshConfigOption())
      .addOption(acceptNewOption())
      .addOption(allowCommandsOption()),
  ]
}
