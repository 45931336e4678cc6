/** `quorate anomalies`: the findings of the console's anomaly detectors, in its clusters or in any series. */
import { Option, type Command } from 'commander'
import { parseTime } from '#core/base'
import { describeAnomaly, findAnomalies, LEARNING_SAMPLES } from '#core/foresight'
import { renderMessage } from '#core/observe'
import { nameOf, readTextFile } from '../../text-file'
import { listSince } from '../alerts/list-commands'
import { formatTable } from '../columns'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'
import { clusterOption } from '../flags'
import { failed, printed, type Outcome } from '../outcome'
import { readAnomalies } from './recorded'
import type { SeriesFile, SeriesFileOptions } from './series-file'
import { standardInput } from '../../terminal/input'

const FILE_BYTES_MAX = 128 * 1024 * 1024
const NAMES_MAX = 12

const listed = (names: readonly string[]): string =>
  `${names.slice(0, NAMES_MAX).join(', ')}${names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''}`

/** Says how the file was understood, and what of it was not judged. */
function describeReading({
  series,
  fromMs,
  toMs,
  timeColumns,
  labelColumns,
  ignoredColumns,
  skippedLines,
}: SeriesFile): string {
  const short = series.filter(({ samples }) => samples <= LEARNING_SAMPLES).map(({ name }) => name)
  return [
    `Time: ${timeColumns.join(' and ') || 'the unnamed column'}, from ${new Date(fromMs).toISOString()} to ${new Date(toMs).toISOString()}.`,
    `Series${labelColumns.length > 0 ? ` by ${listed(labelColumns)}` : ''}: ${listed(series.map(({ name }) => name))}.`,
    ignoredColumns.length > 0 && `! Ignored columns: ${listed(ignoredColumns)}. See --column and --series-by.`,
    skippedLines > 0 && `! Ignored lines, treated as titles, totals or notes: ${skippedLines}.`,
    short.length > 0 &&
      `! The series is too short to analyse${series.length > 1 ? ` (${listed(short)})` : ''}: the detectors learn from its first ${LEARNING_SAMPLES} samples.`,
  ]
    .map((line) => (line ? `${line}\n` : ''))
    .join('')
}

async function showAnomalies(file: string, options: SeriesFileOptions): Promise<Outcome> {
  if (!parseTime('00:00', { nowMs: 0, direction: 'future', timeZone: options.timeZone }).ok)
    return failed({
      code: 'usage',
      message: `${options.timeZone} is not a time zone.`,
      hint: 'For example: Europe/Berlin.',
    })
  const reading = { bytesMax: FILE_BYTES_MAX, standardInput, isLenient: true, keepsLineEnds: true }
  const text = await readTextFile(file, reading)
  if (!text.ok) return failed({ ...text.error, code: 'invalid-input' })
  const parsed = (await import('./series-file')).parseSeriesFile(text.value, options)
  if (!parsed.ok) return failed({ ...parsed.error, message: `${nameOf(file, reading)}: ${parsed.error.message}` })

  const { series } = parsed.value
  const isOne = series.length === 1
  const findings = series
    .flatMap((each) => findAnomalies(each.points()).map((anomaly) => ({ name: each.name, anomaly })))
    .sort((one, other) => one.anomaly.noticedAtMs - other.anomaly.noticedAtMs)
    .map(({ name, anomaly }) => ({
      noticedAt: new Date(anomaly.noticedAtMs).toISOString(),
      kind: anomaly.kind,
      text: `${isOne ? '' : `${name}: `}${renderMessage(describeAnomaly(anomaly))}`,
      ...(!isOne && { series: name }),
    }))
  const samples = Math.max(...series.map((each) => each.samples))
  const table = formatTable([
    ['NOTICED', 'KIND', 'FINDING'],
    ...findings.map((each) => [each.noticedAt, each.kind, each.text]),
  ])
  return {
    ...printed(findings.length > 0 ? table : `No anomalies in ${samples} samples.`, EXIT.ok, { findings }),
    stderr: describeReading(parsed.value),
  }
}

interface Flags extends SeriesFileOptions {
  readonly since: string
  readonly json?: boolean
}

const FILE_OPTIONS = ['column', 'timeColumn', 'seriesBy', 'timeZone', 'dateOrder', 'decimal']
const CONSOLE_OPTIONS = ['cluster', 'since', 'server']

function run(context: Context<Flags>, file?: string): Promise<Outcome> | Outcome {
  const { flags, command } = context
  const misplaced = command.options.find(
    (option) =>
      (file === undefined ? FILE_OPTIONS : CONSOLE_OPTIONS).includes(option.attributeName()) &&
      command.getOptionValueSource(option.attributeName()) === 'cli',
  )
  if (misplaced !== undefined)
    return failed({
      code: 'usage',
      message: `--${misplaced.name()} ${file === undefined ? 'needs a file' : 'does not apply to a file'}.`,
      hint: 'Specify a CSV file to analyse, or use --cluster and --since to list the anomalies that the console has found.',
    })
  return file === undefined ? listSince('findings', readAnomalies, context) : showAnomalies(file, flags)
}

export const anomaliesCommand = (): Command =>
  defineCommand({
    name: 'anomalies',
    description: 'list cluster anomalies, or find anomalies in a CSV file',
    console: 'history',
    run,
  })
    .argument(
      '[file]',
      'CSV file with a time column and value columns, such as an export from Grafana; - for standard input',
    )
    .addOption(clusterOption('name or id of the cluster, if no file is specified (default: all)'))
    .option('--since <time>', 'start of the period, if no file is specified: a duration (30m, 2h, 7d) or a time', '24h')
    .option('--column <name>', 'read only this column of values')
    .option('--time-column <name>', 'the time column, if it is ambiguous')
    .option('--series-by <names>', 'the columns that identify a series, such as host,device; or none')
    .option('--time-zone <zone>', 'time zone to assume for timestamps that have none', 'UTC')
    .addOption(
      new Option('--date-order <order>', 'order of day and month, if the dates are ambiguous').choices(['dmy', 'mdy']),
    )
    .addOption(new Option('--decimal <mark>', 'decimal separator, if the numbers are ambiguous').choices(['.', ',']))
    .addHelpText(
      'after',
      '\nExamples:\n  $ quorate anomalies --cluster orders\n  $ quorate anomalies latency.csv --json',
    )
