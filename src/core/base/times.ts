/** The parser of points in time, for every option and form field. */
import { t, type Text } from './i18n'
import { asSubject, foldTyped, measureDuration, UNIT_MS } from './durations'
import { fail, ok, type Result } from './result'

export interface TimeRule {
  readonly nowMs: number
  /** Where a duration, or a time of day without a date, lies. */
  readonly direction: 'past' | 'future'
  /** The IANA zone of a time that names none. Default: the local zone. */
  readonly timeZone?: string
}

const DAY = String.raw`(?<year>\d{4})[-/.年](?<month>\d\d?)[-/.月](?<day>\d\d?)日?|(?<word>today|yesterday|tomorrow)`
const CLOCK = String.raw`(?<hour>\d\d?)(?=:| ?[ap]m)(?::(?<minute>\d\d)(?::(?<second>\d\d(?:[.,]\d+)?))?)?(?: ?(?<half>[ap])m)?`
const TIME = new RegExp(`^(?:(?:${DAY})(?!\\d))?(?:(?:t|,? |,? at )?${CLOCK})? ?(?<zone>[a-z+-].*)?$`)
const OFFSET = /^(?:z|utc|gmt)$|^(?:utc|gmt)?([+-])([01]?\d):?([0-5]\d)?(?: [a-z]{3,5})?$/
const DAYS_AHEAD: Readonly<Record<string, number>> = { yesterday: -1, today: 0, tomorrow: 1 }

/** The offset of a zone from UTC at a time, in milliseconds. */
type Zone = (atMs: number) => number

function parseOffset(text: string): number | null {
  const match = OFFSET.exec(text)
  if (match === null) return null
  const [, sign, hours = 0, minutes = 0] = match
  return (sign === '-' ? -1 : 1) * (Number(hours) * UNIT_MS.h + Number(minutes) * UNIT_MS.min)
}

/** A format takes long to make, and a file has many times in one zone. */
let latest: { readonly timeZone: string | undefined; readonly format: Intl.DateTimeFormat } | undefined

function namedZone(timeZone: string | undefined): Zone | null {
  try {
    if (timeZone === undefined || latest?.timeZone !== timeZone)
      latest = { timeZone, format: new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }) }
    const { format } = latest
    return (atMs) => parseOffset(/gmt[+-]\d\d:\d\d/.exec(format.format(atMs).toLowerCase())?.[0] ?? '') ?? 0
  } catch {
    return null
  }
}

/** Abbreviations other than UTC and GMT are refused: CST and IST each stand for several zones. */
function parseZone(text: string): Zone | null {
  const offsetMs = parseOffset(text)
  if (offsetMs !== null) return () => offsetMs
  return text.includes('/') ? namedZone(text) : null
}

/** Returns the first time at which the zone's clocks show `wallMs`. There is none if they skip it. */
const fromWallClock = (wallMs: number, zone: Zone): number | undefined =>
  [-UNIT_MS.d, UNIT_MS.d].map((shift) => wallMs - zone(wallMs + shift)).find((atMs) => atMs + zone(atMs) === wallMs)

type Fields = Readonly<Partial<Record<string, string>>>

function sinceMidnightMs({ hour = '0', minute = '0', second = '0', half }: Fields): number | null {
  const [hours, minutes, seconds] = [Number(hour), Number(minute), Number(second.replace(',', '.'))]
  if (minutes >= 60 || seconds >= 60 || (half !== undefined && (hours < 1 || hours > 12))) return null
  const fullHours = half === undefined ? hours : (hours % 12) + (half === 'p' ? 12 : 0)
  const ms = fullHours * UNIT_MS.h + minutes * UNIT_MS.min + Math.round(seconds * UNIT_MS.s)
  return ms <= UNIT_MS.d ? ms : null
}

/** Returns the time, or the cause of the refusal. */
function resolve(fields: Fields, { nowMs, direction, timeZone }: TimeRule): number | Text {
  const zone = fields['zone'] === undefined ? namedZone(timeZone) : parseZone(fields['zone'])
  if (zone === null) return t`specify the time zone as UTC, as an offset (+01:00) or by name (Europe/Berlin)`
  const clockMs = sinceMidnightMs(fields)
  if (clockMs === null) return t`there is no such time of day`
  const on = (midnightMs: number) =>
    fromWallClock(midnightMs + clockMs, zone) ?? t`a clock change skips that time on that day`
  const { year, month, day, word } = fields
  if (year !== undefined) {
    const date = new Date(Date.UTC(Number(year), Number(month) - 1, Number(day)))
    if (date.getUTCMonth() !== Number(month) - 1) return t`there is no such day`
    return Number(year) < 1970 ? t`it is before 1970` : on(date.getTime())
  }
  const todayMs = Math.floor((nowMs + zone(nowMs)) / UNIT_MS.d) * UNIT_MS.d
  if (word !== undefined) return on(todayMs + (DAYS_AHEAD[word] ?? 0) * UNIT_MS.d)
  const aheadMs = todayMs + clockMs - (nowMs + zone(nowMs))
  if (direction === 'past') return on(aheadMs > 0 ? todayMs - UNIT_MS.d : todayMs)
  // The current minute still counts as today.
  return on(aheadMs <= -UNIT_MS.min ? todayMs + UNIT_MS.d : todayMs)
}

/**
 * Parses a date ("2030-01-31"), a time ("2030-01-31 13:00 UTC", "yesterday 9am"), the nearest time of day ("23:00") or
 * a duration from now ("3h", "3h ago", "in 3h") into milliseconds since the epoch.
 */
export function parseTime(text: string, rule: TimeRule): Result<number, 'usage'> {
  const refuse = (cause: Text) =>
    fail(
      'usage',
      cause === '' ? t`${asSubject(text)} is not a valid time.` : t`${asSubject(text)} is not a valid time: ${cause}.`,
      t`For example: 2h, 23:00, 2030-01-31 or "2030-01-31 13:00 UTC".`,
    )
  const typed = foldTyped(text)
  if (typed === 'now') return ok(rule.nowMs)
  const fields = TIME.exec(typed)?.groups ?? {}
  if ((fields['year'] ?? fields['word'] ?? fields['hour']) !== undefined) {
    const atMs = resolve(fields, rule)
    return typeof atMs === 'number' ? ok(Math.max(0, atMs)) : refuse(atMs)
  }
  if (/^\d\d?[-/.]\d\d?[-/.]\d/.test(typed)) return refuse(t`write the year first, then month and day`)
  const [past, future] = [/^(?:now ?)?- ?| ago$/, /^(?:now ?)?\+ ?|^in /]
  const isPast = past.test(typed) || (rule.direction === 'past' && !future.test(typed))
  // Any length reaches into the past, since the result stops at the epoch.
  const duration = measureDuration(typed.replace(isPast ? past : future, ''), isPast ? { maxMs: Number.MAX_VALUE } : {})
  return typeof duration === 'number' ? ok(Math.max(0, rule.nowMs + (isPast ? -duration : duration))) : refuse(duration)
}
