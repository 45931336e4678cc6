/** Judges the writes to one group at one member: whether those that wait or fail are all of them, or some. */
import type { ProgressFinding, GroupFacts, ProgressReason, WaitingWrites } from '../observation'
import { findingOf, PATIENCE_MS, Rise, SAME_SAMPLE_MS, type Sample } from './sample'

/** A client that timed out needs a moment to try again. That does not end a wait. */
const RETRY_GAP_MS = 5_000

/** The last commit at any member of a group lies between these times. */
export interface LastCommit {
  afterMs: number
  atMs: number
}

export interface WritesVerdict {
  readonly findings: readonly ProgressFinding[]
  readonly hasObstacle: boolean
  /** No write has completed for a short time: behind a lock, or since a first sample with an obstacle of any age. */
  readonly isInDoubt: boolean
}

/** An engine's rule says that all writes have stopped, so it does not fit if some complete. */
const withoutRule = ({ rule: _rule, ...reason }: ProgressReason = {}): ProgressReason => reason

export const hasAdvanced = (before: GroupFacts['commits'], now: NonNullable<GroupFacts['commits']>): boolean =>
  before !== undefined && (typeof now === 'string' || typeof before === 'string' ? now !== before : now > before)

export class WritesWatch {
  /** The last commit at this member. Those of a new primary are no lost writes of the former. */
  committedAtMs = -Infinity
  readonly #last: LastCommit
  readonly #failures = new Rise()
  /** By what writes wait for. */
  readonly #waits = new Map<string, { readonly sinceMs: number; readonly untilMs: number }>()
  #commits: { readonly value: GroupFacts['commits']; readonly atMs: number } | null = null
  #firstAtMs = Infinity
  #wasWriter = false
  #strandedSinceMs: number | undefined
  #held: { readonly findings: readonly ProgressFinding[]; readonly atMs: number } = { findings: [], atMs: -Infinity }

  constructor(last: LastCommit) {
    this.#last = last
  }

