/** Finds the errors and warnings in log files that neither an incident nor an event of the timeline shows. Pure. */
import { isUndated } from '#contract/logs'
import { speaksOfFailure } from '#core/evidence'
import { isBlank, isError, keyOf, namesFault, type Line } from '../causes/lines'
import type { Course } from '../past/events'
import type { Period } from '../past/evidence'
import type { CountOf } from '../past/turns'
import { phasedLinesOf, type PhasedLine } from '../runs/phases'

/** An incident accounts for the repetitions of the lines that it cites, within its period. */
export interface Cited extends Period {
  readonly lineIds: ReadonlySet<string>
}

export interface Repetitions {
  readonly first: Line
  readonly lastAtMs: number
  readonly count: number
}

const LIFE_CYCLE: readonly Line['kind'][] = ['starting', 'ready', 'redirected', 'stopping', 'stopped']

function isNotable(line: PhasedLine, hasRoutineWarnings: boolean): boolean {
  const { kind, severity, phase, message } = line
  if (line.isUnrelated || isBlank(line) || LIFE_CYCLE.includes(kind)) return false
  // Every start and stop turns sessions away.
  if (kind === 'routine' && (phase === 'starting' || phase === 'stopping')) return false
  if (namesFault(line) || isError(line)) return true
  return severity === 'warning' && (!hasRoutineWarnings || speaksOfFailure(line) || message.startsWith('WARNING'))
}

export function otherErrorsOf(
  { member, events }: Course,
  incidents: readonly Cited[],
  countOf: CountOf,
  sinceMs: number,
): Repetitions[] {
  const shownIds = new Set(events.flatMap(({ line, reason = line }) => [line.id, reason.id]))
  const notable = phasedLinesOf(member).filter(
    (line) => (line.atMs >= sinceMs || isUndated(line.atMs)) && isNotable(line, !!member.table?.hasRoutineWarnings),
  )
  return [...Map.groupBy(notable, keyOf).values()].flatMap((alike) => {
    const citing = incidents.filter(({ lineIds }) => alike.some(({ id }) => lineIds.has(id)))
    const others = alike.filter(
      ({ id, atMs }) => !shownIds.has(id) && !citing.some(({ fromMs, toMs }) => atMs >= fromMs && atMs <= toMs),
    )
    const [first] = others
    const count = others.reduce((sum, line) => sum + countOf(line), 0)
    return first && count > 0 ? { first, lastAtMs: others.at(-1)?.atMs ?? first.atMs, count } : []
  })
}
