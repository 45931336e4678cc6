/** GTID sets, such as `UUID:1-53:60:tag:1,UUID2:1`. Pure. */
import { t, TextError } from '#core/base'
import type { Position } from '#core/observation'

type Interval = readonly [first: bigint, last: bigint]
/** By `UUID` or `UUID:tag`: its ascending, disjoint intervals. */
export type GtidSet = ReadonlyMap<string, readonly Interval[]>

/** Every observation is recorded, so a position with more sources has only their sum. */
const STREAMS_MAX = 64
const LABEL_CHARACTERS_MAX = 120
export const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/

/** Throws if the text is malformed: it must not pass for the empty set, which everybody has reached. */
export function parseGtidSet(text: string): GtidSet {
  const set = new Map<string, Interval[]>()
  for (const entry of text.trim() === '' ? [] : text.toLowerCase().split(',')) {
    const [uuid = '', ...parts] = entry.trim().split(':')
    if (!UUID.test(uuid) || parts.length === 0) throw new TextError(t`a GTID set is malformed`)
    let source = uuid
    for (const part of parts) {
      const [, first, last = first] = /^(\d{1,19})(?:-(\d{1,19}))?$/.exec(part) ?? []
      if (first !== undefined && last !== undefined) {
        const intervals = set.get(source) ?? []
        const interval = [BigInt(first), BigInt(last)] as const
        if (interval[0] <= (intervals.at(-1)?.[1] ?? 0n) || interval[1] < interval[0])
          throw new TextError(t`a GTID set is out of order`)
        intervals.push(interval)
        set.set(source, intervals)
      } else if (/^[a-z_]\w{0,31}$/.test(part)) source = `${uuid}:${part}`
      else throw new TextError(t`a GTID set is malformed`)
    }
  }
  return set
}

function subtractIntervals(from: readonly Interval[], holes: readonly Interval[]): Interval[] {
  const rest: Interval[] = []
  let at = 0
  for (const [first, last] of from) {
    let next = first
    for (let hole = holes[at]; hole !== undefined && hole[0] <= last; hole = holes[(at += 1)]) {
      if (hole[0] > next) rest.push([next, hole[0] - 1n])
      if (hole[1] >= next) next = hole[1] + 1n
      if (hole[1] > last) break
    }
    if (next <= last) rest.push([next, last])
  }
  return rest
}

/** Returns the transactions of `set` that are in none of the `others`. */
export const subtract = (set: GtidSet, ...others: readonly GtidSet[]): GtidSet =>
  new Map(
    [...set].flatMap(([source, intervals]) => {
      const rest = others.reduce((left, other) => subtractIntervals(left, other.get(source) ?? []), intervals)
      return rest.length === 0 ? [] : [[source, rest] as const]
    }),
  )

export function union(...sets: readonly GtidSet[]): GtidSet {
  const merged = new Map<string, Interval[]>()
  for (const source of new Set(sets.flatMap((set) => [...set.keys()]))) {
    const intervals: [bigint, bigint][] = []
    for (const [first, last] of sets.flatMap((set) => set.get(source) ?? []).sort(([a], [b]) => Number(a - b))) {
      const previous = intervals.at(-1)
      if (previous === undefined || first > previous[1] + 1n) intervals.push([first, last])
      else if (last > previous[1]) previous[1] = last
    }
    merged.set(source, intervals)
  }
  return merged
}

export const withoutWriters = (set: GtidSet, uuids: readonly string[]): GtidSet =>
  new Map([...set].filter(([source]) => !uuids.some((uuid) => source.startsWith(uuid))))

const lengthOf = (intervals: readonly Interval[]): bigint =>
  intervals.reduce((sum, [first, last]) => sum + last - first + 1n, 0n)

export const countOf = (set: GtidSet): bigint => lengthOf([...set.values()].flat())

export const countsBySource = (set: GtidSet): Record<string, bigint> =>
  Object.fromEntries([...set].map(([source, intervals]) => [source, lengthOf(intervals)]))

export const formatSet = (set: GtidSet): string =>
  [...set]
    .map(([source, intervals]) => [source, ...intervals.map(([a, b]) => (a === b ? a : `${a}-${b}`))].join(':'))
    .join(',')

const shortened = (text: string, charactersMax: number): string =>
  text.length > charactersMax ? `${text.slice(0, charactersMax)}…` : text

export const describeSet = (set: GtidSet): string => shortened(formatSet(set), 4 * LABEL_CHARACTERS_MAX)

/** Shows only the first group of each UUID. */
export const labelOf = (set: GtidSet): string =>
  shortened(formatSet(set).replace(/(-[\da-f]{4}){3}-[\da-f]{12}/g, ''), LABEL_CHARACTERS_MAX)

export const positionOf = (set: GtidSet): Position => ({
  unit: 'entries',
  lineage: 'gtid',
  value: countOf(set),
  ...(set.size > 0 && set.size <= STREAMS_MAX && { streams: { counts: countsBySource(set), label: labelOf(set) } }),
})
