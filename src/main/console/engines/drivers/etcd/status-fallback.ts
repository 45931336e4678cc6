/** Reconstructs Status from the unauthenticated HTTP endpoints when the call is rejected or hangs. Pure. */
import type { MemberStatus } from './response'
import type { Metrics } from './metrics-parser'
import type { RaftStatus } from './raft-status'
import { NO_LEADER } from './protocol'

/**
 * Returns the alarms of a /health response in the format of Status. Null if the response does not show them: 3.4 gives
 * no reason.
 */
export function parseHealthAlarms(text: string): readonly string[] | null {
  if (/"health"\s*:\s*"true"/.test(text)) return []
  const alarm = /"reason"\s*:\s*"ALARM ([A-Z_]{1,32})"/.exec(text)?.[1]
  return alarm === undefined ? null : [`alarm:${alarm}`]
}

/** Returns why /health fails. Null if it does not, or for a reason that Status reports too. */
export function healthFailureOf({ status, text }: { readonly status: number; readonly text: string }): string | null {
  const reason = /"reason"\s*:\s*"([^"]{1,200})/.exec(text)?.[1] ?? `status ${status}`
  return status < 500 || /^(ALARM|RAFT NO LEADER)/.test(reason) ? null : reason
}

const toBigInt = (value = 0): bigint => BigInt(Math.floor(value))

/** Returns null if /metrics lacks the required series. Only /debug/vars has the term and the leader's ID. */
export function statusFromHttpEndpoints(
  metrics: Metrics,
  raft: RaftStatus | null,
  clusterId: string | null,
  errors: readonly string[],
): MemberStatus | null {
  const { serverId, hasLeader, isLeader, committed, applied } = metrics
  if (serverId === undefined || hasLeader === undefined || (committed ?? applied) === undefined) return null
  return {
    header: { cluster_id: clusterId, member_id: serverId },
    version: metrics.version ?? '',
    leader: raft?.lead ?? (isLeader === 1 ? serverId : hasLeader === 1 ? null : NO_LEADER),
    raftTerm: raft?.term ?? null,
    raftIndex: toBigInt(Math.max(committed ?? 0, applied ?? 0)),
    raftAppliedIndex: applied === undefined ? null : toBigInt(applied),
    dbSize: toBigInt(metrics.sizeBytes),
    dbSizeInUse: toBigInt(metrics.inUseBytes),
    dbSizeQuota: 0n,
    isLearner: metrics.isLearner === 1,
    errors: [...errors],
  }
}
