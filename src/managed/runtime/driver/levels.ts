/**
 * Consistency levels over an ordered log. The state of every member is a prefix of the one committed order. So a member
 * answers a read below `strong` by itself, as soon as it has applied the position of the session. A write needs no
 * wait: the log puts it after everything that anybody has seen.
 */
import type { Demand, DemandRefusal, Effects, Level, ProtocolMachine, ReadAnswer, Standing } from '../../core/machine'
import { Freshness } from './freshness'
import type { Reads } from './reads'
import type { DriverOptions, ProposalOutcome, ReadOutcome } from './types'

interface Behind {
  readonly token: number
  readonly index: number
  readonly untilTick: number
}

export class Levels {
  readonly #appliedIndex: () => number
  readonly lineage: () => string
  readonly #machine: ProtocolMachine
  readonly #reads: Reads
  readonly #freshness: Freshness | null
  /** How long a read waits for its position. The client then asks again, or asks another member. */
  readonly #waitTicks: number
  #behind: Behind[] = []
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
        : new Freshness(levels.nowMs, timing, () => {
            const token = newToken()
            return machine.read(token, true).kind === 'waiting' ? token : null
          })
  }

  /** Returns why this member can never meet the demand; null if it may. */
  refusalOf({ after }: Demand): DemandRefusal | null {
    if (after !== null && after.lineage !== this.lineage()) return 'other-lineage'
    if (after !== null && !('index' in after)) return 'other-lineage'
    return this.#machine.isStateless === true ? 'no-data' : null
  }

  /** Returns a callback that adds to an answer what the state is at that moment. */
  telling<Outcome extends ProposalOutcome | ReadOutcome>(
    level: Level,
    done: (outcome: Outcome) => void,
  ): (outcome: Outcome) => void {
    return (outcome) => {
      done('reply' in outcome ? { standing: this.#standing(level), ...outcome } : outcome)
    }
  }

  #standing(level: Level): Standing {
    return {
      position: { lineage: this.lineage(), index: this.#appliedIndex() },
      ageMs: level === 'strong' ? 0 : (this.#freshness?.ageMs() ?? null),
    }
  }

  /** Begins a read. One below `strong` is held until the state has reached its position. */
  read(token: number, demand: Demand): ReadAnswer | ReadOutcome {
    const { level, after } = demand
    const why = this.refusalOf(demand)
    if (why !== null) return { kind: 'unmet', why }
    if (level === 'strong') return this.#machine.read(token, true)
    this.#freshness?.renewIfOld()
    this.#behind.push({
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

  endTurn(effects: Effects): void {
    this.#freshness?.endTurn(effects, this.#appliedIndex())
    if (this.#behind.length === 0 || this.#freshness?.isAwaited === true) return
    const behind = this.#behind
    this.#behind = []
    for (const read of behind) {
      if (read.index <= this.#appliedIndex()) this.#reads.release(read.token)
      else if (read.untilTick <= this.#ticks) this.#reads.end(read.token, { kind: 'unmet', why: 'not-yet' })
      else this.#behind.push(read)
    }
  }
}
