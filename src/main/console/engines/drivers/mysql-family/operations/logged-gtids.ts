/** Compares servers by the GTIDs of their last binary logs. Only these ids leave a host. Pure. */
import type { Shortfall } from '#core/leadership'
import type { GtidRange } from './repair-dialect'

/** Prints the GTIDs in the log's header, and then its own as runs. It fails unless the log was decoded to its end. */
export const LIST_GTIDS = String.raw`function flush(source) { if (source in last) print "gtids", source ":" first[source] "-" last[source] }
/^# at [0-9]+$/ { inHeader = 0 }
/^#[0-9]+ +[0-9:]+ server id / {
  if (match($0, /\tGTID [0-9]+-[0-9]+-[0-9]+/)) { id = substr($0, RSTART + 6, RLENGTH - 6); split(id, w, "-"); latest[w[1], w[2]] = id }
  else if (sub(/.*\t(Gtid list|Previous-GTIDs)/, "")) inHeader = 1
}
inHeader { print "gtids", $0 }
/^SET @@SESSION.GTID_NEXT= / && !/AUTOMATIC/ {
  split($0, w, "\047"); if (split(w[2], part, ":") != 2) exit
  source = part[1]
  if (!(source in last) || part[2] != last[source] + 1) { flush(source); first[source] = part[2] }
  last[source] = part[2]
}
{ isWhole = $0 == "decoded" }
END { for (each in latest) print "gtids", latest[each]; for (each in last) flush(each); exit !isWhole }`

/** Undefined for a source of MySQL. */
const domainOf = (source: string): string | undefined => /^(\d+)-\d+$/.exec(source)?.[1]

/** Sorts and joins the ranges. The log of a copy begins after what was copied, so each source counts from 1. */
export function merged(ranges: readonly GtidRange[]): GtidRange[] {
  const result: [string, number, number][] = []
  for (const [source, first, last] of ranges.toSorted((a, b) => a[0].localeCompare(b[0]) || a[1] - b[1])) {
    const previous = result.at(-1)
    if (previous?.[0] !== source) result.push([source, 1, last])
    else if (first > previous[2] + 1) result.push([source, first, last])
    else previous[2] = Math.max(previous[2], last)
  }
  return result
}

export function parseGtids(output: string): GtidRange[] {
  const text = output.match(/^gtids .*/gm)?.join(' ') ?? ''
  const ranges: GtidRange[] = []
  for (const [, source = '', last] of text.matchAll(/[ [,](\d+-\d+)-(\d{1,20})(?![\w-])/g))
    ranges.push([source, 1, Number(last)])
  for (const [, uuid = '', parts = ''] of text.matchAll(/([\da-f-]{36}):([\w:-]+)/g)) {
    let source = uuid
    for (const part of parts.split(':')) {
      const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? []
      if (first === undefined) source = `${uuid}:${part}`
      else ranges.push([source, Number(first), Number(last)])
    }
  }
  return merged(ranges)
}

const sum = (counts: readonly number[]): number => counts.reduce((total, each) => total + each, 0)

const countHeld = (ranges: readonly GtidRange[], [source, first, last]: GtidRange): number =>
  sum(
    ranges.map(([each, from, to]) =>
      each === source ? Math.max(0, Math.min(last, to) - Math.max(first, from) + 1) : 0,
    ),
  )

const holds = (ranges: readonly GtidRange[], range: GtidRange): boolean =>
  countHeld(ranges, range) > range[2] - range[1]

/**
 * Counts the transactions of `other` that `own` lacks. MariaDB's servers share the sequence numbers of a domain, so
 * only those after the last common one count. An earlier one is errant, or older than a copy that does not know its
 * writer.
 */
function countLacking(own: readonly GtidRange[], other: readonly GtidRange[]): number {
  const ofMysql = other.filter(([source]) => domainOf(source) === undefined)
  const byDomain = [...new Set(other.flatMap(([source]) => domainOf(source) ?? []))].map((domain) => {
    const ranges = other.filter(([source]) => domainOf(source) === domain)
    return Math.max(...ranges.map(([, , last]) => last)) - Math.max(...ranges.map((each) => countHeld(own, each)))
  })
  return sum([...ofMysql.map((each) => each[2] - each[1] + 1 - countHeld(own, each)), ...byDomain])
}

/** `id` is a UUID or a server ID. */
export const isWrittenBy =
  (id: string) =>
  ([source]: GtidRange): boolean =>
    source.split(':')[0] === id || source.endsWith(`-${id}`)

export interface Gtids {
  readonly ranges: readonly GtidRange[]
  /** The server may hold further transactions, as when it does not log what it replicates. */
  readonly isPartial: boolean
}

/** `ownSource` is that of the transactions that `own` wrote itself. `isFollower`: `other` replicates from `own`. */
export function compareGtids(own: Gtids, other: Gtids, ownSource: string, isFollower: boolean): Shortfall {
  const isOwn = isWrittenBy(ownSource)
  // Beside the primary's own, a source that its log never names is errant, or older than its initial copy.
  const isForeign = ([source]: GtidRange): boolean =>
    domainOf(source) === undefined && !own.ranges.some(([each]) => each === source)
  const hasFollowed = isFollower && other.ranges.some(isOwn)
  const compared = other.ranges.filter((each) => isOwn(each) || !(hasFollowed && isForeign(each)))
  const count = countLacking(own.ranges, compared)
  if (count === 0) return other.isPartial ? 'unknown' : 'none'
  if (own.isPartial) return compared.some((each) => isOwn(each) && !holds(own.ranges, each)) ? 'some' : 'unknown'
  if (countLacking(other.ranges, own.ranges) === 0) return { count, unit: 'entries' }
  return other.isPartial ? 'unknown' : 'diverged'
}
