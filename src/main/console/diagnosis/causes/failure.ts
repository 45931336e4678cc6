/** Turns the runs around a member's failure into findings: why it ended or hung, and did not start again. Pure. */
import { FATAL_FAULTS, IMPOSED_ENDINGS, START_FAILURES, type LoggedKind } from '#core/observe/causes'
import { faultNear, isLogWhole, readyLinesOf, runsOf, startsOf, type End, type ProcessRun } from '../runs'
import { isHostAway, TIMING, type Capture } from './capture'
import { between, cause, firstOf, fullVolume, hasManager, kindOf, noCause, observed } from './finding'
import type { Finding, Member } from './finding'
import { isOwn, OOM_KILL, type Line } from './lines'

const { slackMs, togetherMs, shutdownMs, faultMs } = TIMING

type Onset = Pick<Capture, 'sinceMs' | 'earliestMs' | 'isFromFiles'>

/** The member failed between these times. `lines` are those of the process that ran then, and all later ones. */
interface Failure {
  readonly member: Member
  readonly upAtMs: number
  readonly downAtMs: number
  readonly lines: readonly Line[]
  /** The run that may have ended then. */
  readonly run: ProcessRun | undefined
  /** That run, or else the last before it, and all later ones. */
  readonly runs: readonly ProcessRun[]
}

/** The kernel logs every victim on the host, also another instance of the same engine. */
function isVictim({ message }: Line, { table, hostStates, lines }: Member): boolean {
  const [, pid = '', name = ''] = OOM_KILL.exec(message) ?? []
  if (hostStates.some(({ pids, unit }) => pids.includes(Number(pid)) || unit?.['ExecMainPID'] === pid)) return true
  if (table?.processes?.test(name) !== true) return false
  if (lines.some((each) => isOwn(each) && (each.pid === Number(pid) || each.message.includes(`(PID ${pid})`))))
    return true
  // Without any process ID to compare, the name must do.
  return (
    !hostStates.some(({ process, pids }) => process === 'absent' && pids.length > 0) &&
    !lines.some((each) => isOwn(each) && each.pid !== null && (each.source === 'file' || each.source === 'journal'))
  )
}

/** While a server shuts down or writes its crash report, it may go on responding for seconds. */
function endedBefore(upAtMs: number, { request, line }: End, next: ProcessRun | undefined): boolean {
  if (request) return request.atMs < upAtMs - shutdownMs
  if (line) return line.atMs < upAtMs - (line.kind === 'crashed' && !line.isOfChild ? togetherMs : slackMs)
  return (next?.start?.line.atMs ?? Infinity) <= upAtMs
}

function failureOf(member: Member, { sinceMs, earliestMs }: Onset): Failure {
  const { downtime } = member
  const loggedMs = member.messages?.onsetMs ?? sinceMs
  const readyLines = readyLinesOf(member)
  const hasStayedDown = hasManager(member) && between(readyLines, loggedMs, Infinity).length === 0
  const isBackdated = hasStayedDown && loggedMs < sinceMs
  const downAtMs = downtime?.downAtMs ?? (isBackdated ? loggedMs : sinceMs)
  // A manager goes on responding while its server is down, and a quick restart falls between two polls.
  const upAtMs = downtime
    ? (downtime.upAtMs ?? -Infinity)
    : Math.max(isBackdated ? 0 : earliestMs, downAtMs - togetherMs)
  // After a long gap in observation, only the last run counts.
  const served = between(readyLines, 0, Math.max(upAtMs, downAtMs - togetherMs)).at(-1)
  const lines = member.lines
    .slice(served ? member.lines.indexOf(served) + 1 : 0)
    .filter((line) => line.atMs >= upAtMs - shutdownMs && (line.program !== 'kernel' || isVictim(line, member)))
  const runs = runsOf(member).slice(served && runsOf(member).findIndex((each) => each.readyLines.includes(served)))
  const run = runs.find(
    ({ start, end }, at) => start?.outcome !== 'failed' && !(end && endedBefore(upAtMs, end, runs[at + 1])),
  )
  return { member, upAtMs, downAtMs, lines, run, runs }
}

