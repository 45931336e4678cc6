/** Parses the time and value cells of a CSV file, as Grafana and spreadsheets write them. */
import { fail, ok, parseTime, UNIT_MS, type Result } from '../../../core/base'

export type DateOrder = 'dmy' | 'mdy'
export type DecimalMark = '.' | ','

const ISO = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[+-]\d\d:\d\d)?$/
const YEAR_LAST = /^(\d\d?)([-/.])(\d\d?)\2(\d{4}|\d\d)(?!\d)(.*)$/
const NAMED_MONTH = /^(?:(\d\d?)[-. ]+([a-z]{3})[a-z]*|([a-z]{3})[a-z]*\.? (\d\d?))[-., ]+(\d{4}|\d\d)(?!\d)(.*)$/i
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
/** Spreadsheets count days from 1899-12-30. */
const SERIAL_OF_1970 = 25_569

/** Whether the cell is written like a time. It may still be an impossible one. */
export const looksLikeTime = (cell: string): boolean =>
  /^\d{4}[-/.年]\d\d?[-/.月]\d|^(\d{5}|\d{9,19})([.,]\d+)?$/.test(cell) ||
  YEAR_LAST.test(cell) ||
  NAMED_MONTH.test(cell)

/** Returns the order of day and month that these cells allow; null if they allow both. */
export function dateOrderOf(cells: readonly string[]): DateOrder | null {
  let isAmbiguous = false
  for (const cell of cells) {
    const [, first, separator, second] = YEAR_LAST.exec(cell) ?? []
    if (Number(first) > 12 || separator === '.') return 'dmy'
    if (Number(second) > 12) return 'mdy'
    isAmbiguous ||= first !== undefined && Number(first) !== Number(second)
  }
  return isAmbiguous ? null : 'dmy'
}

function yearFirst(cell: string, order: DateOrder): string {
  const date = (year = '', month: unknown, day: unknown, rest = ''): string =>
    `${year.padStart(4, '20')}-${String(month)}-${String(day)}${rest}`
  const [numeric, named] = [YEAR_LAST.exec(cell), NAMED_MONTH.exec(cell)]
  if (numeric) return date(numeric[4], numeric[order === 'dmy' ? 3 : 1], numeric[order === 'dmy' ? 1 : 3], numeric[5])
  if (!named) return cell
  return date(named[5], MONTHS.indexOf((named[2] ?? named[3] ?? '').toLowerCase()) + 1, named[1] ?? named[4], named[6])
}

/** `timeZone` is that of a time that names none. A number counts from 1970, in the unit that its size suggests. */
export function parseTimeCell(cell: string, order: DateOrder, timeZone: string): Result<number, 'usage'> {
  if (!looksLikeTime(cell)) return fail('usage', `"${cell}" is not a time.`)
  let number = Number(cell.replace(',', '.'))
  if (number >= 1e8) {
    while (number >= 1e14) number /= 1_000
    return ok(Math.round(number < 1e11 ? number * UNIT_MS.s : number))
  }
  const wallClock = Number.isNaN(number)
    ? yearFirst(cell, order)
    : new Date(Math.round((number - SERIAL_OF_1970) * 86_400) * UNIT_MS.s).toISOString().slice(0, -1)
  // The common case, without the cost of the general parser. Date.parse would accept February 30.
  const [iso, offset] = ISO.exec(wallClock) ?? []
  if (iso !== undefined && (offset !== undefined || timeZone === 'UTC') && !/^.{5}(02-29|02-30|..-31)/.test(iso)) {
    const atMs = Date.parse(`${iso.replace(' ', 'T')}${offset === undefined ? 'Z' : ''}`)
    if (atMs >= 0) return ok(atMs)
  }
  return parseTime(wallClock, { nowMs: 0, direction: 'past', timeZone })
}

