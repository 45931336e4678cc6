/** Adds log entries to what is saved about a member: its lines, its baseline, and the counts of its messages. */
import type { LogEntry } from '#contract/logs'
import { carriesError, isCandidate, type Baseline } from '#core/evidence'
import type { CauseTable } from '../../engines/cause-table'
import { readyLinesOf } from '../runs'
import { healthyLinesOf, phasedLinesOf, type PhasedLine } from '../runs/phases'
import { TIMING, type CapturedMember, type MessageCount, type Messages, type Period } from './capture'
import { byTime, type Member } from './finding'
import { excerptOf, isOwn, keyOf, recognise, settingChangedBy } from './lines'

export interface Onset {
  readonly table: CauseTable | undefined
  /** The incident's start. */
  readonly sinceMs: number
  /** The fault was there when Quorate began to watch, so only the log can date it. */
  readonly isOnsetUnseen?: boolean | undefined
  /** Of the cluster's earlier incidents, whose messages must not become normal. */
  readonly incidents?: readonly Period[] | undefined
}

const LIMITS = { baselineMax: 500, earlyCountsMax: 20, countsMax: 80, recurrencesMin: 3, spanMs: 86_400_000 } as const

const candidatesOf = <Entry extends LogEntry>(lines: readonly Entry[]): Map<string, Entry[]> =>
  Map.groupBy(
    lines.filter((line) => isCandidate(line) || carriesError(line)),
    keyOf,
  )

/** Returns the occurrences of a message since its last long pause. */
const lastSeries = (lines: readonly LogEntry[]): LogEntry[] =>
  lines.slice(lines.findLastIndex(({ atMs }, at) => atMs - (lines[at - 1]?.atMs ?? -Infinity) > TIMING.faultMs))

/** Dates a fault from the end of the last run, the newest message that keeps recurring, or else the last complaint. */
function loggedOnsetMs(member: Member): number | undefined {
  const lines = phasedLinesOf(member).filter(isOwn)
  if (lines.at(-1)?.phase === 'down') return (lines.findLast(({ phase }) => phase !== 'down') ?? lines[0])?.atMs
  const run = lines.slice(lines.findLastIndex(({ id }) => id === readyLinesOf(member).at(-1)?.id) + 1)
  const lastMs = run.findLast(isCandidate)?.atMs
  if (lastMs === undefined) return undefined
  const beginnings = [...candidatesOf(run.filter(isCandidate)).values()]
    .map(lastSeries)
    .filter((series) => series.length >= LIMITS.recurrencesMin && (series.at(-1)?.atMs ?? 0) >= lastMs - TIMING.faultMs)
    .flatMap(([first]) => first?.atMs ?? [])
  return beginnings.length > 0 ? Math.max(...beginnings) : lastMs
}

function baselineBefore(untilMs: number, member: Member, incidents: readonly Period[]): Baseline {
  const isInIncident = ({ atMs, phase }: PhasedLine): boolean =>
    phase === 'running' && incidents.some((each) => atMs >= each.sinceMs - TIMING.shutdownMs && atMs <= each.untilMs)
  const healthy = healthyLinesOf(member).filter((line) => line.atMs < untilMs && !isInIncident(line))
  const counts = [...candidatesOf(healthy)].slice(-LIMITS.baselineMax).map(([key, all]) => [key, all.length] as const)
  return {
    counts: Object.fromEntries(counts),
    spanMs: Math.min(LIMITS.spanMs, untilMs - (healthy[0]?.atMs ?? untilMs)),
  }
}

/** The baseline is fixed at the first reading, so that a crash loop never becomes normal. */
function firstReading(captured: CapturedMember, entries: readonly LogEntry[], onset: Onset): Messages {
  const { table, sinceMs, incidents = [] } = onset
  const member = { ...captured, table, lines: entries.map((entry) => recognise(entry, table)) }
  const { downtime } = member
  const isUnseen = downtime ? downtime.downAtMs - (downtime.upAtMs ?? 0) > TIMING.faultMs : onset.isOnsetUnseen
  const datedMs = isUnseen ? loggedOnsetMs(member) : downtime?.upAtMs
  const onsetMs = Math.min(sinceMs, datedMs ?? sinceMs)
  const recoveries = [
    ...incidents.map(({ untilMs }) => untilMs).filter((atMs) => atMs < onsetMs),
    ...readyLinesOf(member).flatMap(({ atMs }) => (atMs < onsetMs - TIMING.slackMs ? atMs : [])),
  ]
  const fromMs = Math.max(onsetMs - TIMING.faultMs, ...recoveries)
  return { onsetMs, fromMs, baseline: baselineBefore(fromMs, member, incidents), counts: [] }
}

/** Reads overlap, and a line's corrected time may differ between them. */
function uncounted(lines: readonly LogEntry[], { lastId, lastAtMs }: MessageCount): readonly LogEntry[] {
  const last = lines.findLastIndex(({ id }) => id === lastId)
  return last < 0 ? lines.filter(({ atMs }) => atMs > lastAtMs) : lines.slice(last + 1)
}

/** Returns the member's messages, with these entries counted too. */
export function countMessages(member: CapturedMember, read: readonly LogEntry[], onset: Onset): Messages {
  const entries = [...new Map(read.map((entry) => [entry.id, entry])).values()]
    .filter((each) => !each.isUnrelated)
    .sort(byTime)
  const messages = member.messages ?? firstReading(member, entries, onset)
  const counts = new Map(messages.counts.map((each) => [each.key, each]))
  const isEarly = ({ atMs }: LogEntry): boolean => atMs < messages.onsetMs - TIMING.leadMs
  for (const [key, all] of candidatesOf(entries.filter(({ atMs }) => atMs >= messages.fromMs))) {
    const known = counts.get(key)
    const lines = known ? uncounted(all, known) : all
    const first = lines[0]
    const last = lines.at(-1)
    if (!first || !last || (!known && counts.size >= (isEarly(last) ? LIMITS.earlyCountsMax : LIMITS.countsMax)))
      continue
    counts.set(key, {
      ...(known ?? { key, firstId: first.id, earlyCount: lines.filter(isEarly).length }),
      lastId: last.id,
      lastAtMs: last.atMs,
      count: (known?.count ?? 0) + lines.length,
    })
  }
  return { ...messages, counts: [...counts.values()] }
}

/** Of a long log, only these lines can tell what still held at the onset. */
const isMilestone = (entry: LogEntry, table: CauseTable | undefined): boolean =>
  recognise(entry, table).kind !== null || settingChangedBy(entry, table) !== undefined

/** The first call should include the member's earlier entries, which become its baseline. */
export function addEntries(
  member: CapturedMember,
  entries: readonly LogEntry[],
  onset: Onset,
): Required<Pick<CapturedMember, 'lines' | 'messages'>> {
  const messages = countMessages(member, entries, onset)
  const relevant = entries.filter(
    (entry) =>
      entry.atMs >= messages.onsetMs - TIMING.savedMs || (onset.isOnsetUnseen && isMilestone(entry, onset.table)),
  )
  const firstIds = new Set(messages.counts.map(({ firstId }) => firstId))
  const failedAtMs = member.downtime?.upAtMs ? member.downtime.downAtMs : messages.onsetMs
  return { messages, lines: excerptOf([...member.lines, ...relevant], onset.table, failedAtMs, firstIds) }
}
