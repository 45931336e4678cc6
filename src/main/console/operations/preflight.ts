/** The checks before a run: its conditions, and whether the cluster is still as its plan saw it. */
import type { Translations } from '../../../contract/engines'
import type { Explanation, PlanCondition } from '../../../contract/plans'
import { isUnknown, type ClusterMoment } from '../../../core/observation'
import type { Session } from './session'
import { memberName, text, type Condition } from './verb'

const CONDITION_TIMEOUT_MS = 5_000

export const isSatisfied = ({ status, isWaived }: PlanCondition): boolean => status === 'met' || isWaived

export const checkConditions = (
  session: Session,
  conditions: readonly Condition<unknown>[],
  waived: readonly string[],
): Promise<PlanCondition[]> =>
  Promise.all(
    conditions.map(async (condition): Promise<PlanCondition> => {
      const { code, command, canWaive = false, timeoutMs = CONDITION_TIMEOUT_MS } = condition
      const about = { code, text: condition.text, ...(command !== undefined && { command }), canWaive, isWaived: false }
      try {
        const reason = await session.attempt((context) => condition.check(context), timeoutMs)
        return { ...about, status: reason === null ? 'met' : 'not-met', reason: reason && session.redact(reason) }
      } catch (error) {
        return {
          ...about,
          status: 'unknown',
          reason: session.explain(error),
          isWaived: canWaive && waived.includes(code),
        }
      }
    }),
  )

interface Leadership {
  readonly leaderIds: string[]
  epoch: bigint | null
}

/** Returns, for each group, the members that report leading it, and their highest epoch. */
function leadershipOf({ observations }: ClusterMoment): Map<string, Leadership> {
  const groups = new Map<string, Leadership>()
  for (const { nodeId, groups: reported } of observations.toSorted((a, b) => a.nodeId.localeCompare(b.nodeId)))
    for (const { groupId, role, fence } of reported) {
      const group = groups.get(groupId) ?? { leaderIds: [], epoch: null }
      groups.set(groupId, group)
      if (role !== 'leader' && role !== 'primary') continue
      group.leaderIds.push(nodeId)
      // The last writer changes with the first write after a switchover, and orders nothing.
      if (!isUnknown(fence) && fence.kind !== 'writer' && fence.value > (group.epoch ?? -1n)) group.epoch = fence.value
    }
  return groups
}

/** Returns how leader, epoch or membership differ between two moments, or null. `groupId` limits it to one group. */
export function topologyChange(planned: ClusterMoment, now: ClusterMoment, groupId?: string): Explanation | null {
  const changed = (message: Translations): Explanation => ({
    message,
    advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
  })
  const members = ({ expected }: ClusterMoment): string =>
    expected
      .map(({ id, voter }) => `${id} ${voter}`)
      .sort()
      .join()
  if (members(planned) !== members(now))
    return changed(text('The membership has changed since the plan was made.', '生成计划之后，集群成员已发生变化。'))
  const [before, after] = [leadershipOf(planned), leadershipOf(now)]
  for (const [id, was] of before) {
    const is = after.get(id)
    if (is === undefined || (groupId !== undefined && before.has(groupId) && id !== groupId)) continue
    const [from, to] = [was, is].map(({ leaderIds }) =>
      leaderIds.map((each) => memberName({ moment: now }, each)).join(', '),
    )
    if (was.leaderIds.join() !== is.leaderIds.join())
      return changed(
        text(
          `The leader has changed since the plan was made: from ${from || 'none'} to ${to || 'none'}.`,
          `生成计划之后，领导者已从 ${from || '无'} 变为 ${to || '无'}。`,
        ),
      )
    if (was.epoch !== null && is.epoch !== null && was.epoch !== is.epoch)
      return changed(
        text(
          `The epoch has changed since the plan was made: from ${was.epoch} to ${is.epoch}.`,
          `生成计划之后，纪元已从 ${was.epoch} 变为 ${is.epoch}。`,
        ),
      )
  }
  return null
}
