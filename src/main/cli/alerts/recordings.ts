/** `quorate incidents export`, `quorate open` and `quorate recordings`: an incident as a file. */
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import path from 'node:path'
import type { Command } from 'commander'
import { commandLine } from '#contract/receivers'
import { RECORDING_LIMITS, RECORDING_TOO_LARGE, SHIPPED_RECORDINGS, type OpenRecording } from '#contract/recordings'
import { oneLine } from '#core/base'
import { formatBytes, formatDuration } from '#core/observe'
import { publicIncident } from '../../public-json/records'
import { readBytes } from '../../text-file'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { briefTime } from '../local-time'
import { abort, messageOutcome, must, printed, tableOutcome, type Outcome } from '../outcome'
import { pasteable } from '../pasteable'
import { findIncident, recordedNames } from './find-incident'
import { formatIncident } from './format-incident'
import { listNamesake, type ListIncidents } from './handover'

interface ExportFlags {
  readonly since: string
  readonly anonymize?: true
  readonly force?: true
}

const PATIENTLY = { timeoutMs: RECORDING_LIMITS.timeoutMs }

export async function writeRecordingFile(file: string, bytes: Buffer, force = false): Promise<void> {
  await writeFile(file, bytes, { flag: force ? 'w' : 'wx', mode: 0o600 }).catch(
    ({ code = 'unknown' }: NodeJS.ErrnoException) =>
      abort(
        'write-failed',
        `${file} could not be written (${code}).`,
        code === 'EISDIR'
          ? 'The path is a directory. Specify a file in it.'
          : 'Check that its directory exists and is writable.',
      ),
  )
}

async function exportIncident(context: Context<ExportFlags>, typed: string, name: string): Promise<Outcome> {
  const { anonymize = false, force } = context.flags
  const file = path.resolve(name)
  if (!force && existsSync(file)) abort('write-failed', `${file} exists.`, 'Specify another file, or add --force.')
  const { id: incidentId } = await findIncident(context, typed)
  const { content } = await context.call('incidents.export', { incidentId, anonymize }, PATIENTLY)
  const bytes = Buffer.from(content, 'base64')
  await writeRecordingFile(file, bytes, force)
  const note = anonymize
    ? 'The recording is anonymized.'
    : 'The recording contains names and addresses. To remove them for a bug report, add --anonymize.'
  return messageOutcome(`The recording was saved to ${file} (${formatBytes(bytes.length)}). ${note}`, {
    file,
    bytes: bytes.length,
    incidentId,
    isAnonymized: anonymize,
  })
}

export const exportCommand = (list: ListIncidents): Command =>
  defineCommand({
    name: 'export',
    description: 'save an incident and the minutes around it as a recording',
    console: 'history',
    run: async (context: Context<ExportFlags>, id?: string, file?: string) =>
      id !== undefined && file !== undefined
        ? exportIncident(context, id, file)
        : ((await listNamesake(context, list)) ?? abort('usage', 'Specify an incident ID and the file to create.')),
  })
    .usage('[options] <id> <file>')
    .argument('[id]', 'incident ID from `quorate incidents`, or a unique prefix')
    .argument('[file]', 'the file to create, such as failover.qrec')
    .option('--anonymize', 'replace names and addresses, and leave out log lines and other free text')
    .option('--force', 'replace the file if it exists')
    .addHelpText(
      'after',
      `
Examples:
  $ quorate incidents export ID failover.qrec
  $ quorate incidents export ID bug-report.qrec --anonymize
${EXIT_CODES_HELP}`,
    )

const publicRecording = ({ clusters, savedSessions: _sessions, ...recording }: OpenRecording): object => ({
  ...recording,
  clusters: clusters.map(({ id, name, kind, engine }) => ({ id, name, kind, engine })),
})

