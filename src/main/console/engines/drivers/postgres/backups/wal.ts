/** Follows archived WAL from a base backup, across timelines, as a recovery does. Pure. */

export interface BaseBackup {
  readonly label: string
  readonly atMs: number
  /** Empty if the tool did not record it. */
  readonly systemId: string
  readonly startWal: string
  readonly stopWal: string
  readonly stopLsn: string | null
}

/** Consecutive segments of one timeline, and when the last was archived. */
export interface WalRange {
  readonly first: string
  readonly last: string
  readonly atMs: number
}

export interface Archive {
  readonly ranges: readonly WalRange[]
  readonly segmentBytes: number
  /** The timeline to recover to, and its history file. */
  readonly timeline: number
  readonly history: string
}

export interface Reach {
  /** The first segment that a recovery would not find, and the position at which it begins. */
  readonly missing: string
  readonly position: string
  readonly atMs: number
  /** The archive holds later segments. */
  readonly isGap: boolean
  /** It has all WAL up to the backup's end, without which the copy does not start. */
  readonly isConsistent: boolean
}

const LOG_BYTES = 2 ** 32
const hex = (value: number, width = 8): string => value.toString(16).toUpperCase().padStart(width, '0')
const lsnOf = (text: string): bigint => text.split('/').reduce((sum, part) => (sum << 32n) + BigInt(`0x${part}`), 0n)

export const timelineOf = (name: string): number => parseInt(name.slice(0, 8), 16)
export const historyFileOf = (timeline: number): string => `${hex(timeline)}.history`
export const segmentOf = (name: string, segmentBytes: number): number =>
  parseInt(name.slice(8, 16), 16) * (LOG_BYTES / segmentBytes) + parseInt(name.slice(16, 24), 16)

/** For a cluster that is down: the size under which a backup's last position is in its last segment. */
export function segmentBytesOf({ stopLsn, stopWal }: BaseBackup): number {
  const sizes = [24, 20, 21, 22, 23, 25, 26, 27, 28, 29, 30].map((power) => 2 ** power)
  const fits = (size: number): boolean =>
    Number((lsnOf(stopLsn ?? '0') - 1n) / BigInt(size)) === segmentOf(stopWal, size)
  return sizes.find(fits) ?? 2 ** 24
}

/** Returns null if the backup is not on the way to the archive's timeline. */
export function reachOf(backup: BaseBackup, { ranges, segmentBytes, timeline, history }: Archive): Reach | null {
  const numberOf = (name: string): number => segmentOf(name, segmentBytes)
  // The segment of a fork belongs to the new timeline.
  const path = [
    ...[...history.matchAll(/^(\d+)\s+([\dA-F]{1,8}\/[\dA-F]{1,8})\b/gm)].map(([, id, lsn = '0']) => ({
      id: Number(id),
      forkLsn: lsnOf(lsn),
      end: Number(lsnOf(lsn) / BigInt(segmentBytes)),
    })),
    { id: timeline, forkLsn: Infinity, end: Infinity },
  ]
  const own = path.find(({ id }) => id === timelineOf(backup.stopWal))
  if (!own || (backup.stopLsn ? lsnOf(backup.stopLsn) > own.forkLsn : numberOf(backup.stopWal) >= own.end)) return null
  const usable = ranges.flatMap(({ first, last, atMs }) => {
    const { end = 0 } = path.find(({ id }) => id === timelineOf(first)) ?? {}
    const [from, to] = [numberOf(first), Math.min(numberOf(last) + 1, end)]
    return from < to ? { from, to, atMs: to > numberOf(last) ? atMs : 0 } : []
  })
  let [next, { atMs }] = [numberOf(backup.startWal), backup]
  for (const range of usable.sort((one, other) => one.from - other.from))
    if (range.from <= next && next < range.to) [next, atMs] = [range.to, Math.max(atMs, range.atMs)]
  const perLog = LOG_BYTES / segmentBytes
  const [log, segment] = [Math.floor(next / perLog), next % perLog]
  return {
    missing: hex(path.find(({ end }) => next < end)?.id ?? timeline) + hex(log) + hex(segment),
    position: `${hex(log, 1)}/${hex(segment * segmentBytes, 1)}`,
    atMs,
    isGap: usable.some(({ from }) => from > next),
    isConsistent: next > numberOf(backup.stopWal),
  }
}
