/** Finds the errors in log files that no failover or crash accounts for. A console would have noticed them by polls. */
import { isUndated } from '#contract/logs'
import { carriesError, isCandidate, speaksOfFailure } from '#core/evidence'
import { causeByKind } from '#core/observe/causes'
import type { CauseTable } from '../../engines/cause-table'
import { TIMING } from '../causes/capture'
import { between } from '../causes/finding'
import { isBlank, isError, isOfClient, keyOf, namesFault, type Line } from '../causes/lines'
import { clientErrorOf } from '../client-errors/log-reading'
import type { Course } from '../past/events'
import type { Period } from '../past/evidence'
import { isOrderly, phasedLinesOf, type PhasedLine } from '../runs/phases'
import type { FileMember } from '.'
import type { Failure } from './failures'
import { isPassing } from './passing'
import { FLOOD_COUNT_MIN, surgeOf, type Occurrences } from './surges'

export interface Burst extends Period {
  /** The first line of each of its messages, oldest first. */
  readonly lines: readonly PhasedLine[]
  /** The events among them. */
  readonly failures: readonly Failure[]
}

/** The period of an episode. If no log shows its end, a fault that begins after `lateMs` is another one. */
export interface Explained extends Period {
  readonly lateMs: number
}

type CountedLine = PhasedLine & Occurrences

/** A log with fewer entries, or from a shorter time, is an excerpt that somebody chose, and has no baseline. */
const EXCERPT = { entriesMax: 100, spanMsMax: 300_000 }
const BURSTS_MAX = 3

/** The server has only turned down what a client asked of it. */
const isClients = (line: Line, table: CauseTable | undefined): boolean =>
  isOfClient(line) ||
  (line.kind === 'routine' && isError(line)) ||
  table?.past?.clientMistakes?.test(line.message) === true

function seriesOf(lines: readonly CountedLine[]): CountedLine[][] {
  const starts = lines.flatMap(({ atMs }, at) => {
    const before = lines[at - 1]
    return !before || (before.count === 1 && atMs - before.atMs > TIMING.faultMs) ? at : []
  })
  return starts.map((start, at) => lines.slice(start, starts[at + 1]))
}

function burstsOf(
  { counted }: FileMember,
  course: Course,
  explained: readonly Explained[],
  failures: readonly Failure[],
): Burst[] {
  const { table } = course.member
  const startMs = counted[0]?.entry.atMs ?? 0
  const spanMs = (counted.at(-1)?.entry.atMs ?? 0) - startMs
  const total = counted.reduce((sum, { count }) => sum + count, 0)
  const isExcerpt = explained.length === 0 && (total <= EXCERPT.entriesMax || spanMs <= EXCERPT.spanMsMax)
  const complains = (line: Line): boolean =>
    isCandidate(line) && (isError(line) || speaksOfFailure(line) || (line.severity === 'warning' && carriesError(line)))
  // Without times there are no episodes, so a promotion or a recovery is reported here.
  const isEvent = ({ atMs, kind }: Line): boolean => isUndated(atMs) && causeByKind(kind ?? '') !== undefined
  const phased = phasedLinesOf(course.member)
  const weights = new Map(counted.map(({ entry, count, spanMs }) => [entry.id, { count, spanMs }]))
  const beginnings = new Map(phased.toReversed().map(({ kind, atMs }) => [kind, atMs]))
  const isExplained = (line: Line): boolean =>
    explained.some(
      ({ fromMs, toMs, lateMs }) =>
        line.atMs >= fromMs && line.atMs <= toMs && !(namesFault(line) && (beginnings.get(line.kind) ?? 0) > lateMs),
    )
  // The request may have been cut off, but the later steps of a shutdown show that it was orderly.
  const shutdowns = phased.filter(({ kind, isDetail, isLast }) => kind === 'stopped' && isDetail && !isLast)
  const isInOrder = (line: PhasedLine): boolean =>
    isOrderly(line) || between(shutdowns, line.atMs, line.atMs + TIMING.slackMs).some(({ atMs }) => !isUndated(atMs))
  const failureAt = new Map(failures.map((each) => [(each.reason ?? each.line).id, each]))
  // A member is without quorum for a moment in every start and stop.
  const hasFailed = (line: PhasedLine): boolean =>
    failureAt.has(line.id) && !(line.kind === 'quorum-lost' && isInOrder(line))
  const lines = phased
    .map((line) => ({ ...line, count: 1, spanMs: 0, ...weights.get(line.id) }))
    .filter((line) => line.count > 0 && !isBlank(line) && !isExplained(line) && !line.isUnrelated)
    .filter((line) => namesFault(line) || hasFailed(line) || isEvent(line) || (complains(line) && !isInOrder(line)))
  const isServersError = (line: Line): boolean => isError(line) && line.kind === null && !isClients(line, table)
  /** In an excerpt, the errors of clients count only as a flood that keeps them from writing or logging in. */
  function isRemark(all: readonly CountedLine[]): boolean {
    const isFlood = all.length >= FLOOD_COUNT_MIN
    if (all.every((line) => isClients(line, table)))
      return !isFlood || !all.some((line) => ['write', 'login'].includes(clientErrorOf(line) ?? ''))
    return !isFlood && all.every(({ kind }) => kind === 'routine')
  }
  const byMessage = Map.groupBy(lines, (line) => `${keyOf(line)} ${failureAt.get(line.id)?.parameters.from}`)
  return [...byMessage.values()].flatMap((all) => {
    const isGrave = all.some((line) => namesFault(line) || hasFailed(line) || isServersError(line))
    const candidates = isGrave || (isExcerpt && !isRemark(all)) ? seriesOf(all) : [surgeOf(all, startMs)]
    // A failure that spans several lines has its own least duration.
    const series = candidates.findLast(
      (each) => each.some(({ id }) => failureAt.get(id)?.last) || !isPassing(each, course),
    )
    const first = series?.[0]
    if (!series || !first) return []
    const own = series.flatMap((line) => (hasFailed(line) ? (failureAt.get(line.id) ?? []) : []))
    const last = phased.filter(({ id }) => id === own[0]?.last?.id)
    const toMs = Math.max(...[...series.slice(-1), ...last].map(({ atMs }) => atMs))
    return { fromMs: first.atMs, toMs, lines: [first, ...last], failures: own.slice(0, 1) }
  })
}

/** Returns the latest ones, and the latest with a known fault or a failure. `courses` are those of `members`. */
export function findBursts(
  members: readonly FileMember[],
  courses: readonly Course[],
  explained: readonly Explained[],
  failures: readonly Failure[],
): Burst[] {
  const all = members
    .flatMap((each, at) => (courses[at] ? burstsOf(each, courses[at], explained, failures) : []))
    .sort((one, other) => one.fromMs - other.fromMs)
  const joined: Burst[] = []
  for (const burst of all) {
    const last = joined.at(-1)
    if (last && burst.fromMs <= Math.max(...last.lines.map(({ atMs }) => atMs)) + TIMING.faultMs)
      joined.splice(-1, 1, {
        ...last,
        toMs: Math.max(last.toMs, burst.toMs),
        lines: [...last.lines, ...burst.lines],
        failures: [...last.failures, ...burst.failures],
      })
    else joined.push(burst)
  }
  const hasFault = (burst: Burst): boolean => burst.failures.length > 0 || burst.lines.some(namesFault)
  return [...new Set([...joined.filter(hasFault).slice(-BURSTS_MAX), ...joined.slice(-BURSTS_MAX)])]
}
