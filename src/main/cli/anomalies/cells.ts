/** Parses the time and value cells of a CSV file, as Grafana and spreadsheets write them. */
import { fail, ok, parseTime, UNIT_MS, type Result } from '#core/base'

export type DateOrder = 'dmy' | 'mdy'
export type DecimalMark = '.' | ','

const ISO = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[+-]\d\d:\d\d)?$/
const YEAR_LAST = /^(\d\d?)([-/.])(\d\d?)\2(\d{4}|\d\d)(?!\d)(.*)$/
const NAMED_MONTH = /^(?:(\d\d?)[-. ]+([a-z]{3})[a-z]*|([a-z]{3})[a-z]*\.? (\d\d?))[-., ]+(\d{4}|\d\d)(?!\d)(.*)$/i
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
/** Spreadsheets count days from 1899-12-30. */
const SERIAL_OF_1970 = 25_569

const COMPACT =
  /^((?:19[7-9]|20\d)\d)(0[1-9]|1[0-2])([0-3]\d)(?:[T_ -]?([0-2]\d)([0-5]\d)(?:([0-5]\d)(?:\.?(\d{3})\d*)?)?(Z|[+-][\d:]+)?|([T ]\d\d?:.*))?$/
const COMPACT_HOUR = /^20\d\d(0[1-9]|1[0-2])[0-3]\d[0-2]\d$/
/** No time or number is longer. The limit bounds the work of the patterns. */
const CELL_CHARACTERS_MAX = 100