function hostFailure({ member, upAtMs, downAtMs, lines }: Failure): Finding | undefined {
  const states = between(member.hostStates, downAtMs - togetherMs, Infinity)
  const bootMs = states.find(({ bootedAtMs }) => (bootedAtMs ?? -Infinity) > upAtMs)?.bootedAtMs
  // A host that lived on after the failure was rebooted as a remedy.
  if (bootMs && member.downtime?.upAtMs && between([...states, ...lines], downAtMs + shutdownMs, bootMs).length === 0) {
    const stop = firstOf(['stopped'], member, between(lines, 0, bootMs))?.lines ?? []
    return cause('rebooted', member, downAtMs, observed('booted', member, bootMs), ...stop)
  }
  const state = between(states, 0, downAtMs + faultMs).find(({ process }) => process !== 'running')
  return state?.process === 'stopped' && member.downtime?.refusedAtMs !== downAtMs
    ? cause('frozen', member, downAtMs, observed('suspended', member, state.atMs))
    : undefined
}

/** Returns the time by which the process is known to have been gone, if it failed at all. */
const endedByMs = ({ member: { downtime }, downAtMs }: Failure): number =>
  (downtime?.refusedAtMs ?? Infinity) <= downAtMs + togetherMs ? Infinity : downAtMs + togetherMs

function loggedEnd(failure: Failure): Finding | undefined {
  const { member, downAtMs, run, runs } = failure
  const { downtime } = member
  const lines = failure.lines.filter((line) => run?.lines.includes(line))
  const first = run?.end?.request ?? run?.end?.line
  const near = between(lines, first?.atMs ?? Infinity, downAtMs + (downtime ? slackMs : togetherMs))
  const end = firstOf(['stopped', 'killed', 'crashed'], member, near)
  if (end && end.key !== 'killed') return end
  // A host that is short of memory stalls before its kernel kills.
  const goneAtMs = end?.atMs ?? (downtime ? (downtime.refusedAtMs ?? downtime.untilMs) : downAtMs)
  const oom = firstOf(
    ['out-of-memory'],
    member,
    between(lines, failure.upAtMs - slackMs, Math.min(goneAtMs, downAtMs + faultMs) + slackMs),
  )
  const hasEnded = end ?? downtime ?? runs.find(({ start }) => start?.verdict?.kind === 'recovery')
  return oom && hasEnded ? { ...oom, lines: [...oom.lines, ...(end?.lines ?? [])] } : end
}

/** True if nothing was logged about the end itself, so that its time is only a bound. */
const isUnlogged = ({ key }: Finding): boolean => ['killed.silently', 'exited.abruptly', 'exited.unseen'].includes(key)

/** For an end that no line names: from systemd's record of the exit, the silence of the log, or the next start. */
function unloggedEnd(failure: Failure): Finding | undefined {
  const { member, upAtMs, downAtMs, run, runs } = failure
  const { downtime, hostStates } = member
  const gone = between(hostStates, downAtMs - slackMs, endedByMs(failure)).find(({ process }) => process === 'absent')
  const next = run && runs[runs.indexOf(run) + 1]?.start
  const restart = next && next.line.atMs <= endedByMs(failure) ? next : undefined
  const seen = gone ?? restart?.line
  if (seen === undefined) return undefined
  const { Result: result = '', ExecMainCode: code, ExecMainStatus: status } = (restart ? null : gone?.unit) ?? {}
  const unit = observed('unit', member, seen.atMs, { result })
  if (result === 'oom-kill') return cause('out-of-memory', member, downAtMs, unit)
  if (result === 'core-dump') return cause('crashed', member, downAtMs, unit)
  if (result === 'signal' && status === '9') return cause('killed', member, downAtMs, unit)
  const { how, line, request } = run?.end ?? {}
  const absence = gone ? [observed('absent', member, gone.atMs)] : []
  if (how === 'killed' && !request)
    return cause('killed.silently', member, downAtMs, line ?? observed('no-shutdown', member, seen.atMs), ...absence)
  // A member that never started has no process either.
  const hasRun = downtime?.upAtMs !== null || Number(code) > 0 || member.lines.some(isOwn)
  const missing = absence[0] && cause(hasRun ? 'gone' : 'gone.unseen', member, downAtMs, absence[0])
  const exit =
    firstOf(['exited'], member, between(run?.lines ?? [], upAtMs - slackMs, downAtMs + togetherMs)) ?? missing
  if (exit) return noCause(exit)
  if (
    isLogWhole(member, upAtMs, seen.atMs) ||
    (line ?? request) ||
    !restart ||
    !downtime ||
    restart.line.atMs < downAtMs
  )
    return undefined
  if (how === 'requested' && restart.verdict) return cause('stopped', member, downAtMs, restart.verdict)
  return noCause(
    cause(restart.verdict ? 'exited.abruptly' : 'exited.unseen', member, downAtMs, restart.verdict ?? restart.line),
  )
}

