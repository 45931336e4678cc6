/** Reads the series of a CSV file: one column of times, and one or more of values. */
import { CsvError, parse } from 'csv-parse/sync'
import { fail, ok, type Result } from '../../../core/base'
import type { Point } from '../../../core/foresight'
import {
  dateOrderOf,
  decimalMarkOf,
  looksLikeTime,
  parseTimeCell,
  parseValueCell,
  type DateOrder,
  type DecimalMark,
} from './cells'

export interface Series {
  readonly name: string
  /** In time order, without missing values. */
  readonly points: readonly Point[]
}

export interface SeriesFileOptions {
  readonly timeZone: string
  readonly dateOrder?: DateOrder
  readonly decimal?: DecimalMark
  /** The name of the only column to read. */
  readonly column?: string
}

interface Row {
  readonly line: number
  readonly cells: readonly string[]
}

type Parsed<Value> = Result<Value, 'invalid-input'>

const DELIMITERS = ['\t', ';', ',', '|']
const SNIFFED_CHARACTERS = 20_000
const FORMAT_HINT = 'Give a CSV file with a time and a number on each line, such as: 2030-01-31 13:00:00,42.5'
const SUMMARY_ROW = /^(grand total|total|sum|mean|average|合计|总计)\b|^(合计|总计)/i
const quoted = (cell: string): string => `"${cell.slice(0, 60)}"`

function rowsOf(text: string, delimiter: string): Row[] {
  const rows: Row[] = []
  parse(text, {
    delimiter,
    record_delimiter: '\n',
    comment: '#',
    comment_no_infix: true,
    relax_column_count: true,
    relax_quotes: true,
    ltrim: true,
    on_record: (cells: string[], { lines }) => {
      if (cells.some((cell) => cell.trim() !== '')) rows.push({ line: lines, cells: cells.map((cell) => cell.trim()) })
      return null
    },
  })
  return rows
}

const isSample = ({ cells }: Row): boolean => cells.length > 1 && cells.some(looksLikeTime)

function delimiterOf(text: string): string | undefined {
  const start = text.slice(0, SNIFFED_CHARACTERS).replaceAll('"', '')
  const counts = DELIMITERS.map((delimiter) => rowsOf(start, delimiter).filter(isSample).length)
  // A decimal comma splits the same rows as the real delimiter, which therefore comes first.
  return DELIMITERS.find((_, index) => (counts[index] ?? 0) > Math.max(...counts) / 2)
}

function readTimes(rows: readonly Row[], column: number, options: SeriesFileOptions): Parsed<number[]> {
  const cells = rows.map((row) => row.cells[column] ?? '')
  const order = options.dateOrder ?? dateOrderOf(cells)
  if (order === null)
    return fail(
      'invalid-input',
      `Line ${rows[0]?.line}: in dates such as ${quoted(cells[0] ?? '')}, day and month cannot be distinguished.`,
      'Add --date-order dmy or --date-order mdy.',
    )
  const times: number[] = []
  for (const [index, cell] of cells.entries()) {
    const time = parseTimeCell(cell.slice(0, 60), order, options.timeZone)
    if (!time.ok) return fail('invalid-input', `Line ${rows[index]?.line}: ${time.error.message}`, FORMAT_HINT)
    times.push(time.value)
  }
  return ok(times)
}

function readValues(rows: readonly Row[], column: number, mark: DecimalMark | null): Parsed<number[]> {
  const values: number[] = []
  let firstUnit = ''
  for (const { line, cells } of rows) {
    const cell = cells[column] ?? ''
    if (mark === null && /\d[.,]\d/.test(cell))
      return fail(
        'invalid-input',
        `Line ${line}: ${quoted(cell)} may be a fraction or a number in the thousands.`,
        'Name the decimal mark with --decimal . or --decimal ,',
      )
    const parsed = parseValueCell(cell, mark ?? '.')
    if (parsed === null)
      return fail('invalid-input', `Line ${line}: ${quoted(cell)} is not a number.`, 'Correct it, or leave it empty.')
    firstUnit ||= parsed.unit
    if (parsed.unit !== '' && parsed.unit !== firstUnit)
      return fail(
        'invalid-input',
        `Line ${line}: ${quoted(cell)} is not in the unit of earlier lines, ${firstUnit}.`,
        'In Grafana, export without "Formatted data".',
      )
    values.push(parsed.value)
  }
  return ok(values)
}

