import type { Refusal } from '#contract/operations'
import { t } from '#core/base'
import { managerOf } from '#core/observation'
import type { Locator, Rejoin, RepairHook } from '#console/operations/repair/hook'
import { readHost } from '#console/operations/repair/host'
import { useRejoin } from '#console/operations/repair/request'
import type { PostgresControl } from '../control'
import type { PgContext } from '../server'
import { targetOf } from './directory'
import { listLostCommits, nameTables } from './lost-commits'
import { examine, findLostWal } from './lost-wal'
import { inspect, plan, type Facts } from './rejoin'
import { findHistory, identify } from './source'
import type { History } from './timelines'

/** True if it could never follow as it is: it has diverged, is incomplete, or was fenced and knows no primary. */
async function needsRejoin(context: PgContext, repair: Rejoin): Promise<boolean> {
  const { leader, identity } = await identify(context, repair)
  const target = targetOf(repair, identity)
  const examined = await examine(context, target, await findHistory(context, repair, identity, leader))
  if (examined === null || (examined.hasDiverged && !examined.fork?.isTwin)) return true
  return examined.wasPrimary && (await readHost(context, target, 'setting primary_conninfo | wc -w')).trim() === '0'
}

export const locate: Locator<PostgresControl> = async (context, repair) =>
  targetOf(repair, (await identify(context, repair)).identity)

export const repairHook: RepairHook<PostgresControl, Facts, boolean> = {
  async findLostWrites(context, repair, forkedAt) {
    const { leader, identity } = await identify(context, repair)
    const history = await findHistory(context, repair, identity, leader)
    return findLostWal(context, targetOf(repair, identity), history, forkedAt)
  },
  async listLostCommits(context, repair, writes) {
    const { leader, identity } = await identify(context, repair)
    const history = (): Promise<History> => findHistory(context, repair, identity, leader)
    return nameTables(
      context.control(leader.id),
      await listLostCommits(context, targetOf(repair, identity), history, writes),
    )
  },
  start: {
    // A start erases nothing, and the restart hook rules out a second primary, so files that cannot be read stop none.
    inspect: async (context, { leader, ...repair }) =>
      leader !== null && needsRejoin(context, { ...repair, leader }).catch(() => false),
    plan(repair, isRefused) {
      const { name } = repair.member
      const message = t`${name} cannot replicate in its current state: it was a primary, has diverged, or its data is incomplete.`
      const refusal: Refusal = { code: 'conditions-not-met', message, advice: useRejoin(repair) }
      return isRefused ? refusal : {}
    },
  },
  rejoin: {
    inspect,
    plan,
    whyNot({ moment }) {
      const manager = managerOf(moment.observations)
      if (!manager?.failsOver) return null
      return {
        message: t`${manager.name} manages this cluster, and may start a member in the middle of a repair.`,
        advice: t`Make a copy of the member’s pg_wal, then rejoin the member with the tool that manages the cluster.`,
      }
    },
  },
}
