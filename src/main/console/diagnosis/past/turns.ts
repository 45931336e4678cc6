/** Turns a member's runs into the events and states of its timeline. Pure. */
import type { EventKind, EventParameters } from '#contract/log-timeline'
import { isError, isServers, type Line } from '../causes/lines'
import { hasServed, lastSignOf, runsOf, type End, type ProcessRun, type Start } from '../runs'
import type { Witness } from './evidence'

export type ProcessState = 'unknown' | 'starting' | 'running' | 'stopping' | 'down'

/** How many entries of a file a line stands for: itself, and the like ones that a digest has left out after it. */
export type CountOf = (line: Line) => number

export interface Happening {
  readonly kind: EventKind
  readonly parameters: EventParameters
  /** The line that dates and counts it. */
  readonly line: Line
  /** The line that tells why, if that is another. */
  readonly reason?: Line | undefined
}

export interface Turn {
  /** Absent if it stays. */
  readonly state?: ProcessState
  /** Since then, nothing has shown the state of the process until this start. */
  readonly unknownSinceMs?: number | undefined
  readonly event?: Happening
}

const EVENT_BY_END = { requested: 'stopped', crashed: 'crashed', killed: 'killed' } as const
const WORD_FOR_UNLOGGED_END = { requested: 'stop', unknown: 'unknown' } as const

const happening = (kind: EventKind, line: Line, reason?: Line, parameters: EventParameters = {}): Happening => ({
  kind,
  parameters,
  line,
  reason,
})

/** `previous` is the run before it. */
function turnOfStart({ line, outcome, reason, verdict }: Start, previous: ProcessRun, member: Witness): Turn {
  const { end, start } = previous
  const isUnlogged = (end?.line ?? end?.request) === undefined && start?.outcome !== 'failed'
  const unknownSinceMs = isUnlogged ? (lastSignOf(previous, line.atMs, member)?.atMs ?? 0) : undefined
  if (outcome === 'failed') return { state: 'down', unknownSinceMs, event: happening('start-failed', line, reason) }
  const how = end?.how === 'requested' || end?.how === 'unknown' ? WORD_FOR_UNLOGGED_END[end.how] : 'crash'
  const after = verdict?.kind === 'recovery' ? 'crash' : isUnlogged && hasServed(previous, line.atMs, member) && how
  return { state: 'starting', unknownSinceMs, event: happening('started', line, undefined, after ? { after } : {}) }
}

function turnsOfEnd({ how, request, line, reason }: End): [Line, Turn][] {
  const kind = how === 'requested' || how === 'crashed' || how === 'killed' ? EVENT_BY_END[how] : 'exited'
  return [
    ...(request ? [[request, { state: 'stopping', event: happening('stop-requested', request) }] as [Line, Turn]] : []),
    ...(line ? [[line, { state: 'down', event: happening(kind, line, reason) }] as [Line, Turn]] : []),
  ]
}

/** Returns the turns of the member's process by the line that shows them. */
export function turnsOf(member: Witness): Map<Line, Turn> {
  const turns = new Map<Line, Turn>()
  const showsLife = (line: Line): boolean => isServers(line, member.table) && line.severity !== null && !isError(line)
  for (const [at, { start, readyLines, secondStarts, end, lines }] of runsOf(member).entries()) {
    const [previous, [ready]] = [runsOf(member)[at - 1], readyLines]
    const sign = previous ? undefined : lines.find(showsLife)
    const endMs = (end?.request ?? end?.line)?.atMs ?? Infinity
    if (sign && sign.atMs <= endMs) turns.set(sign, { state: 'running' })
    if (start && previous) turns.set(start.line, turnOfStart(start, previous, member))
    const isNews = start === null && (sign === undefined || sign === ready)
    if (ready)
      turns.set(ready, {
        state: 'running',
        ...(isNews && { event: happening(ready.kind === 'ready' ? 'ready' : 'running', ready) }),
      })
    for (const { line, reason } of secondStarts) turns.set(line, { event: happening('start-failed', line, reason) })
    if (end && start?.outcome !== 'failed') for (const [line, turn] of turnsOfEnd(end)) turns.set(line, turn)
  }
  return turns
}
