/** Derives a member's unit or container, directories and log files from its processes. Pure. */
import { posix } from 'node:path'
import * as v from 'valibot'
import { LOG_FILES_MAX, serviceSchema, type Service } from '#contract/operation-settings'
import { isHostPath, type ProcessLayout } from '#core/host'
import {
  leadsUnit,
  processesOf,
  valuesIn,
  type ProcessFinding,
  type HostProcess,
  type Probe,
  type Sought,
} from './probe'

export interface Layout {
  readonly fields: Omit<Service, 'host'>
  /** The targets of links in the data directory, such as a write-ahead log on another volume. */
  readonly linked: readonly string[]
  /** The words of the command that stops or starts the member, and who runs it. */
  readonly control: { readonly user: string; readonly words: (action: string) => string[] } | null
}

const LOG_NAME = /\.(log|err|out)$|log.*\/[^/]+\.(csv|json)$/
/** Logs of statements, of a garbage collector and of a storage engine. */
const OTHER_LOG = /(^|[-_.])(slow|general|audit|query|queries|gc|upgrade)[-_.]|^(\d+|tc|ddl_recovery.*)\.log$/

export const isServerLog = (path: string): boolean => LOG_NAME.test(path) && !OTHER_LOG.test(posix.basename(path))

const linksOf = ({ facts }: HostProcess) =>
  facts('link').flatMap((line) => {
    const [, mode = '', name = '', path] = /^(\S+) (\S+) (\/.*?)(?: \(deleted\))?$/.exec(line) ?? []
    return path === undefined || /^\/(dev|proc|sys|memfd)\b/.test(path) ? [] : { mode, name, path }
  })

function pathsIn({ settings, facts }: HostProcess, pattern: RegExp | undefined): string[] {
  const [cwd] = facts('cwd')
  return valuesIn(settings, pattern).flatMap((each) =>
    each.startsWith('/') || cwd ? posix.resolve(cwd ?? '/', each) : [],
  )
}

function dataDirOf(process: HostProcess, { worksInData, dataFile, dataDir }: ProcessLayout = {}): string | undefined {
  return [
    ...(worksInData ? process.facts('cwd') : []),
    ...linksOf(process).flatMap(({ path }) => valuesIn(path, dataFile)),
    ...pathsIn(process, dataDir),
  ].find((each) => !/^\/(tmp)?$| \(deleted\)$/.test(each))
}

function logFilesOf(process: HostProcess, { logFile, packaged, mainLogs }: ProcessLayout = {}): string[] {
  const open = linksOf(process).filter(
    ({ mode, name, path }) => /^[12]$/.test(name) || (mode === '-wx' && isServerLog(path)),
  )
  const usual = process.facts('cwd').length === 0 ? packaged?.(process.settings)?.logFile : undefined
  // A server may still write to a file that was rotated.
  const current = open.map(({ path }) => path.replace(/(?<=\.log)[.-]\d+$/, ''))
  const main = current.filter((path) => mainLogs?.test(path))
  return [...(main.length > 0 ? main : current), ...pathsIn(process, logFile), ...(usual ? [usual] : [])].filter(
    (each) => !each.startsWith('/dev/'),
  )
}

/** The unit of a login, of cron or of a supervisor is not the member's. */
function unitOf(probe: Probe, process: HostProcess, { signature }: Sought): string | undefined {
  const [unit] = process.facts('unit')
  if (unit === undefined || leadsUnit(process)) return unit
  const isAlone = processesOf(probe, signature).filter((each) => each.facts('unit')[0] === unit).length === 1
  return isAlone && signature.layout?.units?.test(unit) ? unit : undefined
}

/** A path in a container is known to the host only below a mount. */
export function pathOnHost(mounts: readonly string[], path: string): string | undefined {
  const [inner, outer] =
    mounts
      .map((line) => line.split(':'))
      .filter(([target]) => target && `${path}/`.startsWith(`${target}/`))
      .sort(([one = ''], [other = '']) => other.length - one.length)[0] ?? []
  return inner && outer ? outer + path.slice(inner.length) : undefined
}

const onHost = ({ facts }: HostProcess, path: string | undefined): string | undefined =>
  path === undefined || facts('contained').length === 0 ? path : pathOnHost(facts('docker').slice(1), path)

export const validFields = (detected: { readonly [Key in keyof Service]?: unknown }): Layout['fields'] =>
  Object.fromEntries(
    Object.entries(detected).filter(([key, value]) => value && v.is(serviceSchema, { host: '-', [key]: value })),
  )

export function layoutOf(probe: Probe, finding: Extract<ProcessFinding, { kind: 'found' }>, sought: Sought): Layout {
  const { signature } = sought
  const { layout } = signature
  const { facts, user, settings } = finding.main
  const isContained = facts('contained').length > 0
  // The usual files may be those of another instance, so they count only where the process itself is hidden.
  const isUsual = facts('cwd').length + facts('config').length === 0 && processesOf(probe, signature).length === 1
  const isPackaged = isUsual && unitOf(probe, finding.main, sought) !== undefined
  const more = isContained ? [] : sought.configFile ? probe.facts('reported') : isPackaged ? probe.facts('usual') : []
  const main = { ...finding.main, settings: [settings, ...more].join('\n') }
  const [server, serverLayout] = layout?.server ? [finding.server, layout.server.layout] : [main, layout]
  const links = server ? linksOf(server) : []
  const program = links.find(({ name }) => name.endsWith('/exe'))?.path ?? server?.settings.split(' ')[0]
  const logFiles = [...logFilesOf(main, layout), ...(server ? logFilesOf(server, serverLayout) : [])]
    .map((each) => onHost(main, each))
    .filter(isHostPath)
  const detected = {
    container: facts('docker')[0]?.split(' ')[0]?.slice(1),
    dataDir: onHost(main, (server && dataDirOf(server, serverLayout)) ?? dataDirOf(main, layout)),
    logFiles: logFiles.length > 0 ? [...new Set(logFiles)].slice(0, LOG_FILES_MAX) : undefined,
    ...(!isContained && {
      unit: unitOf(probe, main, sought),
      configFile: sought.configFile ?? facts('config')[0],
      binDir: isHostPath(program) ? posix.dirname(program) : undefined,
      runAs: /^[a-z_][\w.-]*$/i.test(user) ? user : undefined,
    }),
  }
  const fields = validFields(detected)
  const linked = serverLayout?.worksInData ? links.filter(({ name }) => !/^\d+$|\//.test(name)) : []
  return {
    fields,
    linked: linked
      .map(({ path }) => onHost(main, path))
      .filter(isHostPath)
      .slice(0, LOG_FILES_MAX),
    control: controlOf(fields, main, layout?.packaged?.(settings)?.control),
  }
}

export function controlOf(
  { unit, container, runAs }: Layout['fields'],
  { socketUnits }: Pick<HostProcess, 'socketUnits'>,
  packaged: string | undefined,
): Layout['control'] {
  // A socket that stayed active would start the server again. It cannot be started after the server.
  const sockets = new Set(socketUnits.map(({ name }) => name))
  if (unit) return { user: 'root', words: (action) => ['systemctl', action, ...sockets, unit] }
  // By default, Docker kills a server that takes over 10 s to stop.
  if (container)
    return {
      user: 'root',
      words: (action) => ['docker', action, ...(action === 'stop' ? ['-t', '90'] : []), container],
    }
  return packaged && runAs ? { user: runAs, words: (action) => [...packaged.split(' '), action] } : null
}
