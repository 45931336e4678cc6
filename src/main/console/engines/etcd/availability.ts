/** Why a member refuses writes although it has a leader, and which voters do not count. Pure. */
import type { EngineRuleCode, GroupObservation, Ineligibility, Reading } from '../../../../core/observation'
import type { EtcdAnswer } from './answer'
import { NO_LEADER, type EtcdMember } from './protocol'

/** A member takes no proposal while it has more than this many committed entries to apply (etcdserver/v3_server.go). */
const APPLY_GAP_MAX = 5_000n
/** What the smallest Put is charged against the quota (storage/quota.go). */
const PUT_BYTES_MIN = 256n

/** A member publishes its name and client URLs when it first joins. */
export const isUnstarted = ({ name, clientURLs }: EtcdMember): boolean => name === '' && clientURLs.length === 0

/** Null if it is not known, or switched off. Status has it from 3.6 on. */
export const quotaOf = ({ status, health }: EtcdAnswer): bigint | null => {
  const quota = status.dbSizeQuota === 0n ? BigInt(Math.ceil(health?.metrics?.quotaBytes ?? 0)) : status.dbSizeQuota
  return quota > 0n ? quota : null
}

/** While its disk hangs, a deposed leader still names itself in Status. Raft's own state moves on. */
const leads = ({ status, raft }: EtcdAnswer): boolean =>
  status.leader === status.header.member_id && (raft === null || raft.raftState === 'StateLeader')

/** The log index of each member that has entries to process: its own applied index, and the match index of voters. */
export function behindIn(answer: EtcdAnswer): ReadonlyMap<string, bigint> {
  const {
    status: {
      header: { member_id: own },
      raftIndex,
      raftAppliedIndex,
      leader,
    },
    raft,
    members,
    health,
  } = answer
  // From 3.6 on the leader's match index moves only once its disk has the entry, so proposals are the only sign.
  const hasProposals = (health?.metrics?.pending ?? 0) > 0 && health?.metrics?.applied === Number(raftAppliedIndex)
  const hasEntries =
    raftIndex > raftAppliedIndex ||
    (leads(answer) && (hasProposals || (raft?.progress[own]?.match ?? 0n) > raftAppliedIndex))
  const behind = new Map(hasEntries && leader !== NO_LEADER ? [[own, raftAppliedIndex]] : [])
  for (const member of leads(answer) ? (members ?? []) : []) {
    const match = raft?.progress[member.ID]?.match ?? raftIndex
    const isAway = member.isLearner || isUnstarted(member) || health?.peerStatus[member.ID] === 'down'
    if (member.ID !== own && !isAway && match < raftIndex) behind.set(member.ID, match)
  }
  return behind
}

type Availability = Pick<GroupObservation, 'writesRefused' | 'writesInDoubt' | 'ineligible'>

export function availabilityOf(answer: EtcdAnswer): Availability & { readonly readings: readonly Reading[] } {
  const { status, raft, stalled = new Set() } = answer
  const own = status.header.member_id
  const blocked: EngineRuleCode | null =
    status.raftIndex - status.raftAppliedIndex > APPLY_GAP_MAX
      ? 'etcd.too-many-requests'
      : stalled.has(own)
        ? 'etcd.leader-stalled'
        : null
  const writesRefused = leads(answer) ? blocked : null
  const isInDoubt = leads(answer) && answer.areAlarmsUnknown === true
  // Every member checks its quota when it applies a write, and raises the alarm for all.
  const isFull =
    status.dbSize + PUT_BYTES_MIN >= (quotaOf(answer) ?? Infinity) &&
    !status.errors.some((error) => error.includes('NOSPACE'))
  const ineligible = [...stalled]
    .filter((id) => id !== own)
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
