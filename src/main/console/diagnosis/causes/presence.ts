/** Decides whether a cause still held at the last reading. Undefined: it is an event, or nothing tells. Pure. */
import { START_FAILURES } from '#core/observe/causes'
import { endsFault } from '../runs'
import { TIMING } from './capture'
import { isLastingFault } from './faults'
import { hasManager, isTight, kindOf, type Finding, type Member } from './finding'
import type { Line } from './lines'

function inLog(kind: string, member: Member): boolean | undefined {
  const { lines, readAtMs, downtime } = member
  const last = lines.findLast((line) => (line.kind === kind && !line.isDetail) || endsFault(line, kind))
  if (last === undefined) return undefined
  const hasOutlasted = (line: Line): boolean =>
    line.kind === kind && !!line.outlastsStart && line.atMs >= last.atMs - TIMING.slackMs
  if (last.kind !== kind) return lines.some(hasOutlasted) ? undefined : false
  // Only the next start shows whether it was corrected. A member that runs can lack permissions too.
  const hasKeptRunning = kind === 'no-permission' && !downtime?.refusedAtMs
  // A manager responds for its member while it keeps trying to start the engine.
  const isRetried = hasManager(member) || last.atMs > (downtime?.untilMs ?? Infinity)
  if (START_FAILURES.some((each) => each === kind)) return hasKeptRunning || isRetried || downtime?.isOver !== true
  return last.atMs >= (readAtMs ?? Infinity) - TIMING.togetherMs ? true : undefined
}

/** A volume that never looked full tells nothing: the engine may write to another, or have a quota. */
function onVolumes({ hostStates }: Member): boolean | undefined {
  const readings = hostStates.filter(({ volumes }) => volumes.length > 0).map(({ volumes }) => volumes.some(isTight))
  return readings.includes(true) ? readings.at(-1) : undefined
}

export function isPresent(finding: Finding): boolean | undefined {
  const [kind, { member }] = [kindOf(finding), finding]
  if (kind === 'frozen') return member.downtime?.isOver !== true && member.hostStates.at(-1)?.process === 'stopped'
  if (!isLastingFault(kind)) return finding.isPresent
  return (
    (kind === 'disk-full' ? onVolumes(member) : undefined) ??
    member.counters?.find((each) => each.kind === kind)?.isPresent ??
    inLog(kind, member)
  )
}
