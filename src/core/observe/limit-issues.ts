/** Issues from the limits that `core/progress/limits.ts` has judged. */
import { limitLabel, type ClientLimit } from '../observation'
import { isEngineRule } from './engine-issues'
import type { GroupState, MemberState } from './group-state'
import { message } from './message-builders'
import type { HealthIssue } from './types'

function issueOf(
  { moment, thresholds }: GroupState,
  { id, name }: MemberState,
  limit: ClientLimit,
): HealthIssue | null {
  const { usage, rejects, raises, isClusterWide, ...clientLimit } = limit
  const share = usage ? usage.used / usage.max : 0
  if (!rejects && (raises === 'nothing' || share < thresholds.limitShare)) return null
  const [code, setting] = [rejects ? 'limit-reached' : 'limit-near', limitLabel(limit)] as const
  const parameters = { name, setting, ...usage }
  return {
    key: [code, isClusterWide ? '' : id, setting].join(':'),
    code,
    severity: 'warning',
    clusterId: moment.clusterId,
    ...(!isClusterWide && { nodeId: id }),
    by: [id],
    clientLimit,
    sentence: rejects
      ? message(`issue.limit-reached.${usage ? 'full' : 'counted'}`, {
          ...parameters,
          // This sentence has the setting in brackets already.
          ...(usage && limit.scope !== undefined && { setting: `${limit.setting}, ${limit.scope}` }),
          effectKey: `limit.effect.${limit.of}`,
        })
      : message(`issue.limit-near.${isClusterWide ? 'cluster' : 'member'}`, {
          ...parameters,
          share: Math.floor(100 * share),
        }),
    cause: 'cause.limit',
    advice: `advice.limit.${limit.of}`,
    ...(!rejects && { measure: { value: share, limit: thresholds.limitShare, unit: 'share' } }),
    ...(rejects === 'writers' && thresholds.rulesOff?.includes(code) !== true && { stopsSomeWrites: true }),
  }
}

export function limitIssues({ groupState }: { readonly groupState: GroupState }): HealthIssue[] {
  const issues = new Map<string, HealthIssue>()
  for (const member of groupState.memberStates)
    for (const limit of (member.answering && member.observation?.progress?.limits) || []) {
      const issue = issueOf(groupState, member, limit)
      if (issue !== null && !issues.has(issue.key)) issues.set(issue.key, issue)
    }
  return [...issues.values()]
}

/** True if `other` already reports the clients that this limit turns away, or the stop behind which they pile up. */
export function explainsLimit(
  other: HealthIssue,
  { code, nodeId, clientLimit, stopsSomeWrites }: HealthIssue,
): boolean {
  if (clientLimit === undefined || other.clientLimit !== undefined) return false
  const isSameMember = (nodeId ?? other.nodeId) === other.nodeId
  if (clientLimit.of === 'connections')
    return (
      isSameMember &&
      ((other.code === 'connections-rejected' && !stopsSomeWrites) ||
        (other.stopsWrites ?? other.stopsSomeWrites) === true)
    )
  return (
    code === 'limit-near' && clientLimit.of === 'requests' && isEngineRule(other.code) && other.severity === 'critical'
  )
}
