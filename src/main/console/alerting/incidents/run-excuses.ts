/** Gives each effect that a plan expects its term, as the run proceeds. Pure. */
import { isRunning, type ExpectedEffect, type Run } from '#contract/plans'
import type { ClusterMoment } from '#core/observation'
import { ownWritesOf, type ClusterDerivation, type Excuse } from '#core/observe'
import { INCIDENT_LIMITS as LIMITS } from './limits'

interface Term {
  sinceMs: number
  /** When the effect's last step, or the run, ended. */
  endedAtMs: number | null
  /** Polls since then have shown that the effect is over, so its return is a new fault. */
  isSettled: boolean
}

const concernsLeader = ({ effect }: Pick<Excuse, 'effect'>): boolean =>
  effect === 'write-pause' || effect === 'hand-over'

export class RunExcuses {
  run: Run
  readonly #expects: readonly ExpectedEffect[]
  #changedAtMs = 0
  /** By the effect's index in the plan. */
  readonly #terms = new Map<number, Term>()
  /** The keys of the alerts that were firing when the run began. */
  readonly #earlierKeys: ReadonlySet<string>

  constructor(run: Run, firingKeys: ReadonlySet<string>) {
    this.run = run
    this.#expects = run.plan.expects ?? []
    this.#earlierKeys = firingKeys
  }

  /** Call it with each change of the run. */
  onRun(run: Run, nowMs: number): void {
    this.run = run
    this.#changedAtMs = nowMs
    if (!isRunning(run) && run.state !== 'done' && run.state !== 'rolled-back') return this.#terms.clear()
    for (const [index, { firstStep, lastStep }] of this.#expects.entries()) {
      const term = this.#terms.get(index)
      const isUnderWay = isRunning(run) && run.steps[firstStep] !== 'pending' && run.steps[lastStep] !== 'done'
      if (isUnderWay && term?.endedAtMs !== null)
        this.#terms.set(index, { sinceMs: nowMs, endedAtMs: null, isSettled: false })
      else if (!isUnderWay && term) term.endedAtMs ??= nowMs
    }
  }

  onClockJump(byMs: number): void {
    this.#changedAtMs += byMs
    for (const term of this.#terms.values()) {
      term.sinceMs += byMs
      if (term.endedAtMs !== null) term.endedAtMs += byMs
    }
  }

  /** Returns the current excuses. `isHandingOver`: a switchover moves the leadership, whatever else has failed. */
  step(
    moment: ClusterMoment,
    { issues, ...status }: Pick<ClusterDerivation, 'issues' | 'writes' | 'ownWrites'>,
  ): { readonly excuses: readonly Excuse[]; readonly isHandingOver: boolean } {
    const { verb, members } = this.run.plan
    // A member that the run removes and adds again, as a rebuild of etcd does, has a new id.
    const addedIds = moment.expected.flatMap(({ id }) => (id in members ? [] : id))
    const excuses = this.#expects.flatMap((expected, index): Excuse[] => {
      const term = this.#terms.get(index)
      if (term === undefined) return []
      const untilMs = this.#untilMs(expected, term)
      if (moment.atMs >= untilMs) return []
      term.isSettled ||= isOver(expected, term, moment, ownWritesOf(status))
      const memberIds = concernsLeader(expected) ? expected.memberIds : [...expected.memberIds, ...addedIds]
      return term.isSettled ? [] : [{ effect: expected.effect, memberIds, untilMs }]
    })
    const absentIds = excuses.flatMap(({ effect, memberIds }) => (effect === 'absence' ? memberIds : []))
    // Writes may have stopped because of that member, and not because of the plan.
    const hasOtherFailure = issues.some(
      ({ code, key, nodeId = '' }) =>
        code === 'node-failed' && !absentIds.includes(nodeId) && !this.#earlierKeys.has(key),
    )
    return {
      excuses: hasOtherFailure ? excuses.filter((each) => !concernsLeader(each)) : excuses,
      isHandingOver: verb === 'switchover' && excuses.some(({ effect }) => effect === 'write-pause'),
    }
  }

  /** Progress renews the term of a member's absence, but never that of a write pause. */
  #untilMs(expected: ExpectedEffect, { sinceMs, endedAtMs }: Term): number {
    const { expectedMs = 0, budgetMs = 0 } = this.run.plan.pause ?? {}
    const limitMs = concernsLeader(expected)
      ? sinceMs + Math.max(expectedMs, budgetMs) + LIMITS.pauseGraceMs
      : this.#changedAtMs + LIMITS.stepMs
    return Math.min(limitMs, (endedAtMs ?? Infinity) + LIMITS.aftermathMs)
  }
}

/** Replicas take some polls to follow and to catch up, so those effects always run to their term. */
function isOver(
  { effect, memberIds }: ExpectedEffect,
  { endedAtMs }: Term,
  { observations }: ClusterMoment,
  writes: ClusterDerivation['writes'],
): boolean {
  const later = observations.filter(({ atMs }) => atMs > (endedAtMs ?? Infinity))
  if (effect === 'write-pause') return writes === 'accepted' && later.length === observations.length
  const isBack = (id: string): boolean => later.some((each) => each.nodeId === id && each.reachability === 'ok')
  return effect === 'absence' && memberIds.every(isBack)
}
