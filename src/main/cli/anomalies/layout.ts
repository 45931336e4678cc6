/** Finds the delimiter, the header and the time column of a CSV file, from its first rows. */
import { filterByName } from '#core/base'
import { isValue, looksLikeTime } from './cells'
import { quoted, rowsOf, Unreadable, type Row } from './rows'

export interface Column {
  readonly index: number
  readonly name: string
}

export interface Layout {
  readonly delimiter: string
  /** Empty if the file has none. */
  readonly header: readonly string[]
  /** The line of the first sample. */
  readonly firstLine: number
  /** One column, or those of the date and the time of day. */
  readonly time: readonly [Column, Column?]
  /** Further columns of times. */
  readonly otherTimes: readonly Column[]
  readonly others: readonly Column[]
}

interface Sniffed extends Column {
  readonly cells: readonly string[]
}

const DELIMITERS = ['\t', ';', ',', '|']
const SNIFFED = { characters: 1_000_000, rows: 1_000, cells: 200_000 }
const TIME_NAME =
  /^[_@]*(t|ts|time|time[ _]?stamp|date[ _]?time|epoch|unix[ _]?time|clock|时间戳?)([ _(]+(utc|[mun]?s)\)?)?$/i
const TIME_WORD = /time|date|day|epoch|_at$|^ts?$|clock|bucket|zeit|datum|时间|日期/i
const CLOCK_NAME = /^(time( ?\(.*| of day|_of_day)?|hour|clock|(uhr)?zeit|heure|hora|时间|时刻|column \d+)$/i
const CLOCK = /^\d\d?:\d\d(:\d\d([.,]\d+)?)?( ?[ap]m)?( ?(z|utc|[+-][\d:]+))?$/i

export const isSample = ({ cells, isComment }: Row): boolean =>
  !isComment && cells.length > 1 && cells.some(looksLikeTime)

const namesOf = (columns: readonly Column[]): string =>
  columns
    .slice(0, 20)
    .map(({ name }) => quoted(name))
    .join(', ')

export function columnNamed<Found extends Column>(columns: readonly Found[], name: string): Found {
  const [found] = filterByName(columns, name, (each) => [each.name])
  if (found) return found
  throw new Unreadable(`There is no column ${quoted(name)}.`, `Specify one of: ${namesOf(columns)}.`)
}

function firstRows(text: string, delimiter: string): Row[] {
  const rows: Row[] = []
  let [cells, samples] = [0, 0]
  for (const row of rowsOf(text, delimiter)) {
    rows.push(row)
    if ((isSample(row) && ++samples >= SNIFFED.rows) || (cells += row.cells.length) >= SNIFFED.cells) break
  }
  return rows
}

function delimiterOf(text: string): string {
  const start = text.slice(0, SNIFFED.characters).replaceAll('"', '')
  const counts = DELIMITERS.map((delimiter) => firstRows(start, delimiter).filter(isSample).length)
  // A decimal comma splits the same rows as the real delimiter, which therefore comes first.
  return DELIMITERS.find((_, index) => (counts[index] ?? 0) > Math.max(...counts) / 2) ?? ','
}

const mostly = ({ cells }: Sniffed, holds: (cell: string, index: number) => boolean): boolean =>
  cells.filter(holds).length > cells.length / 2
const isWritten = (column: Sniffed): boolean => mostly(column, (cell) => !/^\d+([.,]\d+)?$/.test(cell))
const isPlainlyTime = (column: Sniffed): boolean => isWritten(column) || TIME_NAME.test(column.name)
const variety = ({ cells }: Sniffed): number => new Set(cells).size
const stepsOf = ({ cells }: Sniffed): number[] =>
  cells.slice(1).map((cell, index) => parseFloat(cell) - parseFloat(cells[index] ?? ''))
const isOrdered = (column: Sniffed): boolean =>
  [1, -1].some((sign) => stepsOf(column).filter((step) => step * sign < 0).length <= column.cells.length / 10)

/** Strongest first. A large number looks like a time too, and the bounds of a query's range repeat in every row. */
const SIGNS_OF_TIME: readonly ((column: Sniffed, varietyMax: number) => boolean)[] = [
  isPlainlyTime,
  (column, varietyMax) => variety(column) > varietyMax / 2,
  isWritten,
  ({ name }) => TIME_NAME.test(name),
  ({ name }) => !/(^|[ _])(end|stop|to|until|last|local)([ _]|time|$)/i.test(name),
  isOrdered,
  (column) => !isWritten(column) && TIME_WORD.test(column.name),
  (column) => mostly(column, (cell) => /^1\d{9}(\d{3})*(\D|$)/.test(cell)),
  (column) => new Set(stepsOf(column)).size < column.cells.length / 4,
]

function chooseTime(candidates: readonly Sniffed[], columns: readonly Sniffed[]): Sniffed {
  const left = SIGNS_OF_TIME.reduce((rivals, sign) => {
    const varietyMax = Math.max(...rivals.map(variety))
    const showing = rivals.filter((each) => sign(each, varietyMax))
    return showing.length > 0 ? showing : rivals
  }, candidates)
  const [chosen] = left
  const hint = 'Specify the time column with --time-column.'
  if (chosen === undefined || left.some(({ cells }) => cells.join() !== chosen.cells.join()))
    throw new Unreadable(`Any of the columns ${namesOf(chosen ? left : columns)} could be the time column.`, hint)
  if (isPlainlyTime(chosen)) return chosen
  const named = columns.find((each) => TIME_NAME.test(each.name) && isWritten(each))
  const isUnixTime = mostly(chosen, (cell) => /^1\d{9}/.test(cell))
  if (!TIME_WORD.test(chosen.name) && (named || !(isOrdered(chosen) || isUnixTime)))
    throw new Unreadable(`No column contains dates, and ${quoted(chosen.name)} appears to contain values.`, hint)
  return chosen
}

/** An interval is written like a time of day, so the name decides, or else that the dates need one. */
function clockFor(date: Sniffed, columns: readonly Sniffed[]): Sniffed | undefined {
  if (mostly(date, (cell) => /:|^\d{9}|^\d{5}[.,]/.test(cell))) return undefined
  const clocks = columns.filter((each) => mostly(each, (cell) => CLOCK.test(cell)))
  return (
    clocks.find(({ name }) => CLOCK_NAME.test(name)) ??
    clocks.find(({ index }) => index === date.index + 1 && variety(date) <= date.cells.length / 2)
  )
}

export function layoutOf(text: string, timeColumn: string | undefined): Layout {
  const delimiter = delimiterOf(text)
  const rows = firstRows(text, delimiter)
  const samples = rows.filter(
    (row) => isSample(row) && row.cells.filter((cell) => looksLikeTime(cell) || isValue(cell)).length > 1,
  )
  const [first] = samples
  if (first === undefined) throw new Unreadable('No line contains both a time and a value.')
  const above = rows.slice(0, rows.indexOf(first)).filter((row) => row.cells.length > 1 && !isSample(row))
  const header =
    (above.findLast((row) => !row.isComment) ?? above.findLast((row) => row.cells.length === first.cells.length))
      ?.cells ?? []
  const columns = (header.length > 0 ? header : first.cells).map((_, index) => ({
    index,
    name: header[index]?.slice(0, 1_000) ?? `column ${index + 1}`,
    cells: samples.map(({ cells }) => cells[index] ?? ''),
  }))
  const candidates = columns.filter((each) => mostly(each, looksLikeTime))
  const date = timeColumn === undefined ? chooseTime(candidates, columns) : columnNamed(columns, timeColumn)
  const clock = clockFor(date, columns)
  const otherTimes = candidates.filter(
    (each) => each !== date && (isWritten(each) || (isPlainlyTime(each) && isOrdered(each))),
  )
  return {
    delimiter,
    header,
    firstLine: first.line,
    time: clock ? [date, clock] : [date],
    otherTimes,
    // A nameless column before the times numbers the rows.
    others: columns.filter(
      (each) =>
        each !== date && each !== clock && !otherTimes.includes(each) && (each.name !== '' || each.index > date.index),
    ),
  }
}
