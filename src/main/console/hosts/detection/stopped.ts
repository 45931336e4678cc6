/** Finds the unit or container, configuration, data and logs of a member whose server is not running. */
import { posix } from 'node:path'
import { LOG_FILES_MAX } from '#contract/operation-settings'
import { splitHostPort } from '#core/base'
import type { ProcessLayout, ProcessSignature } from '#core/host'
import { controlOf, isServerLog, pathOnHost, validFields, type Layout } from './layout'
import { only, valuesIn } from './probe'
import type { Examined } from './processes'
import {
  listFiles,
  readInventory,
  readSettings,
  readSocketUnits,
  searchFiles,
  type Container,
  type HostFile,
  type RunScript,
  type Unit,
} from './remains'

interface Search {
  readonly run: RunScript
  readonly signature: ProcessSignature
  /** With a manager, the layout of the server that holds the data. */
  readonly server: ProcessLayout
  readonly port: number
  readonly isDefaultPort: boolean
}

interface Installation {
  readonly fields: Layout['fields']
  readonly settings: string
  /** Only for a container. */
  readonly mounts?: readonly string[]
}

const CANDIDATES_MAX = 8
/** Logs that ended further apart than this are not those of one outage. */
const SAME_OUTAGE_MS = 3_600_000
/** These carry an engine's name, but run something else. */
const COMPANION = /exporter|backup|backrest|bouncer|proxy|router|express/
const CONFIG_FILE = /\/[^\s="']+\.(?:conf|cfg|cnf|ya?ml|hcl|properties)\b|\/etc\/(?:default|sysconfig)\/[\w.@-]+/g

const isOfEngine = ({ signature }: Search, name: string): boolean =>
  signature.layout?.units?.test(name) === true && !COMPANION.test(name)

function usesPort({ signature, port, isDefaultPort }: Search, settings: string): boolean {
  const ports = valuesIn(settings, signature.port)
  return ports.length === 0 ? isDefaultPort : ports.includes(String(port))
}

const dataDirIn = ({ signature }: Search, settings: string): string | undefined =>
  valuesIn(settings, signature.layout?.dataDir).find((each) => each.startsWith('/'))

async function inContainer(search: Search, containers: readonly Container[]): Promise<Installation | undefined> {
  const found = containers.find(
    ({ name, image, settings, publishedPorts, isOnHostNetwork }) =>
      [name, image, settings].some((each) => isOfEngine(search, each)) &&
      (isOnHostNetwork ? usesPort(search, settings) : publishedPorts.includes(search.port)),
  )
  if (found === undefined) return undefined
  const { name, mounts } = found
  const files = found.settings.match(CONFIG_FILE)?.flatMap((each) => pathOnHost(mounts, each) ?? []) ?? []
  const settings = `${found.settings}\n${await readSettings(search.run, files)}`
  const dataDir = pathOnHost(mounts, dataDirIn(search, settings) ?? search.server.imageDataDir ?? '')
  return { settings, mounts, fields: validFields({ container: name.slice(1), dataDir }) }
}

async function inUnit(search: Search, units: readonly Unit[], usual: readonly string[]) {
  const candidates = units.filter(({ name, command }) => isOfEngine(search, `${name} ${command.split(' ')[0]}`))
  const matching: Installation[] = []
  for (const { name, command, environment, user, changedAt } of candidates.slice(0, CANDIDATES_MAX)) {
    const instance = /@(.+)\.service$/.exec(name)?.[1] ?? ''
    const named = `${command} ${environment}`.match(CONFIG_FILE) ?? []
    const implied = command.match(CONFIG_FILE)
      ? []
      : usual.filter((each) => each.replaceAll('/', '-').includes(instance))
    const files = [...implied, ...named]
    const [configFile] = files
    const read = await readSettings(search.run, files)
    const settings = [`${command} config_file=${configFile}`, read, environment].join('\n')
    if (!usesPort(search, settings)) continue
    const fields = validFields({ unit: name, configFile, dataDir: dataDirIn(search, settings), runAs: user })
    if (changedAt > 0) return { fields, settings }
    matching.push({ fields, settings })
  }
  return only(matching)
}

/** Without a unit, nothing says which of the usual files a server reads, so only the port can single one out. */
async function inUsualFile(search: Search, usual: readonly string[]): Promise<Installation | undefined> {
  const matching: Installation[] = []
  for (const configFile of usual.slice(0, CANDIDATES_MAX)) {
    const read = await readSettings(search.run, [configFile])
    const settings = ` config_file=${configFile}\n${read}`
    if (read !== '' && usesPort(search, settings))
      matching.push({ settings, fields: validFields({ configFile, dataDir: dataDirIn(search, settings) }) })
  }
  const explicit = matching.filter(({ settings }) => valuesIn(settings, search.signature.port).length > 0)
  return only(explicit.length > 0 ? explicit : matching)
}

const settingsInData = ({ run, server }: Search, dataDir: string): Promise<string> =>
  readSettings(run, server.filesInData?.map((name) => `${dataDir}/${name}`) ?? [])

/** Of several recently used data directories, any may be a copy, so none is chosen. */
async function soleDataDirectory(search: Search, recent: readonly HostFile[]): Promise<Layout['fields']> {
  const suffix = `/${search.server.dataMarker}`
  const matching: Layout['fields'][] = []
  for (const { path, owner } of recent.filter((each) => each.path.endsWith(suffix)).slice(0, CANDIDATES_MAX)) {
    const dataDir = path.slice(0, -suffix.length)
    if (usesPort(search, await settingsInData(search, dataDir))) matching.push(validFields({ dataDir, runAs: owner }))
  }
  return only(matching) ?? {}
}

/** The files that the settings name, and the newest log of each directory that the server logs to. */
async function configuredLogs(search: Search, { fields, settings: own, mounts }: Installation): Promise<string[]> {
  const { dataDir } = fields
  const settings = dataDir === undefined ? own : `${own}\n${await settingsInData(search, dataDir)}`
  const located = (path: string): string[] => {
    if (!path.startsWith('/')) return dataDir === undefined ? [] : [posix.join(dataDir, path)]
    return [mounts ? (pathOnHost(mounts, path) ?? []) : path].flat()
  }
  const named = (key: 'logFile' | 'logDir'): string[] =>
    [search.signature.layout, search.server].flatMap((layout) => valuesIn(settings, layout?.[key]))
  const listed = await listFiles(search.run, [...new Set([...named('logDir'), 'log', '.'].flatMap(located))])
  const byDirectory = Map.groupBy(listed.map(({ path }) => path).filter(isServerLog), (path) => posix.dirname(path))
  return [
    ...[named('logFile'), search.server.packaged?.(settings)?.logFile ?? []].flat().flatMap(located),
    ...[...byDirectory.values()].flatMap((paths) => paths.slice(0, 1)),
  ].filter((path) => !path.startsWith('/dev/'))
}

/** Nothing records where a script has sent a server's output. A log counts if its path alone singles it out. */
function namesakeLog(search: Search, recent: readonly HostFile[], known: readonly string[]): string | undefined {
  const candidates = recent.filter(
    ({ path }) =>
      isServerLog(path) &&
      isOfEngine(search, path) &&
      search.server.mainLogs?.test(path) !== false &&
      known.every((each) => posix.dirname(each) !== posix.dirname(path)),
  )
  const withPort = candidates.filter(({ path }) => path.split(/\D+/).includes(String(search.port)))
  const latest = candidates.filter((each) => each.modifiedAtMs > (candidates[0]?.modifiedAtMs ?? 0) - SAME_OUTAGE_MS)
  return (only(withPort) ?? (search.isDefaultPort ? only(latest) : undefined))?.path
}

/** A package's file stays where a server runs with another, so traces of a later installation rule it out. */
async function usualInstallation(
  search: Search,
  usual: readonly string[],
  recentDataDir: string | undefined,
  recent: readonly HostFile[],
): Promise<Installation | undefined> {
  const found = await inUsualFile(search, usual)
  if (found === undefined || (recentDataDir ?? found.fields.dataDir) !== (found.fields.dataDir ?? recentDataDir))
    return undefined
  const logs = await configuredLogs(search, found)
  const rival = namesakeLog(search, recent, logs)
  const latest = recent.find(({ path }) => path === rival || logs.includes(path))
  return rival !== undefined && latest?.path === rival ? undefined : found
}

const withLogs = (fields: Layout['fields'], found: readonly string[]): Layout['fields'] => {
  const logFiles = [...new Set([...(fields.logFiles ?? []), ...found])].slice(0, LOG_FILES_MAX)
  return { ...fields, ...(logFiles.length > 0 && validFields({ logFiles })) }
}

async function stoppedLayout(search: Search): Promise<Layout | null> {
  const { run, signature, server } = search
  const { containers, units, usualFiles } = await readInventory(run, signature)
  const found = (await inContainer(search, containers)) ?? (await inUnit(search, units, usualFiles))
  const recent = found?.fields.container ? [] : await searchFiles(run, server.dataMarker)
  const data = found?.fields.dataDir ? {} : await soleDataDirectory(search, recent)
  const known = found ?? (await usualInstallation(search, usualFiles, data.dataDir, recent))
  const installation = { settings: '', ...known, fields: { ...data, ...known?.fields } }
  const logs = await configuredLogs(search, installation)
  const namesake = known && logs.length > 0 ? undefined : namesakeLog(search, recent, logs)
  const fields = withLogs(installation.fields, namesake ? [...logs, namesake] : logs)
  if (Object.keys(fields).length === 0) return null
  const socketUnits = fields.unit ? await readSocketUnits(run, fields.unit) : []
  return { fields, linked: [], control: controlOf(fields, { socketUnits }, undefined) }
}

/** Completes the layout of a member that has no process, or whose manager runs without its server. */
export async function withStoppedServer(run: RunScript, examined: Examined, defaultPort: number): Promise<Examined> {
  const { finding, layout, sought } = examined
  const { signature } = sought
  const { port } = splitHostPort(sought.endpoint)
  const server = (signature.layout?.server ?? signature).layout ?? {}
  const search = { run, signature, server, port, isDefaultPort: port === defaultPort }
  if (finding.kind === 'absent') return { ...examined, layout: await stoppedLayout(search) }
  if (finding.kind !== 'found' || finding.server !== undefined || layout === null) return examined
  const { settings, facts } = finding.main
  const mounts = facts('contained').length > 0 && { mounts: facts('docker').slice(1) }
  const logs = await configuredLogs(search, { fields: layout.fields, settings, ...mounts })
  return { ...examined, layout: { ...layout, fields: withLogs(layout.fields, logs) } }
}
