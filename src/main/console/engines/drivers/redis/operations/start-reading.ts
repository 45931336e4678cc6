/** Reads which data and which safeguards a server would have after its next start. */
import { t } from '#core/base'
import type { Repair } from '#console/operations/repair/hook'
import { repairOf } from '#console/operations/repair/request'
import { lastReportOf } from '#console/operations/repair/start-role'
import type { StartReader, StartReading } from '#console/operations/restart/hook'
import { responds } from '#console/operations/restart/readiness'
import { readConfiguration } from './configuration'
import type { RedisContext, RedisControl } from './control'
import { describeFiles, loadsAof, type DataFiles, type Settings } from './files-reading'
import { groupsOf } from './group'
import { readCommandCounts } from './startup'

/** The values that protect data, or keep a server from being promoted. None is a default. */
const SAFEGUARDS = {
  'replica-priority': /^0$/,
  'cluster-replica-no-failover': /^yes$/,
  'min-replicas-to-write': /^[1-9]\d{0,9}$/,
  appendonly: /^yes$/,
}

const SKIPS_SAVE =
  /\bnosave\b|kill\w*\s[^;&|]*?(?<![\w/.])(-|-s\s*|--signal[= ])(9|(SIG)?KILL)\b|\b(docker|podman) kill [^-]/i

export const unsavedSafeguards = (running: Settings, configured: Settings): string[] =>
  Object.entries(SAFEGUARDS).flatMap(([name, protects]) => {
    const value = running[name] ?? ''
    return protects.test(value) && configured[name]?.toLowerCase() !== value ? `${name} ${value}` : []
  })

/** What a running server would load after its stop command. `files` is null if they cannot be read. */
export function dataAfterStop(
  running: Settings,
  configured: Settings,
  stop: string,
  files: DataFiles | null,
): StartReading {
  if (loadsAof(configured)) {
    if (loadsAof(running)) return { data: 'all' }
    return { data: files?.aofBytes === 0 ? 'nothing' : 'outdated', why: t`The member’s AOF is not up to date.` }
  }
  const data = files?.rdbHead.length === 0 ? 'nothing' : 'outdated'
  if (SKIPS_SAVE.test(stop)) return { data, why: t`The member’s stop command does not save its data.` }
  if (/\bshutdown['"\s]+save\b/i.test(stop)) return { data: 'all' }
  if (running['shutdown-on-sigterm']?.includes('nosave') && !/\bshutdown\b/i.test(stop))
    return { data, why: t`The member’s stop command does not save its data.` }
  if (running['save']) return { data: 'all' }
  return running['save'] === ''
    ? { data, why: t`The member’s configuration lacks appendonly yes, and save is off.` }
    : { data: 'unknown', why: t`The login for changes is not allowed to run CONFIG GET save.` }
}

async function readStopped(context: RedisContext, repair: Repair): Promise<StartReading> {
  const configuration = await readConfiguration(context, repair).catch(() => null)
  const priority = lastReportOf(repair)?.extras['slave_priority']?.toString()
  return configuration ? { resets: unsavedSafeguards({ 'replica-priority': priority }, configuration.settings) } : {}
}

/** INFO shows the most important ones without the optional permission for CONFIG GET. */
async function readRunningSettings(control: RedisControl): Promise<Settings> {
  const info = await control.info()
  const settings: Record<string, string | null | undefined> = {
    'replica-priority': info.get('slave_priority'),
    appendonly: info.get('aof_enabled') === '1' ? 'yes' : 'no',
  }
  for (const name of [...Object.keys(SAFEGUARDS), 'save', 'shutdown-on-sigterm'])
    settings[name] ??= await control.setting(name)
  return settings
}

/** `repair` is null without host commands. */
async function readRunning(
  context: RedisContext,
  control: RedisControl,
  repair: Repair | null,
  isPrimary: boolean,
): Promise<StartReading> {
  const running = await readRunningSettings(control)
  const callsOf = await readCommandCounts(control)
  // Before Redis 7, the subcommands of CONFIG are counted together.
  const mayHaveChanged = callsOf('config|set') + callsOf('config') > 0
  if (!mayHaveChanged && !isPrimary) return {}
  const configuration = repair && (await readConfiguration(context, repair).catch(() => null))
  const isNeverSaved = callsOf('config|set') > 0 && callsOf('config|rewrite') === 0
  // Without a CONFIG SET, a value that no file has comes from an argument that a unit or a script hides.
  const configured = configuration
    ? { ...(!mayHaveChanged && running), ...configuration.settings }
    : { ...running, ...(isNeverSaved && { 'replica-priority': null }) }
  const resets = mayHaveChanged ? unsavedSafeguards(running, configured) : []
  if (!isPrimary) return { resets }
  // Only a container's first process gets the stop signal, and a shell does not pass it on.
  if (repair?.service.deployment && !loadsAof(running) && (await control.info()).get('process_id') !== '1')
    return {
      data: 'unknown',
      why: t`The server may be killed without saving its data, since it is not its container’s first process (PID 1).`,
      resets,
    }
  const files = repair && configuration && (await describeFiles(context, repair, configuration).catch(() => null))
  return { ...dataAfterStop(running, configured, repair?.service.stop ?? '', files), resets }
}

export const readStart: StartReader<RedisControl> = async (context, cluster, { memberId, handsOver }) => {
  const group = groupsOf(cluster).find(({ servers }) => servers.some(({ id }) => id === memberId))
  if (group === undefined) return {}
  const found = repairOf(cluster, { member: memberId, waive: [] })
  const repair = 'code' in found ? null : found
  const isClusterNode = group.mode === 'cluster'
  if (!responds(cluster.moment, memberId)) return repair ? readStopped(context, repair) : {}
  // Outside a cluster, a hand-over ends with CONFIG REWRITE.
  if (handsOver && !isClusterNode) return {}
  const isPrimary = !handsOver && group.primaries.some(({ id }) => id === memberId)
  return readRunning(context, context.control(memberId), repair, isPrimary)
}