/** Rewrites the spellings of particular tools. */
function respell(cell: string): string {
  // These lengths are those of Unix times, which would be years before 2000 here.
  const compact = /^1(\d{12}|\d{15}|\d{18})$/.test(cell)
    ? null
    : COMPACT.exec(COMPACT_HOUR.test(cell) ? `${cell}00` : cell)
  if (compact) {
    const [, year, month, day, hour = '00', minute = '00', second = '00', ms = '0', zone = '', clock] = compact
    return `${year}-${month}-${day}${clock ?? ` ${hour}:${minute}:${second}.${ms}${zone}`}`
  }
  return cell
    .replace(/^'|^(?:\[|=")(.*)[\]"]$/, '$1')
    .replace(/^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,? +| \(.*\)$|(?<=\d)(st|nd|rd|th)\b| @/gi, '')
    .replace(/^(\d\d?)\/([a-z]{3})\/(\d{4}):?/i, '$1 $2 $3 ') // Access logs
    .replace(/^([a-z]{3}) +(\d\d?) (\d\d:.*) (\d{4})$/i, '$1 $2 $4 $3') // date(1)
}

const isTimeShaped = (cell: string): boolean =>
  /^\d{4}[-/.年]\d\d?[-/.月]\d|^(\d{5}|\d{9,19})([.,]\d+)?$|^1\.\d{7,}e\+?(09|9|12)$/i.test(cell) ||
  (YEAR_LAST.test(cell) && !/^(\d+\.){3}\d/.test(cell)) ||
  NAMED_MONTH.test(cell)

/** Whether the cell is written like a time. It may still be an impossible one. */
export const looksLikeTime = (cell: string): boolean =>
  cell.length <= CELL_CHARACTERS_MAX && (isTimeShaped(cell) || (cell.length >= 8 && isTimeShaped(respell(cell))))

/** Returns the order of day and month that the cell shows; undefined if the order makes no difference to it. */
export function dateOrderOf(cell: string): DateOrder | 'ambiguous' | undefined {
  const match = YEAR_LAST.exec(/^\d/.test(cell) ? cell : respell(cell.slice(0, CELL_CHARACTERS_MAX)))
  if (match === null) return undefined
  const [first, second] = [Number(match[1]), Number(match[3])]
  if (first > 12 || match[2] === '.') return 'dmy'
  return second > 12 ? 'mdy' : first === second ? undefined : 'ambiguous'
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
function parseTimeCell(written: string, order: DateOrder, timeZone: string): Result<number, 'usage'> {
  if (!looksLikeTime(written)) return fail('usage', `"${written.slice(0, 60)}" is not a valid time.`)
  const cell = /^1[0-8][\d.]+$/.test(written) ? written : respell(written)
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

/** Parses each hour once, and adds the minutes and seconds: dates and zones are costly. */
export function timeParser(order: DateOrder, timeZone: string): (cell: string) => Result<number, 'usage'> {
  const hours = new Map<string, Result<number, 'usage'>>()
  return (cell) => {
    if (/^1\d{9}(\d{3})?$/.test(cell)) return ok(Number(cell) * (cell.length === 10 ? UNIT_MS.s : 1))
    const match = /(?<=[T ]\d\d?):([0-5]\d)(?::([0-5]\d(?:\.\d+)?))?(?![\d:.,])/.exec(cell)
    if (match === null) return parseTimeCell(cell, order, timeZone)
    const key = `${cell.slice(0, match.index)}:00${cell.slice(match.index + match[0].length)}`
    if (hours.size > 100_000) hours.clear()
    let hour = hours.get(key)
    if (hour === undefined) hours.set(key, (hour = parseTimeCell(key, order, timeZone)))
    return hour.ok
      ? ok(hour.value + Number(match[1]) * UNIT_MS.min + Math.round(Number(match[2] ?? 0) * UNIT_MS.s))
      : parseTimeCell(cell, order, timeZone)
  }
}

const PLAIN = /^-?\d{1,30}(\.\d{1,30})?$/
/** Sign, days, hours, minutes and seconds, as SQL, pandas and .NET write them; as ISO 8601 does; as Go does. */
const INTERVALS = [
  /^(-?)(?:(\d+)(?: days?,? |\.))?(\d+):([0-5]\d):([0-5]\d(?:[.,]\d+)?)$/,
  /^(-?)P(?:(\d+)D)?T(?=\d)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?$/,
  /^(-?)(?=\d+[dhm] ?\d)(?:(\d+)d ?)?(?:(\d+)h ?)?(?:(\d+)m ?)?(?:(\d+(?:\.\d+)?)s)?$/,
]

function intervalSeconds(cell: string): number | null {
  const [, sign, days = 0, hours = 0, minutes = 0, seconds = '0'] =
    INTERVALS.find((each) => each.test(cell))?.exec(cell) ?? []
  if (sign === undefined) return null
  return (
    (sign ? -1 : 1) *
    (((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds.replace(',', '.')))
  )
}

const MISSING =
  /^(|-+|–|—|null|nil|none|undefined|nan|#?n\/?a|no data|\\N|\(null\)|<nil>|[+-]?inf(inity)?|#[\w/]+[!?])$/i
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

/** Returns the decimal mark that the cell shows; undefined if it has none, or one that may as well group thousands. */
export function decimalMarkOf(cell: string): DecimalMark | undefined {
  if (/^\d+$|^[1-9]\d{0,2}[.,]\d{3}$/.test(cell)) return undefined
  const digits = NUMBER.exec(fold(cell))?.[3]?.trim() ?? ''
  const marks = digits.replaceAll(/[^.,]/g, '')
  const [last, other] = marks.endsWith(',') ? ([',', '.'] as const) : (['.', ','] as const)
  if (marks.length > 1) return marks.includes(other) ? last : other
  return marks === '' || /^[1-9]\d{0,2}[.,]\d{3}$/.test(digits) ? undefined : last
}

export const isValue = (cell: string): boolean =>
  PLAIN.test(cell) || (parseValueCell(cell, '.') ?? parseValueCell(cell, ',')) !== null

/** Returns the value in its base unit, which is NaN for a missing one. Null if the cell is no number. */
export function parseValueCell(
  cell: string,
  mark: DecimalMark,
): { readonly value: number; readonly unit: string } | null {
  if (mark === '.' && PLAIN.test(cell)) return { value: Number(cell), unit: '' }
  if (cell.length > CELL_CHARACTERS_MAX) return null
  if (MISSING.test(cell)) return { value: NaN, unit: '' }
  const seconds = intervalSeconds(cell)
  if (seconds !== null) return { value: seconds, unit: 's' }
  if (/^[a-z]/i.test(cell)) return null
  const [, sign, innerSign, digits, exponent = '', unit = ''] = NUMBER.exec(fold(cell)) ?? []
  const [whole = '', fraction = '', ...more] = digits?.trim().split(mark) ?? []
  if (digits === undefined || more.length > 0 || !/^\d*$|^\d{1,3}([.,' ]\d{2,3})*[.,' ]\d{3}$/.test(whole)) return null
  const value = Number(`${sign}${innerSign}${whole.replaceAll(/\D/g, '')}.${fraction}0${exponent}`)
  const { base, factor } = baseUnitOf(unit)
  return Number.isNaN(value) ? null : { value: value * factor, unit: base }
}
