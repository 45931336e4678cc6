/**
 * A cluster that depends on another, such as the DCS that holds its leader lock, has the smaller of the two margins.
 */
import type { DependencyStatus } from '../observation'
import { CONSOLE, message } from './message-builders'
import type { GroupState } from './group-state'
import type { HealthIssue, LocalizedMessage } from './types'

/** An upper bound on the margin from outside the group. `canLose` is null if unknown. */
export interface MarginLimit {
  readonly canLose: number | null
  readonly messages: readonly LocalizedMessage[]
  /** True if the bound is lower than designed. */
  readonly isAtRisk?: boolean
}

/** The quorum that a failover needs is lost. */
export const NO_FAILOVER: MarginLimit = { canLose: 0, messages: [] }

export const dependencyIn = ({ memberStates }: GroupState): DependencyStatus | undefined =>
  memberStates.flatMap(({ observation }) => observation ?? []).toSorted((one, other) => other.atMs - one.atMs)[0]
    ?.dependency

/** True if the cluster is known to depend on another, which is not attached. */
export const lacksDependency = (groupState: GroupState): boolean =>
  groupState.memberStates.some(({ observation }) => observation?.needsStore) && dependencyIn(groupState) === undefined

export const hasFailsafe = ({ memberStates }: GroupState): boolean =>
  memberStates.some(({ group }) => group?.hasFailsafe)

/**
 * Returns the bound that the dependency sets. In failsafe mode, losing the DCS does not stop writes, but the next
 * failure does.
 */
export function dependencyLimit(groupState: GroupState): MarginLimit | null {
  const dependency = dependencyIn(groupState)
  if (dependency === undefined) return null
  const { name, writes } = dependency
  if (writes === 'refused') return NO_FAILOVER
  if (dependency.canLose === null) return { canLose: null, messages: [message('margin.dependency.unknown', { name })] }
  const isFailsafe = hasFailsafe(groupState)
  const none = groupState.isr ? 'failovers' : 'none'
  const canLose = Math.max(0, dependency.canLose) + Number(isFailsafe)
  return {
    canLose,
    isAtRisk: dependency.isAtRisk === true,
    messages: [
      message(`margin.dependency.${isFailsafe ? 'failsafe' : canLose === 0 ? none : 'more'}`, { name, canLose }),
    ],
  }
}

export function dependencyMessages(groupState: GroupState): LocalizedMessage[] {
  const dependency = dependencyIn(groupState)
  return dependency === undefined ? [] : [message('layout.dependency', { name: dependency.name })]
}

export function dependencyDownIssues({ groupState }: { readonly groupState: GroupState }): HealthIssue[] {
  const dependency = dependencyIn(groupState)
  if (dependency?.writes !== 'refused') return []
  const isFailsafe = hasFailsafe(groupState)
  return [
    {
      key: 'dependency-down',
      code: 'dependency-down',
      severity: isFailsafe ? 'warning' : 'critical',
      clusterId: groupState.moment.clusterId,
      by: [CONSOLE],
      sentence: message(`issue.dependency-down.${isFailsafe ? 'failsafe' : 'plain'}`, { name: dependency.name }),
      cause: 'cause.dependency-down',
      advice: 'advice.dependency-down',
    },
  ]
}
