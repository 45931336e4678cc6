/** The log files of a server that does not log to its container's output. */
import { posix } from 'node:path'
import { LOG_FILES_MAX, type Service } from '#contract/operation-settings'
import { stampOf } from '#core/log-files/stamps'
import type { Container, Project } from '#main/docker'
import { readFile } from '#main/docker/files'
import { isServerLog } from '../detection/layout'
import { valuesIn } from '../detection/probe'
import { readCommand } from './container-definition'
import { unreadable, type RawLog } from './log-source'
import type { LogRequest } from './place'

const CONFIGURATION_FILE = /\.(conf|cnf|cfg|ya?ml)$/
const LOG_FILE = /(?:log[-_]?(?:file|path|error|outputs)|^ +path)"?[ =:]+["']?([^\s"',;]+)/
const DATA_DIRECTORY = /(?:PGDATA|data_dir|_DATA_DIR| -D)"?[ =:]+["']?(\/[^\s"',;]+)/
/** A logging collector lists its files there, one for each format. */
const CURRENT_FILES = { name: 'current_logfiles', bytesMax: 4_096 }

async function findLogFiles(project: Project, container: Container, signal: AbortSignal): Promise<string[]> {
  const { id, environment, workingDirectory } = container
  const command = await readCommand(project, container, CONFIGURATION_FILE, signal)
  const settings = [...Array.from(environment, (each) => each.join('=')), command.ok ? command.value : ''].join('\n')
  const files = valuesIn(settings, LOG_FILE)
    .filter(isServerLog)
    .map((file) => posix.resolve('/', workingDirectory, file))
  for (const directory of new Set(valuesIn(settings, DATA_DIRECTORY).slice(-2))) {
    const file = `${directory}/${CURRENT_FILES.name}`
    const list = await readFile(project.client, id, { file, part: 'start', bytesMax: CURRENT_FILES.bytesMax, signal })
    const current = list.ok && /^\w+ (.+)/.exec(list.value.text)?.[1]
    if (current) files.push(posix.resolve(directory, current))
  }
  return [...new Set(files)].slice(0, LOG_FILES_MAX)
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
  const logFiles = await findLogFiles(project, container, request.signal)
  if (logFiles.length === 0) return []
  const searched = service && container.status === 'running' ? await request.readOnHost({ ...service, logFiles }) : []
  const logs = searched.filter(({ kind }) => kind === 'file')
  if (logs.length > 0 && logs.every(({ problem }) => problem === null)) return logs
  return Promise.all(logFiles.map((file) => readEnd(project, container, file, request)))
}
