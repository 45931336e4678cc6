/** Follows a member's process through its log: each start with its outcome, and each end with its reason. Pure. */
import type { EventKind, EventParameters } from '#contract/log-timeline'
import { withoutNumbers } from '#contract/logs'
import { speaksOfFailure } from '#core/evidence'
import { causeByKind, CONSEQUENCES } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { keyOf } from '../causes/excerpt'
import { between } from '../causes/finding'
import { isError, isOfClient, isOwn, type Line } from '../causes/lines'
import { isStartupAdvice } from '../causes/links'
import { isServers, verdictOfStart } from '../causes/silence'
import { isClean, isEnding } from './absences'
import type { Witness } from './evidence'
import { PAUSE_MS_MAX } from './folding'
import { unannouncedReturnsOf } from './proofs'
import { survivalOf } from './starts'

const { slackMs, togetherMs } = TIMING
/** The reason of an end, and the verdict of a start, are sought within this many lines. */
const NEAR_LINES = 500

export type ProcessState = 'unknown' | 'starting' | 'running' | 'stopping' | 'down'

/** How many entries of a file a line stands for: itself, and the like ones that a digest has left out after it. */
export type CountOf = (line: Line) => number

export interface Happening {
  readonly kind: EventKind
  readonly parameters: EventParameters
  /** The line that dates and counts it. */
  readonly line: Line
  /** The line that tells why, if that is another. */
  readonly reason?: Line | undefined
}

export interface Turn {
  readonly state: ProcessState
  /** The state of the process between its last sign of life and this start. */
  readonly before?: { readonly state: ProcessState; readonly atMs: number } | undefined
  readonly event?: Happening
}

/** The line says what is wrong, rather than what happened. */
export const namesFault = ({ kind, isDetail }: Line): boolean =>
  causeByKind(kind ?? '') !== undefined &&
  !isDetail &&
  ![...CONSEQUENCES, 'stopped', 'exited', 'switchover'].includes(kind ?? '')

const isReason = (line: Line): boolean => namesFault(line) && !['crashed', 'killed'].includes(line.kind ?? '')

const failsStart = (line: Line): boolean =>
  isReason(line) && causeByKind(line.kind ?? '')?.prevents === 'start' && (line.severity ?? 'fatal') === 'fatal'

/** Some engines log `exited` when they only drop a peer. */
const endsProcess = (line: Line): boolean =>
  line.isLast === true || (isEnding(line) && !isStopRequest(line)) || (line.kind === 'exited' && isError(line))

const isStopRequest = (line: Line): boolean => line.kind === 'stopped' && !line.isDetail && !line.isLast

const isComplaint = (line: Line): boolean => isError(line) && line.kind === null && isOwn(line) && !isOfClient(line)

/** Returns the lines of a start, until it has succeeded, is called off, or is tried again. */
function attemptAt(at: number, lines: readonly Line[], isReturn: (line: Line) => boolean): Line[] {
  const announced = new Set<string>()
  let hasEnded = false
  let end = at
  for (let line = lines[end]; line && !isReturn(line); line = lines[++end]) {
    const wording = line.kind === 'starting' && withoutNumbers(line.message)
    if (wording ? hasEnded || announced.has(wording) : isStopRequest(line) && !hasEnded) break
    // A filtered log may lack the line with which it succeeded.
    if (end > at && !hasEnded && line.atMs - (lines[end - 1]?.atMs ?? 0) > PAUSE_MS_MAX) break
    if (wording) announced.add(wording)
    hasEnded ||= endsProcess(line)
  }
  return lines.slice(at, end)
}

/** Returns the line with which a start has failed. Errors alone prove nothing, since a start may get over them. */
function failureOf(attempt: readonly Line[], isRetried: boolean, { table }: Witness): Line | undefined {
  const own = attempt.filter((line) => isServers(line, table) && !isOfClient(line) && line.kind !== 'routine')
  const end = attempt.find(endsProcess)
  const fault = attempt.find((line) => isReason(line) && (isError(line) || line === own.at(-1) || line === end))
  const fatal = own.find((line) => line.severity === 'fatal' && line.kind !== 'peer-lost')
  const last = own.slice(1).at(-1)
  const parting = last && speaksOfFailure(last) && !isStartupAdvice({ ...last, phase: 'down' }) ? last : undefined
  const abort = end && !isClean(end) && (isError(end) || !isOwn(end) || !end.isLast) ? end : undefined
  const hasGivenUp = end !== undefined || isRetried || fatal !== undefined
  if (!hasGivenUp) return fault && causeByKind(fault.kind ?? '')?.prevents ? fault : undefined
  const complaint = attempt.find(isComplaint)
  return fault ?? (complaint && (end ?? fatal) ? complaint : (fatal ?? abort ?? (end ? undefined : parting)))
}

