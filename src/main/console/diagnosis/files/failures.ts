/** Picks the events of a timeline that are failures, although no poll and no other log may confirm them. Pure. */
import { EVENT_WEIGHTS, type EventKind } from '#contract/log-timeline'
import { isUndated } from '#contract/logs'
import { TIMING } from '../causes/capture'
import { between } from '../causes/finding'
import type { Course } from '../past/events'
import type { Happening } from '../past/turns'
import { fruitlessElectionsOf } from './elections'

export interface Failure extends Happening {
  /** For a time without a leader: the last line that still says so. */
  readonly last?: Happening['line']
}

/** An ordinary election, or a first start, is over by then. */
const LEADERLESS_MS_MIN = 30_000
const LEADER_SIGHTINGS: readonly EventKind[] = ['leader-known', 'lock-taken', 'promoted', 'leads']

function leaderlessOf({ events }: Course, all: readonly Happening[]): Failure[] {
  const sightings = all.flatMap(({ kind, line, parameters }) =>
    LEADER_SIGHTINGS.includes(kind) || parameters.leader ? line : [],
  )
  const periods: Required<Pick<Failure, 'kind' | 'parameters' | 'line' | 'last'>>[] = []
  for (const { kind, parameters, line } of events.filter((each) => each.kind === 'no-leader')) {
    const open = periods.at(-1)
    const sinceMs = open?.last.atMs ?? -Infinity
    const goesOn = line.atMs - sinceMs <= TIMING.pauseMs && between(sightings, sinceMs, line.atMs).length === 0
    if (open && goesOn) periods.splice(-1, 1, { ...open, last: line })
    else periods.push({ kind, parameters, line, last: line })
  }
  return periods.filter(({ line, last }) => !isUndated(line.atMs) && last.atMs - line.atMs >= LEADERLESS_MS_MIN)
}

export function failuresOf(courses: readonly Course[]): Failure[] {
  const all = courses.flatMap(({ events }) => events)
  const requests = all.flatMap(({ kind, line }) => (kind === 'handover' ? line : []))
  const ends = all.flatMap(({ kind, line }) => (kind === 'exited' || kind === 'crashed' ? line : []))
  function isFailure({ kind, line: { atMs, nodeId } }: Happening): boolean {
    if (kind === 'switched') return between(requests, atMs - TIMING.faultMs, atMs).length === 0
    // A member that aborts leaves the majority first.
    if (kind === 'quorum-lost') return !between(ends, atMs, atMs + TIMING.slackMs).some((end) => end.nodeId === nodeId)
    return EVENT_WEIGHTS[kind] === 'grave' && kind !== 'transfer-failed'
  }
  const elections = courses
    .flatMap(fruitlessElectionsOf)
    .flatMap(({ line, last, isLasting }): Failure[] =>
      isLasting ? [{ kind: 'quorum-lost', parameters: {}, line, last }] : [],
    )
  return [...all.filter(isFailure), ...elections, ...courses.flatMap((each) => leaderlessOf(each, all))]
}
