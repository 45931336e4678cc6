/** Decides how a process has ended: from its line, or else from the silence of its log and the next start. Pure. */
import { causeByKind } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { between, fullVolume, hasManager } from '../causes/finding'
import { isError, isOfClient, isOwn, isServers, type Line } from '../causes/lines'
import { isClean, isComplaint, isReason, prevents, type End, type Evidence, type ProcessRun } from './run'
import { isAnothersLog, logsShutdowns } from './silence'

const { slackMs, togetherMs, faultMs } = TIMING

/** Returns the fault that has made a process end itself at this time. */
export function faultNear(lines: readonly Line[], endMs: number): Line | undefined {
  const faults = between(lines, endMs - togetherMs, endMs + slackMs).filter(isReason)
  const last = between(faults, endMs - slackMs, Infinity)
  return (
    faults.find((line) => line.severity === 'fatal' && (prevents(line) === 'running' || !isOfClient(line))) ??
    last.find((line) => prevents(line) === 'running') ??
    last.find(isError)
  )
}

/** `near` are the run's lines around `line`. */
export function loggedEndOf(line: Line, request: Line | undefined, near: readonly Line[]): End {
  const fault = faultNear(near, line.atMs)
  if (request && (line.isLast || isClean(line))) return { how: 'requested', request, line }
  if (line.kind === 'crashed') return { how: 'crashed', request, line, reason: fault }
  if (line.kind === 'killed' || line.kind === 'out-of-memory') return { how: 'killed', request, line }
  const reason = fault ?? between(near, line.atMs - slackMs, line.atMs).find(isComplaint)
  const isOrderly = isClean(line) || ['recreated', 'removed'].includes(line.kind ?? '') || (!!line.isLast && !reason)
  return isOrderly && !(reason && isOwn(line))
    ? { how: 'requested', request, line }
    : { how: 'exited', request, line, reason }
}

export const isLogWhole = ({ logSpan }: Evidence, fromMs: number, toMs: number): boolean =>
  logSpan !== null && logSpan[0] <= fromMs && logSpan[1] >= toMs

/** A process that reports the exit of its child has not been killed. */
const reportsExit = (line: Line): boolean =>
  line.kind === null && isOwn(line) && !isOfClient(line) && /\bexited with\b/.test(line.message)

/** True for the line of a child process, whose fatal error ends only one session. */
function isOfSession({ pid, source }: Line, { readyLines }: ProcessRun, { hostStates }: Evidence): boolean {
  // In a container a server has other process IDs than on its host.
  const hostPid =
    source === 'file' && pid !== 1 ? hostStates.find(({ process }) => process === 'absent')?.pids[0] : undefined
  return pid !== null && pid !== (readyLines.at(-1)?.pid ?? hostPid ?? pid)
}

/** Returns the server's last line before the next run. A process logs a few lines before it announces its start. */
export function lastSignOf(
  { lines, readyLines, secondStarts }: ProcessRun,
  nextMs: number,
  { table }: Evidence,
): Line | undefined {
  const isOfStart = ({ atMs }: Line): boolean =>
    atMs >= nextMs - TIMING.preambleMs || secondStarts.some(({ line }) => Math.abs(atMs - line.atMs) <= slackMs)
  return lines.findLast(
    (line) => readyLines.includes(line) || (isServers(line, table) && !line.isTimeEstimated && !isOfStart(line)),
  )
}

/** False if nothing shows that the run has served. Installers and copy tools write to the log before a first start. */
export function hasServed(run: ProcessRun, nextMs: number, { before, table }: Evidence): boolean {
  if (run.readyLines.length > 0) return true
  const isOld = (line: Line): boolean => isServers(line, table) && line.atMs < nextMs - faultMs
  return run.start === null ? before !== undefined || run.lines.some(isOld) : run.end?.request !== undefined
}

/** True unless the process may have said more than its log shows: at its end, in another language, or in vain. */
function hasSaidNothing(run: ProcessRun, upAtMs: number, seenAtMs: number, member: Evidence): boolean {
  const { table, lines, downtime } = member
  const last = between(run.lines, upAtMs - slackMs, Math.max(upAtMs, downtime?.downAtMs ?? seenAtMs) + togetherMs)
  const isTranslatable = ({ program, isClientText }: Line): boolean => program === table?.translated && !isClientText
  const isLastWord = (line: Line): boolean =>
    line.kind === null
      ? line.severity === 'fatal' && !isOfSession(line, run, member)
      : causeByKind(line.kind)?.ending !== undefined && line.program !== 'kernel'
  return (
    !last.some((line) => isLastWord(line) || reportsExit(line)) &&
    !fullVolume(member, 'logs', seenAtMs) &&
    (!last.some(isTranslatable) || lines.some((line) => isTranslatable(line) && line.kind !== null))
  )
}

/**
 * Returns null unless a later start or the host shows that the process has ended. A log that may lack lines proves
 * nothing by its silence, so only the next start can then tell how.
 */
export function unloggedEndOf(run: ProcessRun, later: readonly ProcessRun[], member: Evidence): End | null {
  const { downtime, hostStates, table } = member
  const restart = later[0]?.start?.line ?? later[0]?.lines[0]
  const signMs = lastSignOf(run, restart?.atMs ?? Infinity, member)?.atMs
  const gone = hostStates.find(({ process, atMs }) => process === 'absent' && atMs >= (run.start?.line.atMs ?? 0))
  const seenAtMs = Math.min(restart?.atMs ?? Infinity, gone?.atMs ?? Infinity)
  if (seenAtMs === Infinity) return null
  const isPolled = downtime !== null && (downtime.upAtMs ?? 0) < seenAtMs
  const upAtMs = isPolled ? (downtime.upAtMs ?? -Infinity) : (signMs ?? seenAtMs)
  const isWhole = isLogWhole(member, upAtMs, seenAtMs)
  // A whole log without a shutdown contradicts such a start: a tool may have run the recovery.
  if (later[0]?.start?.verdict?.followsCleanStop) return { how: isWhole ? 'unknown' : 'requested' }
  const untilReady = later.slice(0, later.findIndex(({ readyLines }) => readyLines.length > 0) + 1 || undefined)
  const recovers = untilReady.some(({ start }) => start?.verdict?.kind === 'recovery')
  if (!isPolled && !recovers && !hasServed(run, seenAtMs, member)) return { how: 'unknown' }
  const wouldTell =
    (member.loggedEarlier === true || logsShutdowns(member, isPolled ? downtime.downAtMs : upAtMs)) &&
    !isAnothersLog(member, restart?.atMs)
  // An immediate shutdown leads to crash recovery too. Only the server's own log tells the two apart.
  const turn = member.lines.findLast(({ kind }) => kind === 'starting' || kind === 'redirected')
  const hasServerLog = !hasManager(member) || turn?.kind === 'starting'
  const isUnrequested =
    isWhole &&
    table?.lines.some(([kind]) => kind === 'stopped') === true &&
    ((wouldTell && (isPolled || untilReady.at(-1)?.readyLines[0] !== undefined)) || (recovers && hasServerLog))
  // The code 1 means that it called exit.
  const hasCalledExit = restart === undefined && gone?.unit?.['ExecMainCode'] === '1'
  if (isUnrequested && !hasCalledExit && hasSaidNothing(run, upAtMs, seenAtMs, member)) return { how: 'killed' }
  return { how: isUnrequested || recovers ? 'abrupt' : 'unknown' }
}
