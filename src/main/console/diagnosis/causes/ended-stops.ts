/** A requested stop ends with the member's next start, and does not explain what is wrong after that. Pure. */
import { isMismatch, OUTCOMES } from '#core/observe/causes'
import { runsOf } from '../runs'
import { TIMING } from './capture'
import { isLastingFault, onlyBreaksReplication } from './faults'
import { between, cause, kindOf, noCause, observed, type Finding } from './finding'
import type { Line } from './lines'
import { isPresent } from './presence'
import { NETWORK_KINDS } from './system-errors'

/** Returns the run that followed the stop, unless that has ended too. */
function runAfter({
  atMs,
  member,
}: Finding): { readonly startMs: number; readonly readyMs: number | undefined } | undefined {
  const { start, readyLines: [ready] = [], end } = runsOf(member).at(-1) ?? {}
  const startMs = (start?.line ?? ready)?.atMs ?? -Infinity
  return end || startMs < atMs ? undefined : { startMs, readyMs: ready?.atMs }
}

function hasReturned(stop: Finding): boolean {
  const [{ downtime, hostStates }, run] = [stop.member, runAfter(stop)]
  if (downtime === null) return run?.readyMs !== undefined
  return downtime.isOver || (run !== undefined && hostStates.at(-1)?.process === 'running')
}

/** True if the new process has not responded for longer than a restart takes. */
function staysSilent(stop: Finding): boolean {
  const [{ downtime }, { startMs = Infinity, readyMs = startMs } = {}] = [stop.member, runAfter(stop)]
  return downtime?.isOver === false && downtime.untilMs - readyMs > TIMING.shutdownMs
}

/** True if the new process was ready only much later, and logged failures until then. Some starts are merely slow. */
function wasHeldUp(stop: Finding): boolean {
  const { startMs = Infinity, readyMs = -Infinity } = runAfter(stop) ?? {}
  const isFailure = ({ kind }: Line): boolean => [...OUTCOMES, ...NETWORK_KINDS].some((each) => each === kind)
  return readyMs - startMs > TIMING.shutdownMs && between(stop.member.lines, startMs, readyMs).some(isFailure)
}

function outlasts(finding: Finding, stop: Finding): boolean {
  const kind = kindOf(finding)
  if (!finding.isCause || !(isMismatch(kind) || isLastingFault(kind))) return false
  // Any restart breaks replication for a moment.
  return isPresent(finding) === true || (finding.atMs > stop.atMs && !onlyBreaksReplication(finding))
}

/**
 * Takes the lead from each stop that a fault has outlasted. That of a leader stays a cause, of the failover, and is
 * marked as over.
 */
export function withoutEndedStops(findings: readonly Finding[]): Finding[] {
  const returned = findings.filter((each) => each.key === 'stopped' && each.isCause && hasReturned(each))
  const ended = returned.filter(
    (stop) => staysSilent(stop) || wasHeldUp(stop) || findings.some((each) => outlasts(each, stop)),
  )
  // Broken replication follows from a failover, and must not pass for its cause.
  const leading = findings.filter((each) => !onlyBreaksReplication(each) && ended.some((stop) => outlasts(each, stop)))
  const [first] = ended
  const ordered = findings.flatMap((each) => (each === first ? [...leading, each] : each))
  const silent = ended
    .filter((stop) => staysSilent(stop))
    .filter(({ member }) => !findings.some((each) => each.member === member && each.key === 'still-running'))
    .map(({ member, atMs }) => {
      const seenAtMs = member.readAtMs ?? atMs
      return noCause(cause('still-running', member, seenAtMs, observed('runs', member, seenAtMs)))
    })
  const asOver = (stop: Finding): Finding => (stop.member.wasLeader ? { ...stop, isPresent: false } : noCause(stop))
  return [...[...new Set(ordered)].map((each) => (ended.includes(each) ? asOver(each) : each)), ...silent]
}
