/** The result of one poll of a member, in etcd's own terms. */
import type { RaftStatus } from './raft-status'
import type { EtcdMember, EtcdStatus } from './protocol'
import type { ScrapeResult } from './member-metrics'

/** The Status response. These fields are null only if it was reconstructed from the HTTP endpoints. */
export interface MemberStatus extends Omit<EtcdStatus, 'header' | 'leader' | 'raftTerm'> {
  readonly header: { readonly cluster_id: string | null; readonly member_id: string; readonly revision?: bigint }
  /** Null if the member has a leader but does not report its ID. */
  readonly leader: string | null
  readonly raftTerm: bigint | null
}

/** Why a live member rejects Status: the user lacks the root role, or no token can be obtained. */
export type StatusAuthFailure = 'status-denied' | 'no-token'

export interface EtcdResponse {
  readonly status: MemberStatus
  /** Null if MemberList failed. A learner always rejects it. */
  readonly members: readonly EtcdMember[] | null
  /** Raft status from /debug/vars; null if it was not requested or the request failed. */
  readonly raft: RaftStatus | null
  readonly rttMs: number
  /** The latest scrape of /metrics. */
  readonly health?: ScrapeResult
  readonly refusal?: StatusAuthFailure
  /** True if neither Status nor /health has reported which alarms are active. */
  readonly areAlarmsUnknown?: boolean
  /** True if Status hangs although the member responds, so that `status` was reconstructed. */
  readonly isStatusBlocked?: true
  /** True if a proposal has failed at this leader, and no linearizable read has completed since. */
  readonly isRaftBlocked?: boolean | undefined
  /** The expiry of the peer port's certificate; null if it is unknown. */
  readonly peerCertificateEndsAtMs?: number | null
  readonly isPeerCertificateEnding?: boolean
  /** The port at which the /metrics request failed. */
  readonly portWithoutMetrics?: string
}
