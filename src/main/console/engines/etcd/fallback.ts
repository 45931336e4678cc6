/** Stands in for a Status call that authentication has refused, from the pages that need no user. Pure. */
import type { MemberStatus } from './answer'
import type { Metrics } from './metrics'
import type { RaftStatus } from './progress'
import { NO_LEADER } from './protocol'

/** The alarms in an answer of /health, as Status writes them. Null if it does not show them: 3.4 names no reason. */
export function alarmsInHealth(text: string): readonly string[] | null {
  if (/"health"\s*:\s*"true"/.test(text)) return []
  const alarm = /"reason"\s*:\s*"ALARM ([A-Z_]{1,32})"/.exec(text)?.[1]
  return alarm === undefined ? null : [`alarm:${alarm}`]
}

const whole = (value = 0): bigint => BigInt(Math.floor(value))

/** Null if /metrics does not show enough. Only /debug/vars has the term and the leader's id. */
export function statusFromPages(
  metrics: Metrics,
  raft: RaftStatus | null,
  clusterId: string | null,
  errors: readonly string[],
): MemberStatus | null {
  const { serverId, hasLeader, isLeader } = metrics
  if (serverId === undefined || hasLeader === undefined) return null
  return {
    header: { cluster_id: clusterId, member_id: serverId },
    version: metrics.version ?? '',
    leader: raft?.lead ?? (isLeader === 1 ? serverId : hasLeader === 1 ? null : NO_LEADER),
    raftTerm: raft?.term ?? null,
    raftIndex: whole(metrics.committed),
    raftAppliedIndex: whole(metrics.applied),
    dbSize: whole(metrics.sizeBytes),
    dbSizeInUse: whole(metrics.inUseBytes),
    dbSizeQuota: 0n,
    isLearner: metrics.isLearner === 1,
    errors: [...errors],
  }
}