function readTable(text: string, delimiter: string, options: SeriesFileOptions): Parsed<Series[]> {
  const all = rowsOf(text, delimiter)
  const start = all.findIndex(
    (row) =>
      isSample(row) &&
      row.cells.filter((cell) => looksLikeTime(cell) || parseValueCell(cell, '.') || parseValueCell(cell, ',')).length >
        1,
  )
  const [header = [], first = []] = [all[start - 1]?.cells, all[start]?.cells]
  // Notes below the table, totals, and the header of an appended export.
  const rows = all
    .slice(start, all.findLastIndex(isSample) + 1)
    .filter(({ cells }) => cells.join() !== header.join() && !SUMMARY_ROW.test(cells[0] ?? ''))
  // A number can be a time too, so a written date is preferred.
  const written = first.findIndex((cell) => looksLikeTime(cell) && !/^\d+([.,]\d+)?$/.test(cell))
  const timeColumn = written >= 0 ? written : first.findIndex(looksLikeTime)
  const width = Math.max(header.length, header.length > 1 ? 0 : first.length)
  const wide = rows.find(({ cells }) => cells.slice(width).some((cell) => cell !== ''))
  if (wide !== undefined)
    return fail(
      'invalid-input',
      `Line ${wide.line} has more than ${width} columns.`,
      'Put a number that contains the delimiter in quotes.',
    )
  const times = readTimes(rows, timeColumn, options)
  if (!times.ok) return times

  const cellsOf = (column: number): string[] => rows.map(({ cells }) => cells[column] ?? '')
  const isNumeric = (column: number): boolean => {
    const filled = cellsOf(column).filter((cell) => cell !== '')
    return filled.filter((cell) => parseValueCell(cell, '.') ?? parseValueCell(cell, ',')).length > filled.length / 2
  }
  const columns = Array.from({ length: width }, (_, column) => ({
    column,
    name: header[column] ?? `column ${column + 1}`,
  }))
    // A nameless column before the times numbers the rows.
    .filter(({ column, name }) => column !== timeColumn && (name !== '' || column > timeColumn))
  const chosen = columns.filter(({ column, name }) =>
    options.column === undefined ? isNumeric(column) : name === options.column,
  )
  if (chosen.length === 0)
    return options.column === undefined
      ? fail('invalid-input', 'No column has numbers.', FORMAT_HINT)
      : fail(
          'invalid-input',
          `There is no column ${quoted(options.column)}.`,
          `Name one of: ${columns.map(({ name }) => name).join(', ')}.`,
        )
  // Grafana's "Series as rows" names the series in a column before the times.
  const labels = /^series$/i.test(header[0] ?? '') ? cellsOf(0) : null
  const series: Series[] = []
  for (const { column, name } of chosen) {
    const values = readValues(rows, column, options.decimal ?? decimalMarkOf(cellsOf(column), delimiter))
    if (!values.ok) return values
    const points = times.value.map((atMs, index) => ({ atMs, value: values.value[index] ?? NaN }))
    for (const label of new Set(labels ?? [name]))
      series.push({
        name: label,
        points: points
          .filter(({ value }, index) => Number.isFinite(value) && (labels?.[index] ?? label) === label)
          .sort((one, other) => one.atMs - other.atMs),
      })
  }
  return ok(series)
}

export function parseSeriesFile(text: string, options: SeriesFileOptions): Parsed<Series[]> {
  const delimiter = delimiterOf(text)
  if (delimiter === undefined) return fail('invalid-input', 'No line has a time and a value.', FORMAT_HINT)
  try {
    return readTable(text, delimiter, options)
  } catch (error) {
    if (!(error instanceof CsvError)) throw error
    return fail('invalid-input', `It is not valid CSV: ${error.message.slice(0, 200)}`, FORMAT_HINT)
  }
}
