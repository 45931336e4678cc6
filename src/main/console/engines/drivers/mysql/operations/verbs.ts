/** The verbs `switchover` and `failover`: the shared procedures, unless the cluster is a group. */
import { t } from '#core/base'
import { leaderOf } from '#core/observe'
import type { Verb } from '#console/operations/verb'
import type { SqlControl } from '../../mysql-family/operations/control'
import { failoverOf } from '../../mysql-family/operations/failover'
import { transactionWarnings } from '../../mysql-family/operations/hazards'
import { membersOf } from '../../mysql-family/operations/layout'
import { switchoverOf, type SwitchoverFacts } from '../../mysql-family/operations/switchover'
import { MYSQL_REPLICATION } from './dialect'
import { isGroup, planGroupSwitchover } from './group-switchover'

const toReplica = switchoverOf(MYSQL_REPLICATION)

export const SWITCHOVER: Verb<SqlControl, SwitchoverFacts> = {
  ...toReplica,
  async inspect(context, cluster, request) {
    if (!isGroup(cluster)) return toReplica.inspect(context, cluster, request)
    const primary = membersOf(cluster).find(({ id }) => id === leaderOf(cluster.derivation))
    return { servers: [], extras: null, warnings: primary ? await transactionWarnings(context, primary) : [] }
  },
  plan(cluster, request, facts) {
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
