/** `quorate anomalies FILE`: the console's anomaly detectors on any series. */
import { Command, Option } from 'commander'
import { parseTime } from '../../../core/base'
import { describeAnomaly, findAnomalies, LEARNING_SAMPLES } from '../../../core/foresight'
import { renderMessage } from '../../../core/observe'
import { nameOf, readTextFile } from '../../text-file'
import { formatColumns } from '../columns'
import { EXIT } from '../exit-codes'
import { jsonOption } from '../flags'
import { failed, printed, type Finish, type Outcome } from '../outcome'
import type { SeriesFileOptions } from './series-file'

const FILE_BYTES_MAX = 128 * 1024 * 1024

async function showAnomalies(file: string, options: SeriesFileOptions): Promise<Outcome> {
  if (!parseTime('00:00', { nowMs: 0, direction: 'future', timeZone: options.timeZone }).ok)
    return failed({
      code: 'usage',
      message: `${options.timeZone} is not a time zone.`,
      hint: 'For example: Europe/Berlin.',
    })
  const reading = { bytesMax: FILE_BYTES_MAX, standardInput: () => process.stdin, isLenient: true }
  const text = await readTextFile(file, reading)
  if (!text.ok) return failed({ ...text.error, code: 'invalid-input' })
  const parsed = (await import('./series-file')).parseSeriesFile(text.value, options)
  if (!parsed.ok) return failed({ ...parsed.error, message: `${nameOf(file, reading)}: ${parsed.error.message}` })

  const isOne = parsed.value.length === 1
  const findings = parsed.value
    .flatMap(({ name, points }) => findAnomalies(points).map((anomaly) => ({ name, anomaly })))
    .sort((one, other) => one.anomaly.noticedAtMs - other.anomaly.noticedAtMs)
    .map(({ name, anomaly }) => ({
      noticedAt: new Date(anomaly.noticedAtMs).toISOString(),
      kind: anomaly.kind,
      text: `${isOne ? '' : `${name}: `}${renderMessage(describeAnomaly(anomaly))}`,
      ...(!isOne && { series: name }),
    }))
  const samples = Math.max(...parsed.value.map(({ points }) => points.length))
  const table = formatColumns([
    ['NOTICED', 'KIND', 'FINDING'],
    ...findings.map((each) => [each.noticedAt, each.kind, each.text]),
  ])
  return {
    ...printed(findings.length > 0 ? table : `No anomalies in ${samples} samples.`, EXIT.ok, { findings }),
    ...(samples <= LEARNING_SAMPLES && {
      stderr: `! The series is too short to tell: the detectors learn from its first ${LEARNING_SAMPLES} samples.\n`,
    }),
  }
}

export const anomaliesCommand = (finish: Finish): Command =>
  new Command('anomalies')
    .description('find spikes, level shifts and broken daily rhythms in a CSV file, such as an export from Grafana')
    .argument('<file>', 'a column of times and columns of values; - for standard input')
    .option('--column <name>', 'read only this column of values')
    .option('--time-zone <zone>', 'zone of times that name none', 'UTC')
    .addOption(
      new Option('--date-order <order>', 'order of day and month, if the dates allow both').choices(['dmy', 'mdy']),
    )
    .addOption(new Option('--decimal <mark>', 'decimal mark, if the numbers allow both').choices(['.', ',']))
    .addOption(jsonOption())
    .addHelpText('after', '\nExample:\n  $ quorate anomalies latency.csv --json')
    .action(async (file: string, options: SeriesFileOptions) => finish(await showAnomalies(file, options)))
