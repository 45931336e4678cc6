/** `quorate diagnose --logs` */
import { caveatsOf, hasUnreadLogs, withSkipped, type LogFilesReport } from '#contract/log-files'
import { calmText } from '#contract/log-timeline-texts'
import { english } from '#core/base'
import { formatCount } from '#core/observe'
import { diagnoseLogFiles } from '#console/alerting/log-files'
import { checkSettings } from '#console/diagnosis/files'
import { limitHeapGrowth } from '#console/platform/system/heap-limits'
import { publicIncident } from '../../public-json/records'
import { processTerminal } from '../../terminal/prompts'
import { EXIT } from '../exit-codes'
import { localTime } from '../local-time'
import { abort, must, printed, type Outcome } from '../outcome'
import { describeFiles, readLogs, settingsOf } from './read-logs'
import { formatIncidents, notes, saveRecording, type Request } from './request'
import { formatTimeline, publicTimeline } from './timeline'

const formatMember = ({ name, lineCount, period }: LogFilesReport['members'][number]): string =>
  `${name}: ${formatCount(lineCount)} ${lineCount === 1 ? 'line' : 'lines'}${period ? `, ${localTime(period.fromMs)} to ${localTime(period.toMs)}` : ''}`

export async function diagnoseFiles(request: Request, words: readonly string[]): Promise<Outcome> {
  const { context, sinceMs, progress, version } = request
  const localZone = new Intl.DateTimeFormat().resolvedOptions().timeZone
  const settings = settingsOf(context.flags, localZone)
  must(checkSettings(settings))
  if (words.length === 0 && process.stdin.isTTY) processTerminal().printLine('Paste the log, then press Ctrl-D.')
  limitHeapGrowth()
  const { digests, skipped } = await readLogs(words.length > 0 ? words : ['-'], progress, settings.engine)
  const report = withSkipped(must(await diagnoseLogFiles({ ...settings, digests, sinceMs }, Date.now())), skipped)
  const { incidents, engine, members } = report
  const ends = members.flatMap(({ period }) => period?.toMs ?? [])
  if (sinceMs !== undefined && incidents.length === 0 && ends.length > 0 && Math.max(...ends) < sinceMs)
    abort(
      'usage',
      `--since excludes every line: the logs end at ${localTime(Math.max(...ends))}.`,
      'Specify an earlier time, or omit --since.',
    )
  const nameOf = (): string => engine.name
  const recording = await saveRecording(request, incidents, async (found) =>
    must(await (await import('#console/recordings/log-files')).recordLogFiles(report, found, version)),
  )
  const text = [
    ...(incidents.length > 0
      ? formatIncidents(incidents, nameOf)
      : [`${english(calmText(report))}${sinceMs === undefined ? '' : ` (since ${localTime(sinceMs)})`}.`]),
    ...formatTimeline(report),
    ...notes(`Read as ${engine.name} logs; times are shown in ${localZone}`, [
      ...members.map(formatMember),
      ...describeFiles(report),
      ...caveatsOf(report).map(english),
      ...(report.assumedTimeZone && !context.flags.timezone
        ? ['If the logs use another time zone, specify it with --timezone.']
        : []),
      ...(recording ? [`The recording was saved to ${recording}.`] : []),
    ]),
  ]
  return printed(text.join('\n\n'), incidents.length > 0 || hasUnreadLogs(report) ? EXIT.atRisk : EXIT.ok, {
    ...report,
    ...publicTimeline(report),
    engine: engine.id,
    incidents: incidents.map(({ incident, evidence }) => publicIncident(incident, nameOf, evidence)),
    recording,
  })
}
