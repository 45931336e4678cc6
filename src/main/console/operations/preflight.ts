/** The checks before a run: its conditions, and whether the cluster is still as its plan saw it. */
import { present, t, type Translations } from '#core/base'
import { isSatisfied, type Explanation, type PlanCondition } from '#contract/plans'
import { isUnknown, type ClusterMoment } from '#core/observation'
import { AttemptTimeout, type Session } from './session'
import { memberName, OperationError, type Condition } from './verb'

const CONDITION_TIMEOUT_MS = 5_000
/** Two tries of a longer check would outlast the call that waits for them. */
const REPEATED_MS_MAX = 20_000

interface Checked {
  readonly condition: PlanCondition
  readonly hasTimedOut?: boolean
  readonly mayPass?: boolean | undefined
}

async function check(session: Session, asked: Condition<unknown>, waived: readonly string[]): Promise<Checked> {
  const { code, command, canWaive = false, onlyWarns, timeoutMs = CONDITION_TIMEOUT_MS } = asked
  const about = { code, text: asked.text, ...(command !== undefined && { command }), canWaive, isWaived: false }
  try {
    const reason = await session.attempt((context) => asked.check(context), timeoutMs)
    const status = reason === null ? 'met' : 'not-met'
    return { condition: { ...about, status, reason: reason && session.redact(reason) }, mayPass: reason?.mayPass }
  } catch (error) {
    const isWaived = canWaive && waived.includes(code)
    const hasTimedOut = error instanceof AttemptTimeout
    return {
      condition: {
        ...about,
        status: 'unknown',
        reason: session.explain(error),
        isWaived,
        ...(onlyWarns && { onlyWarns }),
      },
      hasTimedOut,
      mayPass: hasTimedOut || (error instanceof OperationError && error.explanation.mayPass),
    }
  }
}

/**
 * A short check that timed out is repeated once, except for a failover, which must not wait. `passing` are the codes of
 * the unmet conditions that may pass by themselves.
 */
export async function checkConditions(
  session: Session,
  asked: readonly Condition<unknown>[],
  waived: readonly string[],
  verb: string,
): Promise<{ readonly conditions: PlanCondition[]; readonly passing: string[] }> {
  const first = await Promise.all(asked.map((each) => check(session, each, waived)))
  // A check that timed out may still occupy a connection.
  if (first.some(({ hasTimedOut }) => hasTimedOut)) session.close()
  const checked = await Promise.all(
    first.map(async (result, i) => {
      const each = present(asked[i], 'each result has its condition')
      const isShort = (each.timeoutMs ?? 0) <= REPEATED_MS_MAX
      const isRepeated = result.hasTimedOut && !isSatisfied(result.condition) && isShort && verb !== 'failover'
      return isRepeated ? check(session, each, waived) : result
    }),
  )
  return {
    conditions: checked.map(({ condition }) => condition),
    passing: checked.flatMap(({ condition, mayPass }) => (mayPass ? condition.code : [])),
  }
}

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
    advice: t`Check the cluster, and make a new plan.`,
  })
  const members = ({ expected }: ClusterMoment): string =>
    expected
      .map(({ id, voter }) => `${id} ${voter}`)
      .sort()
      .join()
  if (members(planned) !== members(now)) return changed(t`The membership has changed since the plan was made.`)
  const [before, after] = [leadershipOf(planned), leadershipOf(now)]
  for (const [id, was] of before) {
    const is = after.get(id)
    if (is === undefined || (groupId !== undefined && before.has(groupId) && id !== groupId)) continue
    const [from, to] = [was, is].map(({ leaderIds }) =>
      leaderIds.map((each) => memberName({ moment: now }, each)).join(', '),
    )
    if (was.leaderIds.join() !== is.leaderIds.join())
      return changed(t`The leader has changed since the plan was made: from ${from || t`none`} to ${to || t`none`}.`)
    if (was.epoch !== null && is.epoch !== null && was.epoch !== is.epoch)
      return changed(t`The epoch has changed since the plan was made: from ${was.epoch} to ${is.epoch}.`)
  }
  return null
}