/** `earlier` are the lines before it. */
function endOf(line: Line, earlier: readonly Line[]): Happening {
  const recent = between(earlier, line.atMs - togetherMs, Infinity)
  const last = between(recent, line.atMs - slackMs, Infinity)
  const reason =
    recent.find((each) => isReason(each) && each.severity === 'fatal' && !isOfClient(each)) ??
    last.find((each) => isReason(each) && isError(each))
  if (line.kind === 'crashed') return { kind: 'crashed', parameters: {}, line, reason }
  if (line.kind === 'killed' || line.kind === 'out-of-memory') return { kind: 'killed', parameters: {}, line }
  const why = reason ?? last.find(isComplaint)
  const isOrderly = isClean(line) || ['recreated', 'removed'].includes(line.kind ?? '') || (!!line.isLast && !why)
  return isOrderly && !(why && isOwn(line))
    ? { kind: 'stopped', parameters: {}, line }
    : { kind: 'exited', parameters: {}, line, reason: why }
}

/** Returns the turns of the member's process by the line that shows them. */
export function turnsOf(member: Witness, countOf: CountOf): Map<Line, Turn> {
  const { lines, table } = member
  const returnIds = unannouncedReturnsOf(member)
  const isReturn = ({ kind, id }: Line): boolean => kind === 'ready' || returnIds.has(id)
  const turns = new Map<Line, Turn>()
  let state: ProcessState = 'unknown'
  let ready: Line | undefined
  // The lines before this index belong to a start that has been judged.
  let judged = 0
  // The reason of a failed start, while a digest has left out its repetitions.
  let recurring: Line | undefined

  function start(line: Line, at: number): Turn {
    const attempt = attemptAt(at, lines, isReturn)
    judged = at + Math.max(1, attempt.length)
    const next = lines[judged]
    const hasSucceeded = next !== undefined && isReturn(next) && !attempt.some(endsProcess)
    const logged = hasSucceeded ? undefined : failureOf(attempt, next?.kind === 'starting', member)
    const reason = hasSucceeded ? undefined : recurring && !(logged && isReason(logged)) ? recurring : logged
    const repetition = reason && attempt.find((each) => keyOf(each) === keyOf(reason))
    recurring = repetition && countOf(repetition) === 1 ? undefined : reason
    const failed = { kind: 'start-failed', parameters: {}, line, reason } as const
    if (reason && state === 'running' && survivalOf(lines.slice(at), ready, member)) return { state, event: failed }
    const wasUp = state === 'running' || state === 'starting'
    // A process logs a few lines before it announces its start.
    const lastSign = lines.findLast((each) => each.atMs < line.atMs - TIMING.preambleMs && isServers(each, table))
    const before = { state: wasUp || state === 'unknown' ? 'unknown' : 'down', atMs: lastSign?.atMs ?? 0 } as const
    if (reason) return { state: 'down', before, event: failed }
    const verdict = verdictOfStart(lines.slice(at, at + NEAR_LINES))
    const unlogged = verdict ? 'stop' : 'unknown'
    const hasRun = wasUp && (ready !== undefined || (lines[0]?.atMs ?? 0) < line.atMs - TIMING.faultMs)
    const after = verdict?.kind === 'recovery' ? 'crash' : hasRun ? unlogged : undefined
    // A start that ends without an error, such as a run for maintenance, has an end like any other.
    const end = attempt.findIndex(endsProcess)
    if (end > 0) judged = at + end
    return { state: 'starting', before, event: { kind: 'started', parameters: after ? { after } : {}, line } }
  }

  function turnAt(line: Line, at: number): Turn | undefined {
    const event = (kind: EventKind): Happening => ({ kind, parameters: {}, line })
    if (at < judged) return undefined
    if (isReturn(line)) {
      ready = line
      if (state === 'running') return undefined
      if (state === 'starting') return { state: 'running' }
      return { state: 'running', event: event(line.kind === 'ready' ? 'ready' : 'running') }
    }
    if (line.kind === 'starting' || (line.kind === 'recovery' && state !== 'starting')) return start(line, at)
    if (isStopRequest(line))
      return state === 'stopping' || state === 'down'
        ? undefined
        : { state: 'stopping', event: event('stop-requested') }
    if (endsProcess(line) && state !== 'down') {
      const isRequested = state === 'stopping' && (line.isLast === true || isClean(line))
      return {
        state: 'down',
        event: isRequested ? event('stopped') : endOf(line, lines.slice(Math.max(0, at - NEAR_LINES), at)),
      }
    }
    // An early failure precedes the line that would announce the start.
    if (
      state === 'down' &&
      failsStart(line) &&
      !(lines[at - 1]?.kind === line.kind && lines[at - 1]?.atMs === line.atMs)
    )
      return { state, event: event('start-failed') }
    const showsLife = isServers(line, table) && line.severity !== null && !isError(line)
    return state === 'unknown' && showsLife ? { state: 'running' } : undefined
  }

  for (const [at, line] of lines.entries()) {
    const turn = turnAt(line, at)
    if (turn) turns.set(line, turn)
    state = turn?.state ?? state
  }
  return turns
}
