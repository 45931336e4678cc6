/** Prepares the entries of log files for the ordinary diagnosis. Pure. */
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import type { Engine } from '../../engines'
import { TIMING, type Capture, type CapturedMember, type Downtime } from '../causes/capture'
import { addEntries } from '../causes/excerpt'
import { between } from '../causes/finding'
import { keyOf, type Line } from '../causes/lines'
import { witnessesOf, type PastEvidence, type Witness } from '../past/evidence'
import { runAt, runsOf } from '../runs'
import { prevents } from '../runs/run'
import type { FileMember } from '.'
import type { Burst } from './bursts'

/** No alert narrows down what a fault may have led to, so these stand for every symptom of a running member. */
const ANY_SYMPTOM = ['writes-failing', 'standby-astray', 'no-leader', 'disk-full', 'connections-rejected', 'quota']

/** Returns the period in which the lines of a burst show the member down, as polls would have seen it. */
function downtimeOf(witness: Witness, { fromMs, toMs, lines }: Burst): Downtime | null {
  const ends = runsOf(witness).flatMap(({ start, end, lines, secondStarts }): readonly (Line | undefined)[] =>
    start?.outcome === 'failed' ? lines : [end?.request, end?.line, ...secondStarts.map(({ reason }) => reason)],
  )
  const endIds = new Set(ends.map((line) => line?.id))
  // An excerpt may end with the fault, before the line that reports the exit.
  const isFatal = (line: Line): boolean => line.severity === 'fatal' && prevents(line) === 'running'
  const down = lines.find((line) => line.nodeId === witness.nodeId && (endIds.has(line.id) || isFatal(line)))
  if (down === undefined) return null
  // A slow start may have begun long before its first error.
  const { start, readyLines = [] } = runAt(witness, fromMs) ?? {}
  const isStarting = start && start.line.atMs >= fromMs - TIMING.faultMs && between(readyLines, 0, fromMs).length === 0
  const upAtMs = isStarting ? start.line.atMs : fromMs
  return { upAtMs, downAtMs: down.atMs, refusedAtMs: down.atMs, untilMs: toMs, isOver: false }
}

export function captureOfBurst(burst: Burst, past: PastEvidence, engine: Engine): Capture {
  const { fromMs, toMs, lines } = burst
  const members = witnessesOf(past).map((witness) => {
    const { table, entries, ...saved } = witness
    const member = { ...saved, lines: [], downtime: downtimeOf(witness, burst) }
    return { ...member, ...addEntries(member, between(entries, 0, toMs + TIMING.slackMs), { table, sinceMs: fromMs }) }
  })
  return {
    clusterId: LOG_FILES_CLUSTER_ID,
    sinceMs: fromMs,
    earliestMs: fromMs - TIMING.slackMs,
    nodeIds: [...new Set(lines.map(({ nodeId }) => nodeId))],
    codes: [...ANY_SYMPTOM, ...engine.rules.map(({ code }) => code)],
    lostStores: [],
    isFromFiles: true,
    members,
  }
}

/** Returns a function that corrects the counts in a capture for the entries that the digest has folded. */
export function unfolding(files: readonly FileMember[]): (capture: Capture) => Capture {
  const folded = Map.groupBy(
    files.flatMap(({ counted }) => counted).filter(({ count }) => count !== 1),
    ({ entry }) => `${entry.nodeId} ${keyOf(entry)}`,
  )
  function unfold(member: CapturedMember): CapturedMember {
    const { nodeId, messages } = member
    if (messages === undefined) return member
    const { baseline, fromMs } = messages
    const omitted = (key: string, startMs: number, endMs: number): number =>
      (folded.get(`${nodeId} ${key}`) ?? [])
        .filter(({ entry }) => entry.atMs >= startMs && entry.atMs <= endMs)
        .reduce((sum, { count }) => sum + count - 1, 0)
    const usual = Object.entries(baseline.counts).map(
      ([key, count]) => [key, count + omitted(key, fromMs - baseline.spanMs, fromMs - 1)] as const,
    )
    const counts = messages.counts.map((each) => ({
      ...each,
      count: Math.max(1, each.count + omitted(each.key, fromMs, each.lastAtMs)),
    }))
    return {
      ...member,
      messages: { ...messages, counts, baseline: { ...baseline, counts: Object.fromEntries(usual) } },
    }
  }
  return (capture) => ({ ...capture, members: capture.members.map(unfold) })
}
