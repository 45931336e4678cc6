/** Reads the time of a log line. */

/** `local` is a wall-clock time, counted as if it were UTC. `yearless` is one too, placed in `LEAP_YEAR`. */
export const CLOCKS = ['zoned', 'local', 'yearless', 'none'] as const
export type Clock = (typeof CLOCKS)[number]

export interface Stamp {
  readonly atMs: number
  readonly clock: Clock
  /** How far the zone that the line states is ahead of UTC. */
  readonly offsetMs?: number | undefined
  /** Where the rest of the line begins. */
  readonly end: number
}

const LEAP_YEAR = 2000
const MONTHS = 'JanFebMarAprMayJunJulAugSepOctNovDec'
/** Hours east of UTC. CST and IST each name several zones. */
const ZONES = new Map(
  Object.entries({
    ...{ Z: 0, UTC: 0, GMT: 0, WET: 0, WEST: 1, BST: 1, CET: 1, CEST: 2, EET: 2, EEST: 3, MSK: 3 },
    ...{ HKT: 8, JST: 9, KST: 9, AEST: 10, AEDT: 11, EDT: -4, EST: -5, CDT: -5, MDT: -6, MST: -7, PDT: -7, PST: -8 },
  }),
)

const TIME = String.raw`(\d\d?):(\d\d):(\d\d)(?:[.,](\d{1,3})\d*)?`
const DATE_TIME = String.raw`(2\d{3})[-/]([01]\d)[-/]([0-3]\d)[T ] ?${TIME}(?: ?([+-][01]\d(?::?\d\d)?|[A-Z]{1,4}\b))?`
const ISO = new RegExp(String.raw`^(?:\S{0,12} {0,4})??${DATE_TIME}`)
const IN_JSON = new RegExp(String.raw`"(?:\$date|ts|time|@?timestamp|asctime|log_time)": ?"${DATE_TIME}`)
const NAMED = new RegExp(String.raw`^\S+ (\d\d?) ([A-Z][a-z]{2}) (?:(\d{4}) )?${TIME}`)
const SYSLOG = new RegExp(String.raw`^(?:[MTWFS][a-z]{2} )?()([A-Z][a-z]{2}) +(\d\d?) ${TIME}`)
const COMPACT = new RegExp(String.raw`^(?:[IWEF]|(\d\d))([01]\d)([0-3]\d) +${TIME}`)
const EPOCH = /^(?:\d+:signal-handler \(|\{.{0,40}"ts":)?([12]\d{9}(?:\.\d+|(?=\))))/

function zoneMinutesOf(zone: string | undefined): number | undefined {
  if (zone === undefined) return undefined
  const hours = ZONES.get(zone)
  if (hours !== undefined) return hours * 60
  if (zone[0] !== '+' && zone[0] !== '-') return undefined
  return (zone[0] === '-' ? -1 : 1) * (Number(zone.slice(1, 3)) * 60 + (zone.length > 3 ? Number(zone.slice(-2)) : 0))
}

function daysSinceEpoch(year: number, month: number, day: number): number {
  // In a year that begins in March, the leap day comes last.
  const years = month < 3 ? year - 1 : year
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400)
  return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 719_469
}

/** Faster than `Number` on a fresh slice. */
function integerOf(digits = ''): number {
  let value = 0
  for (let at = 0; at < digits.length; at++) value = 10 * value + digits.charCodeAt(at) - 48
  return value
}

/** Groups 4 to 8 of `found` are the time of day and its zone. */
function stampFrom(found: RegExpExecArray, year = '', month = '', day = ''): Stamp {
  const zone = zoneMinutesOf(found[8])
  const monthOfYear = month.length === 3 ? MONTHS.indexOf(month) / 3 + 1 : integerOf(month)
  const days = daysSinceEpoch(integerOf(year) || LEAP_YEAR, monthOfYear, integerOf(day))
  const minutes = (days * 24 + integerOf(found[4])) * 60 + integerOf(found[5]) - (zone ?? 0)
  return {
    atMs: (minutes * 60 + integerOf(found[6])) * 1_000 + integerOf(found[7]?.padEnd(3, '0')),
    clock: year === '' ? 'yearless' : zone === undefined ? 'local' : 'zoned',
    offsetMs: zone === undefined ? undefined : zone * 60_000,
    // What follows a time in capitals may be a level.
    end: found.index + found[0].length - (found[8]?.length ?? 0),
  }
}

export function stampOf(line: string): Stamp | null {
  const iso = (line.startsWith('{') ? IN_JSON : ISO).exec(line)
  if (iso) return stampFrom(iso, iso[1], iso[2], iso[3])
  const named = NAMED.exec(line)
  if (named) return stampFrom(named, named[3], named[2], named[1])
  const short = SYSLOG.exec(line) ?? COMPACT.exec(line)
  if (short) return stampFrom(short, short[1] && `20${short[1]}`, short[2], short[3])
  const epoch = EPOCH.exec(line)
  return epoch && { atMs: Math.floor(Number(epoch[1]) * 1_000), clock: 'zoned', end: epoch[0].length }
}

/** Seconds, or thousandths, millionths or billionths of one. */
const UNIX_TIME = /^([12]\d{9})(?:\.(\d+)|(\d{3})(?:\d{3}){0,2})?$/
const TIME_CHARACTERS_MAX = 40

/** Reads a value that is a time and nothing else, as in a field or a column. */
export function timeOf(value: unknown): Stamp | null {
  const text = typeof value === 'number' ? String(value) : value
  if (typeof text !== 'string' || text.length > TIME_CHARACTERS_MAX) return null
  const [, seconds, fraction, thousandths = fraction ?? ''] = UNIX_TIME.exec(text) ?? []
  if (seconds) return { atMs: Number(seconds + thousandths.slice(0, 3).padEnd(3, '0')), clock: 'zoned', end: 0 }
  const stamp = stampOf(text)
  return stamp && /^[\w+:-]{0,6}$/.test(text.slice(stamp.end)) ? stamp : null
}

const QUARTER_MS = 900_000
const DELAY_MS_MAX = 300_000
const OFFSET_MS_MAX = 56 * QUARTER_MS

/**
 * Returns by how much a collector's time follows that of the line, apart from their zones; null if they do not fit
 * together.
 */
export function delayOf(line: Stamp, collected: Stamp): number | null {
  const apartMs = collected.atMs - line.atMs
  const delayMs = apartMs - Math.round(apartMs / QUARTER_MS) * QUARTER_MS
  return Math.abs(apartMs - delayMs) <= OFFSET_MS_MAX && Math.abs(delayMs) <= DELAY_MS_MAX ? delayMs : null
}
