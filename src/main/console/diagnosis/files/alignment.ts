/** Checks an assumed time zone against the events that several logs share. Pure. */
import { isUndated } from '#contract/logs'
import { CONSEQUENCES, ENDINGS } from '#core/observe/causes'
import type { CauseTable } from '../../engines/cause-table'
import { TIMING } from '../causes/capture'
import { recognise } from '../causes/lines'
import type { Period } from '../past/evidence'
import { OFFSET_MS_MAX, QUARTER_MS } from './clocks'
import type { CountedEntry } from './entries'

/** The latest of a log are compared. */
const EVENTS_MAX = 300
const EVENT_KINDS: readonly (string | null)[] = ['starting', 'switchover', 'store-lost', ...ENDINGS, ...CONSEQUENCES]

/** The files of one member whose zone is stated, or those whose zone is assumed. */
export interface ClockedLog {
  readonly name: string
  readonly isAssumed: boolean
  readonly counted: readonly CountedEntry[]
}

interface Times extends Period {
  /** When each kind of event began, after a pause. */
  readonly events: readonly number[]
}

function timesOf({ counted }: ClockedLog, table: CauseTable | undefined): Times {
  const lines = counted.flatMap(({ entry }) => (isUndated(entry.atMs) ? [] : recognise(entry, table)))
  const lastByKind = new Map<string | null, number>()
  const events = lines.flatMap(({ kind, atMs }) => {
    const isNew = atMs - (lastByKind.get(kind) ?? -Infinity) > TIMING.togetherMs
    lastByKind.set(kind, atMs)
    return isNew && EVENT_KINDS.includes(kind) ? atMs : []
  })
  return { fromMs: lines[0]?.atMs ?? NaN, toMs: lines.at(-1)?.atMs ?? NaN, events: events.slice(-EVENTS_MAX) }
}

/** Negative for a gap. */
const overlapMs = (one: Period, other: Period, shiftMs: number): number =>
  Math.min(one.toMs - shiftMs, other.toMs) - Math.max(one.fromMs - shiftMs, other.fromMs)

/** Returns by how much a log is ahead of the others; null if its clock cannot be reconciled with theirs. */
function shiftOf(own: Times, others: readonly Times[]): number | null {
  const events = others.flatMap((each) => each.events)
  const overlapAt = (shiftMs: number): number => Math.max(...others.map((each) => overlapMs(own, each, shiftMs)))
  const isApart = overlapAt(0) <= TIMING.faultMs - QUARTER_MS
  const shifts = own.events.flatMap((atMs) => [
    ...new Set(
      events.flatMap((otherMs) => {
        const shiftMs = Math.round((atMs - otherMs) / QUARTER_MS) * QUARTER_MS
        // The assumed zone gets the benefit of the doubt, unless it keeps the logs apart.
        const toleranceMs = shiftMs === 0 || isApart ? TIMING.shutdownMs : TIMING.slackMs
        return Math.abs(atMs - otherMs - shiftMs) <= toleranceMs && Math.abs(shiftMs) <= OFFSET_MS_MAX ? shiftMs : []
      }),
    ),
  ])
  const [best = []] = [...Map.groupBy(shifts, (each) => each).values()].sort(
    (one, other) => other.length - one.length || overlapAt(other[0] ?? 0) - overlapAt(one[0] ?? 0),
  )
  const agreeing = shifts.filter((each) => each === 0).length
  if (best.length <= 2 * agreeing) return isApart ? null : 0
  const [shiftMs = 0] = best
  return overlapAt(shiftMs) >= overlapAt(0) ? shiftMs : null
}

const shifted = (log: ClockedLog, shiftMs: number): ClockedLog => ({
  ...log,
  counted: log.counted.map(({ entry, count }) => ({ entry: { ...entry, atMs: entry.atMs - shiftMs }, count })),
})

/** Returns the sets of logs whose times can be compared, and by how much each corrected member was ahead. */
export function aligned(logs: readonly ClockedLog[], table: CauseTable | undefined) {
  const sets: { readonly logs: ClockedLog[]; readonly times: Times[] }[] = [{ logs: [], times: [] }]
  const corrected = new Map<string, number>()
  const isChecked = logs.length > 1 && logs.some(({ isAssumed }) => isAssumed)
  if (!isChecked) return { sets: [logs], corrected }
  for (const log of logs.toSorted((one, other) => Number(one.isAssumed) - Number(other.isAssumed))) {
    const own = timesOf(log, table)
    const isDated = !Number.isNaN(own.fromMs)
    const shifts = sets.map(({ times }) => (log.isAssumed && isDated && times.length > 0 ? shiftOf(own, times) : 0))
    const at = shifts.findIndex((each) => each !== null)
    const shiftMs = shifts[at] ?? 0
    if (at < 0) sets.push({ logs: [], times: [] })
    if (shiftMs !== 0) corrected.set(log.name, shiftMs)
    const moved = shifted(log, shiftMs)
    sets.at(at)?.logs.push(moved)
    if (isDated) sets.at(at)?.times.push(shiftMs === 0 ? own : timesOf(moved, table))
  }
  return { sets: sets.map((each): readonly ClockedLog[] => each.logs), corrected }
}
