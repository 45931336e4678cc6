/** Reads on a member's host the options with which its server would start. */
import path from 'node:path'
import type { Deployment } from '#contract/deployment'
import { t, TextError } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Startup } from '#console/hosts/places/place'
import { askOrNull } from '#console/operations/members'
import type { ClusterSnapshot } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { besideServer, roleInEnvironment, type LaunchReader } from '#console/operations/deployment'
import type { SqlContext } from './control'
import { readColumn, respondsIn, type Member } from './state'

export interface StartMode {
  /** Null if it is unknown. */
  readonly isReadOnly: boolean | null
  /** The option that decides it, and where it is set. Empty if none is set. */
  readonly setting: string
  /** It is known to load persisted variables. */
  readonly loadsPersisted: boolean
}
export const UNKNOWN_MODE: StartMode = { isReadOnly: null, setting: '', loadsPersisted: false }

export interface Option {
  readonly value: string
  /** A file, or the program whose command line has it. */
  readonly origin: string
}
/** With its name, and its line as it is written in a file. */
type Listed = readonly [name: string, option: Option & { readonly line?: string }]
/** By name, with underscores and without prefixes such as `loose`. */
export type Options = ReadonlyMap<string, Option>

/** Runs a script on the host, and returns its lines. Throws if it fails. */
export type Run = (script: string) => Promise<string[]>

export interface Launch {
  readonly program: string
  readonly args: readonly string[]
  readonly environment: Readonly<Record<string, string>>
}

interface LaunchSources {
  readonly start: string
  readonly configFile?: string
  readonly deployment?: Deployment
  readonly pidFile: string | null
}

