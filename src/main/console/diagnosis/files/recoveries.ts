/** Finds a crash recovery that was still under way when its log ended, or when the server was told to stop. Pure. */
import type { EventKind } from '#contract/log-timeline'
import { cause, type Finding } from '../causes/finding'
import { isError, type Line } from '../causes/lines'
import type { Course } from '../past/events'
import type { Period } from '../past/evidence'
import { namesFault } from '../past/runs'

/** A log that ends sooner may merely have been copied during an ordinary start. */
const SLOW_MS_MIN = 30_000
const OF_PROCESS: readonly EventKind[] = ['started', 'stop-requested', 'stopped']

export function unfinishedRecoveryOf({ member, events }: Course, { fromMs, toMs }: Period): Finding[] {
  const at = member.lines.findLastIndex(({ kind, atMs }) => kind === 'recovery' && atMs <= toMs)
  const [recovery, ...later] = at < 0 ? [] : member.lines.slice(at)
  const end = later.findIndex(({ kind }) => kind === 'stopped' || kind === 'starting')
  const meanwhile = end < 0 ? later : later.slice(0, end)
  const last = later[end]?.kind === 'stopped' ? later[end] : meanwhile.at(-1)
  if (!recovery || !last || (later.find(({ kind }) => kind === 'starting')?.atMs ?? Infinity) < fromMs) return []
  // A member that takes part in its group may have finished without a line in this log.
  if (
    events.some(({ kind, line }) => !OF_PROCESS.includes(kind) && line.atMs > recovery.atMs && line.atMs <= last.atMs)
  )
    return []
  // A standby recovers for as long as it runs, and an error may be what holds a recovery up.
  const saysMore = (line: Line): boolean =>
    line.kind === 'ready' || line.clears !== undefined || namesFault(line) || (isError(line) && line.kind !== 'routine')
  const isUnfinished = last.kind === 'stopped' || (end < 0 && last.atMs - recovery.atMs >= SLOW_MS_MIN)
  return isUnfinished && !meanwhile.some(saysMore)
    ? [cause('recovery.unfinished', member, recovery.atMs, recovery, last)]
    : []
}
