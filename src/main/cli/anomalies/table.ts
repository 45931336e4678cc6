/** Reads a CSV file into typed arrays: one pass learns how each column is written, and a second one converts it. */
import {
  dateOrderOf,
  decimalMarkOf,
  isValue,
  parseValueCell,
  timeParser,
  type DateOrder,
  type DecimalMark,
} from './cells'
import { columnNamed, isSample, type Column, type Layout } from './layout'
import { quoted, rowsOf, Unreadable, type Row } from './rows'

export interface TableOptions {
  readonly timeZone: string
  readonly dateOrder?: DateOrder
  readonly decimal?: DecimalMark
  /** The name of the only column to read. */
  readonly column?: string
}

/** A column that may tell series apart. Each row has the index of its text. */
export interface Label extends Column {
  readonly isNumeric: boolean
  readonly texts: Map<string, number>
  readonly codes: Uint16Array
}

export interface Table {
  readonly times: Float64Array
  /** NaN is a missing value. */
  readonly measures: readonly (Column & { readonly values: Float64Array })[]
  readonly labels: readonly Label[]
  /** Titles, totals and notes. */
  readonly skippedLines: number
}

interface Profile extends Column {
  /** How many more of its cells are numbers than text. */
  balance: number
  mark: DecimalMark | undefined
  unit: string
}

const VALUES_MAX = 5_000_000
export const SERIES_MAX = 20_000
const LABELS_MAX = 50
const SUMMARY_ROW = /^(grand total|total|sum|mean|average)\b|^(合计|总计)/i

function checkSize(values: number): void {
  if (values > VALUES_MAX)
    throw new Unreadable(
      `The input has more than ${VALUES_MAX.toLocaleString('en')} values.`,
      'Choose one column with --column, or export the data again with a shorter time range or a longer step.',
    )
}

/** An appended export repeats the header. */
const isHeading = ({ cells, isComment }: Row, { header }: Layout): boolean =>
  isComment || cells.every((cell, index) => cell === header[index])

const dateOf = ({ cells }: Row, { time }: Layout): string => cells[time[0].index] ?? ''

const isData = (row: Row, layout: Layout): boolean =>
  row.line >= layout.firstLine && (/\d/.test(dateOf(row, layout)) || !SUMMARY_ROW.test(row.cells[0] ?? ''))

function survey(text: string, layout: Layout, { dateOrder, decimal }: TableOptions) {
  const profiles = layout.others.map(({ index, name }): Profile => ({
    index,
    name,
    balance: 0,
    mark: decimal,
    unit: '',
  }))
  let [lines, dataLines, rowCount, order] = [0, 0, 0, dateOrder]
  let ambiguous: Row | undefined
  for (const row of rowsOf(text, layout.delimiter)) {
    if (isHeading(row, layout)) continue
    lines++
    if (!isData(row, layout)) continue
    dataLines++
    if (!isSample(row)) continue
    // What follows the last sample is notes.
    checkSize((rowCount = dataLines))
    const shown = order ?? dateOrderOf(dateOf(row, layout))
    if (shown === 'ambiguous') ambiguous ??= row
    else order = shown
    for (const profile of profiles) {
      const cell = row.cells[profile.index]
      if (cell === undefined) break
      if (cell === '') continue
      const isNumber = isValue(cell)
      profile.balance += isNumber ? 1 : -1
      if (isNumber) profile.mark ??= decimalMarkOf(cell)
    }
  }
  if (ambiguous && order === undefined)
    throw new Unreadable(
      `Line ${ambiguous.line}: in dates such as ${quoted(dateOf(ambiguous, layout))}, day and month cannot be distinguished.`,
      'Add --date-order dmy or --date-order mdy.',
    )
  return { profiles, rowCount, order: order ?? 'dmy', skippedLines: lines - rowCount }
}

function readValue({ line, cells }: Row, profile: Profile, delimiter: string): number {
  const cell = cells[profile.index] ?? ''
  const refuse = (what: string, hint: string) => new Unreadable(`Line ${line}: ${quoted(cell)} ${what}.`, hint)
  if (profile.mark === undefined && (delimiter === ';' ? /^\D*\d+[.,]\d/ : /^\D*\d+,\d/).test(cell))
    throw refuse(
      'may contain either a decimal separator or a thousands separator',
      'Specify the decimal separator with --decimal . or --decimal ,',
    )
  const parsed = parseValueCell(cell, profile.mark ?? '.')
  if (parsed === null) throw refuse('is not a number', 'Correct the value, or leave it empty.')
  profile.unit ||= parsed.unit
  if (parsed.unit !== '' && parsed.unit !== profile.unit)
    throw refuse(
      `does not use the same unit as earlier lines (${profile.unit})`,
      'In Grafana, export without "Formatted data".',
    )
  return parsed.value
}

export function readTable(
  text: string,
  layout: Layout,
  options: TableOptions,
  mayLabel: (column: Column, isNumeric: boolean) => boolean,
): Table {
  const { profiles, rowCount, order, skippedLines } = survey(text, layout, options)
  const chosen =
    options.column === undefined
      ? profiles.filter(({ balance }) => balance > 0)
      : [columnNamed(profiles, options.column)]
  checkSize(rowCount * chosen.length)
  const times = new Float64Array(rowCount)
  const measures = chosen.map((each) => ({ ...each, values: new Float64Array(rowCount) }))
  const labels = profiles
    .filter((each) => mayLabel(each, each.balance > 0))
    .slice(0, LABELS_MAX)
    .map((each): Label => ({
      ...each,
      isNumeric: each.balance > 0,
      texts: new Map(),
      codes: new Uint16Array(rowCount),
    }))
  const [parseTime, clock] = [timeParser(order, options.timeZone), layout.time[1]]
  let [at, width] = [0, layout.header.length]
  for (const row of rowsOf(text, layout.delimiter)) {
    if (at === rowCount) break
    if (isHeading(row, layout) || !isData(row, layout)) continue
    const { line, cells } = row
    width ||= cells.length
    if (cells.findLastIndex((cell) => cell !== '') >= width)
      throw new Unreadable(
        `Line ${line} has more than ${width} columns.`,
        'Quote any number that contains the delimiter.',
      )
    const time = parseTime(clock ? `${dateOf(row, layout)} ${cells[clock.index] || '?'}` : dateOf(row, layout))
    if (!time.ok) throw new Unreadable(`Line ${line}: ${time.error.message}`)
    times[at] = time.value
    for (const measure of measures) measure.values[at] = readValue(row, measure, layout.delimiter)
    for (const { index, texts, codes } of labels) {
      const cell = cells[index] ?? ''
      if (texts.size <= SERIES_MAX && !texts.has(cell)) texts.set(cell, texts.size)
      codes[at] = texts.get(cell) ?? SERIES_MAX
    }
    at++
  }
  return { times, measures, labels, skippedLines }
}