/** By systemd's `Result`. */
const UNIT_RESULTS = new Map<string, Finding['key']>([
  ['oom-kill', 'out-of-memory'],
  ['watchdog', 'watchdog'],
])

function variantOf({ key, lines }: Finding): Finding['key'] {
  if (key === 'out-of-memory' && lines.length > 0 && lines.every(isOwn)) return 'out-of-memory.heap'
  return lines.some(({ fields }) => fields['reason'] === 'EvictionByEvictionAPI') ? 'evicted.drained' : key
}

/** Returns why the system ended the process, which then logs a mere stop or abort. */
function imposedEnd({ member, downAtMs, lines }: Failure, end: Finding | undefined): Finding | undefined {
  if (!end && !member.downtime) return undefined
  const endMs = end?.atMs ?? downAtMs
  const restartMs = startsOf(member).find(({ atMs }) => atMs > endMs)?.atMs ?? Infinity
  const untilMs = Math.min(restartMs, downAtMs + faultMs)
  // A unit's result is logged once it has stopped. Any other reason comes before the end.
  const reasons = between(lines, endMs - togetherMs, untilMs).filter(({ program, kind, atMs }) =>
    program === 'kernel'
      ? Math.abs(atMs - endMs) <= slackMs
      : atMs <= endMs + slackMs || (program === 'systemd' && kind !== 'start-timeout'),
  )
  const [recorded] = between(member.hostStates, endMs - slackMs, untilMs).flatMap(({ unit, atMs }) => {
    const result = unit?.['Result'] ?? ''
    const key = UNIT_RESULTS.get(result)
    return key ? cause(key, member, endMs, observed('unit', member, atMs, { result })) : []
  })
  const reason = firstOf(IMPOSED_ENDINGS, member, reasons) ?? recorded
  if (reason) {
    const lines = [...reason.lines, ...(end?.lines ?? [])]
    return { ...reason, key: variantOf(reason), atMs: Math.min(reason.atMs, endMs), lines }
  }
  // If the member is back, its host runs, and only SSH fails.
  const isBack = restartMs < Infinity || member.downtime?.isOver === true
  const hostFollowed = isHostAway(member) && (member.hostSilentAtMs ?? Infinity) <= untilMs && !isBack
  return end?.key === 'stopped' && hostFollowed ? { ...end, key: 'host-shutdown', isPresent: true } : undefined
}

/** Returns the fault that made the process end itself. */
function faultBefore(end: Finding, { member, lines, run }: Failure): Finding | undefined {
  if (end.key === 'killed' || ['stopped', 'host-shutdown', ...IMPOSED_ENDINGS].includes(kindOf(end))) return undefined
  const last = between(lines, end.atMs - togetherMs, end.atMs + slackMs)
  const full = fullVolume(member, 'data', end.atMs + togetherMs)
  const isSilent = isUnlogged(end) && !(full && firstOf(['disk-full'], member, last))
  const fault = run?.end?.line ? run.end.reason : faultNear(last, end.atMs)
  // Without the line that it was ready, it may have been a start that has aborted.
  const kinds = run?.readyLines.length === 0 ? [...FATAL_FAULTS, ...START_FAILURES] : FATAL_FAULTS
  const isProven = fault !== undefined && (!isSilent || fault.severity === 'fatal')
  return (isProven ? findingAmong(kinds, fault, member, last) : undefined) ?? (isSilent ? undefined : full)
}

/** Returns a finding that quotes all lines like `line`, if its kind is among these. */
function findingAmong(
  kinds: readonly LoggedKind[],
  line: Line,
  member: Member,
  lines: readonly Line[],
): Finding | undefined {
  const { isDetail: _isDetail, ...standalone } = line
  const alike = lines.filter((each) => each.kind === line.kind && each !== line)
  return firstOf(kinds, member, [standalone, ...alike])
}

/** Returns the runs that have failed to start since the failure. */
const failedRunsOf = ({ runs, upAtMs }: Failure, end?: Finding): ProcessRun[] =>
  runs.filter(
    ({ start, lines }) =>
      start?.outcome === 'failed' && (lines.at(-1)?.atMs ?? 0) >= Math.min(upAtMs, end?.atMs ?? Infinity) - slackMs,
  )

export interface FailedStart {
  readonly finding: Finding
  /** When the first attempt began. */
  readonly sinceMs: number
}

/** Says only that a start has failed. It quotes the line with which that gave up, since an earlier may be harmless. */
function firstFailedStart(failure: Failure): FailedStart | undefined {
  const [{ start, end, lines } = {}] = failedRunsOf(failure)
  if (!start) return undefined
  const complaint = start.reason ?? start.line
  const proof = lines?.find((line) => line.severity === 'fatal' || (line === end?.line && !line.isLast)) ?? complaint
  return { finding: noCause(cause('start-failed', failure.member, complaint.atMs, proof)), sinceMs: start.line.atMs }
}

