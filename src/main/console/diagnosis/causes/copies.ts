/** Finds the lines that another member wrote: a log in the data directory is copied with the data. Pure. */
import { entryText, type LogEntry } from '#contract/logs'
import type { CauseTable } from '../../engines/cause-table'
import { TIMING } from './capture'
import { between, byTime } from './finding'
import { recognise, type Line } from './lines'
import { isServers, statedTimeOf } from './silence'

const { slackMs, togetherMs, faultMs } = TIMING
/** Members that do the same at once also log the same, but not at so many equal intervals, to the millisecond. */
const STAMPS_MIN = 3
/** The share of its source's lines that a copy has. A long log is not read whole. */
const SHARE_MIN = 0.9

interface Log {
  readonly lines: readonly Line[]
  readonly byText: ReadonlyMap<string, readonly Line[]>
}

const textOf = (line: Line): string => `${line.pid} ${entryText(line)}`
const isStart = ({ kind }: Line): boolean => kind === 'starting'
const isFromBackup = ({ clears }: Line): boolean => clears === 'recovery'

/** Returns the difference between the corrections of both hosts' clocks, if most equal lines agree on it. */
function commonOffsetMs(one: Log, other: Log): number | undefined {
  const pairs = [...one.byText].flatMap(([text, [line, repeat]]) => {
    const [twin, twinsRepeat] = other.byText.get(text) ?? []
    return line && twin && !repeat && !twinsRepeat ? { atMs: line.atMs, offsetMs: line.atMs - twin.atMs } : []
  })
  const near = pairs.filter(({ offsetMs }) => Math.abs(offsetMs) <= faultMs)
  return [...Map.groupBy(near, ({ offsetMs }) => offsetMs)].find(
    ([, same]) => 2 * same.length > near.length && new Set(same.map(({ atMs }) => atMs % 1_000)).size >= STAMPS_MIN,
  )?.[0]
}

const twinsIn = ({ lines }: Log, other: Log, offsetMs: number): Line[] =>
  lines.filter((line) =>
    other.byText.get(textOf(line))?.some(({ atMs }) => Math.abs(line.atMs - atMs - offsetMs) <= slackMs),
  )

/** Returns the lines of a log that are not among the shared ones, from the first of those on. */
function restOf({ lines }: Log, shared: readonly Line[]): Line[] {
  const isShared = new Set(shared)
  return lines.filter((line) => line.atMs >= (shared[0]?.atMs ?? 0) && !isShared.has(line))
}

/** Shared lines belong to the member whose log goes on with their process. If both start anew, they are nobody's. */
function copiedFrom(log: Log, source: Log): Line[] {
  const offsetMs = commonOffsetMs(log, source)
  if (offsetMs === undefined) return []
  const copies = twinsIn(log, source, offsetMs)
  const originals = twinsIn(source, log, -offsetMs)
  const spanned = between(source.lines, originals[0]?.atMs ?? 0, originals.at(-1)?.atMs ?? 0)
  if (originals.length < SHARE_MIN * spanned.length) return []
  const rest = restOf(log, copies)
  const nextMs = rest.find(({ atMs }) => atMs >= (copies.at(-1)?.atMs ?? 0))?.atMs ?? Infinity
  const startsAnew = between(rest, 0, nextMs + slackMs).some(isStart)
  const isRestored = (lines: readonly Line[]): boolean =>
    between(lines, 0, (lines[0]?.atMs ?? 0) + togetherMs).some(isFromBackup)
  return startsAnew && (isRestored(rest) || !isRestored(restOf(source, originals))) ? copies : []
}

/**
 * A member that is rebuilt may keep its own log, so a start from a backup proves no copy. But the process before it
 * was the source if it has not ended, and either ran when the backup was taken, or led the term that the member follows.
 */
function wasSource(earlier: readonly Line[], later: readonly Line[], { past }: CauseTable): boolean {
  const run = earlier.slice(earlier.findLastIndex(({ kind }) => kind === 'ready') + 1)
  if (run.some(({ kind }) => ['stopped', 'killed', 'crashed', 'starting'].includes(kind ?? ''))) return false
  const backup = later.find(({ message }) => past?.backedUp?.test(message))
  const ranOnMs = (earlier.at(-1)?.atMs ?? 0) - ((backup && statedTimeOf(backup)) ?? Infinity)
  if (ranOnMs >= -slackMs && ranOnMs <= faultMs) return true
  const termOf = (lines: readonly Line[]): string | undefined =>
    lines.flatMap(({ message }) => past?.term?.exec(message)?.[1] ?? []).at(-1)
  const role = earlier.findLast(({ message }) => past?.leads?.test(message) || past?.follows?.test(message))
  const hasLed = role !== undefined && past?.leads?.test(role.message) === true
  return hasLed && (termOf(earlier) ?? '1') === termOf(later)
}

function copiedWithBackup({ lines }: Log, table: CauseTable): readonly Line[] {
  const starts = lines.flatMap((line, at) => (isStart(line) ? at : []))
  const copy = starts.findLast((at, index) => {
    const run = lines.slice(at, starts[index + 1])
    const promotion = run.findIndex(({ kind }) => kind === 'promoted')
    return run.some(isFromBackup) && wasSource(lines.slice(0, at), promotion < 0 ? run : run.slice(0, promotion), table)
  })
  return lines.slice(0, copy ?? 0)
}

/** Takes the entries of each member, and returns the ids of the copies among them. */
export function copiedIdsOf(members: readonly (readonly LogEntry[])[], table: CauseTable | undefined): Set<string> {
  if (table === undefined) return new Set()
  const logs = members.map((entries): Log => {
    const own = entries.filter((entry) => entry.source === 'file' && isServers(entry, table))
    const lines = own.map((entry) => recognise(entry, table)).sort(byTime)
    return { lines, byText: Map.groupBy(lines, textOf) }
  })
  const copies = logs.flatMap((log) => [
    ...copiedWithBackup(log, table),
    ...logs.flatMap((source) => (source === log ? [] : copiedFrom(log, source))),
  ])
  return new Set(copies.map(({ id }) => id))
}
