/**
 * Determines why a member rejects writes although it has a leader, and which voters do not count toward the quorum.
 * Pure.
 */
import type { EngineRuleCode, GroupObservation, Ineligibility, Reading } from '../../../../../core/observation'
import type { EtcdResponse } from './response'
import { NO_LEADER, type EtcdMember } from './protocol'

/**
 * A member rejects proposals while it has more than this many committed entries left to apply
 * (etcdserver/v3_server.go).
 */
const APPLY_GAP_MAX = 5_000n
/** The quota cost of the smallest Put (storage/quota.go). */
const PUT_BYTES_MIN = 256n

/** A member publishes its name and client URLs when it first joins. */
export const isUnstarted = ({ name, clientURLs }: EtcdMember): boolean => name === '' && clientURLs.length === 0

/** Returns the backend quota in bytes, or null if it is unknown or disabled. Status includes it since 3.6. */
export const backendQuotaOf = ({ status, health }: EtcdResponse): bigint | null => {
  const quota = status.dbSizeQuota === 0n ? BigInt(Math.ceil(health?.metrics?.quotaBytes ?? 0)) : status.dbSizeQuota
  return quota > 0n ? quota : null
}

/** Checks the Raft state too: while its disk hangs, a deposed leader still reports itself as leader in Status. */
const isLeader = ({ status, raft }: EtcdResponse): boolean =>
  status.leader === status.header.member_id && (raft === null || raft.raftState === 'StateLeader')

/**
 * Returns the log index of each member with entries left to process: the applied index for this member, the match index
 * for other voters.
 */
export function laggingIndexes(response: EtcdResponse): ReadonlyMap<string, bigint> {
  const {
    status: {
      header: { member_id: ownId },
      raftIndex,
      raftAppliedIndex,
      leader,
    },
    raft,
    members,
    health,
  } = response
  // Since 3.6 the leader's match index advances only after the entry is on its disk, so pending proposals are the only
  // evidence.
  const hasProposals = (health?.metrics?.pending ?? 0) > 0 && health?.metrics?.applied === Number(raftAppliedIndex)
  const hasEntries =
    raftIndex > raftAppliedIndex ||
    (isLeader(response) && (hasProposals || (raft?.progress[ownId]?.match ?? 0n) > raftAppliedIndex))
  const lagging = new Map(hasEntries && leader !== NO_LEADER ? [[ownId, raftAppliedIndex]] : [])
  for (const member of isLeader(response) ? (members ?? []) : []) {
    const match = raft?.progress[member.ID]?.match ?? raftIndex
    const isExcluded = member.isLearner || isUnstarted(member) || health?.peerStatus[member.ID] === 'down'
    if (member.ID !== ownId && !isExcluded && match < raftIndex) lagging.set(member.ID, match)
  }
  return lagging
}

type Availability = Pick<GroupObservation, 'writesRefused' | 'writesInDoubt' | 'ineligible'>

export function availabilityOf(response: EtcdResponse): Availability & { readonly readings: readonly Reading[] } {
  const { status, raft, stalled = new Set() } = response
  const ownId = status.header.member_id
  const blocked: EngineRuleCode | null =
    status.raftIndex - status.raftAppliedIndex > APPLY_GAP_MAX
      ? 'etcd.too-many-requests'
      : stalled.has(ownId)
        ? 'etcd.leader-stalled'
        : null
  const writesRefused = isLeader(response) ? blocked : null
  const isInDoubt = isLeader(response) && response.areAlarmsUnknown === true
  // Every member checks its quota when it applies a write, and raises the alarm for the whole cluster.
  const isFull =
    status.dbSize + PUT_BYTES_MIN >= (backendQuotaOf(response) ?? Infinity) &&
    !status.errors.some((error) => error.includes('NOSPACE'))
  const ineligible = [...stalled]
    .filter((id) => id !== ownId)
    .map((memberId): Ineligibility =>
      raft?.progress[memberId]?.state === 'StateSnapshot'
        ? { memberId, reason: 'syncing', setting: 'StateSnapshot' }
        : { memberId, reason: 'unhealthy', setting: 'match < commit' },
    )

  const readings: Reading[] = ineligible.flatMap(({ memberId, reason }) =>
    reason === 'syncing' ? [] : [{ rule: 'etcd.follower-stalled', about: memberId }],
  )
  if (blocked !== null && !status.isLearner) readings.push({ rule: writesRefused ?? 'etcd.apply-behind' })
  if (isInDoubt) readings.push({ rule: 'etcd.alarms-unknown' })
  if (isFull) readings.push({ rule: 'etcd.quota-reached', about: null })
  return {
    readings,
    ...(writesRefused && { writesRefused }),
    ...(isInDoubt && { writesInDoubt: 'etcd.alarms-unknown' }),
    ...(ineligible.length > 0 && { ineligible }),
  }
}
