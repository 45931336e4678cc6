/** The parser of durations, for every option and form field. */
import { joined, t, type Text } from './i18n'
import { fail, ok, type Result } from './result'

export const UNIT_MS = { ms: 1, s: 1_000, min: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 } as const
export type DurationUnit = keyof typeof UNIT_MS

const SPELLINGS: Readonly<Record<DurationUnit, RegExp>> = {
  ms: /^(ms|msecs?|millis|milliseconds?|毫秒)$/,
  s: /^(s|secs?|seconds?|秒钟?)$/,
  min: /^(m|mins?|minutes?|分钟?)$/,
  h: /^(h|hrs?|hours?|个?小时|时)$/,
  d: /^(d|days?|天|日)$/,
  w: /^(w|wks?|weeks?|周|个?星期)$/,
}
const UNITS = Object.keys(UNIT_MS) as DurationUnit[]

const BARE_NUMBER = /^\+?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/
const PART = /(\d{1,12}(?:\.\d+)?|\.\d+) ?(\p{L}+)(?:,? and |, ?| )?/guy
/** ISO 8601. An `m` before the `t` would be months. */
const ISO_DURATION = /^p((?:[\d.]+[wd])*)(?:t((?:[\d.]+[hms])+))?$/
const CHARACTERS_MAX = 100
const DURATION_MS_MAX = 36_500 * UNIT_MS.d

export interface DurationRule {
  /** The unit of a bare number. Without it, a unit is required. */
  readonly bare?: DurationUnit
  /** Default: one step. */
  readonly minMs?: number
  /** Default: 100 years. */
  readonly maxMs?: number
  /** The duration must be a multiple of this. Default: 1; at least 0.001. */
  readonly stepMs?: number
}

/** Folds letter case, full-width characters and runs of white space. */
export const foldTyped = (text: string): string => text.normalize('NFKC').trim().replace(/\s+/g, ' ').toLowerCase()

/** Formats in the largest unit that is exact, so that the result can be typed again: "90s", "7d". */
export function formatExactly(ms: number): string {
  const unit = UNITS.findLast((each) => each !== 'w' && ms >= UNIT_MS[each] && ms % UNIT_MS[each] === 0) ?? 'ms'
  return ms === 0 ? '0' : `${ms / UNIT_MS[unit]}${unit === 'min' ? 'm' : unit}`
}

/** Returns milliseconds, or the cause of the refusal, which is empty for text that does not resemble a duration. */
function sumParts(text: string, bare: DurationUnit | undefined): number | Text {
  if (text.length > CHARACTERS_MAX) return t`it is too long`
  if (/^-\d/.test(text)) return t`it is negative`
  if (/\d,\d/.test(text)) return t`use a decimal point, not a comma`
  if (BARE_NUMBER.test(text)) return bare === undefined ? t`it has no unit` : Number(text) * UNIT_MS[bare]
  const parts = text.replace(ISO_DURATION, '$1$2')
  let ms = 0
  for (const [, count, word = ''] of parts.matchAll(PART)) {
    const unit = UNITS.find((each) => SPELLINGS[each].test(word))
    if (unit === undefined) return t`${word} is not one of the units ms, s, m, h, d and w`
    ms += Number(count) * UNIT_MS[unit]
  }
  const rest = parts.replace(PART, '')
  if (rest === '' && parts !== '') return ms
  return rest !== parts && BARE_NUMBER.test(rest) ? t`${rest} has no unit` : ''
}

/** As `sumParts`, within the limits of a rule. */
export function measureDuration(text: string, rule: DurationRule): number | Text {
  const { bare, stepMs = 1, minMs = stepMs, maxMs = DURATION_MS_MAX } = rule
  const sum = sumParts(foldTyped(text), bare)
  if (typeof sum !== 'number') return sum
  const microseconds = Math.round(sum * 1_000)
  const ms = microseconds / 1_000
  if (ms < minMs) return t`it is shorter than ${formatExactly(minMs)}`
  if (ms > maxMs) return t`it is longer than ${formatExactly(maxMs)}`
  return microseconds % (stepMs * 1_000) === 0 ? ms : t`it is not a multiple of ${formatExactly(stepMs)}`
}

/** What was typed, as the subject of a refusal. */
export const asSubject = (text: string): Text => (text.trim() === '' ? t`An empty value` : text)

/** Parses "90s", "2H", "1h 30m", "1.5 days", "2小时" or "PT5M" into milliseconds. */
export function parseDuration(text: string, rule: DurationRule = {}): Result<number, 'usage'> {
  const measured = measureDuration(text, rule)
  if (typeof measured === 'number') return ok(measured)
  const { bare, stepMs = 1, minMs = stepMs, maxMs = DURATION_MS_MAX } = rule
  const examples = maxMs > UNIT_MS.d ? t`90s, 30m, 2h or 7d` : maxMs > UNIT_MS.min ? t`20s or 2m` : t`500ms or 5s`
  return fail(
    'usage',
    measured === ''
      ? t`${asSubject(text)} is not a valid duration.`
      : t`${asSubject(text)} is not a valid duration: ${measured}.`,
    joined(
      rule.maxMs === undefined
        ? undefined
        : t`Specify a duration from ${formatExactly(minMs)} to ${formatExactly(maxMs)}.`,
      t`For example: ${examples}.`,
      bare && t`Without a unit, a number is read as ${bare}.`,
    ),
  )
}
