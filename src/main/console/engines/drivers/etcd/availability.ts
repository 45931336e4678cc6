/**
 * Determines why a member rejects writes although it has a leader, and which voters do not count toward the quorum.
 * Pure.
 */
import type { GroupObservation, Ineligibility, Reading } from '#core/observation'
import type { EtcdResponse } from './response'
import type { EtcdMember } from './protocol'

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
export const isLeader = ({ status, raft }: EtcdResponse): boolean =>
  status.leader === status.header.member_id && (raft === null || raft.raftState === 'StateLeader')

/** Returns the last entry that is not known to wait. Without an applied index, only uncommitted entries are. */
export const settledIndexOf = ({ raftAppliedIndex, raftIndex }: EtcdResponse['status']): bigint =>
  raftAppliedIndex ?? raftIndex

type Availability = Pick<GroupObservation, 'writesRefused' | 'writesInDoubt' | 'ineligible'>

export function availabilityOf(response: EtcdResponse): Availability & { readonly readings: readonly Reading[] } {
  const { status, raft, members } = response
  const isOverloaded = status.raftIndex - settledIndexOf(status) > APPLY_GAP_MAX
  const writesRefused = isOverloaded && isLeader(response) ? 'etcd.too-many-requests' : null
  const isInDoubt = isLeader(response) && response.areAlarmsUnknown === true
  // Every member checks its quota when it applies a write, and raises the alarm for the whole cluster.
  const isFull =
    status.dbSize + PUT_BYTES_MIN >= (backendQuotaOf(response) ?? Infinity) &&
    !status.errors.some((error) => error.includes('NOSPACE'))
  const ineligible = (members ?? [])
    .filter(({ ID, isLearner }) => !isLearner && raft?.progress[ID]?.state === 'StateSnapshot')
    .map(({ ID }): Ineligibility => ({ memberId: ID, reason: 'syncing', setting: 'StateSnapshot' }))

  const readings: Reading[] = []
  if (isOverloaded && !status.isLearner) readings.push({ rule: writesRefused ?? 'etcd.apply-behind' })
  if (isInDoubt) readings.push({ rule: 'etcd.alarms-unknown' })
  if (isFull) readings.push({ rule: 'etcd.quota-reached', about: null })
  return {
    readings,
    ...(writesRefused && { writesRefused }),
    ...(isInDoubt && { writesInDoubt: 'etcd.alarms-unknown' }),
    ...(ineligible.length > 0 && { ineligible }),
  }
}
