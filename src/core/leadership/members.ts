/** What is remembered of each member, however long ago it responded. */
import { isDown, type ClusterMoment, type GroupObservation, type NodeObservation } from '../observation'
import type { Files } from './files'

/** A member that fails this long after its last response may have had another role in between. */
const UNOBSERVED_MS = 60_000

type Fate = 'responding' | 'ended' | 'silent' | 'unobserved'

/** A member's last report while it led or followed a leader. What it holds after a restart is compared with that. */
export interface Baseline {
  readonly report: NodeObservation
  readonly fate: Fate
  /** When it was first seen to lead again. */
  readonly returnedAtMs?: number
}

export interface MemberRecord {
  readonly lastReport?: NodeObservation
  /**
   * What followed that report. `ended`: the next poll found the process gone, so the report is its last state.
   * `silent`: it may have run on. `unobserved`: the console was not looking. Only `ended` can prove a step safe.
   */
  readonly fate?: Fate
  /** Omitted if `lastReport` is that. */
  readonly baseline?: Baseline
  /** The latest reading. It is dropped once the member reports a position again. */
  readonly files?: Files
  /** An operator has declared that it will not return. That holds until it responds. */
  readonly isDeclaredLost?: true
}

/** By member id. */
export type Members = Readonly<Record<string, MemberRecord>>

export const recordOf = (members: Members, memberId: string): MemberRecord =>
  Object.hasOwn(members, memberId) ? (members[memberId] ?? {}) : {}

export const withRecord = (members: Members, memberId: string, change: MemberRecord): Members => ({
  ...members,
  [memberId]: { ...recordOf(members, memberId), ...change },
})

/** Returns a member's report on the one group whose data it holds. Partitions and queues have no history. */
export const dataGroupOf = (report: NodeObservation | undefined): GroupObservation | undefined =>
  report?.groups.find(({ kind = 'data', rule }) => (kind === 'shard' ? rule === 'primary' : kind === 'data'))

/** False for a manager that responds while its server is down. */
export function reportsPosition(observation: NodeObservation | undefined): boolean {
  const log = dataGroupOf(observation)?.log
  return log !== undefined && ('value' in log.last || 'value' in log.applied)
}

function afterPoll(record: MemberRecord, observation: NodeObservation | undefined): MemberRecord {
  const { lastReport, fate, files } = record
  if (observation === undefined || observation === lastReport) return record
  const { reachability, atMs } = observation
  if (reachability === 'ok') {
    // The death of the primary does not make a copy its successor. Only the resolver does.
    const report = lastReport?.isCopy && observation.rivalOf ? { ...observation, isCopy: true as const } : observation
    return { lastReport: report, fate: 'responding', ...(files && !reportsPosition(observation) && { files }) }
  }
  if (reachability === 'stopped') return {}
  if (fate !== 'responding' || lastReport === undefined) return record
  if (Math.abs(atMs - lastReport.atMs) > UNOBSERVED_MS + (lastReport.graceMs ?? 0))
    return { ...record, fate: 'unobserved' }
  return { ...record, fate: isDown(reachability) ? 'ended' : 'silent' }
}

/** A member that is no longer expected is forgotten. */
export function withPolls(members: Members, { expected, observations }: ClusterMoment): Members {
  if (observations.length === 0) return members
  const polls = new Map(observations.map((each) => [each.nodeId, each]))
  const ids = new Set([...expected.map(({ id }) => id), ...polls.keys()])
  return Object.fromEntries([...ids].map((id) => [id, afterPoll(recordOf(members, id), polls.get(id))]))
}
