/** The verbs `switchover` and `failover`: the shared procedures, unless the cluster is a group. */
import { t } from '#core/base'
import { knownOr } from '#core/observation'
import { leaderOf } from '#core/observe'
import type { ClusterSnapshot, Verb } from '#console/operations/verb'
import { isReplicating } from '../../mysql-family/channels'
import type { SqlControl } from '../../mysql-family/operations/control'
import { failoverOf } from '../../mysql-family/operations/failover'
import { transactionWarnings } from '../../mysql-family/operations/hazards'
import { membersOf, whyIneligible } from '../../mysql-family/operations/layout'
import { observationOf, type Member, type Server } from '../../mysql-family/operations/state'
import { switchoverOf, type SwitchoverFacts } from '../../mysql-family/operations/switchover'
import { MYSQL_REPLICATION } from './dialect'
import { isGroup, planGroupSwitchover } from './group-switchover'
import type { MysqlState } from './state'

/** What earlier releases stored with a plan. */
type EarlierFacts = readonly (Member & Pick<MysqlState, 'server'> & { readonly channels: MysqlState['sources'] })[]

/** They ranked the replicas by their observations, and an interrupted run must find the same candidate. */
function upgrade(cluster: ClusterSnapshot, facts: EarlierFacts): SwitchoverFacts {
  const groupOf = (member: Member) => observationOf(cluster, member)?.groups[0]
  const isUnfit = (each: Server): boolean =>
    whyIneligible(MYSQL_REPLICATION, each, each) !== null ||
    !each.sources.every(isReplicating) ||
    groupOf(each)?.ineligible !== undefined
  const progressOf = (each: Server): bigint => {
    const applied = groupOf(each)?.log.applied
    return (applied && knownOr(applied, null)?.value) ?? 0n
  }
  const servers = facts
    .map(({ channels, ...server }) => ({ ...server, sources: channels, executed: '' }))
    .sort((a, b) => Number(isUnfit(a)) - Number(isUnfit(b)) || Number(progressOf(b) - progressOf(a)))
  return { servers, isRanked: true, extras: { events: { primary: [], candidate: [] }, binlogFilter: null, seenAs: '' } }
}

const toReplica = switchoverOf(MYSQL_REPLICATION)

export const SWITCHOVER: Verb<SqlControl, SwitchoverFacts | EarlierFacts> = {
  ...toReplica,
  async inspect(context, cluster, request) {
    if (!isGroup(cluster)) return toReplica.inspect(context, cluster, request)
    const primary = membersOf(cluster).find(({ id }) => id === leaderOf(cluster.derivation))
    return { servers: [], extras: null, warnings: primary ? await transactionWarnings(context, primary) : [] }
  },
  plan(cluster, request, stored) {
    const facts = 'servers' in stored ? stored : upgrade(cluster, stored)
    return isGroup(cluster)
      ? planGroupSwitchover(cluster, request.to, facts.warnings ?? [])
      : toReplica.plan(cluster, request, facts)
  },
}

export const FAILOVER: ReturnType<typeof failoverOf> = {
  ...failoverOf(MYSQL_REPLICATION),
  whyNot: (cluster) =>
    isGroup(cluster)
      ? {
          message: t`Group Replication replaces a failed primary automatically.`,
          advice: t`Wait for the election, or bring a majority of the members back.`,
        }
      : MYSQL_REPLICATION.whyNoPromotion(cluster),
}
