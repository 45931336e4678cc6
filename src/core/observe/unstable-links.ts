/** Issues of links that lose messages, or come and go. */
import { nameOf, type GroupState } from './group-state'
import { CONSOLE, message } from './message-builders'
import type { HealthIssue, TopologyLink } from './types'

export function unstableLinkIssues({
  groupState,
  links,
}: {
  readonly groupState: GroupState
  readonly links: readonly TopologyLink[]
}): HealthIssue[] {
  const common = {
    code: 'link-unstable',
    severity: 'warning',
    clusterId: groupState.moment.clusterId,
    cause: 'cause.unstable-network',
    advice: 'advice.check-network',
  } as const
  const found = new Map<string, HealthIssue>()
  for (const { id, name, observation } of groupState.memberStates) {
    const [count, key] = [observation?.recentOutages, `link-unstable:${id}`]
    if (count !== undefined)
      found.set(key, {
        ...common,
        key,
        nodeId: id,
        by: [CONSOLE],
        sentence: message('issue.link-unstable.console', { name, count }),
      })
  }
  for (const { from, to, instability } of links) {
    const key = `link-unstable:${[from, to].sort().join('<>')}`
    if (instability === undefined || found.has(key)) continue
    const names = { from: nameOf(groupState, from), to: nameOf(groupState, to) }
    const sentence =
      'lossShare' in instability
        ? message('issue.link-unstable.loss', { ...names, share: Math.round(100 * instability.lossShare) })
        : message('issue.link-unstable.flapping', { ...names, count: instability.recentOutages })
    found.set(key, { ...common, key, nodeId: from, peerId: to, nodeIds: [from, to], by: [from, to], sentence })
  }
  return [...found.values()]
}
