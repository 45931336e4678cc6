/**
 * Consistency levels over an ordered log. Every member's state is a prefix of the committed order. So a member serves a
 * read below `strong` locally, as soon as it has applied the session's position. A write need not wait: the log orders
 * it after everything that any client has seen.
 *
 * Positions are comparable only within one lineage, the history of a group between two forced recoveries.
 *
 * A request is refused (`unmet`) with `other-lineage`, with `no-data` at a witness, or with `not-yet` if the member
 * does not catch up in time. A token is the number that matches a request with its result from the protocol.
 */
import type {
  ConsistencyRequirement,
  UnmetReason,
  Effects,
  Level,
  ProtocolMachine,
  ReadAdmission,
  Freshness,
} from '../../core/machine'
import { FreshnessTracker } from './freshness'
import type { Reads } from './reads'
import type { DriverOptions, ProposalOutcome, ReadOutcome } from './types'

interface WaitingRead {
  readonly token: number
  readonly index: number
  readonly untilTick: number
}

export class Levels {
  readonly #appliedIndex: () => number
  readonly lineage: () => string
  readonly #machine: ProtocolMachine
  readonly #reads: Reads
  readonly #freshness: FreshnessTracker | null
  /** How long a read waits for its position. The client then retries, possibly at another member. */
  readonly #waitTicks: number
  #waiting: WaitingRead[] = []
  #ticks = 0

  constructor(
    { groupId, levels, timing }: Pick<DriverOptions, 'groupId' | 'levels' | 'timing'>,
    machine: ProtocolMachine,
    reads: Reads,
    appliedIndex: () => number,
    newToken: () => number,
  ) {
    this.#appliedIndex = appliedIndex
    this.lineage = levels?.lineage ?? (() => groupId)
    this.#machine = machine
    this.#reads = reads
    this.#waitTicks = timing.electionTicks
    this.#freshness =
      levels === undefined
        ? null
        : new FreshnessTracker(levels.nowMs, timing, () => {
            const token = newToken()
            // `true`: a follower asks the leader for a read index instead of redirecting.
            return machine.read(token, true).kind === 'waiting' ? token : null
          })
  }

  /** Returns why this member can never serve the request; null if it may. */
  refusalOf({ after }: ConsistencyRequirement): UnmetReason | null {
    if (after !== null && after.lineage !== this.lineage()) return 'other-lineage'
    if (after !== null && !('index' in after)) return 'other-lineage'
    return this.#machine.isStateless === true ? 'no-data' : null
  }

  /** Wraps `done`, adding the state's current position and staleness to a successful outcome. */
  withPosition<Outcome extends ProposalOutcome | ReadOutcome>(
    level: Level,
    done: (outcome: Outcome) => void,
  ): (outcome: Outcome) => void {
    return (outcome) => {
      done('reply' in outcome ? { freshness: this.#positionAndAge(level), ...outcome } : outcome)
    }
  }

  #positionAndAge(level: Level): Freshness {
    return {
      position: { lineage: this.lineage(), index: this.#appliedIndex() },
      ageMs: level === 'strong' ? 0 : (this.#freshness?.ageMs() ?? null),
    }
  }

  /** Begins a read. One below `strong` is held until the state has reached its position. */
  read(token: number, requirement: ConsistencyRequirement): ReadAdmission | ReadOutcome {
    const { level, after } = requirement
    const reason = this.refusalOf(requirement)
    if (reason !== null) return { kind: 'unmet', why: reason }
    if (level === 'strong') return this.#machine.read(token, true)
    this.#freshness?.refreshIfStale()
    this.#waiting.push({
      token,
      index: after !== null && 'index' in after ? after.index : 0,
      untilTick: this.#ticks + this.#waitTicks,
    })
    return { kind: 'waiting' }
  }

  tick(): void {
    this.#ticks++
    this.#freshness?.tick()
  }

  /** After each batch of inputs: releases the reads whose position is applied, and fails the overdue ones. */
  endTurn(effects: Effects): void {
    this.#freshness?.endTurn(effects, this.#appliedIndex())
    if (this.#waiting.length === 0 || this.#freshness?.isAwaited === true) return
    const waiting = this.#waiting
    this.#waiting = []
    for (const read of waiting) {
      if (read.index <= this.#appliedIndex()) this.#reads.release(read.token)
      else if (read.untilTick <= this.#ticks) this.#reads.end(read.token, { kind: 'unmet', why: 'not-yet' })
      else this.#waiting.push(read)
    }
  }
}
