/** Reads from an operation's run which member it has made the primary. Pure. */
import { isRestarting, type Run } from '#contract/plans'
import type { ClusterMoment } from '#core/observation'
import type { Designation } from '#core/observe'

export interface Promotion extends Designation {
  /** Tells it from every other promotion. */
  readonly key: string
}

/** Returns null until a point of no return has been sent: before that, the run may still roll back. */
export function promotionBy(run: Run | null, { expected }: ClusterMoment): Promotion | null {
  if (run === null || run.state === 'rolled-back' || run.state === 'rolling-back') return null
  const { id, verb, candidate, steps, members } = run.plan
  // A restart names no candidate. Its hand-over commits on the new primary, within a pause that began earlier.
  const index = steps.findLastIndex(
    ({ isPointOfNoReturn, pausesWrites }, i) =>
      isPointOfNoReturn &&
      (candidate !== null || (isRestarting(verb) && !pausesWrites)) &&
      (run.steps[i] === 'sent' || run.steps[i] === 'done'),
  )
  if (index < 0) return null
  const plannedId = candidate?.memberId ?? steps[index]?.memberId ?? ''
  // Another server's plan may have other ids.
  const member =
    expected.find((each) => each.id === plannedId) ?? expected.find(({ name }) => name === members[plannedId])
  return {
    key: `${id} ${index}`,
    memberId: member?.id ?? plannedId,
    by: 'operation',
    isPromoted: run.steps[index] === 'done',
  }
}
