/** Divides a member's log by the starts and ends of its process. Pure. */
import { withoutNumbers } from '#contract/logs'
import { TIMING, type Period } from './capture'
import { isError, isOwn, type Line } from './lines'

/** `stopping` and `starting` have completed. `down` lasts from any end to the start that succeeds. */
export type Phase = 'running' | 'stopping' | 'down' | 'starting'

export interface PhasedLine extends Line {
  readonly phase: Phase
  /** The line announces a start, although the previous one has not succeeded. */
  readonly isRetry?: true
}

/** Lines are given oldest first. */
export function withPhases(lines: readonly Line[]): PhasedLine[] {
  const phased: (PhasedLine & { phase: Phase })[] = []
  let phase: Phase = 'running'
  // The indexes at which the pending stop and the pending start began.
  let stop: number | null = null
  let start: number | null = null
  // A server that is asked to stop after its exit has run again, although the log lacks that start.
  let hasExited = false
  // An engine may announce one start with several different lines.
  const announced = new Map<string, number>()
  // A manager goes on logging while its server stops or starts.
  const complete = (from: number, last: Line, completed: Phase): void => {
    for (const line of phased.slice(from))
      if (line.program === last.program || !isOwn(last) || !isOwn(line)) line.phase = completed
  }
  for (const [at, line] of lines.entries()) {
    const { kind } = line
    const isExit = line.isLast === true || (kind === 'exited' && !isOwn(line))
    const wording = kind === 'starting' ? withoutNumbers(line.message) : ''
    const isRetry = (announced.get(wording) ?? Infinity) < line.atMs
    if (isRetry || kind === 'ready') announced.clear()
    if (kind === 'starting') announced.set(wording, line.atMs)
    if (kind === 'starting' || kind === 'crashed' || kind === 'killed') {
      phase = 'down'
      hasExited = false
      stop = null
      if (isRetry || kind !== 'starting') start = null
      if (kind === 'starting') start ??= firstOfStart(lines, line, at)
    }
    if (kind === 'stopped' && !line.isDetail && (phase === 'running' || (hasExited && isOwn(line)))) stop ??= at
    phased.push({ ...line, phase, ...(isRetry && { isRetry }) })
    if (isExit && stop !== null) complete(stop, line, 'stopping')
    if (kind === 'ready' && start !== null) complete(start, line, 'starting')
    if (isExit || kind === 'ready') {
      phase = isExit ? 'down' : 'running'
      hasExited = isExit
      stop = null
      start = null
    }
  }
  return phased
}

/** A process may warn about its settings just before it announces its start. Returns the index of its first line. */
function firstOfStart(lines: readonly Line[], { atMs, pid }: Line, at: number): number {
  const isPreamble = (line: Line | undefined): boolean =>
    line?.kind === null &&
    line.pid === pid &&
    line.severity !== null &&
    !isError(line) &&
    atMs - line.atMs <= TIMING.slackMs
  let first = at
  while (isPreamble(lines[first - 1])) first -= 1
  return first
}

export const isOrderly = ({ phase }: PhasedLine): boolean => phase === 'starting' || phase === 'stopping'

/** Returns the periods from an orderly stop to the end of the next start, if that succeeded. */
export const restartsOf = (lines: readonly PhasedLine[]): Period[] =>
  lines.flatMap(({ kind, atMs }, at) => {
    if (kind !== 'ready') return []
    const first = lines[lines.slice(0, at).findLastIndex((line) => !isOrderly(line)) + 1]
    return first?.phase === 'stopping' ? { sinceMs: first.atMs, untilMs: atMs } : []
  })

/** Leaves out failed starts, and the last words before any end that nobody requested. */
export function healthyLines(lines: readonly PhasedLine[]): PhasedLine[] {
  const ends = lines.filter(
    ({ phase }, at) => phase === 'running' && ['down', 'starting'].includes(lines[at + 1]?.phase ?? ''),
  )
  const isLastWord = ({ atMs }: Line): boolean =>
    ends.some((end) => atMs <= end.atMs && atMs >= end.atMs - TIMING.togetherMs)
  return lines.filter((line) => isOrderly(line) || (line.phase === 'running' && !isLastWord(line)))
}
