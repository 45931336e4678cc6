/** Builds the capture that a console would have saved if it had watched, for the ordinary diagnosis. Pure. */
import { TIMING, type Capture, type CapturedMember, type Downtime } from '../causes/capture'
import { addEntries } from '../causes/excerpt'
import { between } from '../causes/finding'
import { readyLinesOf } from '../runs'
import { logsShutdowns } from '../runs/silence'
import type { Absence } from './absences'
import type { Disruption } from './disruptions'
import type { PastEvidence, Witness } from './evidence'

export interface Scope extends Pick<Capture, 'sinceMs' | 'earliestMs' | 'nodeIds' | 'codes'> {
  /** Later lines belong to something else. */
  readonly untilMs: number
  /** Later lines of a member that has not failed belong to the next episode. */
  readonly othersUntilMs?: number
  readonly disruptions: readonly Disruption[]
}

function downtimeOf({ member, upAtMs, downAtMs, backAtMs }: Absence, atMs: number, toMs: number): Downtime {
  const mayHang = downAtMs === null && member.after?.reachability === 'timeout'
  return {
    upAtMs,
    downAtMs: atMs,
    refusedAtMs: mayHang ? null : atMs,
    untilMs: backAtMs ?? toMs,
    isOver: backAtMs !== null,
  }
}

function capturedMember(witness: Witness, scope: Scope, { toMs }: PastEvidence): CapturedMember {
  const { table, entries, lines: _lines, before: _before, after: _after, failure: _failure, ...saved } = witness
  const { sinceMs, untilMs } = scope
  const own = scope.disruptions.filter(({ member }) => member === witness)
  const { absence, atMs } = own.find((each) => each.absence) ?? {}
  const downtime = absence ? downtimeOf(absence, atMs ?? toMs, toMs) : null
  const logsRestart = between(readyLinesOf(witness), sinceMs, untilMs).some(({ source }) => source !== 'engine')
  const member = {
    ...saved,
    lines: [],
    downtime,
    wasLeader: own.some(({ vacancy }) => vacancy),
    // The present state of a host says nothing of a failure that ended before its last boot.
    hostStates: saved.hostStates.filter(({ bootedAtMs }) => (bootedAtMs ?? 0) <= untilMs),
    ...(downtime && (logsRestart || logsShutdowns(witness, downtime.downAtMs)) && { loggedEarlier: true }),
  }
  const lastMs = Math.min(untilMs + TIMING.slackMs, own.length > 0 ? Infinity : (scope.othersUntilMs ?? Infinity))
  const added = addEntries(member, between(entries, 0, lastMs), { table, sinceMs })
  // The evidence on the past is thinned, so its counts are lower bounds.
  return { ...member, lines: added.lines, messages: { ...added.messages, hasGaps: true } }
}

export function captureOf(witnesses: readonly Witness[], scope: Scope, evidence: PastEvidence): Capture {
  const { sinceMs, earliestMs, nodeIds, codes } = scope
  const members = witnesses.map((each) => capturedMember(each, scope, evidence))
  return { clusterId: evidence.clusterId, sinceMs, earliestMs, nodeIds, codes, lostStores: [], members }
}
