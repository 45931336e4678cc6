/** Finds a crash recovery that was still under way when its log ended, or when the server was told to stop. Pure. */
import type { EventKind } from '#contract/log-timeline'
import { between, cause, type Finding } from '../causes/finding'
import { isError, namesFault, type Line } from '../causes/lines'
import type { Course } from '../past/events'
import type { Period } from '../past/evidence'
import { runsOf, startsOf } from '../runs'

/** A log that ends sooner may merely have been copied during an ordinary start. */
const SLOW_MS_MIN = 30_000
const OF_PROCESS: readonly EventKind[] = ['started', 'stop-requested', 'stopped']

export function unfinishedRecoveryOf({ member, events }: Course, { fromMs, toMs }: Period): Finding[] {
  const isRecovery = ({ kind, atMs }: Line): boolean => kind === 'recovery' && atMs <= toMs
  const { lines = [], readyLines = [], end } = runsOf(member).findLast((run) => run.lines.some(isRecovery)) ?? {}
  const [recovery, ...later] = lines.slice(lines.findLastIndex(isRecovery))
  const meanwhile = end?.request ? later.slice(0, later.indexOf(end.request)) : later
  const last = end?.request ?? later.at(-1)
  if (!recovery || !last || between(startsOf(member), recovery.atMs + 1, fromMs - 1).length > 0) return []
  // A member that takes part in its group may have finished without a line in this log.
  if (
    events.some(({ kind, line }) => !OF_PROCESS.includes(kind) && line.atMs > recovery.atMs && line.atMs <= last.atMs)
  )
    return []
  // A standby recovers for as long as it runs, and an error may be what holds a recovery up.
  const saysMore = (line: Line): boolean =>
    readyLines.includes(line) ||
    line.clears !== undefined ||
    namesFault(line) ||
    (isError(line) && line.kind !== 'routine')
  const isUnfinished = last === end?.request || (!end && last.atMs - recovery.atMs >= SLOW_MS_MIN)
  return isUnfinished && !meanwhile.some(saysMore)
    ? [cause('recovery.unfinished', member, recovery.atMs, recovery, last)]
    : []
}
