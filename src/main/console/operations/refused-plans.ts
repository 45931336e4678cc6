/** Turns the outcome of planning into evidence, so that the next step does not advise what was just refused. Pure. */
import { HA_CONDITION } from '#contract/ha'
import type { Refusal } from '#contract/operations'
import { isSatisfied, type Explanation, type VerbInput } from '#contract/plans'
import { joined } from '#core/base'
import type { Evidence } from '#core/leadership'
import type { ClusterMoment } from '#core/observation'
import { LOSS_ACCEPTED } from './loss'
import type { Draft } from './planner'
import { NO_OTHER_OPERATION } from './refusals'

/** The next step accounts for these by itself, or they concern the request and not the cluster. */
const OF_THE_REQUEST = ['operate-mode', NO_OTHER_OPERATION, LOSS_ACCEPTED, HA_CONDITION]

type Obstacle = Explanation & { readonly isUnknown?: boolean }

/** Null if nothing stands in the way, and undefined if the outcome says nothing about the cluster. */
function obstacleIn(made: Draft | Refusal): Obstacle | null | undefined {
  if ('code' in made) return made.code === 'conditions-not-met' || made.code === 'no-candidate' ? made : undefined
  const unmet = made.header.plan.conditions.filter(
    (each) => !isSatisfied(each) && !OF_THE_REQUEST.includes(each.code) && !made.passing?.includes(each.code),
  )
  const first = unmet.find(({ status }) => status === 'not-met') ?? unmet[0]
  return first ? { ...(first.reason ?? { message: first.text }), isUnknown: first.status === 'unknown' } : null
}

/** Null for a request with a choice of its own, such as `--to`, which no step makes. */
export function evidenceOfPlan(
  { verb, input }: { readonly verb: string; readonly input: VerbInput },
  made: Draft | Refusal,
  { expected, atMs }: ClusterMoment,
): Evidence | null {
  const obstacle = obstacleIn(made)
  const { member, group: _group, acceptLoss: _acceptLoss, rebuild: _rebuild, ...choices } = input
  if (obstacle === undefined || (obstacle !== null && Object.keys(choices).length > 0)) return null
  const memberId =
    expected.find(({ id, name, endpoint }) => [id, name, endpoint].some((each) => each === member))?.id ?? null
  if (obstacle === null) return { kind: 'plan', verb, memberId }
  const { message, advice, isUnknown = false } = obstacle
  return { kind: 'plan', verb, memberId, refusal: { verb, memberId, atMs, reason: joined(message, advice), isUnknown } }
}
