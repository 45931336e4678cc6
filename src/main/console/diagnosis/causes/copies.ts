/** Finds the lines that another member wrote: a log in the data directory is copied with the data. Pure. */
import { entryText, type LogEntry } from '#contract/logs'
import type { CauseTable } from '../../engines/cause-table'
import { TIMING, type CapturedMember } from './capture'
import { between, byTime } from './finding'
import { isServers, recognise, statedTimeOf, type Line } from './lines'

const { slackMs, togetherMs, faultMs } = TIMING
/** The last lines before each of the last starts are compared. */
const COMPARED = { startsMax: 20, linesMax: 50, offsetsMax: 20 }
/** Members may log identical lines together, but not this many at intervals that match to the millisecond. */
const STAMPS_MIN = 3
/** The share of a copy that is found in its source. A long log is not read whole. */
const SHARE_MIN = 0.9

interface Log {
  readonly lines: readonly Line[]
  readonly byText: ReadonlyMap<string, readonly Line[]>
  readonly stampedTexts: ReadonlySet<string>
}

const textOf = (line: LogEntry): string => `${line.pid} ${entryText(line)}`
const isStart = ({ kind }: Line): boolean => kind === 'starting'
const isFromBackup = ({ clears }: Line): boolean => clears === 'recovery'

const stampedTextOf = (line: LogEntry, offsetMs = 0): string => `${Math.round(line.atMs - offsetMs)} ${textOf(line)}`

/** Each host's times are corrected for its own clock, so a copy differs from its source by a constant. */
function offsetsOf(lines: readonly Line[], { byText }: Log): number[] {
  const offsets = lines.flatMap((line) =>
    (byText.get(textOf(line)) ?? []).slice(-COMPARED.offsetsMax).map(({ atMs }) => line.atMs - atMs),
  )
  const near = offsets.filter((each) => Math.abs(each) <= faultMs)
  return [...Map.groupBy(near, (each) => each)]
    .sort(([, one], [, other]) => other.length - one.length)
    .slice(0, COMPARED.offsetsMax)
    .map(([offsetMs]) => offsetMs)
}

/** True if the source has the last lines before a start, at the same intervals. */
function isCopy(last: readonly Line[], start: Line, source: Log, offsetMs: number): boolean {
  const isShared = (line: Line): boolean => source.stampedTexts.has(stampedTextOf(line, offsetMs))
  const shared = last.filter(isShared)
  const compared = last.slice(0, last.findLastIndex(isShared) + 1)
  if ((last[compared.length] ?? start).atMs < start.atMs - TIMING.preambleMs) return false
  if (new Set(shared.map(({ atMs }) => atMs % 1_000)).size >= STAMPS_MIN)
    return shared.length >= SHARE_MIN * compared.length
  // Coarser times prove less, but a start names its process or its server.
  return shared.length === compared.length && Math.abs(offsetMs) <= slackMs && shared.some(isStart)
}

/** Shared lines belong to the member whose log continues with their process. If both restart, they are dropped. */
function copiedFrom({ lines }: Log, source: Log): Line[] {
  const isRestored = (all: readonly Line[], atMs: number): boolean =>
    between(all, atMs, atMs + togetherMs).some(isFromBackup)
  for (const start of lines.filter(isStart).slice(-COMPARED.startsMax).reverse()) {
    const earlier = lines.slice(0, lines.indexOf(start))
    const last = earlier.slice(-COMPARED.linesMax)
    const offsetMs = offsetsOf(last, source).find((each) => isCopy(last, start, source, each))
    if (offsetMs === undefined || source.stampedTexts.has(stampedTextOf(start, offsetMs))) continue
    const copies = earlier.filter((line) => source.stampedTexts.has(stampedTextOf(line, offsetMs)))
    const endMs = (copies.at(-1)?.atMs ?? 0) - offsetMs
    const next = source.lines.find(({ atMs }) => atMs > endMs + 1)
    // If both members restart, the clone is the one that starts from a backup.
    const isSource = next?.kind === 'starting' && isRestored(source.lines, next.atMs) && !isRestored(lines, start.atMs)
    return isSource ? [] : earlier.filter(({ atMs }) => atMs <= endMs + offsetMs)
  }
  return []
}

/**
 * A member that is rebuilt may keep its own log, so a start from a backup proves no copy. But the process before it
 * was the source if it has not ended, and either ran during the backup, or led the term that the member follows.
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

type Span = CapturedMember['logSpan']

/** A copy has replaced what the member itself had logged until then. */
export const spanAfter = (copies: readonly LogEntry[], span: Span): Span =>
  span && [copies.reduce((sinceMs, { atMs }) => Math.max(sinceMs, atMs), span[0]), span[1]]

/** The clone of a whole disk also has the lines of the server's manager. */
function copiesOfManager(members: readonly (readonly LogEntry[])[], copies: readonly LogEntry[]): LogEntry[] {
  if (copies.length === 0) return []
  const clonedIds = new Set(copies.map(({ nodeId }) => nodeId))
  const alike = Map.groupBy(members.flat(), (entry) => stampedTextOf(entry)).values()
  return [...alike].flatMap((same) =>
    same.some(({ nodeId }) => nodeId !== same[0]?.nodeId) ? same.filter(({ nodeId }) => clonedIds.has(nodeId)) : [],
  )
}

/** Takes the entries of each member, and returns the ids of the copies among them. */
export function copiedIdsOf(members: readonly (readonly LogEntry[])[], table: CauseTable | undefined): Set<string> {
  if (table === undefined) return new Set()
  const logs = members.map((entries): Log => {
    const own = entries.filter((entry) => entry.source === 'file' && isServers(entry, table))
    const lines = own.map((entry) => recognise(entry, table)).sort(byTime)
    return {
      lines,
      byText: Map.groupBy(lines, textOf),
      stampedTexts: new Set(lines.map((line) => stampedTextOf(line))),
    }
  })
  const copies = logs.flatMap((log) => [
    ...copiedWithBackup(log, table),
    ...logs.flatMap((source) => (source === log ? [] : copiedFrom(log, source))),
  ])
  return new Set([...copies, ...copiesOfManager(members, copies)].map(({ id }) => id))
}
