/** Follows one member's first copy through its stages and attempts, and tells whether it advances. */
import { t } from '../base'
import type { CopyFacts, Joining, ProgressReason } from '../observation'
import { COPY_ATTEMPTS_MIN } from './replicas'
import { PATIENCE_MS } from './sample'

const STAGES: readonly Joining['stage'][] = ['preparing', 'copying', 'catching-up']
/** For a stage that shows no progress. By default, a spread checkpoint may wait for another, and each takes 4.5 min. */
const UNMEASURED_MS = 600_000
/** By default, a Redis primary waits 5 s for further replicas. */
const QUEUED_MS = 10_000

/** `behind`: once it replicates, its distance to its source. */
type Step = CopyFacts & { readonly behind?: number }
type Stall = ProgressReason & { readonly sinceMs: number }

/** The rank of the stage, and what rises within it. Replay follows the loading of a copy. */
type Mark = readonly [rank: number, amount: number]
const markOf = ({ stage, copiedBytes = -1, loadedBytes = copiedBytes, behind, isQueued }: Step): Mark =>
  behind === undefined
    ? [STAGES.indexOf(stage), stage === 'preparing' ? Number(!isQueued) : loadedBytes]
    : [STAGES.length, -behind]
const isBeyond = (one: Mark, other: Mark | undefined): boolean =>
  other === undefined || one[0] > other[0] || (one[0] === other[0] && one[1] > other[1])
const isMeasured = ({ stage, copiedBytes, loadedBytes, behind }: Step): boolean =>
  stage !== 'preparing' && (copiedBytes ?? loadedBytes ?? behind) !== undefined

export class FirstCopy {
  #last: Step | undefined
  #attempt: CopyFacts['attempt']
  #attempts = 1
  /** The furthest that this attempt has come, and that any has. */
  #reached: Mark | undefined
  #record: Mark | undefined
  #advancedAtMs = -Infinity
  #untilMs = -Infinity
  #hasMoved: boolean

  /** `isSeenFromStart`: the member had nothing when it arrived, so its first bytes show movement. */
  constructor(isSeenFromStart = false) {
    this.#hasMoved = isSeenFromStart
  }

  /** False until it has come further than a measurement showed, or through a stage. */
  get hasMoved(): boolean {
    return this.#hasMoved
  }

  /** `step` is undefined while no copy is seen. Null: nothing is known but that it lacks its data. */
  judge(step: Step | undefined, atMs: number): Joining | Stall | null {
    // Nothing shows between two stages, as while the server starts.
    if (step === undefined) this.#untilMs = Math.min(this.#untilMs, atMs + PATIENCE_MS.member)
    else this.#follow(step, atMs)
    if (this.#last === undefined) return null
    const { stage, copiedBytes, totalBytes } = this.#last
    const isLooping = this.#attempts >= COPY_ATTEMPTS_MIN
    if (atMs < this.#untilMs) {
      const isCounted = stage === 'copying' && copiedBytes !== undefined
      const isConfirmed = step !== undefined && isMeasured(step) && this.#hasMoved
      return {
        stage,
        ...(isCounted && { copiedBytes }),
        ...(isCounted && totalBytes && { totalBytes }),
        ...(!isConfirmed && { isUnconfirmed: true }),
      }
    }
    const sinceMs = this.#advancedAtMs
    if (isLooping) return { sinceMs, detail: t`it has started ${this.#attempts} times` }
    // Lag has its own rules.
    if (!isMeasured(this.#last) || this.#last.behind !== undefined || atMs - sinceMs < PATIENCE_MS.member) return null
    return { sinceMs, detail: step ? t`the transfer is open, but no data moves` : t`the transfer has ended` }
  }

  #follow(step: Step, atMs: number): void {
    const [mark, last] = [markOf(step), this.#last]
    const hasRestarted =
      (step.attempt ?? this.#attempt) !== (this.#attempt ?? step.attempt) ||
      (last !== undefined && STAGES.indexOf(step.stage) < STAGES.indexOf(last.stage) && isMeasured(last)) ||
      (step.copiedBytes ?? Infinity) < (last?.copiedBytes ?? 0)
    if (hasRestarted) {
      this.#attempts += 1
      this.#reached = undefined
      if (this.#attempts >= COPY_ATTEMPTS_MIN) this.#untilMs = atMs
    }
    this.#attempt = step.attempt ?? (hasRestarted ? undefined : this.#attempt)
    this.#last = step
    // Attempts that keep failing each advance for a while, so only one that gets further than all before it counts.
    if (!isBeyond(mark, this.#attempts >= COPY_ATTEMPTS_MIN ? this.#record : this.#reached)) return
    this.#hasMoved ||= last !== undefined && (isMeasured(last) || last.stage !== step.stage)
    this.#reached = mark
    if (isBeyond(mark, this.#record)) this.#record = mark
    this.#advancedAtMs = atMs
    this.#untilMs = atMs + this.#patienceFor(step)
  }

  #patienceFor(step: Step): number {
    if (!isMeasured(step)) return step.isQueued ? QUEUED_MS : UNMEASURED_MS
    return this.#hasMoved ? PATIENCE_MS.member : PATIENCE_MS.firstLook
  }
}
