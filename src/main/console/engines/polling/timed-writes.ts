/** Turns an engine's own totals of its writes and their time into samples of activity. */
import type { ProgressFacts, TimedWrites } from '#core/observation'

/** Returns a function that takes the totals at each poll, also cached or unknown ones. Create one per session. */
export function createWriteTimes(): (totals: TimedWrites) => Pick<ProgressFacts, 'activity'> {
  let last: TimedWrites = { count: NaN, totalMs: NaN }
  return (totals) => {
    const timed = { count: totals.count - last.count, totalMs: totals.totalMs - last.totalMs }
    last = totals
    return timed.count > 0 && timed.totalMs >= 0 ? { activity: { timed } } : {}
  }
}
