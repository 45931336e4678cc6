/** Reads a server's running values, and those that its files and arguments give it at a start. */
import type { Assignment } from '#contract/plans'
import { joined, t, type Translations } from '#core/base'
import { fieldsOf } from '#console/operations/repair/host'
import { hostWithFiles, notOnHost, runOn, whyNotOwnFile, type OnHost } from '#console/operations/set/file-line'
import type { Objection, Reading, SettingState } from '#console/operations/set/hook'
import { noSuchSetting, whyNoFileAccess } from '#console/operations/set/refusals'
import { memberName, type ClusterSnapshot } from '#console/operations/verb'
import { numericField, parseFields, parsePairs, parseString, type Fields } from '../../fields'
import { quoted } from '../../readiness/assign'
import { DEFAULTS } from '../../readiness/saved'
import { readLines, spellingsOf, valueIn, type SavedLines } from '../config-line'
import type { RedisContext, RedisControl } from '../control'
import { namesOn } from './by-hand'
import { canonical } from './catalogue'
import { RELATED, whyHarmful, type Server } from './harm'

export interface Facts {
  readonly mainFile: string
  /** By setting: the file to edit. */
  readonly files: Readonly<Record<string, string>>
  readonly pid: number
  readonly directory: string
  readonly dataBytes: number
  readonly areArgumentsKnown: boolean
}

/** Uptimes and file times are in whole seconds. */
const CLOCK_SLACK_SECONDS = 2

/** Valkey has a larger backlog than Redis. */
const defaultOf = (name: string): string | undefined => (name === 'repl-backlog-size' ? undefined : DEFAULTS[name])

/** Undefined if the server has no such setting. */
export async function readRunning(control: RedisControl, name: string): Promise<string | undefined> {
  const [value] = parsePairs(await control.send('config', 'get', name)).values()
  const spelled = value === undefined ? undefined : canonical({ name, value })
  return typeof spelled === 'string' ? spelled : value
}

async function readServer(control: RedisControl, name: string): Promise<Server> {
  const related = new Map<string, string>()
  for (const each of RELATED) related.set(each, (await control.setting(each)) ?? '')
  return { name, info: await control.info(), related }
}

/** The server overwrites its arguments, but its unit still has them. Only their names leave the host. */
const processScript = (pid: number): string => String.raw`exec 2>/dev/null
[ ! -r /proc/1/comm ] || grep -qE 'redis|valkey|keydb' /proc/${pid}/comm || echo foreign=yes
unit=$(sed -n 's|.*/\([^/]*\.service\)$|\1|p' /proc/${pid}/cgroup | head -n 1)
line=$(tr '\0' ' ' </proc/${pid}/cmdline | grep -F .conf || { [ -z "$unit" ] || systemctl show -p ExecStart "$unit"; })
case $line in *-server\ *) echo arguments=$(printf %s "$line" | grep -oE ' --[A-Za-z-]+') ;; esac`

/** Null if they are hidden, as in a script. */
async function readArguments(context: RedisContext, member: OnHost, info: Fields): Promise<string | null> {
  const { deployment, start } = member.service
  if (deployment) return deployment.launch.options || null
  const script = processScript(numericField(info, 'process_id'))
  const found = fieldsOf(await runOn(context, member, script))
  if (found['foreign']) throw notOnHost(member)
  return /\b(redis|valkey)-server['"]?\s+['"]?(--|\S+\.conf)/.test(start) ? start : (found['arguments'] ?? null)
}

/** True if neither a command nor an edit can explain a running value that differs from the files'. */
async function isAsStarted(control: RedisControl, info: Fields, { ageSeconds }: SavedLines): Promise<boolean> {
  if (ageSeconds <= numericField(info, 'uptime_in_seconds') + CLOCK_SLACK_SECONDS) return false
  const statistics = parseFields(parseString(await control.read('info', 'commandstats')))
  return ['config', 'config|set', 'config|resetstat'].every((command) => !statistics.has(`cmdstat_${command}`))
}

function inCommand({ name: member, service: { deployment } }: OnHost, { name, wanted }: SettingState): Translations {
  const [option, command] = [`--${name} ${quoted(wanted)}`, `CONFIG SET ${name} ${quoted(wanted)}`]
  return joined(
    deployment
      ? t`Put \`${option}\` in the command of the service ${deployment.name}, and likewise for the other members.`
      : t`Put \`${option}\` in the start command of ${member}, and likewise for the other members.`,
    t`To apply it without a restart, run on each: ${command}`,
  )
}

export async function read(
  context: RedisContext,
  cluster: ClusterSnapshot,
  id: string,
  assignments: readonly Assignment[],
): Promise<Reading<Facts> | Objection> {
  const control = context.control(id)
  const server = await readServer(control, memberName(cluster, id))
  const { name: own, info } = server
  const states: SettingState[] = []
  for (const assignment of assignments) {
    const [{ name }, wanted] = [assignment, canonical(assignment)]
    if (typeof wanted !== 'string') return wanted
    const running = await readRunning(control, name)
    if (running === undefined) return noSuchSetting(own, name, await namesOn(control))
    states.push({ name, running, wanted, entry: null, isSaved: false })
  }
  const objection = whyHarmful(server, states) ?? whyNoFileAccess(cluster, id, states[0]?.name ?? '')
  if (objection !== null) return objection
  const member = hostWithFiles(cluster, id)
  const file = info.get('config_file') ?? ''
  const given = await readArguments(context, member, info)
  const names = states.map(({ name }) => name)
  const lines = file === '' || given?.startsWith('…') ? null : await readLines(context, member, file, names)
  const isUntouched = lines !== null && given === null && (await isAsStarted(control, info, lines))
  const [settings, files]: [SettingState[], Record<string, string>] = [[], {}]
  for (const state of states) {
    const { name, running, wanted } = state
    const refuse = (detail: Translations): Objection => ({
      name,
      kind: 'overridden',
      detail,
      advice: inCommand(member, state),
    })
    if (lines === null) return refuse(t`${own} has no configuration file that outlasts a restart.`)
    const { file: winner, line } = lines.lineOf(name)
    const saved = line === null ? defaultOf(name) : canonical({ name, value: valueIn(line) })
    // A server lowers maxclients to its limit of open files.
    const isHidden = isUntouched && name !== 'maxclients' && typeof saved === 'string' && saved !== running
    if (isHidden || new RegExp(`--${spellingsOf(name)}(?![\\w-])`, 'i').test(given ?? ''))
      return refuse(t`An argument of ${own} sets it, and overrides the configuration file.`)
    const foreign = saved === wanted ? null : whyNotOwnFile(member, winner)
    if (foreign !== null) return refuse(foreign)
    settings.push({ ...state, entry: line, isSaved: saved === wanted })
    files[name] = winner
  }
  return {
    settings,
    facts: {
      mainFile: lines?.mainFile ?? file,
      files,
      pid: numericField(info, 'process_id'),
      directory: (await control.setting('dir')) ?? '',
      dataBytes: numericField(info, 'used_memory'),
      areArgumentsKnown: given !== null,
    },
  }
}