/** In a start command or an environment, these form a new Galera cluster. The variables are Bitnami's. */
export const BOOTSTRAP_COMMAND =
  /(galera|wsrep)[_-]new[_-]cluster|MARIADB_GALERA_(CLUSTER_BOOTSTRAP|FORCE_SAFETOBOOTSTRAP)=['"]?(yes|true|1)\b/i
/** So does this cluster address. */
export const NO_PEERS = /^gcomm:\/\/,*(\?|$)/
const ADDRESS_VARIABLE = 'MARIADB_GALERA_CLUSTER_ADDRESS'

const READ_TIMEOUT_MS = 4_000
/** The shell truncates longer output. */
const OUTPUT_CHARACTERS_MAX = 16_000
/** By default, only these options leave the host: others may hold passwords. */
const RELEVANT = `[a-z_-]*(${[
  'read_only|defaults|persisted_globals|datadir|init_file|server_id|port[[:space:]=]|event_scheduler',
  'log_bin|sync_binlog|at_trx_commit|_dir|data_file_path|wsrep_on|cluster_address|new_cluster|bootstrap_group',
  'innodb_page_size|lower_case_table|encrypt_tables|tmpdir|secure_file_priv',
  'offline_mode|wsrep_desync|wsrep_reject_queries|replicate_|log_slave_updates|log_replica_updates|relay_log',
]
  .join('|')
  .replaceAll('_', '[_-]')})`
const VARIABLES = '(HOME|PWD|(MYSQL|MARIADB)_(HOME|GROUP_SUFFIX))='

/** Only the server's user may read its PID file. To others, the only server on the host that has the file will do. */
const processScript = (pidFile: string, names: string): string => `file=${shellQuote(pidFile)}
pid=$(try cat "$file") || { [ -d "\${file%/*}" ] && pid=$(grep -lsxE 'mariadbd|mysqld' /proc/[0-9]*/comm | cut -d/ -f3); }
grep -sxE 'mariadbd|mysqld' "/proc/$pid/comm" && [ -r "/proc/$pid/cmdline" ] || exit 1
tr '\\0' '\\n' <"/proc/$pid/cmdline" | grep -E '^--${names}'
try cat "/proc/$pid/environ" | tr '\\0' '\\n' | grep -E '^${VARIABLES}' || true`

/**
 * Prints `FILE<tab>LINE` for groups and options, in the order in which the server reads them. With `ownFile`,
 * `FILE<tab>!end` follows each file that was asked for, and stands where each included folder would have that file.
 */
const showFile = (names: string, ownFile?: string): string => `show() (
  if ! content=$(try cat "$1"); then LC_ALL=C ls -dL "$1" 2>&1 | grep -q 'No such file'; exit; fi
  [ "$2" -le 10 ] || exit 1
  # The server ignores a file that everybody may write.
  case $(try ls -lL "$1") in -???????w*) exit ;; esac
  printf '%s\\n' "$content" | tr -d '\\r' | grep -E '^[[:space:]]*(\\[|!include|${names})' | while read -r word rest; do
    case $word:$rest in
      '!include:/'*) show "$rest" $(($2 + 1)) ;;
      '!includedir:/'*) names=$(try ls -A "$rest") && printf '%s\\n' "$names"${ownFile ? ` ${ownFile}` : ''} | grep '\\.cnf$' | LC_ALL=C sort${ownFile ? ' -u' : ''} |
        while read -r name; do ${ownFile ? `! printf '%s\\n' "$names" | grep -qxF -- "$name" || ` : ''}show "\${rest%/}/$name" $(($2 + 1)) || exit 1; ${ownFile ? `[ "$name" != ${ownFile} ] || printf '%s\\t!end\\n' "\${rest%/}/$name"; ` : ''}done ;;
      '!'*) false ;;
      *) printf '%s\\t%s %s\\n' "$1" "$word" "$rest" ;;
    esac || exit 1
  done${ownFile ? ` && { [ "$2" != 0 ] || printf '%s\\t!end\\n' "$1"; }` : ''}
)`

/** Defines `try`, which repeats a failed read with sudo only where the start command uses that too. */
export const preambleFor = (start: string): string =>
  `try() { "$@" 2>/dev/null${/\bsudo\b/.test(start) ? ' || sudo -n "$@" 2>/dev/null' : ''}; }`

function parseOption(line: string, origin: string): [string, Option] {
  const [, key = '', given = 'ON'] = /^(?:--)?([\w-]+)\s*(?:=(.*))?/.exec(line) ?? []
  const [, prefix, name = ''] = /^(?:loose_)?(?:(skip|disable)_|enable_)?(.*)/.exec(key.replaceAll('-', '_')) ?? []
  const value = given.trim().replace(/^(['"])(.*)\1$/, '$2')
  return [name, { value: prefix === undefined ? value : value === '0' ? 'ON' : 'OFF', origin }]
}

/** Null for a value that is neither. MariaDB 12 has further values that mean "on". */
export const isOn = ({ value }: Option): boolean | null =>
  /^(1|on|true|no_lock\w*)$/i.test(value) || (/^(0|off|false)$/i.test(value) ? false : null)

/** Returns the mode that the option `name` gives. */
export function modeBy(options: Options, name: string): StartMode {
  const option = options.get(name)
  if (option === undefined) return { ...UNKNOWN_MODE, isReadOnly: false }
  return { ...UNKNOWN_MODE, isReadOnly: isOn(option), setting: `${name}=${option.value} (${option.origin})` }
}

/** Returns null unless the start command runs the server itself, with literal arguments. */
function launchIn(start: string): Omit<Launch, 'environment'> | null {
  const [, program, rest = ''] =
    /(?:^|[\s/'"])((?:mariadbd|mysqld)(?:[_-]safe)?)['"]?\s+(['"]?--\w[^;&|<>)]*)/.exec(start) ?? []
  const args = (rest.match(/(?:[^\s'"]|'[^']*'|"[^"]*")+/g) ?? []).map((word) => word.replace(/['"]/g, ''))
  return program === undefined || /\b(systemctl|docker|podman|kubectl)\b/.test(start) || /[$`\\~]/.test(rest)
    ? null
    : { program, args }
}

/** Bitnami's entrypoint decides by its variables, and overwrites the cluster address in the option file. */
function bootstrapInEnvironment({ environment, script }: Startup): Pick<Deployment['launch'], 'bootstrapsBy'> {
  const variables = [...environment].map(([name, value]) => `${name}=${value}`)
  const [setting] = BOOTSTRAP_COMMAND.exec(variables.filter((each) => /^(MARIADB|MYSQL)_/.test(each)).join('\n')) ?? []
  if (setting !== undefined) return { bootstrapsBy: setting }
  const address = environment.get(ADDRESS_VARIABLE)
  if (!address) return {}
  if (NO_PEERS.test(address)) return { bootstrapsBy: `${ADDRESS_VARIABLE}=gcomm://` }
  // A script may add the option under conditions that cannot be evaluated here.
  return BOOTSTRAP_COMMAND.test(script) ? {} : { bootstrapsBy: null }
}

/** The official entrypoints pass their arguments on to the server. What any other script passes is unknown. */
export const readContainerLaunch: LaunchReader = (startup) => {
  const role = roleInEnvironment(startup, 'MYSQL', 'MARIADB')
  const [command] = /^\S*entrypoint\.sh (?:mysqld|mariadbd|--).*/.exec(startup.script) ?? []
  if (command === undefined) return { options: '', ...(role && { role }), ...bootstrapInEnvironment(startup) }
  const relevant = new RegExp(`^--${RELEVANT.replace('[:space:]', '')}`)
  return {
    options: [
      'mysqld',
      ...command.split(' ').filter((word) => relevant.test(word) || BOOTSTRAP_COMMAND.test(word)),
    ].join(' '),
    dataDirectory: /--datadir=(\/\S+)/.exec(command)?.[1] ?? '/var/lib/mysql',
    initialisesWithout: 'mysql',
  }
}

/** The command line of the running server stands for that of a service manager. */
export async function readLaunch(
  run: Run,
  { start, configFile, deployment, pidFile }: LaunchSources,
  names = RELEVANT,
): Promise<Launch> {
  const [program, ...lines] = pidFile === null ? [] : await run(processScript(pidFile, names)).catch(() => [])
  const environment = Object.fromEntries(
    lines.filter((line) => !line.startsWith('--')).map((line) => line.split(/=(.*)/, 2) as [string, string]),
  )
  const literal = launchIn(start)
  if (literal !== null) return { ...literal, environment }
  if (program !== undefined) return { program, args: lines.filter((line) => line.startsWith('--')), environment }
  const [server, ...args] = deployment?.launch.options.split(' ') ?? []
  if (server) return { program: server, args, environment }
  if (configFile !== undefined) return { program: '', args: [`--defaults-file=${configFile}`], environment }
  // The units of the packages pass no options.
  if (/\b(systemctl start (\S+\.socket )*(mariadb|mysqld?)(\.service)?|service (mariadb|mysqld?) start)$/.test(start))
    return { program: '', args: [], environment }
  throw new TextError(t`The server’s command line is unknown`)
}

function filesOf(given: Options, { environment }: Launch): string[] {
  if (given.has('no_defaults')) return []
  const { HOME, PWD = '', MYSQL_HOME, MARIADB_HOME: serverHome = MYSQL_HOME } = environment
  const [only, extra] = [given.get('defaults_file')?.value, given.get('defaults_extra_file')?.value]
  const usual = [
    '/etc/my.cnf',
    '/etc/mysql/my.cnf',
    serverHome && `${serverHome}/my.cnf`,
    extra,
    HOME && `${HOME}/.my.cnf`,
  ]
  return (only === undefined ? usual : [only]).flatMap((file) => {
    if (!file) return []
    if (!file.startsWith('/') && !PWD.startsWith('/'))
      throw new TextError(t`The directory of an option file is unknown`)
    return path.posix.resolve(PWD, file)
  })
}

export interface OptionList {
  /** Those of the files, in the order in which the server reads them. */
  readonly stored: readonly Listed[]
  readonly given: readonly Listed[]
  /** The files to which a line could be appended, and its index in `stored` then. */
  readonly ends: readonly { readonly file: string; readonly position: number }[]
}

/** `groups` are those that the server reads. `ownFile` is the name of a file that an included folder could get. */
export async function readOptionList(
  run: Run,
  { groups, ...launch }: Launch & { readonly groups: readonly string[] },
  names: string,
  ownFile?: string,
): Promise<OptionList> {
  const given = new Map(launch.args.map((each) => parseOption(each, `${launch.program} ${each}`)))
  const { MYSQL_GROUP_SUFFIX = '', MARIADB_GROUP_SUFFIX = MYSQL_GROUP_SUFFIX } = launch.environment
  const suffix = (given.get('defaults_group_suffix')?.value ?? MARIADB_GROUP_SUFFIX).toLowerCase()
  const shows = filesOf(given, launch).map((file) => `show ${shellQuote(file)} 0`)
  const groupByFile = new Map<string, string>()
  const [stored, ends]: [Listed[], OptionList['ends'][number][]] = [[], []]
  for (const each of shows.length === 0 ? [] : await run(`${showFile(names, ownFile)}\n${shows.join(' && ')}`)) {
    const [file = '', line = ''] = each.split(/\t(.*)/, 2)
    const header = /^\[([^\]]*)\]/.exec(line)?.[1]
    if (header !== undefined) groupByFile.set(file, header.trim().toLowerCase())
    else if (line === '!end') ends.push({ file, position: stored.length })
    else if (groups.some((group) => [group, group + suffix].includes(groupByFile.get(file) ?? ''))) {
      const [name, option] = parseOption(line.replace(/#.*/, ''), file)
      stored.push([name, ownFile ? { ...option, line } : option])
    }
  }
  return { stored, given: [...given], ends }
}

/** Throws unless everything that could set `read_only` was read. */
export async function readOptions(
  run: Run,
  { groups, ...source }: (LaunchSources | Launch) & { readonly groups: readonly string[] },
  names = RELEVANT,
): Promise<Options> {
  const launch = 'args' in source ? source : await readLaunch(run, source, names)
  const { stored, given } = await readOptionList(run, { ...launch, groups }, names)
  const options = new Map([...stored, ...given])
  const initFile = options.get('init_file')?.value
  if (initFile) await run(`sql=$(try cat ${shellQuote(initFile)}) && ! printf %s "$sql" | grep -qiE 'read_only *:?='`)
  return options
}

/** A shell's complaint. */
const NOT_FOUND = /^[\w/]*sh: (?:[\w ]+: )*([\w.-]+): (?:command )?not found$/m

export class MissingProgram extends TextError {}

/** `preamble` defines `try`. A pipeline that lacks a program succeeds, and would leave out options. */
export const runnerOf =
  (context: SqlContext, { id }: Member, preamble: string): Run =>
  async (script) => {
    const { exitCode, output } = await context.shell(id, `${preamble}\n${script}`)
    const program = NOT_FOUND.exec(output)?.[1]
    if (program !== undefined) throw new MissingProgram(t`The program ${program} is missing.`)
    if (exitCode !== 0 || output.length > OUTPUT_CHARACTERS_MAX) throw new TextError(t`A file cannot be read`)
    return output.split('\n').filter(Boolean)
  }

/** Null unless it responds. */
export async function readPidFile(
  context: SqlContext,
  cluster: ClusterSnapshot,
  member: Member,
): Promise<string | null> {
  const sql = "SELECT IF(@@pid_file LIKE '/%', @@pid_file, CONCAT(@@datadir, @@pid_file))"
  if (!respondsIn(cluster, member)) return null
  return (await askOrNull(context, member, (control) => readColumn(control, sql)))?.[0] ?? null
}

/** Empty if it is unknown. */
export function seriesOf({ moment, lastResponses = [] }: ClusterSnapshot, { id }: Pick<Member, 'id'>): string {
  const last = [...lastResponses, ...moment.observations].find(({ nodeId }) => nodeId === id)
  return typeof last?.version === 'string' ? last.version.split('.', 2).join('.') : ''
}

/**
 * Returns what `interpret` makes of the options, or null if they cannot be read in time. `groupsOf` gets the server's
 * series, such as `10.11`.
 */
export function readOnHost<Value>(
  context: SqlContext,
  cluster: ClusterSnapshot,
  member: Member,
  groupsOf: (series: string) => readonly string[],
  interpret: (options: Options, run: Run) => Value | Promise<Value>,
): Promise<Value | null> {
  const service = cluster.services[member.id]
  if (service === undefined) return Promise.resolve(null)
  const run = runnerOf(context, member, besideServer(service, preambleFor(service.start)))
  const read = async (): Promise<Value> => {
    const [pidFile, groups] = [await readPidFile(context, cluster, member), groupsOf(seriesOf(cluster, member))]
    return interpret(await readOptions(run, { ...service, pidFile, groups }), run)
  }
  return withTimeoutOr(
    read().catch(() => null),
    READ_TIMEOUT_MS,
    null,
  )
}
