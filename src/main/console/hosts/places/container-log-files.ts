/** The log files of a server that does not log to its container's output. */
import { posix } from 'node:path'
import { memberFacts } from '#contract/member-facts'
import { LOG_FILES_MAX, type Service } from '#contract/operation-settings'
import { stampOf } from '#core/log-files/stamps'
import type { Container, Project } from '#main/docker'
import { readFile } from '#main/docker/files'
import { isServerLog } from '../detection/layout'
import { valuesIn } from '../detection/probe'
import { readCommand } from './container-definition'
import { isNamedLikeLog, LIST_BYTES_MAX, listedLogs } from './current-logs'
import { unreadable, type RawLog } from './log-source'
import type { LogRequest } from './place'

const CONFIGURATION_FILE = /\.(conf|cnf|cfg|ya?ml)$/
const LOG_FILE = /(?:log[-_]?(?:file|path|error|outputs)|^ +path)"?[ =:]+["']?([^\s"',;]+)/
const DATA_DIRECTORY = /(?:PGDATA|data_dir|_DATA_DIR| -D)"?[ =:]+["']?(\/[^\s"',;]+)/
/** A logging collector lists its files there, one for each format. */
const LOG_LIST = 'current_logfiles'

/** `current` are those that the server names itself. */
async function findLogFiles(project: Project, container: Container, service: Service | undefined, signal: AbortSignal) {
  const { id, environment, workingDirectory } = container
  const command = await readCommand(project, container, CONFIGURATION_FILE, signal)
  const settings = [...Array.from(environment, (each) => each.join('=')), command.ok ? command.value : ''].join('\n')
  const configured = valuesIn(settings, LOG_FILE)
    .filter(isServerLog)
    .map((file) => posix.resolve('/', workingDirectory, file))
  const known = service ? memberFacts(service).dataDir.map(({ value }) => value) : []
  const listed: string[] = []
  for (const directory of new Set([...known, ...valuesIn(settings, DATA_DIRECTORY).slice(-2)])) {
    const file = `${directory}/${LOG_LIST}`
    const list = await readFile(project.client, id, { file, part: 'start', bytesMax: LIST_BYTES_MAX, signal })
    if (list.ok) listed.push(...listedLogs(list.value.text, directory))
  }
  const reported = (service?.reported?.logFiles ?? []).filter(isNamedLikeLog)
  const current = listed.length > 0 ? listed : reported
  return {
    current,
    logFiles: [...new Set([...current, ...(service?.logFiles ?? []), ...configured])].slice(0, LOG_FILES_MAX),
  }
}

/** A time without a zone counts as UTC, the default of images. */
async function readEnd({ client }: Project, { id }: Container, file: string, request: LogRequest): Promise<RawLog> {
  const { selection, offsetMs, signal } = request
  const read = await readFile(client, id, { file, part: 'end', bytesMax: selection.bytesMax, signal })
  if (!read.ok)
    return unreadable('file', file, { ...read.error, code: read.error.code === 'bad-answer' ? 'missing' : 'failed' })
  const { text: content, isWhole } = read.value
  const rows = content.split('\n').slice(isWhole ? 0 : 1)
  const lines = rows.map((text) => {
    const stamp = stampOf(text)
    return { text, atMs: stamp === null || stamp.clock === 'yearless' ? null : stamp.atMs }
  })
  return { kind: 'file', name: file, lines, offsetMs, problem: null, isTruncated: !isWhole }
}

/** In a running container they are searched as on a host, with their rotations. Otherwise only their ends are read. */
export async function readLogFiles(
  project: Project,
  container: Container,
  service: Service | undefined,
  request: LogRequest,
): Promise<RawLog[]> {
  const { current, logFiles } = await findLogFiles(project, container, service, request.signal)
  if (logFiles.length === 0) return []
  const searched = service && container.status === 'running' ? await request.readOnHost({ ...service, logFiles }) : []
  const found = searched.filter(({ kind }) => kind === 'file')
  const isRead = found.length > 0 && found.every(({ problem }) => problem === null)
  const logs = isRead ? found : await Promise.all(logFiles.map((file) => readEnd(project, container, file, request)))
  return logs.map((log) => (current.includes(log.name) ? { ...log, isCurrent: true } : log))
}
