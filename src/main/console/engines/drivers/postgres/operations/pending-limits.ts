/**
 * A standby does not run with lower limits than its primary, so a restart must apply changed ones in the right order.
 */
import { t } from '#core/base'
import { managerOf } from '#core/observation'
import type { ClusterSnapshot } from '#console/operations/verb'
import { CHECK_TIMEOUT_MS, type PgCondition } from './promotion-conditions'
import { CAPACITY_SETTINGS } from '../queries'
import { limitsAfterRestart, readFiles, type Limits } from './saved-limits'
import { allMembers, observationOf, readResponding, type Member, type Named, type PgContext } from './server'

const lowerIn = (one: Limits, other: Limits): string[] =>
  CAPACITY_SETTINGS.filter((name) => Number(one[name]) < Number(other[name]))

const readInRole = (context: PgContext, cluster: ClusterSnapshot, role: 'primary' | 'standby'): Promise<Member[]> =>
  readResponding(
    context,
    allMembers(cluster).filter(({ id }) => observationOf(cluster, id)?.groups[0]?.role === role),
  )

/** The limits that a restart of the only primary would lower. */
export async function loweredLimits(context: PgContext, cluster: ClusterSnapshot): Promise<string[]> {
  // A manager would take a restart in place for a failure.
  if (managerOf(cluster.moment.observations)?.failsOver) return []
  const [primary, another] = await readInRole(context, cluster, 'primary')
  return primary && !another
    ? lowerIn(await limitsAfterRestart(context, cluster, primary), primary.server.settings)
    : []
}

/** Returns a standby whose limits would be below the primary's once `member` has restarted, and those limits. */
async function shortfall(
  context: PgContext,
  cluster: ClusterSnapshot,
  member: Named,
  isLeaderFirst: boolean,
  isFollower: boolean,
) {
  const [[primary], standbys] = await Promise.all([
    readInRole(context, cluster, 'primary'),
    readInRole(context, cluster, 'standby'),
  ])
  const own = [primary, ...standbys].find((each) => each?.id === member.id)
  if (primary === undefined || own === undefined) return undefined
  const limits = await limitsAfterRestart(context, cluster, own)
  if (!isFollower)
    return standbys
      .map(({ name, server }) => ({ name, low: lowerIn(server.settings, limits) }))
      .find(({ low }) => low.length > 0)
  const low = lowerIn(
    limits,
    isLeaderFirst ? await limitsAfterRestart(context, cluster, primary) : primary.server.settings,
  )
  return low.length > 0 ? { name: own.name, low } : undefined
}

export const limitsCondition = (
  cluster: ClusterSnapshot,
  member: Named,
  isLeaderFirst: boolean,
  isFollower: boolean,
): PgCondition => ({
  code: 'limits-compatible',
  text: t`No standby will have lower limits than the primary, as far as can be checked`,
  command: readFiles('…'),
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const found = await shortfall(context, cluster, member, isLeaderFirst, isFollower)
    if (found === undefined) return null
    const [{ name }, low] = [found, found.low.join(', ')]
    return {
      message: t`${name} would stop replicating, because it would have a lower ${low} than the primary.`,
      advice: t`To lower a limit, change the primary first; to raise one, change the standbys first. Do not combine both in one restart.`,
    }
  },
})
