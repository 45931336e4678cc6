/** The stage of replication at which a replica's lag arises. */
import { isUnknown, type GroupObservation, type Measured, type NodeObservation } from '../observation'
import type { Position, Stage } from '../observation'
import { applyTargetOf, distanceBetween } from './lag-readings'
import type { HealthIssue, Thresholds } from './types'

export interface LagStage {
  /** `sent`: it has not reached the replica. A slow or frozen receiver looks the same as a slow link. */
  readonly stage: Stage
  /** The part of the lag that is held up there. */
  readonly share: number
  /** The whole lag, in the unit of the log. */
  readonly size: number
}

/** Less unsent log than this share is no backlog at the source. */
const UNSENT_SHARE_MIN = 0.1
/** The causes of the shared issues that report lag, and know no more. */
const UNEXPLAINED_LAG = ['cause.slow-follower', 'cause.ineligible.lag']

/** NaN if unknown. */
function gap(ahead: Measured<Position>, behind: Measured<Position> | undefined): number {
  const distance = behind && distanceBetween(ahead, behind)
  return distance === undefined || isUnknown(distance) ? NaN : Number(distance.value)
}

/** Returns the stage that holds most of the lag, if one does. */
function dominant(size: number, held: Partial<Record<Stage, number>>): LagStage | undefined {
  const [stage, amount = 0] = Object.entries(held).find(([, each]) => each > size / 2) ?? []
  return stage && size > 0 ? { stage: stage as Stage, share: Math.min(1, amount / size), size } : undefined
}

/** A slow link fills the sockets' buffers first, and what is in them counts as sent. */
function bySource({ log, peers }: GroupObservation, nodeId: string): LagStage | undefined {
  const { sent, written, flushed, applied } = peers.find(({ id }) => id === nodeId)?.stages ?? {}
  const [unwritten, unflushed, size] = [gap(log.last, written), gap(log.last, flushed), gap(log.last, applied)]
  return dominant(size, {
    [gap(log.last, sent) < UNSENT_SHARE_MIN * size ? 'written' : 'sent']: unwritten,
    flushed: unflushed - unwritten,
    applied: size - unflushed,
  })
}

/** A replica has received at least what it knows to be committed, and maybe more. */
function byReplica({ log }: GroupObservation, source: GroupObservation): LagStage | undefined {
  const end = applyTargetOf(source.log)
  const size = gap(end, log.applied)
  return dominant(size, {
    applied: gap(isUnknown(log.last) ? log.committed : log.last, log.applied),
    sent: Math.min(size, gap(end, log.last)),
  })
}

/** Undefined if the engine does not show it. Of a member with several groups, it is that of the furthest behind. */
export function lagStageOf(observations: readonly NodeObservation[], nodeId: string): LagStage | undefined {
  const responses = observations.filter(({ reachability }) => reachability === 'ok')
  const groups = new Map(
    responses.flatMap((each) => each.groups.map((group) => [`${each.nodeId} ${group.groupId}`, group] as const)),
  )
  const reported = [...groups.values()].flatMap((group) => bySource(group, nodeId) ?? [])
  const leaders = new Map(
    responses.flatMap((each) =>
      each.groups.flatMap((group) => (group.leaderId === each.nodeId ? [[group.groupId, group] as const] : [])),
    ),
  )
  const own = (responses.find((each) => each.nodeId === nodeId)?.groups ?? []).flatMap((group) => {
    const { leaderId, groupId } = group
    const source = leaderId && (isUnknown(leaderId) ? leaders.get(groupId) : groups.get(`${leaderId} ${groupId}`))
    return (source && source !== group && byReplica(group, source)) || []
  })
  return (reported.length > 0 ? reported : own).toSorted((one, other) => other.size - one.size)[0]
}

/** Gives each issue about lag its stage as the cause, with the advice for that stage. */
export function withLagStages(
  issues: readonly HealthIssue[],
  observations: readonly NodeObservation[],
  { engineRules = {} }: Thresholds,
): readonly HealthIssue[] {
  const measuredBy = ({ code }: HealthIssue): Stage | 'any' | undefined => engineRules[code]?.measuresLag
  return issues.map((issue) => {
    const { nodeId, cause } = issue
    if (nodeId === undefined || !(measuredBy(issue) ?? UNEXPLAINED_LAG.includes(cause))) return issue
    const stated = issues.flatMap((each) => (each.nodeId === nodeId && measuredBy(each)) || [])
    const measured = lagStageOf(observations, nodeId)
    const stage = measured?.stage ?? stated.find((each) => each !== 'any')
    if (stage === undefined) return { ...issue, lag: {} }
    // The engine's own advice is the better one, if its rule is about this very stage.
    const advice = measuredBy(issue) === stage ? issue.advice : `advice.lag.${stage}`
    return { ...issue, lag: measured ?? { stage }, cause: `cause.lag.${stage}`, advice }
  })
}