/** Returns the failed start of a member whose process has exited, including a start made outside Quorate. */
export function failedStartOf(member: Member, onset: Onset): FailedStart | undefined {
  const failure = failureOf(member, onset)
  const hasEnded = member.downtime?.refusedAtMs ?? loggedEnd(failure) ?? unloggedEnd(failure)
  return hasEnded ? firstFailedStart(failure) : undefined
}

/** Returns why the member did not start again. */
function failedStart(failure: Failure, end: Finding | undefined): Finding | undefined {
  const { member, upAtMs, runs, lines } = failure
  const hasEnded = end !== undefined || !!member.downtime?.refusedAtMs
  // A second instance that fails to start beside a running one explains nothing.
  if (!hasEnded && !hasManager(member)) return undefined
  const returnMs = readyLinesOf(member).find(({ atMs }) => atMs > (end?.atMs ?? upAtMs))?.atMs ?? Infinity
  const starts = [...failedRunsOf(failure, end).map(({ start }) => start), ...runs.flatMap((run) => run.secondStarts)]
  const reasons = between(
    starts.flatMap((start) => start?.reason ?? []),
    upAtMs - shutdownMs,
    returnMs,
  )
  const whileDown = between(lines, 0, returnMs)
  const among = (kinds: readonly LoggedKind[]): Finding[] =>
    reasons.flatMap((reason) => findingAmong(kinds, reason, member, whileDown) ?? [])
  return (
    among(START_FAILURES)[0] ?? (hasEnded ? (among(FATAL_FAULTS)[0] ?? firstFailedStart(failure)?.finding) : undefined)
  )
}

/** Returns a finding if the server still waited for its sessions long after it was told to stop. */
function heldShutdown({ member, run, runs }: Failure): Finding[] {
  const request = run?.lines.find(({ awaitsClients }) => awaitsClients)
  if (!run || !request) return []
  const later = run.lines.slice(run.lines.indexOf(request) + 1)
  const end = later.find((line) => line.kind === 'stopped' || line === run.end?.line)
  const proof = between(later, request.atMs + togetherMs, end?.atMs ?? Infinity).find(
    ({ kind }) => kind === 'stopping' || kind === 'stopped',
  )
  const isPresent = end === undefined && run === runs.at(-1) && member.downtime?.isOver === false
  return proof ? [{ ...cause('shutdown-held', member, request.atMs, request, proof), isPresent }] : []
}

/** Returns the findings in causal order; none if nothing shows that the member failed. */
export function explainFailure(member: Member, onset: Onset): Finding[] {
  const failure = failureOf(member, onset)
  const ofHost = hostFailure(failure)
  if (ofHost?.key === 'frozen') return [ofHost]
  const ended = loggedEnd(failure) ?? unloggedEnd(failure)
  // Among mere errors in a file, a start does not show that an earlier process has run, or has ended.
  const seen = onset.isFromFiles && ended?.key === 'exited.unseen' ? undefined : ended
  const end = ofHost ?? imposedEnd(failure, seen) ?? seen
  const start = failedStart(failure, end)
  if (end === undefined) return start ? [start] : []
  const fault = ofHost ? undefined : faultBefore(end, failure)
  if (fault)
    return [
      { ...fault, atMs: Math.min(fault.atMs, end.atMs) },
      ...(end.lines.length > 0 ? [noCause(end)] : []),
      ...(start?.isCause && kindOf(start) !== kindOf(fault) ? [start] : []),
    ]
  const isManagersDoing =
    end.key === 'stopped' &&
    between(failure.lines, end.atMs - shutdownMs, end.atMs + slackMs).some(({ kind, by }) => kind === 'demoted' && by)
  // A requested stop is no cause of mere errors in a file.
  const isBystander = end.key === 'stopped' && onset.isFromFiles && member.downtime === null
  if (isManagersDoing || isBystander) return start ? [start] : []
  // Nobody saw this process end, so the reason that keeps it down outranks a guess.
  if (start && end.key === 'killed.silently' && member.downtime === null) return [start]
  if (start === undefined || start.key === end.key) return [end, ...heldShutdown(failure)]
  // A restart is routine, and its failure is the cause.
  return [end.key === 'stopped' ? noCause(end) : end, { ...start, atMs: Math.max(start.atMs, end.atMs) }]
}
