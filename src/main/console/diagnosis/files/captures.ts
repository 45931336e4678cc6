/** Prepares the entries of log files for the ordinary diagnosis. Pure. */
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import { speaksOfFailure } from '#core/evidence'
import { causeByKind } from '#core/observe/causes'
import type { Engine } from '../../engines'
import { TIMING, type Capture, type CapturedMember } from '../causes/capture'
import { addEntries, keyOf } from '../causes/excerpt'
import { between } from '../causes/finding'
import { isOwn, type Line } from '../causes/lines'
import { isStartupAdvice } from '../causes/links'
import type { PhasedLine } from '../causes/phases'
import { witnessesOf, type PastEvidence } from '../past/evidence'
import type { FileMember } from '.'
import type { Burst } from './bursts'

/** No alert narrows down what a fault may have led to, so these stand for every symptom of a running member. */
const ANY_SYMPTOM = ['writes-failing', 'standby-astray', 'no-leader', 'disk-full', 'connections-rejected', 'quota']

function endsProcess({ kind, severity }: Line): boolean {
  const { ending, prevents } = causeByKind(kind ?? '') ?? {}
  return ending !== undefined || prevents === 'start' || (prevents === 'running' && severity === 'fatal')
}

/** True if a log ends with the complaint of a start. */
function isLastWord(line: PhasedLine, lines: readonly Line[]): boolean {
  if (line.kind !== null || line.phase !== 'down' || line.id !== lines.findLast(isOwn)?.id) return false
  return speaksOfFailure(line) && !isStartupAdvice(line)
}

/** True for a fatal line after which a process that was starting logs no more. */
function endsStart({ id, severity, phase, pid, atMs }: PhasedLine, lines: readonly Line[]): boolean {
  if (severity !== 'fatal' || phase !== 'down') return false
  const at = lines.findIndex((line) => line.id === id)
  const start = lines.slice(0, at).findLast(({ kind }) => kind === 'starting' || kind === 'ready')
  const nextMs = lines.slice(at).find(({ kind }) => kind === 'starting')?.atMs ?? Infinity
  const later = between(lines, atMs + TIMING.slackMs, nextMs - TIMING.leadMs)
  return start?.kind === 'starting' && start.pid === pid && !later.some(isOwn)
}

export function captureOfBurst({ fromMs, toMs, lines }: Burst, past: PastEvidence, engine: Engine): Capture {
  const members = witnessesOf(past).map(({ table, entries, ...witness }) => {
    const own = lines.filter(({ nodeId }) => nodeId === witness.nodeId)
    const downAtMs = own.find(
      (line) => endsProcess(line) || isLastWord(line, witness.lines) || endsStart(line, witness.lines),
    )?.atMs
    // A slow start may have begun long before its first error.
    const turn = between(witness.lines, 0, fromMs).findLast(({ kind }) => kind === 'starting' || kind === 'ready')
    const upAtMs = turn?.kind === 'starting' && turn.atMs >= fromMs - TIMING.faultMs ? turn.atMs : fromMs
    const downtime = downAtMs ? { upAtMs, downAtMs, refusedAtMs: downAtMs, untilMs: toMs, isOver: false } : null
    const member = { ...witness, lines: [], downtime }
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
