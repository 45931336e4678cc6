/** Parsers for option values: durations, times, fractions, bandwidths, integers and partitions. */
import { fail, ok, type Result } from '../../core/base'

type Parsed = Result<number, 'usage'>
const invalidValue = (what: string, text: string, example: string): Parsed =>
  fail('usage', `${text} is not a valid ${what}.`, `For example: ${example}`)

/** "150", "150ms", "2s". */
export function parseMilliseconds(text: string): Parsed {
  const match = /^(\d+(?:\.\d+)?)(ms|s)?$/.exec(text)
  if (match === null) return invalidValue('time', text, '150ms or 2s')
  return ok(Number(match[1]) * (match[2] === 's' ? 1000 : 1))
}

const UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
}
const DURATION_PART = /(\d{1,9}(?:\.\d+)?)(ms|min|[smhdw])/gy

/** Parses "90s", "30m", "1h30m" or "7d" into milliseconds. */
export function parseDuration(text: string): Parsed {
  const ms = Math.round(
    [...text.matchAll(DURATION_PART)].reduce(
      (sum, [, count, unit = '']) => sum + Number(count) * (UNIT_MS[unit] ?? 0),
      0,
    ),
  )
  return ms > 0 && text.replace(DURATION_PART, '') === '' ? ok(ms) : invalidValue('duration', text, '30m, 2h or 7d')
}

/** Parses an offset from now ("3h") or a timestamp ("2030-01-31T13:00"). A timestamp without a zone is local time. */
export function parseStartTime(text: string, nowMs: number): Parsed {
  const span = parseDuration(text)
  if (span.ok) return ok(nowMs + span.value)
  const atMs = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d/.test(text) ? Date.parse(text.replace(' ', 'T')) : NaN
  // Date.parse rolls 30 February over into March.
  const isDay = new Date(text.slice(0, 10)).getUTCDate() === Number(text.slice(8, 10))
  return atMs >= 0 && isDay ? ok(atMs) : invalidValue('time', text, '3h or 2030-01-31T13:00')
}

/** "0.1" or "10%". */
export function parseFraction(text: string): Parsed {
  const match = /^(\d+(?:\.\d+)?)(%)?$/.exec(text)
  const share = Number(match?.[1]) / (match?.[2] === '%' ? 100 : 1)
  return match !== null && share <= 1 ? ok(share) : invalidValue('fraction', text, '0.1 or 10%')
}

/** Bytes per second: "64k" is 64,000, "1M" a million. */
export function parseBandwidth(text: string): Parsed {
  const match = /^(\d+(?:\.\d+)?)([kM])?$/.exec(text)
  if (match === null) return invalidValue('bandwidth in bytes per second', text, '64k or 1M')
  return ok(Number(match[1]) * (match[2] === 'k' ? 1_000 : match[2] === 'M' ? 1_000_000 : 1))
}

export function parseInteger(text: string, low: number, high: number, what: string): Parsed {
  const value = Number(text)
  if (/^\d+$/.test(text) && value >= low && value <= high) return ok(value)
  return fail('usage', `${text} is not a valid ${what}.`, `Give a whole number from ${String(low)} to ${String(high)}.`)
}

/** Parses "n1,n2/n3": slashes separate groups, commas separate members. A node in no group is isolated. */
export function parsePartitionGroups(text: string): Result<string[][], 'usage'> {
  const groups = text.split('/').map((group) =>
    group
      .split(',')
      .map((each) => each.trim())
      .filter((each) => each !== ''),
  )
  const all = groups.flat()
  if (groups.some((group) => group.length === 0))
    return fail('usage', `${text} has an empty group.`, 'For example: n1,n2/n3')
  const duplicate = all.find((each, i) => all.indexOf(each) !== i)
  if (duplicate !== undefined)
    return fail('usage', `${duplicate} is in two groups.`, 'A node is in one group only, for example: n1,n2/n3')
  return ok(groups)
}
