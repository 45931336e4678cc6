/** Follows a member's process through its evidence: each start with its outcome, and each end with its reason. Pure. */
import { speaksOfFailure } from '#core/evidence'
import { CONSEQUENCES } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { isError, isOfClient, isOwn, isServers, keyOf, type Line } from '../causes/lines'
import { loggedEndOf, unloggedEndOf } from './ends'
import { unannouncedReturnsOf } from './returns'
import { endsProcess, isExit, isReason, isStopRequest, prevents } from './run'
import type { End, Evidence, ProcessRun, Start } from './run'
import { attemptAt, burstAt, failureOf, givesUp, hasOutlived, verdictOf, type Attempt } from './starts'

export { faultNear, hasServed, isLogWhole, lastSignOf } from './ends'
export { endsFault, endsProcess, type End, type ProcessRun, type Start } from './run'

const { slackMs, togetherMs } = TIMING
/** The reason of an end, and the verdict of a start, are sought within this many lines. */
const NEAR_LINES = 500

interface Draft {
  /** The index of its first line. */
  readonly from: number
  readonly start: Start | null
  readonly readyLines: Line[]
  readonly secondStarts: Start[]
  end: End | null
  hasExited: boolean
}

const draftOf = (from: number, start: Start | null = null): Draft => ({
  from,
  start,
  readyLines: [],
  secondStarts: [],
  end: null,
  hasExited: false,
})

const isDown = ({ start, end }: Draft): boolean => start?.outcome === 'failed' || end?.line !== undefined

const announcesStart = ({ kind }: Line): boolean => kind === 'starting' || kind === 'recovery'

class Follower {
  readonly #member: Evidence
  readonly #lines: readonly Line[]
  readonly #isReady: (line: Line) => boolean
  readonly #earlier: Draft[] = []
  #run = draftOf(0)
  /** The reason of a failed start, while a digest has left out its repetitions. */
  #recurring: Line | undefined
  /** The index after the lines of the last second start. */
  #secondStartEnd = -1

  constructor(member: Evidence) {
    const returns = unannouncedReturnsOf(member)
    this.#member = member
    this.#lines = member.lines
    this.#isReady = (line) => line.kind === 'ready' || returns.has(line)
  }

