/** Retires a replica. A source keeps nothing for its replicas, so there is nothing to clean up. */
import type { Explanation } from '#contract/plans'
import { t, type Translations } from '#core/base'
import { forgetCommand } from '#console/operations/remove/absence'
import type { RemoveHook, Retirement } from '#console/operations/remove/hook'
import type { ClusterSnapshot } from '#console/operations/verb'
import type { SqlContext, SqlControl } from './control'
import type { ReplicationDialect } from './dialect'
import { isGalera } from './layout'
import { stateOrFail, type Member } from './state'

interface Facts {
  readonly ownWrites?: Translations
}

const GROUP_RULES = ['mariadb.galera-node', 'mysql.group-member']

function whyNot(cluster: ClusterSnapshot): Explanation | null {
  const reports = [...cluster.moment.observations, ...(cluster.lastResponses ?? [])]
  const forget = forgetCommand(cluster, 'MEMBER')
  if (reports.some(({ extras }) => 'member_state' in extras))
    return {
      message: t`Group Replication keeps its own list of members, and a removal changes its majority.`,
      advice: t`Run STOP GROUP_REPLICATION on the member, disable its service, and take it out of group_replication_group_seeds. Then remove it from the list: \`${forget}\`.`,
    }
  if (!isGalera(cluster)) return null
  return {
    message: t`Galera keeps its own list of members, and a removal changes its quorum.`,
    advice: t`Stop the node cleanly, disable its service, and take it out of wsrep_cluster_address on the other nodes. Then remove it from the list: \`${forget}\`.`,
  }
}

const memberOf = ({ moment }: ClusterSnapshot, named: Retirement['member']): Member => ({
  ...named,
  endpoint: moment.expected.find(({ id }) => id === named.id)?.endpoint ?? '',
})

async function inspect(context: SqlContext, dialect: ReplicationDialect, retirement: Retirement): Promise<Facts> {
  const { cluster, isUp } = retirement
  if (!isUp) return {}
  const [member, leader] = [memberOf(cluster, retirement.member), memberOf(cluster, retirement.leader)]
  const { server, sources } = await stateOrFail(context, dialect, member)
  if (sources.length > 1)
    return { ownWrites: t`${member.name} has several sources, so it may hold data that ${leader.name} lacks.` }
  const diverged = await dialect.gtids.whyDiverged(context, member, leader)
  if (diverged !== null) return { ownWrites: diverged.message }
  const leavesTrace = server.log_bin && sources.every((each) => dialect.usesGtids(each))
  return server.read_only || leavesTrace
    ? {}
    : { ownWrites: t`${member.name} is writable, and no GTID would show writes that were made on it.` }
}

export const removeHookOf = (dialect: ReplicationDialect): RemoveHook<SqlControl, Facts> => ({
  whyNot,
  inspect: (context, retirement) => inspect(context, dialect, retirement),
  plan(retirement, { ownWrites }) {
    const { cluster, member } = retirement
    const own = [...cluster.moment.observations, ...(cluster.lastResponses ?? [])].filter(
      ({ nodeId }) => nodeId === member.id,
    )
    if (own.some(({ readings = [] }) => readings.some(({ rule }) => GROUP_RULES.includes(rule))))
      return {
        code: 'conditions-not-met',
        message: t`${member.name} also belongs to a Galera cluster or a replication group, whose quorum it counts towards.`,
        advice: t`Take the member out of that group first.`,
      }
    return { ownWrites }
  },
})
