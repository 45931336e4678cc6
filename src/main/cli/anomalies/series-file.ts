/** Reads the series of a CSV file: one for each column of values and each combination of labels. */
import { fail, ok, UNIT_MS, type Result } from '#core/base'
import type { Point } from '#core/foresight'
import { columnNamed, layoutOf, type Column } from './layout'
import { quoted, Unreadable } from './rows'
import { readTable, SERIES_MAX, type Label, type Table, type TableOptions } from './table'

export interface Series {
  readonly name: string
  readonly samples: number
  /** In time order, without missing values. */
  points(): Iterable<Point>
}

export interface SeriesFile {
  readonly series: readonly Series[]
  readonly fromMs: number
  readonly toMs: number
  readonly timeColumns: readonly string[]
  readonly labelColumns: readonly string[]
  readonly ignoredColumns: readonly string[]
  readonly skippedLines: number
}

export interface SeriesFileOptions extends TableOptions {
  readonly timeColumn?: string
  /** The names of the label columns with commas between them, or `none`. */
  readonly seriesBy?: string
}

/** Indexes of rows, in time order. */
type Rows = readonly number[]

const LABEL_NAME =
  /^_*(series|metric|measurement|field|name|instance|host|server|node|member|pod|device|主机|实例|节点)[ _.]?(name)?_*$/i
/** Numbers in such a column may be names. */
const ID_NAME =
  /(^|[ _.])(id|pid|port|cpu|core|table|shard|partition|node|server|host|instance|member|replica|db|code|status)$/i
const SERIES_HINT =
  'Specify the columns that identify a series with --series-by (or none), or the time column with --time-column.'

function checkCount(series: number): void {
  if (series > SERIES_MAX) throw new Unreadable(`The input has more than ${SERIES_MAX} series.`, SERIES_HINT)
}

function splitBy(groups: readonly Rows[], { codes, texts }: Label): readonly Rows[] {
  if (texts.size === 1) return groups
  const split: number[][] = []
  for (const rows of groups) {
    const parts = new Map<number | undefined, number[]>()
    for (const row of rows) if (!parts.get(codes[row])?.push(row)) parts.set(codes[row], [row])
    checkCount(split.push(...parts.values()))
  }
  return split
}

/** Counts the rows for which `holds` is true, given the row before them in their group. */
function countSteps(groups: readonly Rows[], holds: (row: number, before: number) => boolean): number {
  let count = 0
  for (const rows of groups)
    for (let at = 1; at < rows.length; at++) if (holds(rows[at] ?? 0, rows[at - 1] ?? 0)) count++
  return count
}

/**
 * A label tells series apart if its name says so, if it differs between rows of one time, or if its texts take turns.
 * A note, or a state that changes now and then, would only cut a series into pieces.
 */
function chooseLabels({ times, labels }: Table, all: Rows): Label[] {
  const chosen = labels.filter(
    ({ name, isNumeric, texts }) =>
      !isNumeric && LABEL_NAME.test(name) && (texts.size <= 10 || texts.size <= all.length / 2),
  )
  let groups = chosen.reduce(splitBy, [all])
  const stepMs = (row: number, before: number): number => (times[row] ?? 0) - (times[before] ?? 0)
  const scoreOf = ({ codes, texts, isNumeric }: Label): number => {
    if (texts.size === 1 || texts.size > Math.min(SERIES_MAX, all.length / 2)) return 0
    const changesWithin = (ms: number): number =>
      countSteps(groups, (row, before) => codes[row] !== codes[before] && stepMs(row, before) <= ms) / all.length
    const atOnce = changesWithin(0)
    // A numeric id has about as many values as there are rows of one time; a measurement has more.
    if (isNumeric) return atOnce > 0.05 && texts.size <= 2 / (1 - atOnce) ? atOnce / 2 : 0
    return atOnce > 0.05 ? atOnce : texts.size <= all.length / 20 && changesWithin(UNIT_MS.h) > 0.7 ? 0.01 : 0
  }
  for (;;) {
    const [best] = labels
      .map((label) => ({ label, score: scoreOf(label) }))
      .sort((one, other) => other.score - one.score || one.label.texts.size - other.label.texts.size)
    if (!best?.score) return labels.filter((each) => chosen.includes(each))
    chosen.push(best.label)
    groups = splitBy(groups, best.label)
  }
}

function readSeries(text: string, options: SeriesFileOptions): SeriesFile {
  const layout = layoutOf(text, options.timeColumn)
  const given =
    options.seriesBy === 'none'
      ? []
      : options.seriesBy?.split(',').map((name) => columnNamed(layout.others, name).index)
  const table = readTable(
    text,
    layout,
    options,
    ({ index, name }, isNumeric) => given?.includes(index) ?? (!isNumeric || ID_NAME.test(name)),
  )
  const { times, skippedLines } = table
  const timeOf = (row = 0): number => times[row] ?? NaN
  const all = Array.from(times.keys()).sort((one, other) => timeOf(one) - timeOf(other))
  const labels = given ? table.labels : chooseLabels(table, all)
  const measures = table.measures.filter(({ index }) => !labels.some((label) => label.index === index))
  if (measures.length === 0) throw new Unreadable('No column contains numbers.')
  const groups = labels.reduce(splitBy, [all])
  checkCount(groups.length * measures.length)
  const texts = labels.map((label) => [...label.texts.keys()])

  const series = measures.flatMap(({ name, values }) =>
    groups.map((group): Series => {
      const rows = group.filter((row) => Number.isFinite(values[row]))
      const conflicts = countSteps(
        [rows],
        (row, before) => times[row] === times[before] && values[row] !== values[before],
      )
      if (options.seriesBy !== 'none' && conflicts > rows.length / 4)
        throw new Unreadable(
          `The column ${quoted(layout.time[0].name)} has duplicate timestamps with different values of ${quoted(name)}.`,
          SERIES_HINT,
        )
      const words =
        groups.length === 1
          ? []
          : labels.map(({ codes }, at) => texts[at]?.[codes[group[0] ?? 0] ?? 0]?.slice(0, 1_000))
      return {
        name: [...words, ...(words.length === 0 || measures.length > 1 ? [name] : [])].join(' '),
        samples: rows.length,
        *points() {
          for (const row of rows) yield { atMs: timeOf(row), value: values[row] ?? NaN }
        },
      }
    }),
  )
  const used = new Set([...labels, ...measures].map(({ index }) => index))
  const namesOf = (columns: readonly (Column | undefined)[]): string[] => columns.flatMap((each) => each?.name || [])
  return {
    series,
    fromMs: timeOf(all[0]),
    toMs: timeOf(all.at(-1)),
    timeColumns: namesOf(layout.time),
    labelColumns: namesOf(labels),
    ignoredColumns: namesOf([...layout.otherTimes, ...layout.others.filter(({ index }) => !used.has(index))]),
    skippedLines,
  }
}

export function parseSeriesFile(text: string, options: SeriesFileOptions): Result<SeriesFile, 'invalid-input'> {
  try {
    return ok(readSeries(text, options))
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
    return fail('invalid-input', error.message, error.hint)
  }
}
