/** What a waiting step takes for granted, and the signs that it no longer holds. Pure. */
import type { Explanation } from '#contract/plans'
import { joined, t } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { COPY_ATTEMPTS_MIN } from '#core/progress'
import { groupsLedBy, observationOf } from '../restart/readiness'
import { successorsOf } from '../successors'
import { memberName } from '../verb'

const READ_LOG = t`Read the member’s log, and fix the cause.`

/** The primaries that a member replicates from or is. An election of a consensus group strands nobody. */
export function primariesOf(moment: ClusterMoment, memberId: string | null): string[] {
  const own = observationOf(moment, memberId ?? '')?.groups.map(({ groupId }) => groupId) ?? []
  const all = moment.expected.flatMap(({ id }) =>
    groupsLedBy(moment, id).flatMap(({ rule, groupId }) => (rule === 'primary' ? { id, groupId } : [])),
  )
  const isSharded = new Set(all.map(({ groupId }) => groupId)).size > 1
  return all.flatMap(({ id, groupId }) => (!isSharded || own.includes(groupId) ? id : []))
}

/** `intendedIds` may take over. */
export function whyLeaderGone(
  before: ClusterMoment,
  now: ClusterMoment,
  memberId: string | null,
  intendedIds: readonly (string | null | undefined)[],
): Explanation | null {
  for (const formerId of primariesOf(before, memberId)) {
    const successorId = successorsOf(formerId, before, now).find((id) => groupsLedBy(now, id).length > 0)
    if (successorId === undefined || intendedIds.includes(successorId) || groupsLedBy(now, formerId).length > 0)
      continue
    return {
      message: t`${memberName({ moment: now }, successorId)} has replaced ${memberName({ moment: before }, formerId)} as the primary.`,
      advice: t`Wait until the cluster has settled, and make a new plan.`,
    }
  }
  return null
}

const quoting = (line: string | undefined) => line && t`Its log says: ${line}`

export const exited = (name: string, errors: readonly string[]): Explanation => ({
  message: joined(t`${name} was started, but is no longer running.`, quoting(errors.slice(-3).join(' '))),
  advice: READ_LOG,
})

export const copyFailed = (name: string, line?: string): Explanation => ({
  message: joined(t`The copy to ${name} fails at every attempt.`, quoting(line)),
  advice: READ_LOG,
})

/** True if the polls have seen the member begin its copy again and again since `sinceMs`. */
export const isCopyLooping = ({ observations }: ClusterMoment, memberId: string, sinceMs: number): boolean =>
  observations.some(({ nodeId, progress }) =>
    progress?.findings?.some(
      (each) =>
        each.kind === 'copy' &&
        (each.memberId ?? nodeId) === memberId &&
        each.sinceMs >= sinceMs &&
        (each.count ?? 0) >= COPY_ATTEMPTS_MIN,
    ),
  )

/** Times and process ids differ between the attempts. */
const gistOf = (line: string): string => line.replace(/\d+/g, '')

/** Returns a program's error that the log has repeated since it showed `first`. A "FATAL" may only end a session. */
export function repeatedError(first: readonly string[], now: readonly string[]): string | undefined {
  const countIn = (lines: readonly string[], line: string): number =>
    lines.filter((each) => gistOf(each) === gistOf(line)).length
  return now.findLast(
    (line) => /\w: error: /.test(line) && countIn(now, line) >= Math.max(COPY_ATTEMPTS_MIN, countIn(first, line) + 2),
  )
}
