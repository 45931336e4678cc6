/** What one round has learned of a member, in etcd's own terms. */
import type { RaftStatus } from './progress'
import type { EtcdMember, EtcdStatus } from './protocol'
import type { Health } from './vitals'

/** The answer to Status. Only one that was made from the HTTP pages has nulls. */
export interface MemberStatus extends Omit<EtcdStatus, 'header' | 'leader' | 'raftTerm'> {
  readonly header: { readonly cluster_id: string | null; readonly member_id: string }
  /** Null: it has a leader, and does not name it. */
  readonly leader: string | null
  readonly raftTerm: bigint | null
}

/** Why a member that is alive refuses Status: the user lacks the role root, or no token is to be had. */
export type StatusRefusal = 'status-denied' | 'no-token'

export interface EtcdAnswer {
  readonly status: MemberStatus
  /** Null if it did not tell: a learner refuses to. */
  readonly members: readonly EtcdMember[] | null
  /** From /debug/vars, where it was asked and answered. */
  readonly raft: RaftStatus | null
  readonly rttMs: number
  /** From /metrics. */
  readonly health?: Health
  readonly refusal?: StatusRefusal
  /** Neither Status nor /health has shown which alarms are raised. */
  readonly areAlarmsUnknown?: boolean
  /** The ids of members that have made no progress for seconds. */
  readonly stalled?: ReadonlySet<string>
  /** The port at which /metrics was asked for in vain. */
  readonly portWithoutMetrics?: string
}
