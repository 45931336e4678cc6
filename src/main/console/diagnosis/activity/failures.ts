/** The failures of clients' writes that the console found in a period. Sessions alone do not show them. */
import type { ActivityFinding, ActivityQuery } from '#contract/activity'
import { narrowToGroup } from '../../clusters/history/group-compaction'
import { momentAt } from '../../clusters/history/observation-reader'
import type { Past } from '../../clusters/history/reading/past'

const ALERTS_MAX = 5

/** Looks at the period's end, and at the moments when its latest alerts fired. */
export function failureFindings(past: Past, { clusterId, fromMs, toMs, nodeId }: ActivityQuery): ActivityFinding[] {
  const filter = { clusterId, nodeIds: [], kinds: ['alert-fired'], severities: [], text: '', fromMs, toMs }
  const times = [toMs, ...past.events.list(filter, null, ALERTS_MAX).events.map(({ atMs }) => atMs)]
  const found = times
    .flatMap(
      (atMs) => momentAt(past.observations, clusterId, atMs, (stored) => narrowToGroup(stored, undefined)).observations,
    )
    .filter((each) => each.atMs >= fromMs && each.nodeId === (nodeId ?? each.nodeId))
    .flatMap(({ nodeId: id, clientWrites }) => {
      if (clientWrites?.failure === undefined) return []
      const { sinceMs, errorsPerSecond } = clientWrites.failure
      return { kind: 'failing', nodeId: id, sinceMs, errorsPerSecond } as const
    })
  return found.filter((each) => each === found.find((one) => one.nodeId === each.nodeId))
}
