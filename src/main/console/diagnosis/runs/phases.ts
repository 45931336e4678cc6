/** Tells for each line what the member's process was doing. Pure. */
import { TIMING, type Period } from '../causes/capture'
import { isAdvice, isOwn, type Line } from '../causes/lines'
import { runsOf } from '.'
import type { Evidence, ProcessRun } from './run'

/** `stopping` and `starting` have completed. `down` lasts from any end to the start that succeeds. */
export type Phase = 'running' | 'stopping' | 'down' | 'starting'

export interface PhasedLine extends Line {
  readonly phase: Phase
}

/** A manager goes on logging while its server stops or starts. */
const isPartOf = (line: Line, last: Line): boolean => line.program === last.program || !isOwn(last) || !isOwn(line)

function phasesOf({ start, readyLines: [ready], end, lines }: ProcessRun): PhasedLine[] {
  const { request, line: last, how } = end ?? {}
  const indexOf = (line: Line | undefined): number => (line ? lines.indexOf(line) : Infinity)
  const readyAt = start ? indexOf(ready) : -1
  const requestAt = how === 'requested' && last ? indexOf(request) : Infinity
  const lastAt = indexOf(last) - Number(how === 'crashed' || how === 'killed')
  return lines.map((line, at): PhasedLine => {
    if (at <= readyAt) return { ...line, phase: ready && isPartOf(line, ready) ? 'starting' : 'down' }
    if (at > lastAt) return { ...line, phase: 'down' }
    return { ...line, phase: at >= requestAt && last && isPartOf(line, last) ? 'stopping' : 'running' }
  })
}

export const phasedLinesOf = (member: Evidence): PhasedLine[] => runsOf(member).flatMap(phasesOf)

export const isOrderly = ({ phase }: PhasedLine): boolean => phase === 'starting' || phase === 'stopping'

/** Returns the periods from an orderly stop to the end of the next start, unless that failed or was held up. */
export const restartsOf = (member: Evidence): Period[] =>
  runsOf(member).flatMap(({ end }, at, all) => {
    const { start, readyLines: [ready] = [] } = all[at + 1] ?? {}
    if (end?.how !== 'requested' || !end.request || !end.line || !start || !ready) return []
    return ready.atMs - start.line.atMs <= TIMING.shutdownMs ? { sinceMs: end.request.atMs, untilMs: ready.atMs } : []
  })

/** Leaves out failed starts, and the last words before any end that nobody requested. */
export const healthyLinesOf = (member: Evidence): PhasedLine[] =>
  runsOf(member).flatMap((run, at, all) => {
    const lines = phasesOf(run)
    const isUnrequested =
      (run.end?.line ?? all[at + 1]) !== undefined && !lines.some(({ phase }) => phase === 'stopping')
    const endMs = isUnrequested ? (lines.findLast(({ phase }) => phase === 'running')?.atMs ?? 0) : Infinity
    return lines.filter(
      (line) => isOrderly(line) || (line.phase === 'running' && line.atMs < endMs - TIMING.togetherMs),
    )
  })

export const isStartupAdvice = (line: PhasedLine): boolean => line.phase === 'down' && isAdvice(line)
