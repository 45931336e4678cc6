/** Folds the events of one member that repeat, alone or in a cycle such as "lost its peer, replicates again". Pure. */
import type { LoggedEvent } from '#contract/log-timeline'
import { TIMING } from '../causes/capture'

/** With fewer rounds, the order of the events says more than their counts. */
const CYCLE = { shapesMax: 12, roundsMin: 3 }

/** An event that knows whether a digest has left out repetitions after it, which fill the pause until the next. */
export type Foldable = LoggedEvent & { readonly isOpen: boolean }

const shapeOf = ({ kind, parameters, cause }: LoggedEvent): string => JSON.stringify([kind, parameters, cause?.kind])

const follows = (event: Foldable, previous: Foldable | undefined): boolean =>
  previous === undefined || previous.isOpen || event.atMs - previous.lastAtMs <= TIMING.pauseMs

const joined = (first: Foldable, { lastAtMs, count, isOpen }: Foldable): Foldable => ({
  ...first,
  lastAtMs,
  isOpen,
  count: first.count + count,
})

/** Returns the events from `start` on that repeat those of its first round. */
function cycleAt(events: readonly Foldable[], start: number): Foldable[] {
  const shapes = new Set<string>()
  let isClosed = false
  let end = start
  for (let event = events[end]; event; event = events[++end]) {
    const shape = shapeOf(event)
    isClosed ||= shapes.has(shape)
    if (!shapes.has(shape) && (isClosed || shapes.size === CYCLE.shapesMax)) break
    if (end > start && !follows(event, events[end - 1])) break
    shapes.add(shape)
  }
  return events.slice(start, end)
}

/** Events are given oldest first. */
export function folded(events: readonly Foldable[]): LoggedEvent[] {
  const distinct: Foldable[] = []
  for (const event of events) {
    const last = distinct.at(-1)
    if (last && shapeOf(last) === shapeOf(event) && follows(event, last)) distinct.splice(-1, 1, joined(last, event))
    else distinct.push(event)
  }
  const rows: Foldable[] = []
  for (let at = 0; at < distinct.length;) {
    const cycle = cycleAt(distinct, at)
    const byShape = [...Map.groupBy(cycle, shapeOf).values()]
    const isCycle = byShape.every((alike) => alike.length >= CYCLE.roundsMin)
    rows.push(...(isCycle ? byShape.map((alike) => alike.reduce(joined)) : cycle.slice(0, 1)))
    at += isCycle ? cycle.length : 1
  }
  return rows.filter(({ count }) => count > 0).map(({ isOpen: _isOpen, ...event }) => event)
}