  /** Returns the last findings, if they are recent. A commit refutes a stop. */
  held(atMs: number, forMs: number = PATIENCE_MS.unread): readonly ProgressFinding[] {
    const { findings, atMs: heldAtMs } = this.#held
    return atMs - heldAtMs > forMs
      ? []
      : findings.filter(({ stops }) => stops === 'some' || this.#last.atMs <= heldAtMs)
  }

  /** `ageMs` is the age of cached facts. */
  judge(facts: GroupFacts, sample: Sample, isWriter: boolean, ageMs = 0): WritesVerdict {
    const { atMs } = sample
    this.#recordCommits(facts, atMs)
    if ((facts.waiting ?? facts.failedWrites) !== undefined && atMs < this.#firstAtMs - SAME_SAMPLE_MS)
      this.#firstAtMs = atMs
    const waits = (facts.waiting ?? []).filter(({ on, count = 2 }) => count >= (on === 'row-lock' ? 2 : 1))
    const canStop = isWriter && facts.commits !== undefined
    const found = [
      ...waits.map((wait) =>
        wait.on === 'commit' ? this.#commitWait(wait, facts, sample, isWriter) : this.#lockQueue(wait, facts, atMs),
      ),
      this.#failing(facts, atMs, canStop, isWriter),
    ].filter((each) => each !== null)
    for (const [key, { untilMs }] of this.#waits)
      if (atMs > untilMs + (facts.waiting === undefined ? PATIENCE_MS.unread : 0)) this.#waits.delete(key)

    const stop = found.find(({ stops }) => stops === 'all')
    if (found.length > 0) this.#held = { findings: stop === undefined ? found : [stop], atMs }
    else this.#held = { ...this.#held, findings: isWriter ? this.#standing(facts, atMs) : [] }

    const watchedMs = atMs - this.#firstAtMs
    const isOpen = canStop && stop === undefined && this.#last.atMs <= this.#firstAtMs
    const fromStart =
      this.#waits.get('commit')?.sinceMs === this.#firstAtMs ? waits.filter(({ on }) => on === 'commit') : []
    const fails = (this.#failures.span?.sinceMs ?? Infinity) - this.#firstAtMs <= PATIENCE_MS.firstLook
    if (isOpen && (fromStart.length > 0 || fails) && watchedMs < PATIENCE_MS.firstLook) sample.askAgain()
    // A slow source may have no third sample before a first look ends.
    const hasLookEnded = watchedMs >= SAME_SAMPLE_MS && watchedMs + ageMs >= PATIENCE_MS.firstLook
    const isLocked = waits.some(({ on }) => on !== 'commit' && this.#stillForMs(on, atMs) >= PATIENCE_MS.doubt)
    return {
      findings: this.#held.findings,
      hasObstacle: waits.length > 0 || this.#failures.span !== null,
      isInDoubt:
        (canStop && isLocked && found.length === 0) ||
        (isOpen && hasLookEnded && (fails || fromStart.some(({ oldestMs }) => oldestMs === undefined))),
    }
  }

  /** Stranded entries stay until the cut heals. A commit at the new leader shows that clients have moved on. */
  judgeStranded({ stranded, strandedReason }: GroupFacts, atMs: number): ProgressFinding | null {
    const sinceMs = (this.#strandedSinceMs = stranded ? (this.#strandedSinceMs ?? atMs) : undefined)
    const patienceMs = strandedReason?.afterMs ?? PATIENCE_MS.stranded
    return sinceMs !== undefined && Math.max(0, atMs - Math.max(sinceMs, this.#last.atMs)) >= patienceMs
      ? { ...findingOf('commit', sinceMs, strandedReason, stranded), stops: 'some' }
      : null
  }

  /** Returns the findings about waits that a sample without any does not refute. */
  #standing({ waiting }: GroupFacts, atMs: number): readonly ProgressFinding[] {
    return waiting === undefined
      ? this.held(atMs).filter(({ kind }) => kind !== 'failing' && kind !== 'some-failing')
      : this.held(atMs, RETRY_GAP_MS).filter(
          ({ kind, sinceMs }) => kind === 'stalled' && atMs - sinceMs >= PATIENCE_MS.writes,
        )
  }

  #recordCommits({ commits, committedAgoMs }: GroupFacts, atMs: number): void {
    const [last, before] = [this.#last, this.#commits]
    if (commits !== undefined && before !== null && hasAdvanced(before.value, commits)) {
      last.afterMs = Math.max(last.afterMs, before.atMs)
      this.committedAtMs = Math.max(before.atMs + 1, atMs - Math.max(0, committedAgoMs ?? 0))
      last.atMs = Math.max(last.atMs, this.committedAtMs)
      if (this.#held.findings[0]?.kind === 'failing') this.#failures.span = null
    } else if (committedAgoMs !== undefined && before === null && atMs - committedAgoMs > last.atMs)
      this.committedAtMs = last.afterMs = last.atMs = atMs - Math.max(0, committedAgoMs)
    if (commits !== undefined) this.#commits = { value: commits, atMs }
    else if (atMs - (before?.atMs ?? atMs) > PATIENCE_MS.unread) this.#commits = null
  }

  /** Returns since when every sample has shown this wait, apart from gaps of `gapMs`. The first did `lateMs` late. */
  #seenSince(key: string, atMs: number, gapMs: number, lateMs = 0): number {
    const sinceMs = this.#waits.get(key)?.sinceMs ?? atMs - lateMs
    this.#waits.set(key, { sinceMs, untilMs: atMs + gapMs })
    return sinceMs
  }

  /** For how long this wait has been seen without a commit. */
  #stillForMs(key: string, atMs: number): number {
    return atMs - Math.max(this.#last.atMs, this.#waits.get(key)?.sinceMs ?? atMs)
  }

  #commitWait(wait: WaitingWrites, { commits }: GroupFacts, sample: Sample, isWriter: boolean): ProgressFinding | null {
    const { atMs, restMs } = sample
    const { count, oldestMs = 0, reason, isUncertain, isInferred } = wait
    const [oldestSinceMs, lateMs] = [atMs - oldestMs, isInferred ? restMs : 0]
    // Without a count of commits, a queue that is never empty may still be moving.
    const stillSince = (key: string, gapMs: number): number =>
      commits === undefined
        ? oldestSinceMs
        : Math.max(this.#last.atMs, Math.min(oldestSinceMs, this.#seenSince(key, atMs, gapMs, lateMs)))
    const sinceMs = stillSince('commit', RETRY_GAP_MS)
    // A reason under which writes have completed may only throttle them, and gets the full patience.
    const throttles =
      reason?.rule !== undefined && this.#seenSince(`any ${reason.rule}`, atMs, RETRY_GAP_MS) < this.#last.afterMs
    const isEarly =
      reason?.afterMs !== undefined && atMs - stillSince(`rule ${reason.rule}`, 0) >= reason.afterMs && !throttles
    const isLasting = atMs - sinceMs >= PATIENCE_MS.writes
    const isConfirmed = commits === undefined ? isEarly : atMs - this.#firstAtMs >= PATIENCE_MS.confirmation
    if (isWriter && isConfirmed && (isEarly || isLasting))
      return isUncertain
        ? findingOf('uncertain', sinceMs, reason, count)
        : { ...findingOf('stalled', sinceMs, reason, count), stops: 'all' }
    const isOvertaken = oldestMs >= PATIENCE_MS.writes && this.#last.afterMs > oldestSinceMs + PATIENCE_MS.confirmation
    return !isUncertain && (isLasting || isOvertaken)
      ? { ...findingOf('commit', Math.min(sinceMs, oldestSinceMs), withoutRule(reason), count), stops: 'some' }
      : null
  }

  #lockQueue(wait: WaitingWrites, { commits }: GroupFacts, atMs: number): ProgressFinding | null {
    const { on, count, oldestMs = 0, blockerId, reason } = wait
    const sinceMs = Math.min(
      atMs - oldestMs,
      blockerId === undefined ? atMs : this.#seenSince(`${on} ${blockerId}`, atMs, RETRY_GAP_MS),
      commits === undefined ? atMs : Math.max(this.#last.atMs, this.#seenSince(on, atMs, 0)),
    )
    return atMs - sinceMs >= (reason?.afterMs ?? PATIENCE_MS.writes)
      ? { ...findingOf(on, sinceMs, reason, count), stops: 'some' }
      : null
  }

  #failing({ failedWrites }: GroupFacts, atMs: number, canStop: boolean, isWriter: boolean): ProgressFinding | null {
    // The failures of a demoted member are over, unless it goes on to count those that it forwards.
    if (this.#wasWriter && !isWriter && failedWrites === undefined) this.#failures.span = null
    this.#wasWriter = isWriter
    this.#failures.record(failedWrites?.total, atMs)
    const [{ span }, reason] = [this.#failures, failedWrites?.reason]
    if (span === null) return null
    const sinceMs = Math.max(span.sinceMs, this.#last.atMs)
    if (canStop && span.lastMs - sinceMs >= (reason?.afterMs ?? PATIENCE_MS.writes))
      return { ...findingOf('failing', sinceMs, reason), stops: 'all' }
    return span.lastMs - span.sinceMs >= (isWriter ? PATIENCE_MS.writes : PATIENCE_MS.forwarded)
      ? { ...findingOf('some-failing', span.sinceMs, withoutRule(reason)), stops: 'some' }
      : null
  }
}
