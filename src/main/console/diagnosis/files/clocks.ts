/** Puts the entries of log files on one clock. */
import { ZONE_SOURCES, type ZoneSource } from '#contract/log-files'
import { UNIT_MS } from '#core/base'
import { stampOf, type Clock, type DigestEntry, type MemberDigest } from '#core/log-files'

export const QUARTER_MS = 15 * UNIT_MS.min
export const OFFSET_MS_MAX = 14 * UNIT_MS.h
/** Neighbouring lines that differ by whole quarters of an hour, give or take this, were written together. */
const TOGETHER_MS = 30_000

const FRACTIONAL_HOURS = [-9.5, -3.5, -2.5, 3.5, 4.5, 5.5, 5.75, 6.5, 8.75, 9.5, 10.5, 12.75, 13.75]

/** True if some place keeps its clocks this far ahead of UTC. */
export function isZoneOffset(offsetMs: number): boolean {
  const hours = offsetMs / UNIT_MS.h
  return Number.isInteger(hours) ? hours >= -11 && hours <= 14 : FRACTIONAL_HOURS.includes(hours)
}

/** Returns a function from a wall-clock time in this zone to UTC; null if there is no such zone. */
export function zoneNamed(timeZone: string): ((wallMs: number) => number) | null {
  let format: Intl.DateTimeFormat
  try {
    format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' })
  } catch {
    return null
  }
  const offsetAt = (atMs: number): number =>
    -Date.parse(`1970-01-01T00:00${/[+-]\d\d:\d\d/.exec(format.format(atMs))?.[0] ?? 'Z'}`)
  const offsets = new Map<number, number>()
  return (wallMs) => {
    const quarter = Math.floor(wallMs / QUARTER_MS)
    const offsetMs = offsets.get(quarter) ?? offsetAt(wallMs - offsetAt(wallMs))
    offsets.set(quarter, offsetMs)
    return wallMs - offsetMs
  }
}

/** A manager or the journal may state no zone, while the server's lines between theirs do. */
function offsetFromNeighbours(entries: readonly DigestEntry[], clock: Clock): number | undefined {
  const offsets = entries.flatMap((entry, at) =>
    (entry.clock === clock ? [entries[at - 1], entries[at + 1]] : []).flatMap((other) => {
      const apartMs = other?.clock === 'zoned' ? entry.atMs - other.atMs : Infinity
      const offsetMs = Math.round(apartMs / QUARTER_MS) * QUARTER_MS
      return isZoneOffset(offsetMs) && Math.abs(apartMs - offsetMs) <= TOGETHER_MS ? offsetMs : []
    }),
  )
  return offsets.sort((one, other) => one - other)[offsets.length >> 1]
}

/** Returns the local zone that a member's lines state nearest to a time. A server may log in UTC on any host. */
function statedOffsetOf(entries: readonly DigestEntry[]): (wallMs: number) => number | undefined {
  const stamps = entries.flatMap(({ clock, text }) => (clock === 'zoned' && stampOf(text)) || [])
  const changes = stamps.filter(({ offsetMs }, at) => offsetMs && offsetMs !== stamps[at - 1]?.offsetMs)
  return (wallMs) => (changes.findLast(({ atMs, offsetMs = 0 }) => atMs + offsetMs <= wallMs) ?? changes[0])?.offsetMs
}

/** Returns the last such date up to `latestMs`. */
function withYear(atMs: number, latestMs: number): number {
  const year = new Date(latestMs).getUTCFullYear()
  const sameYearMs = new Date(atMs).setUTCFullYear(year)
  return sameYearMs <= latestMs ? sameYearMs : new Date(atMs).setUTCFullYear(year - 1)
}

/** How the zone of a file is known, and how far it is ahead of UTC. */
export interface FileZone {
  readonly source: ZoneSource
  readonly offsetMs: number
}

function statedZoneOf({ entries }: MemberDigest): FileZone | null {
  const zoned = entries.findLast(({ clock }) => clock === 'zoned')
  return zoned ? { source: 'stated', offsetMs: stampOf(zoned.text)?.offsetMs ?? 0 } : null
}

/**
 * Every entry that has a time comes back as `zoned`. A file's `timeZone` is the user's word for it, and `toUtc` the
 * last resort. Its `zone` is the least certain one that it needed.
 */
export function onOneClock<Log extends MemberDigest & { readonly timeZone?: string | undefined }>(
  digests: readonly Log[],
  toUtc: (wallMs: number) => number,
  nowMs: number,
) {
  const all = digests.flatMap(({ entries }) => entries)
  const dated = all.findLast(({ clock }) => clock === 'zoned' || clock === 'local')
  const latestMs = dated ? dated.atMs + 90 * UNIT_MS.d : nowMs + UNIT_MS.d
  const yearless = dated ? undefined : all.findLast(({ clock }) => clock === 'yearless')
  const assumedYear = yearless ? new Date(withYear(yearless.atMs, latestMs)).getUTCFullYear() : null
  const byMember = [...Map.groupBy(digests, ({ name }) => name)]
  const statedByMember = new Map(
    byMember.map(([name, parts]) => [name, statedOffsetOf(parts.flatMap(({ entries }) => entries))]),
  )
  const resolved = digests.map((digest) => {
    const statedAt = statedByMember.get(digest.name)
    const given = digest.timeZone === undefined ? null : zoneNamed(digest.timeZone)
    let zone = statedZoneOf(digest)
    function resolve(entries: DigestEntry[], clock: Clock): DigestEntry[] {
      const inferredMs = offsetFromNeighbours(entries, clock)
      return entries.map((entry) => {
        if (entry.clock !== clock) return entry
        const knownMs = given ? undefined : (inferredMs ?? statedAt?.(entry.atMs))
        const offsetMs = knownMs ?? entry.atMs - (given ?? toUtc)(entry.atMs)
        const source = given ? 'given' : knownMs === undefined ? 'assumed' : 'inferred'
        if (ZONE_SOURCES.indexOf(source) >= ZONE_SOURCES.indexOf(zone?.source ?? 'stated')) zone = { source, offsetMs }
        return { ...entry, clock: 'zoned', atMs: entry.atMs - offsetMs }
      })
    }
    const dated = digest.entries.map((each) =>
      each.clock === 'yearless' ? { ...each, atMs: withYear(each.atMs, latestMs) } : each,
    )
    const entries = resolve(resolve(dated, 'local'), 'yearless')
    return { ...digest, entries, zone, isAssumed: zone?.source === 'assumed' }
  })
  return { digests: resolved, assumedYear }
}