/** A file wins over a shipped recording of the same name. */
async function openNamed({ call }: Context, file: string): Promise<OpenRecording> {
  const name = SHIPPED_RECORDINGS.find((each) => each === file)
  if (name !== undefined && !existsSync(file)) return call('recordings.openShipped', { name }, PATIENTLY)
  const read = await readBytes(file, { bytesMax: RECORDING_LIMITS.fileBytesMax })
  const content = must(!read.ok && read.error.code === 'too-large' ? RECORDING_TOO_LARGE : read).toString('base64')
  return call('recordings.open', { name: path.basename(file), content }, PATIENTLY)
}

function howToPlay({ command, flags }: Context): string {
  const isOwnDirectory = command.getOptionValueSource('data') === 'cli'
  const given = isOwnDirectory ? ` with ${oneLine(commandLine(['--data', path.resolve(flags.data)]))}` : ''
  return [
    'Quorate is not running. To play the recording:',
    `  In the window: start the Quorate app${given}`,
    `  In a browser, at the address that this command prints: ${pasteable('quorate serve')}`,
  ].join('\n')
}

async function open(context: Context, file: string): Promise<Outcome> {
  const { call, attempt, connect } = context
  const recording = await openNamed(context, file)
  const { incidentId } = recording
  const incident = await call('incidents.get', { incidentId })
  // A viewer gets the diagnosis without its lines.
  const saved = await attempt('incidents.evidence', { incidentId })
  const evidence = saved.ok ? saved.value : undefined
  const nameOf = recordedNames(recording)
  const where = (await connect()).isEmbedded ? howToPlay(context) : 'Play the recording in the window or the browser.'
  return printed(
    `${formatIncident(incident, nameOf, { evidence, isVerbose: false, nowMs: recording.toMs })}\n\n${oneLine(recording.name)} is open under Recordings. ${where}`,
    EXIT.ok,
    { recording: publicRecording(recording), incident: publicIncident(incident, nameOf, evidence) },
  )
}

export const openCommand = (): Command =>
  defineCommand({
    name: 'open',
    description: 'open the recording of an incident',
    console: 'history',
    intent: 'adds',
    run: open,
  })
    .argument('<file>', `an exported incident, or an example: ${SHIPPED_RECORDINGS.join(', ')}`)
    .addHelpText(
      'after',
      `
No cluster is contacted. The recording stays under Recordings until it is closed.

Examples:
  $ quorate open failover.qrec
${EXIT_CODES_HELP}`,
    )

async function listRecordings({ call }: Context): Promise<Outcome> {
  const recordings = await call('recordings.list', {})
  const rows = recordings.map(({ id, name, clusters, fromMs, toMs }) => [
    id,
    name,
    clusters.map((each) => each.name).join(', '),
    briefTime(fromMs),
    formatDuration(toMs - fromMs),
  ])
  return tableOutcome(['ID', 'NAME', 'CLUSTERS', 'FROM', 'LENGTH'], rows, 'No recording is open.', {
    recordings: recordings.map(publicRecording),
  })
}

async function close({ call }: Context, typed: string): Promise<Outcome> {
  const hint = '`quorate recordings` lists the ids of open recordings.'
  const [found, other] = (await call('recordings.list', {})).filter(({ id, name }) =>
    [id, name].includes(path.basename(typed)),
  )
  if (found === undefined) return abort('not-found', 'No such recording is open.', hint)
  if (other !== undefined) return abort('usage', 'Several recordings have this name.', hint)
  await (found.shipped
    ? call('recordings.closeShipped', { name: found.shipped })
    : call('recordings.close', { recordingId: found.id }))
  return messageOutcome(`${found.name} is closed.`, { recording: publicRecording(found) })
}

const CLOSE_HELP = `
Examples:
  $ quorate recordings
  $ quorate recordings close failover.qrec
${EXIT_CODES_HELP}`

export const recordingsCommand = (): Command =>
  defineCommand({
    name: 'recordings',
    description: 'list and close open recordings',
    console: 'history',
    run: listRecordings,
  })
    .addHelpText('after', CLOSE_HELP)
    .addCommand(
      defineCommand({
        name: 'close',
        description: 'close a recording without deleting its file',
        console: 'history',
        intent: 'saves',
        run: close,
      })
        .argument('<recording>', 'recording name or id')
        .addHelpText('after', CLOSE_HELP),
    )