  follow(): ProcessRun[] {
    // The lines before this index belong to a start that has been judged.
    let judged = 0
    for (const [at, line] of this.#lines.entries()) {
      const attempt = at < judged ? undefined : this.#attemptAt(line, at)
      if (attempt) judged = at + this.#onStart(line, at, attempt)
      else if (at >= judged) this.#onLine(line, at)
    }
    return [...this.#earlier, this.#run].map(({ from, start, readyLines, secondStarts, end }, at, all) => {
      const lines = this.#lines.slice(from, all[at + 1]?.from)
      return { start, readyLines, secondStarts, end, lines }
    })
  }

  #begin(from: number, start: Start | null = null): void {
    this.#earlier.push(this.#run)
    this.#run = draftOf(from, start)
  }

  #onLine(line: Line, at: number): void {
    // A server that is asked to stop after its exit has run again, although the log lacks that start.
    const hasReturned = this.#isReady(line)
      ? isDown(this.#run) || this.#run.end !== null
      : isStopRequest(line) && isOwn(line) && this.#run.hasExited
    if (hasReturned) this.#begin(at)
    const run = this.#run
    run.hasExited ||= isExit(line)
    if (this.#isReady(line)) run.readyLines.push(line)
    else if (isDown(run)) return
    else if (isStopRequest(line) && (isOwn(line) || !this.#isRefused(line)))
      run.end ??= { how: 'requested', request: line }
    else if (endsProcess(line)) {
      const near = this.#lines.slice(Math.max(run.from, at - NEAR_LINES), at + NEAR_LINES)
      run.end = loggedEndOf(line, run.end?.request, near)
    }
  }

  /** True if the polls show that no server listened at the time of the line. */
  #isRefused({ atMs }: Line): boolean {
    const { refusedAtMs, untilMs, isOver } = this.#member.downtime ?? {}
    return atMs > (refusedAtMs ?? Infinity) + slackMs && (!isOver || atMs < (untilMs ?? 0))
  }

  /** Returns undefined unless a start begins with the line. */
  #attemptAt(line: Line, at: number): Attempt | undefined {
    if (announcesStart(line)) return attemptAt(at, this.#member, this.#isReady)
    const isSuspect = prevents(line) === 'start' ? this.#refusesToStart(line, at) : this.#isOfNewProcess(line, at)
    if (!isSuspect) return undefined
    const burst = burstAt(at, this.#member, this.#isReady)
    // What a process logs just before it crashes is the reason of its end.
    if (!isDown(this.#run) && burst.lines.some(({ kind }) => kind === 'crashed')) return undefined
    return failureOf(burst, this.#member)?.reason ? burst : undefined
  }

  /** For a line whose pattern is that of a failed start. A running server and a good start log some of them too. */
  #refusesToStart(line: Line, at: number): boolean {
    if (line.isDetail && line.severity !== 'fatal') return false
    const mayBeOwn =
      line.isSystemError ??
      (line.pid !== null && line.pid === this.#run.readyLines.at(-1)?.pid && line.severity !== 'fatal')
    const refusesToo = (each: Line): boolean => prevents(each) === 'start' && !each.isSystemError && each !== line
    if (this.#isUp(line) && mayBeOwn)
      return (
        this.#exitsAfter(line, at) ||
        (!!line.isSystemError && burstAt(at, this.#member, this.#isReady).lines.some(refusesToo))
      )
    if (isError(line) || line.severity === null) return true
    // A warning may precede the announcement of its start, or an end for another reason.
    const next = this.#lines
      .slice(at + 1, at + NEAR_LINES)
      .find((each) => each.kind === 'starting' || each.severity === 'fatal')
    const afterMs = (next?.atMs ?? Infinity) - line.atMs
    return next?.kind === 'starting' ? afterMs > slackMs : afterMs <= slackMs || afterMs > togetherMs
  }

  /** True if neither the log nor a poll suggests that the process has ended by the time of the line. */
  #isUp({ atMs }: Line): boolean {
    const { upAtMs, refusedAtMs, untilMs, isOver } = this.#member.downtime ?? {}
    const mayBeRefused = !!refusedAtMs && atMs >= (upAtMs ?? 0) - slackMs && (!isOver || atMs <= (untilMs ?? 0))
    return this.#run.end === null && !mayBeRefused
  }

  /** True if a process other than the one that served logs its exit right after the line. */
  #exitsAfter({ pid, atMs }: Line, at: number): boolean {
    const exit = burstAt(at, this.#member, this.#isReady).lines.at(-1)
    const ready = this.#run.readyLines.at(-1)
    const isOther = ready ? pid !== ready.pid : atMs >= (this.#member.downtime?.refusedAtMs ?? Infinity)
    return exit?.isLast === true && exit.pid === pid && isOther
  }

  /** True for a complaint of the server that the last process cannot have logged. */
  #isOfNewProcess(line: Line, at: number): boolean {
    const { severity, kind, pid, atMs } = line
    const isLifeCycle = kind !== null && !isReason(line) && kind !== 'exited' && kind !== 'crashed'
    if (isLifeCycle || CONSEQUENCES.some((each) => each === kind)) return false
    if (!isServers(line, this.#member.table) || isOfClient(line) || !(isError(line) || speaksOfFailure(line)))
      return false
    const run = this.#run
    if (run.hasExited) return true
    // A crash report, or a child that has outlived its server, may go on logging.
    const followsPause = atMs - (this.#lines[at - 1]?.atMs ?? 0) > slackMs
    if ((isDown(run) || at === this.#secondStartEnd) && followsPause) return true
    if (severity !== 'fatal') return false
    if (run.end !== null && isReason(line)) return true
    const hasLoggedBefore = (): boolean => this.#lines.some((each) => each.pid === pid && each.atMs < atMs - togetherMs)
    return this.#exitsAfter(line, at) || (this.#isRefused(line) && (pid === null || !hasLoggedBefore()))
  }

  /** Returns the number of lines that it has judged. */
  #onStart(line: Line, at: number, attempt: Attempt): number {
    const failure = this.#failureOf(attempt)
    const outcome = attempt.next === 'ready' ? 'ready' : failure ? 'failed' : 'unfinished'
    const verdict = verdictOf(this.#lines.slice(at, at + NEAR_LINES))
    const start = { line, outcome, reason: failure?.reason, verdict } as const
    if (failure && this.#runsOn(line, at)) {
      this.#run.secondStarts.push(start)
      this.#secondStartEnd = at + attempt.lines.length
      return attempt.lines.length
    }
    this.#begin(this.#firstOfStart(line, at), start)
    const end = attempt.lines.findIndex(endsProcess)
    // A start that has not failed has an end like any other.
    if (!failure) return end > 0 ? end : attempt.lines.length
    this.#run.end = { how: 'exited', line: attempt.lines[end], reason: failure.reason }
    this.#run.hasExited = attempt.lines.some(isExit)
    const last = attempt.lines.findIndex(givesUp)
    // One that gives up without a last line may be followed by an unannounced one.
    if (end >= 0 || last < 0) return attempt.lines.length
    return last + burstAt(at + last, this.#member, this.#isReady).lines.length
  }

  #failureOf(attempt: Attempt): { readonly reason: Line | undefined } | undefined {
    const logged = failureOf(attempt, this.#member)
    const isRecurrence = this.#recurring && attempt.next !== 'ready' && !(logged?.reason && isReason(logged.reason))
    const failure = isRecurrence ? { reason: this.#recurring } : logged
    const reason = failure?.reason
    const repetition = reason && attempt.lines.find((each) => keyOf(each) === keyOf(reason))
    this.#recurring = this.#member.foldedIds?.has((repetition ?? reason)?.id ?? '') ? reason : undefined
    // Installers and copy tools start the server several times before its first run.
    return reason || [...this.#earlier, this.#run].some(({ readyLines, end }) => end ?? readyLines[0])
      ? failure
      : undefined
  }

  /** True if a start has failed beside the current process. One that has not even announced itself proves no end. */
  #runsOn(line: Line, at: number): boolean {
    if (!this.#isUp(line)) return false
    if (!announcesStart(line) && !this.#exitsAfter(line, at)) return true
    const ready = this.#run.readyLines.at(-1)
    return this.#member.after === undefined && hasOutlived(this.#lines.slice(at), ready, this.#member)
  }

  /** A process may warn about its settings just before it announces its start. Returns the index of its first line. */
  #firstOfStart({ atMs, pid, kind }: Line, at: number): number {
    if (kind === 'recovery') return at
    // What was logged until a poll failed is the previous process's.
    const downAtMs = this.#member.downtime?.downAtMs ?? Infinity
    const fromMs = Math.max(atMs - slackMs, downAtMs < atMs ? downAtMs + 1 : 0)
    const isPreamble = (line: Line | undefined): boolean =>
      line?.kind === null && line.pid === pid && line.severity !== null && !isError(line) && line.atMs >= fromMs
    let first = at
    // Only the first run may be left without a line.
    while (first > this.#run.from + Math.sign(this.#earlier.length) && isPreamble(this.#lines[first - 1])) first -= 1
    return first
  }
}

const cache = new WeakMap<Evidence, readonly ProcessRun[]>()

/** Oldest first. The first run has no start: it has the lines before any, if there are some. */
export function runsOf(member: Evidence): readonly ProcessRun[] {
  const runs =
    cache.get(member) ??
    new Follower(member)
      .follow()
      .map((run, at, all) => ({ ...run, end: run.end ?? unloggedEndOf(run, all.slice(at + 1), member) }))
  cache.set(member, runs)
  return runs
}

/** Returns the first line of each start, oldest first. */
export const startsOf = (member: Evidence): Line[] => runsOf(member).flatMap(({ start }) => start?.line ?? [])

export const readyLinesOf = (member: Evidence): Line[] => runsOf(member).flatMap(({ readyLines }) => readyLines)

/** Returns the last run that began by this time. */
export const runAt = (member: Evidence, atMs: number): ProcessRun | undefined =>
  runsOf(member).findLast(({ start, lines }, at) => at === 0 || ((start?.line ?? lines[0])?.atMs ?? 0) <= atMs)