const MISSING = /^(|-+|–|—|null|nil|none|undefined|nan|#?n\/?a|no data|[+-]?inf(inity)?|#[\w/]+[!?])$/i
const NUMBER = /^([+-]?)[$€£¥]? ?([+-]?)(\d[\d.,' ]*|[.,]\d+)(e[+-]?\d+)? ?((?:[KMBT] )?[\p{L}%°$€£¥][\p{L}/°]*)?$/iu

const TIME_FACTORS: Readonly<Record<string, number>> = {
  ns: 1e-9,
  μs: 1e-6,
  us: 1e-6,
  ms: 1e-3,
  s: 1,
  min: 60,
  mins: 60,
  hour: 3_600,
  hours: 3_600,
  day: 86_400,
  days: 86_400,
  week: 604_800,
  weeks: 604_800,
}
const SHORT_FACTORS: Readonly<Record<string, number>> = { K: 1e3, Mil: 1e6, Bil: 1e9, Tri: 1e12 }

/** Grafana scales each formatted value by itself: "980 MiB" is followed by "1.01 GiB". */
function baseUnitOf(unit: string): { readonly base: string; readonly factor: number } {
  if (Object.hasOwn(TIME_FACTORS, unit)) return { base: 's', factor: TIME_FACTORS[unit] ?? 1 }
  if (Object.hasOwn(SHORT_FACTORS, unit)) return { base: '', factor: SHORT_FACTORS[unit] ?? 1 }
  // Rates have a count's suffix before their unit: "980 req/s" is followed by "1.01K req/s".
  if (unit[1] === ' ')
    return { base: unit.slice(2), factor: 1_000 ** ('KMBT'.indexOf(unit.charAt(0).toUpperCase()) + 1) }
  const [, prefix, binary, base = unit] = /^([kKMGTP])(i?)((?:[Bb]|ops|req|Hz|W)(?:\/s|ps)?|)$/.exec(unit) ?? []
  return {
    base,
    factor: prefix === undefined ? 1 : (binary ? 1_024 : 1_000) ** ('KMGTP'.indexOf(prefix.toUpperCase()) + 1),
  }
}

const fold = (cell: string): string =>
  cell
    .normalize('NFKC')
    .replace(/^'|^="(.*)"$/, '$1')
    .replace(/^\((.*)\)$/, '-$1')
    .replace('−', '-')
    .replaceAll('’', "'")

/** Returns the decimal mark that these cells use; null if each comma in them may as well group thousands. */
export function decimalMarkOf(cells: readonly string[], delimiter: string): DecimalMark | null {
  let doubtful: string | undefined
  for (const cell of cells) {
    const digits = NUMBER.exec(fold(cell))?.[3]?.trim() ?? ''
    const marks = digits.replaceAll(/[^.,]/g, '')
    const [last, other] = marks.endsWith(',') ? ([',', '.'] as const) : (['.', ','] as const)
    if (marks.length > 1) return marks.includes(other) ? last : other
    if (marks !== '' && !/^[1-9]\d{0,2}[.,]\d{3}$/.test(digits)) return last
    if (marks !== '') doubtful = last
  }
  return doubtful === ',' || (doubtful === '.' && delimiter === ';') ? null : '.'
}

/** Returns the value in its base unit, which is NaN for a missing one. Null if the cell is no number. */
export function parseValueCell(
  cell: string,
  mark: DecimalMark,
): { readonly value: number; readonly unit: string } | null {
  if (MISSING.test(cell)) return { value: NaN, unit: '' }
  const [, sign, innerSign, digits, exponent = '', unit = ''] = NUMBER.exec(fold(cell)) ?? []
  const [whole = '', fraction = '', ...more] = digits?.trim().split(mark) ?? []
  if (digits === undefined || more.length > 0 || !/^\d*$|^\d{1,3}([.,' ]\d{2,3})*[.,' ]\d{3}$/.test(whole)) return null
  const value = Number(`${sign}${innerSign}${whole.replaceAll(/\D/g, '')}.${fraction}0${exponent}`)
  const { base, factor } = baseUnitOf(unit)
  return Number.isNaN(value) ? null : { value: value * factor, unit: base }
}
