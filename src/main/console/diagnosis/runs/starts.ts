/** Finds the lines of a start, and decides how it went. Pure. */
import { withoutNumbers } from '#contract/logs'
import { speaksOfFailure } from '#core/evidence'
import { TIMING } from '../causes/capture'
import { between } from '../causes/finding'
import { isError, isOfClient, isOwn, isServers, isAdvice, isUsual, wasOutlived, type Line } from '../causes/lines'
import { endsProcess, isClean, isComplaint, isExit, isReason, isStopRequest, prevents, type Evidence } from './run'

const { slackMs, togetherMs } = TIMING

/** The lines of a start, and what follows them. */
export interface Attempt {
  readonly lines: readonly Line[]
  readonly next: 'ready' | 'retry' | 'other' | 'nothing'
}

/** A line after which the start cannot succeed. */
export const givesUp = (line: Line): boolean =>
  endsProcess(line) || line.severity === 'fatal' || line.kind === 'exited' || prevents(line) === 'start'

/** Returns the lines from `at` until the start has succeeded, is called off, or is tried again. */
export function attemptAt(at: number, { lines }: Evidence, isReady: (line: Line) => boolean): Attempt {
  // An engine may announce one start with several different lines, and two sources may have the same line.
  const announcedAtMs = new Map<string, number>()
  const own: Line[] = []
  let hasEnded = false
  for (let line = lines[at]; line; line = lines[at + own.length]) {
    const pauseMs = line.atMs - (own.at(-1) ?? line).atMs
    if (isReady(line)) return { lines: own, next: hasEnded ? 'other' : 'ready' }
    // A filtered log may lack the line with which it succeeded.
    if (pauseMs > (hasEnded ? slackMs : TIMING.pauseMs) || (isStopRequest(line) && !hasEnded))
      return { lines: own, next: 'other' }
    if (line.kind === 'starting') {
      const wording = withoutNumbers(line.message)
      if (hasEnded || (announcedAtMs.get(wording) ?? Infinity) < line.atMs) return { lines: own, next: 'retry' }
      announcedAtMs.set(wording, line.atMs)
    }
    hasEnded ||= endsProcess(line)
    own.push(line)
  }
  return { lines: own, next: 'nothing' }
}

/** Returns the lines from `at` that were logged in one go, like those of a start that fails before its announcement. */
export function burstAt(at: number, { lines }: Evidence, isReady: (line: Line) => boolean): Attempt {
  const own = lines.slice(at, at + 1)
  for (let line = lines[at + 1]; line; line = lines[at + own.length]) {
    const last = own.at(-1) ?? line
    if (line.kind === 'starting' || isReady(line) || isExit(last) || line.atMs - last.atMs > TIMING.preambleMs)
      return { lines: own, next: 'other' }
    own.push(line)
  }
  return { lines: own, next: 'nothing' }
}

/** Returns what the host says of the process of the last start, unless a poll has had a response since. */
function stateAtLastReading({ next }: Attempt, { downtime, after, hostStates }: Evidence): string {
  const isBack = next !== 'nothing' || downtime?.isOver === true || after?.reachability === 'ok'
  return isBack ? 'running' : (hostStates.at(-1)?.process ?? 'unknown')
}

/** Returns undefined unless the start has failed. Errors alone prove nothing, since a start may get over them. */
export function failureOf(attempt: Attempt, member: Evidence): { readonly reason: Line | undefined } | undefined {
  if (attempt.next === 'ready') return undefined
  const isNews = (line: Line): boolean => !isUsual(line, member) || (line.kind !== null && isError(line))
  const logged = attempt.lines.filter((line) => (line.kind !== null && !line.isSystemError) || isNews(line))
  const own = logged.filter((line) => isServers(line, member.table) && !isOfClient(line) && line.kind !== 'routine')
  const last = own.findLast((line) => !line.isTimeEstimated) ?? own.at(-1)
  const end = logged.find(endsProcess)
  const fatal = own.find((line) => line.severity === 'fatal' && line.kind !== 'peer-lost')
  const standing = logged.filter((line) => !wasOutlived(line, own))
  // What is otherwise a detail of a later line stands alone if the start ends with it.
  const refusal = standing.find(
    (line) => prevents(line) === 'start' && (!line.isDetail || (line === last && line.severity === 'fatal')),
  )
  const fault = logged.find((line) => isReason(line) && (isError(line) || line === last || line === end))
  const stopper = refusal ?? standing.find((line) => isReason(line) && prevents(line) === 'running')
  if (stopper) return { reason: stopper }
  const complains = (line: Line): boolean =>
    (line.kind === null || isReason(line)) && speaksOfFailure(line) && !isAdvice(line)
  const state = stateAtLastReading(attempt, member)
  const hasLastWords = last !== undefined && (isError(last) || (last.severity !== 'info' && complains(last)))
  const isGone = attempt.next === 'retry' || state === 'absent' || (state === 'unknown' && hasLastWords)
  if (!isGone && (end ?? fatal) === undefined) return undefined
  const abort = end && !isClean(end) && (isError(end) || !isOwn(end) || !end.isLast) ? end : undefined
  const reason =
    fault ?? own.find(isComplaint) ?? fatal ?? (end && !abort ? undefined : own.findLast(complains)) ?? abort
  if (reason) return { reason }
  // A start that ends without an error was a run for maintenance. The host may have been read just before the start.
  const isRecent = attempt.next !== 'retry' && (attempt.lines[0]?.atMs ?? 0) >= (member.readAtMs ?? 0) - slackMs
  return end || isRecent ? undefined : { reason }
}

/** Returns the line with which a start tells how the previous process ended. `lines` begin with that start. */
export function verdictOf(lines: readonly Line[]): Line | undefined {
  const start = between(lines, 0, (lines[0]?.atMs ?? 0) + togetherMs)
  const at = start.findIndex(({ kind, followsCleanStop }) => kind === 'recovery' || followsCleanStop)
  // The first start from a backup recovers too, although nothing has crashed.
  const next = start.slice(at).find(({ kind, clears }) => kind === 'starting' || clears === 'recovery')
  return next?.clears ? undefined : start[at]
}

/**
 * True if the server has outlived a second start, with which `later` begin. Without process IDs, the proof is an
 * ordinary line long after that start gave up, which belongs to no other start.
 */
export function hasOutlived(later: readonly Line[], ready: Line | undefined, { table }: Evidence): boolean {
  const end = later.findIndex(({ kind }) => kind === 'ready' || kind === 'recovery')
  const own = later.slice(0, end < 0 ? undefined : end).filter((line) => isServers(line, table))
  const pid = own[0]?.pid ?? null
  if (pid !== null) return own.some((line) => line.pid === ready?.pid && line.pid !== pid)
  const turns = later.filter((line) => line.kind === 'starting' || line.kind === 'ready' || givesUp(line))
  return own.some((line) => {
    if (line.isTimeEstimated || isError(line) || (line.kind ?? 'routine') !== 'routine') return false
    const last = turns.findLast(({ atMs }) => atMs <= line.atMs + togetherMs)
    const next = turns.find(({ atMs }) => atMs > line.atMs)
    return last !== undefined && givesUp(last) && last.atMs < line.atMs - togetherMs && next?.kind !== 'ready'
  })
}
